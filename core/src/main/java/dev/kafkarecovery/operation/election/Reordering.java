package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Replica.Restriction;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.ControllerRule;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Sets the replica orders that make the controller elect the designated leaders. */
final class Reordering {
  /** Takes an election that cannot be sent. */
  interface Failure {
    void of(PlannedElection election, ResultCode code, String detail);
  }

  private static final String RETURNED = "a broker returned after its log was found unknown";

  private final Cluster cluster;
  private final AssignmentOrder orders;
  private final Duration readTimeout;
  private final Failure refused;

  /** Brokers that a refusal revealed as unregistered. */
  private final Set<Integer> unregistered = new HashSet<>();

  private final Map<Integer, Set<TopicPartition>> removed = new TreeMap<>();

  Reordering(Cluster cluster, AssignmentOrder orders, Duration readTimeout, Failure refused) {
    this.cluster = cluster;
    this.orders = orders;
    this.readTimeout = readTimeout;
    this.refused = refused;
  }

  /**
   * Gives the elections that can be sent now.
   *
   * @param retry takes those that may work after the partition is read again
   */
  List<ReadyElection> prepare(List<ReadyElection> elections, Failure retry)
      throws InterruptedException {
    if (elections.isEmpty()) {
      return elections;
    }
    Map<TopicPartition, OrderChange> wanted = new HashMap<>();
    elections.forEach(
        election -> change(election).ifPresent(change -> wanted.put(election.id(), change)));
    List<ReadyElection> current = unchanged(elections, wanted, retry);
    Map<TopicPartition, Answer> answers = orders.set(wanted);
    List<ReadyElection> ready = new ArrayList<>();
    List<ReadyElection> again = new ArrayList<>();
    for (ReadyElection election : current) {
      OrderChange change = wanted.get(election.id());
      if (change == null) {
        ready.add(election);
        continue;
      }
      Answer answer = answers.getOrDefault(election.id(), SentElections.NO_ANSWER);
      switch (answer.status()) {
        case DONE, NOT_NEEDED -> {
          ready.add(election);
          for (var broker : change.unregistered()) {
            removed.computeIfAbsent(broker, any -> new TreeSet<>()).add(election.id());
          }
        }
        case NOT_TAKEN, UNKNOWN ->
            retry.of(election.election(), ResultCode.NO_CONTROLLER, answer.text());
        case REFUSED, TOO_LARGE -> {
          Optional<Map.Entry<Integer, Restriction>> broker =
              answer.refusedBroker().filter(named -> change.set().contains(named.getKey()));
          if (!needsReorder(election)) {
            ready.add(election);
          } else if (broker.isPresent()
              && broker.get().getValue() == Restriction.UNREGISTERED
              && !online(election, broker.get().getKey())) {
            unregistered.add(broker.get().getKey());
            again.add(election);
          } else {
            boolean cordoned =
                broker.isPresent() && broker.get().getValue() == Restriction.CORDONED;
            refused.of(
                election.election(),
                cordoned ? ResultCode.CORDONED : ResultCode.REFUSED,
                answer.text());
          }
        }
      }
    }
    ready.addAll(prepare(again, retry));
    return ready;
  }

  /**
   * Reads reassignments and assignments once more: Kafka has no conditional update, so this comes
   * right before the request. Drops from {@code wanted} what must not be set.
   */
  private List<ReadyElection> unchanged(
      List<ReadyElection> elections, Map<TopicPartition, OrderChange> wanted, Failure retry)
      throws InterruptedException {
    Observed<Map<TopicPartition, Reassignment>> inFlight =
        wanted.isEmpty()
            ? Observed.known(Map.of())
            : cluster.reassignments(wanted.keySet(), readTimeout);
    Map<TopicPartition, Leadership> leaders =
        cluster.leaders(
            elections.stream().map(ReadyElection::id).collect(Collectors.toSet()), readTimeout);
    List<ReadyElection> current = new ArrayList<>();
    for (ReadyElection election : elections) {
      OrderChange change = wanted.remove(election.id());
      Observed<Reassignment> seen = election.partition().reassignment();
      Observed<Reassignment> now =
          change == null || !seen.isKnown()
              ? seen
              : inFlight.map(all -> all.getOrDefault(election.id(), Reassignment.NONE));
      Leadership shown = leaders.get(election.id());
      if (shown == null || !shown.replicas().equals(election.partition().assignment())) {
        retry.of(election.election(), ResultCode.REPLICAS_CHANGED, "");
      } else if (!election.partition().brokers(Replica::online).containsAll(shown.online())) {
        // Its log was not compared, and may be the newest.
        retry.of(election.election(), ResultCode.LOSS_GREW, RETURNED);
      } else if (now instanceof Observed.Unknown<Reassignment> why) {
        // An election can complete a reassignment, and so remove the new leader.
        if (why.reason() == Reason.NOT_AUTHORIZED && !needsReorder(election)) {
          current.add(election);
        } else {
          retry.of(election.election(), ResultCode.REASSIGNMENT_UNKNOWN, why.detail());
        }
      } else if (change == null) {
        current.add(election);
      } else if (now.map(Reassignment::removing).equals(seen.map(Reassignment::removing))
          && change.before().containsAll(now.asOptional().orElseThrow().adding())) {
        current.add(election);
        wanted.put(election.id(), change);
      } else {
        retry.of(election.election(), ResultCode.REASSIGNMENT, "");
      }
    }
    return current;
  }

  private Optional<OrderChange> change(ReadyElection election) {
    PartitionState partition =
        unregistered.isEmpty()
            ? election.partition()
            : election.partition().mapReplicas(this::markUnregistered);
    return ControllerRule.orderFor(partition, election.election().leader())
        .map(order ->
            new OrderChange(
                partition.assignment(),
                order,
                partition.reassignment().asOptional().filter(Reassignment::inFlight)));
  }

  private static boolean needsReorder(ReadyElection election) {
    return ControllerRule.needsReorder(election.partition(), election.election().leader());
  }

  private static boolean online(ReadyElection election, int broker) {
    return election.partition().replica(broker).filter(Replica::online).isPresent();
  }

  /** A note for each unregistered broker that was removed from assignments. */
  List<Note> notes() {
    return removed.entrySet().stream()
        .map(entry ->
            new Note(
                Note.Kind.UNREGISTERED,
                "broker %d from %s"
                    .formatted(
                        entry.getKey(),
                        entry.getValue().size() == 1
                            ? entry.getValue().iterator().next()
                            : entry.getValue().size() + " partitions")))
        .toList();
  }

  private Replica markUnregistered(Replica replica) {
    return unregistered.contains(replica.broker()) && !replica.online()
        ? replica.withRestriction(Optional.of(Restriction.UNREGISTERED))
        : replica;
  }
}
