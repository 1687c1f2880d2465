package dev.kafkarecovery.presenter;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.PlanFile;
import dev.kafkarecovery.files.SnapshotFile;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.PromptScreen;
import dev.kafkarecovery.workflow.repair.MoveWorkflow;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Exports and imports plans, and saves snapshots. */
public final class FilePrompts {
  private static final String NEW_FILE = "File name. Nothing is overwritten.";

  private final App app;
  private final Incident incident;
  private final Connection connection;
  private final Path snapshotFolder;

  public FilePrompts(Desk desk, Path snapshotFolder) {
    app = desk.app();
    incident = desk.incident();
    connection = desk.connection();
    this.snapshotFolder = snapshotFolder;
  }

  public void exportPlan(Collection<TopicPartition> partitions) {
    export(incident.plan(partitions));
  }

  void export(RecoveryPlan plan) {
    if (plan.elections().isEmpty()) {
      app.say("No replica can be elected here, so there is no plan.");
      return;
    }
    RecoveryPlan seen = plan.withLogsOf(incident.snapshot().orElseThrow());
    askFile(
        "Write a plan of " + Words.count(plan.elections().size(), "partition"),
        NEW_FILE,
        "plan.json",
        file -> {
          PlanFile.write(file, seen, /* overwrite= */ false);
          var unused = incident.choices().agree(plan, LeaderChoice.Source.PLAN);
          return "Written: " + file.toAbsolutePath();
        });
  }

  void export(MoveWorkflow move) {
    askFile(
        "Write a plan for kafka-reassign-partitions.sh",
        NEW_FILE,
        "reassignment.json",
        file -> {
          move.export(file);
          return "Written: " + file.toAbsolutePath();
        });
  }

  public void saveSnapshot() {
    askFile(
        "Save a snapshot",
        NEW_FILE,
        snapshotFolder.resolve("snapshot.json").toString(),
        file -> {
          SnapshotFile.write(file, incident.snapshot().orElseThrow(), /* overwrite= */ false);
          return "Written: " + file.toAbsolutePath();
        });
  }

  public void importPlan(Consumer<List<TopicPartition>> select) {
    askFile(
        "Import leaders and notes from a plan",
        "File name.",
        "plan.json",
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
          connection.live().ifPresent(context -> context.log().witness().learn(plan));
          List<TopicPartition> taken = incident.choices().agree(plan, LeaderChoice.Source.PLAN);
          select.accept(taken);
          return "Imported %d of %s from %s."
                  .formatted(taken.size(), Words.count(plan.elections().size(), "election"), file)
              + (plan.declaredLost().isEmpty()
                  ? ""
                  : " Declared lost: %s.".formatted(Words.brokers(plan.declaredLost())));
        });
  }

  /**
   * Asks for the name of a file.
   *
   * @param action does something with it, and gives what there is to say then
   */
  private void askFile(String title, String hint, String start, Function<Path, String> action) {
    app.open(
        new PromptScreen(
            app,
            title,
            hint,
            start,
            text -> {
              try {
                app.say(action.apply(Path.of(Words.withHome(text))));
                return Optional.empty();
              } catch (FileException | InvalidPathException e) {
                return Optional.of(String.valueOf(e.getMessage()));
              }
            }));
  }
}
