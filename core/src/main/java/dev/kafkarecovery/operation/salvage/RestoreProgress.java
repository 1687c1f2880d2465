package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.Outcome;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import java.util.Map;
import java.util.Optional;

/**
 * How far a restore is, and in the end how far it came.
 *
 * @param acknowledged the records that all in-sync replicas have
 * @param rewritten the newer values that were written again, after restored records had replaced
 *     them
 * @param last the record that was acknowledged last
 * @param throttled whether a quota has slowed it
 * @param blockers the target partitions that did not get all their records
 */
public record RestoreProgress(
    long acknowledged,
    long rewritten,
    Optional<Position> last,
    boolean throttled,
    Map<TopicPartition, RestoreBlocker> blockers)
    implements Outcome {
  public static final RestoreProgress NONE =
      new RestoreProgress(0, 0, Optional.empty(), /* throttled= */ false, Map.of());

  @Override
  public boolean complete() {
    return blockers.isEmpty();
  }
}
