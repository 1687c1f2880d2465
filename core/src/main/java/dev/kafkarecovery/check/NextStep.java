package dev.kafkarecovery.check;

import dev.kafkarecovery.finding.RepairRequest;
import dev.kafkarecovery.repair.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What to do about a finding. Its label, its command and its key in the console all follow from
 * this.
 *
 * @param repair empty if no repair helps
 * @param after the findings that have to be repaired first
 */
public record NextStep(
    Finding finding, Action action, Optional<RepairRequest> repair, List<Finding.Kind> after) {
  /** The kinds of step. */
  public enum Action {
    RESTORE_CONTROLLER,
    /** Saves what stopped brokers would truncate. */
    COLLECT,
    /** Their brokers have started, and so have truncated them. */
    ACCEPT_LOSS,
    ELECT,
    /** If the brokers that are down will not come back. */
    MOVE,
    CONTINUE_MOVE,
    LOWER_MIN_ISR,
    ADVANCE,
    SWAP_BACK,
    REWIND,
    STOP_AND_REWIND,
    REWIND_OR_KEEP,
    /** Once the operator has checked the groups by hand. */
    ACCEPT_GROUPS,
    ABORT,
    /** If the producers are gone. */
    FENCE,
    /** Once the applications have new IDs. */
    ABANDON,
    RESTORE_RECORDS,
    RESTORE_SETTINGS,
    RAISE_EPOCHS,
    /** By a change of leadership, after which they send their markers again. */
    RELOAD_COORDINATORS,
    /** Where the lowered minimum ISR is the only one that can be met. */
    KEEP_SETTINGS,
    /** Changes the commits of a finding on request. */
    RESET,
    RECREATE,
    /** What keeps followers from copying has to be removed by hand. */
    FIX_FOLLOWERS,
    /** Leaders that refuse clients have to be repaired or stopped. */
    FIX_LEADERS,
    ADD_BROKERS,
    AWAIT_FOLLOWERS,
    AWAIT_REASSIGNMENT,
    AWAIT_COORDINATORS,
    AWAIT_WRITE,
    AWAIT_TRANSACTIONS,
    /** What could not be read has to become readable. */
    AWAIT_ANSWERS,
    TELL_OWNERS
  }

  /** A step for each finding, in the order in which the repairs are safe. */
  public static List<NextStep> of(Findings found) {
    return found.rows().stream().map(row -> new StepChoice(found, row).step()).toList();
  }

  /** Whether the recovery is finished without it. */
  public boolean optional() {
    return finding.kind().severity() == Finding.Severity.NOTICE;
  }

  /** Whether nothing can be done about it before an earlier step, or before time has passed. */
  public boolean waits() {
    return !after.isEmpty()
        || switch (action) {
          case AWAIT_FOLLOWERS,
              AWAIT_REASSIGNMENT,
              AWAIT_COORDINATORS,
              AWAIT_WRITE,
              AWAIT_TRANSACTIONS,
              AWAIT_ANSWERS ->
              true;
          default -> false;
        };
  }

  /** The repair as a script may run it unread; empty if there is none, or it needs the operator. */
  public Optional<RepairRequest> unattended() {
    return repair.flatMap(RepairRequest::unattended);
  }

  /**
   * The step to take now, after those that must not hide it: the operator may be unable to elect,
   * or to do what takes a decision or work by hand.
   */
  public static List<NextStep> first(List<NextStep> steps) {
    List<NextStep> first = new ArrayList<>();
    for (NextStep step :
        steps.stream()
            .filter(one -> !one.optional())
            .sorted(Comparator.comparing(NextStep::waits))
            .toList()) {
      first.add(step);
      if (!Set.of(
              Action.COLLECT,
              Action.ACCEPT_LOSS,
              Action.ELECT,
              Action.FENCE,
              Action.ABANDON,
              Action.RELOAD_COORDINATORS,
              Action.RESET,
              Action.FIX_FOLLOWERS,
              Action.FIX_LEADERS,
              Action.ADD_BROKERS)
          .contains(step.action)) {
        break;
      }
    }
    return first;
  }
}
