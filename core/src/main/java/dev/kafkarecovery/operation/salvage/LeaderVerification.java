package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.HoleSearch;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Reads all that the leaders share with stopped brokers' disks. Epochs and log ends do not show a
 * hole, and followers copy it, so such a disk may have the only intact copy.
 *
 * @param snapshot of the partitions on those disks
 */
public record LeaderVerification(ClusterSnapshot snapshot, Set<Integer> brokers) {
  /**
   * What the reading found.
   *
   * @param holes the offsets that a leader does not serve; a run without an end begins at a corrupt
   *     batch
   * @param failed why a log was not read to its end
   * @param compacted the partitions in which only corrupt batches could be found
   */
  public record Result(
      Map<TopicPartition, List<Offsets>> holes,
      Map<TopicPartition, String> failed,
      Set<TopicPartition> compacted) {}

  /** Returns the partitions that it would read. */
  public List<TopicPartition> partitions() {
    return snapshot.partitions().stream()
        .filter(partition -> !shared(partition).isEmpty())
        .map(PartitionState::id)
        .toList();
  }

  /** Estimates how much it would read. */
  public long bytes() {
    long bytes = 0;
    for (PartitionState partition : snapshot.partitions()) {
      for (TruncatedRange range : shared(partition)) {
        Replica disk = partition.replica(range.broker()).orElseThrow();
        bytes +=
            LogTail.of(partition, disk, range.from()).bytes().orElse(0)
                - LogTail.of(partition, disk, range.to()).bytes().orElse(0);
      }
    }
    return bytes;
  }

  /** Returns the local offsets that each disk has in common with the leader, by their epochs. */
  private List<TruncatedRange> shared(PartitionState partition) {
    List<TruncatedRange> ranges = new ArrayList<>();
    int leader = partition.leader().orElse(-1);
    ReplicaLog led = partition.log(leader).orElse(null);
    for (int broker : partition.brokers(Replica::onDisk)) {
      ReplicaLog own = partition.log(broker).orElse(null);
      if (led != null && own != null && brokers.contains(broker)) {
        long from = Math.max(localStart(led), localStart(own));
        long to = Truncation.offset(led, own).orElse(0);
        if (from < to) {
          ranges.add(
              new TruncatedRange(
                  partition.id(), partition.topicId(), broker, leader, from, to, led.endOffset()));
        }
      }
    }
    return ranges;
  }

  private static long localStart(ReplicaLog log) {
    return log.localStartOffset().orElse(log.startOffset());
  }

  /**
   * Blocks. Unless the context is read-only, it journals each hole, so that the next save includes
   * its records.
   */
  public Result run(RecoveryContext context, BooleanSupplier stop) throws InterruptedException {
    Result result = new Result(new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
    Map<String, TopicPolicy> policies = context.cluster().topicPolicies();
    try (Activity reading = Activity.begin("Verifying the leaders' logs")) {
      reading.expectBytes(bytes());
      HoleSearch search = new HoleSearch(context.cluster()::readLog, stop);
      for (PartitionState partition : snapshot.partitions()) {
        if (partition.log(partition.leader().orElse(-1)).isEmpty()) {
          result.failed().put(partition.id(), "no leader has answered");
        }
        TopicPolicy policy = policies.get(partition.id().topic());
        List<LogTail> unsaved =
            verify(partition, search, policy == null || policy.compacted(), result);
        if (!unsaved.isEmpty() && context.readOnly().isEmpty()) {
          PartitionReading seen =
              PartitionReading.besideLeader(partition, context.sources())
                  .withLeaderLacking(Objects.requireNonNull(result.holes().get(partition.id())));
          context
              .log()
              .record(
                  List.of(
                      new IncidentEvent.Read(seen), new IncidentEvent.Unsaved(unsaved, List.of())));
        }
      }
    }
    return result;
  }

  /** Adds one partition to the result, and returns each disk's log from its first hole on. */
  private List<LogTail> verify(
      PartitionState partition, HoleSearch search, boolean compacted, Result result)
      throws InterruptedException {
    List<LogTail> unsaved = new ArrayList<>();
    Set<Offsets> all = new LinkedHashSet<>();
    for (TruncatedRange range : shared(partition)) {
      List<Offsets> holes = new ArrayList<>();
      try {
        search.run(range, compacted, holes::add);
      } catch (SalvageException e) {
        result.failed().put(partition.id(), String.valueOf(e.getMessage()));
      }
      if (compacted) {
        result.compacted().add(partition.id());
      }
      if (!holes.isEmpty()) {
        all.addAll(holes);
        result.holes().put(partition.id(), List.copyOf(all));
        unsaved.add(
            LogTail.of(
                partition, partition.replica(range.broker()).orElseThrow(), holes.get(0).from()));
      }
    }
    return unsaved;
  }
}
