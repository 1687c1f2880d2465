package dev.kafkarecovery.execute;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ControllerAnswer;
import dev.kafkarecovery.cluster.ControllerAnswer.Status;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.PlannedElection;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Gives partitions whose replicas are all lost new ones, without records, on live brokers. A
 * reassignment adds them, an unclean election makes one the leader, and the same reassignment sent
 * once more lets go of the lost ones (docs/kafka-facts.md).
 */
public final class EmptyReplicas {
  private static final long PAUSE_MS = 500;

  private final Cluster cluster;
  private final Journal journal;
  private final ControllerRequests requests;
  private final ExecutionSettings settings;

  /** Partitions that get none, and why. */
  private final Map<TopicPartition, String> leftAlone = new TreeMap<>();

  /** The replicas that partitions had before they were given new ones. */
  private final Map<TopicPartition, List<Integer>> before = new HashMap<>();

  public EmptyReplicas(Cluster cluster, Journal journal, ExecutionSettings settings) {
    this.cluster = cluster;
    this.journal = journal;
    this.requests = new ControllerRequests(cluster, journal);
    this.settings = settings;
  }

  /**
   * Where they go: live brokers in turn, as many as there were replicas if there are so many. Never
   * to a broker that had one: it may have come back with its records.
   */
  public static Map<TopicPartition, List<Integer>> choose(
      ClusterSnapshot snapshot, Collection<PartitionState> partitions) {
    Map<TopicPartition, List<Integer>> chosen = new TreeMap<>();
    for (PartitionState partition : partitions) {
      List<Integer> live =
          snapshot.brokers().stream()
              .filter(Broker::live)
              .map(Broker::id)
              .filter(id -> partition.replica(id).isEmpty())
              .sorted()
              .toList();
      List<Integer> replicas = new ArrayList<>();
      for (int n = 0; n < Math.min(live.size(), partition.replicas().size()); n++) {
        replicas.add(live.get((partition.id().partition() + n) % live.size()));
      }
      chosen.put(partition.id(), replicas);
    }
    return chosen;
  }

  /**
   * Does it, and waits until they are served.
   *
   * @param clusterId for the journal
   * @param wanted the new replicas of each partition, the leader first
   * @return those that are not served by their new replicas alone, and what is known of them
   */
  public Map<TopicPartition, String> create(
      String clusterId, Map<TopicPartition, List<Integer>> wanted, BooleanSupplier stop)
      throws InterruptedException {
    Map<TopicPartition, String> open = new TreeMap<>();
    wanted.forEach(
        (id, brokers) -> {
          if (brokers.isEmpty()) {
            leftAlone.put(id, "no other broker is live");
          } else {
            open.put(id, "nothing was sent");
          }
        });
    if (stop.getAsBoolean() || open.isEmpty()) {
      open.putAll(leftAlone);
      return open;
    }
    try {
      journal.write("run-started", Map.of("clusterId", clusterId, "emptyReplicas", wanted.size()));
      long end = System.nanoTime() + settings.verifyTimeout().toNanos();
      // What has begun goes on: half of it would leave a partition without a leader.
      while (!open.isEmpty() && System.nanoTime() < end) {
        try {
          step(wanted, open);
        } catch (ClusterException e) {
          // Nobody answers at the moment.
        }
        if (!open.isEmpty()) {
          TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        }
      }
      Map<String, String> left = new TreeMap<>();
      open.forEach((id, why) -> left.put(id.toString(), why));
      leftAlone.forEach((id, why) -> left.put(id.toString(), why));
      journal.write("run-ended", Map.of("notServed", left, "partitions", Map.of()));
    } catch (UncheckedIOException e) {
      // Nothing more was sent, and what was sent must be reported.
      open.replaceAll((id, why) -> "%s; %s".formatted(why, e.getMessage()));
    }
    open.putAll(leftAlone);
    return open;
  }

  /** Sends what each partition needs next, by what the cluster shows. */
  private void step(Map<TopicPartition, List<Integer>> wanted, Map<TopicPartition, String> open)
      throws InterruptedException {
    Map<TopicPartition, List<Integer>> assign = new HashMap<>();
    Map<TopicPartition, List<Integer>> undo = new HashMap<>();
    Map<TopicPartition, PlannedElection> elect = new HashMap<>();
    Map<TopicPartition, Integer> led = new HashMap<>();
    Targets targets = Targets.of(Set.copyOf(open.keySet()));
    for (PartitionState now : cluster.snapshot(targets, settings.readTimeout()).partitions()) {
      TopicPartition id = now.id();
      List<Integer> replicas = Optional.ofNullable(wanted.get(id)).orElseThrow();
      Optional<String> better = better(now, replicas);
      if (better.isPresent()) {
        leftAlone.put(id, better.get());
        open.remove(id);
        Optional.ofNullable(before.get(id)).ifPresent(old -> undo.put(id, old));
      } else if (!now.assignment().containsAll(replicas)) {
        before.putIfAbsent(id, now.brokers(one -> !one.is(Replica.Restriction.UNREGISTERED)));
        assign.put(id, replicas);
      } else if (now.offline()) {
        elect.put(
            id, new PlannedElection(id, replicas.get(0), Optional.empty(), "an empty replica"));
      } else {
        now.leader().ifPresent(leader -> led.put(id, leader));
      }
    }
    requests
        .assign(undo)
        .forEach(
            (id, answer) -> {
              if (answer.status() != Status.DONE) {
                leftAlone.merge(
                    id,
                    "reassign it to those of its old replicas that are up (%s)"
                        .formatted(answer.text()),
                    "%s; %s"::formatted);
              }
            });
    // Not by the snapshot: it has replicas that are on disks alone.
    Map<TopicPartition, Leadership> leaders =
        led.isEmpty()
            ? Map.of()
            : cluster.leaders(Set.copyOf(led.keySet()), settings.readTimeout());
    leaders.forEach(
        (id, shown) -> {
          List<Integer> replicas = Optional.ofNullable(wanted.get(id)).orElseThrow();
          if (shown.replicas().size() > replicas.size()) {
            led.remove(id);
            assign.put(id, replicas);
          }
        });
    requests.assign(assign).forEach((id, answer) -> open.put(id, said("new replicas", answer)));
    requests
        .elect(elect, ids -> {})
        .forEach((id, answer) -> open.put(id, said("the election", answer)));
    cluster.served(led, settings.readTimeout()).forEach(open::remove);
  }

  /** Why the partition needs no new replicas any more; empty once one of these leads. */
  private static Optional<String> better(PartitionState now, List<Integer> replicas) {
    if (!now.offline()) {
      return replicas.contains(now.leader().orElse(-1))
          ? Optional.empty()
          : Optional.of("has a leader again");
    }
    return now.replicas().stream()
        .filter(one -> one.online() && !replicas.contains(one.broker()))
        .filter(one -> !one.log().isUnknown(Reason.NO_REPLICA))
        .map(one -> "broker %d came back".formatted(one.broker()))
        .findFirst();
  }

  private static String said(String what, ControllerAnswer answer) {
    return answer.status() == Status.DONE
        ? what + " accepted, but no leader answers yet"
        : "%s refused: %s".formatted(what, answer.text());
  }
}
