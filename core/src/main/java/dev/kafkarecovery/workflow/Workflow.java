package dev.kafkarecovery.workflow;

import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionListener;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.salvage.SalvageException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Carries out proposals of one kind. */
public interface Workflow {
  /**
   * Makes every check of {@link #apply} that needs no change, and throws what that would.
   *
   * @return the results of the partitions that would not get their new leader, or do not need it
   */
  List<ElectionResult> dryRun(Proposal proposal) throws InterruptedException;

  /**
   * Journals, saves, sends and verifies. To be called only with the proposal's consent.
   *
   * @param stop once true, nothing new is sent
   * @throws FileException if no journal can be opened; nothing was sent then
   * @throws SalvageException if the salvage directory cannot be used; nothing was sent then
   */
  Applied apply(Proposal proposal, ExecutionListener listener, BooleanSupplier stop)
      throws InterruptedException;
}
