package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Decides what has to be saved before a node starts, without predicting whom Kafka elects.
 *
 * <ul>
 *   <li>Where another broker leads: the records that the node has and the leader lacks. The
 *       exception is the uncommitted writes that any controlled shutdown cuts off.
 *   <li>Where nobody leads: all {@link ReplicaDifferences}. The exception is a node that was the
 *       last leader, alone in the ISR and the ELR, and whose plain log contains the others. If it
 *       lacks only an earlier leader's uncommitted writes, just those are saved.
 * </ul>
 *
 * <p>Who was in sync can otherwise only add caution: a node stays down while a better replica can
 * still be made the leader, because records in a topic are worth more than saved ones.
 */
public final class StartRisks {
  /** The default {@code replica.fetch.max.bytes}. */
  private static final long ONE_FETCH_BYTES = 1 << 20;

  private static final String NO_EPOCH_LOADED =
      "Kafka would not load its leader epochs, and so not truncate what differs";

  private final int node;
  private final ClusterSnapshot snapshot;
  private final Map<String, TopicPolicy> policies;
  private final PartitionRisks found = new PartitionRisks();
  private final Map<Integer, Boolean> waiting = new HashMap<>();
  private final Map<Integer, Boolean> skipping = new HashMap<>();
  private final List<LogTail> unsaved = new ArrayList<>();

  private StartRisks(int node, ClusterSnapshot snapshot, Map<String, TopicPolicy> policies) {
    this.node = node;
    this.snapshot = snapshot;
    this.policies = policies;
  }

  /**
   * The verdict as far as these partitions decide it. The caller adds what they do not cover.
   *
   * @param policies by topic; no record of another topic counts as expired
   */
  public static StartVerdict of(
      int node, ClusterSnapshot snapshot, Map<String, TopicPolicy> policies) {
    return of(node, snapshot, snapshot.partitions(), policies);
  }

  /**
   * Returns that verdict for a caller that has picked the node's partitions out of the snapshot.
   */
  public static StartVerdict of(
      int node,
      ClusterSnapshot snapshot,
      List<PartitionState> own,
      Map<String, TopicPolicy> policies) {
    return new StartRisks(node, snapshot, policies).verdict(own);
  }

  /**
   * What the verdict asks to save, and also what a start against its advice would put at risk on
   * the disks of a partition that has no live replica.
   */
  public static List<LogTail> toSave(
      int node, ClusterSnapshot snapshot, Map<String, TopicPolicy> policies) {
    StartRisks risks = new StartRisks(node, snapshot, policies);
    List<LogTail> tails = new ArrayList<>(risks.verdict(snapshot.partitions()).unsaved());
    for (PartitionState partition : snapshot.partitions()) {
      boolean flawed = partition.replica(node).filter(own -> !own.flaws().isEmpty()).isPresent();
      if (flawed && partition.offline() && partition.brokers(Replica::online).isEmpty()) {
        tails.addAll(ReplicaDifferences.of(partition, risks.expiry(partition)).tails());
      }
    }
    return tails;
  }

  /**
   * Whether a log that is kept has every record of a copy, or had it before deleting its oldest.
   */
  public static boolean contains(ReplicaLog kept, ReplicaLog copy) {
    return ReplicaDifferences.sharedEnd(kept, copy) >= copy.endOffset() || copy.empty();
  }

  private StartVerdict verdict(List<PartitionState> partitions) {
    for (PartitionState partition : partitions) {
      Optional<Replica> own = partition.replica(node);
      if (own.isPresent() && !partition.offline()) {
        withLeader(partition, own.get());
      } else if (own.isPresent() && !own.get().online()) {
        withoutLeader(partition, own.get());
      }
    }
    List<StartRisk> all = new ArrayList<>(found.all());
    all.addAll(AutomaticElections.risks(node, snapshot));
    for (MissingEvidence gap : snapshot.gaps(MissingEvidence.Kind.KEEP_DOWN)) {
      if (gap.subject().equals(String.valueOf(node))) {
        all.add(StartRisk.of(StartRisk.Kind.TRUNCATES_UNLISTED, gap.detail()));
      }
    }
    return new StartVerdict(
        all, unsaved, StartVerdict.offlineOn(node, partitions), snapshot.liveIds());
  }

