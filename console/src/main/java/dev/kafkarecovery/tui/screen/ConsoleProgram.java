package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.NamedSources;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.text.ActivityText;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.nodes.LostBrokerText;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.tui.terminal.Depth;
import dev.kafkarecovery.tui.terminal.Display;
import dev.kafkarecovery.tui.terminal.Job;
import dev.kafkarecovery.tui.terminal.KeyReader;
import dev.kafkarecovery.tui.terminal.LanternaDisplay;
import dev.kafkarecovery.tui.terminal.Theme;
import dev.kafkarecovery.tui.terminal.Traits;
import dev.kafkarecovery.tui.widget.App;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the console on the terminal of this process, and gives it back whatever happens. */
public final class ConsoleProgram {
  /** How long elections in flight may take to be verified once the console is left. */
  private static final Duration VERIFY = Duration.ofSeconds(25);

  /** For one step on a terminal that may be gone. */
  private static final Duration TERMINAL_STEP = Duration.ofSeconds(3);

  /**
   * What to show, and how.
   *
   * @param cluster empty for a saved snapshot, and if only single brokers are named
   * @param address what is connected to, or the snapshot's file, for people
   * @param options that reach the cluster from a command; a shell may be added while the console
   *     runs
   * @param name of the cluster as its people call it; empty for its id
   * @param readOnly why nothing can be elected; empty if it can
   * @param lostBrokers who will not come back with their data, as far as that is known at the start
   * @param disks of stopped brokers; more can be added
   * @param contexts opens the context of a cluster with this ID
   * @param progress begins to ask brokers about their log recovery, if anybody is named to ask
   * @param quorum empty for a saved snapshot
   * @param readers empty unless the cluster is on Kubernetes
   */
  public record Setup(
      Optional<Cluster> cluster,
      Optional<SnapshotFile.Saved> snapshot,
      String address,
      Supplier<String> options,
      KafkaTools kafkaTools,
      String name,
      Optional<String> readOnly,
      Set<Integer> lostBrokers,
      BrokerDisks disks,
      NamedSources named,
      ErrorLog errorLog,
      BiFunction<Cluster, String, RecoveryContext> contexts,
      ProgressSources progress,
      Optional<QuorumSteps.Guide> quorum,
      Optional<ReaderStep.Proposer> readers,
      Traits traits,
      Theme theme,
      ConsoleSettings settings,
      Clock clock,
      Job job) {}

  private final Setup setup;
  private final App app;
  private final Session session;
  private final ExecutorService background;
  private boolean left;

  private ConsoleProgram(Setup setup) {
    this.setup = setup;
    background =
        Executors.newCachedThreadPool(task -> {
          Thread thread = new Thread(task, "console-background");
          thread.setDaemon(true);
          return thread;
        });
    app = new App(setup.clock(), setup.traits().ascii());
    app.showProgress(ActivityText::lines);
    session =
        new Session(
            app,
            setup,
            task -> {
              if (!background.isShutdown()) {
                background.execute(task);
              }
            });
    app.open(new MainScreen(app, session));
  }

  /**
   * Runs the console until somebody leaves; gives the exit status.
   *
   * @throws IllegalStateException after an unexpected failure; the terminal is given back
   */
  public static int run(Setup setup) throws InterruptedException {
    return new ConsoleProgram(setup).run();
  }

