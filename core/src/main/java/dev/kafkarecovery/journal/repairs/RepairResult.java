package dev.kafkarecovery.journal.repairs;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Optional;

/**
 * What became of one change.
 *
 * @param movedOn whether a group committed again before it could be rewound
 * @param detail the cause and the next step, unless it succeeded
 */
public record RepairResult(RepairChange what, Status status, String detail, boolean movedOn) {
  /** The kind of change. */
  public enum Action {
    MOVE,
    SET,
    RESTORE_SETTING,
    ADVANCE,
    REFRESH,
    REWIND,
    KEEP,
    ABORT,
    FENCE,
    ABANDON,
    DISMISS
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

  public static RepairResult planned(RepairChange what) {
    return new RepairResult(what, Status.PLANNED, "", /* movedOn= */ false);
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static RepairResult decode(RepairCodec.Stored stored) {
    return RepairCodec.decode(stored);
  }

  @JsonValue
  RepairCodec.Stored encode() {
    return RepairCodec.encode(this);
  }

  public Action action() {
    return what.action();
  }

  /** For people: such as a partition, a setting or a group. */
  public String subject() {
    return what.subject();
  }

  /** For people: such as {@code 3,4,1 -> 1,2}. */
  public String change() {
    return what.change();
  }

  public RepairResult as(Status outcome, String why) {
    return new RepairResult(what, outcome, why, /* movedOn= */ false);
  }

  /** A rewind that is too late; {@code how} continues the clause that says so. */
  public RepairResult overtaken(String how) {
    return new RepairResult(
        what, Status.SKIPPED, RepairCodec.MOVED_ON + " " + how, /* movedOn= */ true);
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

  /** Whether it is a completed move to fewer replicas. */
  public boolean loweredFactor() {
    return success()
        && what instanceof RepairChange.Move move
        && move.to().size() < move.from().size();
  }

  /** Returns the partition in which it aborts a transaction; empty for any other change. */
  public Optional<TopicPartition> abortsIn() {
    return RepairCodec.abortsIn(what);
  }
}
