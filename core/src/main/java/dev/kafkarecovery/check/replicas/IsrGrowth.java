package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tells from the metadata alone whether the followers that lagged at a check have caught up. */
public final class IsrGrowth {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private IsrGrowth() {}

  public static List<PartitionHealth> awaited(ClusterHealth checked) {
    return checked.where(partition -> !partition.offline() && !partition.copying().isEmpty());
  }

  /**
   * Whether the ISR has grown in all these partitions, or in any that was below its minimum.
   * Blocks.
   */
  public static boolean since(List<PartitionHealth> awaited, Cluster cluster)
      throws InterruptedException {
    Set<String> topics = new HashSet<>();
    awaited.forEach(partition -> topics.add(partition.id().topic()));
    ClusterHealth now = cluster.repairs().assignments(topics, LIMIT);
    boolean all = true;
    for (PartitionHealth before : awaited) {
      boolean grown =
          now.partition(before.id())
              .filter(partition -> !before.isr().containsAll(partition.isr()))
              .isPresent();
      if (grown && before.belowMinIsr()) {
        return true;
      }
      all &= grown;
    }
    return all;
  }
}
