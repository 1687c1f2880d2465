package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.LeaderOperation;
import dev.kafkarecovery.operation.salvage.RemoteComparison;
import dev.kafkarecovery.operation.salvage.RemoteSurvey;
import dev.kafkarecovery.operation.salvage.SegmentOperation;
import dev.kafkarecovery.salvage.CopiedSegments;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.records.SegmentText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.PromptScreen;
import dev.kafkarecovery.tui.widget.QuestionScreen;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Stream;

/** The step that names the remote segments to copy, and saves the records of the copies. */
final class SegmentPresenter {
  static final String KEY = "SEGMENTS";
  private static final Duration REFRESH = Duration.ofMinutes(1);

  /** What a comparison depends on. */
  private record Basis(Set<TopicPartition> offline, Set<Integer> disks) {}

  /**
   * A comparison, worded in the background.
   *
   * @param open how many partitions have segments that are neither saved nor dismissed
   */
  private record Compared(Basis basis, RemoteSurvey survey, int open, List<String> listing) {}

  private final ConsoleContext console;

  private final Operations operations;
  private final BrokerDisks disks;

  private Optional<Basis> basis = Optional.empty();
  private Optional<Compared> compared = Optional.empty();
  private List<String> trouble = List.of();
  private Instant due = Instant.MIN;
  private boolean comparing;
  private Optional<Run<Long>> running = Optional.empty();
  private String lastCopies = "segments";

  SegmentPresenter(ConsoleContext console, Operations operations, BrokerDisks disks) {
    this.console = console;

    this.operations = operations;
    this.disks = disks;
  }

  /**
   * Compares again if something has changed. The advisor learns the result from the journal.
   *
   * @param offloaded whether a disk has lost records only in remote storage
   */
  void see(boolean offloaded) {
    Set<TopicPartition> offline = Set.copyOf(step().map(Step::partitions).orElse(List.of()));
    boolean needed =
        offloaded
            || step().isPresent()
            || compared.filter(comparison -> comparison.open() > 0).isPresent();
    basis =
        needed ? Optional.of(new Basis(offline, Set.copyOf(disks.brokers()))) : Optional.empty();
    boolean changed = !basis.equals(compared.map(Compared::basis)) && trouble.isEmpty();
    if (changed || !console.app().clock().instant().isBefore(due)) {
      compare(/* dismiss= */ false);
    }
  }

  private void compare(boolean dismiss) {
    boolean busy = comparing || running.isPresent() || operations.running(LeaderOperation.class);
    if (basis.isEmpty() || (busy && !dismiss)) {
      return;
    }
    comparing = true;
    due = console.app().clock().instant().plus(REFRESH);
    Basis wanted = basis.get();
    RecoveryContext context = console.context();
    console
        .jobs()
        .start(
            () -> compare(context, wanted, dismiss),
            comparison -> {
              comparing = false;
              compared = Optional.of(comparison);
              trouble = List.of();
              if (comparison.open() == 0) {
                operations.resolved(KEY);
              }
            },
            failure -> {
              comparing = false;
              trouble = List.of(Words.capital(RunText.cause(failure) + "."));
            });
  }

  private Compared compare(RecoveryContext context, Basis wanted, boolean dismiss)
      throws InterruptedException {
    RemoteSurvey survey = survey(context, wanted, CopiedSegments.NONE);
    if (context.readOnly().isEmpty()) {
      survey.record(context.log(), dismiss);
      var unused = console.state().collector().readJournals(failure -> {});
      console.jobs().post(console.state()::evidenceChanged);
    }
    return new Compared(
        wanted,
        survey,
        survey.undismissed(context.log().history().salvage()),
        SegmentText.listing(survey));
  }

  private RemoteSurvey survey(RecoveryContext context, Basis wanted, CopiedSegments copies)
      throws InterruptedException {
    Set<TopicPartition> suspects = new HashSet<>(wanted.offline());
    suspects.addAll(disks.listing().partitions());
    return new RemoteComparison(context, Optional.empty())
        .compare(suspects, /* all= */ false, copies);
  }

