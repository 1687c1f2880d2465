package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.cli.options.ChangeOptions;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.JsonEnvelope;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.StopSignal;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.Outcome;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.results.RunText;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Takes every operation of a tool through its dry run, consent and signals, to the exit status. */
public final class OperationRunner {

  /** Prints one operation, whose review has been printed already. */
  public interface Presenter<P, R> {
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
    default void predicted(R outcome) {}

    default void applied(R outcome) {}
  }

  private final Environment environment;
  private final Output output;
  private final boolean yes;
  private final boolean dryRun;
  private boolean success = true;

  public OperationRunner(Environment environment, Output output, ChangeOptions options) {
    this(environment, output, options.yes(), options.dryRun());
  }

  public OperationRunner(Environment environment, Output output, boolean yes, boolean dryRun) {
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
  public RecoveryContext admit(RecoveryContext context, ConnectionOptions connection) {
    if (!dryRun && context.readOnly().isPresent()) {
      throw new UsageException(context.readOnly().get() + " --dry-run shows what would be done.");
    }
    if (!dryRun) {
      output.error(RunText.cluster(connection.clusterName(), context.log().clusterId()));
    }
    return context;
  }

  /** Prints the review of an operation. */
  public void show(Review review) {
    output.title(review.title());
    output.lines(review.remarks());
    if (review.layout() == Review.Layout.SENTENCES) {
      review.rows().forEach(row -> output.line("- " + row));
    } else {
      output.verbatim(review.rows());
    }
    output.line("");
    review.warnings().forEach(output::error);
    review.problems().forEach(output::error);
  }

  /**
   * Runs an operation that prints only a gauge while it runs.
   *
   * @return its outcome, which a dry run predicts; empty if it was declined
   */
  public <P, R extends Outcome> Optional<R> run(
      Operation<P, R> operation, String action, Function<P, Optional<String>> gauge)
      throws InterruptedException {
    return outcome(
        operation,
        new Presenter<>() {
          @Override
          public String action() {
            return action;
          }

          @Override
          public Optional<String> gauge(P latest) {
            return gauge.apply(latest);
          }
        });
  }

  /** Returns whether it was applied, completely or not. */
  public <P, R extends Outcome> boolean run(Operation<P, R> operation, Presenter<P, R> presenter)
      throws InterruptedException {
    return outcome(operation, presenter).isPresent() && !dryRun;
  }

  private <P, R extends Outcome> Optional<R> outcome(
      Operation<P, R> operation, Presenter<P, R> presenter) throws InterruptedException {
    if (dryRun) {
      R outcome = operation.dryRun();
      success &= outcome.complete();
      presenter.predicted(outcome);
      return Optional.of(outcome);
    }
    if (!agreed(operation.consent(), presenter)) {
      success = false;
      presenter.declined();
      output.error(RunText.NOT_CONFIRMED);
      return Optional.empty();
    }
    R outcome = apply(operation, presenter);
    success &= outcome.complete();
    presenter.applied(outcome);
    return Optional.of(outcome);
  }

  private boolean agreed(Consent consent, Presenter<?, ?> presenter) {
    if (yes || !consent.asked()) {
      return true;
    }
    environment.stop().idle();
    String question = presenter.action() + "?";
    String stake = presenter.asking().map(" "::concat).orElse("");
    if (consent.words().isEmpty()) {
      return output.agreed(question);
    }
    String answer =
        output.ask(
            "%s To continue, type  %s  and press enter:"
                .formatted(question + stake, consent.words().get()));
    return answer.equals(consent.words().get()) || (presenter.takesYes() && Output.isYes(answer));
  }

  private <P, R extends Outcome> R apply(Operation<P, R> operation, Presenter<P, R> presenter)
      throws InterruptedException {
    StopSignal stop = environment.stop();
    AtomicReference<Optional<P>> latest = new AtomicReference<>(Optional.empty());
    boolean started = true;
    presenter.starting();
    environment.envelope().ifPresent(JsonEnvelope::forgetAdvice);
    stop.sending();
    try {
      environment
          .progress()
          .showGauge(() -> Objects.requireNonNull(latest.get()).flatMap(presenter::gauge));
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
      environment.progress().hideGauge();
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
  public int status() {
    return environment.stop().status().orElse(success ? ExitStatus.FINE : ExitStatus.FAILED);
  }
}
