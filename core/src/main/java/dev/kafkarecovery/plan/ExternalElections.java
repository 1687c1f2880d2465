package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Truncated;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.plan.ExternalElection.Tail;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Works out the external elections of one partition from all that was seen of it, now or earlier.
 *
 * <ol>
 *   <li>Each unclean election that a controller recorded is one, unless it is a journalled one. The
 *       return of the last known leader is none: only its tails count.
 *   <li>Each tail belongs to the election after which its replica could not follow the leader.
 *   <li>A tail that no election explains shows one more.
 * </ol>
 */
public final class ExternalElections {

  /** An election while its evidence is collected. */
  private static final class Draft {
    final int epoch;
    final Optional<Elected> elected;
    final OptionalLong leaderEnd;
    final Set<Integer> holders = new TreeSet<>();
    OptionalLong notBefore = OptionalLong.empty();
    final Map<Integer, Tail> tails = new TreeMap<>();

    Draft(int epoch, Optional<Elected> elected, OptionalLong leaderEnd) {
      this.epoch = epoch;
      this.elected = elected;
      this.leaderEnd = leaderEnd;
    }

    boolean explains(Tail tail) {
      boolean droppedEarlier =
          tail.droppedBefore().isPresent() && tail.droppedBefore().getAsInt() <= epoch;
      return leaderEnd.isPresent()
          && !droppedEarlier
          && ExternalElections.explains(epoch, leaderEnd.getAsLong(), leaderEnd.getAsLong(), tail);
    }
  }

  private final PartitionHealth partition;
  private final List<Divergence> own;
  private final List<ExternalElection> known;
  private final Map<Integer, Elected> elections = new TreeMap<>();

  /** The returns of the last known leader that a controller recorded as unclean, by epoch. */
  private final Map<Integer, Elected> returns = new TreeMap<>();

  /** For each election of ours, the epoch under which a controller recorded it. */
  private final Map<Integer, Integer> recordsOfOurs = new TreeMap<>();

  private final List<Tail> tails = new ArrayList<>();

  /** The saved ranges, each with the epoch of its last record. */
  private final Map<Tail, Integer> salvaged = new LinkedHashMap<>();

  private final List<GroupCommit> idleCommits = new ArrayList<>();
  private final Map<Integer, Instant> lastUses = new TreeMap<>();

  /**
   * Begins with what the journals have.
   *
   * @param own the elections of the journalled runs
   */
  public ExternalElections(
      PartitionHealth partition, List<Divergence> own, List<ExternalElection> known) {
    this.partition = partition;
    this.own = own;
    this.known = known;
    for (ExternalElection externalElection : known) {
      externalElection.elected().ifPresent(election -> elections.put(election.epoch(), election));
      tails.addAll(externalElection.tails());
    }
  }

  /**
   * Takes them oldest first. A metadata log tells more than a log line, and a later reading more
   * than an earlier one.
   */
  public void add(Elected election) {
    // A controller's log can hold a change that was never committed.
    boolean happened = isOfTopic(election.topicId()) && election.epoch() < partition.leaderEpoch();
    if (happened && election.returned()) {
      returns.put(election.epoch(), election);
    } else if (happened
        && !returns.containsKey(election.epoch())
        && (elections.containsKey(election.epoch())
            || !(isOurs(election) || mayBeRestart(election)))) {
      elections.merge(
          election.epoch(),
          election,
          (old, next) ->
              next.source().compareTo(old.source()) < 0
                      || next.rejoined().size() > old.rejoined().size()
                  ? next
                  : old);
    }
  }

