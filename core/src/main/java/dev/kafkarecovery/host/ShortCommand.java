package dev.kafkarecovery.host;

import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a command to its end. */
public final class ShortCommand {
  private ShortCommand() {}

  /**
   * Gives what it printed. Throws a {@link HostException} with its last words if it fails or hangs.
   */
  public static String run(ShellCommand command, String input) {
    Process process = ChildProcesses.start(command, command.executable());
    StderrTail stderr = new StderrTail(command, process);
    AtomicBoolean hung = new AtomicBoolean();
    var unused =
        process
            .onExit()
            .orTimeout(Shell.SILENCE.toSeconds(), TimeUnit.SECONDS)
            .exceptionally(late -> {
              hung.set(true);
              ChildProcesses.end(process);
              return process;
            });
    try {
      try (OutputStream in = process.getOutputStream()) {
        in.write(input.getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        // It has failed before it read, and says why.
      }
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() == 0) {
        return output;
      }
    } catch (IOException e) {
      DebugLog.failure("reading a command's output", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ChildProcesses.end(process);
    }
    if (hung.get()) {
      throw new HostException(
          "%s did not answer within %d s".formatted(command, Shell.SILENCE.toSeconds()));
    }
    String reason = stderr.line();
    throw reason.isEmpty()
        ? new HostException(command + " failed without a message", HostException.Kind.SILENT)
        : new HostException("%s failed: %s".formatted(command, reason));
  }
}
