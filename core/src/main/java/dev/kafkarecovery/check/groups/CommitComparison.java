package dev.kafkarecovery.check.groups;

import dev.kafkarecovery.cluster.ConsumerGroups.Group;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.journal.repairs.RepairEvent.CommitSeen;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairHistory.Election;
import dev.kafkarecovery.journal.repairs.RepairHistory.Origin;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.plan.Divergence;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides whether one committed offset belongs to records that the leader's log lacks.
 *
 * <ol>
 *   <li>A commit with a leader epoch is valid if the leader's log has that epoch up to its offset.
 *       Otherwise it goes back to the end of the epoch: see {@link #byEpoch}.
 *   <li>A commit without an epoch, or with a stale one, is compared with the divergence offsets of
 *       the journalled elections that it may be older than: see {@link #byOffset}.
 *   <li>A commit that is or was beyond the log end, and that no divergence explains, gets an offset
 *       that is estimated from the leader's epochs: see {@link #estimate}.
 * </ol>
 *
 * <p>A rewind is certain only if the commit cannot belong to the leader's history. Judging the same
 * commit again, with what the first judgement journalled, must give the same result.
 */
final class CommitComparison {
  /** A group without members is taken not to have run so soon after the election. */
  private static final Duration EARLY = Duration.ofSeconds(60);

  /** After so long, a new commit beyond the log end is not blamed on the journalled election. */
  private static final Duration LATE = Duration.ofHours(1);

  /**
   * What to do about the commit.
   *
   * @param rewind empty if it is valid, or the operator has kept it
   * @param toJournal what the journal does not know yet about that rewind
   * @param oldEpoch the rewind on request, if only the commit's leader epoch speaks against it
   */
  record Verdict(
      Optional<Rewind> rewind, Optional<CommitSeen> toJournal, Optional<Rewind> oldEpoch) {
    static final Verdict VALID = new Verdict(Optional.empty(), Optional.empty(), Optional.empty());
  }

  private enum Certainty {
    CERTAIN,
    UNCERTAIN;

    static Certainty of(boolean certain) {
      return certain ? CERTAIN : UNCERTAIN;
    }
  }

  private enum Basis {
    ELECTION,
    ESTIMATE
  }

  private final Group group;
  private final GroupCommit commit;
  private final PartitionHealth partition;
  private final LeaderLog log;
  private final RepairHistory history;

  /** What the journal has about this commit. */
  private final Optional<CommitSeen> seen;

  private final boolean beyondEnd;

  /** The partition's elections. One that may have been clean concerns only commits in its tails. */
  private final List<Election> relevant;

  /** Those of the elections that the commit may be older than. */
  private final List<Divergence> divergences;

  /** Whether the commit is known to be older than those. */
  private final boolean predates;

  CommitComparison(
      Group group, PartitionHealth partition, LeaderLog log, RepairHistory history, Instant now) {
    this.group = group;
    this.partition = partition;
    this.log = log;
    this.history = history;
    commit = group.commit(partition.id());
    seen = history.seenAt(group.name(), partition.id(), commit.offset());
    beyondEnd = commit.offset() > log.endOffset();
    relevant = new ArrayList<>(history.withUnproven(partition));
    relevant.removeIf(election ->
        election.origin() == Origin.UNPROVEN
            && election.divergence().branches().stream()
                .noneMatch(branch -> branch.holds(commit.offset())));
    List<Election> elections = possiblyLaterElections(now);
    divergences = confirmed(elections);
    predates = beyondEnd || knownToPredate(elections, now);
  }

  private List<Election> possiblyLaterElections(Instant now) {
    List<Election> all = relevant;
    List<Election> later = new ArrayList<>();
    for (Election election : all) {
      boolean journalledAsLater =
          seen.isPresent() && election.divergence().epoch() >= seen.get().epoch();
      if (journalledAsLater || !election.examined(group.name())) {
        later.add(election);
      }
    }
    if (later.isEmpty() && beyondEnd && !all.isEmpty()) {
      Election last = all.get(all.size() - 1);
      if (now.isBefore(last.at().plus(LATE))) {
        later.add(last);
      }
    }
    return later;
  }

  private boolean knownToPredate(List<Election> elections, Instant now) {
    if (seen.isPresent()) {
      return seen.get().predates();
    }
    return !group.active()
        && !elections.isEmpty()
        && Set.of(Origin.JOURNALLED, Origin.RETURNED).contains(elections.get(0).origin())
        && now.isBefore(elections.get(0).at().plus(EARLY));
  }

  /** Their divergences, corrected by where the present leader's log ended at each. */
  private List<Divergence> confirmed(List<Election> elections) {
    List<Divergence> confirmed = new ArrayList<>();
    for (Election election : elections) {
      Divergence planned = election.divergence();
      Optional<EpochEnd> end = log.endOf(planned.epoch());
      confirmed.add(end.isPresent() ? planned.endingAt(end.get().endOffset()) : planned);
    }
    return confirmed;
  }

  Verdict verdict() {
    if (commit.epoch().isPresent()) {
      int epoch = commit.epoch().getAsInt();
      Optional<EpochEnd> end = log.endOf(epoch);
      if (end.isPresent()) {
        return byEpoch(epoch, end.get());
      }
    }
    return byOffset(/* staleEpoch= */ false);
  }

  private Verdict byEpoch(int epoch, EpochEnd end) {
    List<Divergence> later =
        confirmed(relevant).stream()
            .filter(divergence ->
                divergence.epoch() >= epoch || divergence.epoch() == Divergence.NO_EPOCH)
            .toList();
    // If the leader lacks the epoch, its answer is only an upper bound.
    boolean lacksEpoch = end.epoch() != epoch;
    long to =
        lacksEpoch
            ? Math.min(end.endOffset(), divergenceOffset(later).orElse(Long.MAX_VALUE))
            : end.endOffset();
    if (to >= commit.offset()) {
      return Verdict.VALID;
    }
    if (later.isEmpty()) {
      return seen.isPresent() || beyondEnd
          ? estimate(OptionalLong.of(to), lacksEpoch, /* staleEpoch= */ false)
          : oldEpoch(to);
    }
    List<Divergence> explaining =
        later.stream()
            .filter(divergence -> !divergence.branches().isEmpty() && divergence.lowest() <= to)
            .toList();
    if (explaining.isEmpty() && !lacksEpoch) {
      // The epoch ended before any history diverged. Some clients keep committing an old one.
      return byOffset(/* staleEpoch= */ true);
    }
    boolean certain =
        beyondEnd
            || explaining.stream().anyMatch(divergences::contains)
            || (divergences.isEmpty() && predates);
    if (!certain && group.active()) {
      // A client that tracks epochs goes back by itself while it runs.
      return Verdict.VALID;
    }
    return rewind(to, Certainty.of(certain), Basis.ELECTION, /* staleEpoch= */ false);
  }

  private Verdict oldEpoch(long epochEnd) {
    long to = Math.max(epochEnd, log.startOffset());
    if (group.active() || to >= commit.offset()) {
      return Verdict.VALID;
    }
    Rewind onRequest = Rewind.of(Rewind.Cause.OLD_EPOCH, group, partition.id(), to, log);
    return new Verdict(Optional.empty(), Optional.empty(), Optional.of(onRequest));
  }

  private Verdict byOffset(boolean staleEpoch) {
    OptionalLong to = divergenceOffset(divergences);
    boolean truncated =
        divergences.stream().anyMatch(divergence -> divergence.invalidates(commit.offset()));
    if (to.isPresent()) {

      boolean certain = beyondEnd || (predates && truncated);
      return rewind(to.getAsLong(), Certainty.of(certain), Basis.ELECTION, staleEpoch);
    }
    if (group.share() && !beyondEnd && divergesAfterCommit()) {
      // A share group's start offset trails its acknowledgements, which a reset to the same offset
      // clears.
      return rewind(commit.offset(), Certainty.UNCERTAIN, Basis.ELECTION, staleEpoch);
    }
    // No election truncated at this commit, so only the log end can have made it suspect.
    boolean wasBeyondEnd =
        seen.isPresent() && (divergences.isEmpty() || !seen.get().predates() || truncated);
    if (beyondEnd || wasBeyondEnd) {
      return estimate(OptionalLong.empty(), /* lacksEpoch= */ false, staleEpoch);
    }
    return Verdict.VALID;
  }

  private boolean divergesAfterCommit() {
    return divergences.stream()
        .flatMap(divergence -> divergence.branches().stream())
        .anyMatch(branch -> branch.to().orElse(Long.MAX_VALUE) > commit.offset());
  }

  /**
   * Without a known divergence, only the leader's epochs can show a truncation.
   *
   * @param epochEnd where the commit's own leader epoch ends, if it has one
   */
  private Verdict estimate(OptionalLong epochEnd, boolean lacksEpoch, boolean staleEpoch) {
    if (seen.isPresent()) {
      long to = journalledEstimate(seen.get(), epochEnd);
      return rewind(to, Certainty.of(seen.get().predates()), Basis.ESTIMATE, staleEpoch);
    }
    Optional<EpochEnd> previousEpoch = log.endOf(partition.leaderEpoch() - 1);
    // Clients that add 1 to their position twice commit one past the end.
    boolean onePastEnd = commit.offset() == log.endOffset() + 1;
    if (previousEpoch.isEmpty() || onePastEnd) {
      return rewind(log.endOffset(), Certainty.UNCERTAIN, Basis.ESTIMATE, staleEpoch);
    }
    long leaderStart = previousEpoch.get().endOffset();
    long to = epochEnd.orElse(leaderStart);
    // Every restart begins a leader epoch, so a commit without one needs an offline replica too.
    boolean tookOverFromOfflineReplica = to == log.endOffset() && !partition.down().isEmpty();
    boolean certain =
        lacksEpoch || (to == leaderStart && (epochEnd.isPresent() || tookOverFromOfflineReplica));
    return rewind(to, Certainty.of(certain), Basis.ESTIMATE, staleEpoch);
  }

  /** Somebody else's later election can have truncated more, which the leader's epochs show. */
  private long journalledEstimate(CommitSeen earlier, OptionalLong epochEnd) {
    boolean wasOnePastEnd = earlier.offset() == earlier.rewindTo() + 1;
    if (wasOnePastEnd) {
      return earlier.rewindTo();
    }
    if (epochEnd.isPresent()) {
      return Math.min(earlier.rewindTo(), epochEnd.getAsLong());
    }
    Optional<EpochEnd> end = divergences.isEmpty() ? log.endOf(earlier.epoch()) : Optional.empty();
    return end.isPresent()
        ? Math.min(earlier.rewindTo(), end.get().endOffset())
        : earlier.rewindTo();
  }

  private OptionalLong divergenceOffset(List<Divergence> among) {
    if (among.isEmpty()) {
      return OptionalLong.empty();
    }
    return among.stream()
        .flatMapToLong(divergence -> divergence.rewindTo(commit.offset()).stream())
        .min();
  }

  private Verdict rewind(long offset, Certainty certainty, Basis basis, boolean staleEpoch) {
    long to = Math.max(log.startOffset(), Math.min(offset, log.endOffset()));
    boolean lowestPossible =
        relevant.stream()
            .anyMatch(election ->
                election.origin() == Origin.NOT_LOCATED
                    && election.divergence().lowest() == offset
                    && offset < election.divergence().leaderEnd());
    boolean certain = certainty == Certainty.CERTAIN && !lowestPossible;
    boolean hasEffect = to < commit.offset() || (group.share() && !divergences.isEmpty());
    boolean kept = !certain && history.kept(group.name(), partition.id(), commit.offset());
    if (!hasEffect || kept) {
      return Verdict.VALID;
    }
    Rewind rewind =
        new Rewind(
            group.name(),
            group.active(),
            group.share(),
            partition.id(),
            commit,
            to,
            log.endOffset(),
            Rewind.Cause.DIVERGED,
            certain,
            basis == Basis.ESTIMATE,
            staleEpoch);
    return new Verdict(Optional.of(rewind), toJournal(rewind), Optional.empty());
  }

  /** A consumer returns to where the leader says that its epoch ends, which can be too late. */
  private boolean goesBackByItself(Rewind rewind) {
    if (commit.epoch().isEmpty() || rewind.staleEpoch()) {
      return false;
    }
    return log.endOf(commit.epoch().getAsInt())
        .filter(end -> end.endOffset() > rewind.to())
        .isEmpty();
  }

  private Optional<CommitSeen> toJournal(Rewind rewind) {
    // A later estimate is certain if this says older, so an uncertain estimate must not say it.
    boolean older = rewind.certain() || (predates && !divergences.isEmpty() && !rewind.estimated());
    boolean epochless = !goesBackByItself(rewind);
    boolean known =
        seen.isPresent()
            && (seen.get().predates() || !older)
            && seen.get().epochless() == epochless;
    if (known) {
      return Optional.empty();
    }
    return Optional.of(
        new CommitSeen(
            group.name(),
            partition.id(),
            commit.offset(),
            rewind.to(),
            firstEpoch(),
            older,
            epochless));
  }

  /** The leader epoch of the first election that concerns the commit. */
  private int firstEpoch() {
    if (!divergences.isEmpty()) {
      return divergences.get(0).epoch();
    }
    if (seen.isPresent()) {
      return seen.get().epoch();
    }
    // None of the journalled elections concerns it, and a later check must not think so either.
    int epoch = partition.leaderEpoch() - 1;
    for (Election election : relevant) {
      epoch = Math.max(epoch, election.divergence().epoch() + 1);
    }
    return epoch;
  }
}
