package dev.kafkarecovery.check.quorum;

import static dev.kafkarecovery.check.quorum.QuorumState.where;

import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.node.disk.NodeConfig;
import java.util.List;
import java.util.Optional;

/**
 * Elects for the brokers that came back empty, and brings back the other voters and then the
 * brokers.
 */
final class StepsWithLeader {
  private final QuorumState state;
  private final QuorumEvidence evidence;
  private final List<Integer> voters;
  private final NodeStarts starts;

  StepsWithLeader(QuorumState state) {
    this.state = state;
    evidence = state.evidence();
    voters = List.copyOf(state.voters().keySet());
    starts = new NodeStarts(state);
  }

  QuorumStep next() {
    return StaleCopy.refusal(state).or(this::readLeader).orElseGet(this::towardsAllNodes);
  }

  /** The steps for metadata that are older than a disk rest on the log that is in use. */
  private Optional<QuorumStep> readLeader() {
    int leader = evidence.controllers().orElseThrow().leader();
    boolean unread = evidence.running().stream().allMatch(node -> evidence.log(node).isEmpty());
    return evidence.verdicts().keySet().stream()
        .filter(node -> unread && evidence.verdict(node).has(StartRisk.Kind.METADATA_OLDER))
        .findFirst()
        .map(node ->
            QuorumStep.of(
                Kind.READ,
                leader,
                "its metadata may be older than the disk of node %d, which has to stay down"
                    .formatted(node)));
  }

  private QuorumStep towardsAllNodes() {
    Controllers quorum = evidence.controllers().orElseThrow();
    for (int node :
        where(voters, voter -> state.running(voter) && evidence.of(voter).isPresent())) {
      if (!state.files(node).hasLogFolder()) {
        return QuorumStep.of(
            Kind.WAIT,
            node,
            "the leader still counts node %d, which has no metadata log. It misses a voter after five seconds. If that does not happen, check that its configuration is the right one"
                .formatted(node));
      }
    }
    List<Integer> controllersOnly = starts.withoutBrokerRole();
    for (int node : controllersOnly) {
      if (evidence.cluster().orElseThrow().broker(node).filter(Broker::live).isPresent()) {
        return QuorumStep.of(
            Kind.WAIT,
            node,
            "the controller has not fenced the broker of node %d yet, so its partitions do not show as offline. That takes broker.session.timeout.ms"
                .formatted(node));
      }
    }
    if (!state.endangeredBy(controllersOnly).isEmpty()) {
      return towardsElection(controllersOnly);
    }
    for (Controllers.Member voter : quorum.missing()) {
      // The leader lists an observer for minutes after it has stopped.
      boolean stopped = evidence.of(voter.id()).isPresent() && !state.running(voter.id());
      if (quorum.replaced().contains(voter) && !stopped) {
        return withConfig(Kind.REPLACE_VOTER, voter.id());
      }
      // A lost voter whose machine is not replaced yet must not hold up the brokers.
      if (evidence.of(voter.id()).isPresent() || !state.lost().contains(voter.id())) {
        return missingVoter(voter.id());
      }
    }
    QuorumStep rest = starts.brokers();
    for (int node : evidence.read()) {
      boolean observer =
          state.config(node).filter(NodeConfig::controller).isPresent()
              && !voters.contains(node)
              && state.running(node)
              && quorum.observes(node);
      if (rest.kind() == Kind.DONE
          && observer
          && state.source().filter(MetadataCopy::dynamic).isPresent()) {
        return QuorumStep.of(Kind.ADD_VOTER, node);
      }
    }
    return rest;
  }

  /**
   * Every broker that can bring records returns first, since an election takes only live replicas.
   */
  private QuorumStep towardsElection(List<Integer> controllersOnly) {
    Optional<QuorumStep> returning = starts.returningBroker();
    if (returning.isPresent()) {
      return returning.get();
    }
    List<Integer> withRecords =
        where(controllersOnly, node -> !state.files(node).topics().isEmpty());
    for (int node : withRecords) {
      if (starts.mayRestoreBroker(node)) {
        return QuorumStep.of(Kind.RESTORE_BROKER_ROLE, node);
      }
    }
    return new QuorumStep(
        Kind.ELECT, state.endangeredBy(withRecords).isEmpty() ? controllersOnly : withRecords, "");
  }

  private QuorumStep withConfig(Kind kind, int node) {
    return state.config(node).isPresent()
        ? QuorumStep.of(kind, node)
        : QuorumStep.of(
            Kind.READ,
            node,
            "it has a new directory ID and cannot vote, and add-controller needs its configuration");
  }

  private QuorumStep missingVoter(int node) {
    if (evidence.of(node).isEmpty()) {
      return QuorumStep.of(Kind.READ, node, "its disk decides whether it may simply be started");
    }
    if (state.misconfigured(node)) {
      return starts.correctVoters(node);
    }
    if (state.running(node)) {
      return QuorumStep.of(
          Kind.WAIT,
          node,
          "node %d runs, and does not follow the leader yet. If it does not within a minute, read its log. To replace its metadata log, stop it"
              .formatted(node));
    }
    if (state.canVote(node) && state.files(node).brokerRoleRemoved()) {
      if (starts.mayRestoreBroker(node)) {
        return QuorumStep.of(Kind.RESTORE_BROKER_ROLE, node);
      }
      if (starts.hasRecordsToSave(node)) {
        return QuorumStep.of(Kind.HOLD, node);
      }
    }
    if (state.canVote(node)) {
      return starts.start(node);
    }
    if (!state.hasLog(node) && state.source().filter(log -> state.isCurrent(log, node)).isEmpty()) {
      return QuorumStep.of(
          Kind.READ,
          evidence.controllers().orElseThrow().leader(),
          "node %d needs a copy of the leader's metadata log".formatted(node));
    }
    return new VoterRebuild(state, node).next(/* replaceLog= */ false);
  }
}
