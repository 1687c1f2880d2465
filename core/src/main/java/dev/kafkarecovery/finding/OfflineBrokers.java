package dev.kafkarecovery.finding;

import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What is known about the brokers that have offline replicas.
 *
 * @param failedDirs the offline log directories of live brokers
 * @param unsaved what stopped brokers would remove from their logs
 * @param starts the advice on starting each stopped broker
 * @param lost those that the journals record as declared lost
 */
public record OfflineBrokers(
    Map<Integer, List<String>> failedDirs,
    UnsavedRecords unsaved,
    Map<Integer, StartAdvice> starts,
    Set<Integer> lost) {
  /** See {@link StartAdvice#withoutLost}. */
  public OfflineBrokers withoutLost() {
    return new OfflineBrokers(failedDirs, unsaved, StartAdvice.withoutLost(starts, lost), lost);
  }
}
