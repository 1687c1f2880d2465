package dev.kafkarecovery.repair;

import java.util.Objects;

/**
 * What became of one change.
 *
 * @param subject such as a partition, a setting or a group
 * @param change such as {@code 3,4,1 -> 1,2}
 * @param detail the cause and the next step, unless it succeeded
 */
public record RepairResult(
    Action action, String subject, String change, Status status, String detail) {
  /** The kind of change. */
  public enum Action {
    MOVE,
    SET,
    RESTORE_SETTING,
    ADVANCE,
    REWIND,
    KEEP,
    ABORT,
    FENCE,
    ABANDON
  }

  /** How it ended. */
  public enum Status {
    /** Proposed, and not sent. */
    PLANNED,
    /** Read back from the cluster. */
    DONE,
    NOT_NEEDED,
    /** Not sent. */
    SKIPPED,
    FAILED,
    /** Sent, and not seen to be complete. */
    UNVERIFIED
  }

  public static RepairResult planned(Action action, String subject, String change) {
    return new RepairResult(action, subject, change, Status.PLANNED, "");
  }

  public RepairResult as(Status outcome, String why) {
    return new RepairResult(action, subject, change, outcome, why);
  }

  public RepairResult done() {
    return as(Status.DONE, "");
  }

  public RepairResult skipped(String why) {
    return as(Status.SKIPPED, why);
  }

  public boolean success() {
    return status == Status.DONE || status == Status.NOT_NEEDED;
  }

  boolean sent() {
    return status == Status.DONE || status == Status.UNVERIFIED;
  }

  /** Written out because results are map keys, and the generated methods are slow with C1. */
  @Override
  public boolean equals(Object other) {
    return other instanceof RepairResult that
        && action == that.action
        && status == that.status
        && subject.equals(that.subject)
        && change.equals(that.change)
        && detail.equals(that.detail);
  }

  @Override
  public int hashCode() {
    return Objects.hash(action, subject, change, status, detail);
  }
}
