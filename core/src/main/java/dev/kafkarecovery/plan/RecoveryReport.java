package dev.kafkarecovery.plan;

import dev.kafkarecovery.plan.ResultCode.Outcome;
import java.util.List;

/**
 * What became of a plan.
 *
 * @param results one for each planned election, in the order of the plan
 * @param orders the partitions whose order of replicas was changed and not put back
 * @param notes what else has to be known, such as records that could not be saved
 * @param stopped somebody stopped the run, or the journal could not be written
 */
public record RecoveryReport(
    List<ElectionResult> results, List<OrderResult> orders, List<Note> notes, boolean stopped) {
  /**
   * Something beside the elections.
   *
   * @param detail may be empty
   */
  public record Note(Kind kind, String detail) {
    /** What it is about. */
    public enum Kind {
      /** The journal could not be written, so nothing more was sent. */
      JOURNAL,
      /** Records were removed that could not be saved, or will be. */
      SALVAGE,
      /** The reading right before an election missed a disk or a broker. */
      UNREAD,
      /** An unregistered broker was removed from assignments. */
      UNREGISTERED,
      /** A fault of this tool ended the run. */
      FAULT,
      /** The operator dismissed unfinished work. */
      DISMISSED
    }
  }

  public RecoveryReport {
    results = List.copyOf(results);
    orders = List.copyOf(orders);
    notes = List.copyOf(notes);
  }

  public long count(Outcome outcome) {
    return results.stream().filter(result -> result.code().outcome() == outcome).count();
  }

  /**
   * True if every partition of the plan has a leader as wanted, or had one before, and nothing is
   * left to do.
   */
  public boolean success() {
    return !stopped
        && orders.isEmpty()
        && results.stream().allMatch(result -> result.code().outcome().success());
  }
}
