package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Offsets of a partition that are only in remote storage, and that an election puts at risk. Kafka
 * deletes a remote segment that reaches beyond the new leader's history.
 *
 * @param to exclusive
 * @param lost whether the new leader lacks them; else it has them, but only in remote storage
 */
public record RemoteRange(TopicPartition id, long from, long to, boolean lost) {
  /**
   * Whether a partition may have remote segments, whatever its readable logs show.
   *
   * @param clusterTiered decides for a topic whose configuration was not read
   */
  public static boolean mayExist(
      TopicPartition id, Map<String, TopicPolicy> policies, boolean clusterTiered) {
    TopicPolicy policy = policies.get(id.topic());
    return policy == null ? clusterTiered && !id.internal() : policy.tiered();
  }

  /** The ranges to copy before this broker is elected. */
  public static List<RemoteRange> of(PartitionState partition, int leader) {
    List<RemoteRange> ranges = new ArrayList<>();
    Impact.offloadedAtRisk(partition, leader)
        .ifPresent(offsets -> {
          long start = partition.log(leader).orElseThrow().startOffset();
          ranges.add(new RemoteRange(partition.id(), start, start + offsets, /* lost= */ false));
        });
    lost(partition, leader).ifPresent(ranges::add);
    return ranges;
  }

  /** The same offsets, with each range that continues the one before it joined to that. */
  public static List<RemoteRange> joined(List<RemoteRange> ranges) {
    List<RemoteRange> all = new ArrayList<>();
    for (RemoteRange next : ranges) {
      RemoteRange last = all.isEmpty() ? null : all.get(all.size() - 1);
      if (last != null && last.id.equals(next.id) && last.to == next.from) {
        all.set(
            all.size() - 1, new RemoteRange(last.id, last.from, next.to, last.lost || next.lost));
      } else {
        all.add(next);
      }
    }
    return all;
  }

  /** What other replicas truncate under this leader and do not have on their disks. */
  public static Optional<RemoteRange> lost(PartitionState partition, int leader) {
    long from = Long.MAX_VALUE;
    long to = 0;
    for (Replica replica : partition.replicas()) {
      long offsets = Truncation.offloaded(partition, leader, replica.broker());
      if (offsets > 0) {
        long localStart =
            partition.log(replica.broker()).orElseThrow().localStartOffset().orElseThrow();
        from = Math.min(from, localStart - offsets);
        to = Math.max(to, localStart);
      }
    }
    return from < to
        ? Optional.of(new RemoteRange(partition.id(), from, to, /* lost= */ true))
        : Optional.empty();
  }
}
