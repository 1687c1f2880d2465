package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.finding.CorruptBatch;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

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
  static String corrupt(CorruptBatch batch, PartitionHealth partition) {
    String fault =
        "the batch at offset %d is corrupt on its leader, broker %d"
            .formatted(batch.offset(), partition.leader());
    if (batch.intactCopies().isEmpty()) {
      return fault
          + ", and no in-sync replica was seen to have it intact. A restart does not help. Keep the logs of all replicas: one that is not in sync may have that batch";
    }
    if (partition.reassignment().inFlight()) {
      return "%s, and intact on %s. %s"
          .formatted(
              fault, Words.brokers(batch.intactCopies()), duringReassignment(batch, partition));
    }
    int intact = batch.intactCopies().get(0);
    List<Integer> order = new ArrayList<>(partition.replicas());
    order.remove(Integer.valueOf(intact));
    order.add(0, intact);
    return "%s, and intact on broker %d. Move the leadership there: assign the replicas %s with kafka-reassign-partitions.sh, then run a preferred election with kafka-leader-election.sh. Replace the replica on broker %d before it leads again"
        .formatted(
            fault,
            intact,
            order.stream().map(String::valueOf).collect(Collectors.joining(",")),
            partition.leader());
  }

  /**
   * A new replica order would complete the reassignment, which then removes the replicas that it
   * replaces.
   */
  private static String duringReassignment(CorruptBatch batch, PartitionHealth partition) {
    return partition.reassignment().adding().containsAll(batch.intactCopies())
        ? "Do not cancel or change its reassignment, which would delete that copy. Copy the partition's folder there, and check again once the reassignment has ended"
        : "Its reassignment can delete that copy, also if you only change the replica order. Cancel it with kafka-reassign-partitions.sh --cancel, then check again";
  }
}
