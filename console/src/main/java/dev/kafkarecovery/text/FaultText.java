package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.finding.CorruptBatch;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The evidence for a live broker's fault in words. */
final class FaultText {
  /** Many partitions fail for one reason. */
  private static final int QUOTES_PER_BROKER = 2;

  private final Map<Integer, Set<String>> lines = new TreeMap<>();

  /** Notes what was, or was not, found in a broker's log. */
  void logged(int broker, Observed<Optional<ErrorLog.Entry>> error) {
    Set<String> own = lines.computeIfAbsent(broker, any -> new LinkedHashSet<>());
    if (own.size() >= QUOTES_PER_BROKER) {
      return;
    }
    error
        .asOptional()
        .flatMap(line -> line)
        .ifPresent(line -> own.add("Broker %d logged: %s".formatted(broker, line.text())));
    if (!error.isKnown() && !error.isUnknown(Observed.Reason.NOT_REQUESTED)) {
      own.add("Broker %d: %s".formatted(broker, error.why().orElseThrow().detail()));
    }
  }

  List<String> lines() {
    return lines.values().stream().flatMap(Set::stream).toList();
  }

  /** Where a batch is corrupt, and how to let another replica lead. */
  static String corrupt(CorruptBatch batch, PartitionHealth partition, ClusterHealth health) {
    String fault =
        "the batch at offset %d is corrupt on its leader, broker %d"
            .formatted(batch.offset(), partition.leader());
    if (batch.intactCopies().isEmpty()) {
      return fault
          + ", and no in-sync replica was seen to have it intact. A restart does not help. Keep the logs of all replicas: one that is not in sync may have that batch";
    }
    String server =
        Words.shell(health.cluster().broker(partition.leader()).orElseThrow().address());
    // A reassignment completes once the leader is healthy, and then deletes what it removes.
    List<Integer> staying = new ArrayList<>(batch.intactCopies());
    staying.removeAll(partition.reassignment().removing());
    boolean cancel = staying.isEmpty();
    Integer intact = cancel ? batch.intactCopies().get(0) : staying.get(0);
    List<Integer> order = new ArrayList<>(partition.replicas());
    order.remove(intact);
    order.add(0, intact);
    if (cancel) {
      order.removeAll(partition.reassignment().adding());
    }
    String found =
        "%s, and intact on broker %d. Only that batch was verified there, so first copy the partition's folder on broker %d, and replace that replica before it leads again."
            .formatted(fault, intact, partition.leader());
    // Kafka's tool refuses a list with a broker that is not live, even if it only reorders it.
    List<Integer> down = new ArrayList<>(order);
    down.removeIf(id -> health.cluster().broker(id).filter(Broker::live).isPresent());
    if (!down.isEmpty()) {
      return "%s Kafka's tools cannot move the leadership while %s %s down. Leave any reassignment as it is, and check again when that has changed"
          .formatted(found, Words.brokers(down), Words.are(down.size()));
    }
    if (!cancel && partition.reassignment().removing().contains(partition.leader())) {
      found += " Its reassignment will then complete, and delete that folder.";
    }
    List<String> commands = new ArrayList<>();
    if (cancel) {

      commands.add(reassign(server, partition.id(), order, "--cancel --preserve-throttles"));
    }
    commands.add(reassign(server, partition.id(), order, "--execute --additional"));
    commands.add(
        "kafka-leader-election.sh --bootstrap-server %s --election-type preferred --topic=%s --partition %d"
            .formatted(server, Words.shell(partition.id().topic()), partition.id().partition()));
    return "%s %s (add each tool's client properties if the cluster needs them): %s"
        .formatted(
            found,
            cancel
                ? "Cancel its reassignment, which would delete the intact copy, and move the leadership"
                : "Move the leadership",
            String.join(" && ", commands));
  }

  private static String reassign(
      String server, TopicPartition id, List<Integer> replicas, String action) {
    String json =
        "{\"partitions\":[{\"topic\":\"%s\",\"partition\":%d,\"replicas\":%s}]}"
            .formatted(id.topic(), id.partition(), replicas.toString().replace(" ", ""));
    return "echo %s | kafka-reassign-partitions.sh --bootstrap-server %s --reassignment-json-file /dev/stdin %s"
        .formatted(Words.shell(json), server, action);
  }
}
