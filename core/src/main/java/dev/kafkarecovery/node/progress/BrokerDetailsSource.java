package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import java.time.Duration;
import java.util.Set;

/** Knows more of brokers than their gauges tell. */
public interface BrokerDetailsSource extends AutoCloseable {
  BrokerDetailsSource NONE = (broker, byGauges) -> byGauges;

  /** What is known of a broker in all. Does not block. */
  BrokerRecovery refine(Broker broker, BrokerRecovery byGauges);

  /** Whether a first reading of this broker is under way, and has not been silent for this long. */
  default boolean reading(int broker, Duration silence) {
    return false;
  }

  /** Stops looking at all other brokers. */
  default void retain(Set<Integer> brokers) {}

  @Override
  default void close() {}
}
