package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.Words;
import java.io.File;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The console's connection to a cluster, and what its screens share. */
final class Session {

  private final App app;
  private final ConsoleProgram.Setup setup;
  private final Executor background;
  private final Incident incident = new Incident();
  private final Changes changes;
  private final FilePrompts files;
  private final Repairs repairs;
  private final CollectStep collect;
  private final RestoreStep restore;
  private final ProgressMonitor progress;

  private Optional<String> trouble = Optional.empty();
  private Optional<Screen> leaving = Optional.empty();

  /**
   * @param background runs what waits for a cluster
   */
  Session(App app, ConsoleProgram.Setup setup, Executor background) {
    this.app = app;
    this.setup = setup;
    this.background = background;
    changes = new Changes(app, this, setup, background);
    repairs = new Repairs(app, this, setup.disks(), background);
    collect = new CollectStep(app, this, setup.disks(), background);
    restore = new RestoreStep(app, this, background);
    files = new FilePrompts(app, incident, setup.settings().snapshotFolder());
    progress = new ProgressMonitor(app, incident, setup.progress(), background);
    setup.lostBrokers().forEach(incident::toggleLost);
  }

  Incident incident() {
    return incident;
  }

  Changes changes() {
    return changes;
  }

  ProgressMonitor progress() {
    return progress;
  }

  Repairs repairs() {
    return repairs;
  }

  /** The steps that follow the elections. */
  List<StepRow> steps() {
    return Stream.of(
            collect.rows(),
            repairs.rows().stream().filter(row -> !row.key().equals(RestoreStep.KEY)).toList(),
            restore.rows())
        .flatMap(List::stream)
        .toList();
  }

  CollectStep collect() {
    return collect;
  }

  Stream<SalvageRun> salvageRuns() {
    return Stream.of(collect.run(), restore.run());
  }

  FilePrompts files() {
    return files;
  }

  /** Takes in a look at the cluster, and tells of the first leader that came back with a loss. */
  void see(Watcher.Look look) {
    List<ElectionResult> returned = incident.see(look.snapshot(), look.led());
    List<String> surprises =
        returned.stream()
            .filter(result -> !result.code().outcome().success())
            .map(result -> result.id() + ": " + ResultText.clause(result))
            .toList();
    surprises.forEach(
        sentence -> incident.event(Words.moment(look.snapshot().takenAt()) + "  " + sentence));
    surprises.stream().findFirst().ifPresent(app::say);
    changes.see(look.snapshot(), returned);
    progress.see(look.snapshot());
    if (setup.cluster().isPresent()) {
      collect.see(look.snapshot());
      restore.see();
    }
  }

  String address() {
    return setup.address();
  }

  String clusterName() {
    return setup.name().isEmpty()
        ? profile().map(ConsoleSettings.Profile::name).orElse("")
        : setup.name();
  }

  Optional<String> readOnly() {
    return setup.readOnly().or(() -> profile().flatMap(ConsoleSettings.Profile::readOnly));
  }

  private Optional<ConsoleSettings.Profile> profile() {
    return incident.snapshot().map(ClusterSnapshot::clusterId).map(setup.settings().profiles());
  }

  /** What keeps the cluster from being seen; empty if it is seen. */
  Optional<String> trouble() {
    return trouble;
  }

  void trouble(Optional<String> sentence) {
    if (trouble.isPresent() && sentence.isEmpty()) {
      app.say("");
    }
    if (trouble.isEmpty()) {
      sentence.ifPresent(app::say);
    }
    trouble = sentence;
  }

  /** Whether what is shown is true now. */
  boolean live(Instant now, Duration old) {
    return setup.cluster().isPresent()
        && trouble.isEmpty()
        && incident
            .snapshot()
            .filter(seen -> Duration.between(seen.takenAt(), now).compareTo(old) <= 0)
            .isPresent();
  }

  /** For the title: whether what is shown is true now, and all there is. */
  String state(Instant now, Duration old) {
    boolean saved = setup.cluster().isEmpty();
    String mode = !saved && readOnly().isPresent() ? "read-only  " : "";
    if (incident.snapshot().isEmpty()) {
      return mode + "connecting";
    }
    ClusterSnapshot seen = incident.snapshot().get();
    String unseen = GapText.unseenPartitions(seen);
    if (live(now, old)) {
      return mode
          + (unseen.isEmpty() ? "● live  %sZ".formatted(Words.time(now, now)) : "▲ " + unseen);
    }
    String when =
        saved
            ? "saved " + Words.moment(seen.takenAt())
            : "▲ seen %s ago".formatted(Words.duration(Duration.between(seen.takenAt(), now)));
    return mode + when + (unseen.isEmpty() ? "" : ", " + unseen);
  }

  void reviewInstead(Screen before, Collection<TopicPartition> partitions) {
    app.close(before);
    changes.reviewElections(partitions);
  }

  /** Why no disks can be added; empty if they can. */
  Optional<String> noDisks() {
    return setup.cluster().isPresent()
        ? Optional.empty()
        : Optional.of("Disks cannot be added to a saved snapshot.");
  }

  /** Reads log directories of stopped brokers from now on. They are separated by commas. */
  void addDisks(String typed) {
    String clusterId = incident.snapshot().orElseThrow().clusterId();
    background.execute(
        () -> {
          boolean one = new File(Words.withHome(typed)).exists();
          List<String> added = new ArrayList<>();
          List<String> problems = new ArrayList<>();
          for (String directory : one ? List.of(typed) : List.of(typed.split(" *, *", -1))) {
            try {
              added.add(
                  "%s (broker %d)"
                      .formatted(
                          directory, setup.disks().add(Words.withHome(directory), clusterId)));
            } catch (ClusterException | InvalidPathException | UncheckedIOException e) {
              problems.add(e.getMessage() + ".");
            }
          }
          String counted =
              "Now counted: %s."
                  .formatted(added.isEmpty() ? "no new directory" : String.join(", ", added));
          app.post(
              () -> {
                if (problems.isEmpty()) {
                  app.say(counted);
                } else {
                  app.open(
                      TextScreen.of(
                          app,
                          "Log directories not added",
                          Stream.concat(problems.stream(), Stream.of("", counted)).toList()));
                }
              });
        });
  }

  /** What can still be elected. */
  List<TopicPartition> electable() {
    return incident.decisions().stream()
        .filter(one -> incident.leader(one).isPresent())
        .map(Decision::id)
        .toList();
  }

  /** Leaves, after a question if something would be lost by it. */
  void quit() {
    leave(0);
  }

  /** Leaves as after Ctrl-C. */
  void interrupt() {
    leave(130);
  }

  private void leave(int status) {
    Optional<String> question =
        changes.electing()
            ? Optional.of(
                "Elections are running. If you quit, no new ones start, and those"
                    + " already sent are verified first. Quit?")
            : changes.running()
                ? Optional.of(
                    repairs.running()
                        ? "A repair is running. If you quit, nothing new is sent. Kafka continues the copies under way. The remaining moves and temporary settings wait until you come back. Quit?"
                        : "Records are being saved or restored. If you quit, that stops, and you can continue later. Quit?")
                : incident.hasUnsavedChoices()
                    ? Optional.of("Quit without saving your overrides and notes?")
                    : Optional.empty();
    // Who presses Ctrl-C again at the question means it.
    if (question.isEmpty() || leaving.filter(app::isOpen).isPresent()) {
      app.end(status);
    } else {
      leaving = Optional.of(new QuestionScreen(app, question.get(), () -> app.end(status)));
      leaving.ifPresent(app::open);
    }
  }
}
