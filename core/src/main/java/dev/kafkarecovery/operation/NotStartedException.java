package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.store.FileException;
import java.util.function.Supplier;

/** An operation failed before it sent or saved anything. */
public final class NotStartedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public NotStartedException(RuntimeException cause) {
    super(cause.getMessage(), cause);
  }

  /** Takes a step that prepares an operation, such as opening its journal or a directory. */
  public static <T> T guarding(Supplier<T> step) {
    try {
      return step.get();
    } catch (FileException | SalvageException | ClusterException e) {
      throw new NotStartedException(e);
    }
  }
}
