package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.journal.IncidentEvent.Saved;
import dev.kafkarecovery.ledger.RecordLedger;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The adapter for the outages of which no reading was journalled: those of earlier releases, and
 * elections by others. Their counts have no epochs, so they are carried beside the ledger, without
 * the offsets that it knows.
 */
final class CountedLosses {
  private final RecordLedger ledger;
  private final OffsetSet known;
  private final long savedAbandoned;

  /** Lost offsets that the ledger does not know. Two outages can cost the same ones. */
  final List<Offsets> located = new ArrayList<>();

  /** Lost offsets of which only the number is known. */
  long unlocated;

  long abandoned;
  boolean uncounted;
  boolean sparse;
  private long counted;
  private OffsetSet ofEarlierOutages = OffsetSet.EMPTY;
  private @Nullable Outage previous;

  /**
   * @param known the records of the current history that the ledger has as saved or dropped
   */
  CountedLosses(RecordLedger ledger, OffsetSet known, long savedAbandoned) {
    this.ledger = ledger;
    this.known = known;
    this.savedAbandoned = savedAbandoned;
  }

  /**
   * Takes the outages in their order.
   *
   * @param read whether the ledger has the outage's logs, so that its count adds nothing
   * @param remoteEnd how far remote segments show the lost log to have reached
   */
  void add(Outage outage, boolean read, long remoteEnd) {
    Impact impact = outage.impact().orElse(null);
    if (impact == null) {
      return;
    }
    int epoch = outage.leaderEpoch() < 0 ? Integer.MAX_VALUE : outage.leaderEpoch();
    OffsetSet own = known.inEpochs(written -> written <= epoch).minus(ofEarlierOutages);
    DataLoss loss = read ? DataLoss.NONE : impact.loss();
    if (!read && repeatsPrevious(outage, impact)) {
      uncounted = true;
      return;
    }
    long lost = loss.lost().orElse(0);
    if (impact.fromOffset().isPresent()) {
      long from = impact.fromOffset().getAsLong();
      long end =
          read || impact.toOffset().isEmpty()
              ? Math.max(remoteEnd, from + lost - loss.older())
              : impact.toOffset().getAsLong();
      located.addAll(
          Offsets.listOf(
              OffsetSet.plain(from, end)
                  .minusOffsets(own)
                  .minusOffsets(countedFromKnownLog(outage))));
      unlocated += loss.older();
      ofEarlierOutages = ofEarlierOutages.union(own.inEpochs(written -> written >= 0).from(from));
    } else if (own.isEmpty()) {
      unlocated += lost;
    }
    // Saved records cannot be subtracted from a count without offsets.
    uncounted |=
        loss.lost().isEmpty() || (impact.fromOffset().isEmpty() && lost > 0 && !own.isEmpty());
    sparse |= loss.upperBound().isPresent();
    // What an earlier election dropped was counted then, and beside saved records the rest are
    // markers and gaps.
    boolean onlyGaps = savedAbandoned > 0 && sparse;
    long saved = Math.max(savedAbandoned, known.size() + savedAbandoned - counted - lost);
    abandoned = Math.max(abandoned, onlyGaps ? 0 : loss.abandoned() - counted - saved);
    counted += impact.loss().lost().orElse(0);
    previous = outage;
  }

  /**
   * Returns the known records from which an election by others has its count: those of a save, of
   * the last epoch of a disk, or of a log that was read before its broker truncated it. Another
   * outage may have counted them too.
   */
  private OffsetSet countedFromKnownLog(Outage outage) {
    ExternalElection.Tail tail = outage.external().flatMap(ExternalElection::newest).orElse(null);
    if (tail == null) {
      return OffsetSet.EMPTY;
    }
    if (tail.truncated()) {
      return ledger.readBeforeTruncation(
          tail.broker(), outage.leaderEpoch(), tail.from(), tail.to());
    }
    OffsetSet inTail = known.from(tail.from()).before(tail.to());
    if (tail.salvaged()) {
      return inTail;
    }
    return tail.whole() ? inTail.inEpochs(written -> written == tail.epoch()) : OffsetSet.EMPTY;
  }

  /**
   * A leader that pauses before it has written looks behind the same logs again. Counts cannot tell
   * that from a new loss.
   */
  private boolean repeatsPrevious(Outage outage, Impact now) {
    if (previous == null
        || outage.state() != Outage.State.RETURNED
        || outage.leader().isEmpty()
        || !outage.leader().equals(previous.leader())) {
      return false;
    }
    Impact then = previous.impact().orElseThrow();
    return now.loss().lost().orElse(0) > 0
        && now.loss().lost().equals(then.loss().lost())
        && now.fromOffset().isPresent()
        && now.fromOffset().equals(then.fromOffset());
  }

  /** Adds what checks have found unsaved on stopped brokers, unless an election has counted it. */
  void addUnsaved(List<LogTail> tails, OptionalInt leader) {
    OffsetSet offsets = OffsetSet.EMPTY;
    for (LogTail tail : tails) {
      if (counted + abandoned + savedAbandoned == 0 && tail.broker() != leader.orElse(-1)) {
        offsets = offsets.union(OffsetSet.plain(tail.from(), tail.to()));
      }
    }
    offsets = offsets.minusOffsets(known).minus(Offsets.setOf(located));
    located.addAll(Offsets.listOf(offsets));
    sparse |= !offsets.isEmpty();
  }

  /**
   * Returns the saved records of a broker that ended the last outage with the very log that they
   * were saved from.
   */
  static OffsetSet keptByLeader(PartitionEvents events, List<Outage> outages, RecordLedger ledger) {
    OffsetSet kept = OffsetSet.EMPTY;
    if (outages.isEmpty()) {
      return kept;
    }
    Outage last = outages.get(outages.size() - 1);
    boolean returnedWhole =
        last.result().equals(Optional.of(ResultCode.CAME_BACK))
            && last.impact()
                .filter(impact -> impact.loss().none() && impact.unreadLeader().isEmpty())
                .isPresent();
    for (Map.Entry<Saved, Integer> save : events.saves().entrySet()) {
      boolean ofLeader =
          save.getKey().span().broker() == last.leader().orElse(-1)
              && PartitionState.sameOutage(save.getValue(), last.leaderEpoch());
      boolean sameEnd =
          events
              .lastDivergence()
              .filter(known -> known.leaderEnd() == PartitionEvents.end(save.getKey()))
              .isPresent();
      if (ofLeader && (returnedWhole || sameEnd)) {
        kept =
            kept.union(ledger.records(PartitionEvents.offsets(save.getKey())))
                .union(SavedStatuses.offsets(PartitionEvents.statuses(save.getKey())));
      }
    }
    return kept;
  }
}
