package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.cluster.TopicPartition;

/**
 * A replica on a live broker that is outside the ISR and copies nothing.
 *
 * @param adding whether a reassignment adds it
 * @param detail the throttle, or the broker's error
 */
public record StalledFollower(
    TopicPartition id, int broker, int leader, boolean adding, Cause cause, String detail) {
  /** The probable reason. */
  public enum Cause {
    THROTTLED,
    /** Its broker does not tell its log end. */
    UNREADABLE,
    /** Its broker follows no partition of that leader, although it should follow several. */
    NO_CONNECTION,
    /**
     * Its broker follows other partitions of that leader, so Kafka has marked this one as failed.
     */
    FAILED,
    /** Either of those two: the brokers share no other partition. */
    UNCLEAR,
    /** A run that recreated it ended before it was added again. */
    REMOVED
  }

  /** Whether only that helps. */
  boolean needsRecreating() {
    return recreatable() && (cause == Cause.FAILED || cause == Cause.REMOVED);
  }

  /** Whether deleting it and copying it again can help. */
  public boolean recreatable() {
    return !adding && cause != Cause.THROTTLED && cause != Cause.NO_CONNECTION;
  }
}
