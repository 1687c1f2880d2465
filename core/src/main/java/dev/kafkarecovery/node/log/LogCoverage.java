package dev.kafkarecovery.node.log;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Until when a broker's log shows that it had no disk error. */
public record LogCoverage(Instant end) {
  /** How long a running broker may log nothing. */
  private static final Duration QUIET = Duration.ofMinutes(10);

  /** Empty if the log is not of the time when the broker served, or tells of trouble. */
  public static Optional<LogCoverage> of(LogFeed.Reading reading, ServerLog log, Instant now) {
    if (!log.showsService() || log.diskTrouble() != DiskTrouble.NONE) {
      return Optional.empty();
    }
    // A copy of a log is newer than its lines.
    Duration age = log.lastTime().map(time -> time.age(now)).orElse(Duration.ZERO);
    return Optional.of(
        new LogCoverage(now.minus(Collections.max(List.of(age, reading.silenceOf(log))))));
  }

  /**
   * Whether the log ends about when each directory was last served from. An older log cannot tell
   * of an error, and a broker that went on much longer may have lost that directory to one.
   */
  public boolean covers(List<Instant> lastServed) {
    return lastServed.stream()
        .allMatch(time -> Duration.between(time, end).abs().compareTo(QUIET) <= 0);
  }
}
