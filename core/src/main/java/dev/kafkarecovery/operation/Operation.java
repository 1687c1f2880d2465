package dev.kafkarecovery.operation;

import dev.kafkarecovery.common.DebugLog;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A proposed change. Proposing it changes nothing, and it is applied only with its consent.
 *
 * @param <P> what it tells while it runs
 * @param <R> how it ended
 */
public interface Operation<P, R extends Outcome> {
  Consent consent();

  /**
   * Makes every check of {@link #apply} that needs no change, and throws what that would.
   *
   * @return what is known to fail, or not to be needed
   */
  R dryRun() throws InterruptedException;

  /**
   * Reads the cluster again, journals, sends once and reads back. After any exception but the one
   * below, requests may have been sent.
   *
   * @param progress called from any thread, one call at a time
   * @param stop once true, nothing new is sent
   * @throws NotStartedException if it failed before its first request
   */
  R apply(Consumer<P> progress, BooleanSupplier stop) throws InterruptedException;

  /** The same, with its start and its end in the debug log. */
  default R applyAndLog(Consumer<P> progress, BooleanSupplier stop) throws InterruptedException {
    String name = getClass().getSimpleName();
    DebugLog.log("%s started", name);
    R outcome = apply(progress, stop);
    DebugLog.log("%s ended %s", name, outcome.complete() ? "complete" : "incomplete");
    return outcome;
  }
}
