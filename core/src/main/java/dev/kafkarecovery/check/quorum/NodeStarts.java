package dev.kafkarecovery.check.quorum;

import static dev.kafkarecovery.check.quorum.QuorumState.where;

import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.NodeConfig;
import java.util.List;
import java.util.Optional;

/**
 * Which stopped nodes may start, and which controllers may be brokers again, by their start
 * verdicts.
 */
final class NodeStarts {
  private final QuorumState state;
  private final QuorumEvidence evidence;

  NodeStarts(QuorumState state) {
    this.state = state;
    evidence = state.evidence();
  }

  QuorumStep start(int node) {
    return state
        .saveFirst(node)
        .orElse(QuorumStep.of(mayStart(node) ? Kind.START : Kind.HOLD, node));
  }

  /** The step, unless it lets a broker register while records that differ are not saved. */
  QuorumStep afterSavingDifferences(QuorumStep step) {
    boolean anyBroker = false;
    for (int node : evidence.read()) {
      boolean waitsForLeader = state.running(node) && !evidence.serves(node);
      anyBroker |=
          state.config(node).map(NodeConfig::broker).orElse(true)
              && (waitsForLeader || step.nodes().contains(node));
    }
    boolean registers =
        step.kind() == Kind.RESTORE_BROKER_ROLE || (step.kind() == Kind.START && anyBroker);
    return registers && !evidence.differences().tails().isEmpty()
        ? new QuorumStep(Kind.SAVE, step.nodes(), "")
        : step;
  }

  /** Returns the step, unless it starts a broker on which the advisor's verdict is yet to come. */
  QuorumStep afterVerdicts(QuorumStep step) {
    for (int node : step.nodes()) {
      boolean startsBroker =
          step.kind() == Kind.RESTORE_BROKER_ROLE
              || (step.kind() == Kind.START && !state.files(node).brokerRoleRemoved());
      if (startsBroker && evidence.verdict(node).has(StartRisk.Kind.BEING_READ)) {
        return QuorumStep.of(
            Kind.WAIT,
            node,
            "the log and the disk of node %d are still being read. If that does not end, a check names the source to correct or leave out"
                .formatted(node));
      }
    }
    return step;
  }

  /**
   * A pending verdict only delays the node's step: passing it over could elect without its logs.
   */
  private StartVerdict verdictSoFar(int node) {
    return evidence.verdict(node).without(StartRisk.Kind.BEING_READ);
  }

  QuorumStep correctVoters(int node) {
    if (state.running(node)) {
      return QuorumStep.of(
          Kind.STOP, node, "its controller.quorum.voters names other voters than the quorum has");
    }
    return state.votersSetting().isPresent()
        ? QuorumStep.of(Kind.CORRECT_VOTERS, node)
        : QuorumStep.refuse(
            "node %d has to name the voters %s in controller.quorum.voters, and no configuration that was read has all their addresses. Correct it by hand"
                .formatted(node, state.voters().keySet()));
  }

  QuorumStep brokers() {
    Optional<QuorumStep> returning = returningBroker();
    if (returning.isPresent()) {
      return returning.get();
    }
    List<Integer> waiting = withoutBrokerRole();
    for (int node : waiting) {
      if (mayRestoreBroker(node)) {
        return QuorumStep.of(Kind.RESTORE_BROKER_ROLE, node);
      }
    }
    if (!waiting.isEmpty()) {
      return QuorumStep.of(Kind.HOLD, waiting.get(0));
    }
    if (state.active()) {
      return new QuorumStep(Kind.DONE, List.of(), "");
    }
    List<Integer> keptDown =
        where(
            evidence.read(),
            node -> state.files(node).broker() && !state.running(node) && state.canVote(node));
    return state.unread().isEmpty() && !keptDown.isEmpty()
        ? QuorumStep.of(Kind.HOLD, keptDown.get(0))
        : new QuorumStep(
            Kind.READ,
            state.unread(),
            "a majority of the voters runs, but only a broker that answers can show that they have a leader");
  }

  /** Waits for a broker that starts, or starts one that may. */
  Optional<QuorumStep> returningBroker() {
    for (int node : where(evidence.read(), id -> state.files(id).broker())) {
      if (state.running(node) && !evidence.serves(node)) {
        return Optional.of(
            QuorumStep.of(
                Kind.WAIT,
                node,
                (state.files(node).combined()
                        ? "the broker of node %d does not serve yet. If the node has not been restarted since it got its broker role back, restart it now"
                        : "broker %d does not serve yet")
                    .formatted(node)));
      }
    }

    return where(
            evidence.read(),
            node ->
                state.files(node).broker()
                    && !state.running(node)
                    && state.canVote(node)
                    && mayStart(node))
        .stream()
        .findFirst()
        .map(this::start);
  }

  List<Integer> withoutBrokerRole() {
    return where(
        evidence.read(),
        node ->
            state.files(node).brokerRoleRemoved()
                && state.canVote(node)
                && (state.running(node) || state.active()));
  }

  boolean hasRecordsToSave(int node) {
    return !evidence.verdict(node).unsaved().isEmpty();
  }

  boolean mayRestoreBroker(int node) {
    StartVerdict verdict = verdictSoFar(node);
    if (!state.lost().contains(node)) {
      return verdict.startable();
    }
    if (state.active()) {
      return verdict.without(StartRisk.Kind.LEADS_EMPTY).startable();
    }
    MetadataCopy source = state.source().orElseThrow();
    for (TopicPartition id : state.files(node).lacks(node, source)) {
      for (int other : source.assignments().getOrDefault(id, List.of())) {
        boolean mayHaveRecords =
            evidence
                .of(other)
                .map(theirs -> theirs.hasLog(id, source))
                .orElse(!state.lost().contains(other));
        if (mayHaveRecords) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Without a controller no start can be shown to be safe, and there is no other way to get one.
   */
  boolean mayStart(int node) {
    StartVerdict verdict = verdictSoFar(node);
    if (state.files(node).brokerRoleRemoved()) {
      verdict = verdict.ofController();
    }
    if (!state.active()) {
      verdict = verdict.without(StartRisk.Kind.NO_CLUSTER);
    } else if (state.lost().contains(node)) {
      verdict = verdict.without(StartRisk.Kind.LEADS_EMPTY);
    }
    return verdict.startable();
  }
}
