package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Logs that look the same as an earlier copy: no configuration names their directories, and they do
 * not show the shutdown that ended their broker's last leadership.
 *
 * @param lastWrite in the directory that was written least recently, since only one of several may
 *     be a copy
 */
public record PossibleCopy(int broker, List<TopicPartition> partitions, Instant lastWrite) {
  /**
   * Returns one for each broker whose disk may stand for the newest log of these partitions.
   *
   * @param ownDisks the brokers whose directories are shown to be no copies
   */
  public static List<PossibleCopy> in(
      Collection<PartitionState> partitions, Set<Integer> ownDisks) {
    Map<Integer, List<TopicPartition>> ids = new TreeMap<>();
    Map<Integer, Map<String, Long>> lastWrites = new HashMap<>();
    for (PartitionState partition : partitions) {
      for (Replica replica : partition.replicas()) {
        int broker = replica.broker();
        if (!replica.onDisk()
            || ownDisks.contains(broker)
            || (partition.offline() && !partition.wasInSync(broker))) {
          continue;
        }
        Optional<Replica.Dated> written =
            replica
                .storage()
                .flatMap(Replica.Storage::dated)
                .filter(dated -> dated.writtenAtMs() < Long.MAX_VALUE);
        if (written.isPresent()) {
          ids.computeIfAbsent(broker, any -> new ArrayList<>()).add(partition.id());
          lastWrites
              .computeIfAbsent(broker, any -> new HashMap<>())
              .merge(
                  replica.storage().orElseThrow().logDir(), written.get().writtenAtMs(), Math::max);
        }
      }
    }
    List<PossibleCopy> copies = new ArrayList<>();
    ids.forEach((broker, own) ->
        copies.add(
            new PossibleCopy(
                broker,
                own,
                Instant.ofEpochMilli(
                    Collections.min(Objects.requireNonNull(lastWrites.get(broker)).values())))));
    return copies;
  }
}
