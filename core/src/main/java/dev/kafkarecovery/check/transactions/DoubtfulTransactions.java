package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentEvent.TransactionsInDoubt.Doubt;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the transactions that may have been committed, and will get no commit marker. Whoever
 * aborts one hides its records without truncating any, so no comparison of logs shows that loss.
 */
public final class DoubtfulTransactions {
  private static final Comparator<OpenTransaction.Key> ORDER =
      Comparator.comparing(OpenTransaction.Key::id)
          .thenComparingLong(OpenTransaction.Key::producerId)
          .thenComparingLong(OpenTransaction.Key::startOffset);

  private DoubtfulTransactions() {}

  /** Returns an event if the journals have other doubts. Only a saved marker ends a doubt. */
  public static List<IncidentEvent> news(
      ClusterHealth health,
      IncidentHistory incident,
      List<BlockingTransaction> open,
      SalvagedEvidence salvaged) {
    Set<Doubt> known = incident.observations().hints().inDoubt();
    Map<OpenTransaction.Key, Doubt> doubts = new TreeMap<>(ORDER);
    known.forEach(doubt -> doubts.put(doubt.transaction(), doubt));
    for (BlockingTransaction transaction : open) {
      OpenTransaction.Key key = transaction.open().key();
      if (mayBeCommitted(transaction, health, incident)) {
        int epoch = health.partition(key.id()).orElseThrow().leaderEpoch();
        doubts.putIfAbsent(key, new Doubt(key, epoch));
      }
    }
    doubts.values().removeIf(doubt -> hasSavedOutcome(doubt, health, salvaged));
    for (PartitionHealth state : health.topic(ClusterHealth.TRANSACTIONS)) {
      if (setBack(state, incident)) {
        for (OpenTransaction.Key key : salvaged.unfinishedCommits(state.id())) {
          doubts.put(key, new Doubt(key, ReplicaLog.NO_EPOCH));
        }
      }
    }
    if (known.equals(new HashSet<>(doubts.values()))) {
      return List.of();
    }
    return List.of(new IncidentEvent.TransactionsInDoubt(List.copyOf(doubts.values())));
  }

  /**
   * A coordinator keeps only a producer's last transaction. That is a later one if its epoch is
   * newer, and may be if it began after the last record: clients before Kafka 4.0 keep their epoch.
   */
  private static boolean mayBeCommitted(
      BlockingTransaction transaction, ClusterHealth health, IncidentHistory incident) {
    OpenTransaction open = transaction.open();
    if (open.coordinated().isEmpty()) {
      return transaction.hanging();
    }
    Coordinated last = open.coordinated().get();
    boolean begunLater = last.startedMs() > open.lastWriteMs();
    boolean outdated =
        health
            .coordinator(ClusterHealth.TRANSACTIONS, last.transactionalId())
            .filter(state -> setBack(state, incident))
            .isPresent();
    if (transaction.hanging()) {
      boolean aborted =
          last.state().equals("CompleteAbort") && last.producerEpoch() == open.producerEpoch() + 1;
      return !aborted || begunLater || outdated;
    }
    if (!last.ongoing()) {
      return false;
    }
    // Timestamps are the producer's, so a transaction that is just running can look begun later.
    boolean longAfterOutage =
        transaction.age() != BlockingTransaction.Age.NEW && incident.hadLeaderSince(open.id());
    boolean lingers = transaction.blocks() || longAfterOutage;
    return last.producerEpoch() > open.producerEpoch() || (lingers && (begunLater || outdated));
  }

  private static boolean setBack(PartitionHealth state, IncidentHistory incident) {
    return incident.hadLeaderSince(state.id()) && incident.repairs().rolledBack(state);
  }

  /** With its saved commit marker, a restore puts a transaction back. */
  private static boolean hasSavedOutcome(
      Doubt doubt, ClusterHealth health, SalvagedEvidence salvaged) {
    OpenTransaction.Key key = doubt.transaction();
    Optional<PartitionHealth> partition = health.partition(key.id());
    if (key.startOffset() == OpenTransaction.Key.NO_OFFSET || partition.isEmpty()) {
      return false;
    }
    return salvaged
        .marker(key, partition.get().topicId())
        .filter(marker -> marker.committed() || marker.leaderEpoch() < doubt.leaderEpoch())
        .isPresent();
  }
}
