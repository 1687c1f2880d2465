package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.restore.Obstacle;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** Adds up what the threads of a restore do, and tells each new sum. Thread-safe. */
final class RestoreTally {
  private final Consumer<RestoreProgress> listener;
  private final Map<TopicPartition, Obstacle> obstacles = new ConcurrentSkipListMap<>();
  private RestoreProgress now =
      new RestoreProgress(
          0, Optional.empty(), /* throttled= */ false, Collections.unmodifiableMap(obstacles));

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
    obstacles.putIfAbsent(target, obstacle);
    listener.accept(now);
  }

  synchronized RestoreProgress now() {
    return now;
  }
}
