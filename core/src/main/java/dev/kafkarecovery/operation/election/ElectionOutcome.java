package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.operation.Outcome;
import dev.kafkarecovery.plan.RecoveryReport;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What became of a proposal.
 *
 * @param report its results, sorted by partition
 * @param salvaged the directory in which records were saved, if any were
 */
public record ElectionOutcome(RecoveryReport report, Optional<Path> salvaged) implements Outcome {
  @Override
  public boolean complete() {
    return report.success();
  }
}
