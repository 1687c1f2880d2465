package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Dependents;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.EmptyReplicas;
import dev.kafkarecovery.execute.ExecutionSettings;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.FileJournal;
import dev.kafkarecovery.files.PlanFile;
import dev.kafkarecovery.files.SnapshotFile;
import dev.kafkarecovery.files.TextFile;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.PostMortem;
import dev.kafkarecovery.text.Words;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What screens do with the cluster and with files. */
final class Session {
  /** So many partitions are named in a line of the report on the screen. */
  private static final int NAMED = 5;

  private static final String NEW_FILE = "The name of the file. Nothing is overwritten.";
  private static final Duration DEPENDENTS_LIMIT = Duration.ofSeconds(10);

  private final App app;
  private final ConsoleProgram.Setup setup;
  private final Executor background;
  private final Incident incident = new Incident();
  private final List<ElectionRun> runs = new CopyOnWriteArrayList<>();

  /** The screens of those runs whose end was not taken in yet. */
  private final Map<ElectionRun, Screen> going = new HashMap<>();

  private final Instant begun;
  private int salvageFolder = 1;
  private List<String> report = List.of();

  /** Groups of partitions that get new replicas at the moment. */
  private final AtomicInteger making = new AtomicInteger();

  /** Tell the incident what became of others. */
  private final Queue<Runnable> made = new ConcurrentLinkedQueue<>();

  /** Why partitions did not get new replicas, as sentences. */
  private final List<String> notMade = new CopyOnWriteArrayList<>();

  private volatile boolean stopped;

  /** All that were written to since the console was opened, the oldest first. */
  private final List<Path> journals = new CopyOnWriteArrayList<>();

  private Optional<String> trouble = Optional.empty();
  private Optional<Screen> leaving = Optional.empty();

  /**
   * @param background runs what waits for a cluster
   */
  Session(App app, ConsoleProgram.Setup setup, Executor background) {
    this.app = app;
    this.setup = setup;
    this.background = background;
    begun = app.clock().instant();
    setup.lostBrokers().forEach(incident::toggleLost);
  }

