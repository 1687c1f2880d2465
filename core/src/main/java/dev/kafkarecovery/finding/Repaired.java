package dev.kafkarecovery.finding;

import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.workflow.Outcome;
import java.util.List;

/** A result for each change of a repair. Only those of a dry run can still be planned. */
public record Repaired(List<RepairResult> results) implements Outcome {
  @Override
  public boolean complete() {
    return results.stream()
        .allMatch(one -> one.success() || one.status() == RepairResult.Status.PLANNED);
  }
}
