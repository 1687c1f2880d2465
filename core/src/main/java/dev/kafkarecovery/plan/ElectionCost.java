package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import java.util.List;
import java.util.stream.Stream;

/**
 * What elections truncate, split by whether it can be put back. The counts are of offsets.
 *
 * @param saved what a salvage can read, and a restore may write or leave out as abandoned
 * @param older what lies before the elected log. An election does not save it, and a later save can
 * @param lost all else that is counted
 * @param internal those of {@code lost} that belong to Kafka's own topics
 * @param upperBound whether the offsets may hold fewer records
 * @param uncounted whether the loss of a partition could not be counted
 * @param unread the brokers that may have or have had more
 * @param remote whether Kafka may delete remote segments that were not copied
 */
public record ElectionCost(
    long saved,
    long older,
    long lost,
    long internal,
    boolean upperBound,
    boolean uncounted,
    List<Integer> unread,
    boolean remote) {
  public static final ElectionCost NONE =
      new ElectionCost(
          0,
          0,
          0,
          0,
          /* upperBound= */ false,
          /* uncounted= */ false,
          List.of(),
          /* remote= */ false);

  /** For partitions whose known logs can all be read. */
  public static ElectionCost of(DataLoss loss, boolean internal) {
    return of(loss, internal, 0, /* remote= */ false);
  }

  /**
   * For any partition.
   *
   * @param copied whether its remote segments are saved
   */
  public static ElectionCost of(
      PartitionState partition, int leader, DataLoss loss, boolean copied) {
    long unreadable = DataLoss.onlyLastSeen(partition, leader);
    boolean remote =
        partition.offloaded()
            && !copied
            && !loss.none()
            && !RemoteRange.of(partition, leader).isEmpty();
    if (remote) {
      unreadable +=
          Truncation.offloaded(partition, leader, ReplicaRanking.rank(partition).get(0).broker());
    }
    return of(loss, partition.id().internal(), unreadable, remote);
  }

  private static ElectionCost of(DataLoss loss, boolean internal, long unreadable, boolean remote) {
    // The last leader of an internal partition already lacked its abandoned records.
    long saved = Math.max(0, (internal ? loss.abandoned() : loss.removed()) - unreadable);
    long older = internal || unreadable > 0 ? 0 : loss.older();
    long lost = loss.lost().orElse(0) + loss.abandoned() - saved - older;
    return new ElectionCost(
        saved,
        older,
        lost,
        internal ? lost : 0,
        loss.upperBound().isPresent(),
        loss.lost().isEmpty(),
        loss.unreadBrokers(),
        remote);
  }

  public ElectionCost plus(ElectionCost other) {
    List<Integer> brokers = unread;
    if (!unread.containsAll(other.unread)) {
      brokers = Stream.concat(unread.stream(), other.unread.stream()).distinct().toList();
    }
    return new ElectionCost(
        saved + other.saved,
        older + other.older,
        lost + other.lost,
        internal + other.internal,
        upperBound || other.upperBound,
        uncounted || other.uncounted,
        brokers,
        remote || other.remote);
  }

  /** The same without a salvage. */
  public ElectionCost unsaved() {
    return new ElectionCost(
        0, 0, saved + older + lost, internal, upperBound, uncounted, unread, remote);
  }

  /** Whether the election's own save has every record that the new leader lacks. */
  public boolean allSaved() {
    return older + lost == 0 && !unknown() && !remote;
  }

  /** Whether more may be lost than is counted. */
  public boolean unknown() {
    return uncounted || !unread.isEmpty();
  }
}
