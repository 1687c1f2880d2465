package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.NodeConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The steps that give one stopped voter a copy of the newest metadata log and its old identity.
 * Each follows from what its disk shows, so the next run verifies it. An empty voter would vote for
 * any log, however old; one with the copy cannot.
 */
record VoterRebuild(QuorumState state, int node) {
  /**
   * The levels of {@code metadata.version} from Kafka 3.9 to 4.4, on which the steps are tested.
   */
  private static final int OLDEST_TESTED = 21;

  private static final int NEWEST_TESTED = 33;

  /**
   * @param replaceLog whether to replace even a log with which it could vote
   */
  QuorumStep next(boolean replaceLog) {
    if (state.config(node).isEmpty()) {
      return QuorumStep.of(Kind.READ, node, "its configuration names the directories to write to");
    }
    NodeFiles files = state.evidence().of(node).orElseThrow();
    Optional<String> refusal = untested().or(() -> wrongVolume(files));
    if (refusal.isPresent()) {
      return QuorumStep.refuse(refusal.get());
    }
    if (state.running(node)) {
      return QuorumStep.of(Kind.STOP, node, "its metadata log has to be replaced");
    }
    if (state.hasLog(node) && !replaceLog) {
      return QuorumStep.of(
          state.startsWithoutBroker(node) ? Kind.REMOVE_BROKER_ROLE : Kind.FORMAT, node);
    }
    List<Integer> givenUp = QuorumState.where(state.evidence().read(), this::isGivenUp);
    // A quorum with a leader has the newest log, so only the replaced log has to be declared.
    if (!state.lost().containsAll(state.active() ? List.of(node) : givenUp)) {
      return new QuorumStep(Kind.DECLARE, givenUp, "");
    }
    boolean prepared =
        !files.hasLogFolder()
            && files.hasDirectories()
            && state.logsOfOtherQuorums(node).isEmpty()
            && !state.startsWithoutBroker(node)
            && files.identities().stream().noneMatch(this::ofAnotherCluster);
    return state.saveFirst(node).orElse(QuorumStep.of(prepared ? Kind.COPY : Kind.PREPARE, node));
  }

  /**
   * Whether the rebuild does without the metadata log of a node that was read. A broker that shows
   * no log may have the newest one on a volume that is not mounted, or was not named.
   */
  private boolean isGivenUp(int other) {
    if (other == node) {
      return true;
    }
    if (state.voters().containsKey(other)) {
      return !state.hasLog(other) && !state.running(other);
    }
    return !state.active() && state.evidence().log(other).isEmpty();
  }

  private boolean ofAnotherCluster(MetaProperties meta) {
    return !meta.clusterId().isEmpty() && !meta.clusterId().equals(state.clusterId());
  }

  private Optional<String> wrongVolume(NodeFiles files) {
    for (MetaProperties meta : files.identities()) {
      if (meta.nodeId().orElse(node) != node) {
        return Optional.of(
            "a directory of node %d belongs to node %d. Mount the right volume"
                .formatted(node, meta.nodeId().orElseThrow()));
      }
    }
    return Optional.empty();
  }

  private Optional<String> untested() {
    int level = state.source().orElseThrow().metadataVersion();
    if (level < OLDEST_TESTED || level > NEWEST_TESTED) {
      return Optional.of(
          "rebuilding a voter is tested with metadata.version 3.9 to 4.4, and this cluster has %s one (level %d)"
              .formatted(level < OLDEST_TESTED ? "an older" : "a newer", level));
    }
    if (state.clusterId().isEmpty()) {
      return Optional.of(
          "no directory with this metadata log has a meta.properties, so the cluster ID is unknown");
    }
    Set<Boolean> combined = new HashSet<>();
    for (int voter : state.voters().keySet()) {
      Optional<NodeConfig> config = state.config(voter);
      if (config.isPresent()) {
        if (config.get().quorum().migrating()) {
          return Optional.of("rebuilding a voter is not tested during a migration from ZooKeeper");
        }
        if (!config.get().controller() || config.get().quorum().listeners().isEmpty()) {
          return Optional.of(
              "node %d is a voter, but %s gives it no controller role or listener"
                  .formatted(voter, config.get().file()));
        }
        combined.add(state.evidence().of(voter).orElseThrow().combined());
      }
    }
    return combined.size() > 1
        ? Optional.of(
            "rebuilding a voter is not tested where some voters are brokers and others are not")
        : Optional.empty();
  }
}
