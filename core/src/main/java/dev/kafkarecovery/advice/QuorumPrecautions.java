package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumStep;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What the advisor contributes to the steps for a quorum. */
public final class QuorumPrecautions {
  private QuorumPrecautions() {}

  /**
   * The verdicts that the guide must heed. A node's log still tells of a replaced quorum after the
   * guide's steps have mended that, so the guide alone judges that fault, by the metadata logs.
   */
  public static Map<Integer, StartVerdict> verdicts(Advice advice) {
    Map<Integer, StartVerdict> verdicts = new TreeMap<>();
    for (StartAdvice node : advice.nodes().values()) {
      boolean metOtherQuorum =
          advice.start(node.node()).faults().stream()
              .anyMatch(fault -> fault.cause().equals(Causes.QUORUM_REPLACED.code()));
      verdicts.put(
          node.node(),
          metOtherQuorum
              ? node.verdict().without(StartRisk.Kind.REPAIR_NOT_VISIBLE)
              : node.verdict());
    }
    return verdicts;
  }

  /** The advisor's steps that prevent harm, which come before the guide's step. */
  public static List<Step> before(QuorumAdvice quorum, Advice advice) {
    Map<Integer, StartAdvice> nodes = new TreeMap<>(advice.nodes());
    nodes.replaceAll(
        (id, node) -> quorum.evidence().runsAsController(id) ? asController(node) : node);
    List<Step> stops =
        new ArrayList<>(
            new NodeSteps(advice.evidence(), nodes, advice.lost(), advice.partitions().groups())
                .preventHarm());
    advice.steps().stream()
        .filter(step -> step.action() == Action.STOP_EMPTY_LEADER)
        .forEach(stops::add);
    stops.sort(Comparator.comparing(Step::action));
    List<Step> steps = new ArrayList<>();
    for (Step step : stops) {
      List<Integer> left =
          step.nodes().stream()
              .filter(node -> !replaces(quorum.plan().step(), step.action(), node))
              .toList();
      if (!left.isEmpty()) {
        steps.add(Step.of(step.stage(), step.action(), left, step.groups()));
      }
    }
    return steps;
  }

  /**
   * Tells the advisor of a role that only {@code --node-config} may show. Whether a controller
   * harms the quorum depends on the history that is kept, so the guide's own step says that.
   */
  private static StartAdvice asController(StartAdvice node) {
    StartVerdict verdict =
        node.verdict()
            .without(StartRisk.Kind.HARMS_QUORUM)
            .with(List.of(StartRisk.of(StartRisk.Kind.CONTROLLER_ONLY, "")));
    return new StartAdvice(
        node.node(), verdict, Optional.empty(), node.remedy(), node.faulty(), node.pod());
  }

  /** Whether the guide's step adds the readers itself, or starts the node that would be held. */
  private static boolean replaces(QuorumStep next, Action action, int node) {
    return action == Action.ADD_READER
        ? next.kind() == QuorumStep.Kind.READ
        : next.kind() == QuorumStep.Kind.START && next.nodes().contains(node);
  }
}
