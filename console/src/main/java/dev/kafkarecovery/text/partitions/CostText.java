package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;

/** The cost of elections, in the same words for their step and for their review. */
public record CostText(ElectionCost cost) {
  /** {@code up to 27 records of internal topics}. */
  public String lost() {
    List<String> parts = new ArrayList<>();
    if (cost.lost() > 0) {
      parts.add(
          records(cost.lost()) + (cost.internal() == cost.lost() ? " of internal topics" : ""));
    }
    if (cost.older() > 0) {
      parts.add(
          records(cost.older(), "older record")
              + ", unless saved separately from a stopped broker");
    }
    if (cost.unknown()) {
      parts.add(
          (parts.isEmpty() ? "unknown" : "an unknown number")
              + (cost.uncounted()
                  ? ""
                  : " (%s may have had more)".formatted(Words.brokers(cost.unread()))));
    }
    if (cost.remote()) {
      parts.add(
          parts.isEmpty() ? "perhaps records in tiered storage" : "perhaps more in tiered storage");
    }
    return parts.isEmpty() ? "none" : String.join(", plus ", parts);
  }

  /** Returns {@link #lost} for a narrow column. */
  public String briefLost() {
    long counted = cost.lost() + cost.older();
    boolean more = cost.unknown() || cost.remote();
    if (counted == 0) {
      return more ? Words.UNKNOWN : "none";
    }
    return records(counted) + (more ? " + unknown" : "");
  }

  public String saved() {
    return records(cost.saved());
  }

  /** Both as a clause. */
  public String brief() {
    return "lost: "
        + lost()
        + (cost.saved() == 0
            ? ""
            : cost.lost() + cost.older() == 0
                ? "; readable records are saved first"
                : "; others are saved first");
  }

  String records(long count) {
    return records(count, "record");
  }

  String records(long count, String noun) {
    return (cost.upperBound() ? "up to " : "") + Words.count(count, noun);
  }
}
