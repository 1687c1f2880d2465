package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentEvent.ElectionsSuspected.Suspicion;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.plan.ExternalElection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Finds where the metadata alone suggest an unclean election: a partition has a leader, although
 * each of its in-sync brokers cannot lead another one that waits for the same broker. That evidence
 * ends with the outage, so it is journalled.
 */
public final class SuspectedElections {
  private final ClusterHealth health;
  private final IncidentHistory history;
  private final Set<Suspicion> known;
  private final Set<Suspicion> open = new LinkedHashSet<>();

  /** Joins the journalled suspicions with those that the cluster raises now. Blocks. */
  SuspectedElections(RecoveryContext context, ClusterHealth health, IncidentHistory history)
      throws InterruptedException {
    this.health = health;
    this.history = history;
    known = history.observations().hints().suspicions();
    for (Suspicion earlier : known) {
      boolean inSync =
          health
              .partition(earlier.id())
              .filter(now -> now.isr().contains(earlier.broker()))
              .isPresent();
      open.add(new Suspicion(earlier.id(), earlier.broker(), earlier.rejoined() || inSync));
    }
    List<Suspicion> raised = find();
    raised.removeIf(open::contains);
    if (!raised.isEmpty()) {
      Map<Integer, Set<Integer>> behind =
          staleBehind(
              context
                  .cluster()
                  .lastKnownLeaders(
                      health.where(PartitionHealth::offline), context.settings().checkTimeout()));
      raised.removeIf(suspicion ->
          !allStale(health.partition(suspicion.id()).orElseThrow(), suspicion.broker(), behind));
      open.addAll(raised);
    }
  }

  /** Returns, for each broker that is down, the live ones that cannot lead in its place. */
  private Map<Integer, Set<Integer>> staleBehind(Map<TopicPartition, List<Integer>> lastLeaders) {
    Map<Integer, Set<Integer>> behind = new HashMap<>();
    for (PartitionHealth offline : health.where(PartitionHealth::offline)) {
      List<Integer> stale = new ArrayList<>(offline.replicas());
      stale.removeAll(offline.down());
      stale.removeAll(offline.isr());
      // A crash removes even the last leader from the ELR.
      stale.removeAll(lastLeaders.getOrDefault(offline.id(), List.of()));
      offline
          .down()
          .forEach(broker -> behind.computeIfAbsent(broker, any -> new HashSet<>()).addAll(stale));
    }
    return behind;
  }

  private static boolean allStale(
      PartitionHealth led, int down, Map<Integer, Set<Integer>> behind) {
    return behind.getOrDefault(down, Set.of()).containsAll(led.isr());
  }

  /** Returns the suspicions that arise without the last known ELR, which costs a request. */
  private List<Suspicion> find() {
    Map<Integer, Set<Integer>> behind = staleBehind(Map.of());
    List<Suspicion> found = new ArrayList<>();
    for (PartitionHealth led :
        health.where(partition -> !partition.offline() && partition.leaderEpoch() != 0)) {
      for (int down : led.down()) {
        if (allStale(led, down, behind) && !explained(led.id(), down)) {
          found.add(new Suspicion(led.id(), down, /* rejoined= */ false));
        }
      }
    }
    return found;
  }

  /**
   * Whether the journals know how a partition got a leader since this broker was last seen to
   * return.
   */
  private boolean explained(TopicPartition id, int broker) {
    if (!history.hadLeaderSince(id)) {
      return false;
    }
    Instant back = history.uptimes().lastReturn(broker);
    return history.outages(id).stream()
            .anyMatch(outage ->
                outage.backOnlineAt().orElse(Instant.MAX).isAfter(back)
                    && outage.leader().orElse(-1) != broker)
        || history.repairs().external().of(id).stream()
            .anyMatch(election -> election.foundAt().isAfter(back));
  }

  Set<TopicPartition> partitions() {
    Set<TopicPartition> ids = new HashSet<>();
    open.forEach(suspicion -> ids.add(suspicion.id()));
    return ids;
  }

  /** Drops the partitions whose elections the journals or these new events prove. */
  void dropProven(List<RepairEvent> news) {
    List<ExternalElection> elections = new ArrayList<>(history.repairs().external().all());
    for (RepairEvent event : news) {
      if (event instanceof RepairEvent.ExternalElectionsFound found) {
        elections.addAll(found.elections());
      }
    }
    Map<TopicPartition, Instant> proven = new HashMap<>();
    elections.stream()
        .filter(ExternalElection::proven)
        .forEach(election ->
            proven.merge(
                election.id(), election.foundAt(), BinaryOperator.maxBy(Instant::compareTo)));
    open.removeIf(suspicion ->
        proven
            .getOrDefault(suspicion.id(), Instant.MIN)
            .isAfter(history.uptimes().lastReturn(suspicion.broker())));
  }

  /**
   * Drops the partitions without an election in a metadata log that begins before their broker
   * left.
   */
  void dropRuledOut(ElectionTraces traces) {
    if (open.isEmpty()) {
      return;
    }
    Map<TopicPartition, List<ElectionTraces.Elected>> elections =
        traces.elections().stream()
            .filter(election -> !election.returned())
            .collect(Collectors.groupingBy(ElectionTraces.Elected::id));
    Instant begun = history.continuedBy(health.cluster()).orElse(Instant.MAX);
    open.removeIf(suspicion -> {
      Instant since = traces.coveredSince().get(suspicion.broker());
      boolean covered = since != null && (!suspicion.rejoined() || since.isBefore(begun));
      return covered
          && elections.getOrDefault(suspicion.id(), List.of()).stream()
              .allMatch(earlier -> earlier.rejoined().contains(suspicion.broker()));
    });
  }

  /**
   * Drops the partitions that were compared with their broker's own disk. An earlier copy would
   * lack the very records in question.
   */
  void dropCompared(ElectionSources sources, DivergentTails tails) {
    Set<Integer> own = sources.ownDisks();
    open.removeIf(suspicion ->
        !suspicion.rejoined()
            && own.contains(suspicion.broker())
            && tails.comparedIntact(suspicion.id(), suspicion.broker()));
  }

  /** Returns the event that brings the journals up to date, if they are not. */
  Optional<IncidentEvent> news() {
    return open.equals(known)
        ? Optional.empty()
        : Optional.of(new IncidentEvent.ElectionsSuspected(List.copyOf(open)));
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
