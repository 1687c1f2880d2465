package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.operation.ResumedIncident;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.LeaderChoices;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the operator has decided: lost brokers, leaders and notes. A leader from an override, a plan
 * or a confirmed review stays until the operator chooses another.
 */
public final class Choices {
  private final Function<TopicPartition, Optional<Decision>> offline;
  private final Runnable redecide;
  private Runnable recorder = () -> {};
  private final LeaderChoices leaders = new LeaderChoices();
  private final Map<TopicPartition, PlannedElection> planned = new HashMap<>();
  private final Set<Integer> lost = new TreeSet<>();
  private final Set<Integer> awaited = new HashSet<>();

  /** The brokers that were declared lost, or not lost, in this console. */
  private final Set<Integer> decidedHere = new HashSet<>();

  /** The lost brokers that were seen not to serve since they were declared lost. */
  private final Set<Integer> seenDown = new HashSet<>();

  private final List<IncidentEvent> unrecorded = new ArrayList<>();

  /** Partitions with an override or a note that is in no plan file. */
  private final Set<TopicPartition> unsaved = new HashSet<>();

  Choices(Function<TopicPartition, Optional<Decision>> offline, Runnable redecide) {
    this.offline = offline;
    this.redecide = redecide;
  }

  /** Runs whenever there is something to journal. */
  void recordWith(Runnable listener) {
    recorder = listener;
  }

  private void changed() {
    redecide.run();
    recorder.run();
  }

  /** Takes over what earlier runs decided. */
  void resume(ResumedIncident earlier) {
    earlier.lost().forEach(declared -> lost.add(declared.broker()));
    leaders.resume(earlier.choices());
    changed();
  }

  Set<Integer> lostBrokers() {
    return lost;
  }

  /** Takes note that the operator waits for these brokers without reading their disks. */
  public void await(Collection<Integer> brokers) {
    awaited.addAll(brokers);
    changed();
  }

  public boolean awaits(Collection<Integer> brokers) {
    return awaited.containsAll(brokers);
  }

  /** A broker will not come back with its data; or it will, after all. */
  public void toggleLost(int broker) {
    boolean declared = !lost.remove(broker) && lost.add(broker);
    decidedHere.add(broker);
    seenDown.remove(broker);
    unrecorded.add(new IncidentEvent.Declared(broker, declared));
    changed();
  }

  /** Ends the declarations of brokers that were down and serve again, and gives them. */
  List<Integer> endDeclarations(ClusterSnapshot now) {
    awaited.removeAll(now.liveIds());
    List<Integer> back = new ArrayList<>();
    for (int broker : lost) {
      if (now.broker(broker).filter(now::responds).isEmpty()) {
        seenDown.add(broker);
      } else if (seenDown.remove(broker)) {
        back.add(broker);
      }
    }
    if (!back.isEmpty()) {
      back.forEach(lost::remove);
      back.forEach(decidedHere::remove);
      changed();
    }
    return back;
  }

  /** Ends those declarations of other runs that are overtaken, and returns their brokers. */
  public List<Integer> endResumed(Predicate<Integer> overtaken) {
    List<Integer> ended =
        lost.stream().filter(id -> !decidedHere.contains(id) && overtaken.test(id)).toList();
    if (!ended.isEmpty()) {
      ended.forEach(lost::remove);
      changed();
    }
    return ended;
  }

  /** Takes over the brokers that other runs have declared lost, and returns the new ones. */
  List<Integer> adopt(Set<Integer> journalled) {
    List<Integer> added =
        journalled.stream().filter(id -> !decidedHere.contains(id) && !lost.contains(id)).toList();
    if (lost.addAll(added)) {
      changed();
    }
    return added;
  }

  Optional<LeaderChoice.Named> designated(TopicPartition id) {
    return leaders.of(id).flatMap(LeaderChoice::designated);
  }

