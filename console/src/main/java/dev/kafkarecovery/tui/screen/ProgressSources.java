package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.quorum.DifferencesOperation;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.node.progress.RecoverySource;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.node.progress.SourceAddresses;
import dev.kafkarecovery.node.progress.SourceTrial;
import dev.kafkarecovery.store.FileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Where the console reads the log recovery of starting brokers. */
public interface ProgressSources {
  /** Starts a watch over the current sources; empty if there are none. */
  Optional<RecoveryWatch> apply(Consumer<Map<Integer, BrokerRecovery>> listener);

  /** Reads the disks and the journals while no broker answers. Blocks. */
  default void readStopped(Collector collector) throws InterruptedException {}

  /** The save of what differs between these disks; empty if the console may not save. */
  default Optional<DifferencesOperation> saveDifferences(StoppedCluster stopped) {
    return Optional.empty();
  }

  /** Empty if the sources cannot be changed, as for a saved snapshot. */
  default Optional<Editor> editor() {
    return Optional.empty();
  }

  /** Changes the sources. Unusable settings throw an {@link InvalidOptionException}. */
  interface Editor {
    /** Takes the sources that were saved for this cluster ID; true if there are any. */
    boolean select(String clusterId);

    List<SourceAddresses> configured();

    /** Whether any source is set, of whatever kind. */
    default boolean any() {
      return !configured().isEmpty();
    }

    /** Prepares a source for each meaning of what the user typed. */
    Map<SourceAddresses, RecoverySource> candidates(String typed);

    /** Reads through a log or a shell that the user typed. Blocks. */
    default SourceTrial tryOut(SourceAddresses source, List<Broker> brokers)
        throws InterruptedException {
      return new SourceTrial(source, List.of(), List.of());
    }

    /** Replaces the addresses of that kind for this session. */
    void use(SourceAddresses addresses);

    /** Writes them to {@link #file}, or throws a {@link FileException}. */
    void save(String clusterId, SourceAddresses addresses);

    Path file();
  }
}
