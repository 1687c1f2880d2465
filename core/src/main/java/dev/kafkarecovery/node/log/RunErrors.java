package dev.kafkarecovery.node.log;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The errors of one process, to find those that explain its end. */
final class RunErrors {
  /** In seconds. An older error is not taken for the reason of a fatal message. */
  private static final double RECENT = 60;

  /**
   * One logged message with its stack trace.
   *
   * @param number counts the messages of the log
   * @param rootCause the innermost exception; may be empty
   */
  private record Message(long number, String line, String rootCause, double second) {
    Optional<OrdinaryEvent> event() {
      return OrdinaryEvent.ofError(line, rootCause);
    }
  }

  private Optional<Message> last = Optional.empty();
  private Optional<Message> lastWithCause = Optional.empty();
  private Optional<Message> fatal = Optional.empty();
  private boolean onlyWarnings = true;

  /** The best explanation before the last message that is no {@link OrdinaryEvent}. */
  private Optional<Message> unusual = Optional.empty();

  /** A line of a message that reports an error. */
  void add(long number, String line, String exception, boolean warning, double second) {
    onlyWarnings &= warning;
    Optional<Message> same = last.filter(message -> message.number() == number);
    boolean explained = fatal.isPresent() && !fatal.get().rootCause().isEmpty();
    boolean duringShutdown = fatal.isPresent() && (explained || second - fatal.get().second() > 1);
    if (same.isEmpty() && duringShutdown) {
      return;
    }
    if (same.isEmpty()) {
      unusual = latestUnusual();
    }
    String root = exception.isEmpty() ? same.map(Message::rootCause).orElse("") : exception;
    last = Optional.of(new Message(number, same.map(Message::line).orElse(line), root, second));
    if (!root.isEmpty()) {
      lastWithCause = last;
    }
    if (fatal.filter(message -> message.number() == number).isPresent()) {
      fatal = Optional.of(new Message(number, fatal.get().line(), root, fatal.get().second()));
    }
  }

  /** A busy broker logs ordinary errors all the time, and they must not displace another. */
  private Optional<Message> latestUnusual() {
    if (last.isEmpty() || last.get().event().isPresent()) {
      return unusual;
    }
    boolean earlierSaysMore =
        unusual.isPresent()
            && !unusual.get().rootCause().isEmpty()
            && last.get().rootCause().isEmpty()
            && last.get().second() - unusual.get().second() <= RECENT;
    return earlierSaysMore ? unusual : last;
  }

  /** The first message that says that the process gives up. Its lines are added afterwards. */
  void giveUp(long number, String line, double second) {
    Optional<Message> recent =
        latestUnusual().filter(message -> second - message.second() <= RECENT);
    if (recent.isPresent()) {
      lastWithCause = recent;
    } else if (lastWithCause.filter(message -> second - message.second() <= RECENT).isEmpty()) {
      lastWithCause = last.filter(message -> second - message.second() <= RECENT);
    }
    fatal = Optional.of(new Message(number, line, "", second));
  }

  /** The process has gone on with its work. */
  void forgetWarnings() {
    if (onlyWarnings) {
      clear();
    }
  }

  /** The process has outlived all of them. */
  void clear() {
    if (fatal.isEmpty()) {
      onlyWarnings = true;
      last = Optional.empty();
      unusual = Optional.empty();
      lastWithCause = Optional.empty();
    }
  }

  private Optional<Message> explanation() {
    if (fatal.isPresent()) {
      return fatal
          .filter(message -> !message.rootCause().isEmpty())
          .or(() -> lastWithCause)
          .or(() -> fatal);
    }
    return latestUnusual().or(() -> last);
  }

  /** What the errors tell of, if all of them are ordinary. */
  Optional<OrdinaryEvent> ordinaryEvent() {
    return explanation().flatMap(Message::event);
  }

  boolean hasRootCause() {
    return explanation().filter(message -> !message.rootCause().isEmpty()).isPresent();
  }

  /** Whether that message is the fatal one, the last error, or the error that explains them. */
  boolean explains(long number) {
    return Stream.of(explanation(), fatal.or(() -> last))
        .flatMap(Optional::stream)
        .anyMatch(message -> message.number() == number);
  }

  /** The root cause, its message and the fatal message, as they may be shown; empty if none. */
  String shown() {
    List<String> lines = new ArrayList<>();
    explanation().ifPresent(message -> lines.addAll(List.of(message.rootCause(), message.line())));
    fatal.ifPresent(message -> lines.add(message.line()));
    Set<String> shown = new LinkedHashSet<>();
    for (String line : lines) {
      boolean repeatsRootCause =
          !shown.isEmpty() && line.endsWith(lines.get(0)) && !lines.get(0).isEmpty();
      if (!line.isEmpty() && !repeatsRootCause) {
        shown.add(LogSecrets.shown(line));
      }
    }
    return String.join(" | ", shown);
  }
}
