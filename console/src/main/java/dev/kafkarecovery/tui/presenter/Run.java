package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.operation.Operation;
import java.util.List;
import java.util.Optional;

/** An operation that the console has started, as the screens see it. */
final class Run<P> {
  /**
   * How it ended, in words.
   *
   * @param problems why it is not complete
   */
  record Ending(boolean complete, List<String> summary, List<String> problems) {
    static Ending failed(String problem) {
      return new Ending(/* complete= */ false, List.of(), List.of(problem));
    }
  }

  private final Operation<P, ?> operation;
  private Optional<P> progress = Optional.empty();
  private Optional<Ending> ending = Optional.empty();
  private boolean running = true;
  private volatile boolean cancelled;

  Run(Operation<P, ?> operation) {
    this.operation = operation;
  }

  Operation<P, ?> operation() {
    return operation;
  }

  /** The latest that it has told. */
  Optional<P> progress() {
    return progress;
  }

  void progress(P latest) {
    progress = Optional.of(latest);
  }

  /** Known while the check and the report that follow it are still running. */
  Optional<Ending> ending() {
    return ending;
  }

  void ending(Ending result) {
    ending = Optional.of(result);
  }

  boolean running() {
    return running;
  }

  void ended() {
    running = false;
  }

  /** From any thread. */
  boolean cancelled() {
    return cancelled;
  }

  void cancel() {
    cancelled = true;
  }
}
