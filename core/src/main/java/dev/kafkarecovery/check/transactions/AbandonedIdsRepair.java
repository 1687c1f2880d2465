package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Journals that applications no longer use transactional IDs that are stuck. Sends nothing. */
public record AbandonedIdsRepair(RecoveryContext context, List<String> transactionalIds)
    implements Repair {
  /** Records that exactly these stuck transactional IDs are no longer used. */
  public record Request(Set<String> ids) implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      return new AbandonedIdsRepair(
          input.context(),
          input.findings().subjects(TransactionCheck.STUCK_IDS).stream()
              .filter(ids::contains)
              .toList());
    }

    @Override
    public Arguments arguments() {
      return new Arguments("transactions", "--abandon", ids);
    }

    /** The cluster does not show whether the applications have new IDs. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }
  }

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
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> run.report(changes().stream().map(RepairResult::done).toList(), List.of()));
  }
}
