package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.replicas.FlawedReplicaCheck;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.plan.AutomaticElections;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * All that the {@link Advisor} knows. Only the {@link Collector} constructs it.
 *
 * @param cluster the offline partitions, with the logs that were last seen
 * @param stopped the disks compared with each other, which is done only if no broker answers
 * @param nodes the logs, disks, gauges and pods of the nodes that do not serve. A node without an
 *     entry was not read, and its verdict says so
 * @param policies of the topics whose configuration was read
 * @param remoteSegmentsOpen whether the last check found lost records in remote storage
 * @param recordsMissing whether the last check found records lost, or could not count them
 * @param sources how far each one was read
 * @param pods of all nodes, also those that serve; empty outside Kubernetes
 * @param ownDisks the nodes whose directories are shown to be no earlier copies
 */
public record Evidence(
    Observed<ClusterSnapshot> cluster,
    Observed<StoppedCluster> stopped,
    Map<Integer, BrokerRecovery> nodes,
    Observed<JournalState> journals,
    Observed<Findings> findings,
    Map<String, TopicPolicy> policies,
    boolean remoteSegmentsOpen,
    boolean recordsMissing,
    List<SourceReading> sources,
    List<NodePod> pods,
    Set<Integer> ownDisks) {

  /** Those that are known. A verdict says so if there may be more. */
  UnsavedRecords unsaved() {
    return journals.asOptional().map(JournalState::unsaved).orElse(UnsavedRecords.NONE);
  }

  Optional<SalvageLedger> salvage() {
    return history().map(IncidentHistory::salvage);
  }

  private Optional<IncidentHistory> history() {
    return journals.asOptional().flatMap(JournalState::history);
  }

  /** Returns the partitions in which Kafka or another tool is known to have elected uncleanly. */
  Set<TopicPartition> electedByOthers() {
    Set<TopicPartition> ids = new HashSet<>();
    for (ExternalElection election :
        history().map(IncidentHistory::externalElections).orElse(List.of())) {
      if (election.proven()) {
        ids.add(election.id());
      }
    }
    return ids;
  }

  /** See {@link SuspectedElections#byBroker}. */
  Map<Integer, Set<TopicPartition>> suspectedElections() {
    return findings.asOptional().map(found -> found.offline().suspected()).orElse(Map.of());
  }

  /**
   * Returns the partitions with holes whose last copy this node may have. Until a check has read
   * the live replicas, every journalled flaw may be in all of them.
   */
  List<TopicPartition> holesFilledBy(int node) {
    Optional<IncidentHistory> history = history();
    if (cluster.isKnown() && !findings.isKnown() && history.isPresent()) {
      return history.get().observations().hints().flawed().all().stream()
          .filter(flaw -> !history.get().salvage().mayFill(flaw, Set.of(node)).isEmpty())
          .map(FlawedReplica::id)
          .distinct()
          .toList();
    }
    return findings
        .asOptional()
        .flatMap(found -> found.get(FlawedReplicaCheck.HOLES_UNSAVED))
        .stream()
        .flatMap(finding -> finding.evidence().stream())
        .filter(hole -> hole.stopped().contains(node))
        .map(hole -> hole.flaw().id())
        .distinct()
        .toList();
  }

  /** The verdict on the restart of each live broker that has a failed log directory. */
  Map<Integer, StartVerdict> restarts() {
    return findings.asOptional().map(found -> found.offline().restarts()).orElse(Map.of());
  }

  /**
   * Returns what the disks show while no broker answers. They are compared without their stray
   * folders, so a broker that needs one has no rank.
   */
  StoppedCluster comparedDisks() {
    return stopped.asOptional().orElse(StoppedCluster.NONE).named().unranking(this::needsStrayLog);
  }

  private boolean needsStrayLog(int node) {
    return start(node).faults().stream()
        .anyMatch(fault -> fault.cause().equals(StartFault.STRAY_LOG));
  }

  BrokerStart start(int node) {
    BrokerRecovery known = nodes.get(node);
    return known == null ? BrokerStart.NONE : known.start();
  }

  /** The nodes whose named disks have yet to be read. */
  Set<Integer> beingRead() {
    Set<Integer> ids = new TreeSet<>();
    for (SourceReading source : sources) {
      if (source.state() == SourceReading.State.SKIPPED) {
        ids.add(source.node());
      }
    }
    return ids;
  }

  boolean hasDiskSource(int node) {
    return sources.stream()
        .anyMatch(source -> source.kind() == SourceReading.Kind.DISK && source.node() == node);
  }

  boolean starting(int node) {
    BrokerRecovery known = nodes.get(node);
    return known != null && known.comingBack();
  }

  /** Whether the node's log or gauges show that a broker loads its logs, or has loaded them. */
  boolean loadsLogs(int node) {
    BrokerRecovery known = nodes.get(node);
    return known != null && known.loadsLogs();
  }

  boolean controllerResponds() {
    return cluster
        .asOptional()
        .filter(seen -> !seen.has(MissingEvidence.Kind.CONTROLLER))
        .isPresent();
  }

  Optional<NodePod> pod(int node) {
    return start(node).pod().or(() -> pods.stream().filter(pod -> pod.node() == node).findFirst());
  }

  List<NodePod> paused() {
    return NodePod.leftPaused(pods);
  }

  boolean electedByKafka(Decision decision) {
    return AutomaticElections.imminent(decision, policies, this::starting);
  }
}
