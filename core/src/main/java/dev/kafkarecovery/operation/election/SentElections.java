package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Elections that were sent and have no result yet. Each is read back, whatever the controller
 * answered: the designated leader has to answer as leader.
 */
final class SentElections {
  static final Answer NO_ANSWER = Answer.lost("");

  /** While there is more to elect, a leader may be unverified for so long. */
  private static final Duration UNVERIFIED = Duration.ofSeconds(5);

  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(2);
  private static final Backoff VERIFICATIONS = new Backoff(50, 400);
  private static final Backoff SAMPLES = Backoff.every(100);
  private static final int SAMPLE = 50;

  private record Sent(
      PlannedElection election, PartitionState partition, Answer answer, long nanoTime) {}

  private final Cluster cluster;
  private final ExecutionSettings settings;
  private final Consumer<ElectionResult> settled;
  private final Map<TopicPartition, Sent> open = new LinkedHashMap<>();

  /**
   * @param settled takes each result
   */
  SentElections(Cluster cluster, ExecutionSettings settings, Consumer<ElectionResult> settled) {
    this.cluster = cluster;
    this.settings = settings;
    this.settled = settled;
  }

  /** From now on these may be elected, whatever breaks before there is an answer. */
  void add(
      Collection<TopicPartition> ids,
      Map<TopicPartition, PlannedElection> elections,
      Map<TopicPartition, PartitionState> partitions) {
    for (TopicPartition id : ids) {
      PlannedElection election = Optional.ofNullable(elections.get(id)).orElseThrow();
      PartitionState partition = Optional.ofNullable(partitions.get(id)).orElseThrow();
      open.put(id, new Sent(election, partition, NO_ANSWER, cluster.ticker().nanoTime()));
    }
  }

  void answered(TopicPartition id, Answer answer) {
    open.computeIfPresent(
        id,
        (same, election) ->
            new Sent(
                election.election(), election.partition(), answer, cluster.ticker().nanoTime()));
  }

  void remove(TopicPartition id) {
    open.remove(id);
  }

  Set<TopicPartition> ids() {
    return Set.copyOf(open.keySet());
  }

  boolean contains(TopicPartition id) {
    return open.containsKey(id);
  }

  /** Whether an election may be under way. */
  boolean maybeElected(TopicPartition id) {
    return Optional.ofNullable(open.get(id))
        .filter(election -> election.answer().status() != Status.NOT_TAKEN)
        .isPresent();
  }

  /** Whether one has been unverified for long. */
  boolean overdue() {
    return open.values().stream().anyMatch(election -> olderThan(election, UNVERIFIED));
  }

  private boolean olderThan(Sent election, Duration age) {
    return cluster.ticker().since(election.nanoTime()).compareTo(age) > 0;
  }

  void verifyAll() throws InterruptedException {
    awaitSample();
    for (int round = 0; !open.isEmpty(); round++) {
      verify();
      if (!open.isEmpty()) {
        cluster.ticker().sleep(VERIFICATIONS.after(round));
      }
    }
  }

  /**
   * After many elections, waits briefly until a sample of the leaders answers. Asking about all of
   * them meanwhile would slow the brokers that are taking over.
   */
  private void awaitSample() throws InterruptedException {
    if (open.size() < 10 * SAMPLE) {
      return;
    }
    List<Sent> all = new ArrayList<>(open.values());
    Collections.shuffle(all);
    Map<TopicPartition, Integer> sample = new HashMap<>();
    all.subList(0, SAMPLE)
        .forEach(election -> sample.put(election.election().id(), election.election().leader()));
    cluster.ticker().sleep(SAMPLES.after(0));
    cluster
        .ticker()
        .after(LEADER_TIMEOUT)
        .poll(
            SAMPLES,
            () -> {
              sample.keySet().removeAll(cluster.served(sample, LEADER_TIMEOUT));
              return sample.isEmpty();
            });
  }

