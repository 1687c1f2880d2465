package dev.kafkarecovery.cluster;

import java.util.List;

/**
 * The replicas of tiered partitions that disagree with their leader about what is uploaded. A
 * broker that truncates while it runs keeps its old upload offset, and so deletes new segments
 * before they are uploaded (docs/contributing/kafka-facts.md#tiered-storage).
 *
 * @param undecided replicas that report no upload offset although their partition has uploads.
 *     Either the offset is beyond their log end, which needs a restart, or they have not found it:
 *     for up to {@code remote.log.manager.task.interval.ms} after a start or a partition's first
 *     upload, and until the next upload if a truncation emptied their log
 * @param unread replicas on live brokers that could not be read. Without the leader's offsets, its
 *     followers are not judged
 */
public record TieredReplicas(
    List<Affected> affected, List<Undecided> undecided, List<Unread> unread) {
  public static final TieredReplicas NONE = new TieredReplicas(List.of(), List.of(), List.of());

  public TieredReplicas {
    affected = List.copyOf(affected);
    undecided = List.copyOf(undecided);
    unread = List.copyOf(unread);
  }

  /**
   * A follower that takes more for uploaded than its leader has uploaded, or has deleted more.
   *
   * @param uploadedEnd the first offset that is not in remote storage
   * @param localStart the first offset on the follower's disk
   */
  public record Affected(
      TopicPartition id, int broker, UploadOffset uploadOffset, long uploadedEnd, long localStart) {

    /** The offsets that consumers could not read if this broker became the leader now. */
    public long missingOffsets() {
      return Math.max(0, localStart - uploadedEnd);
    }
  }

  /** What a follower reports as the last uploaded offset. */
  public enum UploadOffset {
    /** More than the leader has uploaded. Only a restart corrects it. */
    STALE,
    /** None. It is stale, unless the broker was restarted after the truncation. */
    NOT_REPORTED,
    /** No more than the leader has uploaded. Only records are missing. */
    CORRECT
  }

  public record Undecided(TopicPartition id, int broker) {}

  public record Unread(TopicPartition id, int broker, Observed.Reason reason, String detail) {}
}
