package dev.kafkarecovery.cli;

import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.workflow.Consent;
import dev.kafkarecovery.workflow.NotStartedException;
import dev.kafkarecovery.workflow.Operation;
import dev.kafkarecovery.workflow.Outcome;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Takes every operation of a tool through its dry run, consent and signals, to the exit status. */
final class OperationRunner {
  private static final long FIRST_GAUGE_SECONDS = 2;
  private static final long GAUGE_SECONDS = 5;

  /** Prints one operation, whose review has been printed already. */
  interface Presenter<P, R> {
    /** Such as {@code Elect 3 leaders}. */
    String action();

    /** Prints what is left to say before the question, and gives the sentence that follows it. */
    default Optional<String> asking() {
      return Optional.empty();
    }

    /** Whether a release took a plain yes where words are asked for now. */
    default boolean takesYes() {
      return false;
    }

    default void declined() {}

    /** Takes all progress. */
    default void progress(P progress) {}

    /** A line about the latest progress, for every few seconds. */
    default Optional<String> gauge(P latest) {
      return Optional.empty();
    }

    default void starting() {}

    /** Prints the result of a dry run. */
    void predicted(R outcome);

    void applied(R outcome);
  }

  private final Environment environment;
  private final Output output;
  private final boolean yes;
  private final boolean dryRun;
  private boolean success = true;

  OperationRunner(Environment environment, Output output, boolean yes, boolean dryRun) {
    this.environment = environment;
    this.output = output;
    this.yes = yes;
    this.dryRun = dryRun;
  }

  /**
   * Names the cluster, and refuses a read-only context before anything is proposed, unless this is
   * a dry run.
   *
   * @throws UsageException with the reason
   */
  RecoveryContext admit(RecoveryContext context, ConnectionOptions connection) {
    if (!dryRun && context.readOnly().isPresent()) {
      throw new UsageException(context.readOnly().get() + " --dry-run shows what would be done.");
    }
    if (!dryRun) {
      output.error(RunText.cluster(connection.clusterName(), context.log().clusterId()));
    }
    return context;
  }

  /** Returns whether it was applied, completely or not. */
  <P, R extends Outcome> boolean run(Operation<P, R> operation, Presenter<P, R> presenter)
      throws InterruptedException {
    if (dryRun) {
      R outcome = operation.dryRun();
      success &= outcome.complete();
      presenter.predicted(outcome);
      return false;
    }
    if (!agreed(operation.consent(), presenter)) {
      success = false;
      presenter.declined();
      output.error(RunText.NOT_CONFIRMED);
      return false;
    }
    R outcome = apply(operation, presenter);
    success &= outcome.complete();
    presenter.applied(outcome);
    return true;
  }

  private boolean agreed(Consent consent, Presenter<?, ?> presenter) {
    if (yes || !consent.asked()) {
      return true;
    }
    environment.stop().idle();
    String question =
        presenter.action()
            + "?"
            + presenter
                .asking()
                .map(stake -> " " + stake)
                .filter(any -> consent.words().isPresent())
                .orElse("");
    if (consent.words().isEmpty()) {
      return output.agreed(question);
    }
    String answer =
        output.ask(
            "%s To continue, type  %s  and press enter:"
                .formatted(question, consent.words().get()));
    return answer.equals(consent.words().get()) || (presenter.takesYes() && Output.isYes(answer));
  }

  private <P, R extends Outcome> R apply(Operation<P, R> operation, Presenter<P, R> presenter)
      throws InterruptedException {
    StopSignal stop = environment.stop();
    AtomicReference<Optional<P>> latest = new AtomicReference<>(Optional.empty());
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    boolean started = true;
    presenter.starting();
    stop.sending();
    try {
      var unused =
          timer.scheduleWithFixedDelay(
              () ->
                  Objects.requireNonNull(latest.get())
                      .flatMap(presenter::gauge)
                      .ifPresent(output::error),
              FIRST_GAUGE_SECONDS,
              GAUGE_SECONDS,
              TimeUnit.SECONDS);
      return operation.applyAndLog(
          progress -> {
            latest.set(Optional.of(progress));
            presenter.progress(progress);
          },
          stop::requested);
    } catch (NotStartedException e) {
      started = false;
      throw e;
    } finally {
      timer.shutdownNow();
      if (started) {
        stop.changed();
      }
    }
  }

  /** Something besides an operation failed. */
  void failed() {
    success = false;
  }

  /** The exit status so far. */
  int status() {
    return environment.stop().status().orElse(success ? ExitStatus.FINE : ExitStatus.FAILED);
  }
}
