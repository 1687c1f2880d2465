package dev.kafkarecovery.check.quorum;

import static dev.kafkarecovery.check.quorum.QuorumState.where;

import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.cluster.StartVerdict;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Stops the nodes that would do harm once there is a leader, and starts a majority of the voters.
 * Only if too few have a log are others rebuilt.
 */
final class StepsWithoutLeader {
  private final QuorumState state;
  private final QuorumEvidence evidence;
  private final List<Integer> voters;
  private final NodeStarts starts;

  StepsWithoutLeader(QuorumState state) {
    this.state = state;
    evidence = state.evidence();
    voters = List.copyOf(state.voters().keySet());
    starts = new NodeStarts(state);
  }

  QuorumStep next() {
    return starts.afterSavingDifferences(towardsLeader());
  }

  private QuorumStep towardsLeader() {
    if (voters.isEmpty()) {
      return new QuorumStep(
          Kind.READ, state.unread(), "no log or configuration that was read names the voters");
    }
    if (evidence.controllers().isPresent()) {
      return new QuorumStep(
          Kind.STOP,
          List.copyOf(new TreeSet<>(evidence.running())),
          "they belong to the other quorum, which ends with them. The next steps start the one that you keep, unless their data are newer than its metadata. That shows only once they are stopped; the records then go to a new cluster");
    }
    Optional<QuorumStep> first = harmfulNode().or(this::wrongVoters);
    if (first.isPresent()) {
      return first.get();
    }
    List<Integer> unseen =
        where(voters, node -> state.running(node) && evidence.of(node).isEmpty());
    if (!unseen.isEmpty()) {
      return new QuorumStep(
          Kind.READ, unseen, "a voter that runs on an empty disk votes for any log");
    }
    List<Integer> able = where(voters, state::canVote);
    int missing = state.majority() - where(able, state::running).size();
    Optional<QuorumStep> stale = StaleCopy.refusal(state);
    if (missing <= 0) {
      return evidence.cluster().isEmpty()
          ? stale.orElseGet(starts::brokers)
          : new QuorumStep(
              Kind.WAIT,
              List.of(),
              "a majority of the voters runs, so one should be elected. If none is within a minute, check their logs and the network between them");
    }
    // A broker with a newer log than every voter would halt under them.
    boolean tooOld =
        able.stream()
            .allMatch(
                node -> evidence.log(node).orElseThrow().olderThan(state.source().orElseThrow()));
    boolean rebuild = able.size() < state.majority() || tooOld;
    boolean anyCopy = able.stream().anyMatch(node -> state.files(node).copied());

    if (rebuild || anyCopy || stale.isPresent() || !state.servedOnly().isEmpty()) {
      Optional<QuorumStep> guard = beforeRebuild(stale);
      if (guard.isPresent()) {
        return guard.get();
      }
    }
    if (!rebuild) {
      return startVoters(where(able, node -> !state.running(node)), missing);
    }
    List<Integer> candidates = where(voters, node -> !able.contains(node));
    // A voter that only lacks its identity comes first, and one that was not read last.
    candidates.sort(
        Comparator.comparing((Integer node) -> !state.hasLog(node))
            .thenComparing(node -> state.config(node).isEmpty()));
    boolean replaceOlder =
        able.size() >= state.majority()
            && (candidates.isEmpty() || state.config(candidates.get(0)).isEmpty());
    int node =
        replaceOlder ? where(able, voter -> !state.running(voter)).get(0) : candidates.get(0);
    return new VoterRebuild(state, node).next(replaceOlder);
  }

  private Optional<QuorumStep> harmfulNode() {
    for (int node : where(evidence.read(), state::running)) {
      String harm = "";
      if (!state.history().has(node)) {
        harm = "it runs without this quorum's metadata log";
      } else if (state.emptyBroker(node) && !evidence.serves(node)) {
        harm =
            "it would register as a broker without its logs, and other replicas could truncate to it";
      } else if (voters.contains(node) && !state.hasLog(node)) {
        harm = "its copy of the metadata log is not the newest";
      } else if (voters.contains(node)
          && state.config(node).isPresent()
          && !state.formatted(node)) {
        harm = "it has a new directory ID, with which it cannot vote";
      }
      if (!harm.isEmpty()) {
        return Optional.of(QuorumStep.of(Kind.STOP, node, harm));
      }
    }
    return Optional.empty();
  }

  private Optional<QuorumStep> wrongVoters() {
    return where(voters, state::misconfigured).stream().findFirst().map(starts::correctVoters);
  }

  /** What has to hold before a copy of the log becomes the quorum's. */
  private Optional<QuorumStep> beforeRebuild(Optional<QuorumStep> stale) {
    List<Integer> brokers = where(state.unread(), state::running);
    if (!brokers.isEmpty()) {
      return Optional.of(
          new QuorumStep(
              Kind.READ,
              brokers,
              "a running broker halts if the rebuilt log is older than its own"));
    }
    List<Integer> undeclared =
        where(voters, node -> evidence.of(node).isEmpty() && !state.lost().contains(node));
    if (!undeclared.isEmpty()) {
      return Optional.of(
          new QuorumStep(
              Kind.READ,
              undeclared,
              "a voter that still has its log makes a rebuild unnecessary, and may have the newest one"));
    }
    List<Integer> stopped = where(state.unread(), node -> !state.lost().contains(node));
    if (!stopped.isEmpty()) {
      return Optional.of(
          new QuorumStep(
              Kind.READ,
              stopped,
              "a stopped broker may have the newest metadata log, and a quorum that runs from an older one drops acknowledged writes"));
    }
    if (!state.servedOnly().isEmpty()) {
      return Optional.of(
          QuorumStep.refuse(
              "the brokers list topics that the newest log which was read lacks, so that is an old copy. Name the running brokers' own metadata.log.dir"));
    }
    if (stale.isPresent()) {
      return stale;
    }
    return evidence.read().stream().flatMap(node -> state.saveFirst(node).stream()).findFirst();
  }

  /** A combined node gives up without a quorum after a minute, so the majority starts together. */
  private QuorumStep startVoters(List<Integer> stopped, int missing) {
    // Beside a voter that has run in the latest epoch, the next one need not have the newest log.
    boolean currentRuns = false;
    for (int voter : where(voters, node -> state.running(node) && state.canVote(node))) {
      currentRuns |=
          evidence.log(voter).orElseThrow().epoch() >= state.source().orElseThrow().epoch();
    }
    List<Integer> keptDown =
        currentRuns
            ? where(
                stopped,
                node ->
                    !starts.mayStart(node)
                        && evidence.verdict(node).kind() == StartVerdict.Kind.KEEP_DOWN)
            : List.of();
    stopped.sort(
        Comparator.comparing((Integer node) -> evidence.verdict(node).unrepaired())
            .thenComparing(keptDown::contains)
            .thenComparing(
                node -> evidence.log(node).orElseThrow(), MetadataCopy.OLDEST_FIRST.reversed()));
    List<Integer> chosen = stopped.subList(0, missing);
    for (int node : chosen) {
      boolean brokerAtFault =
          !starts.mayStart(node)
              && !evidence.verdict(node).unrepaired()
              && evidence.verdict(node).kind() == StartVerdict.Kind.KEEP_DOWN;
      if (state.files(node).combined()
          && state.files(node).broker()
          && (brokerAtFault || state.files(node).copied())) {
        return QuorumStep.of(Kind.REMOVE_BROKER_ROLE, node);
      }
      if (starts.start(node).kind() != Kind.START) {
        return starts.start(node);
      }
    }
    return new QuorumStep(Kind.START, chosen.stream().sorted().toList(), "");
  }
}
