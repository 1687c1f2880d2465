package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.journal.file.JournalSeal;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.ledger.PartitionReading;
import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's journals, of which each line is parsed once while memory allows. Those of earlier
 * incidents are replaced by a {@link JournalDigest}. Thread-safe.
 */
public final class ParsedJournals {
  /** A digest is written once it saves reading this much. */
  private static final long WORTH_BYTES = 256 * 1024;

  /** Opening a file costs as much as reading this much. */
  private static final long FILE_BYTES = 4 * 1024;

  /** So many journals are parsed side by side. Each needs memory for its longest line. */
  private static final int AT_ONCE = 2;

  /** The journals at one moment. */
  private record Reading(
      JournalDigest digest,
      List<JournalDigest.Covered> skipped,
      List<HistoryReader> readers,
      List<HistoryReader.Line> lines,
      List<String> unread) {}

  private final String clusterId;
  private final Path digestFile;
  private final Optional<String> chosen;
  private final Map<Path, SoftReference<HistoryReader>> readers = new HashMap<>();
  private @Nullable JournalDigest digest;
  private boolean digested;

  public ParsedJournals(String clusterId, JournalStore store) {
    this.clusterId = clusterId;
    digestFile =
        store
            .folder()
            .resolve(
                ".digest-"
                    + JournalSeal.sum(clusterId + " " + store.chosen().map(Path::toAbsolutePath)));
    chosen = store.chosen().map(ParsedJournals::name);
  }

  /** The IDs of the clusters that the chosen journal names, or else any journal. */
  public static Set<String> clusters(JournalStore store) {
    Set<String> ids = new TreeSet<>();
    for (Path journal : store.chosen().map(List::of).orElseGet(() -> store.all(unread -> {}))) {
      ids.addAll(new HistoryReader(journal, "", Instant.MAX).read().clusters());
    }
    ids.remove("");
    return ids;
  }

  /** Reads journals of any release. What cannot be read is named in the history. */
  public synchronized IncidentHistory history(JournalStore store) {
    Reading reading = read(store);
    IncidentHistory history = fold(reading, reading.lines(), store.clock().instant());
    reading.unread().forEach(history::unreadable);
    return history;
  }

  /** Does the slow part of {@link #history} in advance; gives how many lines there are. */
  public synchronized int prepare(JournalStore store) {
    return read(store).lines().size();
  }

  /** The runs that left replica orders changed, except those of processes that still run. */
  public synchronized List<UnfinishedRun> unfinished(JournalStore store) {
    return read(store).readers().stream()
        .filter(reader ->
            !reader.unfinished().isEmpty()
                && (isChosen(reader.journal()) || !JournalFolder.inUse(reader.journal())))
        .flatMap(reader -> reader.unfinished().stream())
        .distinct()
        .toList();
  }

  /** When brokers went down and came back. Much cheaper than the whole {@link #history}. */
  public synchronized Uptimes uptimes(JournalStore store) {
    Uptimes uptimes = new Uptimes();
    for (HistoryReader.Line line : read(store).lines()) {
      for (IncidentEvent event : line.events()) {
        if (event instanceof IncidentEvent.BrokerSeen seen) {
          var unused = uptimes.take(seen.change());
        }
      }
    }
    return uptimes;
  }

  /** Returns the flaws of followers. Much cheaper than the whole {@link #history}. */
  synchronized FlawedReplicas flawedReplicas(JournalStore store) {
    FlawedReplicas flawed = new FlawedReplicas();
    Reading reading = read(store);
    reading.digest().carried().forEach(flawed::take);
    reading.lines().forEach(line -> line.events().forEach(flawed::take));
    return flawed;
  }

  /**
   * The last reading of each partition since this time. Much cheaper than the whole {@link
   * #history}.
   */
  synchronized Map<TopicPartition, PartitionReading> lastReadings(
      JournalStore store, Instant since) {
    Map<TopicPartition, PartitionReading> readings = new HashMap<>();
    for (HistoryReader.Line line : read(store).lines()) {
      for (IncidentEvent event : line.events()) {
        if (event instanceof IncidentEvent.Read read && line.at().isAfter(since)) {
          readings.put(read.reading().id(), read.reading());
        }
      }
    }
    return readings;
  }

  /** What earlier runs saw and chose. */
  public synchronized ResumedState resumedState(JournalStore store) {
    Reading reading = read(store);
    return ResumedState.of(
        reading.readers().stream()
            .filter(HistoryReader::hasResumeEvents)
            .map(HistoryReader::journal)
            .toList(),
        clusterId,
        reading.digest().until());
  }

  private IncidentHistory fold(Reading reading, List<HistoryReader.Line> lines, Instant now) {
    return IncidentHistory.of(
        clusterId,
        reading.digest().carried(),
        lines,
        now.minus(RepairHistory.EVIDENCE),
        this::isChosen);
  }

