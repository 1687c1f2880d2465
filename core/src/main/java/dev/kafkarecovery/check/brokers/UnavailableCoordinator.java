package dev.kafkarecovery.check.brokers;

import dev.kafkarecovery.check.CorruptBatch;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import java.util.Optional;

/**
 * A partition of an internal topic that has a leader, but no working coordinator.
 *
 * @param batch the first corrupt batch of the leader's log, if one was found
 * @param logged the leader's last error about it
 */
public record UnavailableCoordinator(
    PartitionHealth partition,
    CoordinatorFault fault,
    Optional<CorruptBatch> batch,
    Observed<Optional<ErrorLog.Entry>> logged) {}
