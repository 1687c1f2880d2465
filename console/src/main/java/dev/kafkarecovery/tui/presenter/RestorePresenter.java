package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.applications.ApplicationCheck;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.RestoreOperation;
import dev.kafkarecovery.operation.salvage.RestorePlanner;
import dev.kafkarecovery.operation.salvage.RestoreProgress;
import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.Unrestored;
import dev.kafkarecovery.salvage.restore.RestoreOptions;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.text.ApplicationText;
import dev.kafkarecovery.text.FindingText;
import dev.kafkarecovery.text.RestoreReview;
import dev.kafkarecovery.text.RestoreText;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.StepText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.ChecklistScreen;
import dev.kafkarecovery.tui.widget.PromptScreen;
import dev.kafkarecovery.tui.widget.Screen;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The step that writes the incident's salvaged records back. */
public final class RestorePresenter {
  private static final String KEY = UnfinishedCheck.NOT_RESTORED.code();

  /** The topics with salvaged records, and those of them that a review leaves out. */
  private record Topics(Set<String> all, Set<String> leftOut) {}

  private final ConsoleContext console;
  private final CheckPresenter checks;
  private final Operations operations;
  private final RepairPresenter repairs;
  private final BooleanSupplier uncollected;

  /** Whether the open review also moves groups past the records that they had read. */
  private boolean movesGroups;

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
          review(RestoreOptions.intoSource(Set.of(), RestoreOptions.Timestamps.CHECK), Set.of());
        };
    Optional<CheckPresenter.FindingRow> step = step();
    if (step.isEmpty()) {
      long leftOut = checks.findings().map(Findings::optionalRecords).orElse(0L);
      return leftOut == 0
          ? withheldRows(review)
          : List.of(
              row(
                  StepRow.State.OPTIONAL,
                  "Decide on %s left out".formatted(Words.count(leftOut, "doubtful record")),
                  "",
                  List.of(
                      "Decide on these with the topics' owners. Some may have been acknowledged, but restoring them could repeat records, or bring back ones that were dropped, deleted or never committed. They stay in the salvage directory, and the review shows them."),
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
    pending.forEach(
        saved ->
            details.add(
                "%s in %s"
                    .formatted(
                        Words.count(saved.records(), "record"), Words.place(saved.directory()))));
    Finding<?> finding = step.get().finding();
    String cost =
        finding.step().waits()
            ? "after " + StepText.earlier(finding.step())
            : "puts them back at new offsets";
    return List.of(
        operations.withFailure(
            row(
                StepRow.State.OPEN,
                "Restore up to " + Words.count(finding.count(), "saved record"),
                cost,
                details,
                review)));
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
    List<String> warnings =
        new ArrayList<>(console.incident().warnings(advice -> advice.before(Stage.RESTORE)));
    checks.findings().flatMap(FindingText::unreadGroups).ifPresent(warnings::add);
    if (uncollected.getAsBoolean()) {
      warnings.add(
          "The disks may hold more records. Collect them first, so that all return in order.");
    }
    operations.review(
        "Comparing the salvaged records with their topics ...",
        stop ->
            () -> {
              RestorePlanner planner = new RestorePlanner(context);
              Optional<Salvage> salvage =
                  planner.incidentSalvage(why -> warnings.add("Not included: " + why + "."));
              if (salvage.isEmpty()) {
                return () -> TextScreen.of(console.app(), RunText.NOTHING_TO_SEND, warnings);
              }
              List<SavedRange> ranges = salvage.get().ranges();
              Topics topics =
                  new Topics(
                      ranges.stream()
                          .map(range -> range.range().partition())
                          .filter(id -> !id.internal())
                          .map(TopicPartition::topic)
                          .collect(Collectors.toCollection(TreeSet::new)),
                      leftOut);
              if (!leftOut.isEmpty()) {
                warnings.add(RestoreReview.topicsLeftOut(leftOut));
              }
              RestoreProposal proposal =
                  planner.propose(
                      salvage
                          .get()
                          .with(
                              ranges.stream()
                                  .filter(
                                      range -> !leftOut.contains(range.range().partition().topic()))
                                  .toList()),
                      options,
                      stop);
              return () ->
                  screen(new RestoreOperation(context, proposal), proposal, warnings, topics);
            });
  }

  private Screen screen(
      RestoreOperation operation, RestoreProposal proposal, List<String> warnings, Topics topics) {
    Review review =
        new RestoreReview(proposal).withKeys(console.app().clock().instant(), movesGroups);
    long saved = step().map(open -> open.finding().count()).orElse(0L);
    if (proposal.records() < saved) {
      review =
          review.titled(
              "Restore %s of %s"
                  .formatted(Words.number(proposal.records()), Words.count(saved, "saved record")));
    }
    List<Binding> choices = choices(proposal, topics);
    if (!proposal.repeatingGroups().isEmpty()) {
      choices.add(
          0,
          ReviewKey.MOVE_GROUPS.bind(
              movesGroups ? "leave groups" : "move groups",
              () -> {
                movesGroups = !movesGroups;
                console.app().close(console.app().top());
                console.app().open(screen(operation, proposal, warnings, topics));
              }));
    }
    return operations.consent(
        review.on(console.connection().name()).warning(warnings),
        operation,
        Optional::empty,
        choices,
        () -> apply(operation, proposal));
  }

  private static StepRow row(
      StepRow.State state, String title, String cost, List<String> details, Runnable action) {
    return StepRow.of(KEY, state, title, cost, details).reviewedBy(action);
  }

  private List<Binding> choices(RestoreProposal proposal, Topics topics) {
    RestoreOptions options = proposal.options();
    List<Binding> choices = new ArrayList<>();
    for (RecordStatus status : RestoreReview.KEYS.keySet()) {
      Set<RecordStatus> other = new HashSet<>(options.included());
      if (other.remove(status) || (proposal.skipped().containsKey(status) && other.add(status))) {
        choices.add(
            choice(
                ReviewKey.of(status),
                RestoreReview.label(status),
                options.including(other),
                topics));
      }
    }
    if (options.timestamps() == RestoreOptions.Timestamps.RENEW) {
      choices.add(
          choice(
              ReviewKey.TIMESTAMPS,
              "original timestamps",
              options.withTimestamps(RestoreOptions.Timestamps.CHECK),
              topics));
    } else if (proposal.needsNewTimestamps() || operations.failure(KEY).isPresent()) {
      choices.add(
          choice(
              ReviewKey.TIMESTAMPS,
              "new timestamps",
              options.withTimestamps(RestoreOptions.Timestamps.RENEW),
              topics));
    }
    if (topics.all().size() > 1) {
      choices.add(ReviewKey.TOPICS.bind("pick topics", () -> pick(options, topics)));
    }
    List<String> withheld =
        proposal.recognized().stream()
            .filter(recognition -> recognition.kind().policy() == TopicKind.Policy.WITHHOLD)
            .map(Recognition::topic)
            .toList();
    if (!withheld.isEmpty()) {
      choices.add(ReviewKey.WITHHELD.bind("restore state", () -> name(options, topics, withheld)));
    }
    // The footer offers it only where something was guessed.
    choices.add(
        ReviewKey.GUESS.bind(
            proposal.recognized().isEmpty() ? "" : "correct guess",
            () -> correct(options, topics)));
    return choices;
  }

  private void name(RestoreOptions options, Topics topics, List<String> withheld) {
    App app = console.app();
    Screen review = app.top();
    Set<String> unnamed = new TreeSet<>(withheld);
    unnamed.removeAll(options.choices().named());
    app.open(
        new ChecklistScreen(
            app,
            "Positions and state to restore too",
            withheld,
            unnamed,
            leftOut -> {
              Set<String> named = new TreeSet<>(withheld);
              named.removeAll(leftOut);
              app.close(review);
              review(options.withChoices(options.choices().naming(named)), topics.leftOut());
            }));
  }

  private void correct(RestoreOptions options, Topics topics) {
    App app = console.app();
    Screen review = app.top();
    app.open(
        new PromptScreen(
            app,
            "What a topic is for",
            "TOPIC=KIND, with one of: " + ApplicationText.kinds(),
            "",
            typed -> {
              String[] parts = typed.split("=", 2);
              Optional<TopicKind> kind =
                  parts.length < 2 ? Optional.empty() : TopicKind.parse(parts[1].strip());
              if (kind.isEmpty()) {
                return Optional.of("Type a topic, = and one of these kinds.");
              }
              if (!topics.all().contains(parts[0].strip())) {
                return Optional.of("No records of that topic are salvaged.");
              }
              app.close(review);
              review(
                  options.withChoices(options.choices().correcting(parts[0].strip(), kind.get())),
                  topics.leftOut());
              return Optional.empty();
            }));
  }

  private void pick(RestoreOptions options, Topics topics) {
    App app = console.app();
    Screen review = app.top();
    app.open(
        new ChecklistScreen(
            app,
            "Topics to restore",
            List.copyOf(topics.all()),
            topics.leftOut(),
            leftOut -> {
              app.close(review);
              review(options, leftOut);
            }));
  }

  private Binding choice(ReviewKey key, String label, RestoreOptions other, Topics topics) {
    return key.bind(
        label,
        () -> {
          console.app().close(console.app().top());
          review(other, topics.leftOut());
        });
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
            done -> List.of(RestoreText.result(done.acknowledged(), total, done.complete())),
            done -> RestoreText.blockers(done.blockers(), RestoreReview::advice),
            () -> {
              running = Optional.empty();
              if (!toMove.isEmpty() && operations.failure(KEY).isEmpty()) {
                repairs.skipRestored(toMove);
              }
            });
    StepRow row = row(StepRow.State.RUNNING, title, "", List.of(), () -> operations.offerStop(run));
    running =
        Optional.of(
            () -> {
              RestoreProgress progress = run.progress().orElse(RestoreProgress.NONE);
              long done = Math.min(total, progress.acknowledged());
              String left =
                  done == 0 || done == total
                      ? ""
                      : Words.about(
                          Duration.between(begun, clock.instant())
                              .multipliedBy(total - done)
                              .dividedBy(done));
              return row.showing(
                  StepRow.State.RUNNING,
                  left,
                  OptionalDouble.of((double) done / Math.max(1, total)),
                  List.of("Put back: %s.".formatted(RestoreText.progress(progress, total))));
            });
  }
}
