package dev.kafkarecovery.presenter;

import dev.kafkarecovery.check.controller.ControllerCheck;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.replicas.TemporarySettings;
import dev.kafkarecovery.check.unfinished.DismissWorkflow;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.finding.Kind;
import dev.kafkarecovery.finding.MoveProgress;
import dev.kafkarecovery.finding.NextStep;
import dev.kafkarecovery.finding.Severity;
import dev.kafkarecovery.finding.Stage;
import dev.kafkarecovery.repair.Unfinished;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.Families;
import dev.kafkarecovery.text.RepairReview;
import dev.kafkarecovery.text.RepairText;
import dev.kafkarecovery.ui.Binding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

/** Shows the findings of the last check as steps, and runs their repairs. */
public final class Repairs {
  private record Running(Kind<?> kind, String action, Run<MoveProgress> run) {}

  private final Desk desk;
  private final Checks checks;
  private final Operations operations;
  private final RepairReviews reviews;
  private final List<Running> running = new ArrayList<>();

  public Repairs(
      Desk desk, Checks checks, Operations operations, FilePrompts files, BrokerDisks disks) {
    this.desk = desk;
    this.checks = checks;
    this.operations = operations;
    reviews = new RepairReviews(desk, checks, operations, files, disks, this::apply);
    checks.onChecked(
        () -> {
          List<Kind<?>> gone = new ArrayList<>(Families.kinds());
          checks.steps().forEach(step -> gone.remove(step.kind()));
          gone.remove(UnfinishedCheck.NOT_RESTORED);
          gone.forEach(kind -> operations.resolved(kind.code()));
        });
  }

  public List<StepRow> rows() {
    // Until something is elected, the screen belongs to the elections and to what blocks now.
    boolean early =
        !desk.incident().decisions().isEmpty()
            && checks
                .findings()
                .filter(
                    found -> found.history().anyElection() || found.has(TemporarySettings.IN_FORCE))
                .isEmpty();
    Map<Kind<?>, StepRow> rows = new LinkedHashMap<>();
    for (Checks.Step step : checks.steps()) {
      if (!step.kind().equals(ReplicaCheck.OFFLINE)
          && !step.kind().equals(UnfinishedCheck.NOT_RESTORED)
          && (!early
              || (step.kind().stage().compareTo(Stage.ELECTIONS) < 0
                  && !step.kind().equals(ControllerCheck.NO_CONTROLLER))
              || step.kind().severity() == Severity.BLOCKING
              || dismissible(step.kind()).isPresent())) {
        rows.put(step.kind(), operations.withFailure(row(step), "incomplete: see below"));
      }
    }
    for (Running one : running) {
      if (one.kind().equals(UnfinishedCheck.NOT_RESTORED)) {
        continue;
      }
      Optional<MoveProgress> progress = one.run().progress();
      StepRow row =
          rows.getOrDefault(
              one.kind(),
              new StepRow(
                  one.kind().code(),
                  one.action(),
                  "",
                  "",
                  Role.WAITING,
                  OptionalDouble.empty(),
                  List.of(),
                  Optional.empty()));
      rows.put(
          one.kind(),
          row.showing(
              progress.map(RepairText::timeLeft).orElse("working ..."),
              progress
                  .map(known -> OptionalDouble.of(known.fraction()))
                  .orElse(OptionalDouble.empty()),
              progress.map(RepairText::progress).stream().toList()));
    }
    return List.copyOf(rows.values());
  }

  private StepRow row(Checks.Step step) {
    Role role =
        switch (step.kind().severity()) {
          case BLOCKING -> Role.OFFLINE;
          case UNKNOWN, PENDING -> Role.WAITING;
          case NOTICE -> Role.DIM;
        };
    NextStep next = step.finding().step();
    return new StepRow(
        step.kind().code(),
        step.problem(),
        step.effect(),
        step.label(),
        role,
        OptionalDouble.empty(),
        step.details(),
        next.repair().map(request -> () -> reviews.begin(step.finding(), request)));
  }

  public Binding lowerMinIsr(Optional<StepRow> cursor) {
    Kind<?> kind =
        cursor
                .filter(row -> row.key().equals(ReplicaCheck.INTERNAL_BELOW_MIN_ISR.code()))
                .isPresent()
            ? ReplicaCheck.INTERNAL_BELOW_MIN_ISR
            : ReplicaCheck.BELOW_MIN_ISR;
    return Binding.of(
            'm',
            checks.notWritable() > 0 ? "lower min ISR" : "",
            "lower min.insync.replicas of blocked %stopics for now"
                .formatted(kind.equals(ReplicaCheck.BELOW_MIN_ISR) ? "" : "internal "),
            () -> reviews.open(kind, reviews.lowerMinIsr(kind), ""))
        .unless(
            () ->
                checks.notWritable() > 0
                    ? Optional.empty()
                    : Optional.of("No partition is below its minimum ISR."));
  }

  private Optional<Unfinished> dismissible(Kind<?> kind) {
    return checks.findings().flatMap(found -> UnfinishedCheck.dismissible(kind, found));
  }

  private static boolean standsFor(StepRow row, Kind<?> kind) {
    return row.key().equals(kind.code())
        || (kind.equals(UnfinishedCheck.UNSAVED_RECORDS) && row.key().equals(CollectStep.KEY));
  }

  public Binding dismiss(Optional<StepRow> cursor) {
    Optional<Kind<?>> kind =
        checks.steps().stream()
            .<Kind<?>>map(Checks.Step::kind)
            .filter(
                one ->
                    cursor.filter(row -> standsFor(row, one)).isPresent()
                        && dismissible(one).isPresent())
            .findFirst();
    return Binding.of(
            'x',
            kind.isPresent() ? "dismiss" : "",
            "leave unsaved or unrestored records, temporary settings or a damaged journal as they are, or mark applications' steps as done",
            () ->
                reviews.open(
                    kind.orElseThrow(),
                    new DismissWorkflow.Request(
                        kind.flatMap(this::dismissible).orElseThrow(), Set.of()),
                    ""))
        .unless(
            () -> kind.isPresent() ? Optional.empty() : Optional.of("This cannot be dismissed."));
  }

  private void apply(Kind<?> kind, RepairReview review) {
    running.add(
        new Running(
            kind,
            review.action(),
            operations.startStep(
                kind.code(),
                review.repair(),
                done -> RepairText.totals(done.results()),
                done -> RepairText.problems(done.results()),
                () -> running.removeIf(one -> !one.run().running()))));
  }
}
