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
 *   <li>Where nobody leads and it was not in sync, only a recovery can truncate its log. The
 *       verdict of the node that does lead counts what this one would then lose.
 * </ul>
 */
public final class StartRisks {
  private final int node;
  private final boolean noController;
  private final Map<TopicPartition, Long> damage;
  private final Map<StartRisk.Kind, List<TopicPartition>> partitions =
      new EnumMap<>(StartRisk.Kind.class);
  private final Map<StartRisk.Kind, Set<Integer>> brokers = new EnumMap<>(StartRisk.Kind.class);
  private final List<LogTail> unsaved = new ArrayList<>();
  private final Set<TopicPartition> offline = new HashSet<>();

  private StartRisks(int node, boolean noController, Map<TopicPartition, Long> damage) {
    this.node = node;
    this.noController = noController;
    this.damage = damage;
  }

  /**
   * The verdict as far as these partitions decide it. The caller adds what they do not cover.
   *
   * @param damage for logs that the node truncates when it recovers them, the offset at which
   */
  public static StartVerdict of(
      int node, ClusterSnapshot snapshot, Map<TopicPartition, Long> damage) {
    StartRisks found = new StartRisks(node, snapshot.has(Gap.Kind.CONTROLLER), damage);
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
    // The last known leader is elected once the members of the ELR have returned after a crash.
    boolean lastLeader =
        partition.isr().isEmpty() && partition.lastKnownElr().equals(List.of(node));
    return partition.offline() && (lastLeader || partition.lastInSync().contains(node));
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
    if (leaders.isEmpty() && noController) {
      // The leader has stopped too, and the verdict is unknown for want of a controller.
      return;
    }
    if (leaders.isEmpty()) {
      add(StartRisk.Kind.NOT_COMPARED, partition, leader < 0 ? List.of() : List.of(leader));
      return;
    }
    // Retention has deleted these offsets on the leader, so they would have expired here too.
    long end = log.get().endOffset();
    boolean expired =
        end <= leaders.get().startOffset()
            && Truncation.divergence(leaders.get(), log.get()).orElse(end) >= end;
    OptionalLong from = Truncation.offset(leaders.get(), log.get());
    if (expired) {
      return;
    }
    if (from.isEmpty()) {
      add(StartRisk.Kind.NOT_COMPARED, partition, List.of(leader));
    } else if (from.getAsLong() < log.get().endOffset()) {
      truncates(partition, node, from.getAsLong(), log.get());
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
      long from = Math.max(cut, keptByLiveReplicas(partition, log.get()));
      if (from < log.get().endOffset()) {
        truncates(partition, node, from, log.get());
      }
    }
    if (!mayLead(partition, node)) {
      add(StartRisk.Kind.NOT_IN_SYNC, partition, List.of());
      return;
    }
    Optional<Integer> emptyLeader = KeepDown.wipedLastLeader(partition);
    if (emptyLeader.isPresent()) {
      add(StartRisk.Kind.ELECTS_EMPTY_BROKER, partition, List.of(emptyLeader.get()));
    }
    boolean withoutLog =
        own.log().isUnknown(Reason.NO_REPLICA)
            || own.storage().flatMap(Replica.Storage::notLoadable).isPresent();
    if (withoutLog || KeepDown.returnsWithLess(partition, own)) {
      if (partition.replicas().stream().anyMatch(other -> survives(partition, other))) {
        truncatesOthers(partition);
      } else {
        add(StartRisk.Kind.LEADS_EMPTY, partition, List.of());
      }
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
      truncatesOthers(partition);
      return;
    }
    if (newer) {
      // Two stopped brokers can each be ahead somewhere, and one of them has to be first.
      add(StartRisk.Kind.OTHERS_ARE_NEWER, partition, broker);
    }
    OptionalLong from = Truncation.offset(led, theirs.get());
    if (other.readable() && other.log().isKnown() && from.isPresent()) {
      truncates(partition, other.broker(), from.getAsLong(), theirs.get());
    } else if (other.readable()) {
      add(StartRisk.Kind.NOT_COMPARED, partition, broker);
    }
  }

  private boolean survives(PartitionState partition, Replica other) {
    return other.broker() != node
        && !other.log().isUnknown(Reason.NO_REPLICA)
        && !KeepDown.returnsWithLess(partition, other);
  }

  /** An election is the way out only if no replica that is down may lead without a loss. */
  private void truncatesOthers(PartitionState partition) {
    List<Integer> inSync =
        partition.brokers(
            other ->
                !other.online()
                    && survives(partition, other)
                    && partition.lastInSync().contains(other.broker()));
    boolean electable = inSync.isEmpty() && !partition.brokers(Replica::online).isEmpty();
    add(
        electable ? StartRisk.Kind.TRUNCATES_OTHERS : StartRisk.Kind.TRUNCATES_STOPPED,
        partition,
        inSync);
  }

  /** Up to which offset a live replica has the records of this log. */
  private static long keptByLiveReplicas(PartitionState partition, ReplicaLog log) {
    long kept = 0;
    for (int broker : partition.brokers(Replica::online)) {
      Optional<ReplicaLog> live = partition.log(broker);
      if (live.isPresent()) {
        kept = Math.max(kept, Truncation.offset(live.get(), log).orElse(0));
      }
    }
    return kept;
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

  private void truncates(PartitionState partition, int broker, long from, ReplicaLog log) {
    unsaved.add(new LogTail(partition.id(), partition.topicId(), broker, from, log.endOffset()));
  }

  private void add(StartRisk.Kind kind, PartitionState partition, List<Integer> others) {
    List<TopicPartition> ids = partitions.computeIfAbsent(kind, any -> new ArrayList<>());
    if (ids.isEmpty() || !ids.get(ids.size() - 1).equals(partition.id())) {
      ids.add(partition.id());
    }
    brokers.computeIfAbsent(kind, any -> new TreeSet<>()).addAll(others);
  }
}
