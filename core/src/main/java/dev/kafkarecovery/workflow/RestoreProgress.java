package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.restore.Obstacle;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** How far a restore is. Thread-safe. */
public final class RestoreProgress {
  private final Map<TopicPartition, Obstacle> obstacles = new TreeMap<>();
  private long acknowledged;
  private Optional<Position> last = Optional.empty();
  private boolean throttled;

  synchronized void add(int records, Position position, Duration throttle) {
    acknowledged += records;
    last = Optional.of(position);
    throttled |= !throttle.isZero();
  }

  synchronized void stopped(TopicPartition target, Obstacle obstacle) {
    obstacles.putIfAbsent(target, obstacle);
  }

  /** The records that all in-sync replicas have. */
  public synchronized long acknowledged() {
    return acknowledged;
  }

  /** The record that was acknowledged last. */
  public synchronized Optional<Position> last() {
    return last;
  }

  /** Whether a quota has slowed the restore. */
  public synchronized boolean throttled() {
    return throttled;
  }

  /** The target partitions that did not get all their records. */
  public synchronized Map<TopicPartition, Obstacle> obstacles() {
    return new TreeMap<>(obstacles);
  }
}
