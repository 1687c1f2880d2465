package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.operation.RecoveryContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the partitions that lack a leader, in-sync replicas or a current high watermark. */
public final class ReplicaCheck implements Check {
  public static final FindingKind<Affected> OFFLINE =
      new FindingKind<>("OFFLINE", Severity.BLOCKING, Stage.ELECTIONS, Affected::id);
  public static final FindingKind<Affected> INTERNAL_BELOW_MIN_ISR =
      new FindingKind<>(
          "INTERNAL_BELOW_MIN_ISR", Severity.BLOCKING, Stage.INTERNAL_TOPICS, Affected::id);
  public static final FindingKind<Affected> BELOW_MIN_ISR =
      new FindingKind<>("BELOW_MIN_ISR", Severity.BLOCKING, Stage.WRITES, Affected::id);
  public static final FindingKind<Affected> HIGH_WATERMARK_BEHIND =
      new FindingKind<>("HIGH_WATERMARK_BEHIND", Severity.BLOCKING, Stage.WRITES, Affected::id);
  public static final FindingKind<Affected> REPLICAS_SWAPPED =
      new FindingKind<>("REPLICAS_SWAPPED", Severity.PENDING, Stage.ASSIGNMENTS, Affected::id);
  public static final FindingKind<Affected> REPLICAS_OFFLINE =
      new FindingKind<>("REPLICAS_OFFLINE", Severity.PENDING, Stage.OFFLINE_REPLICAS, Affected::id);
  public static final FindingKind<Affected> REPLICAS_OUT_OF_SYNC =
      new FindingKind<>("REPLICAS_OUT_OF_SYNC", Severity.PENDING, Stage.FOLLOWERS, Affected::id);
  public static final FindingKind<TieredReplicas.Affected> DELETES_BEFORE_UPLOAD =
      new FindingKind<>(
          "FOLLOWERS_DELETE_BEFORE_UPLOAD",
          Severity.PENDING,
          Stage.FOLLOWERS,
          TieredReplicas.Affected::id);
  public static final FindingKind<StalledFollower> REASSIGNMENTS_STALLED =
      new FindingKind<>(
          "REASSIGNMENTS_STALLED", Severity.NOTICE, Stage.NOTICES, StalledFollower::id);

  /** A partition of a finding, with those of its replicas that copy nothing. */
  public record Affected(PartitionHealth partition, List<StalledFollower> stalled) {
    public TopicPartition id() {
      return partition.id();
    }
  }

  private final RecoveryContext context;
  private final FollowerWatch followers;

  public ReplicaCheck(RecoveryContext context, FaultSearch search) {
    this.context = context;
    followers = new FollowerWatch(context, search);
  }

  /** How long it takes until another run can tell which followers are stalled. */
  public Duration timeToWatch() {
    return followers.undecided();
  }

  /** The stalled followers, without the replicas that reassignments add. */
  public static Set<StalledFollower> stalledFollowers(Findings findings) {
    Set<StalledFollower> stalled = new LinkedHashSet<>();
    for (FindingKind<Affected> kind :
        List.of(INTERNAL_BELOW_MIN_ISR, BELOW_MIN_ISR, REPLICAS_OUT_OF_SYNC)) {
      findings.evidence(kind).forEach(partition -> stalled.addAll(partition.stalled()));
    }
    stalled.removeIf(StalledFollower::adding);
    return stalled;
  }

  /** Lowers the minimum ISR of the blocked internal topics. */
  public static RepairRequest lowerInternalMinIsr(List<Affected> partitions) {
    Set<String> topics = new TreeSet<>();
    partitions.forEach(partition -> topics.add(partition.id().topic()));
    return new MinIsrRepair.LowerRequest(topics);
  }

