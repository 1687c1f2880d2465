package dev.kafkarecovery.check.applications;

import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import dev.kafkarecovery.salvage.restore.RestoredRun;
import dev.kafkarecovery.salvage.restore.RetryingClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the stopped groups that stand right before restored records which they had read. */
final class RereadingGroupSearch {
  private record Run(TopicPartition id, long commit, long readUpTo, List<StatusRange> restored) {}

  /**
   * What a group would receive twice.
   *
   * @param skips the changes that prevent it
   * @param unavoidable whether it receives, or has received, other restored records twice
   */
  record Repeats(List<Rewind> skips, boolean unavoidable) {}

  private final RecoveryContext context;

  /** Kept because finding them reads records. */
  private final Map<Run, OptionalLong> ends = new HashMap<>();

  RereadingGroupSearch(RecoveryContext context) {
    this.context = context;
  }

  /** By group; only those that have read a partition with restored records. */
  Map<String, Repeats> run(CheckInput evidence, Losses losses, FindingList found) {
    Map<List<Object>, List<RepairChange.Reset>> resets = resets(evidence.history());
    Map<String, Repeats> repeats = new TreeMap<>();
    for (ConsumerGroups.Group group : evidence.groups().groups()) {
      List<Rewind> skips = new ArrayList<>();
      boolean unavoidable = false;
      for (TopicPartition id : new TreeSet<>(group.commits().keySet())) {
        Optional<PartitionHealth> partition = evidence.health().partition(id);
        List<StatusRange> restored = evidence.incident().salvage().restored(id, id.topic());
        if (restored.isEmpty() || partition.filter(evidence.history()::diverged).isEmpty()) {
          continue;
        }
        List<RepairChange.Reset> own = resets.getOrDefault(List.of(group.name(), id), List.of());
        long divergence = losses.divergence(partition.orElseThrow());
        boolean movedPast =
            own.stream()
                .anyMatch(reset ->
                    reset.to() > reset.from()
                        && reset.from() == divergence
                        && group.commit(id).offset() >= reset.to());
        boolean neverRead =
            own.isEmpty() && neverRead(group, partition.get(), divergence, evidence.history());
        if (!movedPast && !neverRead) {
          // The group may have read the history of a log that nobody has seen.
          Optional<Rewind> skip =
              losses.uncounted(id.topic())
                  ? Optional.empty()
                  : skip(group, id, own, losses.elections(partition.get()), restored, found);
          skip.ifPresent(skips::add);
          unavoidable |= skip.isEmpty();
        }
      }
      if (unavoidable || !skips.isEmpty()) {
        repeats.put(group.name(), new Repeats(skips, unavoidable));
      }
    }
    return repeats;
  }

  /**
   * Our own elections journal the commits first. After another's, a consumer or a colleague may
   * have moved the group back, so only a commit from before the election tells.
   */
  private static boolean neverRead(
      ConsumerGroups.Group group,
      PartitionHealth partition,
      long divergence,
      RepairHistory history) {
    GroupCommit commit = group.commit(partition.id());
    if (commit.offset() < divergence) {
      return true;
    }
    if (history.affectedGroups().pastTruncation(partition.id()).contains(group.name())) {
      return false;
    }
    for (RepairHistory.Election election : history.elections(partition)) {
      boolean predates =
          commit.offset() == divergence
              && commit.epoch().isPresent()
              && commit.epoch().getAsInt() <= election.divergence().epoch()
              && !group.active();
      if (election.origin() != RepairHistory.Origin.JOURNALLED && !predates) {
        return false;
      }
    }
    return true;
  }

  private static Map<List<Object>, List<RepairChange.Reset>> resets(RepairHistory history) {
    Map<List<Object>, List<RepairChange.Reset>> resets = new HashMap<>();
    for (RepairHistory.Entry entry : history.results()) {
      if (entry.result().what() instanceof RepairChange.Reset reset) {
        resets
            .computeIfAbsent(List.of(reset.group(), reset.id()), any -> new ArrayList<>())
            .add(reset);
      }
    }
    return resets;
  }

  private Optional<Rewind> skip(
      ConsumerGroups.Group group,
      TopicPartition id,
      List<RepairChange.Reset> resets,
      List<Divergence> elections,
      List<StatusRange> restored,
      FindingList found) {
    long commit = group.commit(id).offset();
    // Among several lost histories, an offset does not tell which records the group had read.
    boolean oneHistory =
        elections.size() == 1
            && elections.get(0).branches().stream().allMatch(Divergence.Branch::current)
            && elections.get(0).leaderEnd() == commit;
    OptionalLong readUpTo =
        resets.stream()
            .filter(reset -> reset.to() == commit && reset.from() > commit)
            .mapToLong(RepairChange.Reset::from)
            .min();
    if (group.active() || group.share() || !oneHistory || readUpTo.isEmpty()) {
      return Optional.empty();
    }
    Run run = new Run(id, commit, readUpTo.getAsLong(), restored);
    if (!ends.containsKey(run)) {
      try (TopicClient client = context.cluster().topicClient(context.settings().checkTimeout())) {
        Deadline deadline = context.ticker().after(context.settings().checkTimeout());
        ends.put(
            run,
            RestoredRun.end(
                RetryingClient.retryingUntil(client, deadline),
                id,
                elections.get(0).topicId(),
                commit,
                run.readUpTo(),
                restored));
      } catch (RestoreBlocker.BlockedException | SalvageException e) {
        found.limit(
            "Not checked: whether group %s can be moved past the restored records of %s."
                .formatted(group.name(), id));
        return Optional.empty();
      }
    }
    OptionalLong end = ends.getOrDefault(run, OptionalLong.empty());
    if (end.isEmpty()) {
      return Optional.empty();
    }
    LeaderLog passed = new LeaderLog(commit, end.getAsLong(), Map.of());
    return Optional.of(Rewind.of(Rewind.Cause.RESTORED, group, id, end.getAsLong(), passed));
  }
}
