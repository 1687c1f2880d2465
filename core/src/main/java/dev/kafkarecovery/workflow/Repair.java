package dev.kafkarecovery.workflow;

import dev.kafkarecovery.repair.RepairResult;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A proposed repair. Making one changes nothing, so a dry run is one that is not applied. */
public interface Repair {
  /** What would be sent, and what is skipped. */
  List<RepairResult> changes();

  /** What the operator has to type; empty where a plain yes is enough. */
  Optional<String> consent();

  /**
   * Reads the cluster again, journals, sends and verifies. To be called only with consent.
   *
   * @param stop once true, nothing new is sent
   * @throws FileException if no journal can be opened; nothing was sent then
   */
  List<RepairResult> apply(BooleanSupplier stop) throws InterruptedException;

  /** For any thread, while it is applied. */
  default Optional<MoveProgress> progress() {
    return Optional.empty();
  }

  default long planned() {
    return changes().stream().filter(one -> one.status() == RepairResult.Status.PLANNED).count();
  }
}
