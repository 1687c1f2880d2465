package dev.kafkarecovery.advice;

import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What the journals and the salvage directories say.
 *
 * @param history empty for a saved snapshot, which keeps only the unsaved records
 * @param changedOrders the runs that left replica orders changed
 * @param newDirectory a salvage directory to suggest
 */
record JournalState(
    Optional<IncidentHistory> history,
    UnsavedRecords unsaved,
    List<UnfinishedRun> changedOrders,
    Optional<Path> newDirectory) {
  boolean complete() {
    return history.isEmpty() || history.get().unreadable().isEmpty();
  }
}
