package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides what the start of one node would do to each of its partitions.
 *
 * <ul>
 *   <li>Where another broker leads, the node truncates what the leader lacks.
 *   <li>Where nobody leads and the node was last in sync, Kafka elects it without looking at its
 *       log, and the other replicas truncate to that log.
 *   <li>Where nobody leads and it was not in sync, nothing happens until there is a leader.
 * </ul>
 */
public final class StartRisks {
  private final int node;
  private final Map<TopicPartition, Long> damage;
  private final Map<StartRisk.Kind, List<TopicPartition>> partitions =
      new EnumMap<>(StartRisk.Kind.class);
  private final Map<StartRisk.Kind, Set<Integer>> brokers = new EnumMap<>(StartRisk.Kind.class);
  private final List<LogTail> unsaved = new ArrayList<>();
  private final Set<TopicPartition> offline = new HashSet<>();

  private StartRisks(int node, Map<TopicPartition, Long> damage) {
    this.node = node;
    this.damage = damage;
  }

  /**
   * The verdict as far as these partitions decide it. The caller adds what they do not cover.
   *
   * @param damage for logs that the node truncates when it recovers them, the offset at which
   */
  public static StartVerdict of(
      int node, ClusterSnapshot snapshot, Map<TopicPartition, Long> damage) {
    StartRisks found = new StartRisks(node, damage);
    for (PartitionState partition : snapshot.partitions()) {
      Optional<Replica> own = partition.replica(node);
      if (own.isEmpty()) {
        continue;
      }
      if (partition.offline()) {
        found.withoutLeader(partition, own.get());
      } else {
        found.withLeader(partition, own.get());
      }
    }
    List<StartRisk> risks = new ArrayList<>();
    found.partitions.forEach(
        (kind, ids) ->
            risks.add(
                new StartRisk(
                    kind, ids, List.copyOf(found.brokers.getOrDefault(kind, Set.of())), "")));
    for (Gap gap : snapshot.gaps()) {
      boolean aboutNode = gap.subject().equals(String.valueOf(node));
      if (aboutNode && gap.kind() == Gap.Kind.UNCLEAN_ELECTION) {
        risks.add(StartRisk.of(StartRisk.Kind.STALE_LEADER, gap.detail()));
      } else if (aboutNode && gap.kind() == Gap.Kind.KEEP_DOWN) {
        risks.add(StartRisk.of(StartRisk.Kind.TRUNCATES_UNLISTED, gap.detail()));
      }
    }
    return new StartVerdict(risks, found.unsaved, found.offline);
  }

  /** Whether Kafka may elect this node for an offline partition by itself once it serves. */
  public static boolean mayLead(PartitionState partition, int node) {
    return partition.offline() && partition.lastInSync().contains(node);
  }

  /** Whether a log that is kept has every record of a copy, but for those that have expired. */
  public static boolean contains(ReplicaLog kept, ReplicaLog copy) {
    return copy.empty()
        || (!kept.empty() && copy.endOffset() <= kept.startOffset())
        || Truncation.offset(kept, copy).equals(OptionalLong.of(copy.endOffset()));
  }

  private void withLeader(PartitionState partition, Replica own) {
    if (own.log().isUnknown(Reason.FAILED)) {
      add(StartRisk.Kind.NOT_COMPARED, partition, List.of());
    }
    Optional<ReplicaLog> log = own.log().asOptional();
    if (log.isEmpty() || log.get().empty()) {
      return;
    }
    int leader = partition.leader().orElse(-1);
    Optional<ReplicaLog> leaders = leader == node ? Optional.empty() : partition.log(leader);
    if (leaders.isEmpty()) {
      add(StartRisk.Kind.NOT_COMPARED, partition, leader < 0 ? List.of() : List.of(leader));
      return;
    }
    // Retention has deleted these offsets on the leader, so they would have expired here too.
    boolean expired = log.get().endOffset() <= leaders.get().startOffset();
    OptionalLong from = Truncation.offset(leaders.get(), log.get());
    if (expired) {
      return;
    }
    if (from.isEmpty()) {
      add(StartRisk.Kind.NOT_COMPARED, partition, List.of(leader));
    } else if (from.getAsLong() < log.get().endOffset()) {
      truncates(partition, from.getAsLong(), log.get());
    }
  }

