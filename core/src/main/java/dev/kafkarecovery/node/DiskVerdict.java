package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartRisk.Kind;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.causes.ProbeInput;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataRecords;
import dev.kafkarecovery.node.disk.NodeConfig;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.RecoveryDamage;
import dev.kafkarecovery.node.disk.StorageDirectory;
import dev.kafkarecovery.plan.PartitionRisks;
import dev.kafkarecovery.plan.StartRisks;
import dev.kafkarecovery.plan.UnverifiedLogs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides what a start on one disk would do. {@link StartRisks} judges the partitions; this adds
 * what depends on the directories as a whole and on the metadata log. The disk may be a rehearsed
 * one.
 */
final class DiskVerdict {
  private final ProbeInput evidence;
  private final NodeDisk disk;
  private final List<StartRisk> risks = new ArrayList<>();

  private DiskVerdict(ProbeInput evidence) {
    this.evidence = evidence;
    this.disk = evidence.disk();
  }

  /** Without regard to the faults that the probes find. */
  static StartVerdict of(ProbeInput evidence) {
    DiskVerdict verdict = new DiskVerdict(evidence);
    verdict.checkMetadataLog();
    return ofPartitions(evidence).with(verdict.risks);
  }

  /**
   * Leaves out the metadata log, as for a broker that has caught up with the quorum and loads its
   * logs.
   */
  static StartVerdict ofPartitions(ProbeInput evidence) {
    DiskVerdict verdict = new DiskVerdict(evidence);
    verdict.checkDirectories();
    verdict.checkTieredLogs();
    MetadataAge.risk(evidence).ifPresent(verdict.risks::add);
    if (evidence.cluster().isEmpty()) {
      NodeDisk disk = evidence.disk();
      verdict.checkDiskAlone(
          "no broker answers", disk.describe(DiskReplicas.onlyOn(disk.node(), verdict.loaded())));
      return new StartVerdict(verdict.risks, List.of(), Set.of(), Set.of());
    }
    return verdict.compare(evidence.cluster().get()).with(verdict.risks);
  }

  private void add(Kind kind, String detail) {
    risks.add(StartRisk.of(kind, detail));
  }

  private void add(Kind kind, Collection<TopicPartition> partitions) {
    if (!partitions.isEmpty()) {
      risks.add(new StartRisk(kind, List.copyOf(new TreeSet<>(partitions)), List.of(), ""));
    }
  }

  private void checkDirectories() {
    disk.layout().missing().forEach(path -> add(Kind.DATA_MISSING, path + " does not exist"));
    if (!disk.layout().uncertainty().isEmpty()) {
      risks.add(
          StartRisk.of(Kind.DIRECTORIES_UNCONFIRMED, disk.layout().uncertainty())
              .despite(disk.layout().config().map(NodeConfig::file)));
    }
    disk.unread().stream().limit(1).forEach(why -> add(Kind.DISK_NOT_READ, why));
  }

  private void checkTieredLogs() {
    if (disk.directories().stream().noneMatch(StorageDirectory::usesTieredStorage)) {
      return;
    }
    List<TopicPartition> withoutEpochs = new ArrayList<>();
    for (StorageDirectory directory : disk.directories()) {
      for (Map.Entry<TopicPartition, LogFolder> entry : directory.logs().entrySet()) {
        LogFolder log = entry.getValue();
        Host.Stat epochs = log.files().get(LogFolder.EPOCH_FILE);
        boolean beginsLater = !log.segments().isEmpty() && log.segments().firstKey() > 0;
        if (beginsLater && (epochs == null || epochs.size() == 0)) {
          withoutEpochs.add(entry.getKey());
        }
      }
    }
    add(Kind.TIERED_EPOCHS_MISSING, withoutEpochs);
  }

  private void checkMetadataLog() {
    if (evidence.zooKeeper().orElse(false)) {
      return;
    }
    Optional<StorageDirectory> holder =
        disk.directories().stream()
            .filter(directory -> directory.metadataFiles().isPresent())
            .findFirst();
    Optional<MetadataRecords> records = disk.metadata().flatMap(MetadataFolder::records);
    if (holder.isEmpty() || !holder.get().metadataFiles().orElseThrow().hasRecords()) {
      boolean hasSnapshot = records.filter(known -> known.endOffset() > 0).isPresent();
      if (evidence.voter().orElse(false) && !hasSnapshot) {
        add(
            Kind.HARMS_QUORUM,
            "it is a controller, and none of the directories that were read has its metadata log");
      } else if (evidence.voter().isEmpty() && evidence.cluster().isPresent() && holder.isEmpty()) {
        add(
            Kind.DIRECTORIES_UNCONFIRMED,
            "it may be a controller, and its metadata.log.dir was not read");
      }
      return;
    }
    Optional<String> voterId = evidence.voterDirectoryId();
    String own = holder.get().meta().directoryId();
    if (voterId.isPresent()
        && holder.get().meta().nodeId().isPresent()
        && !voterId.get().equals(own)) {
      add(
          Kind.HARMS_QUORUM,
          "the quorum knows this voter by another directory ID, " + voterId.get());
    }
    if (records.isEmpty()) {
      if (evidence.voter().orElse(false)) {
        add(Kind.DISK_NOT_READ, "the metadata log of this controller cannot be read to its end");
      }
    } else if (isOfOtherQuorum(records.get())) {
      add(
          Kind.HARMS_QUORUM,
          "the metadata log in %s is not this cluster's".formatted(holder.get().path()));
    }
  }