  private int run() throws InterruptedException {
    // Whatever a library prints would spoil the screen.
    PrintStream err = System.err;
    PrintStream nowhere =
        new PrintStream(java.io.OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    System.setErr(nowhere);
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      DebugLog.failure("the thread", failure);
      app.post(() -> {
        throw new IllegalStateException("a thread of the console died", failure);
      });
    });
    setup.job().onContinue(app::resume);
    setup.job().onStop(() -> app.post(app::suspend));
    InputStream keyboard = new FileInputStream(FileDescriptor.in);
    FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    Depth depth = setup.traits().depth();
    LanternaDisplay display =
        LanternaDisplay.open(keyboard, out, setup.theme(), depth, setup.job(), app::repaint);
    PrintStream shell =
        new PrintStream(
            out,
            /* autoFlush= */ true,
            setup.traits().ascii() ? StandardCharsets.US_ASCII : StandardCharsets.UTF_8);
    Runnable leave = () -> leaveOnce(display, shell);
    CountDownLatch screensEnded = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  // The thread of the screens has what the report tells.
                  app.post(() -> app.end(143));
                  await(screensEnded);
                  leave.run();
                },
                "console-leave"));
    int status;
    try {
      new KeyReader(keyboard, app::typed, () -> app.post(() -> app.end(129))).start();
      start(display);
      status = app.run(display);
    } finally {
      screensEnded.countDown();
      // Elections in flight are verified while the console is left.
      leave.run();
      System.setErr(err);
    }
    return status == 0 && session.incomplete() ? 1 : status;
  }

  /**
   * Whoever comes second waits: when the terminal goes, both its end and a signal end the console,
   * and the process must not end before the elections are verified.
   */
  private synchronized void leaveOnce(Display display, PrintStream shell) {
    if (!left) {
      left = true;
      leave(display, shell);
    }
  }

  private void start(LanternaDisplay display) {
    if (setup.snapshot().isEmpty() && setup.cluster().isEmpty()) {
      session.progress().seeNoCluster();
    }
    if (setup.snapshot().isPresent()) {
      session.state().collector().take(setup.snapshot().get());
      see(
          new Watcher.Refresh(setup.snapshot().get().cluster(), Map.of(), Optional.empty()),
          display);
    }
    if (setup.cluster().isPresent()) {
      background.execute(
          new Watcher(
              setup.cluster().get(),
              setup,
              session::context,
              refresh -> app.post(() -> see(refresh, display)),
              trouble -> app.post(() -> session.trouble(Optional.of(trouble)))));
    }
  }

  private void see(Watcher.Refresh refresh, LanternaDisplay display) {
    display.theme(
        setup
            .settings()
            .profiles()
            .apply(refresh.snapshot().clusterId())
            .theme()
            .orElse(setup.theme()));
    session.trouble(Optional.empty());
    if (session.state().snapshot().isEmpty()) {

      for (String warning : LostBrokerText.warnings(setup.lostBrokers(), refresh.snapshot())) {
        session.state().event(warning);
        app.say(warning);
      }
    }
    session.see(refresh);
  }

  /** Gives the terminal back, sees to the elections in flight, and prints the result. */
  private void leave(Display display, PrintStream shell) {
    session.operations().stop();
    onTerminal(display::close);
    if (session.operations().running()) {
      onTerminal(() -> shell.println("Stopping; changes in flight are being verified ..."));
    }
    awaitOperations(VERIFY);
    session
        .resume()
        .flush()
        .ifPresent(problem ->
            onTerminal(() -> shell.println(Sanitizer.printable(problem, setup.traits().ascii()))));
    background.shutdownNow();
    // What was interrupted writes down how far it came.
    awaitOperations(Duration.ofSeconds(1));
    if (session.hasResult()) {
      boolean ascii = setup.traits().ascii();
      onTerminal(() ->
          Stream.concat(session.elections().brief().stream(), session.checks().summary().stream())
              .forEach(line -> shell.println(Sanitizer.printable(line, ascii))));
    }
    session.progress().close();
    session.readers().cleanUp();
  }

  private static void await(CountDownLatch latch) {
    try {
      // A terminal that holds up the screens must not hold up the end.
      var unused = latch.await(TERMINAL_STEP.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitOperations(Duration limit) {
    try {
      session.jobs().deliverWhile(session.operations()::running, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A terminal that is gone makes a step fail, and one that is held up makes it take for ever. */
  private static void onTerminal(Runnable step) {
    Thread thread =
        new Thread(
            () -> {
              try {
                step.run();
              } catch (RuntimeException e) {
                DebugLog.failure("restoring the terminal", e);
                // There is nobody left to tell. The journal has it all.
                return;
              }
            },
            "console-goodbye");
    thread.setDaemon(true);
    thread.start();
    try {
      thread.join(TERMINAL_STEP.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
