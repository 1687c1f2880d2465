package dev.kafkarecovery.presenter;

import dev.kafkarecovery.check.replicas.MoveWorkflow;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.PlanFile;
import dev.kafkarecovery.files.SnapshotFile;
import dev.kafkarecovery.files.TextFile;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.PlanFileText;
import dev.kafkarecovery.text.ProposalText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.Binding;
import dev.kafkarecovery.ui.PromptScreen;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Exports and imports plans, and saves snapshots. */
public final class FilePrompts {
  private static final String PLAN = "plan.json";

  private final Desk desk;
  private final App app;
  private final Incident incident;
  private final Path snapshotFolder;
  private boolean withReview;
  private boolean onlySelected;

  public FilePrompts(Desk desk, Path snapshotFolder) {
    this.desk = desk;
    app = desk.app();
    incident = desk.incident();
    this.snapshotFolder = snapshotFolder;
  }

  /** Offers the plan for all offline partitions, or at a key for the selected ones. */
  public void exportPlan(Collection<TopicPartition> selected) {
    export(
        incident.plan(incident.decisions().stream().map(Decision::id).toList()),
        Optional.of(incident.plan(selected)).filter(plan -> !plan.elections().isEmpty()));
  }

  void export(RecoveryPlan plan) {
    export(plan, Optional.empty());
  }

  private void export(RecoveryPlan whole, Optional<RecoveryPlan> part) {
    if (whole.elections().isEmpty()) {
      app.say("No replica can be elected, so there is no plan.");
      return;
    }
    onlySelected = false;
    List<Decision> decisions = List.copyOf(incident.decisions());
    Instant seenAt = incident.snapshot().orElseThrow().takenAt();
    Supplier<RecoveryPlan> chosen = () -> part.filter(any -> onlySelected).orElse(whole);
    List<Binding> options =
        new ArrayList<>(
            List.of(
                Binding.of(
                    Key.ctrl('r'),
                    "Markdown review",
                    "write the review beside the plan, or do not",
                    () -> withReview = !withReview)));
    part.ifPresent(
        any ->
            options.add(
                Binding.of(
                    Key.ctrl('o'),
                    "all or selected",
                    "write only the selected partitions, or all",
                    () -> onlySelected = !onlySelected)));
    app.open(
        PromptScreen.forFile(
            app,
            "Write a plan",
            () -> PlanFileText.offer(chosen.get().elections().size(), decisions.size(), withReview),
            PLAN,
            options,
            file -> {
              RecoveryPlan plan = chosen.get();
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
              var unused = incident.choices().agree(plan, LeaderChoice.Source.PLAN);
              return written(file);
            }));
  }

  private void writeReview(RecoveryPlan plan, Path planFile, Path file) {
    Draft draft = Draft.elections(desk, plan);
    Map<Integer, BrokerRecovery> recovery = incident.recovery();
    String cluster = desk.connection().name();
    desk.jobs()
        .start(
            () -> {
              TextFile.write(
                  file,
                  new ProposalText(draft.withClients(), recovery).markdown(cluster),
                  /* overwrite= */ false);
              return "%s and %s".formatted(written(planFile), file.getFileName());
            },
            app::say);
  }

  private static String written(Path file) {
    return "Written: " + file.toAbsolutePath();
  }

  void export(MoveWorkflow move) {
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
          SnapshotFile.write(file, incident.snapshot().orElseThrow(), /* overwrite= */ false);
          return written(file);
        });
  }

  public void importPlan(Consumer<List<TopicPartition>> select) {
    askFile(
        "Import leaders and notes from a plan",
        "File name.",
        PLAN,
        file -> {
          if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new FileException(file + " is not a regular file.");
          }
          RecoveryPlan plan = PlanFile.read(file);
          String here = incident.snapshot().orElseThrow().clusterId();
          if (plan.clusterId().filter(id -> !id.equals(here)).isPresent()) {
            throw new FileException("The plan is for another cluster.");
          }
          plan.declaredLost().stream()
              .filter(broker -> !incident.lostBrokers().contains(broker))
              .forEach(incident.choices()::toggleLost);
          desk.connection().live().ifPresent(context -> context.log().witness().learn(plan));
          List<TopicPartition> overruled = incident.choices().overruledBy(plan);
          List<TopicPartition> taken = incident.choices().agree(plan, LeaderChoice.Source.PLAN);
          select.accept(taken);
          List<Notice> stale = new ArrayList<>(PlanFileText.overruled(overruled).stream().toList());
          Map<Boolean, List<ElectionResult>> byUnread =
              Draft.elections(desk, plan).proposal().unsent().stream()
                  .filter(one -> one.seen().isPresent())
                  .collect(
                      Collectors.partitioningBy(
                          one ->
                              one.code() == ResultCode.LOSS_GREW
                                  && one.newlyUnread().stream()
                                      .anyMatch(replica -> !replica.online())));
          stale.addAll(
              ResultText.causes(byUnread.getOrDefault(false, List.of()), "no longer as planned"));
          PlanFileText.betterKnown(
                  byUnread.getOrDefault(true, List.of()).stream()
                      .map(ElectionResult::election)
                      .toList())
              .ifPresent(stale::add);
          stale.forEach(
              notice ->
                  desk.event(
                      "%s. Partitions: %s."
                          .formatted(notice.headline(), Words.partitions(notice.partitions()))));
          return PlanFileText.imported(taken.size(), plan, file, stale);
        });
  }

  private void askFile(String title, String hint, String start, Function<Path, String> action) {
    app.open(PromptScreen.forFile(app, title, () -> hint, start, List.of(), action));
  }
}
