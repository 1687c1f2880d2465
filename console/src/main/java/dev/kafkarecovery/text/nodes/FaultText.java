package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.check.CorruptBatch;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.shell.KafkaTools;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The evidence for a live broker's fault in words. */
public final class FaultText {
  /** Many partitions fail for one reason. */
  private static final int QUOTES_PER_BROKER = 2;

  private final Map<Integer, Set<String>> lines = new TreeMap<>();

  /** Notes what was, or was not, found in a broker's log. */
  public void logged(int broker, Observed<Optional<ErrorLog.Entry>> error) {
    Set<String> own = lines.computeIfAbsent(broker, any -> new LinkedHashSet<>());
    if (own.size() >= QUOTES_PER_BROKER) {
      return;
    }
    error
        .asOptional()
        .flatMap(line -> line)
        .ifPresent(line ->
            own.add(
                "Broker %d logged: %s%s"
                    .formatted(
                        broker,
                        line.text(),
                        line.cause().map(cause -> " Cause: " + cause.explained()).orElse(""))));
    if (error.isUnknown(Observed.Reason.NOT_REQUESTED)) {
      own.add(
          "The log of broker %1$d was not read, and may show the cause: add --broker-log %1$d=FILE or --broker-shell"
              .formatted(broker));
    } else if (!error.isKnown()) {
      own.add("Broker %d: %s".formatted(broker, error.why().orElseThrow().detail()));
    }
  }

  public List<String> lines() {
    return lines.values().stream().flatMap(Set::stream).toList();
  }

  /** Returns a cause in the log of a broker that serves all the same. */
  public static List<String> whileServing(int broker, StartFault suspect) {
    return List.of(
        "Broker %d serves, but its last errors suggest a fault: %s"
            .formatted(broker, suspect.explained()),
        "  Its log: " + suspect.logLine());
  }

  /** Where a batch is corrupt, and how to let another replica lead. */
  public static String corrupt(
      CorruptBatch batch, PartitionHealth partition, ClusterHealth health) {
    String fault =
        "the batch at offset %d is corrupt on its leader, broker %d"
            .formatted(batch.offset(), partition.leader());
    if (batch.intactCopies().isEmpty()) {
      return fault
          + ", and no in-sync replica was seen to have it intact. A restart does not help. Keep the logs of all replicas: one that is not in sync may have that batch";
    }

    // A reassignment completes once the leader is healthy, and then deletes what it removes.
    List<Integer> staying = new ArrayList<>(partition.target());
    staying.retainAll(batch.intactCopies());
    int intact = staying.isEmpty() ? batch.intactCopies().get(0) : staying.get(0);
    return "%s, and intact on broker %d. Only that batch was verified there, so first copy the partition's folder on broker %d, and replace that replica before it leads again. %s"
        .formatted(fault, intact, partition.leader(), moveLeadership(partition, intact, health));
  }

  private static String moveLeadership(
      PartitionHealth partition, Integer intact, ClusterHealth health) {
    Reassignment inFlight = partition.reassignment();
    boolean cancel = inFlight.removing().contains(intact);
    List<Integer> order = new ArrayList<>(partition.replicas());
    order.remove(/* element */ intact);
    order.add(0, intact);
    if (cancel) {
      order.removeAll(inFlight.adding());
    }
    boolean reorder = cancel || !order.equals(partition.replicas());
    // Kafka's tool refuses a list with a broker that is not live, even if it only reorders it.
    List<Integer> down = new ArrayList<>(order);
    down.removeAll(health.liveBrokers());

    String step = "Move the leadership";
    if (reorder && !down.isEmpty()) {
      String blocker =
          "Kafka's tools cannot reorder the replicas while %s %s down."
              .formatted(Words.brokers(down), Words.are(down.size()));
      if (inFlight.inFlight()) {
        return blocker + " Leave the reassignment as it is, and check again when that has changed";
      }
      order.removeAll(down);
      step =
          blocker
              + " Start what is safe to start, and check again. Only if it is lost for good, give up its replica, which lowers the replication factor, and move the leadership";
    } else if (cancel) {
      step = "Cancel its reassignment, which would delete the intact copy, and move the leadership";
    } else if (inFlight.removing().contains(partition.leader())) {
      step = "Its reassignment will then complete, and delete that folder. " + step;
    }

    List<String> commands = new ArrayList<>();
    if (cancel) {
      commands.add(reassign(partition.id(), order, "--cancel --preserve-throttles"));
    }
    if (reorder) {
      commands.add(reassign(partition.id(), order, "--execute --additional"));
    }
    commands.add(
        "kafka-leader-election.sh %s --election-type preferred --topic=%s --partition %d"
            .formatted(
                KafkaTools.CONNECTION,
                Words.shell(partition.id().topic()),
                partition.id().partition()));
    return "%s (on a host that reaches the brokers): %s"
        .formatted(step, String.join(" && ", commands));
  }

  private static String reassign(TopicPartition id, List<Integer> replicas, String action) {
    String json =
        "{\"partitions\":[{\"topic\":\"%s\",\"partition\":%d,\"replicas\":%s}]}"
            .formatted(id.topic(), id.partition(), replicas.toString().replace(" ", ""));
    return "echo %s | kafka-reassign-partitions.sh %s --reassignment-json-file /dev/stdin %s"
        .formatted(Words.shell(json), KafkaTools.CONNECTION, action);
  }
}
