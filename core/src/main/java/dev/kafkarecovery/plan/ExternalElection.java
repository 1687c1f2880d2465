package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Divergence.Branch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A change of leader that none of the journalled runs made, and that dropped records or may have.
 * It is known from the controller's record of an unclean election, from logs that have what the
 * leader lacks, or from both.
 *
 * @param epoch the leader's log has no epoch between this one and the change; {@link
 *     Divergence#NO_EPOCH} if unknown
 * @param leaderEnd the new leader's log end at that time; empty until a leader was asked
 * @param notBefore present if the histories may diverge before that end: the lowest offset at which
 *     they may, as far as the leader still has it
 * @param holders the replicas that may have had records which the leader lacks
 * @param readUpTo the highest commit of a group that had read beyond the leader's log
 */
public record ExternalElection(
    TopicPartition id,
    String topicId,
    int epoch,
    Optional<Elected> elected,
    OptionalLong leaderEnd,
    OptionalLong notBefore,
    List<Integer> holders,
    List<Tail> tails,
    long readUpTo,
    Instant foundAt) {

  /**
   * What one replica had and the leader lacks.
   *
   * @param epoch up to which the leader's log was asked for its end; {@link Divergence#NO_EPOCH} if
   *     unknown
   * @param leaderEnd that end
   * @param to equal to {@code from} if the replica had nothing more
   * @param committed up to where its high watermark shows the records to be committed
   * @param whole whether its log is known to have ended at {@code to}
   * @param sparse whether offsets may outnumber records
   * @param droppedBefore the last epoch of another disk that lacks these records too
   */
  public record Tail(
      int broker,
      Source source,
      int epoch,
      long leaderEnd,
      long from,
      long to,
      long committed,
      boolean whole,
      boolean sparse,
      OptionalInt droppedBefore) {

    public long offsets() {
      return to - from;
    }

    /** After a clean election, a replica has at most uncommitted records that the leader lacks. */
    public boolean provesLoss() {
      return committed > from;
    }

    /** Whether it is known only as a saved range. */
    public boolean salvaged() {
      return source == Source.DISK && epoch == Divergence.NO_EPOCH;
    }

    /** Whether its broker has removed the records. */
    public boolean truncated() {
      return source == Source.LOG;
    }
  }

  /** False if a clean election explains all that was seen. Such a one is reported nowhere. */
  public boolean proven() {
    return elected.isPresent() || tails.stream().anyMatch(Tail::provesLoss);
  }

  /** The holders of which it is not known how much they had. */
  public List<Integer> unread() {
    List<Integer> unread = new ArrayList<>(holders);
    for (Tail tail : tails) {
      // A commit beyond its end shows a disk that has lost records, or is an older copy.
      if (tail.whole() && tail.to() >= readUpTo) {
        unread.remove(Integer.valueOf(tail.broker()));
      }
    }
    return unread;
  }

  /** Whether a broker has followed the new leader, so that its disk no longer has its tail. */
  public boolean followedBy(int broker) {
    return elected.filter(election -> election.rejoined().contains(broker)).isPresent()
        || tails.stream().anyMatch(tail -> tail.broker() == broker && tail.truncated());
  }

  /** Whether it is known where the histories diverge. */
  public boolean located() {
    return leaderEnd.isPresent()
        && notBefore.stream()
            .allMatch(lowest -> newest().filter(tail -> tail.from() > lowest).isPresent());
  }

  /** Whether {@link #lostAtLeast} is all that was dropped. */
  public boolean exact() {
    return located() && allRead();
  }

  /**
   * A ZooKeeper controller does not log who was in sync, and that broker may be no replica any
   * more.
   */
  public boolean holdersKnown() {
    return elected.stream().noneMatch(election -> election.lastInSync().isEmpty())
        || newest().filter(Tail::whole).isPresent();
  }

  private boolean allRead() {
    return holdersKnown() && unread().isEmpty();
  }

  /** The history that consumers read last. */
  public Optional<Tail> newest() {
    return tails.stream()
        .filter(tail -> tail.offsets() > 0)
        .max(Comparator.comparingInt(Tail::epoch).thenComparingLong(Tail::to));
  }

  /** The first offset that is known to differ; empty until a leader was asked. */
  public OptionalLong from() {
    return newest().isPresent() ? OptionalLong.of(newest().get().from()) : leaderEnd;
  }

  /** How many offsets are known to be dropped. */
  public long lostAtLeast() {
    // Against a whole disk, a commit may just as well carry a stale epoch.
    long read = tails.stream().anyMatch(Tail::whole) ? 0 : readUpTo;
    long to = Math.max(newest().map(Tail::to).orElse(0L), read);
    return from().isPresent() ? Math.max(0, to - from().getAsLong()) : 0;
  }

  /** The same for several elections, of which more than one can be charged with an offset. */
  public static long lostTogether(List<ExternalElection> elections) {
    Map<TopicPartition, OffsetSet> dropped = new HashMap<>();
    for (ExternalElection election : elections) {
      if (election.lostAtLeast() > 0) {
        long from = election.from().orElseThrow();
        dropped.merge(
            election.id, OffsetSet.plain(from, from + election.lostAtLeast()), OffsetSet::union);
      }
    }
    return dropped.values().stream().mapToLong(OffsetSet::size).sum();
  }

  /** The time of the election, if a source tells it with its time zone. */
  public Optional<Instant> at() {
    return elected.flatMap(Elected::at).filter(Time::zoned).map(Time::instant);
  }

  /** Empty until a leader was asked. */
  public Optional<Divergence> divergence() {
    if (leaderEnd.isEmpty()) {
      return Optional.empty();
    }
    Set<Branch> branches = new LinkedHashSet<>();
    for (Tail tail : tails) {
      if (tail.offsets() > 0) {
        branches.add(new Branch(tail.from(), OptionalLong.of(tail.to()), proven()));
      }
    }
    if (proven() && !allRead()) {
      branches.add(Branch.unread(located() ? from().orElseThrow() : notBefore.orElseThrow()));
    }
    return Optional.of(
        new Divergence(id, topicId, epoch, leaderEnd.getAsLong(), List.copyOf(branches)));
  }

  public Impact impact() {
    // A commit alone may just as well carry a stale epoch.
    boolean onlyByCommit =
        elected.isEmpty()
            && newest()
                .filter(tail -> !tail.whole() && !tail.truncated() && tail.to() <= readUpTo)
                .isPresent();
    if (onlyByCommit
        || !located()
        || !holdersKnown()
        || (lostAtLeast() == 0 && anyHolderReturned())) {
      return Impact.of(DataLoss.UNKNOWN);
    }
    long from = from().orElseThrow();
    long lost = lostAtLeast();
    List<Integer> unread = unread();
    // Only a disk shows that each offset had a record. A log line or a commit has offsets alone.
    boolean allRecords =
        lost == 0 || newest().filter(tail -> !tail.sparse() && tail.offsets() == lost).isPresent();
    DataLoss loss =
        new DataLoss(
            OptionalLong.of(lost),
            0,
            0,
            Math.max(0, leaderEnd.getAsLong() - from),
            unread,
            List.of(),
            allRecords ? Optional.empty() : Optional.of(true));
    if (loss.none()) {
      return Impact.of(loss);
    }
    return new Impact(
        loss,
        OptionalLong.of(from),
        unread.isEmpty() ? OptionalLong.of(from + lost) : OptionalLong.empty(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        Map.of(),
        0,
        /* clientsKnown= */ false,
        OptionalInt.empty(),
        OptionalLong.empty());
  }

  /** Whether what an unread holder had is gone from its disk too, so that no salvage can tell. */
  private boolean anyHolderReturned() {
    List<Integer> returned = new ArrayList<>(elected.map(Elected::rejoined).orElse(List.of()));
    tails.forEach(tail -> returned.add(tail.broker()));
    return !Collections.disjoint(unread(), returned);
  }

  /** Whether this is that election, perhaps with more evidence. */
  public boolean sameAs(ExternalElection other) {
    if (!topicId.equals(other.topicId)) {
      return false;
    }
    if (epoch == other.epoch && epoch != Divergence.NO_EPOCH) {
      return true;
    }
    boolean bothRecorded = elected.isPresent() && other.elected.isPresent();
    return !bothRecorded && leaderEnd.isPresent() && leaderEnd.equals(other.leaderEnd);
  }
}
