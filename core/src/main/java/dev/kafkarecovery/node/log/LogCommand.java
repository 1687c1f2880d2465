package dev.kafkarecovery.node.log;

import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.host.ContainerCommand;
import dev.kafkarecovery.host.FollowedCommand;
import dev.kafkarecovery.host.ShellCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** A command that prints a broker's log. It is run again when it ends, as after a pod's restart. */
final class LogCommand implements LogFeed {
  private static final Duration AGAIN = Duration.ofSeconds(3);

  /** What is printed until the first pause is the past. */
  private static final Duration PAUSE = Duration.ofMillis(700);

  /** A runtime needs a moment to notice that its container has ended. */
  private static final Duration CONTAINER_PAUSE = Duration.ofSeconds(2);

  /** For {@link Backlog}. It includes the start of the command. */
  private static final Duration TRICKLE = Duration.ofSeconds(8);

  /** An old timestamp without a zone can look like the present, so none counts at first. */
  private static final Duration UNZONED_AFTER = Duration.ofSeconds(2);

  private final Supplier<ShellCommand> command;
  private Output output;
  private Optional<Output> previous = Optional.empty();

  /** Of one run of the command. */
  private final class Output {
    private final NodeLogs log = new NodeLogs();
    private final Backlog backlog = new Backlog(Ticker.SYSTEM, TRICKLE);
    private final Deadline unzoned = Deadline.after(UNZONED_AFTER);
    private final Deadline again = Deadline.after(AGAIN);
    private Optional<Long> lastNanos = Optional.empty();
    private boolean current;
    private boolean grew;
    private final ShellCommand started = command.get();
    private final boolean endsWithContainer = new ContainerCommand(started.words()).followsLog();
    private final FollowedCommand process = new FollowedCommand(started, this::add);

    private void add(ByteBuffer bytes) {
      synchronized (LogCommand.this) {
        backlog.add(bytes.remaining());
        log.add(bytes, System.nanoTime() / 1e9);
        lastNanos = Optional.of(System.nanoTime());
        grew |= current;
      }
    }

    /** Whether it printed a log, and not just the command's own messages. */
    boolean hasLog() {
      return log.logged() || (log.recognized() && process.failure().isEmpty());
    }

    boolean caughtUp() {
      if (!current) {
        backlog.report();
      }
      boolean paused =
          lastNanos
              .map(Ticker.SYSTEM::since)
              .filter(pause -> pause.compareTo(endsWithContainer ? CONTAINER_PAUSE : PAUSE) > 0)
              .isPresent();
      if (paused || !process.running()) {
        log.flush();
      }
      current |=
          !process.running()
              || backlog.over()
              || (paused && hasLog())
              || log.lastTime()
                  .filter(time -> time.zoned() || unzoned.passed())
                  .filter(time -> time.age(Instant.now()).toSeconds() < 2)
                  .isPresent();
      return current;
    }

    Reading reading() {
      if (endsWithContainer && !process.running() && process.failure().isEmpty()) {
        log.containerEnded();
      }
      Duration waited = lastNanos.map(Ticker.SYSTEM::since).orElse(Duration.ZERO);
      Duration age =
          grew
              ? waited
              : log.lastTime().map(time -> time.age(Instant.now())).orElse(Reading.UNDATED);
      return new Reading(log, age.compareTo(waited) > 0 ? age : waited);
    }
  }

  LogCommand(Supplier<ShellCommand> command) {
    this.command = command;
    output = new Output();
  }

  @Override
  public synchronized Optional<Reading> read() throws IOException {
    if (!output.process.running() && output.again.passed()) {
      output.process.close();
      previous =
          !output.hasLog() && previous.filter(Output::hasLog).isPresent()
              ? previous
              : Optional.of(output);
      output = new Output();
    }
    Optional<Output> shown =
        output.caughtUp() && (output.hasLog() || previous.isEmpty())
            ? Optional.of(output)
            : previous;
    Optional<String> failure =
        shown.filter(output -> !output.hasLog()).flatMap(output -> output.process.failure());
    if (failure.isPresent()) {
      throw new IOException("its log command " + failure.get());
    }
    return shown.map(Output::reading);
  }

  @Override
  public synchronized void close() {
    output.process.close();
  }
}