  private boolean isChosen(Path journal) {
    return chosen.isPresent() && chosen.get().equals(name(journal));
  }

  private static String name(Path journal) {
    return journal.toAbsolutePath().normalize().toString();
  }

  private Reading read(JournalStore store) {
    if (digest == null) {
      digest = JournalDigest.read(digestFile);
    }
    JournalDigest known = digest;
    List<String> unread = new ArrayList<>();
    Map<String, JournalDigest.Covered> covered = new HashMap<>();
    known.files().forEach(digested -> covered.put(digested.path(), digested));
    List<JournalDigest.Covered> skipped = new ArrayList<>();
    List<HistoryReader> read = new ArrayList<>();
    Map<Path, Integer> linesBefore = new HashMap<>();
    for (Path journal : store.all(unread::add)) {
      Optional<JournalDigest.Covered> before = Optional.ofNullable(covered.remove(name(journal)));
      if (before
          .filter(digested ->
              digested.whole() && digested.stamp().equals(JournalDigest.Stamp.of(journal)))
          .isPresent()) {
        skipped.add(before.get());
      } else {
        read.add(
            Optional.ofNullable(readers.get(journal))
                .map(SoftReference::get)
                .orElseGet(() -> new HistoryReader(journal, clusterId, known.until())));
        before.ifPresent(digested -> linesBefore.put(journal, digested.lines()));
      }
    }
    update(read);
    boolean valid = true;
    for (HistoryReader reader : read) {
      unread.addAll(reader.unread());
      valid &= reader.linesUntil(known.until()) == linesBefore.getOrDefault(reader.journal(), 0);
    }
    readers.clear();
    if (!known.until().equals(Instant.EPOCH)
        && (!valid || covered.values().stream().anyMatch(gone -> gone.lines() > 0))) {
      digest = JournalDigest.NONE;
      return read(store);
    }
    read.forEach(reader -> readers.put(reader.journal(), new SoftReference<>(reader)));
    return new Reading(known, skipped, read, merged(read), unread);
  }

  /** Replaces each reader with one that is up to date. */
  private static void update(List<HistoryReader> readers) {
    AtomicInteger next = new AtomicInteger();
    try (Activity activity = Activity.begin("Reading the journals")) {
      activity.expect(readers.size(), "journals");
      IntStream.range(0, Math.min(AT_ONCE, readers.size()))
          .parallel()
          .forEach(worker -> {
            for (int i = next.getAndIncrement(); i < readers.size(); i = next.getAndIncrement()) {
              readers.set(i, readers.get(i).read());
              activity.advance(1);
            }
          });
    }
  }

  /** In the order of their time. A line that a copy of its journal has too counts once. */
  private static List<HistoryReader.Line> merged(List<HistoryReader> read) {
    Map<List<Object>, Path> origins = new HashMap<>();
    List<HistoryReader.Line> lines = new ArrayList<>();
    for (HistoryReader reader : read) {
      for (HistoryReader.Line line : reader.lines()) {
        if (origins
            .computeIfAbsent(List.of(line.at(), line.hash()), any -> line.journal())
            .equals(line.journal())) {
          lines.add(line);
        }
      }
    }
    lines.sort(Comparator.comparing(HistoryReader.Line::at));
    return lines;
  }

  /**
   * Writes a new digest if that speeds up later runs; once for each process.
   *
   * @param history as {@link #history} has just given it
   */
  public synchronized void keepDigest(JournalStore store, IncidentHistory history) {
    if (digested) {
      return;
    }
    digested = true;
    Instant now = store.clock().instant();
    Reading reading = read(store);
    Instant until =
        history
            .lastBreakBefore(now.minus(RepairHistory.EVIDENCE))
            .filter(reading.digest().until()::isBefore)
            .orElse(reading.digest().until());
    List<JournalDigest.Covered> files = new ArrayList<>(reading.skipped());
    long saved = 0;
    for (HistoryReader reader : reading.readers()) {
      files.add(
          new JournalDigest.Covered(
              name(reader.journal()),
              reader.stamp(),
              reader.linesUntil(until),
              reader.endsBy(until)));
      saved +=
          reader.endsBy(until)
                  || reader.linesUntil(until) > reader.linesUntil(reading.digest().until())
              ? reader.stamp().size() + FILE_BYTES
              : 0;
    }
    if (saved >= WORTH_BYTES) {
      JournalDigest next =
          new JournalDigest(
              until,
              files,
              fold(
                      reading,
                      reading.lines().stream().filter(line -> !line.at().isAfter(until)).toList(),
                      now)
                  .carried());
      if (next.write(digestFile)) {
        digest = next;
        readers.clear();
      }
    }
  }
}
