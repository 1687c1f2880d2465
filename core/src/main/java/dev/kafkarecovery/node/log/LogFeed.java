package dev.kafkarecovery.node.log;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Keeps {@link NodeLogs} up to date. Its monitor guards them. */
public interface LogFeed extends AutoCloseable {
  /**
   * What has been read.
   *
   * @param silence how long nothing was written, at least; {@link #UNDATED} if nothing tells
   */
  record Reading(NodeLogs logs, Duration silence) {
    /** Output without any time may be of any age, so this is longer than any real silence. */
    static final Duration UNDATED = Duration.ofDays(100_000);

    /** The other containers' lines are no sign of life from this one. */
    Duration silenceOf(ServerLog log) {
      double newest = logs.lastTime().map(LogTime::second).orElse(0.0);
      double own = log.lastTime().map(LogTime::second).orElse(newest);
      return silence.plusSeconds((long) (newest - own));
    }
  }

  /**
   * Reads what is new. Blocks.
   *
   * @return empty while the first output is still coming
   * @throws IOException with a clause for the operator
   */
  Optional<Reading> read() throws IOException;

  /**
   * The user who owns the log on the broker's host; empty for a command, or for what may be a copy.
   */
  default OptionalLong owner() throws IOException {
    return OptionalLong.empty();
  }

  @Override
  default void close() {}
}
