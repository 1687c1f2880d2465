package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** The metadata logs, logs and disks in which elections by others can be found. Thread-safe. */
public interface ElectionSources {

  ElectionSources NONE =
      new ElectionSources() {
        @Override
        public ElectionTraces read(ClusterHealth health) {
          return ElectionTraces.NONE;
        }

        @Override
        public Map<Integer, Set<TopicPartition>> onDisks() {
          return Map.of();
        }

        @Override
        public OptionalLong checkpointedHighWatermark(int broker, TopicPartition id) {
          return OptionalLong.empty();
        }

        @Override
        public Optional<Instant> lastUsed(int broker) {
          return Optional.empty();
        }
      };

  /** Searches the metadata logs and the logs. Blocks for a limited time. */
  ElectionTraces read(ClusterHealth health) throws InterruptedException;

  /** The partitions on the supplied disks, by broker. A snapshot reads their logs. */
  Map<Integer, Set<TopicPartition>> onDisks();

  /** When a stopped broker last wrote its high watermarks, as it does every few seconds. */
  Optional<Instant> lastUsed(int broker);

  /** Empty if the disk has no checkpoint for it. A snapshot then shows a guess. */
  OptionalLong checkpointedHighWatermark(int broker, TopicPartition id);
}
