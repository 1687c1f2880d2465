package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.DiskProof;
import dev.kafkarecovery.cluster.LastSeenLogs;
import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.journal.file.JournalSeal;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.store.FileContent;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.FileKind;
import dev.kafkarecovery.store.Json;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/** The logs and choices that earlier runs have journalled as {@link ResumeEvent}s. */
public final class ResumedState {
  /** A choice, and when it was journalled. */
  public record Chosen(Instant at, LeaderChoice choice) {}

  private final LastSeenLogs logs = new LastSeenLogs();
  private final Map<Integer, Instant> readAt = new HashMap<>();
  private final Map<TopicPartition, Chosen> choices = new HashMap<>();
  private final Map<DiskProof, Instant> proofs = new LinkedHashMap<>();
  private final List<Map.Entry<Instant, MetadataGap>> gaps = new ArrayList<>();
  private final Set<String> unread = new LinkedHashSet<>();

  private ResumedState() {}

  static ResumedState of(List<Path> journals, String clusterId, Instant after) {
    ResumedState all = new ResumedState();
    for (Path journal : journals) {
      try {
        FileContent.of(journal, FileKind.JOURNAL)
            .forEachLine((text, number) -> {
              if (!all.takeLine(text, clusterId, after)) {
                all.unread.add(
                    "%s, line %d: its events are not understood".formatted(journal, number));
              }
            });
      } catch (FileException e) {
        all.unread.add(String.valueOf(e.getMessage()));
      }
    }
    all.logs.confirm(all.readAt);
    return all;
  }

  /** False if an intact line has events that are not understood. */
  private boolean takeLine(String text, String clusterId, Instant after) {
    LineHead head = LineHead.of(text).orElse(null);
    if (head == null
        || !head.event().equals(JournalReader.MEMORY)
        || !head.clusterId().equals(Optional.of(clusterId))
        || !head.at().isAfter(after)) {
      return true;
    }
    boolean sealed = JournalSeal.isSealed(text);
    var parsed =
        Json.outline(text, sealed, "events", ResumeEvent.class, event -> take(event, head.at()));
    // Damage is reported with the history.
    return parsed.isPresent() || !sealed || JournalSeal.isChanged(text);
  }

  private void take(ResumeEvent event, Instant at) {
    if (event instanceof ResumeEvent.Logs seen) {
      var unused = logs.learn(seen.seen());
    } else if (event instanceof ResumeEvent.Unchanged same) {
      readAt.merge(same.broker(), same.at(), BinaryOperator.maxBy(Comparator.naturalOrder()));
    } else if (event instanceof ResumeEvent.Proved proved) {
      proofs.merge(proved.proof(), at, BinaryOperator.maxBy(Comparator.naturalOrder()));
    } else if (event instanceof ResumeEvent.Gap seen) {
      gaps.add(Map.entry(at, seen.gap()));
    } else if (event instanceof ResumeEvent.Chose chose) {
      choices.merge(
          chose.choice().id(),
          new Chosen(at, chose.choice()),
          (old, next) -> old.at().isAfter(next.at()) ? old : next);
    }
  }

  public LastSeenLogs logs() {
    return logs;
  }

  /** When each broker's logs were last journalled as unchanged. */
  public Map<Integer, Instant> readAt() {
    return readAt;
  }

  public Map<TopicPartition, Chosen> choices() {
    return choices;
  }

  public Set<String> unread() {
    return unread;
  }

  /** What was shown about log directories, oldest first. */
  List<DiskProof> proofs() {
    return proofs.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** What was shown about metadata logs, oldest first. */
  List<MetadataGap> metadataGaps() {
    return gaps.stream().sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
  }
}
