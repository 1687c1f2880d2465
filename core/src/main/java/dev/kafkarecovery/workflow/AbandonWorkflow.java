package dev.kafkarecovery.workflow;

import dev.kafkarecovery.repair.RepairChange;
import dev.kafkarecovery.repair.RepairResult;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Journals that applications no longer use transactional IDs that are stuck. Sends nothing. */
public record AbandonWorkflow(RecoveryContext context, List<String> transactionalIds)
    implements Repair {
  @Override
  public List<RepairResult> changes() {
    return transactionalIds.stream()
        .map(id -> RepairResult.planned(new RepairChange.Abandon(id)))
        .toList();
  }

  @Override
  public Optional<String> consent() {
    return Optional.of("abandon " + transactionalIds.size());
  }

  @Override
  public List<RepairResult> apply(BooleanSupplier stop) throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> run.report(changes().stream().map(RepairResult::done).toList(), List.of()));
  }
}
