package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.Outcome;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.tui.presenter.Run.Ending;
import dev.kafkarecovery.tui.review.ConsentScreen;
import dev.kafkarecovery.tui.review.Page;
import dev.kafkarecovery.tui.review.ReviewPage;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Jobs;
import dev.kafkarecovery.tui.widget.QuestionScreen;
import dev.kafkarecovery.tui.widget.Screen;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs every operation of the console: applies it in the background, then checks the cluster and
 * writes the report. Whatever an operation throws ends only that operation.
 */
public final class Operations {
  /** How one operation is shown. */
  interface Presenter<P, R> {
    default void progress(P progress) {}

    /** Words the outcome, in the background. */
    Ending ending(R outcome);

    /** The check and the report are done too. */
    default void ended(Ending ending) {}
  }

  private final ConsoleContext console;
  private final CheckPresenter checks;
  private final ReportKeeper reports;
  private final List<Run<?>> running = new ArrayList<>();

  /** The problems of the last run of each step, unless it was complete. */
  private final Map<String, List<String>> failures = new HashMap<>();

  private final List<StepRow> finished = new ArrayList<>();
  private final List<Consumer<Operation<?, ?>>> startListeners = new ArrayList<>();
  private int started;
  private boolean any;
  private volatile boolean stopped;

  public Operations(ConsoleContext console, CheckPresenter checks, ReportKeeper reports) {
    this.console = console;
    this.checks = checks;
    this.reports = reports;
  }

  /**
   * Makes a review in the background, and opens it unless the operator has gone back.
   *
   * @param proposer takes whether it should give up; what it returns is called on the thread of the
   *     screens
   */
  public void review(
      String waitingFor, Function<BooleanSupplier, Jobs.Task<Supplier<Screen>>> proposer) {
    prepare(
        waitingFor,
        stop ->
            () -> {
              Supplier<Screen> review = proposer.apply(stop).run();
              return () -> console.app().open(review.get());
            });
  }

  /** The same where what follows need not be a screen. */
  void prepare(String waitingFor, Function<BooleanSupplier, Jobs.Task<Runnable>> proposer) {
    App app = console.app();
    AtomicBoolean cancelled = new AtomicBoolean();
    Screen waiting =
        new TextScreen(app, () -> "Review", width -> TextScreen.wrap(List.of(waitingFor), width)) {
          @Override
          public List<Binding> bindings() {
            return List.of(
                Binding.of(
                    Key.Kind.ESCAPE,
                    "cancel",
                    "change nothing",
                    () -> {
                      cancelled.set(true);
                      app.close(this);
                    }));
          }
        };
    Consumer<Runnable> replace =
        next -> {
          boolean wanted = app.top().equals(waiting);
          app.close(waiting);
          if (wanted) {
            next.run();
          }
        };
    app.open(waiting);
    console
        .jobs()
        .start(
            proposer.apply(() -> cancelled.get() || stopped),
            replace,
            failure -> replace.accept(() -> nothingSent(RunText.nothingSent(failure))));
  }

  private void nothingSent(String why) {
    console.app().open(TextScreen.of(console.app(), RunText.NOTHING_TO_SEND, List.of(why)));
  }

  /** The screen with a review and its question. See {@link ConsentScreen}. */
  Screen consent(
      Review review,
      Operation<?, ?> operation,
      Supplier<Optional<String>> blocker,
      List<Binding> options,
      Runnable agreed) {
    Page page = new ReviewPage(review).page(console.app());
    return new ConsentScreen(console.app(), page, operation.consent(), blocker, options, agreed);
  }

  /** The same without a blocker or options. */
  public Screen consent(Review review, Operation<?, ?> operation, Runnable agreed) {
    return consent(review, operation, Optional::empty, List.of(), agreed);
  }

  /** Runs the operation of a step, and tells how it ended in the events and the list of steps. */
  public <P, R extends Outcome> Run<P> startStep(
      String key,
      String title,
      Operation<P, R> operation,
      Function<R, List<String>> summary,
      Function<R, List<String>> problems,
      Runnable afterwards) {
    return start(
        key,
        operation,
        new Presenter<>() {
          @Override
          public Ending ending(R outcome) {
            return new Ending(
                outcome.complete(),
                summary.apply(outcome),
                outcome.complete() ? List.of() : problems.apply(outcome));
          }

          @Override
          public void ended(Ending ending) {
            Stream.concat(ending.problems().stream(), ending.summary().stream())
                .forEach(console::event);
            if (ending.complete()) {
              finish(
                  StepRow.State.FINISHED,
                  title,
                  String.join(" ", ending.summary()),
                  ending.summary());
            } else {
              console.app().say("Incomplete. " + ending.problems().stream().findFirst().orElse(""));
            }
            afterwards.run();
          }
        });
  }

