package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.MetadataTraces;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the signs that the newest metadata log is older than the data. A quorum that runs from such
 * a log gives out producer IDs and leader epochs a second time, and its brokers set aside what it
 * does not know.
 */
public final class StaleCopy {
  /** An idle leader appends twice a second, and nodes that fail together end a moment apart. */
  private static final Duration SAME_MOMENT = Duration.ofSeconds(3);

  /** What the copy does not know. */
  public enum Kind {
    TOPIC,
    PARTITION,
    REPLICA,
    LEADER_EPOCH,
    PRODUCER_ID,
    /** The end of a stopped broker's own metadata log. */
    LONGER_LOG,
    /** Records of a stopped node's own metadata log, by the verdict on its start. */
    LOST_RECORDS,
    /** The time in which a node ran that has lost its own metadata log. */
    LATER_RUN,
    /** The time in which a majority of the voters ran, whose own logs may be from a backup. */
    MAJORITY_RAN_ON
  }

  /**
   * One sign on one node.
   *
   * @param partition empty if it concerns the whole node
   */
  public record Sign(Kind kind, int node, Optional<TopicPartition> partition) {}

  private final QuorumState state;
  private final MetadataCopy copy;

  /** Such a topic was deleted since, or belongs to a quorum that the operator has given up. */
  private final Set<String> topicsOfAnyLog = new HashSet<>();

  private StaleCopy(QuorumState state) {
    this.state = state;
    copy = state.source().orElseThrow();
    for (int node : state.evidence().read()) {
      state.evidence().log(node).ifPresent(log -> topicsOfAnyLog.addAll(log.topicIds()));
    }
  }

  /** The step that refuses the newest metadata log, if there are signs against it. */
  static Optional<QuorumStep> refusal(QuorumState state) {
    if (signs(state).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new QuorumStep(
            QuorumStep.Kind.REFUSE,
            QuorumState.where(
                state.evidence().read(), node -> !state.files(node).replicas().isEmpty()),
            "the newest metadata log that was read, that of node %d, is not shown to be as new as the data"
                .formatted(state.source().orElseThrow().node())));
  }

  public static List<Sign> signs(QuorumState state) {
    return state.majorityRuns() ? againstRunningQuorum(state) : againstStoppedQuorum(state);
  }

  /**
   * A running quorum goes on writing, so only the stopped nodes can be compared with its log. A
   * topic that it lacks is no reason to give it up: such logs are saved before their node starts.
   */
  private static List<Sign> againstRunningQuorum(QuorumState state) {
    int epoch = state.evidence().controllers().map(Controllers::epoch).orElse(0);
    if (state.source().filter(log -> state.running(log.node()) && log.epoch() >= epoch).isEmpty()) {
      return List.of();
    }
    StaleCopy check = new StaleCopy(state);
    List<Sign> signs = new ArrayList<>();
    for (int node : QuorumState.where(state.evidence().read(), id -> !state.running(id))) {
      signs.addAll(check.inLogsOf(node));
      if (check.hasOwnLog(node) && hasGap(state, node)) {
        signs.add(new Sign(Kind.LOST_RECORDS, node, Optional.empty()));
        continue;
      }
      // A voter may have led without a majority, and so have a long tail that was never committed.
      if (!state.voters().containsKey(node)
          && check.hasOwnLog(node)
          && state.evidence().log(node).orElseThrow().endOffset() > check.copy.endOffset()) {
        signs.add(new Sign(Kind.LONGER_LOG, node, Optional.empty()));
      }
    }
    signs.removeIf(sign -> sign.kind() == Kind.TOPIC);
    return List.copyOf(signs);
  }

  private static boolean hasGap(QuorumState state, int node) {
    StartVerdict verdict = state.evidence().verdicts().get(node);
    return verdict != null && verdict.hasMetadataGap();
  }

