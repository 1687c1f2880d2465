package dev.kafkarecovery.journal;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.kafkarecovery.cluster.DiskProof;
import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.SeenLogs;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.store.Json;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a later run needs in order to continue. These events have lines of their own, which the
 * report and the checks skip.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "logs", value = ResumeEvent.Logs.class),
  @JsonSubTypes.Type(name = "unchanged", value = ResumeEvent.Unchanged.class),
  @JsonSubTypes.Type(name = "disk-proof", value = ResumeEvent.Proved.class),
  @JsonSubTypes.Type(name = "metadata-gap", value = ResumeEvent.Gap.class),
  @JsonSubTypes.Type(name = "chose", value = ResumeEvent.Chose.class)
})
public sealed interface ResumeEvent {
  /** Logs that differ from those journalled before. */
  record Logs(SeenLogs seen) implements ResumeEvent {}

  /** All logs of offline partitions on this broker were read again, and were as journalled. */
  record Unchanged(int broker, Instant at) implements ResumeEvent {}

  /** A log directory was shown to be current, or an old copy. */
  record Proved(DiskProof proof) implements ResumeEvent {}

  /** Replaces what was journalled about the same metadata log. */
  record Gap(MetadataGap gap) implements ResumeEvent {}

  /** Replaces the earlier choice for its partition. */
  record Chose(LeaderChoice choice) implements ResumeEvent {}

  /**
   * Appends events to a journal, in lines of bounded size.
   *
   * @throws UncheckedIOException if it cannot be written
   */
  static void append(Journal journal, String clusterId, List<ResumeEvent> events) {
    for (List<ResumeEvent> chunk : Chunks.of(events, 5_000)) {
      journal.write(
          JournalReader.MEMORY,
          new TreeMap<>(
              Map.of(
                  "clusterId",
                  clusterId,
                  "events",
                  Json.written(chunk.toArray(ResumeEvent[]::new)))));
    }
  }
}
