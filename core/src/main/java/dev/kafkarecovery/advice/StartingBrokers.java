package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Expiry;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ReplicaDifferences;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.Truncation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What follows for the steps from the brokers that are starting, and that may serve at any moment.
 */
public final class StartingBrokers {
  /** Enough to read a step, and to begin its save. */
  private static final Duration MARGIN = Duration.ofMinutes(5);

  /** A save may run behind a slow line, and the gauge's estimate may be several times too long. */
  private static final long BYTES_PER_SECOND = 2_000_000;

  private final Evidence evidence;

  StartingBrokers(Evidence evidence) {
    this.evidence = evidence;
  }

  /**
   * Whether the step for a starting broker is a save, and no stop. Uncommitted writes are not worth
   * a second log recovery.
   */
  public boolean savesWhileLoading(StartAdvice node) {
    boolean compared = evidence.starting(node.node()) && evidence.start(node.node()).logsCompared();
    boolean uncommitted =
        node.step() == StartAdvice.Need.SAVE && node.outcome().ofProcess().onlyUncommitted();
    return (compared && uncommitted) || (onlyNeedsSave(node) && leavesTimeToSave(node));
  }

  private boolean leavesTimeToSave(StartAdvice node) {
    Optional<Duration> left = BrokerRecovery.timeLeft(List.of(node.node()), evidence.nodes());
    if (left.isEmpty()) {
      return false;
    }
    long bytes = 0;
    for (LogTail tail : node.outcome().unsaved()) {
      if (tail.bytes().isEmpty()) {
        return false;
      }
      bytes += tail.bytes().getAsLong();
    }
    return left.get().compareTo(MARGIN.plusSeconds(bytes / BYTES_PER_SECOND)) > 0;
  }

  /** Whether a broker loads its logs, and a save would remove all harm of its start. */
  public boolean onlyNeedsSave(StartAdvice node) {
    return node.step() == StartAdvice.Need.SAVE && readWhileLoading(node.node());
  }

  boolean readWhileLoading(int node) {
    return evidence.loadsLogs(node) && evidence.start(node).logsCompared();
  }

  boolean anyReadWhileLoading() {
    return evidence.nodes().keySet().stream().anyMatch(this::readWhileLoading);
  }

  /** Whether a step is the wait of offline partitions for such brokers, or the offer beside it. */
  boolean isChoice(Step step) {
    return step.insteadOfWaiting()
        || (step.action() == Action.WAIT
            && !step.groups().isEmpty()
            && step.nodes().stream().allMatch(this::readWhileLoading));
  }

  /**
   * The partitions in which a broker's return after some elections may lose records.
   *
   * @param unsaved those in which its disk may keep records that are not saved
   * @param different those in which it may rejoin the ISR with other records than the leader's
   */
  public record HarmOfReturn(List<TopicPartition> unsaved, List<TopicPartition> different) {
    public List<TopicPartition> partitions() {
      Set<TopicPartition> all = new TreeSet<>(unsaved);
      all.addAll(different);
      return List.copyOf(all);
    }

    boolean none() {
      return unsaved.isEmpty() && different.isEmpty();
    }
  }

  /**
   * Returns the starting brokers that have to be stopped after these elections. A pod is held
   * beforehand instead.
   */
  public Map<Integer, HarmOfReturn> toStopAfter(ElectionProposal proposal) {
    Map<Integer, HarmOfReturn> brokers = new TreeMap<>();
    for (int broker : evidence.nodes().keySet()) {
      boolean runs = evidence.starting(broker) || evidence.start(broker).running();
      if (runs && evidence.pod(broker).isEmpty()) {
        brokers.put(broker, harmOfReturn(proposal, broker));
      }
    }
    brokers.values().removeIf(HarmOfReturn::none);
    return brokers;
  }

  HarmOfReturn harmOfReturn(ElectionProposal proposal, int broker) {
    List<TopicPartition> unsaved = new ArrayList<>();
    List<TopicPartition> different = new ArrayList<>();
    for (PlannedElection election : proposal.plan().elections()) {
      PartitionState partition =
          Objects.requireNonNull(proposal.decisions().get(election.id())).partition();
      if (leavesUnsaved(election, partition, broker, proposal)) {
        unsaved.add(election.id());
      }
      if (Truncation.staysDifferent(partition, election.leader(), broker)) {
        different.add(election.id());
      }
    }
    return new HarmOfReturn(unsaved, different);
  }

  private boolean leavesUnsaved(
      PlannedElection election, PartitionState partition, int broker, ElectionProposal proposal) {
    Optional<Replica> disk =
        partition.replica(broker).filter(replica -> replica.onDisk() && !replica.inUse());
    if (disk.isEmpty()) {
      return election.loss().unreadBrokers().contains(broker);
    }
    Expiry expiry =
        new Expiry(
            Optional.ofNullable(evidence.policies().get(partition.id().topic())),
            proposal.snapshot().takenAt());
    if (election.loss().older() > 0
        && ReplicaDifferences.beforeTruncation(partition, election.leader(), disk.get(), expiry)) {
      return true;
    }
    return proposal.salvageDirectory().isEmpty()
        && Truncation.offset(partition, election.leader(), broker).orElse(0)
            < partition.log(broker).orElseThrow().endOffset()
        && !savedEarlier(election, partition);
  }

  private boolean savedEarlier(PlannedElection election, PartitionState partition) {
    return evidence
        .salvage()
        .map(ledger -> ledger.ifElected(partition, election.leader(), election.loss()))
        .filter(
            risk -> risk.saved() > 0 && risk.unsaved() + risk.abandoned() == 0 && !risk.unknown())
        .isPresent();
  }

  /** Whether a partition has too few live replicas for acks=all writes. */
  boolean belowMinIsr(PartitionState partition) {
    return partition.tooFewOnline(
        evidence.findings().asOptional().map(found -> found.offline().minIsr()).orElse(Map.of()));
  }

  /**
   * Returns the partitions of an election that would reject acks=all writes until a starting broker
   * is back.
   */
  public List<TopicPartition> stillBelowMinIsr(Step election) {
    List<TopicPartition> ids = new ArrayList<>();
    for (OfflineGroup group : election.groups()) {
      for (Decision decision : group.decisions()) {
        PartitionState partition = decision.partition();
        if (partition.assignment().stream().anyMatch(evidence::starting)
            && belowMinIsr(partition)) {
          ids.add(decision.id());
        }
      }
    }
    return ids;
  }
}