  /** An election of ours accounts for the first record of its outage, and for no other. */
  private boolean isOurs(Elected election) {
    for (Divergence divergence : own) {
      if (divergence.epoch() == Divergence.NO_EPOCH) {
        return true;
      }
      if (PartitionState.sameOutage(divergence.epoch(), election.epoch())) {
        int first = recordsOfOurs.merge(divergence.epoch(), election.epoch(), Math::min);
        if (first == election.epoch()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * A line without the former ISR may only show that the leader of an earlier election restarted.
   */
  private boolean mayBeRestart(Elected election) {
    boolean afterOurs = own.stream().anyMatch(divergence -> divergence.epoch() < election.epoch());
    boolean afterSameLeader =
        elections.values().stream()
            .anyMatch(elected ->
                elected.epoch() < election.epoch() && elected.leader() == election.leader());
    return election.lastInSync().isEmpty() && (afterOurs || afterSameLeader);
  }

  /** Takes a broker's truncation, if the leader's log fits it. */
  public void add(Truncated truncation, LeaderLog leader) {
    Optional<EpochEnd> end = leader.endOf(truncation.epoch());
    long leaderEnd = end.map(EpochEnd::endOffset).orElse(truncation.from());
    // A later election can have cut the leader's log before that offset.
    if (isOfTopic(truncation.topicId())
        && truncation.from() <= Math.min(leaderEnd, leader.endOffset())) {
      tails.add(
          new Tail(
              truncation.broker(),
              Source.LOG,
              truncation.epoch(),
              leaderEnd,
              truncation.from(),
              truncation.to(),
              truncation.committed(),
              /* whole= */ false,
              /* sparse= */ true,
              OptionalInt.empty()));
    }
  }

  /**
   * Takes what the disk of a stopped broker has more than the leader.
   *
   * @param lastUsed when its broker last wrote to that disk
   */
  public void add(Tail tail, Optional<Instant> lastUsed) {
    tails.add(tail);
    lastUsed.ifPresent(time -> lastUses.put(tail.broker(), time));
  }

  /**
   * Takes a range that was salvaged. It completes a recorded election, and shows no further one.
   */
  public void addSalvaged(int broker, long from, long to, int lastEpoch) {
    salvaged.put(
        new Tail(
            broker,
            Source.DISK,
            Divergence.NO_EPOCH,
            from,
            from,
            to,
            from,
            /* whole= */ true,
            /* sparse= */ true,
            OptionalInt.empty()),
        lastEpoch);
  }

  /**
   * Takes the commit of a group without members. A running client either follows a truncation by
   * itself, or keeps committing an old epoch.
   */
  public void addIdle(GroupCommit commit) {
    idleCommits.add(commit);
  }

  private boolean isOfTopic(String topicId) {
    return topicId.isEmpty() || topicId.equals(partition.topicId());
  }

  /** The elections and returns that a controller has recorded. */
  public List<Elected> recorded() {
    return Stream.concat(elections.values().stream(), returns.values().stream()).toList();
  }

  /** The epochs whose ends {@link #result} needs. */
  public Set<Integer> epochs() {
    Set<Integer> epochs = new TreeSet<>(elections.keySet());
    epochs.removeIf(epoch -> answered(epoch).isPresent());
    epochs.addAll(returns.keySet());
    return epochs;
  }

  /** Retention and later elections change the leader's answer, so the first one is kept. */
  private Optional<ExternalElection> answered(int epoch) {
    return known.stream()
        .filter(election ->
            election.epoch() == epoch
                && election.elected().isPresent()
                && election.leaderEnd().isPresent())
        .findFirst();
  }

  /**
   * All of them, oldest first.
   *
   * @param leader empty if it did not answer
   * @param commits of the consumer groups in this partition
   */
  public List<ExternalElection> result(
      Optional<LeaderLog> leader, List<GroupCommit> commits, Instant now) {
    List<Draft> drafts = new ArrayList<>();
    for (Elected election : elections.values()) {
      drafts.add(recorded(election, leader));
    }
    leader.ifPresent(this::addCutByReturns);
    tails.sort(Comparator.comparingInt(Tail::epoch).thenComparingLong(Tail::offsets).reversed());
    for (Tail tail : tails) {
      assign(tail, drafts, leader);
    }
    List<ExternalElection> found = new ArrayList<>();
    for (Draft draft : drafts) {
      for (Tail tail : savedUpTo(draft.epoch)) {
        if (draft.elected.isPresent()
            && draft.holders.contains(tail.broker())
            && draft.explains(tail)) {
          draft.tails.putIfAbsent(tail.broker(), tail);
        }
      }
      found.add(finish(draft, commits, now));
    }
    found.sort(Comparator.comparingInt(ExternalElection::epoch));
    return found;
  }

  /**
   * Makes tails of what a returned leader lacks and a save or a commit shows, since groups may have
   * read it.
   */
  private void addCutByReturns(LeaderLog leader) {
    for (Elected back : returns.values()) {
      int epoch = back.epoch();
      long end = leader.endOf(epoch).map(EpochEnd::endOffset).orElse(-1L);
      if (end < 0 || EpochEnd.mayBeForgotten(end, leader.startOffset())) {
        continue;
      }
      for (Tail saved : savedUpTo(epoch)) {
        if (saved.from() <= end && end < saved.to()) {
          tails.add(cutAt(end, epoch, saved.broker(), saved.to(), /* consumed= */ false));
        }
      }
      boolean listed =
          tails.stream().anyMatch(tail -> tail.broker() == back.leader() && tail.epoch() == epoch);
      long read = readUpTo(idleCommits, epoch);
      if (!listed && read > end) {
        tails.add(cutAt(end, epoch, back.leader(), read, /* consumed= */ true));
      }
    }
  }

  /**
   * Returns the saved ranges without later records. A log that has some does not show how it ended
   * before.
   */
  private List<Tail> savedUpTo(int epoch) {
    return salvaged.entrySet().stream()
        .filter(save -> save.getValue() <= epoch)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Tail cutAt(long leaderEnd, int epoch, int broker, long to, boolean consumed) {
    return new Tail(
        broker,
        Source.DISK,
        epoch,
        leaderEnd,
        leaderEnd,
        to,
        consumed ? to : leaderEnd,
        /* whole= */ !consumed,
        /* sparse= */ true,
        OptionalInt.empty());
  }

  private Draft recorded(Elected election, Optional<LeaderLog> leader) {
    Optional<ExternalElection> earlier = answered(election.epoch());
    Optional<EpochEnd> answer = leader.flatMap(log -> log.endOf(election.epoch()));
    Draft draft;
    if (earlier.isEmpty() && answer.isPresent()) {
      draft =
          new Draft(
              election.epoch(), Optional.of(election), OptionalLong.of(answer.get().endOffset()));
      draft.notBefore = notBefore(election, answer.get(), leader.orElseThrow().startOffset());
    } else {
      draft =
          new Draft(
              election.epoch(),
              Optional.of(election),
              earlier.map(ExternalElection::leaderEnd).orElse(OptionalLong.empty()));
      draft.notBefore = earlier.map(ExternalElection::notBefore).orElse(OptionalLong.empty());
    }
    boolean anyLater =
        own.stream().anyMatch(ours -> ours.epoch() > election.epoch())
            || elections.keySet().stream().anyMatch(epoch -> epoch > election.epoch());
    for (Tail tail : tails) {
      // A later election went back to another log, whose end says nothing about the elected one.
      boolean wroteAsLeader = tail.epoch() > election.epoch() && tail.offsets() > 0;
      boolean stillOnDisk = anyLater && tail.whole();
      boolean ofElectedLog = tail.broker() == election.leader() && (wroteAsLeader || stillOnDisk);
      if (ofElectedLog && tail.from() < draft.notBefore.orElse(draft.leaderEnd.orElse(0))) {
        draft.notBefore = OptionalLong.of(tail.from());
      }
    }

    draft.holders.addAll(
        election.lastInSync().isEmpty() ? partition.replicas() : election.lastInSync());
    draft.holders.remove(election.leader());
    return draft;
  }

  /**
   * The end of the elected log is the divergence, unless retention has deleted it, or the log
   * missed an earlier election and so may hold records which that one dropped.
   */
  private OptionalLong notBefore(Elected election, EpochEnd end, long logStart) {
    long lowest = end.endOffset();
    for (Divergence earlier : own) {
      if (earlier.epoch() < election.epoch() && end.epoch() <= earlier.epoch()) {
        lowest = Math.min(lowest, earlier.leaderEnd());
      }
    }
    for (Elected earlier : elections.values()) {
      boolean followed =
          earlier.leader() == election.leader() || earlier.rejoined().contains(election.leader());
      if (earlier.epoch() < election.epoch() && end.epoch() <= earlier.epoch() && !followed) {
        lowest =
            Math.min(
                lowest,
                answered(earlier.epoch())
                    .map(externalElection -> externalElection.leaderEnd().orElseThrow())
                    .orElseGet(() -> partedSince(earlier)));
      }
    }
    boolean certain = lowest == end.endOffset() && !EpochEnd.mayBeForgotten(lowest, logStart);
    return certain ? OptionalLong.empty() : OptionalLong.of(Math.max(lowest, logStart));
  }

  /**
   * Returns the lowest offset at which the log of an earlier leader can part from the present one.
   * A later election of ours has compared them, unless that leader followed another in between.
   */
  private long partedSince(Elected earlier) {
    boolean followed =
        elections.values().stream()
            .anyMatch(later ->
                later.epoch() > earlier.epoch()
                    && later.rejoined().contains(earlier.leader())
                    && own.stream().anyMatch(ours -> ours.epoch() > later.epoch()));
    for (Divergence ours : own) {
      boolean read =
          !partition.down().contains(earlier.leader())
              || ours.branches().stream().allMatch(branch -> branch.to().isPresent());
      if (ours.epoch() > earlier.epoch() && read && !followed) {
        return ours.lowest();
      }
    }
    return 0;
  }

  private void assign(Tail tail, List<Draft> drafts, Optional<LeaderLog> leader) {
    List<Draft> explaining = drafts.stream().filter(draft -> draft.explains(tail)).toList();
    Optional<Draft> match =
        explaining.stream().filter(draft -> draft.holders.contains(tail.broker())).findFirst();
    if (tail.offsets() == 0) {
      match.ifPresent(draft -> draft.tails.putIfAbsent(tail.broker(), withoutLoss(tail, draft)));
      return;
    }
    if (match.isEmpty()
        && own.stream()
            .anyMatch(divergence ->
                explains(divergence.epoch(), divergence.lowest(), divergence.leaderEnd(), tail)
                    && !isOfEarlier(divergence, tail, explaining))) {
      return;
    }
    Draft draft =
        match
            .or(() -> explaining.stream().findFirst())
            .orElseGet(() -> unrecorded(tail, drafts, leader));
    draft.holders.add(tail.broker());
    draft.tails.merge(tail.broker(), tail, ExternalElections::better);
  }

  /** No election drops records of the broker that it elects. */
  private static boolean isOfEarlier(Divergence journalled, Tail tail, List<Draft> explaining) {
    return explaining.stream()
        .filter(
            draft -> draft.elected.filter(election -> election.leader() == tail.broker()).isEmpty())
        .anyMatch(draft -> draft.epoch < journalled.epoch() && draft.epoch >= tail.epoch());
  }

  /** Whoever else is down may have had more. */
  private Draft unrecorded(Tail tail, List<Draft> drafts, Optional<LeaderLog> leader) {
    Draft draft = new Draft(tail.epoch(), Optional.empty(), OptionalLong.of(tail.leaderEnd()));
    draft.holders.addAll(partition.down());
    if (leader.isPresent() && EpochEnd.mayBeForgotten(tail.from(), leader.get().startOffset())) {
      draft.notBefore = OptionalLong.of(tail.from());
    }
    drafts.add(draft);
    return draft;
  }

  /** Whether the leader's log ended, at an election in this epoch, where the tail left it. */
  private static boolean explains(int epoch, long lowest, long leaderEnd, Tail tail) {
    if (tail.epoch() == Divergence.NO_EPOCH || epoch == Divergence.NO_EPOCH) {
      return lowest <= tail.from() && tail.from() <= leaderEnd;
    }
    // The log that replaced the tail shows where it was cut, even if a later leader has less.
    long cut =
        tail.droppedBefore().isPresent()
            ? Math.max(tail.from(), tail.leaderEnd())
            : tail.leaderEnd();
    // A leader that has deleted those offsets since answers with its log start.
    return epoch >= tail.epoch() && lowest <= cut;
  }

  /** A broker that followed the new leader and stopped again has no tail either. */
  private Tail withoutLoss(Tail disk, Draft draft) {
    boolean judged =
        known.stream()
            .anyMatch(externalElection ->
                externalElection.epoch() == draft.epoch && externalElection.tails().contains(disk));
    if (draft.elected.isEmpty() || judged) {
      return disk;
    }
    Elected election = draft.elected.get();
    Instant lastUsed = lastUses.getOrDefault(disk.broker(), Instant.MAX);
    // No time zone is more than 14 hours ahead of UTC.
    Instant elected =
        election
            .at()
            .map(at -> at.instant().minus(Duration.ofHours(at.zoned() ? 0 : 14)))
            .orElse(Instant.MIN);
    boolean stayedAway = lastUsed.isBefore(elected) && !election.rejoined().contains(disk.broker());
    boolean whole = disk.whole() && stayedAway && disk.to() >= draft.leaderEnd.orElseThrow();
    return new Tail(
        disk.broker(),
        disk.source(),
        disk.epoch(),
        disk.leaderEnd(),
        disk.from(),
        disk.to(),
        disk.committed(),
        whole,
        disk.sparse(),
        OptionalInt.empty());
  }

  /**
   * A disk that was read before the truncation tells more than the log does after it. Uncommitted
   * records that a broker dropped earlier must not replace the proof of a loss.
   */
  private static Tail better(Tail one, Tail other) {
    Comparator<Tail> order =
        Comparator.comparing((Tail tail) -> tail.droppedBefore().isPresent())
            .thenComparing(Tail::provesLoss)
            .thenComparingLong(Tail::offsets)
            .thenComparing(Tail::whole)
            .thenComparingLong(Tail::committed);
    return order.compare(other, one) > 0 ? other : one;
  }

  /** Returns the highest commit in the history that ended with this epoch. */
  private static long readUpTo(List<GroupCommit> commits, int epoch) {
    long readUpTo = 0;
    for (GroupCommit commit : commits) {
      // Some clients keep committing an old epoch, so only the epochs of the lost history count.
      boolean ofLostHistory =
          commit.epoch().isPresent()
              && commit.epoch().getAsInt() <= epoch
              && commit.epoch().getAsInt() >= epoch - 1;
      if (ofLostHistory) {
        readUpTo = Math.max(readUpTo, commit.offset());
      }
    }
    return readUpTo;
  }

  private ExternalElection finish(Draft draft, List<GroupCommit> commits, Instant now) {
    long readUpTo = readUpTo(commits, draft.epoch);
    ExternalElection election = of(draft, readUpTo, now);
    for (ExternalElection earlier : known) {
      if (election.sameAs(earlier)) {
        if (draft.elected.isEmpty()) {
          draft.notBefore = earlier.notBefore();
          draft.holders.clear();
          draft.holders.addAll(earlier.holders());
          draft.holders.addAll(draft.tails.keySet());
        }
        return of(
            draft,
            earlier.readUpTo() > 0 ? earlier.readUpTo() : readUpTo,
            earlier.proven() == election.proven() ? earlier.foundAt() : now);
      }
    }
    return election;
  }

  private ExternalElection of(Draft draft, long readUpTo, Instant foundAt) {
    long beyond = readUpTo > draft.leaderEnd.orElse(Long.MAX_VALUE) ? readUpTo : 0;
    return new ExternalElection(
        partition.id(),
        partition.topicId(),
        draft.epoch,
        draft.elected,
        draft.leaderEnd,
        draft.notBefore,
        List.copyOf(draft.holders),
        List.copyOf(draft.tails.values()),
        beyond,
        foundAt);
  }
}