  /** Choosing the recommended leader lets a partition follow the recommendation again. */
  public void choose(Collection<Decision> decisions, int leader) {
    for (Decision decision : decisions) {
      unsaved.add(decision.id());
      leaders.override(
          decision.partition(),
          decision.leader().orElse(-1) == leader ? OptionalInt.empty() : OptionalInt.of(leader));
    }
    changed();
  }

  /** Lets these partitions follow the recommendation again. */
  public void followRecommendation(Collection<Decision> decisions) {
    decisions.forEach(decision -> leaders.override(decision.partition(), OptionalInt.empty()));
    changed();
  }

  String note(TopicPartition id) {
    return leaders.of(id).map(LeaderChoice::note).orElse("");
  }

  public void note(Collection<TopicPartition> ids, String words) {
    unsaved.addAll(ids);
    ids.forEach(
        id -> offline.apply(id).ifPresent(decision -> leaders.note(decision.partition(), words)));
    changed();
  }

  /**
   * Keeps the leaders and notes of a plan that was imported, exported or confirmed; gives its
   * offline partitions.
   */
  List<TopicPartition> agree(RecoveryPlan plan, LeaderChoice.Source source) {
    List<TopicPartition> taken = new ArrayList<>();
    for (PlannedElection election : plan.elections()) {
      if (source == LeaderChoice.Source.PLAN) {
        planned.put(election.id(), election);
      }
      offline
          .apply(election.id())
          .ifPresent(decision -> {
            leaders.agree(decision.partition(), election.leader(), source);
            leaders.note(decision.partition(), election.note());
            unsaved.remove(election.id());
            taken.add(election.id());
          });
    }
    changed();
    return taken;
  }

  /** The partitions whose override this plan contradicts. */
  List<TopicPartition> overruledBy(RecoveryPlan plan) {
    List<TopicPartition> ids = new ArrayList<>();
    for (PlannedElection election : plan.elections()) {
      LeaderChoice.Named named = designated(election.id()).orElse(null);
      if (named != null
          && named.source() == LeaderChoice.Source.OVERRIDE
          && named.leader() != election.leader()) {
        ids.add(election.id());
      }
    }
    return List.copyOf(ids);
  }

  /** Compares a review with the plan and the last review. */
  Draft review(Draft draft) {
    Draft compared = draft.reviewed(leaders);
    recorder.run();
    return compared;
  }

  void retainOffline() {
    leaders.retain(choice ->
        offline
            .apply(choice.id())
            .filter(now -> now.partition().topicId().equals(choice.topicId()))
            .isPresent());
  }

  Map<TopicPartition, Integer> leaders() {
    Map<TopicPartition, Integer> all = new HashMap<>();
    leaders
        .all()
        .forEach(
            choice -> choice.designated().ifPresent(named -> all.put(choice.id(), named.leader())));
    return all;
  }

  Map<TopicPartition, String> notes() {
    return leaders.all().stream()
        .filter(choice -> !choice.note().isEmpty())
        .collect(Collectors.toMap(LeaderChoice::id, LeaderChoice::note));
  }

  /** True if there are overrides or notes for offline partitions that are in no plan file. */
  public boolean unsaved() {
    return unsaved.stream().anyMatch(id -> designated(id).isPresent() || !note(id).isEmpty());
  }

  List<IncidentEvent> takeDeclarations() {
    List<IncidentEvent> taken = List.copyOf(unrecorded);
    unrecorded.clear();
    return taken;
  }

  List<LeaderChoice> takeLeaders() {
    return leaders.takeUnrecorded();
  }

  /** The same elections in the plan, where its author had read logs that are unread now. */
  List<PlannedElection> betterKnown(List<PlannedElection> now) {
    if (planned.isEmpty()) {
      return List.of();
    }
    List<PlannedElection> better = new ArrayList<>();
    for (PlannedElection election : now) {
      PlannedElection then = planned.get(election.id());
      if (then != null
          && then.leader() == election.leader()
          && then.loss().lost().isPresent()
          && !then.loss().unreadBrokers().containsAll(election.loss().unreadBrokers())) {
        better.add(then);
      }
    }
    return List.copyOf(better);
  }
}
