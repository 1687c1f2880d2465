package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.OrderRestoreOperation;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.ConnectionText;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.partitions.StatusText;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.tui.presenter.CheckPresenter;
import dev.kafkarecovery.tui.presenter.Connection;
import dev.kafkarecovery.tui.presenter.ConsoleContext;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.presenter.DifferencesPresenter;
import dev.kafkarecovery.tui.presenter.DiskPrompt;
import dev.kafkarecovery.tui.presenter.ElectionPresenter;
import dev.kafkarecovery.tui.presenter.FilePrompts;
import dev.kafkarecovery.tui.presenter.Operations;
import dev.kafkarecovery.tui.presenter.OrderPresenter;
import dev.kafkarecovery.tui.presenter.RepairPresenter;
import dev.kafkarecovery.tui.presenter.ReportKeeper;
import dev.kafkarecovery.tui.presenter.RestorePresenter;
import dev.kafkarecovery.tui.presenter.ResumePresenter;
import dev.kafkarecovery.tui.presenter.SavePresenter;
import dev.kafkarecovery.tui.presenter.ServingFaults;
import dev.kafkarecovery.tui.presenter.StepRow;
import dev.kafkarecovery.tui.presenter.VerifyPresenter;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Jobs;
import dev.kafkarecovery.tui.widget.QuestionScreen;
import dev.kafkarecovery.tui.widget.Screen;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The console's connection to a cluster, and what its screens share. */
final class Session {

  /** Brokers that are silent for less than this are taken to be slow. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** A snapshot that is older is said to be. */
  private static final Duration OLD = Duration.ofSeconds(15);

  private final App app;
  private final ConsoleProgram.Setup setup;
  private final ConsoleState state;
  private final Jobs jobs;
  private final Connection connection;
  private final CheckPresenter checks;
  private final ReportKeeper reports;
  private final ResumePresenter resume;
  private final DiskPrompt disks;
  private final Operations operations;

  /** The brokers that were down, and have not answered since. */
  private final Set<Integer> seenDown = new HashSet<>();

  private final FilePrompts files;
  private final ElectionPresenter elections;
  private final RepairPresenter repairs;
  private final SavePresenter collect;
  private final RestorePresenter restore;
  private final OrderPresenter orders;
  private final ProgressMonitor progress;
  private final QuorumSteps quorum;
  private final ReaderStep readers;
  private final DifferencesPresenter differences;
  private final VerifyPresenter verification;
  private final ServingFaults servingFaults;
  private Optional<ClusterException> trouble = Optional.empty();
  private Optional<Instant> unansweredSince = Optional.empty();
  private boolean mayBeSlow;
  private Optional<Screen> leaving = Optional.empty();

  /**
   * @param threads run what waits for a cluster
   */
  Session(App app, ConsoleProgram.Setup setup, Executor threads) {
    this.app = app;
    this.setup = setup;
    state = new ConsoleState(new Collector(setup.disks(), setup.named()));
    jobs = new Jobs(app, threads, this::failed);
    connection =
        new Connection(
            setup.cluster().map(live -> id -> setup.contexts().apply(live, id)),
            id ->
                setup.name().isEmpty()
                    ? setup.settings().profiles().apply(id).name()
                    : setup.name(),
            setup.readOnly());
    ConsoleContext console = new ConsoleContext(app, jobs, state, connection, setup.kafkaTools());
    checks = new CheckPresenter(console);
    reports = new ReportKeeper(console, checks);
    resume = new ResumePresenter(console, checks, setup.disks());
    disks = new DiskPrompt(console, setup.disks(), resume);
    operations = new Operations(console, checks, reports);
    files = new FilePrompts(console, setup.settings().snapshotFolder());
    elections = new ElectionPresenter(console, operations, reports, files);
    repairs = new RepairPresenter(console, checks, operations, files, setup.disks());
    collect = new SavePresenter(console, checks, operations, setup.disks());
    restore = new RestorePresenter(console, checks, operations, repairs, collect::open);
    orders = new OrderPresenter(console, operations);
    progress = new ProgressMonitor(app, state, setup.progress(), jobs);
    quorum = new QuorumSteps(app, this, setup.quorum());
    readers = new ReaderStep(console, operations, setup.readers());
    differences =
        new DifferencesPresenter(
            console,
            operations,
            setup.progress()::saveDifferences,
            progress::differencesSaved,
            progress::comparisonOutdated);
    verification = new VerifyPresenter(console, operations, setup.disks(), progress::judgeAgain);
    servingFaults = new ServingFaults(jobs, setup.errorLog());
    setup.lostBrokers().forEach(state.choices()::toggleLost);
    app.ownedBy(new App.Owner(() -> leave(130), operations::running, connection::readOnly));
  }

