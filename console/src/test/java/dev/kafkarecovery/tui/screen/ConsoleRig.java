package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.NamedSources;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.tui.review.ConsentScreen;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Depth;
import dev.kafkarecovery.tui.terminal.Display;
import dev.kafkarecovery.tui.terminal.Input;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Size;
import dev.kafkarecovery.tui.terminal.Theme;
import dev.kafkarecovery.tui.terminal.Traits;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * The console on a fake cluster, without a terminal: takes keys, gives what is on the screen. Its
 * jobs run on threads of their own, and each step waits until they are idle. The screens run on the
 * test's thread, and the clock stands still.
 */
class ConsoleRig implements Display {
  QuorumSteps.Guide quorumGuide =
      (choices, verdicts, warning) -> {
        throw new IllegalStateException("no nodes are set up");
      };

  /** Ends a turn of the loop of {@link App}. */
  private static final class Pause extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  Instant now = Instant.parse("2026-11-30T04:04:31Z");
  final FakeCluster cluster;
  final Map<Integer, BrokerRecovery> recovery = new TreeMap<>();

  /** What the logs of serving brokers show. */
  final Map<Integer, List<StartFault>> loggedFaults = new ConcurrentHashMap<>();

  final App app;
  final Session session;

  /** What the sources tell of while no broker answers. */
  StoppedCluster stopped = StoppedCluster.NONE;

  /** Where removed records are saved. */
  Optional<Path> salvage = Optional.empty();

  /** What a look at the cluster does not show. */
  final List<MissingEvidence> gaps = new ArrayList<>();

  final Path journal;

