package dev.kafkarecovery.repair;

import java.util.List;
import java.util.Optional;

/**
 * One row of a check.
 *
 * @param count of partitions, groups, transactions, settings or records
 * @param subjects their names; for salvaged records, their directories
 */
public record Finding(Kind kind, long count, List<String> subjects) {
  /** What a finding means for applications. */
  public enum Severity {
    BLOCKING,
    UNKNOWN,
    /** Applications work, but the recovery is not finished. */
    PENDING,
    /** Worth knowing. Nothing is shown to be stuck. */
    NOTICE
  }

  /** In the order in which the repairs are safe. */
  public enum Kind {
    NO_CONTROLLER(Severity.UNKNOWN),
    UNSAVED_RECORDS(Severity.PENDING),
    OFFLINE(Severity.BLOCKING),
    LEADERS_NOT_SERVING(Severity.BLOCKING),
    INTERNAL_TOPIC_MISSING(Severity.BLOCKING),
    INTERNAL_BELOW_MIN_ISR(Severity.BLOCKING),
    COORDINATOR_UNAVAILABLE(Severity.BLOCKING),
    GROUPS_WILL_SKIP(Severity.BLOCKING),
    GROUPS_UNCERTAIN(Severity.UNKNOWN),
    GROUPS_UNCHECKED(Severity.UNKNOWN),
    BELOW_MIN_ISR(Severity.BLOCKING),
    HIGH_WATERMARK_BEHIND(Severity.BLOCKING),
    HANGING_TRANSACTIONS(Severity.BLOCKING),
    OPEN_TRANSACTIONS(Severity.BLOCKING),
    PRODUCER_EPOCHS_SET_BACK(Severity.BLOCKING),
    STUCK_TRANSACTIONAL_IDS(Severity.BLOCKING),
    GROUPS_AT_CORRUPT_BATCH(Severity.BLOCKING),
    REPLICAS_SWAPPED(Severity.PENDING),
    REPLICAS_OFFLINE(Severity.PENDING),
    REPLICAS_OUT_OF_SYNC(Severity.PENDING),
    NOT_RESTORED(Severity.PENDING),
    TEMPORARY_SETTINGS(Severity.PENDING),
    UNKNOWN(Severity.UNKNOWN),
    GROUPS_SET_BACK(Severity.NOTICE),
    GROUPS_MOVED_ON(Severity.NOTICE),
    GROUPS_BEFORE_LOG_START(Severity.NOTICE),
    GROUPS_OLD_EPOCH(Severity.NOTICE),
    LONG_TRANSACTIONS(Severity.NOTICE),
    TRANSACTIONS_CANNOT_START(Severity.NOTICE),
    REASSIGNMENTS_STALLED(Severity.NOTICE);

    private final Severity severity;

    Kind(Severity severity) {
      this.severity = severity;
    }

    public Severity severity() {
      return severity;
    }

    /** What is wrong with the commits of such a finding, if they are changed only on request. */
    public Optional<Rewind.Cause> resetCause() {
      return Optional.ofNullable(
          switch (this) {
            case GROUPS_AT_CORRUPT_BATCH -> Rewind.Cause.CORRUPT;
            case GROUPS_BEFORE_LOG_START -> Rewind.Cause.BEFORE_LOG_START;
            case GROUPS_OLD_EPOCH -> Rewind.Cause.OLD_EPOCH;
            default -> null;
          });
    }
  }
}