  /** It is ahead of the quorum's leader, or it has topics and none of those that the node holds. */
  private boolean isOfOtherQuorum(MetadataRecords records) {
    if (evidence.controllers().filter(known -> records.epoch() > known.epoch()).isPresent()) {
      return true;
    }
    if (evidence.cluster().isEmpty() || records.topicIds().isEmpty()) {
      return false;
    }
    List<PartitionState> known = evidence.cluster().get().snapshot().partitions();
    boolean holdsPresentTopics = false;
    for (StorageDirectory directory : disk.directories()) {
      holdsPresentTopics |= hasPresentTopic(evidence.cluster().get(), directory);
    }
    return holdsPresentTopics
        && known.stream().noneMatch(partition -> records.topicIds().contains(partition.topicId()));
  }

  private List<TopicPartition> unknownLogs(ClusterView cluster) {
    List<TopicPartition> unknown = new ArrayList<>();
    for (StorageDirectory directory : disk.directories()) {
      directory
          .logs()
          .forEach((id, log) -> {
            if (log.hasRecords() && !cluster.partitions().containsKey(id)) {
              unknown.add(id);
            }
          });
    }
    return unknown;
  }

  private static boolean hasPresentTopic(ClusterView cluster, StorageDirectory directory) {
    return directory.logs().values().stream().anyMatch(log -> cluster.partitionOf(log).isPresent());
  }

  /**
   * The disk's own records of what it held are all that there is to compare it with.
   *
   * @param described the partitions whose flaws are still to be named, with this disk's logs
   */
  private void checkDiskAlone(String why, List<PartitionState> described) {
    add(Kind.NO_CLUSTER, why);
    Set<TopicPartition> expected = new HashSet<>();
    disk.directories().forEach(directory -> expected.addAll(directory.checkpointed()));
    evidence.records().ifPresent(records -> expected.addAll(records.partitions()));
    expected.removeIf(id -> disk.logs(id).stream().anyMatch(log -> !log.segments().isEmpty()));
    add(Kind.DATA_MISSING, expected);
    if (disk.directories().stream().allMatch(directory -> directory.folders().isEmpty())) {
      add(Kind.DATA_MISSING, "its directories have no logs");
    }
    RecoveryDamage damage = damage(disk.partitions());
    PartitionRisks flawed = new PartitionRisks();
    for (PartitionState read : described) {
      // The comparison of the disks with each other has the records behind any damage saved.
      damage
          .mark(disk.node(), read)
          .replica(disk.node())
          .ifPresent(own -> flawed.addFlaws(read, own));
    }
    risks.addAll(flawed.all());
    if (!damage.unverified().isEmpty()) {
      addUnverified(
          damage,
          UnverifiedLogs.notVerified(
              List.copyOf(damage.unverified().keySet()), List.of(), damage.unverifiedBytes()));
    }
  }

  /** Returns the partitions that have a folder which Kafka loads. */
  private Set<TopicPartition> loaded() {
    Set<TopicPartition> ids = new TreeSet<>();
    disk.directories().forEach(directory -> ids.addAll(directory.logs().keySet()));
    return ids;
  }

