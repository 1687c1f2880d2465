package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.node.GapSearch;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.RecoveryDamage;
import dev.kafkarecovery.plan.StartRisks;
import dev.kafkarecovery.plan.UnverifiedLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Judges the restart that a live broker needs before it uses a failed log directory again. */
public record RestartVerdicts(Cluster cluster, BrokerDisks disks, Duration timeLimit) {

  /** Reads the failed directories, and returns a verdict for each of their brokers. */
  public Map<Integer, StartVerdict> read(ClusterHealth health) throws InterruptedException {
    Map<Integer, Set<TopicPartition>> replicas = health.inFailedDirectories();
    disks.failed().take(replicas);
    Map<Integer, StartVerdict> verdicts = new TreeMap<>();
    for (var failed : replicas.entrySet()) {
      int broker = failed.getKey();
      verdicts.put(broker, read(broker, failed.getValue()).with(risksOfStop(broker, health)));
    }
    return verdicts;
  }

  /** The restart also interrupts the partitions in the broker's other directories. */
  private List<StartRisk> risksOfStop(int broker, ClusterHealth health)
      throws InterruptedException {
    Set<TopicPartition> alone = new TreeSet<>();
    for (PartitionHealth partition : health.where(partition -> partition.ledAloneBy(broker))) {
      if (partition.replicas().size() > 1) {
        alone.add(partition.id());
      }
    }
    if (alone.isEmpty()) {
      return List.of();
    }
    // The snapshot reads the settings of their topics.
    var unused = cluster.snapshot(Targets.of(alone), timeLimit);
    Map<String, TopicPolicy> policies = cluster.topicPolicies();
    List<TopicPartition> exposed = new ArrayList<>();
    String doubt = "";
    for (TopicPartition id : alone) {
      TopicPolicy policy = policies.get(id.topic());
      if (policy == null) {
        doubt = "that setting was not read, and needs DESCRIBE_CONFIGS";
      }
      if (policy == null || policy.uncleanElections()) {
        exposed.add(id);
      }
    }
    return exposed.isEmpty()
        ? List.of()
        : List.of(new StartRisk(StartRisk.Kind.REPLACED_BY_STALE, exposed, List.of(), doubt));
  }

  private StartVerdict read(int broker, Set<TopicPartition> ids) throws InterruptedException {
    StartVerdict unread = StartVerdict.of(StartRisk.Kind.DISK_NOT_READ, "");
    if (!disks.hasSource(broker)) {
      return unread;
    }
    ClusterSnapshot seen =
        cluster.snapshot(Targets.of(ids).with(Targets.Disks.VERIFIED), timeLimit);
    long read = seen.partitions().stream().filter(partition -> wasRead(broker, partition)).count();
    List<PartitionState> marked = new GapSearch(cluster, broker).withHoles(seen.partitions());
    StartVerdict verdict = StartRisks.of(broker, seen.with(marked), cluster.topicPolicies());
    Optional<RecoveryDamage> damage =
        read < ids.size() ? Optional.empty() : damage(broker, verdict.offline());
    Optional<StartRisk> toMoveOut = verdict.risk(StartRisk.Kind.INCOMPLETE_FOLLOWER);
    if (toMoveOut.isPresent()) {
      // Nothing else watches a live broker's directories, and the next verdict has to see those
      // folders go.
      var unused =
          cluster.snapshot(
              Targets.of(Set.copyOf(toMoveOut.get().partitions())).with(Targets.Disks.READ_AGAIN),
              timeLimit);
    }
    if (damage.filter(found -> found.unreadable().isEmpty()).isEmpty()) {
      return verdict.with(unread.risks());
    }
    // A failed directory is a disk error, so its unverified segments are always in doubt.
    List<PartitionState> inDoubt =
        seen.partitions().stream()
            .filter(partition -> damage.get().unverified().containsKey(partition.id()))
            .toList();
    return verdict.with(
        UnverifiedLogs.risk(broker, inDoubt, verdict.unsaved(), damage.get().unverifiedBytes())
            .stream()
            .toList());
  }

  /** A follower whose folder was moved out has nothing to truncate, and copies the leader's log. */
  private boolean wasRead(int broker, PartitionState partition) {
    return partition.replica(broker).filter(Replica::onDisk).isPresent()
        || (!partition.offline() && disks.listing().removed(broker, partition.id()));
  }

  /** Empty if the disk or its shell does not answer. */
  private Optional<RecoveryDamage> damage(int broker, Set<TopicPartition> ids)
      throws InterruptedException {
    try {
      return new BackgroundTask<>("disk", () -> disks.verification().damage(broker, ids))
          .get(timeLimit);
    } catch (HostException e) {
      DebugLog.failure("verifying a failed log directory", e);
      return Optional.empty();
    }
  }
}
