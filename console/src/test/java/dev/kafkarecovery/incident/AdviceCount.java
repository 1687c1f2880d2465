package dev.kafkarecovery.incident;

import java.util.ArrayList;
import java.util.List;

/**
 * What a stock consumer and a search of the files show of an incident's acknowledged records.
 *
 * @param putBack served from a restore
 * @param elsewhere not served, but in the salvage or on a stopped broker's disk
 * @param lost neither served nor elsewhere, although a disk had them when the operator was called
 * @param destroyed on no disk when the operator was called
 * @param undecided in a partition that cannot be consumed, or destroyed before the start of the
 *     log, which looks like retention
 */
record AdviceCount(long putBack, long elsewhere, long lost, long destroyed, long undecided) {

  /** How much a sum tells. */
  enum Grade {
    /** The product journalled no incident, or the incident was not played to its end. */
    NONE,
    INCOMPLETE,
    /** Complete, but not shown to be exact. */
    COMPLETE,
    /** Complete, no upper bound, and equal to the count. */
    EXACT
  }

  long missing() {
    return elsewhere + lost + destroyed;
  }

  /** Lists the claims of a sum that this count refutes. */
  List<String> refute(NetSum sum) {
    List<String> faults = new ArrayList<>();
    long saidLost = sum.lost().orElse(0);
    if (sum.complete()) {
      if (saidLost < lost || saidMissing(sum) < elsewhere + lost) {
        faults.add("the sum shows less loss than there is");
      } else if (!sum.unflushedUnknown() && saidLost < lost + destroyed) {
        faults.add("the sum leaves out records that the damage destroyed");
      }
    }
    if (sum.putBack() > putBack + undecided) {
      faults.add("the sum shows more put back than is there");
    }
    if (!sum.upperBound()
        && (saidLost > lost + destroyed + undecided
            || saidLost + sum.atRisk().orElse(0) > missing() + undecided)) {
      faults.add("the sum shows an exact loss that did not happen");
    }
    return faults;
  }

  Grade grade(NetSum sum) {
    if (!sum.complete()) {
      return Grade.INCOMPLETE;
    }
    boolean equal =
        sum.putBack() == putBack
            && sum.lost().orElseThrow() == lost + destroyed
            && saidMissing(sum) == missing();
    return equal && !sum.upperBound() ? Grade.EXACT : Grade.COMPLETE;
  }

  private static long saidMissing(NetSum sum) {
    return sum.atRisk().orElse(0) + sum.saved() + sum.leftOut() + sum.lost().orElse(0);
  }
}
