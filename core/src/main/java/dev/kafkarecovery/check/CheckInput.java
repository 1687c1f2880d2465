package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.StorageTraces;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import java.util.List;

/**
 * What is read once for all families of findings. A check reads by itself what only it needs.
 *
 * @param producers what partitions and coordinators say about transactions
 * @param transactions all that are open, whether or not they block
 * @param searched where elections by others were looked for
 */
public record CheckInput(
    ClusterHealth health,
    IncidentHistory incident,
    SalvagedEvidence salvaged,
    ConsumerGroups groups,
    OpenTransactions producers,
    List<BlockingTransaction> transactions,
    OfflineBrokers offline,
    List<ElectionTraces.Searched> searched,
    StorageTraces storage) {
  public RepairHistory history() {
    return incident.repairs();
  }
}
