package dev.kafkarecovery.presenter;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.history.Outage;
import dev.kafkarecovery.plan.BrokerOutlook;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Decision.Kind;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.Preconditions;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.text.OverrideText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.workflow.election.ElectionWorkflow;
import dev.kafkarecovery.workflow.election.Proposal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What all screens share: what was seen, what is decided, and what the operator chose. */
public final class Incident {
  private static final int MOST_EVENTS = 200;

  /** In the order of the snapshot, by name. */
  private Map<TopicPartition, Decision> decisions = new LinkedHashMap<>();

  /** Who made them. */
  private RecoveryPlanner planner = RecoveryPlanner.SNAPSHOT_ONLY;

  /** What they rest on. Most refreshes change nothing, and keys wait while one is processed. */
  private List<PartitionState> decided = List.of();

  private List<Gap> decidedGaps = List.of();

  /** Null after the decisions have changed, until they are needed again. */
  private @Nullable Map<Integer, BrokerOutlook> outlooks;

  private final Choices choices = new Choices(this::decision, this::chosen);
  private final Map<TopicPartition, ElectionResult> results = new HashMap<>();

  /** As they were before the elections that are under way. */
  private final Map<TopicPartition, PartitionState> electing = new HashMap<>();

  private final Map<TopicPartition, LedAgain> ledAgain = new TreeMap<>();

  private final List<String> events = new ArrayList<>();

  /** The checks read it on their own thread. */
  private volatile Map<Integer, BrokerRecovery> recovery = Map.of();

  private UnsavedRecords unsaved = UnsavedRecords.NONE;
  private Map<Integer, StartAdvice> advice = Map.of();

  /** What the advice rests on, besides the partitions and gaps. */
  private List<Object> advisedBy = List.of();

  private @Nullable ClusterSnapshot snapshot;

  private int changes;

  public Optional<ClusterSnapshot> snapshot() {
    return Optional.ofNullable(snapshot);
  }

  /** Takes a new snapshot of all offline partitions; gives those that came back by themselves. */
  public List<ElectionResult> see(
      ClusterSnapshot next, Map<TopicPartition, PartitionState> nowLed) {
    List<ElectionResult> returned = new ArrayList<>();
    Map<TopicPartition, Decision> before = new HashMap<>();
    nowLed.keySet().forEach(id -> decision(id).ifPresent(last -> before.put(id, last)));
    snapshot = next;
    decide(next.partitions().stream().filter(one -> !outdated(one)).toList());
    if (!nowLed.isEmpty()) {
      changes++;
      event(StatusText.backOnline(next.takenAt(), nowLed.size()));
    }
    nowLed.forEach(
        (id, state) -> {
          ledAgain.computeIfPresent(id, (same, known) -> known.with(state));
          Decision last = before.get(id);
          if (last == null || decisions.containsKey(id)) {
            return;
          }
          if (electing.containsKey(id)) {
            ledAgain.put(id, LedAgain.unverified(state));
          } else {
            ElectionResult result = ElectionResult.returned(last.partition(), state);
            returned.add(result);
            ledAgain.put(id, LedAgain.of(state, result, ResultText.clause(result)));
          }
        });
    ledAgain.keySet().removeAll(decisions.keySet());
    results.keySet().removeIf(id -> !decisions.containsKey(id) && !ledAgain.containsKey(id));
    choices.retainOffline();
    return returned;
  }

  /** Read before the partition got the leader that was seen since. */
  private boolean outdated(PartitionState partition) {
    return ledAgain(partition.id())
        .map(led -> led.decision().partition())
        .filter(led -> led.topicId().equals(partition.topicId()))
        .filter(led -> led.leaderEpoch() > partition.leaderEpoch())
        .isPresent();
  }

  public void event(String sentence) {
    events.add(0, sentence);
    while (events.size() > MOST_EVENTS) {
      events.remove(events.size() - 1);
    }
  }

  /** What happened while the console was open, the newest first. */
  public List<String> events() {
    return events;
  }

  public void recovery(Map<Integer, BrokerRecovery> newest) {
    recovery = newest;
    decideAgain();
  }

  public Map<Integer, BrokerRecovery> recovery() {
    return recovery;
  }

  private void decide(List<PartitionState> partitions) {
    List<Gap> gaps = snapshot().map(ClusterSnapshot::gaps).orElse(List.of());
    boolean sameEvidence =
        decisions.size() == decided.size()
            && lostBrokers().equals(planner.declaredLost())
            && gaps.equals(decidedGaps)
            && partitions.equals(decided);
    advise(partitions, sameEvidence);
    RecoveryPlanner next = new RecoveryPlanner(lostBrokers(), recovery, StartAdvice.steps(advice));
    if (sameEvidence && next.equals(planner)) {
      return;
    }
    Map<TopicPartition, Decision> last = decisions;
    decisions = new LinkedHashMap<>();

    boolean samePlanner = next.equals(planner);
    boolean same = true;
    for (PartitionState partition : partitions) {
      Decision before = last.get(partition.id());
      Decision decision;
      if (before == null) {
        decision = next.decide(partition);
        same = false;
      } else if (samePlanner && before.partition().equals(partition)) {
        decision = before;
      } else {
        decision = next.decide(partition, before, planner);
        same &= same(decision, before);
      }
      if (decision.kind() != Kind.HAS_LEADER) {
        decisions.put(partition.id(), decision);
      }
    }
    planner = next;
    decided = decisions.values().stream().map(Decision::partition).toList();
    same &= results.isEmpty() || gaps.equals(decidedGaps);
    decidedGaps = gaps;
    if (!sameEvidence || !same) {
      outlooks = null;
    }
    changes += same && decisions.size() == last.size() ? 0 : 1;
  }

