package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.plan.AutomaticElections;
import dev.kafkarecovery.plan.LastKnownLeader;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.StartRisks;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Joins the verdict of each node's disk with the cluster and the journals. */
final class Verdicts {
  private Verdicts() {}

  /** For each node that is down, that a source tells of, or that has unsaved records. */
  static Map<Integer, StartAdvice> of(Evidence evidence, Set<Integer> lost) {
    Map<Integer, StartAdvice> verdicts = new TreeMap<>();
    partitionsByNode(evidence)
        .forEach((node, own) -> verdicts.put(node, of(node, own, evidence, lost)));
    return verdicts;
  }

  /** One pass serves all nodes, since a large snapshot does not fit the processor's cache. */
  private static Map<Integer, List<PartitionState>> partitionsByNode(Evidence evidence) {
    Map<Integer, List<PartitionState>> byNode = new HashMap<>();
    nodes(evidence).forEach(node -> byNode.put(node, new ArrayList<>()));
    for (PartitionState partition :
        evidence.cluster().asOptional().map(ClusterSnapshot::partitions).orElse(List.of())) {
      for (Replica replica : partition.replicas()) {
        List<PartitionState> own = byNode.get(replica.broker());
        if (own != null) {
          own.add(partition);
        }
      }
    }
    return byNode;
  }

  private static Set<Integer> nodes(Evidence evidence) {
    Set<Integer> nodes = new TreeSet<>(evidence.nodes().keySet());
    nodes.remove(ServerLogSources.UNNAMED);
    evidence.unsaved().open().forEach(tail -> nodes.add(tail.broker()));
    Optional<ClusterSnapshot> cluster = evidence.cluster().asOptional();
    if (cluster.isPresent()) {
      cluster.get().brokers().forEach(broker -> nodes.remove(broker.id()));
      cluster.get().down().forEach(broker -> nodes.add(broker.id()));
    }
    return nodes;
  }

  /** All that {@link #of} reads. It leaves out what changes with every reading. */
  static List<Object> basis(Evidence evidence) {
    List<Object> basis = new ArrayList<>();
    basis.add(
        evidence.cluster().map(seen -> List.of(seen.partitions(), seen.gaps(), seen.liveIds())));
    basis.add(
        evidence
            .journals()
            .map(journals ->
                List.of(
                    journals.unsaved(),
                    journals.complete(),
                    journals.history().map(IncidentHistory::saves))));
    basis.add(evidence.beingRead());
    basis.add(evidence.electedByOthers());
    basis.add(evidence.suspectedElections());
    for (int node : nodes(evidence)) {
      BrokerStart start = evidence.start(node);
      basis.add(List.of(node, start.verdict(), start.remedy(), start.faults(), start.pending()));
      basis.add(start.pod().map(pod -> List.of(pod.name(), pod.state(), pod.reader())));
      basis.add(
          List.of(
              anySaved(node, evidence),
              evidence.holesFilledBy(node),
              evidence.starting(node),
              evidence.loadsLogs(node),
              collected(node, evidence)));
    }
    return basis;
  }

  private static StartAdvice of(
      int node, List<PartitionState> own, Evidence evidence, Set<Integer> lost) {
    BrokerStart start = evidence.start(node);
    StartVerdict verdict = asItIs(node, own, evidence);
    List<TopicPartition> suspected =
        List.copyOf(evidence.suspectedElections().getOrDefault(node, Set.of()));
    boolean ownDiskUnread =
        verdict.has(StartRisk.Kind.DISK_NOT_READ)
            || verdict.has(StartRisk.Kind.DIRECTORIES_UNCONFIRMED);
    if (!suspected.isEmpty() && ownDiskUnread) {
      verdict =
          verdict.with(
              List.of(new StartRisk(StartRisk.Kind.ELECTION_SUSPECTED, suspected, List.of(), "")));
    }
    boolean outOfDate = outOfDate(node, own, verdict, evidence);
    if (outOfDate) {
      verdict = verdict.afterElections(node, StartVerdict.offlineOn(node, own));
    }
    List<StartRisk> holes = holeRisks(node, own, evidence);
    UnaryOperator<StartVerdict> limited =
        known -> withLimits(known.withLost(lost).with(holes), outOfDate, evidence);
    Optional<Remedy> remedy =
        start
            .remedy()
            .map(found ->
                found.withAfter(limited.apply(evidence.unsaved().apply(node, found.after()))));
    // A cause comes before its effects: while the controllers are down, that is no fault of this
    // node.
    boolean faulty =
        start.faults().stream()
            .anyMatch(fault -> evidence.controllerResponds() || !Causes.needsController(fault));
    return new StartAdvice(
        node,
        limited.apply(verdict),
        remedy.map(Remedy::after),
        remedy.filter(Verdicts::harmless),
        faulty || remedy.isPresent(),
        start.pod().map(NodePod::name));
  }

