package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.ResultCode;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Gives partitions whose replicas are all lost new, empty ones on live brokers. A reassignment adds
 * them, an unclean election makes one the leader, and the same reassignment sent once more removes
 * the lost ones (docs/contributing/kafka-facts.md#reassignments).
 */
public final class EmptyReplicas {
  private static final Backoff STEPS = Backoff.every(500);

  private final Cluster cluster;
  private final Journal journal;
  private final ControllerRequests requests;
  private final ExecutionSettings settings;
  private final Map<TopicPartition, List<Integer>> wanted;
  private final Map<TopicPartition, PartitionState> agreed;
  private final Set<TopicPartition> open;

  /** What is known of each partition so far. */
  private final Map<TopicPartition, ElectionResult> results = new TreeMap<>();

  /** The assignments before the new replicas were added. */
  private final Map<TopicPartition, List<Integer>> before = new HashMap<>();

  /** Elections that the controller may have carried out. They are never sent again. */
  private final Set<TopicPartition> elected = new HashSet<>();

  /**
   * @param wanted the new replicas of each partition, the leader first
   * @param agreed the partitions as they were when the operator agreed
   */
  public EmptyReplicas(
      Cluster cluster,
      Journal journal,
      ExecutionSettings settings,
      Map<TopicPartition, List<Integer>> wanted,
      Map<TopicPartition, PartitionState> agreed) {
    this.agreed = Map.copyOf(agreed);
    this.cluster = cluster;
    this.journal = journal;
    this.requests = new ControllerRequests(cluster, journal);
    this.settings = settings;
    this.wanted = Map.copyOf(wanted);
    this.open = new HashSet<>(wanted.keySet());
  }

  /**
   * Creates them and waits until they serve. Once begun it is not stopped, because half of it would
   * leave a partition without a leader; an interrupt ends it at once.
   */
  public RecoveryReport create(String clusterId, BooleanSupplier stop) {
    open.forEach(id -> note(id, ResultCode.NOT_STARTED, OptionalInt.empty(), ""));
    List<Note> notes = new ArrayList<>();
    boolean stopped = stop.getAsBoolean();
    try {
      if (!stopped && !open.isEmpty()) {
        journal.write(
            "run-started", Map.of("clusterId", clusterId, "emptyReplicas", wanted.size()));
        stepUntilServed();
        Map<String, ResultCode> left = new TreeMap<>();
        results.values().stream()
            .filter(result -> result.code() != ResultCode.ELECTED)
            .forEach(result -> left.put(result.id().toString(), result.code()));
        journal.write("run-ended", Map.of("notServed", left, "partitions", Map.of()));
      }
    } catch (UncheckedIOException e) {
      notes.add(new Note(Note.Kind.JOURNAL, String.valueOf(e.getMessage())));
      stopped = true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = true;
    }
    return new RecoveryReport(List.copyOf(results.values()), List.of(), notes, stopped);
  }

  private void stepUntilServed() throws InterruptedException {
    cluster
        .ticker()
        .after(settings.verifyTimeout())
        .poll(
            STEPS,
            () -> {
              try {
                step();
              } catch (ClusterException e) {
                // No broker answers at the moment.
              }
              return open.isEmpty();
            });
  }

  /** Sends what each partition needs next, by what the cluster shows. */
  private void step() throws InterruptedException {
    Map<TopicPartition, List<Integer>> assign = new HashMap<>();
    Map<TopicPartition, List<Integer>> undo = new HashMap<>();
    Map<TopicPartition, PlannedElection> elect = new HashMap<>();
    Map<TopicPartition, Integer> led = new HashMap<>();
    for (PartitionState now :
        cluster
            .snapshot(Targets.of(open).with(Targets.Disks.READ_AGAIN), settings.readTimeout())
            .partitions()) {
      TopicPartition id = now.id();
      Optional<ResultCode> changed = changed(now);
      if (changed.isPresent()) {
        note(id, changed.get(), OptionalInt.empty(), "");
        open.remove(id);
      } else if (oldReplicaIsBack(now)) {
        note(id, ResultCode.REPLICA_RETURNED, OptionalInt.empty(), "");
        open.remove(id);
        List<Integer> unregistered =
            now.brokers(replica -> replica.is(Replica.Restriction.UNREGISTERED));
        Optional.ofNullable(before.get(id))
            .ifPresent(old ->
                undo.put(
                    id, old.stream().filter(broker -> !unregistered.contains(broker)).toList()));
      } else if (!now.assignment().containsAll(replicas(id))) {
        before.putIfAbsent(id, now.assignment());
        assign.put(id, replicas(id));
      } else if (!now.offline()) {
        now.leader().ifPresent(leader -> led.put(id, leader));
      } else if (!elected.contains(id)) {
        elect.put(id, election(id));
      }
    }
    requests
        .assign(undo, wanted)
        .forEach((id, answer) ->
            note(
                id,
                ResultCode.REPLICA_RETURNED,
                OptionalInt.empty(),
                answer.status() == Status.DONE ? "" : answer.text()));
    if (!led.isEmpty()) {
      // Not by the snapshot: it also lists replicas that are only on disks.
      cluster
          .leaders(Set.copyOf(led.keySet()), settings.readTimeout())
          .forEach((id, shown) -> {
            if (shown.replicas().size() > replicas(id).size()) {
              led.remove(id);
              assign.put(id, replicas(id));
            }
          });
    }
    requests.assign(assign, before).forEach(this::answered);
    requests
        .elect(
            elect,
            ids -> {
              elected.addAll(ids);
              ids.forEach(id -> answered(id, SentElections.NO_ANSWER));
            })
        .forEach((id, answer) -> {
          if (answer.status() == Status.NOT_TAKEN || answer.status() == Status.REFUSED) {
            elected.remove(id);
          }
          answered(id, answer);
        });
    for (TopicPartition id : cluster.served(led, settings.readTimeout())) {
      note(id, ResultCode.ELECTED, OptionalInt.of(Objects.requireNonNull(led.get(id))), "");
      open.remove(id);
    }
  }

  /**
   * If it had a leader since the review, it may hold records that were neither counted nor saved.
   */
  private Optional<ResultCode> changed(PartitionState now) {
    PartitionState then = Objects.requireNonNull(agreed.get(now.id()));
    if (!then.topicId().equals(now.topicId())) {
      return Optional.of(ResultCode.TOPIC_RECREATED);
    }
    boolean untouched = !before.containsKey(now.id()) && !elected.contains(now.id());
    return untouched && then.leaderEpoch() != now.leaderEpoch()
        ? Optional.of(ResultCode.LEADER_EPOCH_CHANGED)
        : Optional.empty();
  }

  private boolean oldReplicaIsBack(PartitionState now) {
    List<Integer> fresh = replicas(now.id());
    return now.offline()
        ? now.replicas().stream()
            .anyMatch(replica ->
                replica.online()
                    && !fresh.contains(replica.broker())
                    && !replica.log().isUnknown(Reason.NO_REPLICA))
        : !fresh.contains(now.leader().orElse(-1));
  }

  private void answered(TopicPartition id, Answer answer) {
    ResultCode code =
        switch (answer.status()) {
          case DONE, NOT_NEEDED, UNKNOWN -> ResultCode.NO_LEADER_YET;
          case NOT_TAKEN -> ResultCode.NO_CONTROLLER;
          case REFUSED, TOO_LARGE -> ResultCode.REFUSED;
        };
    note(
        id,
        elected.contains(id) ? ResultCode.NO_LEADER_YET : code,
        OptionalInt.empty(),
        answer.status() == Status.DONE ? "" : answer.text());
  }

  private void note(TopicPartition id, ResultCode code, OptionalInt leader, String detail) {
    results.put(id, new ElectionResult(election(id), code, leader, Optional.empty(), detail));
  }

  private PlannedElection election(TopicPartition id) {
    return new PlannedElection(id, replicas(id).get(0), Optional.empty(), "an empty replica");
  }

  private List<Integer> replicas(TopicPartition id) {
    return Objects.requireNonNull(wanted.get(id));
  }
}
