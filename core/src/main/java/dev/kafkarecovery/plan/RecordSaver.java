package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Saves the records that elections are about to remove. */
public interface RecordSaver {
  /**
   * An election that is about to be sent, with the partition as it was just seen.
   *
   * @param differences by broker, an offset from which its log is saved whoever is elected
   */
  record Removal(
      PartitionState partition, PlannedElection election, Map<Integer, Long> differences) {
    /**
     * Returns what an election has to save. A log that cannot be compared with the leader's may be
     * truncated anywhere, so all of it is saved.
     */
    public static Removal of(PartitionState partition, PlannedElection election) {
      Optional<ReplicaLog> elected = partition.log(election.leader());
      Map<Integer, Long> wholeLogs = new HashMap<>();
      for (Replica replica : partition.replicas()) {
        replica
            .log()
            .asOptional()
            .filter(log -> elected.isPresent() && Truncation.incomparable(elected.get(), log))
            .ifPresent(log -> wholeLogs.put(replica.broker(), log.startOffset()));
      }
      return new Removal(partition, election, wholeLogs);
    }
  }

  /**
   * What was saved.
   *
   * @param failed why not all of a partition's records could be saved
   * @param notes what nobody could save, such as records on a broker that is down
   * @param wrote whether anything was written, so that time has passed
   */
  record Saved(Map<TopicPartition, String> failed, List<String> notes, boolean wrote) {}

  /** Saves what is not saved yet. Returns soon once {@code stop} is true. */
  Saved save(List<Removal> removals, BooleanSupplier stop) throws InterruptedException;
}
