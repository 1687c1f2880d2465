package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.Preconditions;
import dev.kafkarecovery.plan.RecoveryPlanner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The planner's decisions about the offline partitions, in groups. Most refreshes change nothing or
 * only the time that brokers need, so what has not changed is taken from the previous value.
 */
public final class OfflinePartitions {
  static final OfflinePartitions NONE =
      new OfflinePartitions(
          List.of(),
          RecoveryPlanner.SNAPSHOT_ONLY,
          OperatorChoices.ofLost(Set.of()),
          Map.of(),
          List.of());

  private static final int ANY_NEW_BROKER = Integer.MAX_VALUE;

  private final List<PartitionState> partitions;
  private final RecoveryPlanner planner;
  private final OperatorChoices choices;
  private final Map<TopicPartition, Decision> decisions;
  private final List<OfflineGroup> groups;

  private OfflinePartitions(
      List<PartitionState> partitions,
      RecoveryPlanner planner,
      OperatorChoices choices,
      Map<TopicPartition, Decision> decisions,
      List<OfflineGroup> groups) {
    this.partitions = partitions;
    this.planner = planner;
    this.choices = choices;
    this.decisions = decisions;
    this.groups = groups;
  }

  OfflinePartitions updated(List<PartitionState> now, RecoveryPlanner by, OperatorChoices chosen) {
    boolean samePlanner = by.equals(planner);
    boolean same = chosen.equals(choices) && now.equals(partitions);
    if (same && samePlanner) {
      return this;
    }
    List<Decision> all =
        now.parallelStream()
            .filter(PartitionState::offline)
            .map(partition -> decide(partition, by))
            .toList();
    Map<TopicPartition, Decision> decided = new LinkedHashMap<>(2 * all.size());
    for (Decision decision : all) {
      Decision before = decisions.get(decision.id());
      same = same && before != null && decision.sameExceptTime(before);
      decided.put(decision.id(), decision);
    }
    return new OfflinePartitions(now, by, chosen, decided, same ? groups : group(all, chosen));
  }

  private Decision decide(PartitionState partition, RecoveryPlanner by) {
    Decision before = decisions.get(partition.id());
    return before == null ? by.decide(partition) : by.decide(partition, before, planner);
  }

  private static List<OfflineGroup> group(List<Decision> decisions, OperatorChoices chosen) {
    Map<List<Object>, List<Decision>> alike =
        decisions.parallelStream()
            .collect(
                Collectors.groupingBy(
                    decision -> likeness(decision, chosen),
                    LinkedHashMap::new,
                    Collectors.toList()));
    List<OfflineGroup> groups = new ArrayList<>();
    for (List<Decision> members : alike.values()) {
      List<DataLoss> losses = new ArrayList<>(members.size());
      for (Decision decision : members) {
        losses.add(loss(decision, chosen));
      }
      Decision first = members.get(0);
      groups.add(
          new OfflineGroup(
              OfflineCase.of(first), state(first, chosen), members, DataLoss.sum(losses)));
    }
    groups.sort(
        Comparator.comparing((OfflineGroup group) -> group.offlineCase().step())
            .thenComparingInt(group -> -group.decisions().size()));
    return groups;
  }

  /**
   * Returns what the partitions of a group have in common. A list is hashed much faster than a
   * record.
   */
  private static List<Object> likeness(Decision decision, OperatorChoices chosen) {
    return List.of(
        OfflineCase.of(decision),
        state(decision, chosen),
        decision.brokers(),
        chosen.lost().isEmpty() ? List.of() : decision.partition().lastInSync(),
        decision.partly(),
        decision.better(),
        decision.keepDown(),
        decision.leader().isPresent(),
        decision.risksRemote(),
        decision.id().internal(),
        decision.loss().lost().isPresent(),
        decision.savableMeanwhile(),
        allReadable(decision));
  }

  private static OfflineGroup.State state(Decision decision, OperatorChoices chosen) {
    if (chosen.electing().contains(decision.id())) {
      return OfflineGroup.State.ELECTING;
    }
    Integer leader = chosen.leaders().get(decision.id());
    boolean unavailable =
        leader != null
            && leader != decision.leader().orElse(-1)
            && Preconditions.notElectable(leader, decision.partition()).isPresent();
    return unavailable ? OfflineGroup.State.LEADER_UNAVAILABLE : OfflineGroup.State.OPEN;
  }

  private static boolean allReadable(Decision decision) {
    return !decision.partition().offloaded() && !decision.partition().remembers();
  }

  /** Of electing the designated or recommended leaders of these groups, after a salvage. */
  ElectionCost cost(List<OfflineGroup> some, Optional<SalvageLedger> ledger) {
    ElectionCost sum = ElectionCost.NONE;
    for (OfflineGroup group : some) {
      if (allReadable(group.first()) || group.first().leader().isEmpty()) {
        sum = sum.plus(ElectionCost.of(group.loss(), group.first().id().internal()));
        continue;
      }
      for (Decision decision : group.decisions()) {
        sum = sum.plus(cost(decision, ledger));
      }
    }
    return sum;
  }