  private void withLeader(PartitionState partition, Replica own) {
    if (own.log().isUnknown(Reason.FAILED)) {
      found.add(StartRisk.Kind.NOT_COMPARED, partition, List.of());
    }
    if (!(own.log() instanceof Observed.Known<ReplicaLog> known)) {
      return;
    }
    ReplicaLog log = known.value();
    if (log.endOffset() == 0 && own.flaws().isEmpty()) {
      return;
    }
    int leader = partition.leader().orElse(-1);
    Optional<ReplicaLog> led = leader == node ? Optional.empty() : partition.log(leader);
    if (led.isEmpty() && snapshot.has(MissingEvidence.Kind.CONTROLLER)) {
      // The leader has stopped too, and the verdict is unknown for want of a controller.
      return;
    }
    if (led.isEmpty()) {
      found.add(StartRisk.Kind.NOT_COMPARED, partition, leader < 0 ? List.of() : List.of(leader));
      return;
    }
    long from = ReplicaDifferences.firstLacking(partition, own, expiry(partition));
    if (from < log.endOffset()) {
      truncates(partition, own, from);
    }
    if (from < led.get().startOffset()
        && expiry(partition).refuted(own, partition.replica(leader).orElseThrow())) {
      found.add(StartRisk.Kind.DELETED_EARLY, partition, List.of());
    }
    checkFollower(partition, own, log, led.get());
  }

  /** Below the minimum ISR, any amount can lie above the high watermark. */
  private static boolean inFlight(PartitionState partition, Replica own, long from) {
    long bytes = LogTail.of(partition, own, from).bytes().orElse(Long.MAX_VALUE);
    return from >= own.latestLog().orElseThrow().highWatermark() && bytes <= ONE_FETCH_BYTES;
  }

  private void truncates(PartitionState partition, Replica own, long from) {
    Failover failover = new Failover(partition, expiry(partition).retention());
    Replica leader = partition.replica(partition.leader().orElseThrow()).orElseThrow();
    boolean uncommitted = inFlight(partition, own, from) && own.flaws().isEmpty();
    if (uncommitted && failover.controlled(own, leader)) {
      found.add(StartRisk.Kind.TRUNCATES_IN_FLIGHT, partition, List.of());
      return;
    }
    if (uncommitted && failover.direct(own, leader)) {
      found.add(StartRisk.Kind.DROPS_UNCOMMITTED, partition, List.of());
    }
    unsaved.add(LogTail.of(partition, own, from));
  }

  /** A follower fetches only from its log end, so it would keep a hole and lead with it later. */
  private void checkFollower(
      PartitionState partition, Replica own, ReplicaLog log, ReplicaLog led) {
    if (own.storage().flatMap(Replica.Storage::notLoadable).isPresent()) {
      // Kafka leaves such a folder as it is, and copies the leader's log.
      return;
    }
    if (Truncation.isSkipped(led, log)) {
      found.add(
          StartRisk.Kind.INCOMPLETE_FOLLOWER,
          partition,
          "a leader has lost its epochs, so Kafka would not truncate what differs");
    }
    if (log.epochsLost().isPresent()) {
      found.add(StartRisk.Kind.INCOMPLETE_FOLLOWER, partition, NO_EPOCH_LOADED);
    }
    // The leader's records may have expired, but a live broker tells only the age of its last one.
    if (Truncation.keepsEmptyStart(led, log)) {
      found.add(
          StartRisk.Kind.INCOMPLETE_FOLLOWER,
          partition,
          "Kafka would copy nothing before offset %d, where an empty log ends"
              .formatted(log.endOffset()));
    }
    if (Truncation.mayLoseKeys(led, log)) {
      found.add(
          StartRisk.Kind.INCOMPLETE_FOLLOWER,
          partition,
          "compaction may have removed values for newer ones that a start truncates");
    }
    TopicPolicy topic = policies.get(partition.id().topic());
    boolean mayBeCompacted = topic == null ? led.sparse().isPresent() : topic.compacted();
    for (LogFlaw flaw : own.flaws()) {
      // A follower copies the gaps of a compacted leader. One that the leader fills is a hole too.
      if (flaw.kind() != LogFlaw.Kind.GAP || !mayBeCompacted) {
        boolean stays =
            flaw.kind() != LogFlaw.Kind.FOLDER
                && flaw.from() < log.endOffset()
                && flaw.overlaps(led);
        found.add(
            stays ? StartRisk.Kind.INCOMPLETE_FOLLOWER : StartRisk.Kind.UNUSUAL_LOG,
            partition,
            flaw.description());
      }
    }
  }

