package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;

/**
 * Where a start would truncate logs because their segments are damaged. Kafka checks every batch of
 * the segments that it recovers, which can take hours from here. So only a little is verified
 * unasked.
 *
 * @param offsets for each log that would lose intact records, the first offset that it loses
 * @param unreadable the logs whose segments could not be read
 * @param unverified the bytes that were left out, of each log that has any
 * @param possible nothing shows that the broker was merely killed, so those bytes may be damaged
 */
public record RecoveryDamage(
    Map<TopicPartition, Long> offsets,
    List<TopicPartition> unreadable,
    Map<TopicPartition, Long> unverified,
    boolean possible) {
  static final RecoveryDamage NONE = new RecoveryDamage(Map.of(), List.of(), Map.of(), false);

  /** Tests set this property to replace both budgets. */
  private static final String BUDGET = "kafka.recovery.verify.bytes";

  /** About a second's reading each. */
  private static final long LOCAL_BUDGET = 256L << 20;

  static final long REMOTE_BUDGET = 8L << 20;

  /** What opening a segment costs, in bytes. */
  private static final long PER_SEGMENT = 64 << 10;

  private record Work(DiskLog log, RecoveredSegments segments) {}

  /** The partition with the damage that was found in this broker's replica. */
  public PartitionState mark(int broker, PartitionState partition) {
    Long offset = offsets.get(partition.id());
    return offset == null ? partition : partition.damagedAt(broker, offset);
  }

  /** Verifies logs as far as a budget allows, and adds what was verified earlier. Blocks. */
  static RecoveryDamage of(List<DiskLog> logs) {
    boolean remote = logs.stream().anyMatch(log -> log.folder().host().remote());
    long budget = Long.getLong(BUDGET, remote ? REMOTE_BUDGET : LOCAL_BUDGET);
    boolean possible = false;
    Map<TopicPartition, Long> offsets = new ConcurrentHashMap<>();
    Map<TopicPartition, Long> unverified = new TreeMap<>();
    Set<TopicPartition> unreadable = new ConcurrentSkipListSet<>();
    Map<Host, List<Work>> byHost = new HashMap<>();
    List<DiskLog> damagedFirst =
        new ArrayList<>(logs.stream().filter(log -> log.plain().anyDamage()).toList());
    boolean anyDamaged = !damagedFirst.isEmpty();
    damagedFirst.addAll(logs);
    for (DiskLog log : new LinkedHashSet<>(damagedFirst)) {
      try {
        RecoveredSegments segments = log.recovered();
        // Known segments count too, or each repetition would read another budget.
        long cost =
            segments.bytes() == 0 ? 0 : segments.bytes() + PER_SEGMENT * segments.files().size();
        long left = cost <= budget ? 0 : segments.unverifiedBytes();
        budget -= cost <= budget ? cost : 0;
        if (left > 0) {
          unverified.merge(log.id(), left, Long::sum);
          segments.damageMet().ifPresent(at -> offsets.merge(log.id(), at, Math::min));
          possible |= log.plain().mayLackWrites(segments.files().lastEntry().getValue());
        } else if (cost > 0) {
          byHost
              .computeIfAbsent(log.folder().host(), any -> new ArrayList<>())
              .add(new Work(log, segments));
        }
      } catch (IOException | UncheckedIOException e) {
        unreadable.add(log.id());
      }
    }

    byHost.forEach((host, all) ->
        host.batch(
            all,
            work -> {
              try {
                work.segments()
                    .firstDamage(bytes -> {})
                    .ifPresent(at -> offsets.merge(work.log().id(), at, Math::min));
              } catch (IOException | UncheckedIOException | KafkaException e) {
                work.segments().cache().failed(e);
                unreadable.add(work.log().id());
              }
            }));
    return new RecoveryDamage(
        offsets, List.copyOf(unreadable), unverified, possible || anyDamaged || !offsets.isEmpty());
  }

  /**
   * Verifies all that the budget leaves out, so that {@link #of} knows it afterwards. Blocks.
   *
   * @throws CancellationException once it is told to stop. Finished segments stay verified
   */
  static RecoveryDamage inFull(int broker, List<DiskLog> logs, BooleanSupplier stop) {
    RecoveryDamage before = of(logs);
    if (before.unverified.isEmpty()) {
      return before;
    }
    Set<TopicPartition> unreadable = new TreeSet<>(before.unreadable);
    try (Activity activity = Activity.begin("Verifying broker " + broker)) {
      activity.expect(before.unverifiedBytes(), Activity.Share.BYTES);
      for (DiskLog log : logs) {
        AtomicLong left = new AtomicLong(before.unverified.getOrDefault(log.id(), 0L));
        log.cache().verification().take();
        try {
          var unused =
              log.recovered()
                  .firstDamage(bytes -> {
                    if (stop.getAsBoolean() || Thread.currentThread().isInterrupted()) {
                      throw new CancellationException("the verification was stopped");
                    }
                    left.addAndGet(-bytes);
                    activity.advance(bytes);
                  });
        } catch (IOException | UncheckedIOException | KafkaException e) {
          log.cache().failed(e);
          unreadable.add(log.id());
        } finally {
          log.cache().verification().release();
        }
        activity.advance(left.get());
      }
    }
    RecoveryDamage after = of(logs);
    Map<TopicPartition, Long> unverified = new TreeMap<>(after.unverified);
    unverified.keySet().removeAll(unreadable);
    return new RecoveryDamage(after.offsets, List.copyOf(unreadable), unverified, after.possible);
  }

  public long unverifiedBytes() {
    return unverified.values().stream().mapToLong(Long::longValue).sum();
  }
}