  @Override
  public void run(CheckInput evidence, FindingList found) throws InterruptedException {
    ClusterHealth health = evidence.health();
    RepairHistory history = evidence.history();
    found.journal(history.reassignments().endedMoves(health));
    found.journal(history.endedRecreations(health));
    List<StalledFollower> stalled = followers.sample(health, history, found);
    Map<TopicPartition, List<StalledFollower>> byPartition =
        stalled.stream().collect(Collectors.groupingBy(StalledFollower::id));
    List<Affected> all = new ArrayList<>();
    for (PartitionHealth partition : health.partitions().values()) {
      all.add(new Affected(partition, byPartition.getOrDefault(partition.id(), List.of())));
    }
    ReplicaSteps steps = new ReplicaSteps(health, history, evidence.offline());

    found.add(OFFLINE, where(all, PartitionHealth::offline), FindingAction.ELECT);
    found.add(
        INTERNAL_BELOW_MIN_ISR,
        where(all, partition -> partition.belowMinIsr() && partition.id().internal()),
        steps::internalBelowMinIsr);
    found.add(
        BELOW_MIN_ISR,
        where(all, partition -> partition.belowMinIsr() && !partition.id().internal()),
        steps::belowMinIsr);
    found.add(
        HIGH_WATERMARK_BEHIND,
        where(
            all,
            partition ->
                partition.service() == PartitionHealth.Service.STALLED && !partition.belowMinIsr()),
        steps::highWatermarks);
    found.add(
        REPLICAS_SWAPPED,
        where(all, partition -> isSwapped(partition, history)),
        any ->
            FindingStep.repair(FindingAction.SWAP_BACK, new MinIsrRepair.AdvanceRequest(Set.of())));
    found.add(
        REPLICAS_OFFLINE,
        where(all, partition -> !partition.offline() && !partition.down().isEmpty()),
        steps::offlineReplicas);
    found.add(
        REPLICAS_OUT_OF_SYNC,
        all.stream().filter(partition -> isOutOfSync(partition, health, history)).toList(),
        steps::followers);
    addTiered(health, found);
    found.add(
        REASSIGNMENTS_STALLED,
        stalled.stream().filter(StalledFollower::adding).toList(),
        FindingAction.FIX_FOLLOWERS);
  }

  private void addTiered(ClusterHealth health, FindingList found) throws InterruptedException {
    TieredReplicas tiered =
        context.cluster().repairs().tieredReplicas(health, context.settings().checkTimeout());
    found.add(DELETES_BEFORE_UPLOAD, tiered.affected(), FindingAction.PROTECT_UPLOADS);
    Set<Integer> undecided = new TreeSet<>();
    tiered.undecided().forEach(follower -> undecided.add(follower.broker()));
    found.limit(
        "Restart any of the brokers %s that has truncated a tiered partition since its start, or it may delete records before their upload. They report no upload offset for"
            .formatted(undecided),
        tiered.undecided().stream().map(TieredReplicas.Undecided::id).distinct().toList());
    if (!tiered.unread().isEmpty()) {
      found.limit(
          "Not checked (%s): the upload offsets of".formatted(tiered.unread().get(0).detail()),
          tiered.unread().stream().map(TieredReplicas.Unread::id).distinct().toList());
    }
  }

  private static List<Affected> where(List<Affected> all, Predicate<PartitionHealth> wanted) {
    return all.stream().filter(partition -> wanted.test(partition.partition())).toList();
  }

  private static boolean isSwapped(PartitionHealth partition, RepairHistory history) {
    Optional<RepairEvent.Swapping> swap = history.reassignments().swap(partition);
    return swap.isPresent() && swap.get().swapped().equals(partition.replicas());
  }

  private static boolean isOutOfSync(
      Affected affected, ClusterHealth health, RepairHistory history) {
    PartitionHealth partition = affected.partition();
    boolean lagging =
        health.reassignmentsKnown() && !partition.belowMinIsr() && !partition.outOfSync().isEmpty();
    // A follower that is being recreated counts as added by a reassignment.
    boolean copiesAgain =
        partition.copying().stream()
            .anyMatch(
                broker -> history.unverified(new RepairChange.Recreate(partition.id(), broker)));
    // Any other stalled reassignment is only a notice.
    boolean meetsCorruptBatch =
        affected.stalled().stream()
            .anyMatch(follower -> follower.adding() && follower.batch().isPresent());
    return lagging
        || copiesAgain
        || meetsCorruptBatch
        || history.reassignments().recreating(partition).isPresent();
  }
}
