package dev.kafkarecovery.history;

import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** A cluster's journals, of which each line is parsed once while memory allows. Thread-safe. */
public final class ParsedJournals {
  private final String clusterId;
  private final Map<Path, SoftReference<HistoryReader>> readers = new HashMap<>();

  public ParsedJournals(String clusterId) {
    this.clusterId = clusterId;
  }

  /** Reads journals of any release. What cannot be read is named in the report. */
  public IncidentHistory history(List<Path> journals) {
    return parse(journals).get();
  }

  /** The same in two steps, of which this is the slow one. */
  public synchronized Supplier<IncidentHistory> parse(List<Path> journals) {
    List<String> unread = new ArrayList<>();
    List<HistoryReader.Line> lines = new ArrayList<>();
    readers.keySet().retainAll(Set.copyOf(journals));
    for (Path journal : journals) {
      HistoryReader reader =
          Optional.ofNullable(readers.get(journal))
              .map(SoftReference::get)
              .orElseGet(() -> new HistoryReader(journal, clusterId));
      readers.put(journal, new SoftReference<>(reader));
      lines.addAll(reader.read(unread::add));
    }
    lines.sort(Comparator.comparing(HistoryReader.Line::at));
    return () -> IncidentHistory.of(lines, clusterId, unread);
  }
}
