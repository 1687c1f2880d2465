package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplacedLeader;
import dev.kafkarecovery.journal.IncidentEvent.Decided;
import dev.kafkarecovery.journal.IncidentEvent.Offline;
import dev.kafkarecovery.journal.IncidentEvent.Settled;
import dev.kafkarecovery.journal.Outage.State;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/** Follows one outage through the events. Several processes may report the same end. */
final class OutageTracker {
  private final int partition;
  private int leaderEpoch;
  private Instant since;
  private State state = State.OFFLINE;
  private Optional<Decided> decided = Optional.empty();
  private String decidedBy = "";
  private Instant decidedAt = Instant.MIN;

  /** The decision whose election may have taken effect. */
  private Optional<Decided> sent = Optional.empty();

  /** The one before it, which counts again if that election is refused. */
  private Optional<Decided> sentBefore = Optional.empty();

  /** Whether the controller reported an election as done. */
  private boolean accepted;

  private boolean retry;
  private boolean endedAsDecided;

  private Optional<Settled> result = Optional.empty();
  private Optional<Instant> backOnlineAt = Optional.empty();
  private Optional<Impact> impact = Optional.empty();

  OutageTracker(Offline first) {
    partition = first.id().partition();
    leaderEpoch = first.leaderEpoch();
    since = first.since();
  }

  State state() {
    return state;
  }

  /** Whether a partition that is offline at this epoch is in this outage. */
  boolean spans(int epoch) {
    // The first release journalled no epoch.
    return (leaderEpoch < 0 || epoch < 0)
        ? state.open()
        : PartitionState.sameOutage(leaderEpoch, epoch);
  }

  /** Whether a journalled election ended it with the leader that was decided on. */
  boolean endedAsDecided() {
    return endedAsDecided;
  }

  /** Takes another sighting; false if it belongs to a later outage. */
  boolean continues(Offline seen) {
    if (!spans(seen.leaderEpoch()) && state != State.OFFLINE) {
      return false;
    }
    // Its topic was only hidden from whoever called it deleted.
    state = state == State.DELETED ? State.OFFLINE : state;
    leaderEpoch = state == State.OFFLINE ? seen.leaderEpoch() : leaderEpoch;
    since = seen.since().isBefore(since) ? seen.since() : since;
    return true;
  }

  Optional<Decided> decidedSince(Instant time) {
    return decided.isEmpty() || decidedAt.isBefore(time) ? Optional.empty() : decided;
  }

  /** Whether at this time it was neither over, nor about to be ended by an agreed election. */
  boolean leftOfflineAt(Instant time) {
    boolean agreed = state == State.ELECTED && !decidedAt.isAfter(time);
    return !agreed && backOnlineAt.filter(back -> back.isBefore(time)).isEmpty();
  }

  void decide(Decided decision, Instant at, String by) {
    if (state.open()) {
      decidedAt = at;
      decided = Optional.of(decision);
      decidedBy = by;
      retry = false;
    }
  }

  void sent() {
    if (state.open()) {
      state = State.UNVERIFIED;
      // A retry of the same decision keeps what stood before it.
      sentBefore = retry ? sentBefore : sent;
      retry = true;
      sent = decided;
      result = Optional.empty();
      impact = sent.map(Decided::impact);
    }
  }

  /** The leader that an election from here has replaced without reading its log. */
  Optional<ReplacedLeader> replacedUnread(PartitionHealth now) {
    return sent.flatMap(Decided::lastLeader)
        .map(
            led -> new ReplacedLeader(now.id(), now.topicId(), led, leaderEpoch, since, decidedAt));
  }

  void accepted() {
    accepted = true;
  }

  void settle(Settled settled) {
    switch (settled.code()) {
      case ELECTED, OTHER_LEADER, HAS_LEADER, CAME_BACK, CAME_BACK_WITH_LOSS -> end(settled);
      default -> {
        if (state.open()) {
          fail(settled);
        }
      }
    }
  }

  private void fail(Settled settled) {
    ResultCode code = settled.code();
    if (code == ResultCode.UNKNOWN_PARTITION
        || (code == ResultCode.TOPIC_RECREATED && settled.leader().isPresent())) {
      state = State.DELETED;
    } else if (retry && (code == ResultCode.REFUSED || code == ResultCode.NO_CONTROLLER)) {
      sent = sentBefore;
      state = sent.isPresent() ? State.UNVERIFIED : State.OFFLINE;
      impact = sent.map(Decided::impact);
    }
    result = Optional.of(settled);
  }

  /** The run that sent the election knows best, then whoever could judge the new leader's log. */
  private void end(Settled settled) {
    boolean better =
        settled.code().sent()
            || (state == State.RETURNED
                && result.flatMap(Settled::impact).isEmpty()
                && settled.impact().isPresent());
    if (!state.open() && !better) {
      return;
    }
    Optional<Decided> own =
        sent.filter(decision ->
            settled.code() == ResultCode.ELECTED
                // Leadership may have moved since a run was killed.
                || (accepted && settled.impact().isEmpty() && !settled.code().sent())
                || settled.leader().equals(OptionalInt.of(decision.leader())));
    endedAsDecided = own.isPresent();
    if (own.isPresent()) {
      state = own.get().empty() ? State.RECREATED_EMPTY : State.ELECTED;
    } else {
      state = settled.code().sent() ? State.ELECTED : State.RETURNED;
    }
    impact =
        own.map(Decided::impact)
            .or(settled::impact)
            .or(() -> Optional.of(Impact.of(DataLoss.UNKNOWN)));
    backOnlineAt = backOnlineAt.filter(settled.at()::isAfter).or(() -> Optional.of(settled.at()));
    result = Optional.of(settled);
  }

  Outage outage() {
    return new Outage(
        partition,
        leaderEpoch,
        state,
        since,
        backOnlineAt,
        result.map(Settled::leader).orElse(OptionalInt.empty()),
        decided.map(decision ->
            new Outage.Choice(decision.leader(), decision.overrides(), decision.note(), decidedBy)),
        result.map(Settled::code),
        result.map(Settled::detail).orElse(""),
        impact,
        Optional.empty());
  }

  boolean withoutElection() {
    return state == Outage.State.OFFLINE || state == Outage.State.RETURNED;
  }
}
