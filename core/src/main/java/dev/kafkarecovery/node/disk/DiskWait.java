package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.common.Activity;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;

/**
 * How long a reading waits for disks. Slow is not broken: a disk that is needed is waited for until
 * it falls silent. The others get a short time, and their reading goes on in the background.
 *
 * @param limit of silence
 * @param needed by broker
 * @param otherLimit of the whole wait for a disk that is not needed
 */
public record DiskWait(
    Duration limit, Targets.Disks reading, IntPredicate needed, Duration otherLimit) {
  private static final Duration UNNEEDED = Duration.ofSeconds(5);

  /** The detail of the missing evidence for a disk that was not waited for. */
  public static final String STILL_READING = "it is still being read";

  /** Waits for every disk. */
  public static DiskWait of(Duration silence) {
    return of(silence, Targets.Disks.AWAITED, List.of());
  }

  /** Waits for the disks that these partitions depend on; for all if none is given. */
  public static DiskWait of(
      Duration silence, Targets.Disks reading, List<PartitionState> partitions) {
    Set<Integer> replicas = new HashSet<>();
    partitions.forEach(partition -> replicas.addAll(partition.assignment()));
    // Any disk may have a former replica of a partition with a leader.
    boolean all = partitions.isEmpty() || !partitions.stream().allMatch(PartitionState::offline);
    return new DiskWait(
        silence,
        reading,
        broker -> reading != Targets.Disks.IN_BACKGROUND && (all || replicas.contains(broker)),
        Collections.min(List.of(silence, UNNEEDED)));
  }

  /** This wait, for a reading that also looks for damage. */
  public DiskWait verifying() {
    return new DiskWait(limit, Targets.Disks.VERIFIED, needed, otherLimit);
  }

  /** The wait that ends at the operator's limit, also while bytes arrive. */
  DiskWait endingAfter(Duration time) {
    return new DiskWait(limit, reading, broker -> false, time);
  }

  <T> T await(int broker, Activity work, Future<T> result)
      throws InterruptedException, ExecutionException, TimeoutException {
    return needed.test(broker)
        ? work.await(result, limit)
        : result.get(otherLimit.minus(work.elapsed()).toMillis(), TimeUnit.MILLISECONDS);
  }
}
