package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.tui.presenter.ResumePresenter;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Looks at the cluster again and again, on a thread of its own. */
final class Watcher implements Runnable {

  /**
   * What was seen.
   *
   * @param led partitions that were offline the last time and have a leader now
   * @param resumed set at the first look at a cluster
   */
  record Refresh(
      ClusterSnapshot snapshot,
      Map<TopicPartition, PartitionState> led,
      Optional<ResumePresenter.Resumed> resumed) {}

  private final Cluster cluster;
  private final ConsoleSettings settings;
  private final BrokerDisks disks;
  private final Function<String, RecoveryContext> contexts;
  private Optional<String> clusterId = Optional.empty();

  /** Until a look has carried it. */
  private Optional<ResumePresenter.Resumed> resumed = Optional.empty();

  private final Consumer<Refresh> seen;
  private final Consumer<ClusterException> failed;
  private Map<TopicPartition, PartitionState> offline = Map.of();

  Watcher(
      Cluster cluster,
      ConsoleProgram.Setup setup,
      Function<String, RecoveryContext> contexts,
      Consumer<Refresh> seen,
      Consumer<ClusterException> failed) {
    this.cluster = cluster;
    settings = setup.settings();
    disks = setup.disks();
    this.contexts = contexts;
    this.seen = seen;
    this.failed = failed;
  }

  @Override
  public void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        try {
          readCluster();
        } catch (ClusterException e) {
          failed.accept(e);
        }
        Thread.sleep(settings.refresh().toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void readCluster() throws InterruptedException {
    ClusterSnapshot read =
        cluster.snapshot(
            Targets.ALL_OFFLINE.with(Targets.Disks.IN_BACKGROUND), settings.logTimeLimit());
    RecoveryContext context = contexts.apply(read.clusterId());
    if (!clusterId.equals(Optional.of(read.clusterId()))) {
      resumed = Optional.of(ResumePresenter.read(context, read, disks, settings.logTimeLimit()));
      clusterId = Optional.of(read.clusterId());
      if (!resumed.get().disks().isEmpty()) {
        readCluster();
        return;
      }
    }
    ClusterSnapshot snapshot =
        known(context.log().lastSeen().withLastSeen(read, Targets.ALL_OFFLINE));
    Map<TopicPartition, PartitionState> now =
        snapshot.partitions().stream()
            .collect(Collectors.toMap(PartitionState::id, partition -> partition));
    Set<TopicPartition> gone = new TreeSet<>(offline.keySet());
    gone.removeAll(now.keySet());
    Refresh refresh =
        new Refresh(snapshot, ResumePresenter.led(cluster, gone, settings.logTimeLimit()), resumed);
    offline = now;
    resumed = Optional.empty();
    seen.accept(refresh);
  }

  /** Takes the same object again for each partition that is as before: it is compared quickly. */
  private ClusterSnapshot known(ClusterSnapshot seen) {
    return seen.with(
        seen.partitions().stream()
            .map(partition -> {
              PartitionState before = offline.get(partition.id());
              return before != null && before.equals(partition) ? before : partition;
            })
            .toList());
  }
}