  private void withoutLeader(PartitionState partition, Replica own) {
    offline.add(partition.id());
    if (own.online()) {
      return;
    }
    Optional<ReplicaLog> log = own.log().asOptional();
    Long cut = damage.get(partition.id());
    if (log.isPresent() && cut != null) {
      truncates(partition, cut, log.get());
    }
    if (!mayLead(partition, node)) {
      return;
    }
    Optional<Integer> emptyLeader = KeepDown.wipedLastLeader(partition);
    if (emptyLeader.isPresent()) {
      add(StartRisk.Kind.ELECTS_EMPTY_BROKER, partition, List.of(emptyLeader.get()));
    }
    if (KeepDown.returnsWithLess(partition, own)) {
      boolean endangersOthers = KeepDown.of(List.of(partition), Set.of()).containsKey(node);
      add(
          endangersOthers ? StartRisk.Kind.TRUNCATES_OTHERS : StartRisk.Kind.LEADS_EMPTY,
          partition,
          partition.brokers(Replica::online));
    } else if (own.log().isUnknown(Reason.NOT_SUPPLIED)) {
      add(StartRisk.Kind.LOGS_NOT_FOUND, partition, List.of());
    } else if (own.log().isUnknown(Reason.FAILED)) {
      add(StartRisk.Kind.NOT_COMPARED, partition, List.of());
    } else if (own.onDisk()) {
      ReplicaLog whole = log.orElseThrow();
      boolean damaged = cut != null || own.state() == Replica.State.ON_DISK_DAMAGED;
      for (Replica other : partition.replicas()) {
        if (other.broker() != node) {
          compare(partition, cut == null ? whole : endingAt(whole, cut), damaged, other);
        }
      }
    }
  }

  /** What happens to another replica once the node leads with this log. */
  private void compare(PartitionState partition, ReplicaLog led, boolean damaged, Replica other) {
    List<Integer> broker = List.of(other.broker());
    Optional<ReplicaLog> theirs = other.latestLog();
    if (theirs.isEmpty()) {
      boolean mayHaveMore = other.online() || damaged;
      if (mayHaveMore && !other.log().isUnknown(Reason.NO_REPLICA)) {
        add(StartRisk.Kind.NOT_COMPARED, partition, broker);
      }
      return;
    }
    if (contains(led, theirs.get())) {
      return;
    }
    boolean newer = led.endsBefore(theirs.get().lastEpoch(), theirs.get().endOffset());
    if (newer && (other.online() || damaged)) {
      add(StartRisk.Kind.TRUNCATES_OTHERS, partition, partition.brokers(Replica::online));
    } else if (newer) {
      // Two stopped brokers can each be ahead somewhere, and one of them has to be first.
      add(StartRisk.Kind.OTHERS_ARE_NEWER, partition, broker);
    } else if (other.online()) {
      add(StartRisk.Kind.DROPS_ABANDONED, partition, broker);
    }
  }

  private static ReplicaLog endingAt(ReplicaLog log, long end) {
    List<EpochEnd> epochs = new ArrayList<>();
    List<EpochEnd> all = log.epochs();
    for (int i = 0; i < all.size(); i++) {
      long begins = i + 1 < all.size() ? all.get(i + 1).endOffset() : log.startOffset();
      if (begins < end) {
        epochs.add(new EpochEnd(all.get(i).epoch(), Math.min(end, all.get(i).endOffset())));
      }
    }
    long start = Math.min(log.startOffset(), end);
    return new ReplicaLog(
        start, end, epochs, Math.min(end, log.highWatermark()), OptionalLong.empty());
  }

  private void truncates(PartitionState partition, long from, ReplicaLog log) {
    unsaved.add(new LogTail(partition.id(), partition.topicId(), node, from, log.endOffset()));
  }

  private void add(StartRisk.Kind kind, PartitionState partition, List<Integer> others) {
    List<TopicPartition> ids = partitions.computeIfAbsent(kind, any -> new ArrayList<>());
    if (ids.isEmpty() || !ids.get(ids.size() - 1).equals(partition.id())) {
      ids.add(partition.id());
    }
    brokers.computeIfAbsent(kind, any -> new TreeSet<>()).addAll(others);
  }
}
