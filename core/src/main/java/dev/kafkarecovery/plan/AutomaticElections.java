package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The elections that Kafka makes by itself where {@code unclean.leader.election.enable} is true.
 */
public final class AutomaticElections {
  private static final int NAMED = 3;

  private AutomaticElections() {}

  /** A gap for each stale broker that Kafka would elect if it came first. */
  public static List<MissingEvidence> gaps(
      List<PartitionState> partitions, Set<String> uncleanTopics) {
    Map<String, List<PartitionState>> byStale = new TreeMap<>();
    for (PartitionState partition : partitions) {
      if (partition.offline() && uncleanTopics.contains(partition.id().topic())) {
        partition.replicas().stream()
            .filter(replica -> !partition.lastInSync().contains(replica.broker()))
            .map(replica -> replica.online() ? "" : String.valueOf(replica.broker()))
            .distinct()
            .forEach(
                subject ->
                    byStale.computeIfAbsent(subject, any -> new ArrayList<>()).add(partition));
      }
    }
    return byStale.entrySet().stream()
        .map(
            entry -> {
              List<String> topics =
                  entry.getValue().stream()
                      .map(partition -> partition.id().topic())
                      .distinct()
                      .sorted()
                      .toList();
              return new MissingEvidence(
                  MissingEvidence.Kind.UNCLEAN_ELECTION,
                  entry.getKey(),
                  "%s%s; last in sync on %s"
                      .formatted(
                          String.join(", ", topics.subList(0, Math.min(NAMED, topics.size()))),
                          topics.size() > NAMED
                              ? " and %d more".formatted(topics.size() - NAMED)
                              : "",
                          entry.getValue().stream()
                              .flatMap(partition -> partition.lastInSync().stream())
                              .distinct()
                              .sorted()
                              .map(String::valueOf)
                              .collect(Collectors.joining(", "))));
            })
        .toList();
  }
}
