package dev.kafkarecovery.check;

import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.operation.Operation;
import java.util.List;

/** A proposed repair. Only a move tells its progress. */
public interface Repair extends Operation<MoveProgress, RepairOutcome> {

  /** What would be sent, and what is skipped. */
  List<RepairResult> changes();

  @Override
  default RepairOutcome dryRun() {
    return new RepairOutcome(changes());
  }

  default long planned() {
    return changes().stream()
        .filter(result -> result.status() == RepairResult.Status.PLANNED)
        .count();
  }
}
