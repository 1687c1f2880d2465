package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts the user's commands away from the terminal, and ends them with this process. */
final class ChildProcesses {
  private static final Duration GRACE = Duration.ofMillis(500);
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

  /** In a session of its own a command cannot ask for a password on the operator's screen. */
  static final boolean SETSID = onPath("setsid");

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(ChildProcesses::endAll, "end-children"));
  }

  private static boolean ending;

  private ChildProcesses() {}

  private static boolean onPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(folder -> new File(folder, program).canExecute());
  }

  /** Starts a command line that runs the user's command. */
  static Process start(ShellCommand command, List<String> line) {
    List<String> words = new ArrayList<>(line);
    if (SETSID) {
      words.add(0, "setsid");
    }
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().put("SSH_ASKPASS_REQUIRE", "never");
    try {
      Process process = register(builder);
      DebugLog.log("started %s as process %d", command, process.pid());

      return process;
    } catch (IOException e) {
      DebugLog.log("%s cannot be run", command);
      throw new HostException("%s cannot be run: check that it is installed".formatted(command));
    }
  }

  /**
   * The shutdown hook waits for this, so that the JVM cannot end between the start and the entry.
   */
  private static synchronized Process register(ProcessBuilder builder) throws IOException {
    if (ending) {
      throw new HostException("the program is ending");
    }
    Process process = builder.start();
    RUNNING.add(process);
    return process;
  }

  /** Ends it with all that it started, by force if need be. Does not wait. */
  static void end(Process process) {
    List<ProcessHandle> family = terminate(process);
    CompletableFuture.delayedExecutor(GRACE.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> {
          family.forEach(ProcessHandle::destroyForcibly);
          RUNNING.remove(process);
        });
  }

  /** SIGTERM lets them remove their lock files and sockets. */
  private static List<ProcessHandle> terminate(Process process) {
    if (!process.isAlive()) {
      return List.of();
    }

    // Process.destroy would close the streams, and lose the command's last words.
    List<ProcessHandle> family =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    family.forEach(ProcessHandle::destroy);
    return family;
  }

  static void endAll() {
    synchronized (ChildProcesses.class) {
      ending = true;
    }
    List<ProcessHandle> all =
        RUNNING.stream()
            .filter(Process::isAlive)
            .flatMap(process -> terminate(process).stream())
            .toList();
    try {
      Deadline.after(GRACE)
          .poll(new Backoff(5, 20), () -> RUNNING.stream().noneMatch(Process::isAlive));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    all.forEach(ProcessHandle::destroyForcibly);
  }

  static Thread background(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
