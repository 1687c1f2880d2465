package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.applications.ApplicationCheck;
import dev.kafkarecovery.check.unfinished.ReplacedKeysCheck;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.RestoreOperation;
import dev.kafkarecovery.operation.salvage.RestorePlanner;
import dev.kafkarecovery.operation.salvage.RestoreProgress;
import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.Unrestored;
import dev.kafkarecovery.salvage.restore.RestoreOptions;
import dev.kafkarecovery.salvage.restore.TargetScans;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingText;
import dev.kafkarecovery.text.records.RestoreReview;
import dev.kafkarecovery.text.records.RestoreText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.steps.FindingStepText;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Screen;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The step that writes the incident's salvaged records back. */
public final class RestorePresenter {
  private static final String KEY = UnfinishedCheck.NOT_RESTORED.code();

  private final ConsoleContext console;
  private final CheckPresenter checks;
  private final Operations operations;
  private final RepairPresenter repairs;
  private final BooleanSupplier uncollected;

  /** Whether the open review also moves groups past the records that they had read. */
  private boolean movesGroups;

  /** What the open review has read, for its other choices and its restore. */
  private volatile TargetScans scans = new TargetScans();

  private Optional<Supplier<StepRow>> running = Optional.empty();

  /**
   * Follows the checks.
   *
   * @param uncollected whether disks may hold more records
   */
  public RestorePresenter(
      ConsoleContext console,
      CheckPresenter checks,
      Operations operations,
      RepairPresenter repairs,
      BooleanSupplier uncollected) {
    this.repairs = repairs;
    this.console = console;
    this.checks = checks;
    this.operations = operations;
    this.uncollected = uncollected;
  }

  private Optional<CheckPresenter.FindingRow> step() {
    return checks.steps().stream()
        .filter(row -> row.finding().is(UnfinishedCheck.NOT_RESTORED))
        .findFirst();
  }

  public List<StepRow> rows() {
    if (running.isPresent()) {
      return List.of(running.get().get());
    }
    Runnable review =
        () -> {
          movesGroups = false;
          scans.close();
          scans = new TargetScans();
          review(RestoreOptions.intoSource(Set.of(), RestoreOptions.Timestamps.CHECK), Set.of());
        };
    List<StepRow> rows = new ArrayList<>(recordRows(review));
    for (CheckPresenter.FindingRow step : checks.steps()) {
      if (finishes(step.finding())) {
        rows.add(
            StepRow.of(
                    step.kind().code(),
                    StepRow.State.OPEN,
                    step.label(),
                    step.problem(),
                    step.details())
                .reviewedBy(review));
      }
    }
    return List.copyOf(rows);
  }

  /** Whether the console's restore, which writes only to source topics, is this finding's step. */
  static boolean finishes(Finding<?> finding) {
    return ReplacedKeysCheck.KEYS_REPLACED.in(List.of(finding)).stream()
        .flatMap(found -> found.evidence().stream())
        .flatMap(keys -> keys.resumable().stream())
        .anyMatch(write -> write.sourceTopic().isEmpty());
  }

  private List<StepRow> recordRows(Runnable review) {
    Optional<CheckPresenter.FindingRow> step = step();
    if (step.isEmpty()) {
      long leftOut = checks.findings().map(Findings::optionalRecords).orElse(0L);
      return leftOut == 0
          ? withheldRows(review)
          : List.of(
              row(
                  StepRow.State.OPTIONAL,
                  "Review " + Words.count(leftOut, "doubtful record"),
                  "among those left out",
                  List.of(
                      "The review compares these with their topics. Decide on any that stay doubtful with the topics' owners. Some may have been acknowledged, but restoring them could repeat records, or bring back ones that were dropped, deleted or never committed. They stay in the salvage directory."),
                  review));
    }
    List<Unrestored> pending =
        checks.findings().orElseThrow().evidence(UnfinishedCheck.NOT_RESTORED);
    Set<String> topics = new TreeSet<>();
    pending.forEach(saved -> topics.addAll(saved.topics()));
    List<String> details = new ArrayList<>();
    details.add(
        "Topics: %s. The review compares the records with them, and shows a preview."
            .formatted(Words.few(topics, 20)));
    for (Unrestored saved : pending) {
      details.add(Words.count(saved.records(), "record") + " in " + Words.place(saved.directory()));
    }
    Finding<?> finding = step.get().finding();
    // Which of the saved records a leader lacks is unknown until there is one.
    boolean anyOffline =
        pending.stream()
            .flatMap(saved -> saved.partitions().stream())
            .anyMatch(id -> console.state().decision(id).isPresent());
    String title =
        anyOffline
            ? "Restore saved records, if the leaders lack any"
            : "Restore up to " + Words.count(finding.count(), "saved record");
    String cost =
        finding.step().waits()
            ? "after " + FindingStepText.earlier(finding.step())
            : "except resent or outdated ones";
    return List.of(operations.withFailure(row(StepRow.State.OPEN, title, cost, details, review)));
  }

  /** The way back to the review, while an application may still need its records. */
  private List<StepRow> withheldRows(Runnable review) {
    if (checks.steps().stream()
        .noneMatch(row -> ApplicationCheck.MARKED_AS_DONE.contains(row.kind()))) {
      return List.of();
    }
    Map<RecordStatus, Long> totals = checks.findings().orElseThrow().incident().salvage().totals();
    long records =
        totals.getOrDefault(RecordStatus.APPLICATION_STATE, 0L)
            + totals.getOrDefault(RecordStatus.OUT_OF_ORDER, 0L);
    if (records == 0) {
      return List.of();
    }
    return List.of(
        row(
            StepRow.State.OPTIONAL,
            "Restore applications' state if advised",
            Words.count(records, "record") + " left out",
            List.of(
                "They belong to applications' own topics, and stay in the salvage directory. In the review, ^w restores positions and state, and ^g corrects a wrong guess."),
            review));
  }

