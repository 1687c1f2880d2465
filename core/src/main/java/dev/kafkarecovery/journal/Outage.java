package dev.kafkarecovery.journal;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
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
    DataLoss loss = impact.orElseThrow().loss().withUnseen(unread.getAsInt());
    return new Outage(
        partition,
        leaderEpoch,
        state,
        offlineSince,
        backOnlineAt,
        leader,
        choice,
        result,
        detail,
        Optional.of(Impact.of(loss)),
        external);
  }

  /** Its last election as a result, without the logs that were seen then. */
  public Optional<ElectionResult> asResult(TopicPartition id) {
    int designated = choice.map(Choice::leader).orElse(leader.orElse(-1));
    Optional<PlannedElection.Basis> basis =
        impact.map(
            known ->
                new PlannedElection.Basis(
                    "", leaderEpoch, List.of(), ReplicaLog.NO_EPOCH, 0, known.loss()));
    return result.map(
        code ->
            new ElectionResult(
                new PlannedElection(id, designated, basis, ""),
                code,
                leader,
                Optional.empty(),
                detail));
  }

  /**
   * A new leader that has written nothing yet still looks behind the logs that its election has
   * cut. If it goes offline and returns, that same loss is seen again, and must not count twice.
   * The journal cannot tell it from a new loss at the same offsets, so the second is unknown.
   */
  static List<Outage> countedOnce(List<Outage> outages) {
    List<Outage> counted = new ArrayList<>(outages);
    for (int i = 1; i < outages.size(); i++) {
      counted.set(i, outages.get(i).after(outages.get(i - 1)));
    }
    return counted;
  }

  private Outage after(Outage earlier) {
    if (state != State.RETURNED
        || leader.isEmpty()
        || !leader.equals(earlier.leader)
        || impact.isEmpty()
        || earlier.impact.isEmpty()) {
      return this;
    }
    Impact now = impact.get();
    Impact then = earlier.impact.get();
    boolean sameRecords =
        now.loss().lost().orElse(0) > 0
            && now.loss().lost().equals(then.loss().lost())
            && now.fromOffset().isPresent()
            && now.fromOffset().equals(then.fromOffset());
    if (!sameRecords) {
      return this;
    }
    return new Outage(
        partition,
        leaderEpoch,
        state,
        offlineSince,
        backOnlineAt,
        leader,
        choice,
        result,
        detail,
        Optional.of(Impact.of(DataLoss.NONE.withUnseen(leader.getAsInt()))),
        external);
  }
}
