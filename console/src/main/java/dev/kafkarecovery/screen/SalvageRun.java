package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.Words;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runs a collect or a restore in the background, one at a time, and keeps how it ended. */
final class SalvageRun {
  /** How a run ended. It is complete if there are no problems. */
  record Outcome(String summary, List<String> problems) {}

  /** The blocking part. */
  interface Work {
    Outcome run(BooleanSupplier stop) throws InterruptedException;
  }

  private final App app;
  private final Session session;
  private final Executor background;
  private volatile boolean running;
  private volatile boolean cancelled;
  private volatile List<String> problems = List.of();
  private volatile boolean any;

  SalvageRun(App app, Session session, Executor background) {
    this.app = app;
    this.session = session;
    this.background = background;
  }

  void start(Work work) {
    any = true;
    running = true;
    cancelled = false;
    problems = List.of(RunText.INTERRUPTED);
    Runnable conclude = session.changes().conclusion();
    background.execute(
        () -> {
          try {
            ended(work.run(() -> cancelled || session.changes().stopped()));
            conclude.run();
          } catch (FileException | SalvageException | ClusterException e) {
            ended(new Outcome("It failed.", List.of(DecisionText.capital(e.getMessage() + "."))));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            running = false;
            app.post(() -> {});
          }
        });
  }

  private void ended(Outcome outcome) {
    problems = outcome.problems();
    app.post(
        () -> {
          Stream.concat(Stream.of(outcome.summary()), outcome.problems().stream())
              .forEach(
                  line ->
                      session.incident().event(Words.moment(app.clock().instant()) + "  " + line));
          app.say(
              outcome.problems().isEmpty()
                  ? outcome.summary()
                  : "Incomplete (l: details). " + outcome.problems().get(0));
        });
  }

  void offerStop() {
    app.open(
        new QuestionScreen(
            app,
            "Stop after the requests in flight? You can continue later.",
            () -> cancelled = true));
  }

  /** The row with the problems of the last run. */
  StepRow afterwards(StepRow row) {
    return problems.isEmpty()
        ? row
        : row.showing("incomplete: " + row.next(), OptionalDouble.empty(), problems);
  }

  boolean running() {
    return running;
  }

  boolean any() {
    return any;
  }

  boolean failed() {
    return !problems.isEmpty();
  }
}
