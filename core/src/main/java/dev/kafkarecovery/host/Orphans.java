package dev.kafkarecovery.host;

import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Ends the commands that ignore their standard input once this process is gone, even after {@code
 * kill -9}. One shell does that for all: it keeps the last list of process IDs that it has read.
 */
final class Orphans {
  private static final String SCRIPT = "while read -r line; do pids=$line; done; kill $pids";
  private static final Set<Long> PIDS = new TreeSet<>();
  private static Optional<Process> keeper = Optional.empty();

  private Orphans() {}

  static synchronized void prevent(Process process) {
    PIDS.add(process.pid());
    tell();
    var unused = process.onExit().thenRun(() -> forget(process.pid()));
  }

  private static synchronized void forget(long pid) {
    PIDS.remove(pid);
    tell();
  }

  private static void tell() {
    try {
      if (keeper.filter(Process::isAlive).isEmpty() && !PIDS.isEmpty()) {
        ShellCommand shell = new ShellCommand(List.of("sh", "-c", SCRIPT));
        keeper = Optional.of(ChildProcesses.start(shell, shell.words()));
      }
      if (keeper.isPresent()) {
        String line = PIDS.stream().map(String::valueOf).collect(Collectors.joining(" ", "", "\n"));
        keeper.get().getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
        keeper.get().getOutputStream().flush();
      }
    } catch (IOException | HostException e) {
      DebugLog.failure("guarding against orphans", e);
    }
  }
}
