package dev.kafkarecovery.journal.repairs;

import java.util.List;

/**
 * A finding as journals and reports keep it.
 *
 * @param kind its code
 * @param count of partitions, groups, transactions, settings or records
 * @param subjects their names; for salvaged records, their directories
 */
public record FindingSummary(String kind, long count, List<String> subjects) {
  /** The same with no more than so many subjects. */
  public FindingSummary shortened(int most) {
    return new FindingSummary(kind, count, subjects.stream().limit(most).toList());
  }
}