  private static List<Sign> againstStoppedQuorum(QuorumState state) {
    StaleCopy check = new StaleCopy(state);
    boolean mayHaveGoneOn =
        QuorumState.where(state.voters().keySet(), check::mayHaveVotedLater).size()
            >= state.majority();
    List<Sign> signs = new ArrayList<>();
    for (int node : state.evidence().read()) {
      signs.addAll(check.inLogsOf(node));
      if (mayHaveGoneOn && check.hasData(node) && !check.accountedFor(node)) {
        signs.add(new Sign(Kind.LATER_RUN, node, Optional.empty()));
      }
    }
    List<Integer> ranOn = QuorumState.where(state.voters().keySet(), check::outlivedOwnLog);
    if (signs.isEmpty() && ranOn.size() >= state.majority()) {
      ranOn.forEach(node -> signs.add(new Sign(Kind.MAJORITY_RAN_ON, node, Optional.empty())));
    }
    return signs;
  }

  private List<Sign> inLogsOf(int node) {
    List<Sign> signs = new ArrayList<>();
    for (MetadataTraces.Log log : state.files(node).traces().logs()) {
      for (Kind kind : unknownIn(node, log)) {
        signs.add(new Sign(kind, node, Optional.of(log.id())));
      }
    }
    return signs;
  }

  private List<Kind> unknownIn(int node, MetadataTraces.Log log) {
    boolean predatesCopy = copy.lastAppend().filter(log.lastWrite()::isBefore).isPresent();
    if (!copy.existingTopicIds().contains(log.topicId())) {
      boolean deletedBeforeSnapshot = predatesCopy && copy.snapshotOffset() > 0;
      return deletedBeforeSnapshot || topicsOfAnyLog.contains(log.topicId())
          ? List.of()
          : List.of(Kind.TOPIC);
    }
    Integer epoch = copy.leaderEpochs().get(log.id());
    if (epoch == null) {
      return List.of(Kind.PARTITION);
    }
    List<Kind> unknown = new ArrayList<>();
    boolean wasReplica =
        predatesCopy
            || state.evidence().log(node).filter(own -> assigns(own, log.id(), node)).isPresent();
    // The removal of a replica raises the leader epoch.
    boolean movedAway = wasReplica && log.leaderEpoch() < epoch;
    if (!assigns(copy, log.id(), node) && !movedAway) {
      unknown.add(Kind.REPLICA);
    }
    if (log.leaderEpoch() > epoch) {
      unknown.add(Kind.LEADER_EPOCH);
    }
    if (log.producerId() >= copy.nextProducerId()) {
      unknown.add(Kind.PRODUCER_ID);
    }
    return List.copyOf(unknown);
  }

  private static boolean assigns(MetadataCopy metadata, TopicPartition id, int node) {
    return metadata.assignments().getOrDefault(id, List.of()).contains(node);
  }

  private boolean mayHaveVotedLater(int voter) {
    return state.evidence().of(voter).isEmpty() || !accountedFor(voter);
  }

  /**
   * Whether the copy has all that this node knew: by its own metadata log, or since it had stopped
   * by the copy's end.
   */
  private boolean accountedFor(int node) {
    return hasOwnLog(node) || stoppedByCopysEnd(node);
  }

  private boolean outlivedOwnLog(int voter) {
    return state.evidence().of(voter).isPresent()
        && !state.running(voter)
        && hasOwnLog(voter)
        && hasData(voter)
        && !stoppedByCopysEnd(voter);
  }

  private boolean hasOwnLog(int node) {
    return state.history().has(node) && !state.files(node).copied();
  }

  private boolean stoppedByCopysEnd(int node) {
    Optional<Instant> stopped = state.files(node).traces().lastWrite();
    return hasData(node)
        && stopped.isPresent()
        && copy.lastAppend()
            .filter(end -> stopped.get().isBefore(end.plus(SAME_MOMENT)))
            .isPresent();
  }

  private boolean hasData(int node) {
    return state.files(node).traces().logs().stream()
        .anyMatch(log -> copy.existingTopicIds().contains(log.topicId()));
  }
}
