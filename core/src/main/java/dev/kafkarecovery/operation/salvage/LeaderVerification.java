package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.DecidedRecords;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.FlawedReplica.Batches;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentEvent.LeaderVerified;
import dev.kafkarecovery.journal.Observations;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.ledger.LeaderQuestion;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.Expiry;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.HoleSearch;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Reads all that the leaders and their followers share with stopped brokers' disks. Epochs and log
 * ends do not show a hole, and followers copy it, so such a disk may have the only intact copy.
 *
 * @param snapshot of the partitions on those disks
 * @param journalled has the logs that need not be read again
 */
public record LeaderVerification(
    ClusterSnapshot snapshot, Set<Integer> brokers, Observations journalled) {
  /** A topic that was once compacted has countless gaps. */
  private static final int GAPS_KEPT = 10;

  /**
   * What the reading found.
   *
   * @param holes the offsets that a leader does not serve; a run without an end begins at a corrupt
   *     batch
   * @param failed why a log was not read to its end, or a follower is unfit to lead
   * @param sharedGaps the offsets that a leader and the disks all lack, in topics that are not
   *     compacted
   * @param earlier the partitions that an earlier run has read
   */
  public record Result(
      Map<TopicPartition, List<Offsets>> holes,
      Map<TopicPartition, String> failed,
      Map<TopicPartition, List<Offsets>> sharedGaps,
      Set<TopicPartition> earlier) {
    private void add(LeaderVerified log) {
      if (!log.holes().isEmpty()) {
        holes.put(log.id(), log.holes());
      }
      if (!log.sharedGaps().isEmpty()) {
        sharedGaps.put(log.id(), log.sharedGaps());
      }
    }
  }

  /** Returns this verification for the present leaders and replicas. Blocks. */
  public LeaderVerification refreshed(RecoveryContext context) throws InterruptedException {
    Set<TopicPartition> ids =
        snapshot.partitions().stream().map(PartitionState::id).collect(Collectors.toSet());
    return new LeaderVerification(
        context
            .cluster()
            .snapshot(Targets.of(ids).with(Targets.Disks.VERIFIED), DiskComparison.READ_TIMEOUT),
        brokers,
        journalled);
  }

  /** Returns the partitions that it would read. */
  public List<TopicPartition> partitions() {
    return snapshot.partitions().stream()
        .filter(partition -> !unread(partition).isEmpty())
        .map(PartitionState::id)
        .toList();
  }

  /**
   * Estimates how much it would read of the live replicas. A compacted log can take three times its
   * size.
   */
  public long bytes() {
    long bytes = 0;
    for (PartitionState partition : snapshot.partitions()) {
      long largest = 0;
      for (TruncatedRange range : unread(partition)) {
        Replica disk = partition.replica(range.broker()).orElseThrow();
        largest =
            Math.max(
                largest,
                LogTail.of(partition, disk, range.from()).bytes().orElse(0)
                    - LogTail.of(partition, disk, range.to()).bytes().orElse(0));
      }
      bytes += largest * partition.brokers(Replica::online).size();
    }
    return bytes;
  }

  /** Returns an earlier verification that has read all that this one would. */
  private Optional<LeaderVerified> earlier(PartitionState partition) {
    if (!journalled.hints().flawed().of(partition.id()).isEmpty()) {
      return Optional.empty();
    }
    for (LeaderVerified log : journalled.hints().verified(partition.id())) {
      boolean sameLeader =
          log.topicId().equals(partition.topicId()) && log.leaderEpoch() == partition.leaderEpoch();
      if (sameLeader
          && log.brokers().containsAll(compared(partition))
          && shared(partition).stream().allMatch(range -> range.to() <= log.until())) {
        return Optional.of(log);
      }
    }
    return Optional.empty();
  }

  private List<Integer> compared(PartitionState partition) {
    return partition.brokers(
        replica -> replica.online() || (replica.onDisk() && brokers.contains(replica.broker())));
  }

  private List<TruncatedRange> unread(PartitionState partition) {
    return earlier(partition).isPresent() ? List.of() : shared(partition);
  }

  /** Returns the local offsets that each disk has in common with the leader, by their epochs. */
  private List<TruncatedRange> shared(PartitionState partition) {
    return shared(partition, partition.leader().orElse(-1));
  }

  /** Returns what each disk has in common with a live replica that leads, or may lead later. */
  List<TruncatedRange> shared(PartitionState partition, int leader) {
    List<TruncatedRange> ranges = new ArrayList<>();
    ReplicaLog led = partition.log(leader).orElse(null);
    for (int broker : partition.brokers(Replica::onDisk)) {
      ReplicaLog own = partition.log(broker).orElse(null);
      if (led != null && own != null && brokers.contains(broker)) {
        long from = Math.max(localStart(led), localStart(own));
        long to = Truncation.offset(led, own).orElse(0);
        List<Offsets> head = lostHead(partition, broker);
        if (from >= to && !head.isEmpty()) {
          // The disk has nothing but what the leader has lost.
          from = head.get(0).from();
          to = Math.min(head.get(0).to(), own.endOffset());
        }
        if (from < to) {
          ranges.add(
              new TruncatedRange(
                  partition.id(), partition.topicId(), broker, leader, from, to, led.endOffset()));
        }
      }
    }
    return ranges;
  }

  static long localStart(ReplicaLog log) {
    return log.localStartOffset().orElse(log.startOffset());
  }

  /**
   * Blocks. Unless the context is read-only, it journals each log as it ends, so that the next save
   * includes its holes and the next verification passes over it.
   */
  public Result run(RecoveryContext context, BooleanSupplier stop) throws InterruptedException {
    Result result = new Result(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
    Map<String, TopicPolicy> policies = context.cluster().topicPolicies();
    SalvageLedger ledger = context.log().history().salvage();
    try (Activity reading = Activity.begin("Verifying the leaders' logs")) {
      reading.expectBytes(bytes());
      HoleSearch search = new HoleSearch(context.cluster()::readLog, stop);
      for (PartitionState partition : snapshot.partitions()) {
        Optional<LeaderVerified> earlier = earlier(partition);
        if (partition.log(partition.leader().orElse(-1)).isEmpty()) {
          result.failed().put(partition.id(), "no leader has answered");
        } else if (earlier.isPresent()) {
          result.add(earlier.get());
          result.earlier().add(partition.id());
        } else if (!shared(partition).isEmpty()) {
          Expiry expiry =
              new Expiry(
                  Optional.ofNullable(policies.get(partition.id().topic())), context.log().now());
          DecidedRecords decided =
              ledger
                  .question(partition.id())
                  .map(LeaderQuestion::decided)
                  .orElse(DecidedRecords.NONE);
          List<IncidentEvent> news = verify(partition, search, expiry, decided, context, result);
          if (context.readOnly().isEmpty()) {
            context.log().record(news);
          }
        }
      }
    }
    return result;
  }

  /** Adds one partition to the result, and returns what to journal of it. */
  private List<IncidentEvent> verify(
      PartitionState partition,
      HoleSearch search,
      Expiry expiry,
      DecidedRecords decided,
      RecoveryContext context,
      Result result)
      throws InterruptedException {
    boolean compacted = compacted(expiry);
    List<TruncatedRange> ranges = shared(partition);
    List<Offsets> gaps = new ArrayList<>();
    Set<Offsets> holes = new TreeSet<>(Comparator.comparingLong(Offsets::from));
    Set<Offsets> replaced = new HashSet<>();
    List<LogTail> unsaved = new ArrayList<>();
    boolean mended = false;
    List<EpochRange> epochs = List.of();
    try {
      epochs = search.gaps(span(ranges), gaps);
      mended = servesEarlierHoles(partition, search);
    } catch (SalvageException e) {
      result.failed().put(partition.id(), String.valueOf(e.getMessage()));
    }
    for (TruncatedRange range : ranges) {
      try {
        Replica disk = partition.replica(range.broker()).orElseThrow();
        boolean expired = expiry.mayExplain(disk, partition.replica(range.leader()).orElseThrow());
        List<Offsets> own = expired ? new ArrayList<>() : lostHead(partition, range.broker());
        long first = own.isEmpty() ? range.from() : own.get(0).from();
        own.addAll(search.holes(range, gaps, compacted));
        holes.addAll(own);
        long saveFrom = own.isEmpty() ? Long.MAX_VALUE : Math.max(first, own.get(0).from());
        DiskEpochs.Difference difference =
            new DiskEpochs(search, range, partition.log(range.broker()).orElseThrow())
                .compare(new Batches(range.leader(), epochs), decided);
        replaced.addAll(difference.replaced());
        saveFrom = Math.min(saveFrom, difference.from());
        if (saveFrom != Long.MAX_VALUE) {
          unsaved.add(LogTail.of(partition, disk, saveFrom));
        }
      } catch (SalvageException e) {
        result.failed().putIfAbsent(partition.id(), String.valueOf(e.getMessage()));
      }
    }
    List<FlawedReplica> flaws =
        new FollowerComparison(
                this, partition, search, expiry, gaps, epochs, List.copyOf(holes), decided)
            .flaws(why -> result.failed().putIfAbsent(partition.id(), why));
    holes.addAll(replaced);
    boolean complete = !result.failed().containsKey(partition.id());
    List<Offsets> sharedGaps =
        compacted || !complete
            ? List.of()
            : gaps.stream().filter(gap -> !holes.contains(gap)).limit(GAPS_KEPT).toList();
    LeaderVerified log =
        new LeaderVerified(
            partition.id(),
            partition.topicId(),
            partition.leaderEpoch(),
            compared(partition),
            span(ranges).to(),
            List.copyOf(holes),
            sharedGaps);
    result.add(log);
    List<IncidentEvent> news = new ArrayList<>();
    if (!holes.isEmpty() || (mended && complete)) {
      news.add(
          new IncidentEvent.Read(
              PartitionReading.besideLeader(partition, context.sources())
                  .withLeaderLacking(log.holes())));
    }
    if (!unsaved.isEmpty()) {
      news.add(new IncidentEvent.Unsaved(unsaved, List.of()));
    }
    if (complete) {
      news.add(log);
    }
    // The flaws come last, since a complete verification ends the earlier ones.
    flaws.forEach(flaw -> news.add(new IncidentEvent.ReplicaFlawed(flaw, /* ended= */ false)));
    return news;
  }

  /** Whether earlier leaders had holes, and this one has all their records. */
  private boolean servesEarlierHoles(PartitionState partition, HoleSearch search)
      throws InterruptedException {
    Set<Offsets> earlier = journalled.holesOfLeaders(partition.id());
    for (Offsets hole : earlier) {
      if (!search.fills(span(shared(partition)), hole)) {
        return false;
      }
    }
    return !earlier.isEmpty();
  }

  /**
   * Returns what a disk has before the leader's log start, if a flawed replica may have passed that
   * start on. A purge leaves the same log, so a restore asks about these records.
   */
  private List<Offsets> lostHead(PartitionState partition, int disk) {
    long start =
        partition.log(partition.leader().orElse(-1)).map(ReplicaLog::startOffset).orElse(0L);
    long from = start;
    for (FlawedReplica flaw : journalled.hints().flawed().of(partition.id())) {
      if (flaw.to() == start
          && flaw.topicId().equals(partition.topicId())
          && flaw.leaderEpoch() != partition.leaderEpoch()) {
        from = Math.min(from, flaw.from());
      }
    }
    ReplicaLog own = partition.log(disk).orElseThrow();
    from = Math.max(from, localStart(own));
    List<Offsets> head = new ArrayList<>();
    if (from < Math.min(start, own.endOffset())) {
      head.add(new Offsets(from, start));
    }
    return head;
  }

  /** Without the topic's policy every gap counts, which can only save too much. */
  static boolean compacted(Expiry expiry) {
    return expiry.retention().filter(TopicPolicy::compacted).isPresent();
  }

  /** Returns one range over all these, so that the leader is read once for all disks. */
  static TruncatedRange span(List<TruncatedRange> ranges) {
    TruncatedRange first = ranges.get(0);
    return new TruncatedRange(
        first.partition(),
        first.topicId(),
        first.leader(),
        first.leader(),
        ranges.stream().mapToLong(TruncatedRange::from).min().orElseThrow(),
        ranges.stream().mapToLong(TruncatedRange::to).max().orElseThrow(),
        first.leaderEnd());
  }
}
