package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.replicas.FlawReadings.Records;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.FlawedReplicas;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests the flaws that were found earlier again, with one fetch from each replica, since a follower
 * copies its leader's holes.
 */
public record FlawedReplicaCheck(RecoveryContext context) {
  public static final FindingKind<FlawedReplica> REPLICAS_FLAWED =
      new FindingKind<>("REPLICAS_FLAWED", Severity.PENDING, Stage.BROKERS, FlawedReplica::id);

  public static final FindingKind<UnsavedHole> HOLES_UNSAVED =
      new FindingKind<>("HOLES_UNSAVED", Severity.PENDING, Stage.BROKERS, hole -> hole.flaw().id());

  /** A flaw of every in-sync replica, and the stopped brokers that may have its records. */
  public record UnsavedHole(FlawedReplica flaw, Set<Integer> stopped) {}

  /** Adds the findings, and returns the history with the flaws that have spread or ended. */
  public IncidentHistory run(IncidentHistory history, ClusterHealth health, FindingList found)
      throws InterruptedException {
    FlawedReplicas flawed = history.observations().hints().flawed();
    List<FlawedReplica> journalled = flawed.all();
    DiskHoles holes = new DiskHoles(health);
    List<FlawedReplica> untested = flawed.untested().stream().filter(holes::canTest).toList();
    List<FlawedReplica> ofLeaders = flawed.ofLeaders().stream().filter(holes::canTest).toList();
    List<FlawedReplica> known = new ArrayList<>(journalled);
    known.addAll(untested);
    known.addAll(ofLeaders);
    if (known.isEmpty()) {
      return history;
    }
    FlawReadings readings = new FlawReadings(context, health, known);
    Map<Integer, Set<TopicPartition>> disks = new HashMap<>(context.sources().onDisks());
    disks.keySet().removeAll(health.liveBrokers());
    Set<UnsavedHole> onlyOnDisks = new LinkedHashSet<>();
    Set<FlawedReplica> replaceable = new LinkedHashSet<>();
    Set<IncidentEvent> news = new LinkedHashSet<>();
    List<FlawedReplica> flaws = new ArrayList<>(journalled);
    for (FlawedReplica hole : untested) {
      if (holes.isHarmless(hole, readings)) {
        news.add(new IncidentEvent.ReplicaFlawed(hole, /* ended= */ true));
      } else {
        flaws.add(hole);
      }
    }
    for (FlawedReplica hole : ofLeaders) {
      // A saved hole needs no remedy until an in-sync replica has its records.
      if (!holes.inAllReplicas(hole, readings)) {
        flaws.add(hole);
      }
    }
    for (FlawedReplica flaw : flaws) {
      PartitionHealth partition = health.partition(flaw.id()).orElse(null);
      if (partition == null || !partition.topicId().equals(flaw.topicId())) {
        // A topic that this user cannot see may still exist.
        if (!health.cluster().mayHidePartitions()) {
          news.add(new IncidentEvent.ReplicaFlawed(flaw, /* ended= */ true));
        }
        continue;
      }
      Map<Integer, Records> replicas = readings.of(flaw, partition);
      List<Integer> lacking = lacking(flaw, partition, replicas);
      boolean removed = removedEverywhere(flaw, partition, replicas);
      FlawedReplica left = readings.narrowed(flaw, partition);
      boolean leaderServes = replicas.get(partition.leader()) == Records.SERVED;
      FlawedReplica current = leaderServes ? left.intactIn(partition.leaderEpoch()) : left;
      for (int broker : removed ? List.<Integer>of() : lacking) {
        if (!lacking.containsAll(partition.isr())) {
          replaceable.add(left.on(broker));
        } else if (broker == partition.leader()) {
          onlyOnDisks.add(
              new UnsavedHole(left.on(broker), mayHave(left, partition, disks, history)));
        }
        if (journalled.stream().noneMatch(left.on(broker)::samePlace)) {
          news.add(new IncidentEvent.ReplicaFlawed(current.on(broker), /* ended= */ false));
        }
      }
      if (removed || isReplaced(flaw, partition, replicas)) {
        news.add(new IncidentEvent.ReplicaFlawed(flaw, /* ended= */ true));
      } else if (!left.equals(flaw)) {
        news.add(new IncidentEvent.ReplicaFlawed(flaw, /* ended= */ true));
        news.add(new IncidentEvent.ReplicaFlawed(current, /* ended= */ false));
      } else if (!current.equals(flaw) && journalled.contains(flaw)) {
        news.add(new IncidentEvent.ReplicaFlawed(current, /* ended= */ false));
      }
    }
    onlyOnDisks.removeIf(hole -> hole.stopped().isEmpty());
    found.add(HOLES_UNSAVED, List.copyOf(onlyOnDisks), FindingAction.VERIFY_LEADERS);
    found.add(REPLICAS_FLAWED, List.copyOf(replaceable), FindingAction.REPLACE_REPLICAS);
    return context.withEvents(history, List.copyOf(news), found::notJournalled);
  }

  private static boolean isReplaced(
      FlawedReplica flaw, PartitionHealth partition, Map<Integer, Records> replicas) {
    for (Map.Entry<Integer, Records> replica : replicas.entrySet()) {
      // Until every live replica is read, one may have copied the flaw.
      if (replica.getValue() == Records.UNKNOWN && !partition.down().contains(replica.getKey())) {
        return false;
      }
    }
    return !partition.offline()
        && replicas.getOrDefault(flaw.broker(), Records.SERVED) == Records.SERVED;
  }

  /** Returns the stopped replicas, and former ones on supplied disks, that may have the records. */
  private static Set<Integer> mayHave(
      FlawedReplica flaw,
      PartitionHealth partition,
      Map<Integer, Set<TopicPartition>> disks,
      IncidentHistory history) {
    Set<Integer> stopped = new HashSet<>(partition.down());
    for (Map.Entry<Integer, Set<TopicPartition>> disk : disks.entrySet()) {
      if (disk.getValue().contains(partition.id())) {
        stopped.add(disk.getKey());
      }
    }
    return history.salvage().mayFill(flaw, stopped);
  }

  private static List<Integer> lacking(
      FlawedReplica flaw, PartitionHealth partition, Map<Integer, Records> replicas) {
    List<Integer> brokers = new ArrayList<>();
    replicas.forEach((broker, records) -> {
      // Retention reaches replicas at different times.
      boolean mayBeRetention = broker != flaw.broker() && replicas.containsValue(Records.SERVED);
      boolean beginsLater = records == Records.DELETED || records == Records.EXPIRED;
      boolean lastSeenFlawed =
          records == Records.UNKNOWN && broker == flaw.broker() && partition.isr().contains(broker);
      boolean notServed = records == Records.MISSING || records == Records.CORRUPT;
      if (notServed || lastSeenFlawed || (beginsLater && !mayBeRetention)) {
        brokers.add(broker);
      }
    });
    return brokers;
  }

  /**
   * Whether retention or the cleaner has removed the records from the leader, which did not lose
   * them otherwise.
   */
  private static boolean removedEverywhere(
      FlawedReplica flaw, PartitionHealth partition, Map<Integer, Records> replicas) {
    Records leader = replicas.getOrDefault(partition.leader(), Records.UNKNOWN);
    boolean removed = leader == Records.DELETED || (leader == Records.MISSING && flaw.compacted());
    return leader == Records.EXPIRED || (removed && partition.leaderEpoch() == flaw.leaderEpoch());
  }
}
