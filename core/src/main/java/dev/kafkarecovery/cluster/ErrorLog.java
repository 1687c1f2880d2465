package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The errors that live brokers have logged since their last start. */
public interface ErrorLog {
  ErrorLog NONE = broker -> Observed.unknown(Observed.Reason.NOT_REQUESTED, "");

  /**
   * One entry of a log.
   *
   * @param text without secrets, and with the root cause of its exception
   * @param partitions the names in it that may be partitions
   * @param leader the broker that a replica fetcher failed to fetch from
   */
  record Entry(
      String text, Set<String> partitions, OptionalInt leader, Optional<StartFault> cause) {}

  /** Oldest first. Blocks for a limited time. */
  Observed<List<Entry>> of(Broker broker) throws InterruptedException;

  /** Whether {@link #suspects} would read this broker's log. Does not block. */
  default boolean watches(Broker broker) {
    return false;
  }

  /**
   * Returns the faults of its host or disk that a broker has logged lately. Blocks for a limited
   * time.
   */
  default List<StartFault> suspects(Broker broker) {
    return List.of();
  }
}
