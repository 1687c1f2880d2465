package dev.kafkarecovery.check;

import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.operation.Outcome;
import java.util.List;

/** A result for each change of a repair. Only those of a dry run can still be planned. */
public record RepairOutcome(List<RepairResult> results) implements Outcome {
  @Override
  public boolean complete() {
    return results.stream()
        .allMatch(result -> result.success() || result.status() == RepairResult.Status.PLANNED);
  }
}
