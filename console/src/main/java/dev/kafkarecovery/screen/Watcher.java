package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Looks at the cluster again and again, on a thread of its own. */
final class Watcher implements Runnable {

  /**
   * What was seen.
   *
   * @param led partitions that were offline the last time and have a leader now
   */
  record Look(ClusterSnapshot snapshot, Map<TopicPartition, PartitionState> led) {}

  private final Cluster cluster;
  private final ConsoleSettings settings;
  private final Consumer<Look> seen;
  private final Consumer<String> failed;
  private Map<TopicPartition, PartitionState> offline = Map.of();

  Watcher(Cluster cluster, ConsoleSettings settings, Consumer<Look> seen, Consumer<String> failed) {
    this.cluster = cluster;
    this.settings = settings;
    this.seen = seen;
    this.failed = failed;
  }

  @Override
  public void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        try {
          look();
        } catch (ClusterException e) {
          failed.accept(String.valueOf(e.getMessage()));
        }
        Thread.sleep(settings.refresh().toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void look() throws InterruptedException {
    ClusterSnapshot snapshot =
        known(cluster.snapshot(Targets.ALL_OFFLINE, settings.logTimeLimit()));
    Map<TopicPartition, PartitionState> now =
        snapshot.partitions().stream()
            .collect(Collectors.toMap(PartitionState::id, partition -> partition));
    Set<TopicPartition> gone = new TreeSet<>(offline.keySet());
    gone.removeAll(now.keySet());
    Map<TopicPartition, PartitionState> led =
        gone.isEmpty()
            ? Map.of()
            : cluster.snapshot(Targets.of(gone), settings.logTimeLimit()).partitions().stream()
                .filter(partition -> !partition.offline())
                .collect(Collectors.toMap(PartitionState::id, partition -> partition));
    offline = now;
    seen.accept(new Look(snapshot, led));
  }

  /** Takes the same object again for each partition that is as before: it is compared quickly. */
  private ClusterSnapshot known(ClusterSnapshot seen) {
    return seen.with(
        seen.partitions().stream()
            .map(
                partition -> {
                  PartitionState before = offline.get(partition.id());
                  return before != null && before.equals(partition) ? before : partition;
                })
            .toList());
  }
}
