package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import java.time.Duration;

/** A way to ask brokers about their log recovery, also while they do not serve yet. */
public interface RecoverySource {
  /**
   * Asks one broker. Called by several threads, for each broker by one at a time.
   *
   * @param timeLimit after which it should give up; whoever calls does not rely on that
   * @return {@code NOT_REQUESTED} where this source is not meant for this broker
   */
  Observed<RecoveryGauges> read(Broker broker, Duration timeLimit) throws InterruptedException;
}