  private void advise(List<PartitionState> partitions, boolean samePartitions) {
    List<Object> basis = new ArrayList<>(List.of(unsaved, Set.copyOf(lostBrokers())));
    snapshot()
        .ifPresent(
            seen -> seen.brokers().forEach(broker -> basis.add(broker.live() ? "" : broker.id())));
    recovery.forEach(
        (broker, known) ->
            basis.add(
                List.of(
                    broker,
                    known.start().verdict(),
                    known.start().remedy(),
                    known.start().faults(),
                    known.start().pending())));
    if (samePartitions && basis.equals(advisedBy)) {
      return;
    }
    advisedBy = basis;
    advice =
        StartAdvice.withLost(
            StartAdvice.of(snapshot().map(seen -> seen.with(partitions)), recovery, unsaved),
            lostBrokers());
    if (snapshot != null) {
      advice.replaceAll((broker, one) -> one.asOf(partitions));
    }
  }

  UnsavedRecords unsaved() {
    return unsaved;
  }

  /** Takes what the last check found out about the records on stopped brokers. */
  public void unsaved(UnsavedRecords checked) {
    unsaved = checked;
    decideAgain();
  }

  /** Whether the step is to start a broker only because its first reading is not complete. */
  public boolean awaitsVerdict(Situation situation) {
    return situation.step() == Situation.Step.START_IF_INTACT
        && situation.actOn().stream()
            .flatMap(broker -> advice(broker).stream())
            .anyMatch(one -> one.verdict().has(StartRisk.Kind.BEING_READ));
  }

  /** Whether to start a broker; empty if it is live. */
  public Optional<StartAdvice> advice(int broker) {
    return Optional.ofNullable(advice.get(broker));
  }

  /**
   * The advice for all stopped brokers in words.
   *
   * @param connection the options that reach this cluster
   */
  public StartText starts(String connection) {
    return new StartText(
        recovery, StartAdvice.withoutLost(advice, lostBrokers()), unsaved, connection);
  }

  private void decideAgain() {
    decide(decisions.values().stream().map(Decision::partition).toList());
  }

  /** True if they differ in nothing but the time that is left. */
  private static boolean same(Decision one, Decision other) {
    return one.partition().equals(other.partition())
        && one.kind() == other.kind()
        && Situation.of(one).equals(Situation.of(other))
        && one.keepDown().equals(other.keepDown())
        && one.start() == other.start()
        && one.better().equals(other.better())
        && one.brokers().equals(other.brokers())
        && one.stopped().equals(other.stopped())
        && one.loss().equals(other.loss());
  }

  /** Grows whenever partitions come, go or get another decision. */
  public int changes() {
    return changes;
  }

  /** What starting this broker would do; empty if no partition depends on it. */
  public Optional<BrokerOutlook> outlook(int broker) {
    if (outlooks == null) {
      outlooks = BrokerOutlook.of(decisions.values());
    }
    return Optional.ofNullable(outlooks.get(broker));
  }

  /** The decisions about all offline partitions, by name. */
  public Collection<Decision> decisions() {
    return decisions.values();
  }

  public Optional<Decision> decision(TopicPartition id) {
    return Optional.ofNullable(decisions.get(id));
  }

  /** A partition of the table: offline, or led again. */
  public Optional<Decision> shown(TopicPartition id) {
    return decision(id).or(() -> ledAgain(id).map(LedAgain::decision));
  }

  /** Partitions that got a leader while the console was open. */
  public Collection<LedAgain> ledAgain() {
    return ledAgain.values();
  }

  /** How a partition got its leader while the console was open; empty if it did not. */
  public Optional<LedAgain> ledAgain(TopicPartition id) {
    return Optional.ofNullable(ledAgain.get(id));
  }

  /** What the operator has decided. */
  public Choices choices() {
    return choices;
  }

  private void chosen() {
    changes++;
    decideAgain();
  }

  public Set<Integer> lostBrokers() {
    return choices.lostBrokers();
  }

  /** Whom to elect: the designated leader, else the recommended one. */
  public OptionalInt leader(Decision decision) {
    Optional<LeaderChoice.Named> named = choices.designated(decision.id());
    return named.isEmpty() ? decision.leader() : OptionalInt.of(named.get().leader());
  }

  /** The designated leader, if it is not the recommended one. */
  public Optional<LeaderChoice.Named> override(Decision decision) {
    return choices
        .designated(decision.id())
        .filter(named -> named.leader() != decision.leader().orElse(-1));
  }

