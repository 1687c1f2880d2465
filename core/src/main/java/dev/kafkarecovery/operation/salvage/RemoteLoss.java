package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.JoinedLog;
import dev.kafkarecovery.salvage.RemoteSegment;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What one tiered partition has only in remote storage.
 *
 * @param nextLeader present while the partition is offline
 * @param lost the offsets that its leader lacks and no readable replica has in its own files
 * @param saved those of them that a salvage directory holds
 * @param segments those with any of the lost offsets
 * @param abandoned segments of histories that an earlier election dropped, which are not collected
 * @param atRisk offsets that the leader has only in remote storage, and that no segment within its
 *     history is known to hold
 * @param intact offsets before the lost ones that such segments hold
 * @param join what is to be saved; empty if there is nothing new
 */
public record RemoteLoss(
    TopicPartition id,
    String topicId,
    OptionalInt nextLeader,
    List<Offsets> lost,
    List<Offsets> saved,
    List<RemoteSegment> segments,
    List<RemoteSegment> abandoned,
    List<Offsets> atRisk,
    List<Offsets> intact,
    Optional<Join> join) {

  /** A range to save, and where its batches are. */
  public record Join(TruncatedRange range, Optional<SavedRange.Election> election, JoinedLog log) {}

  /** Returns the result for an offline partition whose next leader lacks no remote offset. */
  static RemoteLoss none(PartitionState partition, int nextLeader) {
    return new RemoteLoss(
        partition.id(),
        partition.topicId(),
        OptionalInt.of(nextLeader),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Optional.empty());
  }

  /** The lost offsets that are not saved. */
  public List<Offsets> missing() {
    return without(lost, saved);
  }

  /** The segments that hold any of them. */
  public List<RemoteSegment> toCopy() {
    List<Offsets> missing = missing();
    return segments.stream().filter(segment -> overlaps(segment.offsets(), missing)).toList();
  }

  /** The missing offsets for which the metadata names no segment. */
  public List<Offsets> unnamed() {
    return without(missing(), segments.stream().map(RemoteSegment::offsets).toList());
  }

  /** Whether anything is left to copy. */
  public boolean open() {
    return !missing().isEmpty() || !atRisk.isEmpty();
  }

  /** The same once its join is saved. */
  RemoteLoss joined() {
    List<Offsets> missing =
        without(missing(), join.map(join -> join.log().held()).orElse(List.of()));
    return new RemoteLoss(
        id,
        topicId,
        nextLeader,
        lost,
        without(lost, missing),
        segments,
        abandoned,
        atRisk,
        intact,
        Optional.empty());
  }

  static boolean overlaps(Offsets offsets, List<Offsets> others) {
    return others.stream()
        .anyMatch(other -> other.from() < offsets.to() && offsets.from() < other.to());
  }

  /** The offsets of the first list that the second lacks, in order and without overlaps. */
  static List<Offsets> without(List<Offsets> some, List<Offsets> others) {
    return Offsets.listOf(Offsets.setOf(some).minus(Offsets.setOf(others)));
  }

  public static long count(List<Offsets> ranges) {
    return ranges.stream().mapToLong(range -> range.to() - range.from()).sum();
  }
}