  private void withoutLeader(PartitionState partition, Replica own) {
    if (!partition.wasInSync(node)) {
      found.add(StartRisk.Kind.NOT_IN_SYNC, partition, List.of());
      awaitLeader(partition, own);
      if (own.log().asOptional().flatMap(ReplicaLog::epochsLost).isPresent()) {
        found.add(StartRisk.Kind.UNUSUAL_LOG, partition, NO_EPOCH_LOADED);
      }
    } else {
      LastKnownLeader.wiped(partition)
          .ifPresent(
              broker -> found.add(StartRisk.Kind.ELECTS_EMPTY_BROKER, partition, List.of(broker)));
      addFollowers(StartRisk.Kind.FOLLOWER_KEEPS_DIFFERING, partition, Truncation::isSkipped);
      addFollowers(StartRisk.Kind.EMPTY_FOLLOWER_SKIPS, partition, Truncation::keepsEmptyStart);
      addFollowers(StartRisk.Kind.FOLLOWER_MAY_LOSE_KEYS, partition, Truncation::mayLoseKeys);
    }
    found.addFlaws(partition, own);
    if (staysDown(partition, own)) {
      // What has to be saved is decided once the better replica leads.
      return;
    }
    if (own.log().isUnknown(Reason.NOT_SUPPLIED)) {
      found.add(StartRisk.Kind.LOGS_NOT_FOUND, partition, List.of());
    } else if (own.log().isUnknown(Reason.FAILED)) {
      found.add(StartRisk.Kind.NOT_COMPARED, partition, List.of());
    } else if (own.onDisk() || own.log().isUnknown(Reason.NO_REPLICA)) {
      saveDifferences(partition, own);
    }
  }

  /** Adds a risk for each live replica of which a rule holds once it follows this node. */
  private void addFollowers(
      StartRisk.Kind kind, PartitionState partition, BiPredicate<ReplicaLog, ReplicaLog> rule) {
    for (int broker : Truncation.liveFollowers(partition, node, rule)) {
      found.add(kind, partition, List.of(broker));
    }
  }

  /** Keeps a log down for a leader whose records it would skip, if that can come first. */
  private void awaitLeader(PartitionState partition, Replica own) {
    if (snapshot.has(MissingEvidence.Kind.CONTROLLER)) {
      // The quorum may need this node.
      return;
    }
    for (Replica next : KeepDown.skippedLeaders(partition, own)) {
      int other = next.broker();
      // Of brokers that wait for each other, one with a lower ID starts first.
      boolean mayWaitInTurn = waits(other) || (other > node && awaitsLeader(other));
      if (next.online() || !mayWaitInTurn) {
        found.add(reasonToWait(own, next), partition, List.of(other));
      }
    }
  }

  private static StartRisk.Kind reasonToWait(Replica own, Replica next) {
    ReplicaLog log = own.latestLog().orElseThrow();
    if (log.empty()) {
      return StartRisk.Kind.EMPTIED_AWAITS_LEADER;
    }
    return Truncation.isSkipped(next.latestLog().orElseThrow(), log)
        ? StartRisk.Kind.DIVERGED_AWAITS_LEADER
        : StartRisk.Kind.COMPACTED_AWAITS_LEADER;
  }

  private boolean awaitsLeader(int broker) {
    return skipping.computeIfAbsent(broker, any -> anyReplica(broker, KeepDown::awaitsLeader));
  }

  private boolean staysDown(PartitionState partition, Replica own) {
    List<Replica> better = KeepDown.betterReplicas(partition, own);
    if (better.isEmpty()) {
      if (partition.wasInSync(node) && KeepDown.withoutLog(own)) {
        found.add(StartRisk.Kind.LEADS_EMPTY, partition, List.of());
      }
      return false;
    }
    List<Integer> first = new ArrayList<>();
    boolean anyLive = better.stream().anyMatch(Replica::online);
    for (Replica other : better) {
      // Of two stopped brokers that are each better somewhere, one has to start first.
      boolean mayComeFirst = !other.online() && !(other.onDisk() && waits(other.broker()));
      if (mayComeFirst && (!anyLive || partition.wasInSync(other.broker()))) {
        first.add(other.broker());
      }
    }
    boolean lastResort =
        own.onDisk()
            && own.log().isKnown()
            && !KeepDown.withoutLog(own)
            && partition.brokers(Replica::online).isEmpty()
            && first.size() == better.size();
    if (lastResort) {
      awaitBetterLog(partition, own, first);
    } else if (!first.isEmpty()) {
      found.add(StartRisk.Kind.TRUNCATES_STOPPED, partition, first);
    } else if (anyLive) {
      found.add(StartRisk.Kind.TRUNCATES_OTHERS, partition, List.of());
    }
    return anyLive || !first.isEmpty();
  }

