package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Optional;

/**
 * What a saved snapshot of version 1 holds that {@link PartitionState} has no place for. No
 * decision depends on it; JSON of version 1 prints it.
 *
 * @param logs only those whose readings do not follow from their {@link Replica}
 */
public record SnapshotExtras(List<Topic> topics, List<Log> logs, List<Cut> cuts, List<Tail> tails) {
  public static final SnapshotExtras NONE =
      new SnapshotExtras(List.of(), List.of(), List.of(), List.of());

  /** A topic's settings. */
  public record Topic(
      String name,
      Observed<Long> minInsyncReplicas,
      Observed<Boolean> uncleanElection,
      Observed<Boolean> compacted) {}

  /** A replica's log, of which each value is known or unknown by itself. */
  public record Log(
      TopicPartition id,
      int broker,
      Observed<Long> start,
      Observed<Long> end,
      Observed<Long> lastEpoch,
      Observed<Long> highWatermark,
      Observed<Long> lastTimestampMs,
      Observed<Long> sizeBytes,
      Observed<String> logDir,
      Optional<String> source) {}

  /** The first offset that the follower removes under this leader. */
  public record Cut(TopicPartition id, int leader, int follower, long offset) {}

  /** What a replica holds from an offset to its end. */
  public record Tail(TopicPartition id, int broker, long from, Observed<Content> content) {}

  /** The records of a {@link Tail}. */
  public record Content(
      Observed<Long> firstTimestampMs,
      Observed<Long> records,
      Observed<Long> bytes,
      boolean transactional) {}
}
