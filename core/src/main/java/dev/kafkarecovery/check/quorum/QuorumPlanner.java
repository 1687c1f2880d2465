package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.node.disk.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides the next step towards a working quorum, by the present state alone. It first chooses the
 * history to keep; if the nodes have several, the operator does.
 */
public final class QuorumPlanner {
  /**
   * The decision.
   *
   * @param state empty if no history is chosen
   */
  public record Plan(
      QuorumStep step, List<MetadataHistory> histories, Optional<QuorumState> state) {}

  private QuorumPlanner() {}

  public static Plan plan(QuorumEvidence evidence, QuorumChoices choices) {
    boolean zooKeeper = evidence.controllers().filter(Controllers::zooKeeper).isPresent();
    for (int node : evidence.read()) {
      zooKeeper |=
          evidence.of(node).flatMap(NodeFiles::config).filter(NodeConfig::zooKeeper).isPresent();
    }
    if (zooKeeper) {
      return new Plan(
          QuorumStep.refuse(
              "this cluster keeps its metadata in ZooKeeper, which has to be restored with its own tools"),
          List.of(),
          Optional.empty());
    }
    List<MetadataHistory> all = MetadataHistory.of(evidence);
    if (all.isEmpty()) {
      return new Plan(withoutAnyLog(evidence), all, Optional.empty());
    }
    List<MetadataHistory> chosen = new ArrayList<>(all);
    if (all.size() > 1 && choices.keep().isPresent()) {
      int node = choices.keep().getAsInt();
      boolean inAny = all.stream().anyMatch(history -> history.has(node));
      chosen.removeIf(history ->
          inAny
              ? !history.has(node)
              : !history.active() || evidence.controllers().orElseThrow().leader() != node);
    }
    if (chosen.size() != 1) {
      return new Plan(new QuorumStep(Kind.CHOOSE, List.of(), ""), all, Optional.empty());
    }
    QuorumState state = new QuorumState(evidence, chosen.get(0), choices.lost());
    QuorumStep step =
        mistypedNode(state, choices)
            .orElseGet(() ->
                state.active()
                    ? new StepsWithLeader(state).next()
                    : new StepsWithoutLeader(state).next());
    return new Plan(new NodeStarts(state).afterVerdicts(step), all, Optional.of(state));
  }

  private static Optional<QuorumStep> mistypedNode(QuorumState state, QuorumChoices choices) {
    QuorumEvidence evidence = state.evidence();
    Set<Integer> voters = state.voters().keySet();
    Set<Integer> named = new TreeSet<>(choices.lost());
    choices.keep().ifPresent(named::add);
    named.removeAll(voters);
    named.removeAll(evidence.files().keySet());
    state.source().ifPresent(log -> log.assignments().values().forEach(named::removeAll));
    evidence
        .cluster()
        .ifPresent(seen -> seen.brokers().forEach(broker -> named.remove(broker.id())));
    if (named.isEmpty() || voters.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        QuorumStep.refuse(
            "you named node %d, which is neither a voter nor a broker of this cluster. Correct the ID"
                .formatted(named.iterator().next())));
  }

  private static QuorumStep withoutAnyLog(QuorumEvidence evidence) {
    List<Integer> unread = new ArrayList<>(evidence.files().keySet());
    unread.removeAll(evidence.read());
    if (unread.isEmpty() && !evidence.files().isEmpty()) {
      return QuorumStep.refuse(
          "no node that was read has a metadata log with topics. Start none of them. Name any other broker's directory, or a backup, with --log-dirs. Without one, kafka-recovery save --whole-logs saves the records");
    }
    return new QuorumStep(Kind.READ, unread, "their metadata logs decide what to do");
  }
}
