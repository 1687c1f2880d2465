package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.Preconditions;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.StartBenefit;
import dev.kafkarecovery.text.partitions.StatusText;
import dev.kafkarecovery.text.results.OverrideText;
import dev.kafkarecovery.text.steps.AdviceStepText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What all screens share: what was seen, what is decided, and what the operator chose. */
public final class ConsoleState {
  private static final int MOST_EVENTS = 200;

  private final Collector collector;
  private Advice advice;

  /** Whether the evidence or the choices have changed since the advice. */
  private boolean stale;

  /** Those of the snapshot's partitions that are still offline. */
  private List<PartitionState> offline = List.of();

  /** Those that were elected from here since the advice. */
  private final Set<TopicPartition> elected = new HashSet<>();

  /** Null after the decisions have changed, until they are needed again. */
  private @Nullable Map<Integer, StartBenefit> benefits;

  private final Choices choices = new Choices(this::decision, this::chosen);
  private final ElectionTracker elections = new ElectionTracker();
  private final GroupCommits commits = new GroupCommits();
  private final List<String> events = new ArrayList<>();

  private @Nullable ClusterSnapshot snapshot;

  private int changes;

  public ConsoleState(Collector collector) {
    this.collector = collector;
    advice = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));
  }

  /** Whoever makes it read calls {@link #evidenceChanged} afterwards. */
  public Collector collector() {
    return collector;
  }

  public void evidenceChanged() {
    stale = true;
  }

  /** By the latest evidence and choices. Many results arrive between two frames, so it is lazy. */
  public Advice advice() {
    if (!stale) {
      return advice;
    }
    stale = false;
    if (!elected.isEmpty()) {
      offline = offline.stream().filter(partition -> !elected.contains(partition.id())).toList();
      elected.clear();
      collector.take(snapshot().orElseThrow().with(offline));
    }
    Advice earlier = advice;
    OperatorChoices chosen =
        new OperatorChoices(Set.copyOf(lostBrokers()), choices.leaders(), elections.underWay());
    advice = Advisor.advise(collector.evidence(), chosen, earlier);
    if (!advice.partitions().unchangedSince(earlier.partitions())) {
      benefits = null;
      changes++;
    }
    countLosses(earlier);
    return advice;
  }

  @SuppressWarnings("ReferenceEquality") // The findings are passed on until the next check.
  private void countLosses(Advice earlier) {
    Findings found = advice.findings().orElse(null);
    if (found != null
        && found != earlier.findings().orElse(null)
        && elections.count(found.incident().salvage())) {
      changes++;
    }
  }

  public Optional<ClusterSnapshot> snapshot() {
    return Optional.ofNullable(snapshot);
  }

  /**
   * Whether the advice rests on the disks alone: no broker has answered, or all have stopped since.
   */
  public boolean withoutCluster() {
    return advice().cluster().isEmpty();
  }

  /** Takes a new snapshot of all offline partitions; gives those that came back by themselves. */
  public List<ElectionResult> see(
      ClusterSnapshot next, Map<TopicPartition, PartitionState> nowLed) {

    Map<TopicPartition, Decision> before = new HashMap<>();
    nowLed.keySet().forEach(id -> decision(id).ifPresent(last -> before.put(id, last)));
    // A failure is shown as past once the gap that caused it is gone.
    if (elections.anyResult()
        && !snapshot().map(ClusterSnapshot::gaps).equals(Optional.of(next.gaps()))) {
      changes++;
    }
    if (elections.markSeen()) {
      changes++;
    }
    snapshot = next;
    offline =
        next.partitions().stream().filter(partition -> !elections.outdated(partition)).toList();
    elected.clear();
    collector.take(next.with(offline));
    stale = true;
    Map<TopicPartition, Decision> decisions = advice().partitions().decisions();
    if (!nowLed.isEmpty()) {
      changes++;
      event(StatusText.backOnline(next.takenAt(), nowLed.size()));
    }
    List<ElectionResult> returned = elections.see(nowLed, before, decisions);
    choices.retainOffline();
    return returned;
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

  public Map<Integer, BrokerRecovery> recovery() {
    return advice().recovery();
  }

  public Optional<BrokerRecovery> recovery(int broker) {
    return Optional.ofNullable(recovery().get(broker));
  }

  /** What a review says of these steps, by all that its proposal has read. */
  List<String> warnings(Function<Advice, List<Step>> earlier) {
    evidenceChanged();
    return AdviceStepText.warnings(advice(), earlier.apply(advice()));
  }

  /** Whether to start a broker; empty if it is live. */
  public Optional<StartAdvice> verdict(int broker) {
    return Optional.ofNullable(advice().nodes().get(broker));
  }

  /** Grows whenever partitions come, go or get another decision. */
  public int changes() {
    var unused = advice();
    return changes;
  }

  /** What starting this broker would do; empty if no partition depends on it. */
  public Optional<StartBenefit> benefit(int broker) {
    Collection<Decision> decisions = decisions();
    if (benefits == null) {
      benefits = StartBenefit.of(decisions);
    }
    return Optional.ofNullable(benefits.get(broker));
  }

  /** The decisions about all offline partitions, by name. */
  public Collection<Decision> decisions() {
    return advice().partitions().decisions().values();
  }

  public Optional<Decision> decision(TopicPartition id) {
    return Optional.ofNullable(advice().partitions().decisions().get(id));
  }

  /** A partition of the table: offline, or led again. */
  public Optional<Decision> shown(TopicPartition id) {
    return decision(id).or(() -> elections.recovered(id).map(RecoveredPartition::decision));
  }

  public GroupCommits commits() {
    return commits;
  }

  public ElectionTracker elections() {
    return elections;
  }

  /** What the operator has decided. */
  public Choices choices() {
    return choices;
  }

  private void chosen() {
    changes++;
    stale = true;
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
  public Optional<ElectionResult> blocker(Decision decision) {
    return override(decision).flatMap(named -> blocker(decision.partition(), named.leader()));
  }

  /** Why this broker cannot lead the partition now. */
  public static Optional<ElectionResult> blocker(PartitionState partition, int broker) {
    Optional<ResultCode> code = Preconditions.notElectable(broker, partition);
    if (code.isEmpty()) {
      return Optional.empty();
    }
    PlannedElection election = new PlannedElection(partition.id(), broker, Optional.empty(), "");
    return Optional.of(ElectionResult.unsent(election, code.get(), Optional.of(partition), ""));
  }

  /** Whether a review would include its election. */
  public boolean electable(Decision decision) {
    return leader(decision).isPresent()
        && !elections.isBeingElected(decision.id())
        && blocker(decision).isEmpty();
  }

  /** The designated leader in words, if it is not the recommended one. */
  public Optional<String> choice(Decision decision) {
    return override(decision)
        .map(named ->
            blocker(decision)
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
    outages.forEach((id, outage) -> {
      PartitionState state = led.get(id);
      if (state != null) {
        elections.resumeRecovered(id, RecoveredPartition.earlier(state, outage));
      } else {
        decision(id).ifPresent(decision -> elections.resumeOffline(decision.partition(), outage));
      }
    });
  }

  /** Leaders of these partitions are being elected from here. */
  void electing(RecoveryPlan plan) {
    changes++;
    for (PlannedElection election : plan.elections()) {
      decision(election.id()).ifPresent(decision -> elections.begin(decision.partition()));
    }
    stale = true;
  }

  /** The elections of these partitions ended without a result. */
  void ended(Collection<TopicPartition> ids) {
    changes++;
    ids.forEach(elections::endWithoutResult);
    stale = true;
  }

  void result(ElectionResult result, ElectionProposal proposal) {
    changes++;
    stale = true;
    if (elections.end(result, proposal)) {
      elected.add(result.id());
    }
  }

  /** Whether the cause of a partition's failure is gone. */
  public boolean isPast(ElectionResult failure, Decision now) {
    return !elections.newerThanSnapshot(now.id())
        && failure.causeGone(now.partition(), snapshot().orElseThrow(), lostBrokers());
  }

  /** Elections of these partitions, but for those without a candidate or already under way. */
  RecoveryPlan plan(Collection<TopicPartition> ids) {
    return planFor(idle(ids));
  }

  RecoveryPlan planFor(List<Decision> idle) {
    return ElectionOperation.plan(
        snapshot().orElseThrow(), idle, lostBrokers(), choices.leaders(), choices.notes());
  }

  /** The decisions about those of these partitions that are offline and not being changed. */
  List<Decision> idle(Collection<TopicPartition> ids) {
    List<Decision> idle = new ArrayList<>(ids.size());
    for (TopicPartition id : ids) {
      Decision decision = advice().partitions().decisions().get(id);
      if (decision != null && !elections.isBeingElected(id)) {
        idle.add(decision);
      }
    }
    return idle;
  }
}
