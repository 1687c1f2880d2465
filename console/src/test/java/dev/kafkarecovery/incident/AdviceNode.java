package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Lab;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The process of the node that is stopped. The test starts it, with the lab's command line. */
final class AdviceNode {
  private static final long STOP_SECONDS = 30;
  private static final long RESTART_SECONDS = 6;

  private final AdviceHost host;
  private final Path log;
  private final List<String> java = new ArrayList<>();
  private final Thread hook = new Thread(this::kill);
  private List<String> command = List.of();
  private Optional<Process> process = Optional.empty();
  private Optional<ScheduledExecutorService> supervisor = Optional.empty();

  /** Takes a running broker away from the lab, and leaves it stopped. */
  AdviceNode(Lab lab, int id, AdviceHost host) throws Exception {
    this.host = host;
    log = lab.serverLog(id);
    Path line = Path.of("/proc", lab.pid(id).orElseThrow().toString(), "cmdline");
    for (String word : Files.readString(line).split("\0")) {
      // The agent serves JMX, which is not needed and slows the start.
      if (!word.startsWith("-javaagent")) {
        java.add(word);
      }
    }
    lab.stopBroker(id);
    Runtime.getRuntime().addShutdownHook(hook);
  }

  Path log() {
    return log;
  }

  /**
   * Decides how it runs from its next start on.
   *
   * @param clockMinutes how far the times in its log are ahead
   */
  synchronized void configure(String user, int clockMinutes) throws Exception {
    List<String> words = new ArrayList<>(host.enter());
    words.addAll(host.as(user));
    if (!canReadJars(words)) {
      words.addAll(List.of("--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"));
    }
    words.add(java.get(0));
    if (clockMinutes != 0) {
      String sign = clockMinutes > 0 ? "+" : "-";
      words.add("-Duser.timezone=GMT%s00:%02d".formatted(sign, Math.abs(clockMinutes)));
    }
    words.addAll(java.subList(1, java.size()));
    command = words;
  }

  /** A checkout can be in a home directory that is closed to other users. */
  private boolean canReadJars(List<String> asUser) throws Exception {
    String jars = java.get(java.indexOf("-cp") + 1).replaceAll("[*:].*", "");
    List<String> probe = new ArrayList<>(asUser);
    probe.addAll(List.of("env", "ls", jars));
    return AdviceTranscript.runUnrecorded(probe, Map.of()).status() == 0;
  }

  /** Starts it unless it runs, and tells which. */
  synchronized boolean launch() {
    if (isAlive()) {
      return false;
    }
    try {
      process =
          Optional.of(
              new ProcessBuilder(command)
                  .redirectInput(new File("/dev/null"))
                  .redirectErrorStream(true)
                  .redirectOutput(log.resolveSibling("output.log").toFile())
                  .start());
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  synchronized boolean isAlive() {
    return process.isPresent() && process.get().isAlive();
  }

  /** Starts it again whenever it has ended, as a service manager does. */
  void supervise() {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    timer.scheduleWithFixedDelay(this::launch, 1, RESTART_SECONDS, TimeUnit.SECONDS);
    supervisor = Optional.of(timer);
  }

  void endSupervision() throws InterruptedException {
    if (supervisor.isPresent()) {
      supervisor.get().shutdown();
      supervisor.get().awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
      supervisor = Optional.empty();
    }
  }

  synchronized void stop() throws InterruptedException {
    if (process.isPresent()) {
      process.get().destroy();
      process.get().waitFor(STOP_SECONDS, TimeUnit.SECONDS);
      kill();
    }
  }

  synchronized void kill() {
    process.ifPresent(running -> running.destroyForcibly().onExit().join());
  }

  void close() throws InterruptedException {
    endSupervision();
    kill();
    Runtime.getRuntime().removeShutdownHook(hook);
  }
}