  /**
   * Asks the designated leaders whether they lead; once no more of them do, the metadata about the
   * rest. Brokers that begin to lead are busy enough.
   */
  void verify() throws InterruptedException {
    if (open.isEmpty()) {
      return;
    }
    Map<TopicPartition, Integer> expected = new HashMap<>();
    open.forEach((id, election) -> expected.put(id, election.election().leader()));
    Set<TopicPartition> served = cluster.served(expected, LEADER_TIMEOUT);
    for (TopicPartition id : served) {
      Optional.ofNullable(open.get(id))
          .ifPresent(election ->
              settle(election, ResultCode.ELECTED, OptionalInt.of(election.election().leader())));
    }
    if (!served.isEmpty()) {
      return;
    }
    Map<TopicPartition, Leadership> leaders;
    try {
      leaders = cluster.leaders(ids(), LEADER_TIMEOUT);
    } catch (ClusterException e) {
      leaders = Map.of();
    }
    Map<Sent, Leadership> moved = new HashMap<>();
    for (Sent election : List.copyOf(open.values())) {
      Leadership shown = leaders.get(election.election().id());
      if (shown != null
          && shown.leaderEpoch() > election.partition().leaderEpoch() + 1
          && shown.leader().orElse(election.election().leader()) != election.election().leader()) {
        moved.put(election, shown);
      } else {
        checkLeader(election, Optional.ofNullable(shown));
      }
    }
    if (!moved.isEmpty()) {
      checkSuccessors(moved);
    }
  }

  /**
   * Leadership changed more than once, so the designated leader may have handed over already. The
   * present leader's log shows whose records were kept.
   */
  private void checkSuccessors(Map<Sent, Leadership> moved) throws InterruptedException {
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    moved.forEach(
        (election, shown) -> leaders.put(election.election().id(), shown.leader().orElseThrow()));
    Map<TopicPartition, PartitionState> states = new HashMap<>();
    try {
      cluster
          .snapshot(Targets.of(cluster.served(leaders, LEADER_TIMEOUT)), settings.readTimeout())
          .partitions()
          .forEach(now -> states.put(now.id(), now));
    } catch (ClusterException e) {
      // Asked again until the time is up.
    }
    for (var entry : moved.entrySet()) {
      Sent election = entry.getKey();
      Leadership shown = entry.getValue();
      int leader = shown.leader().orElseThrow();
      Optional<ReplicaLog> log =
          Optional.ofNullable(states.get(election.election().id())).flatMap(now -> now.log(leader));
      if (log.isPresent() || olderThan(election, settings.verifyTimeout())) {
        Optional<ReplicaLog> inherited =
            log.flatMap(known -> ElectionResult.inherited(election.partition(), known));
        Optional<ReplicaLog> designated = election.partition().log(election.election().leader());
        boolean same =
            inherited.isPresent() && designated.filter(inherited.get()::sameEnd).isPresent();
        PartitionState seen =
            same
                ? election.partition()
                : ElectionResult.withLog(election.partition(), leader, inherited);
        settle(
            new Sent(election.election(), seen, election.answer(), election.nanoTime()),
            same ? ResultCode.ELECTED : ResultCode.OTHER_LEADER,
            shown.leader());
      }
    }
  }

  private void checkLeader(Sent election, Optional<Leadership> shown) {
    // An older epoch is a broker's memory of the leader before the partition went offline.
    OptionalInt leader =
        shown
            .filter(now -> now.leaderEpoch() > election.partition().leaderEpoch())
            .map(Leadership::leader)
            .orElse(OptionalInt.empty());
    if (leader.isPresent() && leader.getAsInt() != election.election().leader()) {
      settle(election, ResultCode.OTHER_LEADER, leader);
    } else if (leader.isPresent() && olderThan(election, settings.verifyTimeout())) {
      settle(election, ResultCode.NOT_SERVING, leader);
    } else if (leader.isEmpty() && election.answer().status() == Status.NOT_TAKEN) {
      // What nobody took is hardly ever done all the same.
      if (olderThan(election, LEADER_TIMEOUT)) {
        settle(election, ResultCode.NO_CONTROLLER, leader);
      }
    } else if (olderThan(election, settings.verifyTimeout())) {
      settle(election, ResultCode.NO_LEADER_YET, leader);
    }
  }

  /** The rest stays unknown. */
  void giveUp() {
    List.copyOf(open.values())
        .forEach(election -> settle(election, ResultCode.NO_LEADER_YET, OptionalInt.empty()));
  }

  private void settle(Sent election, ResultCode code, OptionalInt leader) {
    open.remove(election.election().id());
    // It led before the request came: one that was in sync is no loss.
    boolean notNeeded =
        election.answer().status() == Status.NOT_NEEDED
            && (code == ResultCode.ELECTED
                || (code == ResultCode.OTHER_LEADER
                    && election.partition().lastInSync().contains(leader.orElse(-1))));
    String detail = election.answer().status() == Status.DONE ? "" : election.answer().text();
    settled.accept(
        new ElectionResult(
            election.election(),
            notNeeded ? ResultCode.HAS_LEADER : code,
            leader,
            Optional.of(election.partition()),
            detail));
  }
}
