package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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
    Set<OpenTransaction.Key> known = incident.observations().hints().inDoubt();
    Set<OpenTransaction.Key> doubts = new HashSet<>(known);
    for (BlockingTransaction transaction : open) {
      if (transaction.hanging() && !transaction.open().knownAborted()) {
        doubts.add(transaction.open().key());
      }
    }
    doubts.removeIf(doubt -> hasSavedMarker(doubt, health, salvaged));
    for (PartitionHealth state : health.topic(ClusterHealth.TRANSACTIONS)) {
      if (incident.hadLeaderSince(state.id()) && incident.repairs().rolledBack(state)) {
        doubts.addAll(salvaged.unfinishedCommits(state.id()));
      }
    }
    if (doubts.equals(known)) {
      return List.of();
    }
    return List.of(new IncidentEvent.TransactionsInDoubt(doubts.stream().sorted(ORDER).toList()));
  }

  /** With its saved marker, a restore puts a committed transaction back. */
  private static boolean hasSavedMarker(
      OpenTransaction.Key doubt, ClusterHealth health, SalvagedEvidence salvaged) {
    Optional<PartitionHealth> partition = health.partition(doubt.id());
    return doubt.startOffset() != OpenTransaction.Key.NO_OFFSET
        && partition.isPresent()
        && salvaged.marker(doubt, partition.get().topicId()).isPresent();
  }
}
