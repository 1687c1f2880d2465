package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.Set;

/**
 * What a repair is proposed from.
 *
 * @param recheck for a repair that compares the findings again before it sends
 * @param onDisks the partitions on supplied disks, whose records are salvaged before a move
 */
public record RepairInput(
    RecoveryContext context, Findings findings, Recheck recheck, Set<TopicPartition> onDisks) {
  /** Reads the findings again. */
  public interface Recheck {
    /**
     * Checks once.
     *
     * @throws ClusterException if no broker answers
     */
    Findings run() throws InterruptedException;

    /** Checks, and again for a moment while a change of leadership may cause the findings. */
    Findings confirmed() throws InterruptedException;
  }
}