  private StartVerdict compare(ClusterView cluster) {
    ClusterSnapshot seen = cluster.snapshot();
    if (seen.has(MissingEvidence.Kind.TOPIC)) {
      add(Kind.NOT_COMPARED, "some of its topics are hidden from this user");
    } else {
      add(Kind.DISCARDS_LOGS, unknownLogs(cluster));
    }
    disk.directories().forEach(directory -> checkTopics(cluster, directory));
    List<PartitionState> described = disk.describe(seen.partitions(), cluster.topicPolicies());
    disk.outdated(described).ifPresent(why -> add(Kind.DIRECTORIES_UNCONFIRMED, why));
    List<TopicPartition> offline = new ArrayList<>();
    List<TopicPartition> movedAway = new ArrayList<>();

    for (PartitionState partition : described) {
      if (!partition.offline()) {
        continue;
      }
      boolean assigned = partition.replica(disk.node()).isPresent();
      if (assigned) {
        offline.add(partition.id());
      }
      for (LogFolder log : disk.logs(partition.id())) {
        if (!assigned && log.hasRecords() && cluster.partitionOf(log).isPresent()) {
          movedAway.add(partition.id());
        }
      }
    }
    add(Kind.REMOVES_FORMER_REPLICA, movedAway);
    checkTopicIds(described);
    add(Kind.LOGS_NOT_FOUND, inOtherDirectories(seen.partitions()));
    RecoveryDamage damage = damage(offline);
    List<PartitionState> verified =
        cluster.withHoles().apply(described).stream()
            .map(partition -> damage.mark(disk.node(), partition))
            .toList();
    StartVerdict verdict = StartRisks.of(disk.node(), seen.with(verified), cluster.topicPolicies());
    if (seen.has(MissingEvidence.Kind.CONTROLLER)) {
      Set<TopicPartition> unnamed = loaded();
      verdict.risk(Kind.UNUSUAL_LOG).ifPresent(risk -> risk.partitions().forEach(unnamed::remove));
      checkDiskAlone(
          "no controller responds",
          described.stream().filter(partition -> unnamed.contains(partition.id())).toList());
    } else {
      List<PartitionState> inDoubt =
          verified.stream()
              .filter(partition -> damage.unverified().containsKey(partition.id()))
              .toList();
      UnverifiedLogs.risk(disk.node(), inDoubt, verdict.unsaved(), damage.unverifiedBytes())
          .ifPresent(risk -> addUnverified(damage, risk));
    }
    return verdict;
  }

  /** Such a folder is usually of a deleted topic, but its ID may be what is wrong. */
  private void checkTopicIds(List<PartitionState> partitions) {
    List<TopicPartition> ids = new ArrayList<>();
    for (PartitionState partition : partitions) {
      boolean absent =
          partition
              .replica(disk.node())
              .filter(own -> own.log().isUnknown(Reason.NO_REPLICA))
              .isPresent();
      if (absent && disk.logs(partition.id()).stream().anyMatch(LogFolder::hasRecords)) {
        ids.add(partition.id());
      }
    }
    if (!ids.isEmpty()) {
      risks.add(
          new StartRisk(
              Kind.UNUSUAL_LOG,
              ids,
              List.of(),
              "the folder has another topic ID; copy it first unless the topic was recreated"));
    }
  }

  /** The node's replicas that may be in a directory which was not read, with unsaved records. */
  private List<TopicPartition> inOtherDirectories(List<PartitionState> partitions) {
    List<TopicPartition> absent = new ArrayList<>();
    if (disk.layout().complete()) {
      return absent;
    }
    for (PartitionState partition : partitions) {
      TopicPartition id = partition.id();
      if (!partition.offline()
          && partition.replica(disk.node()).isPresent()
          && disk.logs(id).isEmpty()) {
        boolean assignedSince =
            evidence.records().filter(known -> known.topicId(id).isEmpty()).isPresent();
        Optional<String> assigned =
            evidence
                .records()
                .flatMap(known -> known.directoryId(partition.topicId(), id.partition()));
        boolean wasHere =
            disk.directories().stream()
                .anyMatch(directory ->
                    directory.held(id)
                        || assigned.equals(Optional.of(directory.meta().directoryId())));
        if (!assignedSince && !wasHere) {
          absent.add(id);
        }
      }
    }
    return absent;
  }

  /**
   * Kafka removes the logs of topics that the cluster does not have, which is right for its own.
   */
  private void checkTopics(ClusterView cluster, StorageDirectory directory) {
    List<LogFolder> logs =
        directory.logs().values().stream()
            .filter(log -> log.hasRecords() && log.topicId().isPresent())
            .toList();
    if (logs.isEmpty() || hasPresentTopic(cluster, directory)) {
      return;
    }

    boolean wereItsOwn =
        evidence.records().isPresent()
            ? logs.stream()
                .anyMatch(log ->
                    evidence.records().get().topicIds().contains(log.topicId().orElseThrow()))
            : directory.meta().clusterId().equals(cluster.snapshot().clusterId());
    if (!knowsNode(cluster.snapshot()) || !wereItsOwn) {
      add(Kind.TOPICS_UNKNOWN, directory.path().toString());
    }
  }

  /** A snapshot also lists the nodes that only the operator has named. */
  private boolean knowsNode(ClusterSnapshot seen) {
    boolean registered =
        seen.broker(disk.node())
            .filter(broker -> broker.state() != Broker.State.NOT_REGISTERED)
            .isPresent();
    return registered
        || seen.partitions().stream()
            .anyMatch(partition -> partition.replica(disk.node()).isPresent());
  }

  private RecoveryDamage damage(Collection<TopicPartition> partitions) {
    RecoveryDamage damage = disk.recoveryDamage(partitions);
    add(Kind.NOT_COMPARED, damage.unreadable());
    return damage;
  }

  private void addUnverified(RecoveryDamage damage, StartRisk risk) {
    risks.add(
        damage.possible()
            ? risk
            : new StartRisk(
                Kind.DISK_ERROR_UNKNOWN,
                risk.partitions(),
                List.of(),
                "",
                risk.bytes(),
                Optional.empty()));
  }
}
