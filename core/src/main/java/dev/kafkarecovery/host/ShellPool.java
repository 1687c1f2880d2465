package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;

/** The open shells of one command. A failed login is not repeated at once. */
final class ShellPool implements AutoCloseable {
  private static final Duration RETRY = Duration.ofSeconds(3);

  private record Failure(String clause, Deadline retry) {}

  private final Supplier<ShellCommand> command;
  private final Logins logins;
  private final Deque<Shell> idle = new ConcurrentLinkedDeque<>();
  private volatile Optional<Failure> failure = Optional.empty();
  private volatile boolean closed;

  ShellPool(ShellCommand command, Logins logins) {
    this(() -> command, logins);
  }

  /** The same where the command is chosen at each login. */
  ShellPool(Supplier<ShellCommand> command, Logins logins) {
    this.command = command;
    this.logins = logins;
  }

  /** An idle shell, or else a new one. The caller closes it or gives it back. */
  Shell take() {
    for (Shell shell = idle.poll(); shell != null; shell = idle.poll()) {
      if (shell.alive()) {
        return shell;
      }
      shell.close();
    }
    return open();
  }

  Shell open() {
    return open(command.get());
  }

  /** Logs in with a variant of its command. */
  Shell open(ShellCommand variant) {
    Optional<Failure> recent = failure.filter(last -> !last.retry().passed());
    if (recent.isPresent() || closed) {
      throw new HostException(recent.map(Failure::clause).orElse("the shell is closed"));
    }
    try {
      return logins.run(() -> Shell.open(variant));
    } catch (HostException e) {
      failure = Optional.of(new Failure(String.valueOf(e.getMessage()), Deadline.after(RETRY)));
      throw e;
    }
  }

  void give(Shell shell) {
    idle.push(shell);
    if (closed) {
      close();
    }
  }

  int idle() {
    return idle.size();
  }

  @Override
  public void close() {
    closed = true;
    closeIdle();
  }

  void closeIdle() {
    for (Shell shell = idle.poll(); shell != null; shell = idle.poll()) {
      shell.close();
    }
  }
}
