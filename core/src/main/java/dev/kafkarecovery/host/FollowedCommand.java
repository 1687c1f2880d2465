package dev.kafkarecovery.host;

import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A user's command, such as {@code journalctl -f}, whose output is passed on as it comes. Standard
 * error is joined to it, so that their order holds.
 */
public final class FollowedCommand implements AutoCloseable {
  /** Ends the command when its standard input closes, which it does even if we are killed. */
  private static final String LEASH =
      "exec 3<&0; \"$@\" </dev/null 2>&1 & p=$!; { read -r _ <&3; kill %s; } >/dev/null 2>&1 & wait $p";

  private static final int KEPT = 2_000;

  private final ShellCommand command;
  private final Process process;
  private final Thread reader;
  private volatile String tail = "";

  /** Starts it. The listener is called on another thread. */
  public FollowedCommand(ShellCommand command, Consumer<ByteBuffer> listener) {
    this.command = command;
    process =
        ChildProcesses.start(
            command,
            Stream.concat(
                    Stream.of(
                        "sh", "-c", LEASH.formatted(ChildProcesses.SETSID ? "0" : "$p"), "sh"),
                    command.executable().stream())
                .toList());

    reader = ChildProcesses.background("followed-command", () -> read(listener));
  }

  private void read(Consumer<ByteBuffer> listener) {
    byte[] bytes = new byte[64 * 1024];
    try (InputStream in = process.getInputStream()) {
      for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
        int kept = Math.min(count, KEPT);
        String text = tail + new String(bytes, count - kept, kept, StandardCharsets.UTF_8);
        tail = text.substring(Math.max(0, text.length() - KEPT));
        listener.accept(ByteBuffer.wrap(bytes, 0, count));
      }
    } catch (IOException e) {
      // It has ended.
    }
    DebugLog.log("process %d: the output of %s ended", process.pid(), command);
  }

  /** Whether more output can come. */
  public boolean running() {
    return reader.isAlive() || process.isAlive();
  }

  /** Why it failed; empty while it runs, and after a success. */
  public Optional<String> failure() {
    if (running() || process.exitValue() == 0) {
      return Optional.empty();
    }
    String said = StderrTail.lineOf(command.hideArguments(tail));
    return Optional.of(
        "%s failed%s"
            .formatted(
                command, said.isEmpty() ? " with status " + process.exitValue() : ": " + said));
  }

  @Override
  public void close() {
    ChildProcesses.end(process);
  }
}