  List<StepRow> rows() {
    if (compared.isEmpty() || step().isEmpty()) {
      return List.of();
    }
    Compared comparison = compared.get();
    String cost =
        comparison.survey().missing() == 0
            ? "Kafka may delete them"
            : "up to %s exist only there"
                .formatted(Words.count(comparison.survey().missing(), "record"));
    if (!comparison.survey().unread().isEmpty() || !comparison.survey().uncompared().isEmpty()) {
      cost += "; the list may be incomplete";
    }
    StepRow row =
        StepRow.of(
            KEY,
            StepRow.State.OPEN,
            SegmentText.STEP,
            cost,
            Stream.concat(trouble.stream(), comparison.listing().stream()).toList());
    if (running.isPresent()) {
      return List.of(
          operations
              .stoppable(row, running.get())
              .showing(
                  StepRow.State.RUNNING,
                  Words.size(running.get().progress().orElse(0L)),
                  OptionalDouble.empty(),
                  List.of()));
    }
    return List.of(operations.withFailure(row.reviewedBy(() -> list(comparison))));
  }

  private Optional<Step> step() {
    return console.state().advice().steps().stream()
        .filter(step -> step.action() == Action.COPY_SEGMENTS)
        .findFirst();
  }

  /** Names the segments before it asks for their copies. */
  private void list(Compared comparison) {
    App app = console.app();
    app.open(
        new TextScreen(
            app,
            () -> "Copy these segments from remote storage into a folder",
            width -> TextScreen.wrap(comparison.listing(), width)) {
          @Override
          public List<Binding> bindings() {
            List<Binding> bindings = new ArrayList<>(super.bindings());
            bindings.add(0, dismissal());
            bindings.add(
                0,
                Binding.of(
                    'c',
                    "name the folder",
                    "save the records of the copies",
                    () -> {
                      app.close(this);
                      ask(comparison);
                    }));
            return bindings;
          }
        });
  }

  private Binding dismissal() {
    App app = console.app();
    return Binding.of(
            Key.ctrl('n'),
            "cannot copy",
            "go on without these segments",
            () -> {
              app.close(app.top());
              app.open(
                  new QuestionScreen(app, SegmentText.DISMISS, () -> compare(/* dismiss= */ true)));
            })
        .unless(console.context()::readOnly);
  }

  private void ask(Compared comparison) {
    App app = console.app();
    app.open(
        PromptScreen.forFile(
            app,
            SegmentText.TITLE,
            () -> SegmentText.FOLDER,
            lastCopies,
            List.of(dismissal()),
            copies -> {
              lastCopies = copies.toString();
              Path folder =
                  console
                      .context()
                      .collectFolder()
                      .orElseThrow(() ->
                          new FileException("--salvage-dir is none: use kafka-recovery save."));
              review(comparison.basis(), copies, folder);
              return "";
            }));
  }

  private void review(Basis wanted, Path copies, Path folder) {
    RecoveryContext context = console.context();
    operations.prepare(
        "Reading the copies...",
        stop ->
            () -> {
              RemoteSurvey survey = survey(context, wanted, CopiedSegments.read(copies));
              SegmentOperation operation = new SegmentOperation(context, survey, folder);
              SegmentOperation.Collected preview = operation.dryRun();
              // Saving changes neither the cluster nor the copies, so only a problem needs a
              // review.
              if (preview.complete()
                  && preview.after().refused().isEmpty()
                  && preview.after().open().isEmpty()
                  && context.readOnly().isEmpty()) {
                return () -> apply(operation, folder);
              }
              Review review =
                  SegmentText.review(survey, folder).warning(SegmentText.problems(preview));
              return () ->
                  console
                      .app()
                      .open(operations.consent(review, operation, () -> apply(operation, folder)));
            });
  }

  private void apply(SegmentOperation operation, Path folder) {
    running =
        Optional.of(
            operations.startStep(
                KEY,
                SegmentText.STEP,
                operation,
                done -> List.of(SegmentText.saved(done.offsets(), folder)),
                done ->
                    Stream.of(
                            SegmentText.refused(done.after()),
                            SegmentText.problems(done),
                            SegmentText.listing(done.after()).subList(0, 1))
                        .flatMap(List::stream)
                        .toList(),
                () -> {
                  running = Optional.empty();
                  due = Instant.MIN;
                  compare(/* dismiss= */ false);
                }));
  }
}
