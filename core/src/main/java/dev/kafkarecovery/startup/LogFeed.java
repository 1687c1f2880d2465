package dev.kafkarecovery.startup;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Keeps a {@link BrokerLog} up to date. Its monitor guards the log. */
interface LogFeed extends AutoCloseable {
  /**
   * What has been read.
   *
   * @param silence how long nothing was written, at least
   */
  record Reading(BrokerLog log, Duration silence) {}

  /**
   * Reads what is new. Blocks.
   *
   * @return empty while the first output is still coming
   * @throws IOException with a clause for the operator
   */
  Optional<Reading> read() throws IOException;

  @Override
  default void close() {}
}
