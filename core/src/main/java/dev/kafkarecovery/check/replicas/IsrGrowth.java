package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells from the metadata alone whether a check's partitions below the minimum ISR may have
 * recovered.
 */
public final class IsrGrowth {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private IsrGrowth() {}

  /** Whether any such partition has more in-sync replicas than at that check. Blocks. */
  public static boolean since(ClusterHealth checked, Cluster cluster) throws InterruptedException {
    List<PartitionHealth> below = checked.where(PartitionHealth::belowMinIsr);
    Set<String> topics = new HashSet<>();
    below.forEach(partition -> topics.add(partition.id().topic()));
    ClusterHealth now = cluster.repairs().assignments(topics, LIMIT);
    for (PartitionHealth before : below) {
      int inSync = now.partition(before.id()).map(partition -> partition.isr().size()).orElse(0);
      if (inSync > before.isr().size()) {
        return true;
      }
    }
    return false;
  }
}
