package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.text.results.ResultText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The console's elections that are under way, their results, and the partitions that have a leader
 * again. Only {@link ConsoleState} changes it.
 */
public final class ElectionTracker {
  private final Map<TopicPartition, ElectionResult> results = new HashMap<>();

  /** Those with a result that is newer than the snapshot. */
  private final Set<TopicPartition> unseenSince = new HashSet<>();

  /** As they were before the elections that are under way. */
  private final Map<TopicPartition, PartitionState> electing = new HashMap<>();

  private final Map<TopicPartition, RecoveredPartition> recovered = new TreeMap<>();

  /** Partitions that got a leader while the console was open. */
  public Collection<RecoveredPartition> recovered() {
    return recovered.values();
  }

  /** How a partition got its leader while the console was open; empty if it did not. */
  public Optional<RecoveredPartition> recovered(TopicPartition id) {
    return Optional.ofNullable(recovered.get(id));
  }

  public boolean isBeingElected(TopicPartition id) {
    return electing.containsKey(id);
  }

  /** The last election from here, if it failed. */
  public Optional<ElectionResult> failure(TopicPartition id) {
    if (results.isEmpty()) {
      return Optional.empty();
    }
    return Optional.ofNullable(results.get(id))
        .filter(result -> !result.code().outcome().success());
  }

  /** Read before the partition got the leader that was seen since. */
  boolean outdated(PartitionState partition) {
    return recovered(partition.id())
        .map(led -> led.decision().partition())
        .filter(led -> led.topicId().equals(partition.topicId()))
        .filter(led -> led.leaderEpoch() > partition.leaderEpoch())
        .isPresent();
  }

  Set<TopicPartition> underWay() {
    return new HashSet<>(electing.keySet());
  }

  boolean anyResult() {
    return !results.isEmpty();
  }

  boolean newerThanSnapshot(TopicPartition id) {
    return unseenSince.contains(id);
  }

  /** Notes a new snapshot; true if any result was newer than the one before. */
  boolean markSeen() {
    boolean any = !unseenSince.isEmpty();
    unseenSince.clear();
    return any;
  }

  /** Gives the partitions that came back by themselves between two sets of decisions. */
  List<ElectionResult> see(
      Map<TopicPartition, PartitionState> nowLed,
      Map<TopicPartition, Decision> before,
      Map<TopicPartition, Decision> decisions) {
    List<ElectionResult> returned = new ArrayList<>();
    nowLed.forEach((id, state) -> {
      recovered.computeIfPresent(id, (same, known) -> known.with(state));
      Decision last = before.get(id);
      if (last == null || decisions.containsKey(id)) {
        return;
      }
      if (electing.containsKey(id)) {
        recovered.put(id, RecoveredPartition.unverified(state));
      } else {
        ElectionResult result = ElectionResult.returned(last.partition(), state);
        returned.add(result);
        recovered.put(
            id, RecoveredPartition.of(last.partition(), state, result, ResultText.clause(result)));
      }
    });
    recovered.keySet().removeAll(decisions.keySet());
    results.keySet().removeIf(id -> !decisions.containsKey(id) && !recovered.containsKey(id));
    return returned;
  }

  /** Takes the losses that have become known; true if there was any. */
  boolean count(SalvageLedger ledger) {
    boolean any = false;
    for (Map.Entry<TopicPartition, RecoveredPartition> entry : recovered.entrySet()) {
      Optional<RecoveredPartition> counted = entry.getValue().countedBy(ledger);
      counted.ifPresent(entry::setValue);
      any |= counted.isPresent();
    }
    return any;
  }

  void resumeRecovered(TopicPartition id, RecoveredPartition partition) {
    recovered.put(id, partition);
  }

  /** Takes over the result of an earlier run, if the partition has been offline ever since. */
  void resumeOffline(PartitionState partition, Outage outage) {
    if (outage.state().open()
        && PartitionState.sameOutage(outage.leaderEpoch(), partition.leaderEpoch())) {
      outage.asResult(partition.id()).ifPresent(result -> results.put(partition.id(), result));
    }
  }

  void begin(PartitionState partition) {
    electing.put(partition.id(), partition);
  }

  /** True if an election that was under way has left the partition with a leader. */
  boolean end(ElectionResult result, ElectionProposal proposal) {
    results.put(result.id(), result);
    unseenSince.add(result.id());
    PartitionState before = electing.remove(result.id());
    if (result.leader().isEmpty() && result.code().sent()) {
      recovered.computeIfPresent(
          result.id(), (same, led) -> RecoveredPartition.notVerified(led.decision().partition()));
    } else if (result.leader().isEmpty()) {
      notElected(result.id(), before);
    } else if (before != null) {

      recovered.put(
          result.id(),
          RecoveredPartition.of(
              before,
              before.ledBy(result.leader().getAsInt()),
              result,
              ResultText.clause(result, proposal)));
    }
    return result.leader().isPresent() && before != null;
  }

  void endWithoutResult(TopicPartition id) {
    notElected(id, electing.remove(id));
  }

  /** Whoever leads the partition was not elected from here. */
  private void notElected(TopicPartition id, @Nullable PartitionState before) {
    if (before != null) {
      recovered.computeIfPresent(
          id, (same, led) -> RecoveredPartition.byItself(before, led.decision().partition()));
    }
  }
}
