package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentEvent.ElectionsSuspected.Suspicion;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.plan.ExternalElection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds where the metadata alone suggest an unclean election: a partition has a leader, although
 * each of its in-sync brokers cannot lead another one that waits for the same broker. That evidence
 * ends with the outage, so it is journalled.
 */
public final class SuspectedElections {
  private SuspectedElections() {}

  /** Returns the event that brings the journals up to date, if they are not. */
  static Optional<IncidentEvent> news(
      ClusterHealth health, IncidentHistory history, List<Searched> searched) {
    Set<Suspicion> known = history.observations().hints().suspicions();
    Set<Suspicion> open = new LinkedHashSet<>();
    for (Suspicion earlier : known) {
      boolean inSync =
          health
              .partition(earlier.id())
              .filter(now -> now.isr().contains(earlier.broker()))
              .isPresent();
      open.add(new Suspicion(earlier.id(), earlier.broker(), earlier.rejoined() || inSync));
    }
    open.addAll(find(health, history));
    boolean allElectionsSeen = ElectionTraces.anyCurrentMetadataLog(searched);
    open.removeIf(suspicion -> allElectionsSeen || settled(suspicion, history, searched));
    return open.equals(known)
        ? Optional.empty()
        : Optional.of(new IncidentEvent.ElectionsSuspected(List.copyOf(open)));
  }

  private static boolean settled(
      Suspicion suspicion, IncidentHistory history, List<Searched> searched) {
    return history.repairs().external().of(suspicion.id()).stream()
            .anyMatch(ExternalElection::proven)
        || searched.stream()
            .anyMatch(
                source ->
                    source.source() == ElectionTraces.Source.DISK
                        && source.node() == suspicion.broker()
                        && !suspicion.rejoined());
  }

  private static List<Suspicion> find(ClusterHealth health, IncidentHistory history) {
    Map<Integer, Set<Integer>> behind = new HashMap<>();
    for (PartitionHealth offline : health.where(PartitionHealth::offline)) {
      List<Integer> stale = new ArrayList<>(offline.replicas());
      stale.removeAll(offline.down());
      stale.removeAll(offline.isr());
      offline
          .down()
          .forEach(broker -> behind.computeIfAbsent(broker, any -> new HashSet<>()).addAll(stale));
    }
    List<Suspicion> found = new ArrayList<>();
    for (PartitionHealth led :
        health.where(partition -> !partition.offline() && partition.leaderEpoch() != 0)) {
      for (int down : led.down()) {
        if (behind.getOrDefault(down, Set.of()).containsAll(led.isr())
            && !history.hadLeaderSince(led.id())) {
          found.add(new Suspicion(led.id(), down, /* rejoined= */ false));
        }
      }
    }
    return found;
  }

  /**
   * Returns the suspected partitions of each broker that is down, with those that were seen offline
   * and got a leader without it, by an election that nothing has recorded.
   */
  public static Map<Integer, Set<TopicPartition>> byBroker(
      ClusterHealth health, IncidentHistory history) {
    Map<Integer, Set<TopicPartition>> suspected = new HashMap<>();
    for (Suspicion suspicion : history.observations().hints().suspicions()) {
      if (!suspicion.rejoined()) {
        suspected.computeIfAbsent(suspicion.broker(), any -> new TreeSet<>()).add(suspicion.id());
      }
    }
    for (PartitionHealth led :
        health.where(partition -> !partition.offline() && !partition.down().isEmpty())) {
      boolean unrecorded =
          history.hadLeaderSince(led.id())
              && history.ownElections(led).isEmpty()
              && history.repairs().external().of(led.id()).isEmpty();
      for (int broker : unrecorded ? history.salvage().toSave(led.id()) : Set.<Integer>of()) {
        suspected.computeIfAbsent(broker, any -> new TreeSet<>()).add(led.id());
      }
    }
    return suspected;
  }
}