  /**
   * @param leftOut topics whose records stay in the salvage directory
   */
  private void review(RestoreOptions options, Set<String> leftOut) {
    RecoveryContext context = console.context();
    List<String> warnings = new ArrayList<>();
    checks.findings().flatMap(FindingText::unreadGroups).ifPresent(warnings::add);
    if (uncollected.getAsBoolean()) {
      warnings.add(
          "The disks may hold more records. Collect them first, so that all return in order.");
    }
    operations.review(
        "Comparing the salvaged records with their topics ...",
        stop -> () -> propose(context, options, leftOut, warnings, stop));
  }

  /** Reads the salvage and its topics, so it runs in the background. */
  private Supplier<Screen> propose(
      RecoveryContext context,
      RestoreOptions options,
      Set<String> leftOut,
      List<String> warnings,
      BooleanSupplier stop)
      throws InterruptedException {
    RestorePlanner planner = new RestorePlanner(context);
    Optional<SalvageContents> salvage =
        planner.incidentSalvage(why -> warnings.add("Not included: " + why + "."));
    if (salvage.isEmpty()) {
      return () -> TextScreen.of(console.app(), RunText.NOTHING_TO_SEND, warnings);
    }
    Set<String> topics = new TreeSet<>();
    List<SavedRange> included = new ArrayList<>();
    for (SavedRange range : salvage.get().ranges()) {
      TopicPartition id = range.range().partition();
      if (!id.internal()) {
        topics.add(id.topic());
      }
      if (!leftOut.contains(id.topic())) {
        included.add(range);
      }
    }
    if (!leftOut.isEmpty()) {
      warnings.add(RestoreReview.topicsLeftOut(leftOut));
    }
    RestoreProposal proposal =
        planner.propose(salvage.get().with(List.copyOf(included)), options, scans, stop);
    RestoreKeys keys = new RestoreKeys(console.app(), proposal, topics, leftOut, this::review);
    return () -> {
      List<String> all =
          new ArrayList<>(console.state().warnings(advice -> advice.before(proposal)));
      all.addAll(warnings);
      return screen(new RestoreOperation(context, proposal, scans), proposal, all, keys);
    };
  }

  private Screen screen(
      RestoreOperation operation,
      RestoreProposal proposal,
      List<String> warnings,
      RestoreKeys keys) {
    Review review =
        new RestoreReview(proposal).withKeys(console.app().clock().instant(), movesGroups);
    if (nothingChosen(proposal).isPresent()) {
      review = review.titled("Choose which doubtful records to restore");
    } else if (step().isEmpty() && !proposal.hasWork()) {
      review = review.titled("Close the review of doubtful records");
    }

    List<Binding> choices = keys.bindings(operations.failure(KEY).isPresent());
    if (!proposal.repeatingGroups().isEmpty()) {
      choices.add(
          0,
          ReviewKey.MOVE_GROUPS.bind(
              movesGroups ? "leave groups" : "move groups",
              () -> {
                movesGroups = !movesGroups;
                console.app().close(console.app().top());
                console.app().open(screen(operation, proposal, warnings, keys));
              }));
    }
    return operations.consent(
        review.on(console.connection().name()).warning(warnings),
        operation,
        () -> nothingChosen(proposal),
        choices,
        () -> apply(operation, proposal));
  }

  /** Refuses a review of doubtful records that would leave them as they are. */
  private Optional<String> nothingChosen(RestoreProposal proposal) {
    boolean idle =
        step().isEmpty()
            && !proposal.hasWork()
            && !Collections.disjoint(proposal.skipped().keySet(), RecordStatus.OPTIONAL);
    return idle
        ? Optional.of("Choose the records to restore, or press esc to leave them out.")
        : Optional.empty();
  }

  private static StepRow row(
      StepRow.State state, String title, String cost, List<String> details, Runnable action) {
    return StepRow.of(KEY, state, title, cost, details).reviewedBy(action);
  }

  private void apply(RestoreOperation operation, RestoreProposal proposal) {
    long total = proposal.records();
    Set<String> toMove = movesGroups ? proposal.repeatingGroups() : Set.of();
    String title = new RestoreReview(proposal).action();
    Clock clock = console.app().clock();
    Instant begun = clock.instant();
    Run<RestoreProgress> run =
        operations.startStep(
            KEY,
            title,
            operation,
            done ->
                List.of(
                    total + done.acknowledged() + done.rewritten() == 0
                        ? "Nothing was written to Kafka."
                        : RestoreText.result(done, total, done.complete())),
            done -> RestoreText.blockers(done.blockers(), RestoreReview::advice),
            () -> {
              running = Optional.empty();
              scans.close();
              if (!toMove.isEmpty() && operations.failure(KEY).isEmpty()) {
                repairs.skipRestored(toMove);
              }
            });
    StepRow row = StepRow.of(KEY, StepRow.State.RUNNING, title, "", List.of());
    running =
        Optional.of(() -> {
          RestoreProgress progress = run.progress().orElse(RestoreProgress.NONE);
          long done = Math.min(total, progress.acknowledged());
          String left = "";
          if (done != 0 && done != total) {
            Duration taken = Duration.between(begun, clock.instant());
            left = Words.about(taken.multipliedBy(total - done).dividedBy(done));
          }
          return operations
              .stoppable(row, run)
              .showing(
                  StepRow.State.RUNNING,
                  left,
                  OptionalDouble.of((double) done / Math.max(1, total)),
                  List.of("Put back: %s.".formatted(RestoreText.progress(progress, total))));
        });
  }
}
