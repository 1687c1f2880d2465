package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** Adds up what the threads of a restore do, and tells each new sum. Thread-safe. */
final class RestoreTally {
  private final Consumer<RestoreProgress> listener;
  private final Map<TopicPartition, RestoreBlocker> blockers = new ConcurrentSkipListMap<>();
  private RestoreProgress now =
      new RestoreProgress(
          0, 0, Optional.empty(), /* throttled= */ false, Collections.unmodifiableMap(blockers));

  RestoreTally(Consumer<RestoreProgress> listener) {
    this.listener = listener;
  }

  synchronized void add(int records, Position last, Duration throttle) {
    now =
        new RestoreProgress(
            now.acknowledged() + records,
            now.rewritten(),
            Optional.of(last),
            now.throttled() || !throttle.isZero(),
            now.blockers());
    listener.accept(now);
  }

  synchronized void addRewritten(int records) {
    now =
        new RestoreProgress(
            now.acknowledged(),
            now.rewritten() + records,
            now.last(),
            now.throttled(),
            now.blockers());
    listener.accept(now);
  }

  synchronized void stopped(TopicPartition target, RestoreBlocker blocker) {
    blockers.putIfAbsent(target, blocker);
    listener.accept(now);
  }

  synchronized RestoreProgress now() {
    return now;
  }
}
