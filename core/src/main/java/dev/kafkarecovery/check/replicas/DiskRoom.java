package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What one broker can still take. Kafka puts a new replica into the log directory with the fewest
 * logs, whatever its space, and creates the replicas of one request in no known order. So each
 * volume must have room for the largest replicas, as many as it can be given.
 */
public final class DiskRoom {
  /** This part of a volume stays free. */
  private static final int RESERVE = 20;

  /** A log may grow by this part while it is copied. */
  private static final int GROWTH = 10;

  private final DiskUsage usage;
  private final List<DiskUsage.Volume> volumes;
  private final long[] free;
  private final Map<String, Integer> logs = new HashMap<>();

  /** The sizes of the new replicas, negated so that the largest comes first. */
  private final List<Long> added = new ArrayList<>();

  private long addedBytes;

  /**
   * The room that this broker has now.
   *
   * @param usage with all of its replicas
   */
  public DiskRoom(DiskUsage usage) {
    this.usage = usage;
    usage.open().forEach(dir -> logs.put(dir.path(), 0));
    Stream.concat(
            usage.places().values().stream(),
            usage.future().values().stream().map(Replica.Storage::logDir))
        .forEach(path -> logs.computeIfPresent(path, (same, count) -> count + 1));
    volumes =
        usage.volumes().stream()
            .filter(volume -> volume.paths().stream().anyMatch(logs::containsKey))
            .toList();
    free =
        volumes.stream()
            .mapToLong(volume -> volume.usableBytes() - volume.totalBytes() / RESERVE)
            .toArray();
    usage
        .future()
        .forEach((id, copy) ->
            reserve(copy.logDir(), grown(usage.sizes().getOrDefault(id, 0L)) - copy.sizeBytes()));
  }

  boolean known() {
    return !volumes.isEmpty();
  }

  /** Counts what a copy in flight still needs to reach this size. */
  void copying(TopicPartition id, long size) {
    String path = usage.places().get(id);
    if (path == null) {
      take(size);
    } else {
      reserve(path, grown(size) - usage.sizes().getOrDefault(id, 0L));
    }
  }

  private void reserve(String path, long bytes) {
    for (int i = 0; i < free.length; i++) {
      free[i] -= volumes.get(i).paths().contains(path) ? Math.max(0, bytes) : 0;
    }
  }

  /** Counts a new replica. */
  public void take(long size) {
    int at = Collections.binarySearch(added, -grown(size));
    added.add(at < 0 ? -at - 1 : at, -grown(size));
    addedBytes += grown(size);
  }

  /** Whether one more replica of this size fits, wherever Kafka puts it and the others. */
  public boolean fits(long size) {
    for (int i = 0; i < free.length; i++) {
      if (addedBytes + grown(size) > free[i]) {
        int most = most(volumes.get(i), added.size() + 1);
        if (most > 0 && largest(most, grown(size)) > free[i]) {
          return false;
        }
      }
    }
    return true;
  }

  private static long grown(long size) {
    return size + size / GROWTH;
  }

  /** How many of so many new logs a volume can get. */
  private int most(DiskUsage.Volume volume, int count) {
    int[] sorted = logs.values().stream().mapToInt(Integer::intValue).sorted().toArray();
    long sum = count;
    long level = Long.MAX_VALUE;
    for (int i = 0; i < sorted.length; i++) {
      sum += sorted[i];
      level = Math.min(level, (sum + i) / (i + 1));
    }
    long reached = level;
    return (int)
        Math.min(
            count,
            volume.paths().stream()
                .filter(logs::containsKey)
                .mapToLong(path -> Math.max(0, reached - logs.getOrDefault(path, 0)))
                .sum());
  }

  /** The sum of so many of the largest, among the added ones and one more. */
  private long largest(int count, long more) {
    if (count > added.size()) {
      return addedBytes + more;
    }
    return -added.subList(0, count - 1).stream().mapToLong(Long::longValue).sum()
        + Math.max(more, -added.get(count - 1));
  }
}