  private static StartVerdict asItIs(int node, List<PartitionState> own, Evidence evidence) {
    BrokerStart start = evidence.start(node);
    UnsavedRecords unsaved = evidence.unsaved();
    StartRisk.Kind missing =
        (start.pending() && evidence.hasDiskSource(node)) || evidence.beingRead().contains(node)
            ? StartRisk.Kind.BEING_READ
            : StartRisk.Kind.DISK_NOT_READ;
    StartVerdict verdict = start.verdict().orElse(StartVerdict.of(missing, ""));
    if (evidence.loadsLogs(node)) {
      // The configuration that was read is not the one with which this process started.
      verdict = verdict.without(StartRisk.Kind.CONTROLLER_ONLY);
    }
    boolean notCompared =
        verdict.has(StartRisk.Kind.DISK_NOT_READ) || (start.running() && !start.logsCompared());
    Optional<ClusterSnapshot> cluster = evidence.cluster().asOptional();
    if (cluster.isPresent() && (notCompared || start.verdict().isEmpty())) {
      // A snapshot does not say whether its tails are saved, so only the journalled ones count.
      verdict =
          StartRisks.of(node, cluster.get(), own, Map.of())
              .with(verdict.risks())
              .withUnsaved(verdict.unsaved());
    }
    verdict = withCurrentSettings(node, verdict, evidence);
    verdict = unsaved.apply(node, verdict).afterUncleanElections(evidence.electedByOthers());
    if (evidence.starting(node) || (start.running() && start.faults().isEmpty())) {
      verdict = withoutUnaffected(verdict);
    }
    boolean compared =
        verdict.has(StartRisk.Kind.COMPARED_WHILE_RUNNING)
            && !unsaved.doubted().containsKey(node)
            && !outOfDate(node, own, verdict, evidence);
    // The log of a start counts at once, since the disk of a recovering node can be slow to read.
    boolean startsUnread =
        evidence.starting(node) || start.running() || (start.pod().isPresent() && notCompared);
    if (startsUnread && !compared) {
      // A partition without a leader cannot be collected, which must not forbid every start.

      if (unsaved.unread().contains(node) && !collected(node, evidence)) {
        return with(verdict, StartRisk.Kind.ELECTED_UNREAD);
      }
      List<Integer> followers = unsavedFollowers(node, evidence);
      if (!followers.isEmpty()) {
        return verdict.with(
            List.of(new StartRisk(StartRisk.Kind.ELECTED_UNREAD, List.of(), followers, "")));
      }
    }
    boolean onlyUnread =
        verdict.has(StartRisk.Kind.DISK_NOT_READ) && verdict.kind() == StartVerdict.Kind.UNKNOWN;
    return onlyUnread && anySaved(node, evidence)
        ? with(verdict, StartRisk.Kind.SAVED_EARLIER)
        : verdict;
  }

  /**
   * The topics' settings are read more often than a disk, and the operator is asked to change them.
   */
  private static StartVerdict withCurrentSettings(
      int node, StartVerdict verdict, Evidence evidence) {
    ClusterSnapshot cluster = evidence.cluster().asOptional().orElse(null);
    if (cluster == null || verdict.offline().isEmpty()) {
      return verdict;
    }
    List<StartRisk> current = AutomaticElections.risks(node, cluster);
    if (!verdict.has(StartRisk.Kind.STALE_LEADER)) {
      return current.isEmpty() ? verdict : verdict.with(current);
    }
    boolean allRead =
        verdict.offline().stream().allMatch(id -> evidence.policies().containsKey(id.topic()));
    // Settings can be older than the verdict too, and a stopped broker loses nothing by waiting for
    // the next one.
    return allRead && evidence.starting(node)
        ? verdict.without(StartRisk.Kind.STALE_LEADER).with(current)
        : verdict;
  }

  /**
   * Leaves out the records of partitions that stay offline when this node returns. They are no
   * reason to end its start, and their election saves them.
   */
  private static StartVerdict withoutUnaffected(StartVerdict verdict) {
    Set<TopicPartition> stayOffline = new HashSet<>();
    verdict
        .risk(StartRisk.Kind.NOT_IN_SYNC)
        .ifPresent(risk -> stayOffline.addAll(risk.partitions()));
    return verdict.withUnsaved(
        verdict.unsaved().stream().filter(tail -> !stayOffline.contains(tail.id())).toList());
  }

