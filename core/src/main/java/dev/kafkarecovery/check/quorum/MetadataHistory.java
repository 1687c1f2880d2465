package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.Controllers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The metadata logs that one quorum has written. Controllers that are formatted again keep the
 * cluster ID and begin with the same epochs, so only the topic IDs tell two quorums apart.
 *
 * @param active whether it is that of the quorum which has a leader now
 * @param logs newest first
 */
public record MetadataHistory(boolean active, List<MetadataCopy> logs) {
  /** A log without topics belongs to none, unless no topic is seen anywhere. */
  static List<MetadataHistory> of(QuorumEvidence evidence) {
    List<MetadataCopy> logs =
        new ArrayList<>(
            evidence.read().stream().flatMap(node -> evidence.log(node).stream()).toList());
    List<MetadataHistory> all = new ArrayList<>();
    if (evidence.controllers().isPresent()) {
      all.add(active(evidence, logs));
    }
    boolean anyTopic =
        !evidence.served().isEmpty()
            || logs.stream().anyMatch(log -> !log.topicIds().isEmpty())
            || evidence.read().stream()
                .anyMatch(node -> !evidence.of(node).orElseThrow().topics().isEmpty());
    if (!anyTopic && all.isEmpty() && !logs.isEmpty()) {
      return List.of(joined(/* active= */ false, logs));
    }
    logs.removeIf(log -> log.topicIds().isEmpty());
    while (!logs.isEmpty()) {
      Set<String> topicIds = new HashSet<>(logs.get(0).topicIds());
      List<MetadataCopy> related = takeRelated(topicIds, logs);
      logs.addAll(
          takeForks(Collections.max(related, MetadataCopy.OLDEST_FIRST), related, evidence));
      all.add(joined(/* active= */ false, related));
    }
    return List.copyOf(all);
  }

  /** Takes its logs out of the list. */
  private static MetadataHistory active(QuorumEvidence evidence, List<MetadataCopy> logs) {
    Controllers quorum = evidence.controllers().orElseThrow();
    Optional<MetadataCopy> leader =
        evidence.running().contains(quorum.leader())
            ? evidence.log(quorum.leader())
            : Optional.empty();
    Set<String> topicIds =
        new HashSet<>(leader.map(MetadataCopy::topicIds).orElse(evidence.served().keySet()));
    // A broker that has followed both quorums serves topics that this leader never had.
    boolean mixed = !topicIds.containsAll(evidence.served().keySet());
    List<MetadataCopy> own = new ArrayList<>();
    for (MetadataCopy log : logs) {
      boolean votes =
          quorum.members().stream()
              .anyMatch(member -> member.id() == log.node() && member.following());
      boolean noTopicsYet = topicIds.isEmpty() && log.topicIds().isEmpty();
      if (noTopicsYet || (votes && topicIds.containsAll(log.topicIds()))) {
        own.add(log);
      }
    }
    logs.removeAll(own);
    if (!mixed) {
      own.addAll(takeRelated(topicIds, logs));
    }
    if (leader.isPresent()) {
      // The leader may have been read before a topic was created that its followers have by now.
      List<MetadataCopy> older = new ArrayList<>(own);
      older.removeIf(log -> log.epoch() >= leader.get().epoch());
      List<MetadataCopy> forks = takeForks(leader.get(), older, evidence);
      own.removeAll(forks);
      logs.addAll(forks);
    }
    return joined(/* active= */ true, own);
  }

  /** Removes the logs that the newest one does not continue. */
  private static List<MetadataCopy> takeForks(
      MetadataCopy newest, List<MetadataCopy> logs, QuorumEvidence evidence) {
    // The creation of a topic that no broker has taken up may never have been committed.
    Set<String> inUse = new HashSet<>(evidence.served().keySet());
    evidence
        .read()
        .forEach(node -> inUse.addAll(evidence.of(node).orElseThrow().topics().keySet()));
    List<MetadataCopy> forks = logs.stream().filter(log -> log.forksFrom(newest, inUse)).toList();
    logs.removeAll(forks);
    return forks;
  }

  /** Removes the logs that share a topic with these or with each other, and adds their topics. */
  private static List<MetadataCopy> takeRelated(Set<String> topicIds, List<MetadataCopy> logs) {
    List<MetadataCopy> related = new ArrayList<>();
    int before = -1;
    while (related.size() > before) {
      before = related.size();
      for (MetadataCopy log : List.copyOf(logs)) {
        if (!Collections.disjoint(topicIds, log.topicIds())) {
          topicIds.addAll(log.topicIds());
          related.add(log);
          logs.remove(log);
        }
      }
    }
    return related;
  }

  private static MetadataHistory joined(boolean active, List<MetadataCopy> logs) {
    // A copy that is not finished has no cluster ID, and must not rank before its source.
    Comparator<MetadataCopy> newestFirst =
        MetadataCopy.OLDEST_FIRST.reversed().thenComparing(log -> log.clusterId().isEmpty());
    return new MetadataHistory(active, logs.stream().sorted(newestFirst).toList());
  }

  public List<Integer> nodes() {
    return logs.stream().map(MetadataCopy::node).sorted().toList();
  }

  boolean has(int node) {
    return logs.stream().anyMatch(log -> log.node() == node);
  }

  public Optional<MetadataCopy> newest() {
    return logs.stream().findFirst();
  }
}
