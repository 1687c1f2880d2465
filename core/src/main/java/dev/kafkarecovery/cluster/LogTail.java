package dev.kafkarecovery.cluster;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The end of a log that the start of a stopped broker may remove: its own, or another replica's.
 *
 * @param from the first offset that may be removed
 * @param to the log end offset
 * @param epoch that of its last record, if it is known
 * @param bytes an estimate of its size
 */
public record LogTail(
    TopicPartition id,
    String topicId,
    int broker,
    long from,
    long to,
    OptionalInt epoch,
    OptionalLong bytes) {
  public LogTail(TopicPartition id, String topicId, int broker, long from, long to) {
    this(id, topicId, broker, from, to, OptionalInt.empty(), OptionalLong.empty());
  }

  /** Of a replica whose log is known. */
  public static LogTail of(PartitionState partition, Replica replica, long from) {
    ReplicaLog log = replica.log().asOptional().orElseThrow();
    long local = log.endOffset() - log.localStartOffset().orElse(log.startOffset());
    double share = Math.min(1, (double) (log.endOffset() - from) / Math.max(1, local));
    OptionalLong bytes =
        replica
            .storage()
            .map(storage -> OptionalLong.of(Math.round(share * storage.sizeBytes())))
            .orElse(OptionalLong.empty());
    return new LogTail(
        partition.id(),
        partition.topicId(),
        replica.broker(),
        from,
        log.endOffset(),
        OptionalInt.of(log.lastEpoch()),
        bytes);
  }

  /** Only the log and the offsets, by which tails from different sources are compared. */
  public LogTail range() {
    return new LogTail(id, topicId, broker, from, to);
  }

  /** After a truncation, other records can come to have the same offsets. */
  public boolean mayEndIn(OptionalInt other) {
    return epoch.isEmpty() || other.isEmpty() || epoch.equals(other);
  }

  /** Of the tails of the same log with the same end, the one that begins first. */
  public static Set<LogTail> longest(Collection<LogTail> tails) {
    Map<LogTail, LogTail> byEnd = new LinkedHashMap<>();
    for (LogTail tail : tails) {
      byEnd.merge(
          new LogTail(tail.id, tail.topicId, tail.broker, tail.to, tail.to),
          tail,
          (first, next) -> next.from < first.from ? next : first);
    }
    return new LinkedHashSet<>(byEnd.values());
  }

  /** Whether this tail is the end of the log that a snapshot has from its broker's disk. */
  public boolean endsDiskLogOf(PartitionState partition) {
    Optional<ReplicaLog> log =
        partition
            .replica(broker)
            .filter(Replica::onDisk)
            .flatMap(replica -> replica.log().asOptional());
    return topicId.equals(partition.topicId())
        && log.isPresent()
        && log.get().endOffset() == to
        && mayEndIn(OptionalInt.of(log.get().lastEpoch()));
  }

  /** Returns this tail without the records before an offset. */
  public LogTail startingAt(long offset) {
    return new LogTail(id, topicId, broker, Math.max(from, offset), to, epoch, bytes);
  }

  /** Whether the partition's leader has these records. */
  public boolean keptByLeaderOf(PartitionState partition) {
    Optional<ReplicaLog> led = partition.log(partition.leader().orElse(-1));
    if (led.isEmpty()
        || led.get().startOffset() > from
        || epoch.isEmpty()
        || !topicId.equals(partition.topicId())) {
      return false;
    }

    return led.get().epochs().stream()
        .anyMatch(end -> end.epoch() == epoch.getAsInt() && end.endOffset() >= to);
  }

  /** Its name in findings and in dismissals. */
  public String subject() {
    return "%s on broker %d, offsets %d to %d".formatted(id, broker, from, to - 1);
  }

  /** How many offsets these hold. Logs that end in the same epoch are copies, and count once. */
  public static long offsets(List<LogTail> tails) {
    Map<List<Object>, Long> countedTo = new HashMap<>();
    long count = 0;
    for (LogTail tail : tails.stream().sorted(Comparator.comparingLong(LogTail::from)).toList()) {
      List<Object> history =
          List.of(tail.id, tail.topicId, tail.epoch.isPresent() ? tail.epoch : tail.broker);
      long from = Math.max(tail.from, countedTo.getOrDefault(history, 0L));
      count += Math.max(0, tail.to - from);
      countedTo.put(history, Math.max(from, tail.to));
    }
    return count;
  }
}
