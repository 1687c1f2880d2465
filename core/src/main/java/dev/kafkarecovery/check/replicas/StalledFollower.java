package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.CorruptBatch;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Optional;

/**
 * A replica on a live broker that is outside the ISR and copies nothing.
 *
 * @param adding whether a reassignment adds it
 * @param detail the throttle, or the broker's error
 * @param batch the leader's batch that it cannot pass
 * @param logged its broker's last error about the partition or the leader
 */
public record StalledFollower(
    TopicPartition id,
    int broker,
    int leader,
    boolean adding,
    Cause cause,
    String detail,
    Optional<CorruptBatch> batch,
    Observed<Optional<ErrorLog.Entry>> logged) {
  /** The probable reason. */
  public enum Cause {
    /** The next batch that it needs is corrupt on the leader. */
    CORRUPT_BATCH,
    THROTTLED,
    /** Its broker does not tell its log end. */
    UNREADABLE,
    /** Its broker follows no partition of that leader, although it should follow several. */
    NO_CONNECTION,
    /**
     * Its broker is in sync in other partitions of that leader, so Kafka has probably marked this
     * one as failed.
     */
    FAILED,
    /** Either of those two: the brokers share no other partition. */
    UNCLEAR,
    /** A run that recreated it ended before it was added again. */
    REMOVED
  }

  /** Whether recreating it deletes a log. One that was removed is only added again. */
  boolean deletesLog() {
    return recreatable() && cause != Cause.REMOVED;
  }

  /** Whether only recreating it helps. */
  boolean needsRecreating() {
    return recreatable() && (cause == Cause.FAILED || cause == Cause.REMOVED);
  }

  /** Whether deleting it and copying it again can help. */
  public boolean recreatable() {
    return !adding
        && cause != Cause.CORRUPT_BATCH
        && cause != Cause.THROTTLED
        && cause != Cause.NO_CONNECTION;
  }
}
