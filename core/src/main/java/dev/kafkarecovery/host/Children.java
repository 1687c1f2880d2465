package dev.kafkarecovery.host;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Starts the user's commands away from the terminal, and ends them with this process. */
final class Children {
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

  /** In a session of its own a command cannot ask for a password on the operator's screen. */
  static final boolean SETSID = onPath("setsid");

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> RUNNING.forEach(Children::end), "end-children"));
  }

  private Children() {}

  private static boolean onPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(folder -> new File(folder, program).canExecute());
  }

  static Process start(List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(
            Stream.concat(Stream.of("setsid").filter(any -> SETSID), command.stream()).toList());
    builder.environment().put("SSH_ASKPASS_REQUIRE", "never");
    try {
      Process process = builder.start();
      RUNNING.add(process);
      return process;
    } catch (IOException e) {
      throw new HostException(
          "%s cannot be run: check that it is installed".formatted(command.get(0)));
    }
  }

  /** Kills it with all that it started. Does not wait. */
  static void end(Process process) {
    if (RUNNING.remove(process)) {
      List<ProcessHandle> family = process.descendants().toList();
      // Process.destroy would close the streams, and lose the command's last words.
      process.toHandle().destroyForcibly();
      family.forEach(ProcessHandle::destroyForcibly);
    }
  }

  static Thread background(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