  /**
   * @param key names what it is for; a later run with that key replaces its failure
   */
  <P, R extends Outcome> Run<P> start(
      String key, Operation<P, R> operation, Presenter<P, R> presenter) {
    Run<P> run = new Run<>(operation);
    running.add(run);
    started++;
    startListeners.forEach(listener -> listener.accept(operation));
    failures.remove(key);

    // A pod can be changed before any broker has answered.
    boolean connected = console.connection().live().isPresent();
    any |= connected;
    Jobs.Task<?> check = connected ? checks.afterChange() : () -> "";
    Runnable report = connected ? reports.afterChange() : () -> {};
    Runnable end =
        () -> {
          Ending ending = run.ending().orElseThrow();
          run.ended();
          running.remove(run);
          if (!ending.complete()) {
            failures.put(key, ending.problems());
          }
          presenter.ended(ending);
        };
    console
        .jobs()
        .start(
            () -> {
              Ending ending = apply(run, operation, presenter);
              console.jobs().post(() -> run.ending(ending));
              try {
                if (!stopped) {
                  var unused = check.run();
                }
              } finally {
                report.run();
              }
              return ending;
            },
            ending -> end.run(),
            failure -> {
              console.event("The report was not written: " + RunText.cause(failure));
              end.run();
            });
    return run;
  }

  private <P, R extends Outcome> Ending apply(
      Run<P> run, Operation<P, R> operation, Presenter<P, R> presenter) {
    Jobs jobs = console.jobs();
    Consumer<P> show =
        progress -> {
          run.progress(progress);
          presenter.progress(progress);
        };
    try {
      return presenter.ending(
          operation.applyAndLog(
              progress -> jobs.post(() -> show.accept(progress)),
              () -> stopped || run.cancelled()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Ending.failed(RunText.INTERRUPTED);
    } catch (RuntimeException e) {
      DebugLog.failure("the operation", e);
      return Ending.failed(RunText.brokenOff(e));
    } catch (Error e) {
      // The console ends, and must not wait for this run.
      jobs.post(() -> running.remove(run));
      throw e;
    }
  }

  /** Keeps a step that has ended in the list. */
  public void finish(StepRow.State state, String title, String result, List<String> details) {
    finished.add(StepRow.of("FINISHED " + finished.size(), state, title, result, details));
  }

  void onStart(Consumer<Operation<?, ?>> listener) {
    startListeners.add(listener);
  }

  /** How many operations were begun. */
  public int started() {
    return started;
  }

  public List<StepRow> finished() {
    return finished;
  }

  /** Whether an operation has ended, and its check has not. */
  public boolean awaitsCheck() {
    return running.stream().anyMatch(run -> run.ending().isPresent());
  }

  /** Returns the row of a run, with the offer to stop it while there is something to stop. */
  StepRow stoppable(StepRow row, Run<?> run) {
    return run.ending().isPresent() ? row : row.reviewedBy(() -> offerStop(run));
  }

  private void offerStop(Run<?> run) {
    console
        .app()
        .open(
            new QuestionScreen(
                console.app(),
                "This step is still running. STOP it after the requests in flight? You can continue later.",
                run::cancel,
                () -> run.ending().isPresent()));
  }

  /** Why the last run with this key is not complete; empty if it is, or there was none. */
  Optional<List<String>> failure(String key) {
    return Optional.ofNullable(failures.get(key));
  }

  /** What failed under this key needs no doing any more. */
  void resolved(String key) {
    failures.remove(key);
  }

  /** The row with the problems of its last run. */
  StepRow withFailure(StepRow row) {
    return failure(row.key())
        .map(problems ->
            row.showing(
                row.state() == StepRow.State.OPTIONAL ? row.state() : StepRow.State.FAILED,
                "incomplete: enter shows why",
                OptionalDouble.empty(),
                problems))
        .orElse(row);
  }

  public boolean running(Class<?> kind) {
    return running.stream().map(Run::operation).anyMatch(kind::isInstance);
  }

  public boolean running() {
    return !running.isEmpty();
  }

  boolean stopped() {
    return stopped;
  }

  /** Whether anything was begun from this console. */
  public boolean any() {
    return any;
  }

  /** Whether a run is incomplete, or never ended. */
  public boolean failed() {
    return !failures.isEmpty() || running();
  }

  /** Nothing new is sent from now on; what was sent is still verified. From any thread. */
  public void stop() {
    stopped = true;
  }
}
