package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.unfinished.DismissRepair;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts;
import dev.kafkarecovery.text.results.RepairText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.reviews.RepairReview;
import dev.kafkarecovery.tui.widget.Binding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;

/** Shows the findings of the last check as steps, and runs their repairs. */
public final class RepairPresenter {
  /** The key of a running move, which stands for every finding that asks for one. */
  static final String MOVE = "MOVE";

  private record Running(String key, String action, Run<MoveProgress> run) {}

  private final ConsoleContext console;
  private final CheckPresenter checks;
  private final Operations operations;
  private final RepairReviews reviews;
  private final List<Running> running = new ArrayList<>();
  private final Set<String> notMoved = new TreeSet<>();

  /**
   * The brokers that each finding's last move gave up. A failure of it says nothing about other
   * brokers.
   */
  private final Map<FindingKind<?>, Set<Integer>> lastMoves = new HashMap<>();

  /** The groups that needed a rewind at the last check. */
  private List<String> toRewind = List.of();

  private Optional<FollowUp> waiting = Optional.empty();
  private Optional<FollowUp> proposing = Optional.empty();

  public RepairPresenter(
      ConsoleContext console,
      CheckPresenter checks,
      Operations operations,
      FilePrompts files,
      BrokerDisks disks) {
    this.console = console;
    this.checks = checks;
    this.operations = operations;
    reviews = new RepairReviews(console, checks, operations, files, disks, this::apply);
    checks.onChecked(() -> {
      List<FindingKind<?>> gone = new ArrayList<>(FindingTexts.kinds());
      checks.steps().forEach(step -> gone.remove(step.kind()));
      gone.remove(UnfinishedCheck.NOT_RESTORED);
      gone.forEach(kind -> operations.resolved(kind.code()));
      tellOfSettledGroups(checks.findings().orElseThrow());
      goOn();
    });
  }

  /** A rewind that the operator was asked for must not leave the list without a word. */
  private void tellOfSettledGroups(Findings findings) {
    boolean hasLeaders = !findings.has(ReplicaCheck.OFFLINE);
    List<String> settled = hasLeaders ? GroupCheck.settled(toRewind, findings) : List.of();
    toRewind = GroupCheck.toRewind(findings);
    if (!settled.isEmpty() && !operations.running(OffsetsRepair.class)) {
      announce(
          "No rewind is left for %s: the commits have changed.".formatted(Words.few(settled, 2)));
    }
  }

  /** Those that run come first. */
  public List<StepRow> rows() {
    List<StepRow> rows = new ArrayList<>();
    for (Running repair : running) {
      Optional<MoveProgress> progress =
          repair.run().ending().isPresent() ? Optional.empty() : repair.run().progress();
      rows.add(
          new StepRow(
              repair.key(),
              StepRow.State.RUNNING,
              repair.action(),
              progress.map(RepairText::timeLeft).orElse("working ..."),
              progress.isPresent()
                  ? OptionalDouble.of(progress.get().fraction())
                  : OptionalDouble.empty(),
              progress.map(RepairText::progress).stream().toList(),
              Optional.empty()));
    }
    proposing.ifPresent(next ->
        rows.add(
            StepRow.of(
                next.request() instanceof MoveRequest ? MOVE : "FOLLOW_UP",
                StepRow.State.RUNNING,
                next.request() instanceof MoveRequest
                    ? "Move the other replicas"
                    : "Move groups forward",
                "checking ...",
                List.of())));
    if (!notMoved.isEmpty() && proposing.isEmpty()) {
      rows.add(
          StepRow.of(
              "NOT_MOVED",
              StepRow.State.OPTIONAL,
              Words.count(notMoved.size(), "group") + " not moved with the restore",
              "may read records twice",
              List.of(
                  "They were running, or a move could have skipped other records: "
                      + Words.few(notMoved, 200)
                      + ".")));
    }
    for (CheckPresenter.FindingRow step : checks.steps()) {
      boolean runs = running.stream().anyMatch(repair -> repair.key().equals(step.kind().code()));
      boolean restores =
          step.kind().equals(UnfinishedCheck.NOT_RESTORED)
              || RestorePresenter.finishes(step.finding());
      if (!runs && !restores) {
        Set<Integer> givenUp = movesFrom(step);
        boolean otherMove = !lastMoves.getOrDefault(step.kind(), givenUp).equals(givenUp);
        rows.add(otherMove ? row(step) : operations.withFailure(row(step)));
      }
    }
    return rows;
  }

  private static Set<Integer> movesFrom(CheckPresenter.FindingRow step) {
    return step.finding().step().repair().orElse(null) instanceof MoveRequest move
        ? move.lost()
        : Set.of();
  }

  private StepRow row(CheckPresenter.FindingRow step) {
    FindingStep next = step.finding().step();
    List<String> details =
        new ArrayList<>(List.of("%s: %s.".formatted(Words.capital(step.problem()), step.effect())));
    details.addAll(step.details());
    // A move covers more partitions than any one finding counts.
    String cost = step.problem();
    if (next.action() == FindingAction.MOVE) {
      cost =
          step.kind().equals(ReplicaCheck.REPLICAS_OFFLINE)
              ? "those replicas are offline"
              : step.effect() + " until then";
    }
    if (waiting.isPresent() && next.action() == FindingAction.MOVE) {
      cost =
          GroupCheck.allRead(checks.findings().orElseThrow())
              ? "confirmed; follows by itself"
              : "on hold: the check is incomplete";
    }
    StepRow row =
        step.finding().optional()
            ? StepRow.of(
                step.kind().code(),
                StepRow.State.OPTIONAL,
                step.problem(),
                next.repair().isPresent() ? step.effect() : step.label(),
                details)
            : StepRow.of(step.kind().code(), StepRow.State.OPEN, step.label(), cost, details);
    return next.repair()
        .map(request -> row.reviewedBy(() -> reviews.begin(step.finding(), request)))
        .orElse(row);
  }