  Incident incident() {
    return incident;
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

  void review(Collection<TopicPartition> partitions) {
    RecoveryPlan plan = incident.plan(partitions, app.clock().instant());
    if (!plan.elections().isEmpty()) {
      app.open(new ReviewScreen(app, this, plan));
    }
  }

  void reviewInstead(Screen before, Collection<TopicPartition> partitions) {
    app.close(before);
    review(partitions);
  }

  /** Asks who depends on partitions; tells it on the thread of the screens. */
  void dependents(List<PartitionState> partitions, Consumer<Dependents> found) {
    if (setup.cluster().isEmpty() || partitions.isEmpty()) {
      found.accept(Dependents.NONE);
      return;
    }
    background.execute(
        () -> {
          try {
            Dependents all = setup.cluster().get().dependents(partitions, DEPENDENTS_LIMIT);
            app.post(() -> found.accept(all));
          } catch (ClusterException e) {
            app.post(() -> found.accept(new Dependents(Map.of(), Map.of(), /* complete= */ false)));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** Where records are saved before elections remove them; empty for nowhere. */
  Optional<Path> salvage() {
    return incident.snapshot().map(ClusterSnapshot::clusterId).flatMap(setup.salvage());
  }

  /**
   * Runs go on in the same folder there, so that what was saved need not be saved again. A new one
   * begins while another run writes, and after an election: logs may hold something else then.
   */
  private Optional<Path> salvage(RecoveryPlan plan) {
    Set<TopicPartition> ids =
        plan.elections().stream().map(PlannedElection::id).collect(Collectors.toSet());
    boolean taken =
        runs.stream().anyMatch(ElectionRun::running)
            || runs.stream()
                .flatMap(run -> run.report().stream())
                .flatMap(report -> report.results().stream())
                .anyMatch(result -> result.code().sent() && ids.contains(result.id()));
    salvageFolder = taken ? runs.size() + 1 : salvageFolder;
    return salvage().map(folder -> folder.resolve("%s-%d".formatted(time(), salvageFolder)));
  }

  /** When the console was opened, for names of files: {@code 20261130T040431Z}. */
  private String time() {
    return begun.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
  }

  void elect(RecoveryPlan plan) {
    Cluster cluster = setup.cluster().orElseThrow();
    ElectionRun run =
        new ElectionRun(
            cluster,
            app.clock(),
            plan,
            incident.snapshot(),
            this::openJournal,
            salvage(plan),
            setup.settings().electWithoutSalvage(),
            () -> app.post(this::takeResults));
    Screen screen = new ElectionScreen(app, this, run);
    runs.add(run);
    going.put(run, screen);
    incident.electing(plan);
    background.execute(run);
    app.open(screen);
  }

  private List<String> notes() {
    List<String> notes = new ArrayList<>();
    Set<Integer> lost = incident.lostBrokers();
    if (!lost.isEmpty()) {
      notes.add(
          "%s declared lost: replace it, or move its replicas. For the next console: --lost-brokers %s"
              .formatted(
                  DecisionText.capital(Words.brokers(lost)) + (lost.size() == 1 ? " was" : " were"),
                  lost.stream().map(String::valueOf).collect(Collectors.joining(","))));
    }
    runs.forEach(run -> notes.addAll(run.notes()));
    notes.addAll(notMade);
    journals.forEach(file -> notes.add("Every request is in the journal: " + Words.path(file)));
    return notes;
  }

  private FileJournal openJournal() {
    FileJournal journal = setup.journals().get();
    journals.add(journal.file());
    return journal;
  }

  /** Why no disks can be added; empty if they can. */
  Optional<String> noDisks() {
    return setup.cluster().isPresent()
        ? Optional.empty()
        : Optional.of("A saved snapshot stays as it is: no disk is read.");
  }

  /** Reads a log directory of a stopped broker from now on. */
  void addDisk(String directory) {
    String clusterId = incident.snapshot().orElseThrow().clusterId();
    background.execute(
        () -> {
          String said;
          try {
            int broker = setup.disks().add(Words.withHome(directory), clusterId);
            said = "What the disk of broker %d holds is counted from now on.".formatted(broker);
          } catch (ClusterException | InvalidPathException | UncheckedIOException e) {
            said = DecisionText.capital(String.valueOf(e.getMessage())) + ".";
          }
          String sentence = said;
          app.post(() -> app.say(sentence));
        });
  }

  /** What can still be elected. */
  List<TopicPartition> electable() {
    return incident.decisions().stream()
        .filter(one -> incident.leader(one).isPresent())
        .map(Decision::id)
        .toList();
  }

  /** Whether anything was elected or made anew, so that there is a report. */
  boolean changed() {
    return !runs.isEmpty() || !journals.isEmpty() || !notMade.isEmpty();
  }

  /** Asks whether partitions shall get new, empty replicas, and gives them some. */
  void beginAnew(List<PartitionState> lost) {
    String wanted = "empty " + lost.size();
    String partitions = Words.count(lost.size(), "partition");
    PromptScreen question =
        new PromptScreen(
            app,
            "Create empty replicas of %s?".formatted(partitions),
            "Type  %s  to do it. All replicas are lost, and all records with them. New ones on live"
                    .formatted(wanted)
                + " brokers are empty. A lost broker that comes back after all may delete what it"
                + " has.",
            "",
            text -> {
              if (!text.equals(wanted)) {
                return Optional.of("Type  %s , or esc to cancel.".formatted(wanted));
              }
              incident.beginAnew(lost.stream().map(PartitionState::id).toList());
              app.say("Making new replicas of %s ...".formatted(partitions));
              ClusterSnapshot seen = incident.snapshot().orElseThrow();
              making.incrementAndGet();
              background.execute(
                  () -> makeEmptyReplicas(seen.clusterId(), EmptyReplicas.choose(seen, lost)));
              return Optional.empty();
            });
    app.open(question.guard());
  }

  private void makeEmptyReplicas(String clusterId, Map<TopicPartition, List<Integer>> brokers) {
    Cluster cluster = setup.cluster().orElseThrow();
    Set<TopicPartition> failed = new TreeSet<>(brokers.keySet());
    String said;
    try (FileJournal journal = openJournal()) {
      Map<TopicPartition, String> left =
          new EmptyReplicas(cluster, journal, ExecutionSettings.DEFAULT)
              .create(clusterId, brokers, () -> stopped);
      failed.retainAll(left.keySet());
      said =
          left.isEmpty()
              ? "%s: new, empty replicas serve.".formatted(Words.count(brokers.size(), "partition"))
              : "Without new replicas: %s."
                  .formatted(
                      Words.few(
                          left.entrySet().stream()
                              .map(one -> "%s (%s)".formatted(one.getKey(), one.getValue()))
                              .toList()));
    } catch (FileException e) {
      said = "Nothing was sent: " + e.getMessage();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      said = "Making new replicas was broken off. Look at these partitions again.";
    } catch (RuntimeException e) {
      said = "Making new replicas ended by a fault of this tool: " + e;
    }
    String sentence = said;
    if (!failed.isEmpty()) {
      notMade.add(sentence);
    }
    made.add(
        () -> {
          incident.event(Words.moment(app.clock().instant()) + "  " + sentence);
          incident.notBegunAnew(failed);
          brokers.forEach(
              (id, replicas) -> {
                if (!failed.contains(id)) {
                  incident.begunAnew(id, replicas.get(0));
                }
              });
        });
    making.decrementAndGet();
    app.post(
        () -> {
          List<String> lines = new ArrayList<>(List.of(sentence, ""));
          lines.addAll(report());
          app.open(TextScreen.of(app, "New replicas", lines));
        });
  }

  /** Called by the thread of the screens, and once that has ended by whoever writes the report. */
  private void takeResults() {
    for (Runnable next = made.poll(); next != null; next = made.poll()) {
      next.run();
    }
    for (ElectionRun run : runs) {
      boolean ended = !run.running();
      for (var next = run.nextResult(); next.isPresent(); next = run.nextResult()) {
        incident.result(next.get());
      }
      Optional<Screen> screen =
          ended ? Optional.ofNullable(going.remove(run)) : Optional.<Screen>empty();
      if (screen.isPresent()) {
        incident.ended(run.unsettled());
        report = writeReport();
        if (!app.isOpen(screen.get())) {
          app.say("The elections are over: l shows the report.");
        }
      }
    }
  }

  /** The report of all that was done, as when the last of it ended; empty if nothing was. */
  List<String> lastReport() {
    return report;
  }

  /** The same as of now. */
  List<String> report() {
    takeResults();
    report = writeReport();
    return report;
  }

  /** Writes the whole report beside the first journal, and gives what of it fits a screen. */
  private List<String> writeReport() {
    PostMortem all =
        new PostMortem(
            clusterName(),
            begun,
            app.clock().instant(),
            runs.stream().flatMap(run -> run.report().stream()).toList(),
            incident.ledAgain().stream().flatMap(led -> led.notElected().stream()).toList(),
            incident.begunAnew(),
            incident.decisions(),
            notes());
    List<String> lines = new ArrayList<>(all.lines(NAMED));
    journals.stream()
        .findFirst()
        .ifPresent(
            journal -> {
              Path file = journal.resolveSibling("report-%s.md".formatted(time()));
              try {
                TextFile.write(file, all.markdown(), /* overwrite= */ true);
                lines.add(3, "Full report: " + Words.path(file));
              } catch (FileException e) {
                lines.add(3, "The report could not be written: " + e.getMessage());
              }
            });
    return lines;
  }

  /** Nothing new is sent from now on; elections that were sent are still verified. */
  void stop() {
    stopped = true;
    runs.forEach(ElectionRun::stop);
  }

  /** Whether anything is under way that changes the cluster. */
  boolean electing() {
    return runs.stream().anyMatch(ElectionRun::running) || making.get() > 0;
  }

  void exportPlan(Collection<TopicPartition> partitions) {
    export(incident.plan(partitions, app.clock().instant()));
  }

  void export(RecoveryPlan plan) {
    if (plan.elections().isEmpty()) {
      app.say("Nobody can be elected here, so there is no plan.");
      return;
    }
    askFile(
        "Write a plan of " + Words.count(plan.elections().size(), "partition"),
        NEW_FILE,
        "plan.json",
        file -> {
          PlanFile.write(file, plan, /* overwrite= */ false);
          incident.saved(plan);
          return "Written: " + file.toAbsolutePath();
        });
  }

  void saveSnapshot() {
    askFile(
        "Save what is seen",
        NEW_FILE,
        setup.settings().snapshotFolder().resolve("snapshot.json").toString(),
        file -> {
          SnapshotFile.write(file, incident.snapshot().orElseThrow(), /* overwrite= */ false);
          return "Written: " + file.toAbsolutePath();
        });
  }

  void importPlan(PartitionTable table) {
    askFile(
        "Take leaders and notes from a plan",
        "The name of the file.",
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
          List<TopicPartition> taken = new ArrayList<>();
          for (PlannedElection election : plan.elections()) {
            Optional<Decision> decision = incident.decision(election.id());
            if (decision.isPresent()) {
              incident.choose(election.id(), election.leader());
              incident.note(election.id(), election.note());
              taken.add(election.id());
            }
          }
          table.select(taken);
          incident.saved(plan);
          return "Took %d of %s from %s."
              .formatted(taken.size(), Words.count(plan.elections().size(), "election"), file);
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

  /** Leaves, after a question if something would be lost by it. */
  void quit() {
    leave(0);
  }

  /** True if anything that was done from here did not end well. */
  boolean failed() {
    Map<TopicPartition, ElectionResult> last = new HashMap<>();
    for (ElectionRun run : runs) {
      Optional<RecoveryReport> ended = run.report();
      if (ended.isEmpty() || !ended.get().orders().isEmpty()) {
        return true;
      }
      ended.get().results().forEach(result -> last.put(result.id(), result));
    }
    return !notMade.isEmpty()
        || last.values().stream().anyMatch(one -> !one.code().outcome().success());
  }

  /** Leaves as after Ctrl-C. */
  void interrupt() {
    leave(130);
  }

  private void leave(int status) {
    Optional<String> question =
        electing()
            ? Optional.of(
                "Elections are running. No new one starts if you leave; those that were sent are"
                    + " verified first. Leave?")
            : incident.hasUnsavedChoices()
                ? Optional.of("Your leaders and notes are in no file. Leave?")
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