  ElectionCost cost(Decision decision, Optional<SalvageLedger> ledger) {
    int leader = leader(decision);
    boolean copied =
        ledger.isPresent()
            && decision.risksRemote()
            && ledger.get().remote(decision.id()).settled(decision.partition(), leader);
    return ElectionCost.of(decision.partition(), leader, loss(decision), copied);
  }

  RecordsAtRisk atRisk(Optional<SalvageLedger> ledger) {
    RecordsAtRisk sum = RecordsAtRisk.of(DataLoss.NONE);
    for (OfflineGroup group : groups) {
      if (group.first().leader().isEmpty()) {
        for (Decision one : group.decisions()) {
          sum = sum.plus(withoutCandidate(one, group.offlineCase(), ledger));
        }
      } else if (group.state() == OfflineGroup.State.LEADER_UNAVAILABLE) {
        // The designated leader's loss cannot be counted, and what was seen stays at risk.
        for (Decision one : group.decisions()) {
          sum = sum.plus(ifLedBy(one.partition(), one.leader().orElseThrow(), ledger));
        }
        sum = sum.plus(RecordsAtRisk.of(DataLoss.UNKNOWN));
      } else if (ledger.isEmpty()
          || group.decisions().stream().noneMatch(one -> ledger.get().hasPast(one.id()))) {
        sum = sum.plus(RecordsAtRisk.of(group.loss()));
      } else {
        for (Decision one : group.decisions()) {
          sum = sum.plus(ledger.get().ifElected(one.partition(), leader(one), loss(one)));
        }
      }
    }
    return sum;
  }

  /**
   * Without a candidate, the next leader is known only for a recreation, or if the one awaited
   * broker is starting.
   */
  private RecordsAtRisk withoutCandidate(
      Decision decision, OfflineCase offlineCase, Optional<SalvageLedger> ledger) {
    if (decision.allLost()) {
      return ifLedBy(decision.partition().withEmptyReplica(ANY_NEW_BROKER), ANY_NEW_BROKER, ledger);
    }
    return oneStarts(decision, offlineCase) && allOnDisk(decision)
        ? ifLedBy(decision.partition(), decision.brokers().get(0), ledger)
        : RecordsAtRisk.of(DataLoss.UNKNOWN);
  }

  /** Whether the risk of a partition is unknown although all its logs were read. */
  public boolean anyWithoutNextLeader() {
    for (OfflineGroup group : groups) {
      if (group.first().leader().isEmpty()
          && group.decisions().stream()
              .anyMatch(one ->
                  allOnDisk(one) && !one.allLost() && !oneStarts(one, group.offlineCase()))) {
        return true;
      }
    }
    return false;
  }

  private static boolean allOnDisk(Decision decision) {
    return decision.partition().replicas().stream().allMatch(Replica::onDisk);
  }

  private static boolean oneStarts(Decision decision, OfflineCase offlineCase) {
    return offlineCase.step() == OfflineCase.Recommendation.WAIT
        && decision.brokers().size() == 1
        && !offlineCase.logFaulty();
  }

  private RecordsAtRisk ifLedBy(
      PartitionState partition, int leader, Optional<SalvageLedger> ledger) {
    DataLoss loss = DataLoss.of(partition, leader, choices.lost());
    return ledger.isPresent()
        ? ledger.get().ifElected(partition, leader, loss)
        : RecordsAtRisk.of(loss);
  }

  private int leader(Decision decision) {
    Integer chosen = choices.leaders().get(decision.id());
    return chosen == null ? decision.leader().orElseThrow() : chosen;
  }

  DataLoss loss(Decision decision) {
    return loss(decision, choices);
  }

  private static DataLoss loss(Decision decision, OperatorChoices chosen) {
    Integer leader = chosen.leaders().get(decision.id());
    return leader == null ? decision.loss() : decision.lossIfElected(leader, chosen.lost());
  }

  /** In the order of the snapshot. */
  public Map<TopicPartition, Decision> decisions() {
    return decisions;
  }

  List<OfflineGroup> groups() {
    return groups;
  }

  /** Whether at most the time that brokers need has changed since that value. */
  @SuppressWarnings("ReferenceEquality") // Unchanged groups are passed on.
  public boolean unchangedSince(OfflinePartitions earlier) {
    return groups == earlier.groups;
  }

  /** The decisions about these partitions, offline or not, if exactly these brokers are lost. */
  public List<Decision> decide(ClusterSnapshot snapshot, Set<Integer> lost) {
    RecoveryPlanner by = new RecoveryPlanner(lost, planner.recovery(), planner.starts());
    List<Decision> decided = new ArrayList<>();
    for (PartitionState partition : snapshot.partitions()) {
      decided.add(decide(partition, by));
    }
    return decided;
  }

  /**
   * Returns the topics with a partition that needs another step than this one or a lossless
   * election.
   */
  public Set<String> topicsWithOtherSteps(Step step) {
    Set<String> topics = new HashSet<>();
    for (OfflineGroup group : groups()) {
      if (!group.lossless() && !step.groups().contains(group)) {
        group.decisions().forEach(decision -> topics.add(decision.id().topic()));
      }
    }
    return topics;
  }
}
