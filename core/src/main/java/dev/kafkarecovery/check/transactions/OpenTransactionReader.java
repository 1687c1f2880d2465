package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TransactionDoubt;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the open transactions, and works out when each began. */
public record OpenTransactionReader(RecoveryContext context, ClusterHealth health) {
  /**
   * Reads every partition: one that retention has emptied looks stable although a transaction hangs
   * in it, and an idle one can have a newer producer epoch than the coordinator.
   */
  public OpenTransactions read() throws InterruptedException {
    boolean used = !health.topic(ClusterHealth.TRANSACTIONS).isEmpty();
    Set<TopicPartition> ids = new HashSet<>();
    for (PartitionHealth partition : health.partitions().values()) {
      boolean mayHaveProducers =
          used && partition.served() && !partition.id().topic().equals(ClusterHealth.TRANSACTIONS);
      if (mayHaveProducers || unstable(partition)) {
        ids.add(partition.id());
      }
    }
    return context.cluster().repairs().transactions(health, ids, context.settings().checkTimeout());
  }

  /** Whether a transaction may be open in it. */
  static boolean unstable(PartitionHealth partition) {
    return partition.service() == PartitionHealth.Service.UNSTABLE
        || partition.service() == PartitionHealth.Service.STALLED;
  }

  /** Reads the leaders' logs that have open transactions, with the end of the previous epoch. */
  public Map<TopicPartition, LeaderLog> logs(OpenTransactions open) throws InterruptedException {
    Map<TopicPartition, Set<Integer>> epochs = new HashMap<>();
    for (OpenTransaction transaction : open.open()) {
      epochs.put(
          transaction.id(),
          Set.of(Math.max(0, health.partition(transaction.id()).orElseThrow().leaderEpoch() - 1)));
    }
    return context.cluster().repairs().logs(health, epochs, context.settings().checkTimeout());
  }

  public List<BlockingTransaction> judge(
      OpenTransactions open,
      Map<TopicPartition, LeaderLog> logs,
      IncidentHistory incident,
      SalvagedEvidence salvaged) {
    RepairHistory past = incident.repairs();
    Map<Long, Long> lastWrites = new HashMap<>();
    for (OpenTransaction transaction : open.open()) {
      lastWrites.merge(transaction.producerId(), transaction.lastWriteMs(), Math::max);
    }
    Optional<Instant> elected = past.lastElection();
    long longAgo = health.cluster().takenAt().minus(BlockingTransaction.LONG).toEpochMilli();
    List<BlockingTransaction> judged = new ArrayList<>();
    for (OpenTransaction transaction : open.open()) {
      PartitionHealth partition = health.partition(transaction.id()).orElseThrow();
      List<RepairHistory.Election> elections = past.elections(partition);
      long begun =
          transaction
              .coordinated()
              .map(OpenTransaction.Coordinated::startedMs)
              .filter(ms -> ms > 0)
              .orElse(transaction.lastWriteMs());
      BlockingTransaction.Age age;
      if (elections.stream()
          .anyMatch(election -> transaction.startOffset() < election.divergence().leaderEnd())) {
        age = BlockingTransaction.Age.BEFORE_ELECTION;
      } else if (elected.filter(at -> begun < at.toEpochMilli()).isPresent()) {
        age = BlockingTransaction.Age.EARLIER;
      } else if (begun > longAgo
          || lastWrites.getOrDefault(transaction.producerId(), 0L) > longAgo) {
        age = begun > longAgo ? BlockingTransaction.Age.NEW : BlockingTransaction.Age.OLD;
      } else if (open.lastWriteMs().getOrDefault(transaction.id(), 0L)
          > transaction.lastWriteMs()) {
        age = BlockingTransaction.Age.IDLE;
      } else {
        LeaderLog log = logs.get(transaction.id());
        age =
            log == null
                    || log.endOf(partition.leaderEpoch() - 1)
                        .filter(end -> transaction.startOffset() < end.endOffset())
                        .isPresent()
                ? BlockingTransaction.Age.EARLIER_LEADER
                : BlockingTransaction.Age.OLD;
      }
      Optional<TransactionDoubt> doubt =
          incident.observations().hints().inDoubt(transaction.id()).stream()
              .filter(known -> known.transaction().equals(transaction.key()))
              .findFirst();
      Optional<SalvagedEvidence.Marker> marker =
          DoubtfulTransactions.savedOutcome(
              salvaged.marker(transaction.key(), partition.topicId()), doubt);
      boolean commitSeen = doubt.filter(TransactionDoubt::commitSeen).isPresent();
      judged.add(BlockingTransaction.of(transaction, age, marker, commitSeen));
    }
    return judged;
  }
}
