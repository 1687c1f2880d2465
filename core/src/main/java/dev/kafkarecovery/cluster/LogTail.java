package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.Collection;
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
 * @param olderEpochs the known ones that end within it, newest first
 * @param gaps the flaws by which its log lacks segments, or may lack some
 */
public record LogTail(
    TopicPartition id,
    String topicId,
    int broker,
    long from,
    long to,
    OptionalInt epoch,
    OptionalLong bytes,
    Optional<List<EpochEnd>> olderEpochs,
    Optional<List<LogFlaw>> gaps) {

  public LogTail(TopicPartition id, String topicId, int broker, long from, long to) {
    this(
        id,
        topicId,
        broker,
        from,
        to,
        OptionalInt.empty(),
        OptionalLong.empty(),
        Optional.empty(),
        Optional.empty());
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
    List<EpochEnd> older =
        log.epochs().stream().skip(1).filter(end -> end.endOffset() > from).toList();
    List<LogFlaw> gaps =
        replica.flaws().stream()
            .filter(flaw -> flaw.kind() == LogFlaw.Kind.GAP || flaw.kind() == LogFlaw.Kind.UNREAD)
            .toList();
    return new LogTail(
        partition.id(),
        partition.topicId(),
        replica.broker(),
        from,
        log.endOffset(),
        OptionalInt.of(log.lastEpoch()),
        bytes,
        older.isEmpty() ? Optional.empty() : Optional.of(older),
        gaps.isEmpty() ? Optional.empty() : Optional.of(gaps));
  }

  /** Only the log and the offsets, by which tails from different sources are compared. */
  public LogTail range() {
    return new LogTail(id, topicId, broker, from, to);
  }

  /** Whether its log was read, and has a segment with any of the offsets from one up to another. */
  public boolean hasSegmentIn(long first, long end) {
    OffsetSet left = OffsetSet.plain(first, end).from(from);
    for (LogFlaw gap : gaps.orElse(List.of())) {
      left = gap.seen() ? left.minus(OffsetSet.plain(gap.from(), gap.to())) : OffsetSet.EMPTY;
    }
    return epoch.isPresent() && !left.isEmpty();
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
    return new LogTail(
        id, topicId, broker, Math.max(from, offset), to, epoch, bytes, olderEpochs, gaps);
  }

  /**
   * Returns the offset up to which the partition's leader is shown to have these records. A tail
   * that was found before an election begins where the shortest replica ended, and a longer one may
   * have been elected.
   */
  public long keptByLeaderUntil(PartitionState partition) {
    Optional<ReplicaLog> led = partition.log(partition.leader().orElse(-1));
    if (led.isEmpty() || led.get().startOffset() > from || !topicId.equals(partition.topicId())) {
      return from;
    }
    for (EpochEnd own : epochs()) {
      for (EpochEnd end : led.get().epochs()) {
        if (end.epoch() == own.epoch()) {
          return Math.max(from, Math.min(end.endOffset(), own.endOffset()));
        }
      }
    }
    return from;
  }

  /** The known epochs of these records, newest first. */
  private List<EpochEnd> epochs() {
    List<EpochEnd> epochs = new ArrayList<>(olderEpochs.orElse(List.of()));
    epoch.ifPresent(last -> epochs.add(0, new EpochEnd(last, to)));
    return epochs;
  }

  /** Its name in findings and in dismissals. */
  public String subject() {
    return "%s on broker %d, offsets %d to %d".formatted(id, broker, from, to - 1);
  }

  /**
   * How many offsets these hold. A record that several have counts once, unless its epoch is
   * unknown.
   */
  public static long offsets(List<LogTail> tails) {
    Map<List<Object>, List<LogTail>> comparable = new HashMap<>();
    for (LogTail tail : tails) {
      List<Object> key = List.of(tail.id, tail.topicId, tail.epoch.isPresent() ? -1 : tail.broker);
      comparable.computeIfAbsent(key, any -> new ArrayList<>()).add(tail);
    }
    long count = 0;
    for (List<LogTail> ofPartition : comparable.values()) {
      EpochTree tree = new EpochTree();
      for (LogTail tail : ofPartition) {
        tree.add(tail.epochs(), tail.from, /* complete= */ false);
      }
      count +=
          ofPartition.stream()
              .map(tail -> tail.records(tree))
              .reduce(OffsetSet.EMPTY, OffsetSet::union)
              .size();
    }
    return count;
  }

  public OffsetSet records(EpochTree tree) {
    return tree.history(epoch.orElse(ReplicaLog.NO_EPOCH), from, to);
  }
}
