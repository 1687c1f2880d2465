package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The elections that Kafka makes by itself where {@code unclean.leader.election.enable} is true.
 */
public final class AutomaticElections {
  private static final int NAMED = 3;

  private AutomaticElections() {}

  /** Whether Kafka is about to elect a live or starting replica that may lack records. */
  public static boolean imminent(
      Decision decision, Map<String, TopicPolicy> policies, IntPredicate starting) {
    TopicPolicy topic = policies.get(decision.id().topic());
    PartitionState partition = decision.partition();
    return topic != null
        && topic.uncleanElections()
        && partition.offline()
        && stale(partition)
            .anyMatch(replica -> replica.online() || starting.test(replica.broker()));
  }

  private static Stream<Replica> stale(PartitionState partition) {
    return partition.replicas().stream()
        .filter(replica -> !partition.lastInSync().contains(replica.broker()));
  }

  /** Returns the risk that Kafka elects this stale broker once it serves. */
  public static List<StartRisk> risks(int node, ClusterSnapshot snapshot) {
    return snapshot.gaps(MissingEvidence.Kind.UNCLEAN_ELECTION).stream()
        .filter(gap -> gap.subject().equals(String.valueOf(node)))
        .map(gap -> StartRisk.of(StartRisk.Kind.STALE_LEADER, gap.detail()))
        .toList();
  }

  /** A gap for each stale broker that Kafka would elect if it came first. */
  public static List<MissingEvidence> gaps(
      List<PartitionState> partitions, Set<String> uncleanTopics) {
    Map<String, List<PartitionState>> byStale = new TreeMap<>();
    for (PartitionState partition : partitions) {
      if (partition.offline() && uncleanTopics.contains(partition.id().topic())) {
        stale(partition)
            .map(replica -> replica.online() ? "" : String.valueOf(replica.broker()))
            .distinct()
            .forEach(subject ->
                byStale.computeIfAbsent(subject, any -> new ArrayList<>()).add(partition));
      }
    }
    List<MissingEvidence> gaps = new ArrayList<>();
    for (var entry : byStale.entrySet()) {
      Set<String> topics = new TreeSet<>();
      Set<Integer> inSync = new TreeSet<>();
      for (PartitionState partition : entry.getValue()) {
        topics.add(partition.id().topic());
        inSync.addAll(partition.lastInSync());
      }
      String named = topics.stream().limit(NAMED).collect(Collectors.joining(", "));
      String more = topics.size() > NAMED ? " and %d more".formatted(topics.size() - NAMED) : "";
      String brokers = inSync.stream().map(String::valueOf).collect(Collectors.joining(", "));
      String detail = "%s%s; last in sync on %s".formatted(named, more, brokers);
      gaps.add(new MissingEvidence(MissingEvidence.Kind.UNCLEAN_ELECTION, entry.getKey(), detail));
    }
    return List.copyOf(gaps);
  }
}
