package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.journal.Outage.State;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Gives the elections by others their place among a partition's outages. */
final class ExternalOutages {

  private ExternalOutages() {}

  /** The earliest time at which the partition is known to have been without its old leader. */
  static Instant since(ExternalElection election) {
    return election
        .elected()
        .flatMap(Elected::offlineSince)
        .or(election::at)
        .orElse(election.foundAt());
  }

  /** Each election ends the outage that was seen before it, or else is an outage of its own. */
  static List<Outage> merge(List<Outage> seen, List<ExternalElection> elections) {
    if (elections.isEmpty()) {
      return seen;
    }
    List<Outage> all = new ArrayList<>(seen);
    for (ExternalElection election : elections) {
      Optional<Outage> ended = all.stream().filter(outage -> ends(election, outage)).findFirst();
      ended.ifPresent(all::remove);
      all.add(outage(election, ended));
    }
    all.sort(Comparator.comparingInt(Outage::leaderEpoch));
    return all;
  }

  /** A log tells only in which epoch it was last written, which is just before its outage. */
  private static boolean ends(ExternalElection election, Outage outage) {
    boolean byNobody =
        outage.external().isEmpty()
            && (outage.state() == State.OFFLINE || outage.state() == State.RETURNED);
    if (election.elected().isPresent()) {
      return byNobody && PartitionState.sameOutage(outage.leaderEpoch(), election.epoch());
    }
    return byNobody && PartitionState.sameOutage(election.epoch(), outage.leaderEpoch());
  }

  private static Outage outage(ExternalElection election, Optional<Outage> seen) {
    Impact impact = election.impact();
    // Logs that were read during the outage can tell more than what is left of them now.
    Optional<Impact> judged =
        seen.flatMap(Outage::impact).filter(counted -> counted.loss().lost().isPresent());
    if (judged.isPresent()
        && !election.unread().isEmpty()
        && judged.get().loss().lost().orElse(0) >= election.lostAtLeast()) {
      impact = judged.get();
    }
    Instant since =
        seen.map(Outage::offlineSince).filter(since(election)::isAfter).orElse(since(election));
    Instant back =
        election.at().or(() -> seen.flatMap(Outage::backOnlineAt)).orElse(election.foundAt());
    OptionalInt leader =
        election.elected().isPresent()
            ? OptionalInt.of(election.elected().get().leader())
            : seen.map(Outage::leader).orElse(OptionalInt.empty());
    return new Outage(
        election.id().partition(),
        seen.map(Outage::leaderEpoch).orElse(election.epoch()),
        State.RETURNED,
        since,
        Optional.of(back),
        leader,
        Optional.empty(),
        Optional.of(impact.loss().none() ? ResultCode.CAME_BACK : ResultCode.CAME_BACK_WITH_LOSS),
        election.elected().isPresent() ? "unclean election" : "the leader lacks committed records",
        Optional.of(impact),
        Optional.of(election));
  }
}
