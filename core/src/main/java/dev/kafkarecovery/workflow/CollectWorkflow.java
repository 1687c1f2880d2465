package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.RecordSaver;
import dev.kafkarecovery.execute.RecordSaver.Removal;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.Salvager;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/** Saves what stopped brokers would truncate at their start. It does not change the cluster. */
public final class CollectWorkflow {
  /**
   * What was collected.
   *
   * @param events what the journal should say about it
   * @param undecided partitions with live replicas of which none can be named as the next leader
   * @param alone how many partitions have no live replica, so that nothing truncates their logs
   * @param offloaded whether some truncated records are only in tiered storage
   */
  public record Collected(
      RecordSaver.Saved saved,
      List<IncidentEvent> events,
      List<TopicPartition> undecided,
      int alone,
      boolean offloaded) {}

  private CollectWorkflow() {}

  /**
   * Compares the disks in a snapshot with the present or recommended leaders, and saves the rest.
   */
  public static Collected run(
      Cluster cluster, ClusterSnapshot snapshot, Path directory, BooleanSupplier stop)
      throws InterruptedException {
    List<Removal> removals = new ArrayList<>();
    List<TopicPartition> undecided = new ArrayList<>();
    int alone = 0;
    for (PartitionState partition : snapshot.partitions()) {
      OptionalInt leader =
          partition.offline()
              ? RecoveryPlanner.SNAPSHOT_ONLY.decide(partition).leader()
              : partition.leader();
      if (leader.isPresent()) {
        // Other live replicas follow the leader, and may be behind for a moment.
        List<Replica> compared =
            partition.replicas().stream()
                .filter(replica -> replica.broker() == leader.getAsInt() || replica.onDisk())
                .toList();
        removals.add(
            new Removal(
                partition.withReplicas(compared),
                new PlannedElection(partition.id(), leader.getAsInt(), Optional.empty(), "")));
      } else if (partition.replicas().stream().anyMatch(Replica::online)) {
        undecided.add(partition.id());
      } else {
        alone++;
      }
    }
    try (Salvager salvager = Salvager.open(directory, snapshot.clusterId(), cluster::readLog)) {
      RecordSaver.Saved saved = salvager.save(removals, stop);
      List<IncidentEvent> events = new ArrayList<>();
      // The outages tell which incident the records belong to.
      snapshot
          .only(PartitionState::offline)
          .partitions()
          .forEach(
              one ->
                  events.add(
                      new IncidentEvent.Offline(one.id(), one.leaderEpoch(), snapshot.takenAt())));
      salvager
          .takeSaved()
          .forEach(
              span ->
                  events.add(new IncidentEvent.Saved(span, directory.toAbsolutePath().toString())));
      return new Collected(
          saved,
          events,
          undecided,
          alone,
          removals.stream()
              .anyMatch(
                  one ->
                      one.partition().assignment().stream()
                          .anyMatch(
                              broker ->
                                  Truncation.offloaded(
                                          one.partition(), one.election().leader(), broker)
                                      > 0)));
    }
  }
}
