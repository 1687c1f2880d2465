package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.journal.IncidentHistory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The steps that stand between the repairs and "Done". With them, every reason against an all-clear
 * is a step.
 */
record ClosingSteps(Evidence evidence, Set<Integer> lost) {

  /** The sources whose failure leaves the outcome unknown. */
  List<SourceReading> failedSources() {
    List<SourceReading> failed = new ArrayList<>();
    for (SourceReading source : evidence.sources()) {
      // An option for all brokers cannot leave out the host of a lost one.
      boolean givenUp = lost.contains(source.node()) && !source.namedSingly();
      if (source.state() == SourceReading.State.FAILED && (!givenUp || evidence.recordsMissing())) {
        failed.add(source);
      }
    }
    return failed;
  }

  /** Adds these steps to the others, unless one of those stands for them. */
  void addTo(List<Step> steps) {
    Set<Integer> covered = new HashSet<>();
    steps.forEach(step -> covered.addAll(step.nodes()));
    // A restore should include what those disks have.
    add(Stage.RESTORE, Action.AWAIT_VERDICT, evidence.beingRead(), covered, steps);
    add(Stage.SETTINGS, Action.END_HOLD, heldPods(), covered, steps);
    Set<Integer> unread = electedUnread();
    unread.removeAll(covered);
    if (!unread.isEmpty()) {
      steps.add(Step.of(Stage.UNREAD, Action.READ_DISK, unread));
      steps.add(Step.of(Stage.UNREAD, Action.DECLARE_LOST, unread));
    }
    boolean findingsHold = steps.stream().noneMatch(step -> step.action() == Action.CHECK);
    if (!failedSources().isEmpty()) {
      steps.add(Step.of(Stage.UNREAD, Action.READ_SOURCES, List.of()));
    } else if (findingsHold
        && evidence.findings().asOptional().filter(ElectionCheck::mayHideElections).isPresent()) {
      steps.add(Step.of(Stage.UNREAD, Action.SEARCH_ELECTIONS, List.of()));
    }
    if (steps.isEmpty() && evidence.findings().asOptional().filter(Findings::finished).isEmpty()) {
      // The verdicts have overtaken a finding that takes its step from them.
      steps.add(Step.of(Stage.BROKERS, Action.CHECK, List.of()));
    }
  }

  private static void add(
      Stage stage, Action action, Set<Integer> nodes, Set<Integer> covered, List<Step> steps) {
    List<Integer> left = nodes.stream().filter(node -> !covered.contains(node)).toList();
    if (!left.isEmpty()) {
      steps.add(Step.of(stage, action, left));
      covered.addAll(left);
    }
  }

  private Set<Integer> heldPods() {
    Set<Integer> nodes = new TreeSet<>();
    for (NodePod pod : evidence.pods()) {
      if (pod.state() == NodePod.State.HELD) {
        nodes.add(pod.node());
      }
    }
    return nodes;
  }

  /**
   * The stopped brokers whose logs an election of this incident went without, and that were neither
   * read nor given up since. No finding names them once their replicas are moved.
   */
  private Set<Integer> electedUnread() {
    ClusterSnapshot cluster = evidence.cluster().asOptional().orElseThrow();
    Optional<IncidentHistory> incident = evidence.findings().asOptional().map(Findings::incident);
    Set<Integer> nodes = new TreeSet<>();
    if (incident.isPresent() && incident.get().continuedBy(cluster).isPresent()) {
      nodes.addAll(evidence.unsaved().unread());
      nodes.removeAll(cluster.liveIds());
      nodes.removeAll(lost);
      nodes.removeIf(node ->
          !evidence.unsaved().doubted().containsKey(node)
              && (evidence.start(node).logsCompared()
                  || incident.get().salvage().collectedSinceElection(node)));
    }
    return nodes;
  }
}