  private void failed(RuntimeException failure) {
    String sentence = Words.capital(RunText.cause(failure));
    state.event(sentence);
    app.say(sentence);
  }

  ConsoleState state() {
    return state;
  }

  ResumePresenter resume() {
    return resume;
  }

  /** Opens the cluster with this ID, and reads its journals before any advice. Blocks. */
  RecoveryContext context(String clusterId) {
    RecoveryContext context = connection.open(clusterId);
    if (state.collector().connect(context, setup.errorLog())) {
      // The first check reports a journal that cannot be written.
      var unused = state.collector().readJournals(failure -> {});
    }
    return context;
  }

  Instant now() {
    return app.clock().instant();
  }

  Jobs jobs() {
    return jobs;
  }

  CheckPresenter checks() {
    return checks;
  }

  Operations operations() {
    return operations;
  }

  ElectionPresenter elections() {
    return elections;
  }

  /** Whether quitting prints the result. */
  boolean hasResult() {
    return operations.any() || reports.written();
  }

  /** Whether the exit status has to tell of something that was begun here and is not done. */
  boolean incomplete() {
    return operations.failed() || elections.failed();
  }

  QuorumSteps quorum() {
    return quorum;
  }

  VerifyPresenter verification() {
    return verification;
  }

  ReaderStep readers() {
    return readers;
  }

  ProgressMonitor progress() {
    return progress;
  }

  RepairPresenter repairs() {
    return repairs;
  }

  /** The steps that have a review here, or that run. */
  List<StepRow> steps() {
    return Stream.of(
            elections.rows(),
            collect.rows(),
            repairs.rows(),
            restore.rows(),
            orders.rows(),
            differences.rows(),
            verification.rows(),
            servingFaults.rows())
        .flatMap(List::stream)
        .filter(row -> !collect.replaces(row))
        .toList();
  }

  SavePresenter collect() {
    return collect;
  }

  FilePrompts files() {
    return files;
  }

  /** Takes in a look at the cluster, and tells of the first leader that came back with a loss. */
  void see(Watcher.Refresh refresh) {
    app.withdraw(StatusText.NO_METADATA);
    for (Broker broker : refresh.snapshot().brokers()) {
      if (!broker.live()) {
        seenDown.add(broker.id());
      } else if (refresh.snapshot().responds(broker) && seenDown.remove(broker.id())) {
        operations.finish(
            StepRow.State.FINISHED,
            "Broker %d came back".formatted(broker.id()),
            "",
            List.of("Seen at %s.".formatted(Words.moment(refresh.snapshot().takenAt()))));
      }
    }
    List<ElectionResult> returned = state.see(refresh.snapshot(), refresh.led());
    List<String> surprises =
        returned.stream()
            .filter(result -> !result.code().outcome().success())
            .map(result -> result.id() + ": " + ResultText.clause(result))
            .toList();
    surprises.forEach(
        sentence -> state.event(Words.moment(refresh.snapshot().takenAt()) + "  " + sentence));
    surprises.stream().findFirst().ifPresent(app::say);
    boolean first = connection.see(refresh.snapshot().clusterId());
    progress.see(refresh.snapshot());
    if (setup.cluster().isEmpty()) {
      return;
    }
    refresh.resumed().ifPresent(resume::resume);
    resume.see(refresh.snapshot());
    if (first) {
      checks.connect();
    }
    if (!reports.recordOutages(refresh.snapshot(), returned, first, checks::refresh)
        && !elections.running()) {
      checks.refresh();
    }
    collect.see(refresh.snapshot());
    servingFaults.refresh(refresh.snapshot());
    state.commits().refresh(jobs, state.collector(), refresh.snapshot().partitions(), now());
  }

  String address() {
    return setup.address();
  }

  String clusterName() {
    return connection.name();
  }

  /** What keeps the cluster from being seen; empty if it is seen, or may only be slow. */
  Optional<String> trouble() {
    return mayBeSlow ? Optional.empty() : trouble.map(ConnectionText::summary);
  }

