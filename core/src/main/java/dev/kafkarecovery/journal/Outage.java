package dev.kafkarecovery.journal;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.ledger.LeaderChange;
import dev.kafkarecovery.ledger.RecordLedger;
import dev.kafkarecovery.ledger.UnknownLoss;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * One period in which a partition had no leader, and what ending it cost.
 *
 * @param offlineSince when it was first seen offline; it may have been so for longer
 * @param backOnlineAt when it was first seen with a leader again
 * @param choice the last election that was agreed to
 * @param result what became of that election, or how the partition came back
 * @param detail what the cluster said about it
 * @param impact empty while no election can have taken effect
 * @param external the election by somebody else that ended it
 */
public record Outage(
    int partition,
    int leaderEpoch,
    State state,
    Instant offlineSince,
    Optional<Instant> backOnlineAt,
    OptionalInt leader,
    Optional<Choice> choice,
    Optional<ResultCode> result,
    String detail,
    Optional<Impact> impact,
    @JsonIgnore Optional<ExternalElection> external) {
  /** How an outage stands. */
  public enum State {
    OFFLINE,
    /** An election was sent, and no leader was seen to answer. */
    UNVERIFIED,
    ELECTED,
    RECREATED_EMPTY,
    /** It got a leader without an election in these journals. */
    RETURNED,
    /** Its topic was deleted, or is no longer visible. */
    DELETED;

    public boolean open() {
      return this == OFFLINE || this == UNVERIFIED;
    }
  }

  /**
   * A leader that an operator agreed to.
   *
   * @param overrides the recommended leader, if another was chosen
   * @param by {@code user@host}
   */
  public record Choice(int leader, OptionalInt overrides, String note, String by) {}

  /** For the report's JSON, whose schema has only one way to say that a log was not read. */
  Outage withUnreadLeaderAsUnseen() {
    OptionalInt unread = impact.map(Impact::unreadLeader).orElse(OptionalInt.empty());
    if (unread.isEmpty()) {
      return this;
    }
    return with(result, Impact.of(impact.orElseThrow().loss().withUnseen(unread.getAsInt())));
  }

  private Outage with(Optional<ResultCode> code, Impact cost) {
    return new Outage(
        partition,
        leaderEpoch,
        state,
        offlineSince,
        backOnlineAt,
        leader,
        choice,
        code,
        detail,
        Optional.of(cost),
        external);
  }

  /** Its last election as a result, without the logs that were seen then. */
  public Optional<ElectionResult> asResult(TopicPartition id) {
    int designated = choice.map(Choice::leader).orElse(leader.orElse(-1));
    Optional<PlannedElection.Basis> basis =
        impact.map(known ->
            new PlannedElection.Basis(
                "", leaderEpoch, List.of(), ReplicaLog.NO_EPOCH, 0, known.loss()));
    return result.map(code ->
        new ElectionResult(
            new PlannedElection(id, designated, basis, ""),
            code,
            leader,
            Optional.empty(),
            detail));
  }

  /** Whether this broker has followed the leader that somebody else elected. */
  boolean rejoined(int broker) {
    return external.filter(election -> election.followedBy(broker)).isPresent();
  }

  /** Returns how it ended, for the ledger. */
  LeaderChange change() {
    if (external.isPresent()) {
      ExternalElection election = external.get();
      OptionalInt elected = election.elected().isPresent() ? leader : OptionalInt.empty();
      Optional<Instant> seenOffline = Optional.of(offlineSince).filter(election.foundAt()::isAfter);
      return new LeaderChange(
          leaderEpoch,
          LeaderChange.Kind.ELECTED_BY_OTHERS,
          elected,
          election.unread(),
          election.at().or(() -> seenOffline),
          election.elected().map(ElectionTraces.Elected::lastInSync).orElse(List.of()));
    }
    boolean asChosen = choice.isPresent() && !result.equals(Optional.of(ResultCode.OTHER_LEADER));
    LeaderChange.Kind kind =
        switch (state) {
          case OFFLINE, DELETED -> LeaderChange.Kind.NOT_YET;
          case UNVERIFIED, ELECTED ->
              asChosen ? LeaderChange.Kind.ELECTED : LeaderChange.Kind.ELECTED_BY_OTHERS;
          case RECREATED_EMPTY -> LeaderChange.Kind.RECREATED_EMPTY;
          case RETURNED -> LeaderChange.Kind.RETURNED;
        };
    OptionalInt elected =
        kind == LeaderChange.Kind.ELECTED
            ? OptionalInt.of(choice.orElseThrow().leader())
            : OptionalInt.empty();
    return new LeaderChange(
        leaderEpoch,
        kind,
        elected,
        impact.map(known -> known.loss().unreadBrokers()).orElse(List.of()),
        Optional.of(offlineSince),
        List.of());
  }

  /**
   * Returns an outage that no election has ended with what the new leader's log shows of its cost.
   */
  Outage judgedBy(RecordLedger.Cut cut) {
    if (state != State.RETURNED || external.isPresent() || !cut.read() || !cut.compared()) {
      return this;
    }
    List<Integer> unread = new ArrayList<>(cut.unread().keySet());
    long lost = cut.dropped().size();
    // A cut leaves out what an earlier leader had dropped, and a follower has truncated only now.
    long seenAbandoned = impact.map(known -> known.loss().abandoned()).orElse(0L);
    long abandoned = Math.max(cut.abandoned(), seenAbandoned - lost);
    boolean anyRemoved = lost + abandoned > 0;
    Optional<Boolean> upperBound =
        cut.sparse() && anyRemoved ? Optional.of(true) : Optional.empty();
    boolean noLoss =
        lost == 0 && cut.unread().values().stream().noneMatch(UnknownLoss.Cause::alarming);
    DataLoss loss =
        new DataLoss(
            OptionalLong.of(lost),
            0,
            abandoned,
            0,
            noLoss ? List.of() : unread,
            List.of(),
            upperBound);
    if (noLoss) {
      return with(
          result.map(code -> code == ResultCode.CAME_BACK_WITH_LOSS ? ResultCode.CAME_BACK : code),
          Impact.of(loss, unread.stream().mapToInt(Integer::intValue).findFirst()));
    }
    boolean counted =
        impact
            .filter(known -> !known.loss().none() && known.loss().lost().orElse(-1) == lost)
            .isPresent();
    return counted ? this : with(result, Impact.of(loss));
  }

  /** Returns an outage as electing this broker would leave it. */
  static Outage ifElected(PartitionState offline, int leader) {
    return new Outage(
        offline.id().partition(),
        offline.leaderEpoch(),
        State.ELECTED,
        Instant.MAX,
        Optional.empty(),
        OptionalInt.of(leader),
        Optional.of(new Choice(leader, OptionalInt.empty(), "", "")),
        Optional.empty(),
        "",
        Optional.empty(),
        Optional.empty());
  }
}
