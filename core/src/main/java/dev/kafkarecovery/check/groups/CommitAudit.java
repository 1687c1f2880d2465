package dev.kafkarecovery.check.groups;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ConsumerGroups.Group;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairEvent.CommitSeen;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairHistory.Election;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.plan.Divergence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the commits that belong to a history that the leader lacks (docs/reference/repairs.md,
 * "Offsets").
 *
 * <p>{@link CommitComparison} judges each commit. A growing log hides a truncation, so this class
 * also collects what has to be journalled for later checks: each suspect commit, each that is no
 * longer suspect, and, through {@link CheckedGroups}, the groups whose later commits are valid.
 */
public final class CommitAudit {
  private final RepairHistory history;
  private final List<Rewind> rewinds = new ArrayList<>();
  private final List<Rewind> oldEpochs = new ArrayList<>();
  private final List<RepairEvent> events = new ArrayList<>();
  private final Set<TopicPartition> unread = new TreeSet<>();

  private CommitAudit(RepairHistory history) {
    this.history = history;
  }

  /** The partitions with commits, and the leader epochs whose ends are needed to judge them. */
  public static Map<TopicPartition, Set<Integer>> lookups(
      ClusterHealth health, ConsumerGroups groups, RepairHistory history) {
    Map<TopicPartition, Set<Integer>> epochs = new HashMap<>();
    for (Group group : groups.groups()) {
      for (PartitionHealth partition : served(group, health)) {
        Set<Integer> wanted =
            epochs.computeIfAbsent(partition.id(), any -> ownEpochs(partition, history));
        group.commit(partition.id()).epoch().ifPresent(wanted::add);
        history.seen(group.name(), partition.id()).ifPresent(seen -> wanted.add(seen.epoch()));
      }
    }
    epochs.values().forEach(wanted -> wanted.removeIf(epoch -> epoch < 0));
    return epochs;
  }

  /** Those before the present leader's, and before each election. */
  private static Set<Integer> ownEpochs(PartitionHealth partition, RepairHistory history) {
    Set<Integer> epochs = new TreeSet<>();
    epochs.add(partition.leaderEpoch() - 1);
    for (Election election : history.withUnproven(partition)) {
      epochs.add(election.divergence().epoch());
    }

    return epochs;
  }

  /**
   * Judges every commit.
   *
   * @param logs read after the commits, with the epochs of {@link #lookups}
   */
  public static CommitAudit of(
      ClusterHealth health,
      ConsumerGroups groups,
      Map<TopicPartition, LeaderLog> logs,
      IncidentHistory incident) {
    RepairHistory history = incident.repairs();
    CommitAudit audit = new CommitAudit(history);
    Set<String> incomplete = new TreeSet<>(groups.unchecked().keySet());
    for (Group group : groups.groups()) {
      Optional<PartitionHealth> coordinator =
          health.coordinator(ClusterHealth.OFFSETS, group.name());
      // A coordinator shows only the commits below its high watermark.
      boolean latestShown = coordinator.isEmpty() || !coordinator.get().mayHideRecords();
      boolean complete =
          coordinator.isEmpty() || (latestShown && !mayCommitLater(group, coordinator.get()));
      if (!complete) {
        incomplete.add(group.name());
      }
      Predicate<Election> commitsOffline =
          election ->
              coordinator.isPresent()
                  && incident.leftOfflineAt(coordinator.get().id(), election.at());
      for (PartitionHealth partition : served(group, health)) {
        LeaderLog log = logs.get(partition.id());
        if (log == null) {
          audit.unread.add(partition.id());
        } else {
          CommitComparison comparison =
              new CommitComparison(group, partition, log, history, health.cluster().takenAt());
          audit.add(group, partition, comparison.verdict(), latestShown, complete, commitsOffline);
        }
      }
    }
    audit.events.addAll(
        new CheckedGroups(health, groups, history).events(incomplete, audit.unread));
    return audit;
  }

  /** The partitions with a commit of this group whose leaders answer. */
  private static List<PartitionHealth> served(Group group, ClusterHealth health) {
    List<PartitionHealth> served = new ArrayList<>();
    for (TopicPartition id : group.commits().keySet()) {
      health.partition(id).filter(PartitionHealth::served).ifPresent(served::add);
    }
    return served;
  }

  /**
   * Whether a position from before the election may still arrive: from members that wait to commit
   * it, or with the marker of a stopped group's transaction.
   */
  private static boolean mayCommitLater(Group group, PartitionHealth coordinator) {
    return group.active()
        ? coordinator.belowMinIsr()
        : !group.share() && coordinator.service() == PartitionHealth.Service.UNSTABLE;
  }

