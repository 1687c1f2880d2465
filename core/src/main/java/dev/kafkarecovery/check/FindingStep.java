package dev.kafkarecovery.check;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What to do about a finding. Its label, its command and its key in the console all follow from
 * this.
 *
 * @param repair empty if no repair helps
 * @param after the stages that have to be repaired first
 */
public record FindingStep(FindingAction action, Optional<RepairRequest> repair, List<Stage> after) {
  public static FindingStep manual(FindingAction action) {
    return new FindingStep(action, Optional.empty(), List.of());
  }

  public static FindingStep repair(FindingAction action, RepairRequest request) {
    return new FindingStep(action, Optional.of(request), List.of());
  }

  /** The same step, which has to wait for that stage if the condition holds. */
  public FindingStep after(Stage stage, boolean condition) {
    if (!condition) {
      return this;
    }
    return new FindingStep(
        action, repair, Stream.concat(after.stream(), Stream.of(stage)).toList());
  }

  /** Whether nothing can be done about it before an earlier step, or before time has passed. */
  public boolean waits() {
    return !after.isEmpty() || action.waits();
  }

  /** The repair as a script may run it unread; empty if there is none, or it needs the operator. */
  public Optional<RepairRequest> unattended() {
    return repair.flatMap(RepairRequest::unattended);
  }
}