  /** Whether it is too early for any advice. */
  boolean connecting() {
    return setup.cluster().isPresent() && state.snapshot().isEmpty() && trouble().isEmpty();
  }

  /** Why the last look failed. */
  Optional<ClusterException> failure() {
    return trouble;
  }

  void trouble(Optional<ClusterException> failure) {
    boolean wasTold = trouble().isPresent();
    Instant now = app.clock().instant();
    Instant since = unansweredSince.orElse(now);
    trouble = failure;
    unansweredSince = failure.isPresent() ? Optional.of(since) : Optional.empty();
    boolean silent = failure.isPresent() && failure.get().onlySilence();
    mayBeSlow = silent && !wasTold && now.isBefore(since.plus(PATIENCE));
    if (trouble().isEmpty()) {
      if (wasTold) {
        app.say("");
      }
      return;
    }
    // Without a snapshot the main screen shows it.
    if (!wasTold && state.snapshot().isPresent()) {
      trouble().ifPresent(app::say);
    }
    progress.seeNoCluster();
    if (failure.orElseThrow().kind() == ClusterException.Kind.CONNECTION) {
      reports.unanswered(since, /* refused= */ !silent);
    }
  }

  /** Whether an election from here saves what it truncates. */
  boolean salvages() {
    return connection.live().flatMap(RecoveryContext::salvage).isPresent();
  }

  /** Whether a saved snapshot is shown instead of a cluster. */
  boolean saved() {
    return setup.cluster().isEmpty();
  }

  /** Whether what is shown is true now. */
  boolean live() {
    Instant now = app.clock().instant();
    return setup.cluster().isPresent()
        && trouble.isEmpty()
        && state
            .snapshot()
            .filter(seen -> Duration.between(seen.takenAt(), now).compareTo(OLD) <= 0)
            .isPresent();
  }

  /** Whether what is shown is true now, and all there is. */
  boolean whole() {
    return live() && state.snapshot().filter(ClusterSnapshot::mayHidePartitions).isEmpty();
  }

  /** The same in words, for the title. */
  String status() {
    Instant now = app.clock().instant();
    boolean saved = saved();
    String mode = !saved && connection.readOnly().isPresent() ? "read-only  " : "";
    if (state.snapshot().isEmpty()) {
      return mode + (saved ? "no cluster" : "connecting");
    }
    ClusterSnapshot seen = state.snapshot().get();
    String unseen = MissingEvidenceText.unseenPartitions(seen);
    if (live()) {
      return mode + (whole() ? "● live  %sZ".formatted(Words.time(now, now)) : "▲ " + unseen);
    }
    String when =
        saved
            ? "saved " + Words.moment(seen.takenAt())
            : "▲ seen %s ago".formatted(Words.duration(Duration.between(seen.takenAt(), now)));
    return mode + when + (unseen.isEmpty() ? "" : ", " + unseen);
  }

  DiskPrompt disks() {
    return disks;
  }

  /** The options that reach this cluster, for printed commands. */
  String options() {
    return setup.options().get();
  }

  KafkaTools kafkaTools() {
    return setup.kafkaTools();
  }

  /** Leaves, after a question if something would be lost by it. */
  void quit() {
    leave(0);
  }

  private void leave(int status) {
    Optional<String> question = quitQuestion();
    // Who presses Ctrl-C again at the question means it.
    if (question.isEmpty() || leaving.filter(app::isOpen).isPresent()) {
      app.end(status);
    } else {
      leaving = Optional.of(new QuestionScreen(app, question.get(), () -> app.end(status)));
      leaving.ifPresent(app::open);
    }
  }

  private Optional<String> quitQuestion() {
    if (elections.running()) {
      return Optional.of(
          "Elections are running. If you quit, no new ones start, and those"
              + " already sent are verified first. Quit?");
    }
    if (operations.running()) {
      return Optional.of(
          operations.running(Repair.class) || operations.running(OrderRestoreOperation.class)
              ? "A repair is running. If you quit, nothing new is sent. Kafka continues the copies under way. The remaining moves and temporary settings wait until you come back. Quit?"
              : "Records are being saved or restored. If you quit, that stops, and you can continue later. Quit?");
    }
    return state.choices().unsaved() && !resume.keeps()
        ? Optional.of("Quit without saving your overrides and notes?")
        : Optional.empty();
  }
}
