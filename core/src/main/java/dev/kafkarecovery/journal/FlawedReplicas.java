package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.KnownFlaws;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The flaws that were found in live replicas, and that have not ended. They outlast their incident.
 * Thread-safe.
 */
public final class FlawedReplicas {
  private final Map<TopicPartition, Set<FlawedReplica>> open = new TreeMap<>();

  private final Map<TopicPartition, List<FlawedReplica>> untested = new TreeMap<>();
  private final Set<FlawedReplica> ofLeaders = new LinkedHashSet<>();
  private final EmptiedLogs emptied = new EmptiedLogs();

  FlawedReplicas() {}

  synchronized void take(IncidentEvent event) {
    if (event instanceof IncidentEvent.ReplicaFlawed seen) {
      Set<FlawedReplica> flaws =
          open.computeIfAbsent(seen.replica().id(), any -> new LinkedHashSet<>());
      toTest(seen.replica().id()).removeIf(seen.replica()::samePlace);
      ofLeaders.removeIf(seen.replica()::samePlace);
      if (seen.ended()) {
        flaws.remove(seen.replica());
      } else {
        flaws.removeIf(seen.replica()::samePlace);
        if (seen.replica().ownEpoch().isPresent()) {
          flaws.removeIf(flaw -> flaw.assumed().isPresent() && seen.replica().assumed().isEmpty());
        }
        flaws.add(seen.replica());
      }
    } else if (event instanceof IncidentEvent.Read read) {
      emptied.take(read.reading());
      ofLeaders.addAll(FlawedReplica.latest(read.reading().holesOfLeader()));
      for (FlawedReplica hole : read.reading().holesToTest()) {
        toTest(hole.id()).removeIf(hole::samePlace);
        if (of(hole.id()).stream().noneMatch(hole::samePlace)) {
          toTest(hole.id()).add(hole);
        }
      }
    } else if (event instanceof IncidentEvent.Emptied seen) {
      emptied.take(seen);
    } else if (event instanceof IncidentEvent.Answered answered) {
      emptied.take(answered.answer());
    } else if (event instanceof IncidentEvent.LeaderVerified log && open.containsKey(log.id())) {
      // What these replicas still lack is a hole of their leader, which the ledger counts.
      open.get(log.id())
          .removeIf(flaw -> log.brokers().contains(flaw.broker()) && flaw.from() < log.until());
    }
  }

  private List<FlawedReplica> toTest(TopicPartition id) {
    return untested.computeIfAbsent(id, any -> new ArrayList<>());
  }

  public synchronized List<FlawedReplica> of(TopicPartition id) {
    return List.copyOf(open.getOrDefault(id, Set.of()));
  }

  /**
   * Returns a flaw that was just found, or in place of an assumed one the journalled difference.
   */
  public FlawedReplica bestKnown(FlawedReplica found) {
    for (FlawedReplica known : of(found.id())) {
      if (found.assumed().isPresent()
          && known.ownEpoch().isPresent()
          && known.assumed().isEmpty()) {
        return known;
      }
    }
    return found;
  }

  public synchronized List<FlawedReplica> all() {
    return open.values().stream().flatMap(Set::stream).toList();
  }

  /** Returns the holes that were seen on a disk, and not looked for in its live replica since. */
  public synchronized List<FlawedReplica> untested() {
    return untested.values().stream().flatMap(List::stream).toList();
  }

  /**
   * Returns the holes that a full read has found in a leader, while no live replica was seen to
   * have their records. The ledger counts them.
   */
  public synchronized List<FlawedReplica> ofLeaders() {
    return ofLeaders.stream()
        .filter(hole -> of(hole.id()).stream().noneMatch(hole::samePlace))
        .toList();
  }

  /** Returns the logs of a partition that may skip records, or may have done so unseen. */
  public synchronized List<EmptiedLog> emptied(PartitionHealth partition) {
    return emptied.of(partition.id()).stream()
        .filter(log -> log.topicId().equals(partition.topicId()))
        .toList();
  }

  public synchronized Set<TopicPartition> withEmptiedLogs() {
    return new HashSet<>(emptied.all().keySet());
  }

  synchronized KnownFlaws known() {
    return new KnownFlaws(
        all().stream().collect(Collectors.groupingBy(FlawedReplica::id)), emptied.all());
  }

  /** Returns the events that later incidents still need. */
  synchronized List<IncidentEvent> events() {
    List<IncidentEvent> events = new ArrayList<>();
    List<FlawedReplica> flaws = new ArrayList<>(all());
    // A hole that is carried over counts as a flaw, and a compacted log's may be a harmless gap.
    untested().stream().filter(hole -> !hole.compacted()).forEach(flaws::add);
    for (FlawedReplica flaw : flaws) {
      events.add(new IncidentEvent.ReplicaFlawed(flaw, /* ended= */ false));
    }
    for (List<EmptiedLog> logs : emptied.all().values()) {
      logs.forEach(log -> events.add(new IncidentEvent.Emptied(log, /* left= */ false)));
    }
    return events;
  }

  /** Returns a snapshot with these flaws and the untested holes, so that elections go by them. */
  ClusterSnapshot mark(ClusterSnapshot snapshot) {
    Map<TopicPartition, List<FlawedReplica>> flaws =
        Stream.concat(all().stream(), untested().stream())
            .collect(Collectors.groupingBy(FlawedReplica::id));
    if (flaws.isEmpty()) {
      return snapshot;
    }
    List<PartitionState> marked = new ArrayList<>();
    for (PartitionState partition : snapshot.partitions()) {
      for (FlawedReplica flaw : flaws.getOrDefault(partition.id(), List.of())) {
        partition = flaw.mark(partition);
      }
      marked.add(partition);
    }
    return snapshot.with(marked);
  }
}
