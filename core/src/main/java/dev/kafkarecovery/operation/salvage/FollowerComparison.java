package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.DecidedRecords;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.Expiry;
import dev.kafkarecovery.salvage.HoleSearch;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the followers of a partition whose leader a verification has read, and finds the flaws that
 * only some of the live replicas have. No restore mends those for every leader.
 *
 * @param holesOfLeader those of the leader's gaps that cost records
 */
record FollowerComparison(
    LeaderVerification verification,
    PartitionState partition,
    HoleSearch search,
    Expiry expiry,
    List<Offsets> gapsOfLeader,
    List<EpochRange> epochsOfLeader,
    List<Offsets> holesOfLeader,
    DecidedRecords decided) {
  /**
   * Blocks.
   *
   * @param failed takes why a replica was not read, or is unfit to lead
   */
  List<FlawedReplica> flaws(Consumer<String> failed) throws InterruptedException {
    Set<FlawedReplica> flaws = new LinkedHashSet<>();
    for (int follower :
        partition.brokers(replica -> replica.online() && replica.broker() != leader())) {
      try {
        compare(follower, flaws, failed);
      } catch (SalvageException e) {
        failed.accept("a follower: " + e.getMessage());
      }
    }
    return List.copyOf(flaws);
  }

  private void compare(int follower, Set<FlawedReplica> flaws, Consumer<String> failed)
      throws InterruptedException {
    List<Offsets> gaps = new ArrayList<>();
    Optional<FlawedReplica> diverged = diverged(follower, read(follower, gaps));
    if (diverged.isPresent()) {
      flaws.add(diverged.get());
      failed.accept(unfitToLead(diverged.get().broker(), diverged.get().from()));
      return;
    }
    List<Offsets> lacked = holesOf(follower, gaps);
    lacked.removeAll(holesOfLeader);
    // The leader was not read beyond a corrupt batch, so that covers no flaw of a follower.
    OffsetSet skippedByLeader =
        Offsets.setOf(holesOfLeader.stream().filter(hole -> hole.to() != Long.MAX_VALUE).toList());
    List<EpochRange> own = Offsets.setOf(lacked).minus(skippedByLeader).ranges();
    if (!own.isEmpty()) {
      failed.accept(unfitToLead(follower, own.get(0).from()));
    }
    for (EpochRange hole : FlawedReplica.latest(own)) {
      flaws.add(FlawedReplica.of(partition, follower, compacted(), hole.from(), hole.to()));
    }
    List<TruncatedRange> ranges = verification.shared(partition, follower);
    boolean inSync = !ranges.isEmpty() && partition.isr().contains(follower);
    for (Offsets hole : FlawedReplica.latest(holesOfLeader)) {
      if (inSync && search.serves(LeaderVerification.span(ranges), hole)) {
        flaws.add(FlawedReplica.of(partition, leader(), compacted(), hole.from(), hole.to()));
      }
    }
  }

  /** Reads a follower's log, adds its gaps, and returns the offsets of each of its epochs. */
  private List<EpochRange> read(int follower, List<Offsets> gaps) throws InterruptedException {
    ReplicaLog own =
        partition
            .log(follower)
            .orElseThrow(
                () -> new SalvageException("broker %d has not answered".formatted(follower)));
    TruncatedRange led = readOfLeader();
    List<TruncatedRange> ranges = verification.shared(partition, follower);
    // The range goes on where this follower parts from the disks and its leader does not.
    long from =
        ranges.isEmpty()
            ? Math.max(led.from(), LeaderVerification.localStart(own))
            : LeaderVerification.span(ranges).from();
    long to =
        Math.max(
            ranges.isEmpty() ? 0 : LeaderVerification.span(ranges).to(),
            partition.isr().contains(follower) ? Math.min(led.to(), own.endOffset()) : 0);
    if (from >= to) {
      return List.of();
    }
    return search.gaps(
        new TruncatedRange(
            partition.id(), partition.topicId(), follower, follower, from, to, own.endOffset()),
        gaps);
  }

  /**
   * Returns the flaw of a follower or its leader, if their batches differ. A leader that has lost
   * its epochs does not make a diverged follower truncate, and that follower may lead by now.
   */
  private Optional<FlawedReplica> diverged(int follower, List<EpochRange> epochs) {
    return FlawedReplica.diverged(
            partition.id(),
            partition.topicId(),
            partition.leaderEpoch(),
            new FlawedReplica.Batches(leader(), epochsOfLeader),
            new FlawedReplica.Batches(follower, epochs),
            decided)
        .map(verification.journalled().hints().flawed()::bestKnown);
  }

  /** Returns the holes of a follower, except if it has the same gaps as its leader. */
  private List<Offsets> holesOf(int follower, List<Offsets> gaps) throws InterruptedException {
    List<Offsets> holes = new ArrayList<>();
    TruncatedRange led = readOfLeader();
    long start = partition.log(follower).orElseThrow().startOffset();
    long lastLacked = start - 1;
    for (Offsets gap : gapsOfLeader) {
      if (gap.from() < start && start <= gap.to()) {
        lastLacked = gap.from() - 1;
      }
    }
    if (lastLacked >= led.from()
        && expiry.deletedEarly(
            search.timestampAt(led, lastLacked), partition.replica(follower).orElseThrow())) {
      holes.add(new Offsets(led.from(), start));
    }
    if (!gaps.equals(gapsOfLeader)) {
      for (TruncatedRange range : verification.shared(partition, follower)) {
        holes.addAll(search.holes(range, gaps, compacted()));
      }
    }
    return holes;
  }

  private int leader() {
    return partition.leader().orElseThrow();
  }

  private TruncatedRange readOfLeader() {
    return LeaderVerification.span(verification.shared(partition, leader()));
  }

  private boolean compacted() {
    return LeaderVerification.compacted(expiry);
  }

  private static String unfitToLead(int broker, long offset) {
    return "broker %d lacks records from offset %d, and must not lead: do what a check says about that replica, and repeat this"
        .formatted(broker, offset);
  }
}
