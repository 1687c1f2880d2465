package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.List;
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

        @Override
        public void testDisks(List<ReplacedLeader> leaders) {}

        @Override
        public Optional<String> oldCopy(int broker) {
          return Optional.empty();
        }

        @Override
        public Set<Integer> ownDisks() {
          return Set.of();
        }

        @Override
        public boolean hasAllDirectories(int broker) {
          return false;
        }
      };

  /** Searches the metadata logs and the logs. Blocks for a limited time. */
  ElectionTraces read(ClusterHealth health) throws InterruptedException;

  /** The partitions on the supplied disks, by broker. A snapshot reads their logs. */
  Map<Integer, Set<TopicPartition>> onDisks();

  /** When a stopped broker last wrote its high watermarks, as it does every few seconds. */
  Optional<Instant> lastUsed(int broker);

  /**
   * Returns that time, unless a record of this log is so much newer that the broker's clock was
   * behind.
   */
  default Optional<Instant> lastUsed(int broker, ReplicaLog log) {
    Instant newest = Instant.ofEpochMilli(log.lastTimestampMs().orElse(0));
    // A broker writes its checkpoints every 5 s by default.
    return lastUsed(broker).filter(time -> time.plusSeconds(30).isAfter(newest));
  }

  /** Empty if the disk has no checkpoint for it. A snapshot then shows a guess. */
  OptionalLong checkpointedHighWatermark(int broker, TopicPartition id);

  /** Lets {@link #oldCopy} go by these leaders too, once a snapshot has read their logs. */
  void testDisks(List<ReplacedLeader> leaders);

  /** Why a broker's disk is taken for an old copy; empty if it is not. */
  Optional<String> oldCopy(int broker);

  /** Whether a broker's configuration or log shows that none of its directories is left out. */
  boolean hasAllDirectories(int broker);

  /** Returns the brokers whose supplied directories are shown to be no earlier copies. */
  Set<Integer> ownDisks();
}