  public Binding lowerMinIsr(Optional<StepRow> cursor) {
    FindingKind<?> kind =
        cursor
                .filter(row ->
                    row.key().equals(ReplicaCheck.INTERNAL_BELOW_MIN_ISR.code())
                        || (row.key().equals(MOVE) && checks.internalNotWritable() > 0))
                .isPresent()
            ? ReplicaCheck.INTERNAL_BELOW_MIN_ISR
            : ReplicaCheck.BELOW_MIN_ISR;
    return Binding.of(
            'm',
            checks.notWritable() > 0 ? "lower min ISR" : "",
            "lower min.insync.replicas of blocked %stopics for now"
                .formatted(kind.equals(ReplicaCheck.BELOW_MIN_ISR) ? "" : "internal "),
            () -> reviews.open(kind, reviews.lowerMinIsr(kind), ""))
        .unless(() ->
            checks.notWritable() > 0
                ? Optional.empty()
                : Optional.of("No partition is below its minimum ISR."));
  }

  private Optional<Unfinished> dismissible(FindingKind<?> kind) {
    return checks.findings().flatMap(found -> UnfinishedCheck.dismissible(kind, found));
  }

  private static boolean standsFor(StepRow row, FindingKind<?> kind) {
    return row.key().equals(kind.code())
        || (kind.equals(UnfinishedCheck.UNSAVED_RECORDS) && row.key().equals(SavePresenter.KEY));
  }

  public Binding dismiss(Optional<StepRow> cursor) {
    Optional<FindingKind<?>> kind =
        checks.steps().stream()
            .<FindingKind<?>>map(CheckPresenter.FindingRow::kind)
            .filter(findingKind ->
                cursor.filter(row -> standsFor(row, findingKind)).isPresent()
                    && dismissible(findingKind).isPresent())
            .findFirst();
    return Binding.of(
            'x',
            kind.isPresent() ? "dismiss" : "",
            "dismiss this step: leave its records, settings or journal as they are, or mark it as done",
            () ->
                reviews.open(
                    kind.orElseThrow(),
                    new DismissRepair.Request(
                        kind.flatMap(this::dismissible).orElseThrow(), Set.of()),
                    ""))
        .unless(
            () -> kind.isPresent() ? Optional.empty() : Optional.of("This cannot be dismissed."));
  }

  /**
   * Moves those of these groups past restored records for which that is safe, and names the others.
   */
  void skipRestored(Set<String> groups) {
    notMoved.addAll(groups);
    followUp(FollowUp.skip(groups));
  }

  private void followUp(FollowUp next) {
    waiting = Optional.of(next);
    goOn();
  }

  /** Sends or drops what was confirmed, if the time for that has come. */
  public void goOn() {
    FollowUp next = waiting.orElse(null);
    if (next == null || proposing.isPresent() || operations.stopped()) {
      return;
    }
    if (!next.stands().test(console.state().advice())) {
      waiting = Optional.empty();
      announce(
          "The brokers have changed since the move was confirmed, so the rest of it is not sent.");
      return;
    }
    if (!next.due().test(console.state().advice())) {
      return;
    }
    proposing = waiting;
    waiting = Optional.empty();
    console
        .jobs()
        .start(
            () -> RepairReview.of(reviews.propose(next.kind(), next.request(), "")),
            review -> proposed(next, review),
            failure -> {
              proposing = Optional.empty();
              announce(RunText.nothingSent(failure));
            });
  }

  private void proposed(FollowUp next, RepairReview review) {
    proposing = Optional.empty();
    console.state().evidenceChanged();
    Repair repair = review.repair();
    Advice advice = console.state().advice();
    if (operations.stopped() || !next.stands().test(advice) || !next.due().test(advice)) {
      followUp(next);
    } else if (repair.planned() > 0
        && next.covered().test(repair)
        && !operations.running(repair.getClass())) {
      if (repair instanceof OffsetsRepair skip) {
        skip.rewinds().forEach(moved -> notMoved.remove(moved.group()));
      }
      apply(next.kind(), review, Optional.empty());
    } else if (repair instanceof MoveRepair) {
      announce("The rest of the move differs from its review, and was not sent. Review it again.");
    }
  }

  private void announce(String news) {
    console.event(news);
    console.app().say(news);
  }

  private void apply(FindingKind<?> kind, RepairReview review, Optional<FollowUp> rest) {
    if (review.repair() instanceof MoveRepair) {
      waiting = Optional.empty();
      checks.steps().stream()
          .filter(step -> step.kind().equals(kind))
          .forEach(step -> lastMoves.put(kind, movesFrom(step)));
    }
    running.add(
        new Running(
            review.repair() instanceof MoveRepair ? MOVE : kind.code(),
            review.action(),
            operations.startStep(
                kind.code(),
                review.action(),
                review.repair(),
                done -> RepairText.totals(done.results()),
                done -> RepairText.problems(done.results()),
                () -> {
                  running.removeIf(repair -> !repair.run().running());
                  if (operations.failure(kind.code()).isEmpty()) {
                    rest.ifPresent(this::followUp);
                  }
                })));
  }
}
