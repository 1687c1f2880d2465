package dev.kafkarecovery.startup;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.disk.DiskHints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/** Compares the disks of stopped brokers without a cluster. */
public final class StartOrder {
  private static final String ANY_TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAA";

  private StartOrder() {}

  /** For each broker with a disk, in how many partitions another disk has a newer log. */
  public static Map<Integer, Integer> behind(BrokerDisks disks, Duration timeLimit)
      throws InterruptedException {
    Map<Integer, Integer> behind = new TreeMap<>();
    Map<TopicPartition, List<Replica>> replicas = new HashMap<>();
    disks
        .contents()
        .forEach(
            (broker, contents) -> {
              behind.put(broker, 0);
              contents
                  .folders()
                  .keySet()
                  .forEach(
                      id ->
                          replicas
                              .computeIfAbsent(id, any -> new ArrayList<>())
                              .add(
                                  new Replica(
                                      broker,
                                      Replica.State.NOT_LIVE,
                                      Observed.unknown(Observed.Reason.NOT_LIVE, ""))));
            });
    List<PartitionState> shared =
        replicas.entrySet().stream()
            .filter(one -> one.getValue().size() > 1)
            .map(
                one ->
                    new PartitionState(
                        one.getKey(),
                        ANY_TOPIC_ID,
                        OptionalInt.empty(),
                        false,
                        0,
                        one.getValue(),
                        List.of(),
                        Observed.known(List.of()),
                        List.of(),
                        Observed.unknown(Observed.Reason.NOT_REQUESTED, "")))
            .toList();
    for (PartitionState partition :
        disks.addLogs(shared, Set.of(), DiskHints.NONE, new ArrayList<>(), timeLimit)) {
      for (Replica replica : partition.replicas()) {
        Optional<ReplicaLog> own = replica.log().asOptional();
        if (own.isEmpty()) {
          behind.remove(replica.broker());
        } else if (partition.replicas().stream()
            .flatMap(one -> one.log().asOptional().stream())
            .anyMatch(other -> own.get().endsBefore(other.lastEpoch(), other.endOffset()))) {
          behind.computeIfPresent(replica.broker(), (id, count) -> count + 1);
        }
      }
    }
    return behind;
  }
}
