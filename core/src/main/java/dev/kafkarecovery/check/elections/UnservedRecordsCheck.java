package dev.kafkarecovery.check.elections;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.StorageTraces;
import dev.kafkarecovery.cluster.StorageTraces.NewDisk;
import dev.kafkarecovery.cluster.StorageTraces.Stray;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.operation.RecoveryContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the records that live brokers lost without an election, and says where it cannot. */
public final class UnservedRecordsCheck implements Check {
  public static final FindingKind<Stray> STRAY_LOGS =
      new FindingKind<>("STRAY_LOGS", Severity.PENDING, Stage.UNSAVED_RECORDS, Stray::id);
  public static final FindingKind<NewDisk> LED_FROM_NEW_DISK =
      new FindingKind<>("LED_FROM_NEW_DISK", Severity.NOTICE, Stage.NOTICES, NewDisk::id);

  private final RecoveryContext context;

  public UnservedRecordsCheck(RecoveryContext context) {
    this.context = context;
  }

  @Override
  public void run(CheckInput evidence, FindingList found) throws InterruptedException {
    StorageTraces storage = evidence.storage();
    addStrays(storage, evidence.health(), found);
    addNewDisks(storage, evidence.health(), found);
    boolean allListed = storage.listed().containsAll(evidence.health().liveBrokers());
    found.limit(
        "Not checked: %swhether all earlier records still exist."
            .formatted(allListed ? "" : "stray logs, and "));
  }

  /** A broker also sets aside what was deleted or reassigned while it was down. */
  private static void addStrays(StorageTraces storage, ClusterHealth health, FindingList found) {
    if (storage.strays().isEmpty()) {
      return;
    }
    Set<Integer> withReplicas = new HashSet<>();
    health.partitions().values().forEach(partition -> withReplicas.addAll(partition.replicas()));
    List<Stray> unserved = new ArrayList<>();
    Set<TopicPartition> others = new TreeSet<>();
    for (Stray stray : storage.strays()) {
      Optional<PartitionHealth> partition = current(health, stray.id(), stray.topicId());
      boolean forgotten =
          !storage.topicIds().contains(stray.topicId())
              && (storage.sinceCreation() || !withReplicas.contains(stray.broker()));
      if (partition.map(PartitionHealth::offline).orElse(forgotten)) {
        unserved.add(stray);
      } else {
        others.add(stray.id());
      }
    }
    found.add(STRAY_LOGS, unserved, FindingAction.SAVE_STRAYS);
    found.limit(
        "Not read, since a deletion or a reassignment leaves them too: the stray logs of", others);
  }

  /** The logs may have been copied to the new disk, so the leader is asked what it has. */
  private void addNewDisks(StorageTraces storage, ClusterHealth health, FindingList found)
      throws InterruptedException {
    Instant since = health.cluster().takenAt().minus(RepairHistory.EVIDENCE);
    Map<TopicPartition, NewDisk> latest = new TreeMap<>();
    Map<TopicPartition, Set<Integer>> epochs = new TreeMap<>();
    for (NewDisk disk : storage.newDisks()) {
      boolean served =
          current(health, disk.id(), disk.topicId()).filter(PartitionHealth::served).isPresent();
      if (served && disk.at().isAfter(since) && (!disk.logged() || inSync(disk, health))) {
        latest.put(disk.id(), disk);
        epochs.put(disk.id(), Set.of(Math.max(0, disk.epoch())));
      }
    }
    // A broker's log shows only the topics that it has created itself. If no partition has had
    // another leader, the cluster may be new. The only broker keeps its epochs across a restart.
    boolean existedBefore =
        onlyBroker(health)
            || health.partitions().values().stream()
                .anyMatch(partition -> partition.leaderEpoch() > 0);
    latest.values().removeIf(disk -> disk.logged() && !existedBefore);
    if (latest.isEmpty()) {
      return;
    }
    Map<TopicPartition, LeaderLog> leaders =
        context.cluster().repairs().logs(health, epochs, context.settings().checkTimeout());
    List<NewDisk> emptied = new ArrayList<>();
    List<TopicPartition> unknown = new ArrayList<>();
    for (NewDisk disk : latest.values()) {
      LeaderLog log = leaders.get(disk.id());
      if (log == null) {
        unknown.add(disk.id());
        continue;
      }
      Optional<Long> inherited = log.endOf(Math.max(0, disk.epoch())).map(EpochEnd::endOffset);
      boolean keptEpoch =
          disk.logged() && health.partition(disk.id()).orElseThrow().leaderEpoch() == 0;
      if ((disk.logged() && onlyBroker(health)) || inherited.orElse(log.endOffset()) == 0) {
        emptied.add(disk);
      } else if (keptEpoch || inherited.isEmpty() || inherited.get() <= log.startOffset()) {
        unknown.add(disk.id());
      }
    }
    found.add(LED_FROM_NEW_DISK, emptied, FindingAction.FIND_OLD_DISK);
    found.limit("It is unknown whether a replaced log directory lost records of", unknown);
  }

  private static boolean inSync(NewDisk disk, ClusterHealth health) {
    return health.partition(disk.id()).orElseThrow().isr().contains(disk.broker());
  }

  private static boolean onlyBroker(ClusterHealth health) {
    return health.cluster().brokers().size() == 1;
  }

  private static Optional<PartitionHealth> current(
      ClusterHealth health, TopicPartition id, String topicId) {
    return health
        .partition(id)
        .filter(partition -> topicId.isEmpty() || partition.topicId().equals(topicId));
  }
}
