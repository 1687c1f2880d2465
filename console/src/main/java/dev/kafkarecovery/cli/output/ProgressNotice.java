package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.text.ActivityText;
import dev.kafkarecovery.text.Sanitizer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Prints on standard error what takes long: activities, an operation's gauge, silent brokers. */
public final class ProgressNotice {
  private static final Duration LOOK = Duration.ofMillis(250);
  private static final Duration LONG = Duration.ofSeconds(2);
  private static final Duration REPEAT = Duration.ofSeconds(5);

  private record Gauge(Supplier<Optional<String>> line, Deadline shown) {}

  private final Ticker ticker;
  private final boolean streamsMerged;
  private final Set<String> namedBrokers = new HashSet<>();
  private Deadline next;
  private volatile Optional<Gauge> gauge = Optional.empty();
  private volatile Optional<Cluster> cluster = Optional.empty();
  private volatile boolean outputIsData;
  private volatile boolean asking;

  /**
   * @param streamsMerged both streams lead to one file or pipe, as after {@code 2>&1}
   */
  public ProgressNotice(Ticker ticker, boolean streamsMerged) {
    this.ticker = ticker;
    this.streamsMerged = streamsMerged;
    next = ticker.after(Duration.ZERO);
  }

  static ProgressNotice ofProcess(boolean terminal) {
    return new ProgressNotice(Ticker.SYSTEM, !terminal && sameStreams());
  }

  private static boolean sameStreams() {
    try {
      return Files.isSameFile(Path.of("/dev/fd/1"), Path.of("/dev/fd/2"));
    } catch (IOException e) {
      return true;
    }
  }

  /** Notes that a program will parse standard output, so that no progress may get into it. */
  void outputIsData() {
    outputIsData = true;
  }

  /** Work in the background must not print over an open question. */
  public void asking(boolean open) {
    asking = open;
  }

  public void showGauge(Supplier<Optional<String>> line) {
    gauge = Optional.of(new Gauge(line, ticker.after(LONG)));
  }

  public void hideGauge() {
    gauge = Optional.empty();
  }

  /** Tells a person at the terminal, once for each, which of its brokers are waited for. */
  public void watch(Cluster opened) {
    cluster = Optional.of(opened);
  }

  /** Prints until the process ends. */
  public void start(Environment environment) {
    Thread thread = new Thread(() -> keepPrinting(environment), "progress-notice");
    thread.setDaemon(true);
    thread.start();
  }

  private void keepPrinting(Environment environment) {
    try {
      while (true) {
        ticker.sleep(LOOK);
        printDue(environment);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** For one thread only. */
  public void printDue(Environment environment) {
    if (asking || (outputIsData && streamsMerged)) {
      return;
    }
    List<String> lines = new ArrayList<>();
    if (next.passed()) {
      lines.addAll(ActivityText.lines());
      gauge
          .filter(running -> running.shown().passed())
          .flatMap(running -> running.line().get())
          .ifPresent(lines::add);
      next = ticker.after(lines.isEmpty() ? Duration.ZERO : REPEAT);
    }
    Set<String> silent = cluster.map(opened -> opened.notResponding(LONG)).orElse(Set.of());
    if (environment.terminal() && namedBrokers.addAll(silent)) {
      lines.add("Waiting for " + String.join(", ", silent) + " ...");
    }
    for (String line : lines) {
      environment.err().println(Sanitizer.printable(line, environment.ascii()));
    }
  }
}