  /** The running brokers that may have unsaved records, and that would follow this node. */
  private static List<Integer> unsavedFollowers(int node, Evidence evidence) {
    Set<Integer> unsaved = new TreeSet<>(evidence.unsaved().unread());
    evidence.unsaved().open().forEach(tail -> unsaved.add(tail.broker()));
    Map<TopicPartition, List<LogTail>> open =
        evidence.unsaved().open().stream().collect(Collectors.groupingBy(LogTail::id));
    Set<Integer> followers = new TreeSet<>();
    for (PartitionState partition :
        evidence.cluster().asOptional().map(ClusterSnapshot::partitions).orElse(List.of())) {
      for (int other : unsaved) {
        boolean waits =
            partition
                    .replica(other)
                    .filter(replica -> replica.online() || evidence.starting(other))
                    .isPresent()
                && !partition.wasInSync(other);
        if (waits
            && partition.offline()
            && partition.wasInSync(node)
            && !nothingToSave(partition.id(), other, open, evidence)) {
          followers.add(other);
        }
      }
    }
    return List.copyOf(followers);
  }

  private static boolean nothingToSave(
      TopicPartition id, int broker, Map<TopicPartition, List<LogTail>> open, Evidence evidence) {
    boolean someLeft =
        open.getOrDefault(id, List.of()).stream().anyMatch(tail -> tail.broker() == broker);
    return !someLeft
        && evidence.salvage().filter(ledger -> ledger.nothingToSave(id, broker)).isPresent();
  }

  private static boolean collected(int node, Evidence evidence) {
    return evidence.salvage().filter(ledger -> ledger.collectedSinceElection(node)).isPresent();
  }

  private static boolean anySaved(int node, Evidence evidence) {
    return evidence.salvage().filter(ledger -> ledger.anySavedFrom(node)).isPresent();
  }

  /**
   * Whether the leaders of the node's partitions, the live brokers or the disks that were read have
   * changed since its disk was compared.
   */
  private static boolean outOfDate(
      int node, List<PartitionState> own, StartVerdict verdict, Evidence evidence) {
    Optional<ClusterSnapshot> cluster = evidence.cluster().asOptional();
    if (cluster.isEmpty() || verdict.has(StartRisk.Kind.NO_CLUSTER)) {
      return false;
    }
    boolean otherBrokers =
        !verdict.live().isEmpty() && !verdict.live().equals(cluster.get().liveIds());
    return otherBrokers
        || peerReadSince(verdict, cluster.get())
        || !StartVerdict.offlineOn(node, own).equals(verdict.offline());
  }

  private static boolean peerReadSince(StartVerdict verdict, ClusterSnapshot cluster) {
    for (StartRisk risk : verdict.risks()) {
      if (risk.kind() != StartRisk.Kind.REPLICAS_UNREAD) {
        continue;
      }
      Set<TopicPartition> unread = new HashSet<>(risk.partitions());
      for (PartitionState partition : cluster.partitions()) {
        if (partition
            .brokers(replica -> replica.onDisk() && replica.flaws().isEmpty() && !replica.guessed())
            .containsAll(risk.brokers())) {
          unread.remove(partition.id());
        }
      }
      if (unread.isEmpty() && !risk.partitions().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the risks from the holes of live replicas, which only the journals know. */
  private static List<StartRisk> holeRisks(int node, List<PartitionState> own, Evidence evidence) {
    List<StartRisk> risks = new ArrayList<>(LastKnownLeader.holeRisks(node, own));
    List<TopicPartition> filled = evidence.holesFilledBy(node);
    if (!filled.isEmpty()) {
      risks.add(new StartRisk(StartRisk.Kind.MAY_FILL_HOLE, filled, List.of(), ""));
    }
    return risks;
  }

  private static StartVerdict withLimits(
      StartVerdict verdict, boolean outOfDate, Evidence evidence) {
    if (outOfDate) {
      return with(verdict, StartRisk.Kind.BEING_READ);
    }
    boolean journalsRead =
        evidence.journals().asOptional().filter(JournalState::complete).isPresent();
    return verdict.startable() && !journalsRead
        ? with(verdict, StartRisk.Kind.JOURNAL_UNREAD)
        : verdict;
  }

  private static StartVerdict with(StartVerdict verdict, StartRisk.Kind risk) {
    return verdict.with(List.of(StartRisk.of(risk, "")));
  }

  /**
   * Without a cluster no start can be shown to be safe, and the remedy may be the only way to get
   * one. It is then enough that the disk alone shows no risk.
   */
  private static boolean harmless(Remedy remedy) {
    return remedy.after().without(StartRisk.Kind.NO_CLUSTER).startable();
  }
}
