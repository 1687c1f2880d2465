package dev.kafkarecovery.kafka;

import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * The last result of a costly read. It is reused for a short time, while its inputs are the same.
 */
final class CachedRead<K, V> {
  private static final Duration MAX_AGE = Duration.ofSeconds(30);

  private record Entry<K, V>(K inputs, V value, Deadline expiry) {}

  private volatile Optional<Entry<K, V>> last = Optional.empty();

  Optional<V> get(K inputs) {
    return last.filter(entry -> entry.inputs().equals(inputs) && !entry.expiry().passed())
        .map(Entry::value);
  }

  void put(K inputs, V value) {
    last = Optional.of(new Entry<>(inputs, value, Deadline.after(MAX_AGE)));
  }

  void forget() {
    last = Optional.empty();
  }
}
