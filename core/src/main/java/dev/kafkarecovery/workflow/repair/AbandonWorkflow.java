package dev.kafkarecovery.workflow.repair;

import dev.kafkarecovery.repair.RepairChange;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.workflow.Consent;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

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
  public Consent consent() {
    return Consent.typed("abandon " + transactionalIds.size());
  }

  @Override
  public Repaired apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> run.report(changes().stream().map(RepairResult::done).toList(), List.of()));
  }
}
