package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.LeaderChoices;
import dev.kafkarecovery.plan.LostWrites;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.PossibleCopy;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.topics.TopicKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * New leaders for offline partitions, with what they cost. Making one changes nothing.
 *
 * @param snapshot what it rests on
 * @param plan the elections to send, with their loss as of the snapshot
 * @param unsent elections that are not needed, or that no longer fit the cluster
 * @param overLimit elections that may lose more than the operator allows
 * @param decisions what is recommended for the partitions
 * @param newReplicas the empty replicas to create; none for an election among existing ones
 * @param clients empty until the brokers were asked about groups and transactions
 * @param salvageDirectory where truncated records are saved first
 * @param replaced the leaders that a plan or an earlier review named, where these are others
 * @param copied partitions whose remote segments need no copy any more
 */
public record ElectionProposal(
    ClusterSnapshot snapshot,
    RecoveryPlan plan,
    List<ElectionResult> unsent,
    List<PlannedElection> overLimit,
    Map<TopicPartition, Decision> decisions,
    Map<TopicPartition, List<Integer>> newReplicas,
    Optional<AffectedClients> clients,
    Optional<Path> salvageDirectory,
    Map<TopicPartition, LeaderChoice.Named> replaced,
    Set<TopicPartition> copied) {
  /** How many elections may lose records; an unknown loss counts. */
  public int lossy() {
    return (int) plan.elections().stream().filter(election -> !election.losesNothing()).count();
  }

  public Consent consent() {
    if (!newReplicas.isEmpty()) {
      return Consent.typed("empty " + newReplicas.size());
    }
    if (plan.elections().isEmpty()) {
      return Consent.NONE;
    }
    int lossy = lossy();
    return lossy == 0 ? Consent.YES : Consent.typed("elect " + lossy);
  }

  /**
   * The offline partitions of __consumer_offsets, if electing them first would show more groups.
   */
  public List<TopicPartition> offsetsFirst() {
    return plan.elections().stream().allMatch(election -> election.id().internal())
        ? List.of()
        : snapshot.partitions().stream()
            .filter(partition ->
                partition.offline() && partition.id().topic().equals(ClusterHealth.OFFSETS))
            .map(PartitionState::id)
            .toList();
  }

  /** Every partition that it is about. */
  public Set<TopicPartition> partitions() {
    return decisions.keySet();
  }

  public Impact impact(PlannedElection election) {
    return Impact.of(
        state(election),
        election.leader(),
        election.loss(),
        clients.orElse(AffectedClients.UNKNOWN));
  }

  public ElectionCost cost() {
    ElectionCost sum = ElectionCost.NONE;
    for (PlannedElection election : plan.elections()) {
      sum = sum.plus(cost(election));
    }
    return sum;
  }

  public ElectionCost cost(PlannedElection election) {
    ElectionCost cost =
        ElectionCost.of(
            state(election), election.leader(), election.loss(), copied.contains(election.id()));
    return salvageDirectory.isPresent() ? cost : cost.unsaved();
  }

  /** How many offsets that the newest logs lose are only in tiered storage. */
  public long offloaded() {
    return plan.elections().stream()
        .filter(election -> state(election).offloaded() && !copied.contains(election.id()))
        .mapToLong(election ->
            Truncation.offloaded(
                state(election),
                election.leader(),
                ReplicaRanking.rank(state(election)).get(0).broker()))
        .sum();
  }

  /** How many of the offsets to be removed are only in logs that cannot be read any more. */
  public long onlyLastSeen() {
    return plan.elections().stream()
        .mapToLong(election -> DataLoss.onlyLastSeen(state(election), election.leader()))
        .sum();
  }

  /** By live broker that does not answer, the partitions that are elected without its replica. */
  public Map<Integer, List<TopicPartition>> silentReplicas() {
    Map<Integer, List<TopicPartition>> silent = new TreeMap<>();
    for (PlannedElection election : plan.elections()) {
      for (Replica replica : state(election).replicas()) {
        if (replica.online() && replica.silent()) {
          silent.computeIfAbsent(replica.broker(), any -> new ArrayList<>()).add(election.id());
        }
      }
    }
    return silent;
  }

  /** What to copy in remote storage first. */
  public List<RemoteRange> remote() {
    return plan.elections().stream()
        .flatMap(election -> RemoteRange.of(state(election), election.leader()).stream())
        .toList();
  }

  /** The recommended leader, if this election designates another. */
  public OptionalInt overrides(PlannedElection election) {
    OptionalInt recommended = decision(election).leader();
    boolean differs = recommended.isPresent() && recommended.getAsInt() != election.leader();
    return differs && newReplicas.isEmpty() ? recommended : OptionalInt.empty();
  }

  PartitionState state(PlannedElection election) {
    return decision(election).partition();
  }

  private Decision decision(PlannedElection election) {
    return Objects.requireNonNull(decisions.get(election.id()));
  }

  List<Removal> removals() {
    return plan.elections().stream()
        .map(election -> Removal.of(state(election), election))
        .toList();
  }

  /**
   * Returns the logs that cannot be compared with their new leaders', and so may be truncated
   * anywhere.
   */
  public List<LogTail> uncompared() {
    List<LogTail> logs = new ArrayList<>();
    for (PlannedElection election : plan.elections()) {
      PartitionState partition = state(election);
      Removal.of(partition, election)
          .differences()
          .forEach((broker, from) ->
              logs.add(LogTail.of(partition, partition.replica(broker).orElseThrow(), from)));
    }
    return logs;
  }

  /** See {@link PossibleCopy#in}. */
  public List<PossibleCopy> possibleCopies(Set<Integer> ownDisks) {
    return PossibleCopy.in(plan.elections().stream().map(this::state).toList(), ownDisks);
  }

  /** The partitions that will have too few live replicas for {@code acks=all} writes. */
  public List<TopicPartition> belowMinIsr() {
    Map<String, Integer> minIsr = clients.orElse(AffectedClients.UNKNOWN).minIsr();
    return plan.elections().stream()
        .filter(election -> newReplicas.isEmpty())
        .map(this::state)
        .filter(state -> state.tooFewOnline(minIsr))
        .map(PartitionState::id)
        .toList();
  }

  /** The partitions that may lose records, and whose topics are named like an application's own. */
  public List<TopicPartition> ofApplications() {
    Map<String, Boolean> topics = new HashMap<>();
    List<TopicPartition> ids = new ArrayList<>();
    for (PlannedElection election : plan.elections()) {
      if (!election.losesNothing()
          && topics.computeIfAbsent(election.id().topic(), TopicKind::suggestsApplication)) {
        ids.add(election.id());
      }
    }
    return ids;
  }

  /** The partitions of __consumer_offsets that lose everything to a leader without any record. */
  public List<TopicPartition> withoutCommits() {
    return plan.elections().stream()
        .filter(election ->
            election.id().topic().equals(ClusterHealth.OFFSETS) && !election.losesNothing())
        .filter(election ->
            state(election).log(election.leader()).filter(log -> log.endOffset() == 0).isPresent())
        .map(PlannedElection::id)
        .toList();
  }

  /** The divergence offsets and the known commits, which the elections are about to hide. */
  List<RepairEvent> evidence() {
    var committed = clients.orElse(AffectedClients.UNKNOWN).committed();
    return plan.elections().parallelStream()
        .flatMap(election ->
            RepairEvent.beforeElection(
                Divergence.of(state(election), election.leader(), election.loss()),
                committed.getOrDefault(election.id(), Map.of()))
                .stream())
        .toList();
  }

  List<IncidentEvent.Decided> decided() {
    return plan.elections().parallelStream()
        .map(election ->
            new IncidentEvent.Decided(
                election.id(),
                election.leader(),
                overrides(election),
                election.note(),
                !newReplicas.isEmpty(),
                impact(election),
                unreadLastLeader(state(election))))
        .toList();
  }

  private static Optional<ElectionTraces.Leadership> unreadLastLeader(PartitionState partition) {
    for (Replica replica : partition.replicas()) {
      if (!replica.online() && !replica.log().isKnown() && partition.ledLastBy(replica.broker())) {
        return Optional.of(
            new ElectionTraces.Leadership(replica.broker(), partition.leaderEpoch() - 1));
      }
    }
    return Optional.empty();
  }

  public ElectionProposal with(AffectedClients known) {
    return new ElectionProposal(
        snapshot,
        plan,
        unsent,
        overLimit,
        decisions,
        newReplicas,
        Optional.of(known),
        salvageDirectory,
        replaced,
        copied);
  }

  /**
   * The same with the leaders that differ from a plan or an earlier review. This one becomes the
   * last review.
   */
  public ElectionProposal reviewed(LeaderChoices choices) {
    Map<TopicPartition, LeaderChoice.Named> earlier = new HashMap<>();
    for (PlannedElection election : plan.elections()) {
      Optional<LeaderChoice.Named> named = choices.review(state(election), election.leader());
      if (named.isPresent()) {
        earlier.put(election.id(), named.get());
      }
    }
    return new ElectionProposal(
        snapshot,
        plan,
        unsent,
        overLimit,
        decisions,
        newReplicas,
        clients,
        salvageDirectory,
        earlier,
        copied);
  }

  public Optional<LostWrites> lostWrites(PlannedElection election) {
    return LostWrites.before(
        snapshot().takenAt(), state(election), election.leader(), election.loss());
  }
}