  /** What was copied last. */
  String clipboard = "";

  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "console-background");
        thread.setDaemon(true);
        return thread;
      });

  /** Jobs that were started while they are {@link #hold held}. */
  private final List<Runnable> waiting = new ArrayList<>();

  private boolean held;
  private boolean ownSources;

  /** Why the configuration makes the cluster with this ID read-only. */
  Optional<String> readOnlyById = Optional.empty();

  private final Watcher watcher;
  private final boolean live;

  private Size size = new Size(100, 30);
  private Canvas shown = new Canvas(0, 0, /* ascii= */ false);
  private OptionalInt status = OptionalInt.empty();

  /**
   * @param folder for the journal
   * @param live false for a saved snapshot
   * @param readOnly why nothing can be elected; empty if it can
   */
  ConsoleRig(Path folder, boolean live, String readOnly, boolean ascii) {
    Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    cluster = new FakeCluster(clock);
    this.live = live;
    journal = folder.resolve("journal.jsonl");

    ConsoleProgram.Setup setup =
        new ConsoleProgram.Setup(
            live ? Optional.of(cluster) : Optional.empty(),
            Optional.empty(),
            "b1:9092",
            () -> "--bootstrap-server b1:9092",
            new KafkaTools(() -> "b1:9092", Optional.empty()),
            "prod-eu-1",
            Optional.of(readOnly).filter(why -> !why.isEmpty()),
            Set.of(),
            BrokerDisks.none(),
            NamedSources.NONE,
            new ErrorLog() {
              @Override
              public Observed<List<Entry>> of(Broker broker) throws InterruptedException {
                return NONE.of(broker);
              }

              @Override
              public boolean watches(Broker broker) {
                return loggedFaults.containsKey(broker.id());
              }

              @Override
              public List<StartFault> suspects(Broker broker) {
                return loggedFaults.getOrDefault(broker.id(), List.of());
              }
            },
            (opened, id) ->
                new RecoveryContext(
                    opened,
                    new IncidentLog(
                        new JournalStore(Optional.empty(), folder, folder, clock)
                            .preferring(created(journal)),
                        id),
                    Optional.of(readOnly).filter(why -> !why.isEmpty()).or(() -> readOnlyById),
                    salvage.map(directory ->
                        new SalvageTarget(
                            directory, /* folderPerRun= */ true, /* bestEffort= */ false)),
                    ExecutionSettings.DEFAULT,
                    ElectionSources.NONE),
            new ProgressSources() {
              @Override
              public Optional<RecoveryWatch> apply(
                  Consumer<Map<Integer, BrokerRecovery>> listener) {
                return Optional.empty();
              }

              @Override
              public void readStopped(Collector collector) {
                collector.readJournals(
                    stopped, new JournalStore(Optional.empty(), folder, folder, clock), id -> true);
              }
            },
            Optional.of(
                (choices, verdicts, warning) -> quorumGuide.advise(choices, verdicts, warning)),
            Optional.empty(),
            new Traits(Depth.TRUE_COLOUR, ascii),
            new Theme(Map.of(), Map.of()),
            new ConsoleSettings(
                Duration.ZERO,
                Duration.ZERO,
                Path.of(""),
                id -> new ConsoleSettings.Profile(id, Optional.empty())),
            clock,
            /* job= */ null);
    app = new App(clock, ascii);
    session = new Session(app, setup, this::execute);
    watcher = new Watcher(cluster, setup, session::context, this::see, this::fail);
    app.open(new MainScreen(app, session));
  }

  /** The console as its command set it up, on a fake cluster. */
  ConsoleRig(ConsoleProgram.Setup setup) {
    cluster = (FakeCluster) setup.cluster().orElseThrow();
    journal = Path.of("");
    live = true;
    ownSources = true;

    app = new App(setup.clock(), /* ascii= */ false);
    session = new Session(app, setup, this::execute);
    watcher = new Watcher(cluster, setup, session::context, this::see, this::fail);
    app.open(new MainScreen(app, session));
  }

  private static Path created(Path journal) {
    try {
      return Files.write(
          journal, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Brings about {@link #night} and looks at it. */
  ConsoleRig atNight() {
    night();
    refresh();
    return this;
  }

  private void execute(Runnable job) {
    if (held) {
      waiting.add(job);
    } else {
      threads.execute(job);
    }
  }

  /** Jobs that start from now on wait for {@link #release}. */
  void hold() {
    held = true;
  }

  void release() {
    held = false;
    waiting.forEach(threads::execute);
    waiting.clear();
  }

  /**
   * Six brokers after a power cut: 101, 103 and 105 serve, 102 and 104 load their logs, 106 is
   * down. There are partitions for each kind of decision.
   */
  private void night() {
    for (int i = 0; i < 18; i++) {
      String log = "7:%d".formatted(120_300 + 7 * i);
      cluster.put(partition("orders.events", i).alive(101 + i % 2 * 2, log).dead(104).isr(104));
    }
    for (int i = 0; i < 10; i++) {
      cluster.put(
          partition("payments.ledger", i)
              .alive(105, "39:8789000 40:8789173")
              .alive(101, "39:8790377")
              .dead(102)
              .elr(102));
    }
    cluster.put(
        partition("billing.invoices", 0).alive(101, "3:5200").alive(105, "3:5100").elr(101),
        partition("billing.invoices", 1).alive(103, "3:4100").alive(105, "3:4000").elr(103),
        partition("audit", 0).alive(103, "5:900").alive(101, "5:880").dead(106).isr(106),
        partition("archive", 0).dead(104).dead(106).isr(106),
        partition("sessions", 0).frozen(103).dead(106).isr(106),
        partition("metrics", 0).alive(103, "5:900").isr(103).leader(103));
    coming(102, State.RECOVERING, 140, Duration.ofSeconds(20));
    coming(104, State.RECOVERING, 1_358, Duration.ofMinutes(12));
    recovery.put(
        106,
        new BrokerRecovery(
            106,
            State.UNKNOWN,
            OptionalInt.empty(),
            OptionalInt.empty(),
            Observed.unknown(Observed.Reason.UNREACHABLE, ""),
            /* restarts= */ 0,
            ""));
  }

  /** A broker that has so many of 1,400 logs left to load. */
  void coming(int broker, State state, int left, Duration time) {
    recovery.put(
        broker,
        new BrokerRecovery(
            broker,
            state,
            OptionalInt.of(left),
            OptionalInt.of(1_400),
            Observed.known(time),
            /* restarts= */ 0,
            ""));
  }

  /** Looks at the cluster once more. */
  void refresh() {
    // Whoever is told of the look ends the run by an interrupt.
    CompletableFuture.runAsync(live ? watcher : this::open, threads).join();
    turn();
  }

  private void open() {
    see(
        new Watcher.Refresh(
            cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO), Map.of(), Optional.empty()));
  }

  private void see(Watcher.Refresh refresh) {
    app.post(() -> {
      session.trouble(Optional.empty());
      session.see(new Watcher.Refresh(large(refresh.snapshot()), refresh.led(), refresh.resumed()));
      takeRecovery();
    });
    Thread.currentThread().interrupt();
  }

  /** The console that a command has set up reads its own sources. */
  private void takeRecovery() {
    if (!ownSources) {
      session.state().collector().takeNodes(Map.copyOf(recovery));
      session.state().evidenceChanged();
    }
  }

  private void fail(ClusterException trouble) {
    app.post(() -> {
      session.trouble(Optional.of(trouble));
      takeRecovery();
    });
    Thread.currentThread().interrupt();
  }

  /** The fake knows no racks, and no partitions but ours. */
  private ClusterSnapshot large(ClusterSnapshot seen) {
    List<MissingEvidence> missing = new ArrayList<>(seen.gaps());
    missing.addAll(gaps);
    return Snapshots.of(
        seen.clusterId(),
        seen.takenAt(),
        seen.brokers().stream()
            .map(one ->
                new Broker(
                    one.id(),
                    one.host(),
                    one.port(),
                    "rack-" + (char) ('a' + one.id() % 3),
                    one.state(),
                    one.logDirs(),
                    one.unreachable(),
                    one.uptime()))
            .toList(),
        104_216,
        seen.partitions(),
        missing);
  }

  /**
   * Presses keys, each once its screen was drawn.
   *
   * @param keys each a key such as {@code enter}, {@code page_down} or {@code ^d}, or a text.
   *     {@code @words} moves the cursor to the row with these words
   */
  ConsoleRig press(String... keys) {
    for (String key : keys) {
      if (key.startsWith("@")) {
        moveTo(key.substring(1));
      } else {
        keys(key).forEach(this::press);
      }
    }
    return this;
  }

  private void moveTo(String words) {
    press("home");
    for (int moves = 0; !shownRow("▶").contains(words); moves++) {
      assertThat(moves).as("moves to %s", words).isLessThan(200);
      press("down");
    }
  }

  void press(Key key) {
    turn(key);
    turn();
    // A review that was made in the background is drawn now.
    if (app.top() instanceof ConsentScreen) {
      turn();
    }
  }

  /** Types all before anything is drawn. */
  ConsoleRig typeAhead(String... keys) {
    List<Input> all = new ArrayList<>();
    for (String key : keys) {
      all.addAll(keys(key));
    }
    turn(all.toArray(Input[]::new));
    turn();
    return this;
  }

  ConsoleRig paste(String text) {
    turn(new Input.Paste(text));
    turn();
    return this;
  }

  static List<Key> keys(String text) {
    if (text.matches("\\^[a-z]")) {
      return List.of(Key.ctrl(text.charAt(1)));
    }
    for (Key.Kind kind : Key.Kind.values()) {
      if (kind.name().toLowerCase(Locale.ROOT).equals(text)) {
        return List.of(Key.of(kind));
      }
    }
    return text.chars().mapToObj(letter -> Key.of((char) letter)).toList();
  }

  /** Draws, takes what was typed, and goes on until no job runs and no result waits. */
  private void turn(Input... typed) {
    List.of(typed).forEach(app::typed);
    try {
      do {
        loop();
        awaitJobs();
      } while (status.isEmpty() && session.jobs().hasNews());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void loop() throws InterruptedException {
    app.post(() -> {
      throw new Pause();
    });
    try {
      status = OptionalInt.of(app.run(this));
    } catch (Pause pause) {
      return;
    }
  }

  private void awaitJobs() throws InterruptedException {
    Deadline.after(Duration.ofSeconds(30))
        .poll(new Backoff(1, 4), () -> session.jobs().active() == waiting.size());
    assertThat(session.jobs().active()).as("jobs that do not end").isEqualTo(waiting.size());
  }

  ConsoleRig window(int width, int height) {
    size = new Size(width, height);
    return this;
  }

  /** What is on the screen now. */
  Canvas canvas() {
    turn();
    turn();
    return shown;
  }

  String text() {
    return String.join("\n", canvas().lines()) + "\n";
  }

  /** The first line with these words. */
  String row(String words) {
    canvas();
    return shownRow(words);
  }

  private String shownRow(String words) {
    return shown.lines().stream().filter(line -> line.contains(words)).findFirst().orElse("");
  }

  /** The first line of each numbered step that is shown, from its mark on. */
  List<String> steps() {
    return text()
        .lines()
        .filter(line -> line.matches("│ [ ▶▸][ ✔✖] *\\d+  .*"))
        .map(line -> line.substring(3, line.length() - 1).strip())
        .toList();
  }

  /** The step under the cursor, with all its lines. */
  String step() {
    return text().replaceFirst("(?s).*?│ ▶(.*?)\n(?!│ {8}\\S).*", "$1").replaceAll("[│\\s]+", " ");
  }

  /** What keys do now. */
  List<Binding> bindings() {
    return app.top().bindings();
  }

  /** The exit status; empty while it is open. */
  OptionalInt status() {
    return status;
  }

  @Override
  public Size size() {
    return size;
  }

  @Override
  public void show(Canvas canvas, boolean repaint) {
    shown = canvas;
  }

  @Override
  public void copy(String text) {
    clipboard = text;
  }

  @Override
  public void suspend() {}

  @Override
  public void resume() {}

  @Override
  public void close() {}
}
