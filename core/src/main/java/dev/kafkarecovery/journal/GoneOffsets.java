package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.journal.IncidentEvent.Saved;
import dev.kafkarecovery.journal.SalvageBalance.Gone;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Works out which offsets of a partition were truncated without being saved.
 *
 * @param collected the brokers whose disks were compared with the leader in full
 * @param untracked whether an early release may have saved records without journalling them
 */
record GoneOffsets(
    Set<Saved> saved, List<StatusRange> statuses, Set<Integer> collected, boolean untracked) {
  /** What the elections that ended these outages cut off. */
  List<Gone> byElections(List<Outage> outages, long remoteEnd) {
    List<Gone> gone = new ArrayList<>();
    int previousEpoch = Integer.MIN_VALUE;
    for (Outage outage : outages) {
      if (outage.impact().isPresent()) {
        Impact impact = outage.impact().get();
        int after = previousEpoch;
        int until = outage.leaderEpoch();
        IntPredicate epochs = epoch -> epoch < 0 || until < 0 || (epoch > after && epoch <= until);
        gone.addAll(byElection(impact, remoteEnd, epochs));
        previousEpoch = impact.loss().none() ? after : until;
      }
    }
    return gone;
  }

  /**
   * @param epochs those in which the history that this election cut was written
   */
  private List<Gone> byElection(Impact impact, long remoteEnd, IntPredicate epochs) {
    List<Saved> own = new ArrayList<>(saved);
    own.removeIf(event -> !lastEpoch(event).stream().allMatch(epochs));
    List<Offsets> covered = new ArrayList<>();
    own.forEach(saved -> covered.addAll(PartitionLedger.covered(saved)));
    for (StatusRange range : statuses) {
      if (own.isEmpty()
          && range.status() != RecordStatus.ABANDONED
          && epochs.test(range.leaderEpoch())) {
        covered.add(new Offsets(range.fromOffset(), range.toOffset()));
      }
    }
    DataLoss loss = impact.loss();
    List<Integer> unread = new ArrayList<>(loss.unreadBrokers());
    unread.removeAll(collected);
    OptionalLong none = OptionalLong.empty();
    if (impact.fromOffset().isEmpty()) {
      OptionalLong offsets =
          unread.isEmpty() && covered.isEmpty() && !untracked ? loss.lost() : none;
      return unread.isEmpty() && loss.lost().equals(OptionalLong.of(0))
          ? List.of()
          : List.of(new Gone(none, none, offsets, unread));
    }
    List<Gone> gone = new ArrayList<>();
    long from = impact.fromOffset().getAsLong();
    long end = Math.max(remoteEnd, from + loss.lost().orElse(0) - loss.older());
    for (Offsets part : covered) {
      end = Math.max(end, part.to());
    }
    long to = impact.toOffset().orElse(end);
    if (loss.older() > 0) {
      gone.add(new Gone(none, none, OptionalLong.of(loss.older()), List.of()));
    }
    for (Offsets hole : new Offsets(from, to).without(covered)) {
      gone.add(Gone.of(hole));
    }
    if (!unread.isEmpty()) {
      gone.add(new Gone(OptionalLong.of(to), none, none, unread));
    }
    return gone;
  }

  /** The unsaved offsets that the leader lacks, unless an election has counted its loss. */
  List<Gone> uncounted(List<LogTail> unsaved, List<Outage> outages, OptionalInt leader) {
    for (Outage outage : outages) {
      DataLoss loss = outage.impact().map(Impact::loss).orElse(DataLoss.UNKNOWN);
      if (outage.state().open() || loss.lost().orElse(0) + loss.abandoned() > 0) {
        return List.of();
      }
    }
    List<Offsets> covered = new ArrayList<>();
    saved.forEach(range -> covered.addAll(PartitionLedger.covered(range)));
    List<Gone> gone = new ArrayList<>();
    for (LogTail tail : unsaved) {
      if (!leader.equals(OptionalInt.of(tail.broker()))) {
        Offsets offsets = new Offsets(tail.from(), tail.to());
        offsets.without(covered).forEach(hole -> gone.add(Gone.of(hole)));
        covered.add(offsets);
      }
    }
    return gone;
  }

  private static OptionalInt lastEpoch(Saved event) {
    return event.detail().stream()
        .flatMap(detail -> detail.statuses().stream())
        .mapToInt(StatusRange::leaderEpoch)
        .max();
  }
}