  /** Adds also what a start has to wait for once the better replicas are declared lost. */
  private void awaitBetterLog(PartitionState partition, Replica own, List<Integer> better) {
    found.add(StartRisk.Kind.BETTER_LOG_STOPPED, partition, better);
    Expiry expiry = expiry(partition);
    List<Integer> unread = new ArrayList<>(ReplicaDifferences.of(partition, expiry).unread());
    unread.removeAll(better);
    addUnread(partition, own, unread);
    long from = ReplicaDifferences.firstLacking(own, own, expiry);
    if (from < own.latestLog().orElseThrow().endOffset()) {
      unsaved.add(LogTail.of(partition, own, from));
    }
  }

  /** Whether another stopped broker has a better replica to wait for, which is stopped too. */
  private boolean waits(int broker) {
    return waiting.computeIfAbsent(broker, any -> anyReplica(broker, KeepDown::awaitsDisk));
  }

  private boolean anyReplica(int broker, BiPredicate<PartitionState, Replica> test) {
    for (PartitionState partition : snapshot.partitions()) {
      Optional<Replica> replica = partition.replica(broker);
      if (replica.isPresent() && test.test(partition, replica.get())) {
        return true;
      }
    }
    return false;
  }

  private void addUnread(PartitionState partition, Replica own, List<Integer> unread) {
    long end = own.latestLog().map(ReplicaLog::endOffset).orElse(0L);
    boolean hasHole =
        own.flaws().stream()
            .anyMatch(flaw -> flaw.kind() != LogFlaw.Kind.FOLDER && flaw.from() < end);
    StartRisk.Kind stopped =
        hasHole ? StartRisk.Kind.HOLE_BESIDE_UNREAD : StartRisk.Kind.REPLICAS_UNREAD;
    for (int broker : unread) {
      // A live replica cannot be kept down: it truncates as soon as there is a leader.
      boolean live = partition.replica(broker).orElseThrow().online();
      found.add(live ? StartRisk.Kind.NOT_COMPARED : stopped, partition, List.of(broker));
    }
  }

  private void saveDifferences(PartitionState partition, Replica own) {
    ReplicaDifferences differences = ReplicaDifferences.of(partition, expiry(partition));
    addUnread(partition, own, differences.unread());
    if (differences.tails().isEmpty()) {
      return;
    }
    if (leadsAgain(partition, own)) {
      List<LogTail> lacking = lacking(partition, own);
      if (lacking.isEmpty()) {
        return;
      }
      if (lacking.stream().allMatch(tail -> uncommittedBefore(own, partition, tail))) {
        found.add(StartRisk.Kind.DROPS_UNCOMMITTED, partition, List.of());
        unsaved.addAll(lacking);
        return;
      }
    }
    for (LogTail tail : differences.tails()) {
      Replica other = partition.replica(tail.broker()).orElseThrow();
      boolean coversAll = differences.tails().stream().allMatch(rest -> rest.from() >= tail.from());
      if (coversAll && lastLeaderHasAll(partition, other)) {
        found.add(StartRisk.Kind.OTHERS_ARE_NEWER, partition, List.of(other.broker()));
        unsaved.add(tail);
        return;
      }
    }
    unsaved.addAll(differences.tails());
  }

  /** The one state in which leaderless replicas differ and nothing has to be saved. */
  private boolean lastLeaderHasAll(PartitionState partition, Replica last) {
    return leadsAgain(partition, last) && lacking(partition, last).isEmpty();
  }

  private static boolean leadsAgain(PartitionState partition, Replica last) {
    return partition.ledLastBy(last.broker())
        && partition.lastInSync().equals(List.of(last.broker()))
        && last.onDisk()
        && last.flaws().isEmpty();
  }

  private List<LogTail> lacking(PartitionState partition, Replica last) {
    List<LogTail> tails = new ArrayList<>();
    for (Replica other : partition.replicas()) {
      if (other.log() instanceof Observed.Known<ReplicaLog> log) {
        long from = ReplicaDifferences.firstLacking(last, other, expiry(partition));
        if (from < log.value().endOffset()) {
          tails.add(LogTail.of(partition, other, from));
        }
      }
    }
    return tails;
  }

  /**
   * A kill leaves an old high watermark, so only a failover to an in-sync replica shows that a tail
   * was not committed.
   */
  private boolean uncommittedBefore(Replica last, PartitionState partition, LogTail tail) {
    Replica former = partition.replica(tail.broker()).orElseThrow();
    return inFlight(partition, former, tail.from())
        && new Failover(partition, expiry(partition).retention()).direct(former, last);
  }

  private Expiry expiry(PartitionState partition) {
    return new Expiry(
        Optional.ofNullable(policies.get(partition.id().topic())), snapshot.takenAt());
  }
}
