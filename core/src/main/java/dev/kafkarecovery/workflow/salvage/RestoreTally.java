package dev.kafkarecovery.workflow.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.restore.Obstacle;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Adds up what the threads of a restore do, and tells each new sum. Thread-safe. */
final class RestoreTally {
  private final Consumer<RestoreProgress> listener;
  private RestoreProgress now = RestoreProgress.NONE;

  RestoreTally(Consumer<RestoreProgress> listener) {
    this.listener = listener;
  }

  synchronized void add(int records, Position last, Duration throttle) {
    now =
        new RestoreProgress(
            now.acknowledged() + records,
            Optional.of(last),
            now.throttled() || !throttle.isZero(),
            now.obstacles());
    listener.accept(now);
  }

  synchronized void stopped(TopicPartition target, Obstacle obstacle) {
    Map<TopicPartition, Obstacle> obstacles = new TreeMap<>(now.obstacles());
    obstacles.putIfAbsent(target, obstacle);
    now = new RestoreProgress(now.acknowledged(), now.last(), now.throttled(), obstacles);
    listener.accept(now);
  }

  synchronized RestoreProgress now() {
    return now;
  }
}
