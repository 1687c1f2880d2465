package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.quorum.NodeFiles;
import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumStep;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    List<Step> steps = new ArrayList<>();
    for (Step step : advice.steps()) {
      List<Integer> nodes =
          step.nodes().stream().filter(node -> applies(step.action(), node, quorum)).toList();
      if (step.stage() == Stage.STOPS && !nodes.isEmpty()) {
        steps.add(Step.of(step.stage(), step.action(), nodes, step.groups()));
      }
    }
    return steps;
  }

  private static boolean applies(Action action, int node, QuorumAdvice quorum) {
    QuorumStep next = quorum.plan().step();
    if (action == Action.ADD_READER) {
      // A step that has to read nodes adds the readers itself.
      return next.kind() != QuorumStep.Kind.READ;
    }
    // The advisor judges every node as a broker, also one that the guide runs as a controller only.
    boolean runsAsController =
        quorum.evidence().running().contains(node)
            && quorum
                .evidence()
                .of(node)
                .flatMap(NodeFiles::config)
                .filter(config -> !config.broker())
                .isPresent();
    boolean startsNext = next.kind() == QuorumStep.Kind.START && next.nodes().contains(node);
    return !runsAsController && !startsNext;
  }
}
