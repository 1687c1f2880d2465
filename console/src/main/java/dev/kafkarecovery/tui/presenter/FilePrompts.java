package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.PlanFile;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.store.TextFile;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.PlanFileText;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.reviews.ProposalText;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.PromptScreen;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Exports and imports plans, and saves snapshots. */
public final class FilePrompts {
  private static final String PLAN = "plan.json";

  private final ConsoleContext console;
  private final App app;
  private final ConsoleState state;
  private final Path snapshotFolder;
  private boolean withReview;
  private int scope;

  public FilePrompts(ConsoleContext console, Path snapshotFolder) {
    this.console = console;
    app = console.app();
    state = console.state();
    this.snapshotFolder = snapshotFolder;
  }

  /** A plan that can be written, and which elections it has. */
  private record Offer(PlanFileText.Scope scope, RecoveryPlan plan) {}

  /**
   * Offers a plan without the elections that have a better alternative, unless the operator
   * selected them or chose their leader. A key changes that to the selected ones, or all.
   */
  public void exportPlan(Collection<TopicPartition> selected) {
    Set<TopicPartition> wanted = new HashSet<>(selected);
    List<TopicPartition> advised = new ArrayList<>();
    for (Decision decision : state.decisions()) {
      if (OfflineCase.of(decision).allowsElection()
          || wanted.contains(decision.id())
          || state.override(decision).isPresent()) {
        advised.add(decision.id());
      }
    }
    RecoveryPlan all = state.plan(state.decisions().stream().map(Decision::id).toList());
    RecoveryPlan first = state.plan(advised);
    RecoveryPlan part = state.plan(selected);
    List<Offer> offers = new ArrayList<>();
    if (first.elections().size() < all.elections().size()) {
      offers.add(new Offer(PlanFileText.Scope.ADVISED, first));
    }
    offers.add(new Offer(PlanFileText.Scope.ALL, all));
    if (!part.elections().isEmpty()) {
      offers.add(1, new Offer(PlanFileText.Scope.SELECTED, part));
    }
    export(offers, all.elections().size());
  }

  void export(RecoveryPlan plan) {
    export(List.of(new Offer(PlanFileText.Scope.REVIEWED, plan)), plan.elections().size());
  }

  private void export(List<Offer> offers, int electable) {
    if (electable == 0) {
      app.say("No replica can be elected, so there is no plan.");
      return;
    }
    scope = 0;
    List<Decision> decisions = List.copyOf(state.decisions());
    Instant seenAt = state.snapshot().orElseThrow().takenAt();

    List<Binding> options =
        new ArrayList<>(
            List.of(
                Binding.of(
                    Key.ctrl('r'),
                    "Markdown review",
                    "write the review beside the plan, or do not",
                    () -> withReview = !withReview)));
    if (offers.size() > 1) {
      options.add(
          Binding.of(
              Key.ctrl('o'),
              "which elections",
              "write the advised elections, only the selected ones, or all",
              () -> scope = (scope + 1) % offers.size()));
    }
    app.open(
        PromptScreen.forFile(
            app,
            "Write a plan",
            () ->
                PlanFileText.offer(
                    offers.get(scope).scope(),
                    offers.get(scope).plan().elections(),
                    electable,
                    decisions.size(),
                    withReview),
            PLAN,
            options,
            file -> {
              RecoveryPlan plan = offers.get(scope).plan();
              if (plan.elections().isEmpty()) {
                throw new FileException(PlanFileText.NONE_ADVISED);
              }
              Path review =
                  file.resolveSibling(
                      String.valueOf(file.getFileName()).replaceFirst("\\.json$", "") + ".md");
              if (withReview) {
                TextFile.checkWritable(review, /* overwrite= */ false);
              }
              PlanFile.write(file, plan.explained(decisions, seenAt), /* overwrite= */ false);
              if (withReview) {
                writeReview(plan, file, review);
              }
              var unused = state.choices().agree(plan, LeaderChoice.Source.PLAN);
              return written(file);
            }));
  }

  private void writeReview(RecoveryPlan plan, Path planFile, Path file) {
    Draft draft = Draft.elections(console, plan);
    Advice advice = state.advice();
    String cluster = console.connection().name();
    console
        .jobs()
        .start(
            () -> {
              TextFile.write(
                  file,
                  new ProposalText(draft.withClients(), advice).markdown(cluster),
                  /* overwrite= */ false);
              return "%s and %s".formatted(written(planFile), file.getFileName());
            },
            app::say);
  }

  private static String written(Path file) {
    return "Written: " + file.toAbsolutePath();
  }

  void export(MoveRepair move) {
    askFile(
        "Write a plan for kafka-reassign-partitions.sh",
        PromptScreen.NEW_FILE,
        "reassignment.json",
        file -> {
          move.export(file);
          return written(file);
        });
  }

  public void saveSnapshot() {
    askFile(
        "Save a snapshot",
        PromptScreen.NEW_FILE,
        snapshotFolder.resolve("snapshot.json").toString(),
        file -> {
          SnapshotFile.write(
              file,
              new SnapshotFile.Saved(
                  state.snapshot().orElseThrow(), state.recovery(), state.advice().unsaved()),
              state.advice().nodes(),
              /* overwrite= */ false);
          return written(file);
        });
  }

  public void importPlan(Consumer<List<TopicPartition>> select) {
    askFile(
        "Import leaders and notes from a plan",
        "File name.",
        PLAN,
        file -> importPlan(file, select));
  }

  private String importPlan(Path file, Consumer<List<TopicPartition>> select) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new FileException(file + " is not a regular file.");
    }
    RecoveryPlan plan = PlanFile.read(file);
    String here = state.snapshot().orElseThrow().clusterId();
    if (plan.clusterId().filter(id -> !id.equals(here)).isPresent()) {
      throw new FileException("The plan is for another cluster.");
    }
    plan.declaredLost().stream()
        .filter(broker -> !state.lostBrokers().contains(broker))
        .forEach(state.choices()::toggleLost);
    console.connection().live().ifPresent(context -> context.log().lastSeen().learn(plan));
    List<TopicPartition> overruled = state.choices().overruledBy(plan);
    List<TopicPartition> taken = state.choices().agree(plan, LeaderChoice.Source.PLAN);
    select.accept(taken);
    List<Notice> stale = new ArrayList<>(PlanFileText.overruled(overruled).stream().toList());
    List<ElectionResult> changed = new ArrayList<>();
    List<PlannedElection> betterKnown = new ArrayList<>();
    for (ElectionResult result : Draft.elections(console, plan).proposal().unsent()) {
      if (result.seen().isEmpty()) {
        continue;
      }
      if (result.code() == ResultCode.LOSS_GREW
          && result.newlyUnread().stream().anyMatch(replica -> !replica.online())) {
        betterKnown.add(result.election());
      } else {
        changed.add(result);
      }
    }
    stale.addAll(ResultText.causes(changed, "no longer as planned"));
    PlanFileText.betterKnown(betterKnown).ifPresent(stale::add);
    for (Notice notice : stale) {
      console.event(
          "%s. Partitions: %s."
              .formatted(notice.headline(), Words.partitions(notice.partitions())));
    }
    return PlanFileText.imported(taken.size(), plan, file, stale);
  }

  private void askFile(String title, String hint, String start, Function<Path, String> action) {
    app.open(PromptScreen.forFile(app, title, () -> hint, start, List.of(), action));
  }
}
