package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.kafka.common.KafkaException;

/**
 * Where a start would truncate logs because their segments are damaged. Kafka checks every batch of
 * the segments that it recovers, which can be far more than is worth reading here.
 *
 * @param offsets for each log that would lose intact records, the first offset that it loses
 * @param unreadable the logs whose segments could not be read
 * @param skippedBytes of the segments that were too many to read
 */
public record RecoveryDamage(
    Map<TopicPartition, Long> offsets, List<TopicPartition> unreadable, long skippedBytes) {
  private static final long LOCAL_BUDGET = 256L << 20;
  private static final long REMOTE_BUDGET = 8L << 20;

  /** What opening a segment costs, in bytes. */
  private static final long PER_SEGMENT = 64 << 10;

  private record Work(TopicPartition id, DiskLog log, long baseOffset) {}

  /** Reads the logs that are known to be damaged, and the others as far as a budget allows. */
  public static RecoveryDamage of(NodeDisk disk, List<TopicPartition> partitions) {
    long budget = disk.host().remote() ? REMOTE_BUDGET : LOCAL_BUDGET;
    long skipped = 0;
    Map<Host, List<Work>> byHost = new HashMap<>();
    for (StorageDirectory directory : disk.directories()) {
      for (TopicPartition id : partitions) {
        LogFolder folder = directory.logs().get(id);
        if (folder == null || !folder.hasRecords()) {
          continue;
        }
        NavigableMap<Long, Long> segments = directory.recovered(id, folder);
        if (segments.isEmpty()) {
          continue;
        }
        long bytes = segments.values().stream().mapToLong(Long::longValue).sum();
        long cost = bytes + PER_SEGMENT * segments.size();
        if (cost > budget && !folder.damaged()) {
          skipped += bytes;
          continue;
        }
        budget -= Math.min(budget, cost);
        DiskLog log = folder.diskLog().orElseThrow();
        byHost
            .computeIfAbsent(log.folder().host(), any -> new ArrayList<>())
            .add(new Work(id, log, segments.firstKey()));
      }
    }
    Map<TopicPartition, Long> offsets = new ConcurrentHashMap<>();
    Set<TopicPartition> unreadable = new ConcurrentSkipListSet<>();
    byHost.forEach(
        (host, all) ->
            host.batch(
                all,
                work -> {
                  try {
                    work.log()
                        .firstDamage(work.baseOffset())
                        .ifPresent(at -> offsets.put(work.id(), at));
                  } catch (IOException | UncheckedIOException | KafkaException e) {
                    unreadable.add(work.id());
                  }
                }));
    return new RecoveryDamage(offsets, List.copyOf(unreadable), skipped);
  }
}