  /** Why the designated leader cannot lead now. The partition is then left out of elections. */
  public Optional<ElectionResult> obstacle(Decision decision) {
    return override(decision)
        .flatMap(
            named ->
                Preconditions.notElectable(named.leader(), decision.partition())
                    .map(
                        code ->
                            ElectionResult.unsent(
                                new PlannedElection(
                                    decision.id(), named.leader(), Optional.empty(), ""),
                                code,
                                Optional.of(decision.partition()),
                                "")));
  }

  /** Whether a review would include its election. */
  public boolean electable(Decision decision) {
    return leader(decision).isPresent()
        && !isBeingElected(decision.id())
        && obstacle(decision).isEmpty();
  }

  /** The designated leader in words, if it is not the recommended one. */
  public Optional<String> choice(Decision decision) {
    return override(decision)
        .map(
            named ->
                obstacle(decision)
                    .map(why -> OverrideText.stuck(named, why))
                    .orElseGet(() -> OverrideText.chosen(named, loss(decision))));
  }

  /** What electing the leader of {@link #leader} loses. */
  public DataLoss loss(Decision decision) {
    Optional<LeaderChoice.Named> named = choices.designated(decision.id());
    return named.isEmpty()
        ? decision.loss()
        : decision.lossIfElected(named.get().leader(), lostBrokers());
  }

  public String note(TopicPartition id) {
    return choices.note(id);
  }

  /**
   * Takes over how earlier consoles and tools left the partitions.
   *
   * @param led those of the outages' partitions that have a leader
   */
  void resume(Map<TopicPartition, Outage> outages, Map<TopicPartition, PartitionState> led) {
    changes++;
    outages.forEach(
        (id, outage) -> {
          PartitionState state = led.get(id);
          if (state != null) {
            ledAgain.put(id, LedAgain.earlier(state, outage));
          } else {
            decision(id)
                .filter(
                    one ->
                        outage.state().open()
                            && PartitionState.sameOutage(
                                outage.leaderEpoch(), one.partition().leaderEpoch()))
                .flatMap(one -> outage.asResult(id))
                .ifPresent(result -> results.put(id, result));
          }
        });
  }

  /** Leaders of these partitions are being elected from here. */
  void electing(RecoveryPlan plan) {
    changes++;
    plan.elections()
        .forEach(
            one ->
                decision(one.id())
                    .ifPresent(decision -> electing.put(one.id(), decision.partition())));
  }

  public boolean isBeingElected(TopicPartition id) {
    return electing.containsKey(id);
  }

  /** The elections of these partitions ended without a result. */
  void ended(Collection<TopicPartition> ids) {
    changes++;
    ids.forEach(id -> notElected(id, electing.remove(id)));
  }

  /** Whoever leads the partition was not elected from here. */
  private void notElected(TopicPartition id, @Nullable PartitionState before) {
    if (before != null) {
      ledAgain.computeIfPresent(
          id, (same, led) -> LedAgain.byItself(before, led.decision().partition()));
    }
  }

  void result(ElectionResult result, Proposal proposal) {
    changes++;
    results.put(result.id(), result);
    PartitionState before = electing.remove(result.id());
    if (result.leader().isEmpty() && result.code().sent()) {
      ledAgain.computeIfPresent(
          result.id(), (same, led) -> LedAgain.notVerified(led.decision().partition()));
    } else if (result.leader().isEmpty()) {
      notElected(result.id(), before);
    } else if (before != null) {
      decisions.remove(result.id());
      outlooks = null;
      ledAgain.put(
          result.id(),
          LedAgain.of(
              before.ledBy(result.leader().getAsInt()),
              result,
              ResultText.clause(result, proposal)));
    }
  }

  /** The last result of a partition's election, if there was one. */
  Optional<ElectionResult> result(TopicPartition id) {
    return results.isEmpty() ? Optional.empty() : Optional.ofNullable(results.get(id));
  }

  /** Whether the cause of a partition's failure is gone. */
  public boolean isPast(ElectionResult failure, Decision now) {
    return failure.causeGone(now.partition(), snapshot().orElseThrow(), lostBrokers());
  }

  /** The last election from here, if it failed. */
  public Optional<ElectionResult> failure(TopicPartition id) {
    return result(id).filter(one -> !one.code().outcome().success());
  }

  /** Elections of these partitions, but for those without a candidate or already under way. */
  RecoveryPlan plan(Collection<TopicPartition> ids) {
    return planFor(idle(ids));
  }

  RecoveryPlan planFor(List<Decision> idle) {
    return ElectionWorkflow.plan(
        snapshot().orElseThrow(), idle, lostBrokers(), choices.leaders(), choices.notes());
  }

  /** The decisions about those of these partitions that are offline and not being changed. */
  List<Decision> idle(Collection<TopicPartition> ids) {
    List<Decision> idle = new ArrayList<>(ids.size());
    for (TopicPartition id : ids) {
      Decision decision = decisions.get(id);
      if (decision != null && !isBeingElected(id)) {
        idle.add(decision);
      }
    }
    return idle;
  }
}
