package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient.Failure;
import org.apache.kafka.common.errors.CorruptRecordException;

/**
 * Why a partition takes no more records.
 *
 * @param detail a clause with the figures
 */
public record RestoreBlocker(Cause cause, String detail) {
  /** Each has its own next step. */
  public enum Cause {
    NO_TOPIC,
    NO_PARTITION,
    RECREATED,
    NO_LEADER,
    BELOW_MIN_ISR,
    PERMISSION,
    TOO_LARGE,
    NO_KEY,
    TIMESTAMP_REJECTED,
    TIMESTAMP_EXPIRED,
    HANGING_TRANSACTION,
    RUNNING_TRANSACTION,
    OVERWROTE_NEWER_VALUE,
    BROKE_ORDER,
    /** The leader's log is not as it was scanned. */
    LOG_CHANGED,
    DAMAGED_FILE,
    CORRUPT_TARGET,
    FLAWED_LEADER,
    MISSING_FILE,
    LOCAL_FAILURE,
    UNREACHABLE,
    BROKER_ERROR,
    STOPPED
  }

  static RestoreBlocker of(Failure failure) {
    Cause cause =
        switch (failure.answer().error()) {
          case "NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND" -> Cause.BELOW_MIN_ISR;
          case "TOPIC_AUTHORIZATION_FAILED", "CLUSTER_AUTHORIZATION_FAILED" -> Cause.PERMISSION;
          case "MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE" -> Cause.TOO_LARGE;
          case "INVALID_TIMESTAMP" -> Cause.TIMESTAMP_REJECTED;
          case "LEADER_NOT_AVAILABLE" -> Cause.NO_LEADER;
          case "UNKNOWN_TOPIC_OR_PARTITION" -> Cause.NO_TOPIC;
          case "OUT_OF_ORDER_SEQUENCE_NUMBER", "DUPLICATE_SEQUENCE_NUMBER" -> Cause.LOG_CHANGED;
          case "NETWORK_EXCEPTION" -> Cause.UNREACHABLE;
          default -> Cause.BROKER_ERROR;
        };
    return new RestoreBlocker(cause, String.valueOf(failure.getMessage()));
  }

  /** Ends the work on one partition. */
  public static final class BlockedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Cause reason;

    BlockedException(Cause reason, String detail) {
      super(detail);
      this.reason = reason;
    }

    BlockedException(RestoreBlocker blocker) {
      this(blocker.cause(), blocker.detail());
    }

    public RestoreBlocker blocker() {
      return new RestoreBlocker(reason, String.valueOf(getMessage()));
    }
  }

  /**
   * Returns the blocker for a failure while records were read. Saved files are verified first, so a
   * corrupt batch is the target's.
   */
  static RestoreBlocker of(RuntimeException failure) {
    return failure instanceof CorruptRecordException
        ? new RestoreBlocker(Cause.CORRUPT_TARGET, "its leader has a corrupt batch")
        : new RestoreBlocker(Cause.LOCAL_FAILURE, String.valueOf(failure.getMessage()));
  }
}