  private void add(
      Group group,
      PartitionHealth partition,
      CommitComparison.Verdict verdict,
      boolean latestShown,
      boolean complete,
      Predicate<Election> commitsOffline) {
    Optional<CommitSeen> earlier = history.seen(group.name(), partition.id());
    verdict.oldEpoch().ifPresent(oldEpochs::add);
    if (verdict.rewind().isPresent()) {
      rewinds.add(verdict.rewind().get());
      verdict.toJournal().ifPresent(events::add);
    } else if (earlier.isPresent() && latestShown) {
      closeSuspect(earlier.get(), group.commit(partition.id()), partition);
    } else if (earlier.isEmpty() && complete) {
      reportRunningConsumers(group, partition);
      reportResumedUnchecked(group, partition, commitsOffline);
    }
  }

  /** A commit that was suspect needs no rewind any more. The report says why. */
  private void closeSuspect(CommitSeen seen, GroupCommit now, PartitionHealth partition) {
    events.add(new RepairEvent.CommitClosed(seen.group(), seen.id(), Optional.empty()));
    RepairResult planned = Rewind.planned(seen.group(), seen.id(), seen.offset(), seen.rewindTo());
    if (now.offset() <= seen.rewindTo()) {
      report(planned.as(RepairResult.Status.NOT_NEEDED, "the group is at offset " + now.offset()));
      return;
    }
    if (now.offset() == seen.offset()) {
      return;
    }
    boolean mayBeTruncated = history.diverged(partition) || history.elections(partition).isEmpty();
    if (!seen.epochless() && now.epoch().isPresent()) {
      report(
          planned.skipped(
              "the group has read on to offset %d. Its consumers track leader epochs, so they went back by themselves, unless the application seeks"
                  .formatted(now.offset())));
    } else if (mayBeTruncated) {
      long lastSkipped = Math.min(seen.offset(), now.offset()) - 1;
      report(
          planned.overtaken(
              "to offset %d before it was rewound, and may have skipped offsets %d-%d"
                  .formatted(now.offset(), seen.rewindTo(), lastSkipped)));
    }
  }

  /**
   * A running consumer's position is ahead of its commit, and without epochs it never goes back.
   */
  private void reportRunningConsumers(Group group, PartitionHealth partition) {
    GroupCommit commit = group.commit(partition.id());
    if (!group.active() || commit.epoch().isPresent()) {
      return;
    }
    OptionalLong from = truncatedUnchecked(group, partition, election -> true);
    if (from.isPresent()) {
      reportMovedOn(
          group,
          partition,
          "through the election without leader epochs, and may skip offsets from "
              + from.getAsLong());
    }
  }

  /**
   * A group whose commits stayed offline after an election can replace them before any check has
   * seen them.
   */
  private void reportResumedUnchecked(
      Group group, PartitionHealth partition, Predicate<Election> commitsOffline) {
    GroupCommit commit = group.commit(partition.id());
    OptionalLong from =
        truncatedUnchecked(
            group,
            partition,
            election ->
                commit.epoch().orElse(Divergence.NO_EPOCH) > election.divergence().epoch()
                    && commitsOffline.test(election));
    if (from.isPresent() && commit.offset() > from.getAsLong()) {
      reportMovedOn(
          group,
          partition,
          "before its earlier commit could be checked. If that had no leader epoch, it may have skipped offsets from "
              + from.getAsLong());
    }
  }

  /**
   * The first offset that the wanted elections have truncated, of those that no check has compared
   * with this group.
   */
  private OptionalLong truncatedUnchecked(
      Group group, PartitionHealth partition, Predicate<Election> wanted) {
    return history.elections(partition).stream()
        .filter(election -> !election.examined(group.name()) && wanted.test(election))
        .map(Election::divergence)
        .filter(divergence -> divergence.branches().stream().anyMatch(Divergence.Branch::current))
        .mapToLong(Divergence::lowest)
        .min();
  }

  private void reportMovedOn(Group group, PartitionHealth partition, String how) {
    long offset = group.commit(partition.id()).offset();
    report(Rewind.planned(group.name(), partition.id(), offset, offset).overtaken(how));
  }

  private void report(RepairResult result) {
    events.add(new RepairEvent.Reported(result));
  }

  public List<Rewind> rewinds() {
    return rewinds;
  }

  /** Commits of stopped groups that only their leader epoch speaks against. */
  public List<Rewind> oldEpochs() {
    return oldEpochs;
  }

  /** What a later check could no longer find out, and so has to be journalled. */
  public List<RepairEvent> evidence() {
    return events;
  }

  /** Partitions with commits whose leader's log could not be read. */
  public Set<TopicPartition> unread() {
    return unread;
  }
}
