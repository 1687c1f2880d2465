package dev.kafkarecovery.check.groups;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ConsumerGroups.Group;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.RepairEvent.CommitSeen;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.repair.RepairHistory.Election;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.repair.Rewind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the commits that belong to a history that the leader lacks (docs/repair.md, "Offsets"). */
public final class CommitAudit {

  /** A group without members is taken not to have run so soon after the election. */
  private static final Duration EARLY = Duration.ofSeconds(60);

  /** After so long, a new commit beyond the log end is not blamed on the journalled election. */
  private static final Duration LATE = Duration.ofHours(1);

  private final ClusterHealth health;
  private final RepairHistory history;
  private final List<Rewind> rewinds = new ArrayList<>();
  private final List<Rewind> oldEpochs = new ArrayList<>();
  private final List<RepairEvent> evidence = new ArrayList<>();
  private final Set<TopicPartition> unread = new TreeSet<>();

  /**
   * @param logs read after the commits, with the epochs of {@link #lookups}
   */
  public CommitAudit(
      ClusterHealth health,
      ConsumerGroups groups,
      Map<TopicPartition, LeaderLog> logs,
      RepairHistory history) {
    this.health = health;
    this.history = history;
    Set<String> unsettled = new TreeSet<>(groups.unchecked().keySet());
    for (Group group : groups.groups()) {
      // A coordinator shows only the commits below its high watermark.
      Optional<PartitionHealth> coordinator =
          health.coordinator(ClusterHealth.OFFSETS, group.name());
      boolean current = coordinator.filter(PartitionHealth::mayHideRecords).isEmpty();
      boolean settled = current && coordinator.filter(one -> mayCommitLater(group, one)).isEmpty();
      if (!settled) {
        unsettled.add(group.name());
      }
      forEachServed(
          group,
          health,
          (partition, commit) -> {
            LeaderLog log = logs.get(partition.id());
            if (log == null) {
              unread.add(partition.id());
            } else if (!audit(group, commit, partition, log, current) && settled) {
              noteRunning(group, commit, partition);
            }
          });
    }
    noteExamined(groups, unsettled);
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

  /** Journals for which groups a later commit is newer than the elections. */
  private void noteExamined(ConsumerGroups groups, Set<String> unsettled) {
    boolean all =
        groups.complete()
            && health.reassignmentsKnown()
            && health.cluster().gaps().isEmpty()
            && health.topic(ClusterHealth.OFFSETS).stream()
                .noneMatch(PartitionHealth::mayHideRecords);
    Map<TopicPartition, Set<String>> hidden = hiddenStartOffsets(groups);
    Map<Set<String>, List<TopicPartition>> byHidden =
        health
            .where(
                one ->
                    one.served() && !unread.contains(one.id()) && !history.elections(one).isEmpty())
            .stream()
            .map(PartitionHealth::id)
            .collect(
                Collectors.groupingBy(
                    id -> hidden.getOrDefault(id, Set.of()),
                    LinkedHashMap::new,
                    Collectors.toList()));
    byHidden.forEach(
        (shares, partitions) -> {
          Set<String> left = new TreeSet<>(unsettled);
          left.addAll(shares);
          Set<String> examined =
              groups.groups().stream()
                  .map(Group::name)
                  .filter(name -> !left.contains(name))
                  .collect(Collectors.toCollection(TreeSet::new));
          // Thousands of elections share their examinations, so each set of those is judged once.
          IdentityHashMap<RepairEvent.Examined, Integer> numbers = new IdentityHashMap<>();
          Map<List<Integer>, Boolean> covered = new HashMap<>();
          Predicate<Election> known =
              election ->
                  covered.computeIfAbsent(
                      election.examined().stream()
                          .map(one -> numbers.computeIfAbsent(one, any -> numbers.size()))
                          .toList(),
                      any ->
                          (!all || election.fullyExamined())
                              && examined.stream().allMatch(election::examined));
          List<TopicPartition> fresh =
              partitions.stream()
                  .filter(
                      id ->
                          !history.elections(health.partition(id).orElseThrow()).stream()
                              .allMatch(known))
                  .toList();
          if (!fresh.isEmpty()) {
            evidence.add(new RepairEvent.Examined(fresh, all ? left : examined, all));
          }
        });
  }

  /** The share groups whose start offset in a partition is not shown, or may be out of date. */
  private Map<TopicPartition, Set<String>> hiddenStartOffsets(ConsumerGroups groups) {
    Map<TopicPartition, Set<String>> hidden = new HashMap<>();
    for (Group group : groups.groups()) {
      Stream.concat(
              group.unset().stream(),
              group.commits().keySet().stream()
                  .filter(
                      id ->
                          group.share()
                              && !history.elections(id).isEmpty()
                              && health
                                  .shareState(group.name(), id)
                                  .filter(PartitionHealth::mayHideRecords)
                                  .isPresent()))
          .forEach(id -> hidden.computeIfAbsent(id, any -> new TreeSet<>()).add(group.name()));
    }
    return hidden;
  }

  private static void forEachServed(
      Group group, ClusterHealth health, BiConsumer<PartitionHealth, GroupCommit> action) {
    group
        .commits()
        .forEach(
            (id, commit) ->
                health
                    .partition(id)
                    .filter(PartitionHealth::served)
                    .ifPresent(partition -> action.accept(partition, commit)));
  }

  /** The partitions with commits, and the epochs whose ends are needed to judge them. */
  public static Map<TopicPartition, Set<Integer>> lookups(
      ClusterHealth health, ConsumerGroups groups, RepairHistory history) {
    Map<TopicPartition, Set<Integer>> epochs = new HashMap<>();
    for (Group group : groups.groups()) {
      forEachServed(
          group,
          health,
          (partition, commit) -> {
            Set<Integer> wanted = epochs.computeIfAbsent(partition.id(), any -> new TreeSet<>());
            wanted.add(partition.leaderEpoch() - 1);
            commit.epoch().ifPresent(wanted::add);
            history
                .elections(partition)
                .forEach(election -> wanted.add(election.divergence().epoch()));
            wanted.removeIf(epoch -> epoch < 0);
          });
    }
    return epochs;
  }

  /** Commits of stopped groups that only their leader epoch speaks against. */
  public List<Rewind> oldEpochs() {
    return oldEpochs;
  }

  public List<Rewind> rewinds() {
    return rewinds;
  }

  /** What a later check could no longer find out, and so has to be journalled. */
  public List<RepairEvent> evidence() {
    return evidence;
  }

  /** Partitions with commits whose leader's log could not be read. */
  public Set<TopicPartition> unread() {
    return unread;
  }

  /**
   * A running consumer's position is ahead of its commit, and without epochs it never goes back.
   */
  private void noteRunning(Group group, GroupCommit commit, PartitionHealth partition) {
    if (group.active() && commit.epoch().isEmpty()) {
      history.elections(partition).stream()
          .filter(
              one ->
                  !one.examined(group.name())
                      && one.divergence().branches().stream().anyMatch(Divergence.Branch::current))
          .mapToLong(one -> one.divergence().lowest())
          .min()
          .ifPresent(
              from ->
                  evidence.add(
                      new RepairEvent.Reported(
                          Rewind.planned(
                                  group.name(), partition.id(), commit.offset(), commit.offset())
                              .overtaken(
                                  "through the election without leader epochs, and may skip offsets from %d"
                                      .formatted(from)))));
    }
  }

  /** Gives whether the commit is doubted, or was before. */
  private boolean audit(
      Group group, GroupCommit commit, PartitionHealth partition, LeaderLog log, boolean current) {
    Optional<CommitSeen> earlier = history.seen(group.name(), partition.id());
    Optional<CommitSeen> same = earlier.filter(seen -> seen.offset() == commit.offset());
    Case judged = new Case(group, commit, partition, log, same);
    Optional<Rewind> rewind =
        judged
            .verdict()
            .filter(
                one ->
                    one.to() < commit.offset() || (group.share() && !judged.divergences.isEmpty()))
            .filter(
                one ->
                    one.certain() || !history.kept(group.name(), partition.id(), commit.offset()));
    if (rewind.isPresent()) {
      rewinds.add(rewind.get());
      boolean predates =
          (judged.predates && !judged.divergences.isEmpty()) || rewind.get().certain();
      boolean epochless = commit.epoch().isEmpty() || rewind.get().staleEpoch();
      if (same.isEmpty()
          || (predates && !same.get().predates())
          || epochless != same.get().epochless()) {
        evidence.add(
            new CommitSeen(
                group.name(),
                partition.id(),
                commit.offset(),
                rewind.get().to(),
                judged.firstEpoch(),
                predates,
                epochless));
      }
    } else if (earlier.isPresent() && current) {
      CommitSeen seen = earlier.get();
      evidence.add(new RepairEvent.CommitClosed(group.name(), partition.id(), Optional.empty()));
      RepairResult planned =
          Rewind.planned(group.name(), partition.id(), seen.offset(), seen.rewindTo());
      if (commit.offset() <= seen.rewindTo()) {
        evidence.add(
            new RepairEvent.Reported(
                planned.as(
                    RepairResult.Status.NOT_NEEDED, "the group is at offset " + commit.offset())));
      } else if (same.isEmpty()
          && (seen.epochless() || commit.epoch().isEmpty())
          && (history.diverged(partition) || history.elections(partition).isEmpty())) {
        evidence.add(
            new RepairEvent.Reported(
                planned.overtaken(
                    "to offset %d before it was rewound, and may have skipped offsets %d-%d"
                        .formatted(
                            commit.offset(),
                            seen.rewindTo(),
                            Math.min(seen.offset(), commit.offset()) - 1))));
      }
    }
    return rewind.isPresent() || earlier.isPresent();
  }

  /** One commit, with the elections that it may be older than. */
  private final class Case {
    private final Group group;
    private final GroupCommit commit;
    private final PartitionHealth partition;
    private final LeaderLog log;
    private final Optional<CommitSeen> seen;
    private final boolean beyondEnd;

    private final boolean predates;
    private final List<Divergence> divergences;
    private boolean staleEpoch;

    Case(
        Group group,
        GroupCommit commit,
        PartitionHealth partition,
        LeaderLog log,
        Optional<CommitSeen> seen) {
      this.group = group;
      this.commit = commit;
      this.partition = partition;
      this.log = log;
      this.seen = seen;
      beyondEnd = commit.offset() > log.endOffset();
      List<Election> all = history.elections(partition);
      int since = seen.map(CommitSeen::epoch).orElse(Integer.MAX_VALUE);
      List<Election> open =
          all.stream()
              .filter(one -> !one.examined(group.name()) || one.divergence().epoch() >= since)
              .toList();
      if (open.isEmpty() && beyondEnd) {
        open =
            all.stream()
                .skip(Math.max(0, all.size() - 1))
                .filter(last -> health.cluster().takenAt().isBefore(last.at().plus(LATE)))
                .toList();
      }

      predates =
          beyondEnd
              || seen.map(CommitSeen::predates)
                  .orElse(
                      !group.active()
                          && !open.isEmpty()
                          && health.cluster().takenAt().isBefore(open.get(0).at().plus(EARLY)));
      divergences = confirmed(open);
    }

    private List<Divergence> confirmed(List<Election> elections) {
      return elections.stream()
          .map(Election::divergence)
          .map(one -> log.endOf(one.epoch()).map(end -> one.endingAt(end.endOffset())).orElse(one))
          .toList();
    }

    int firstEpoch() {
      return divergences.isEmpty()
          ? seen.map(CommitSeen::epoch).orElse(partition.leaderEpoch() - 1)
          : divergences.get(0).epoch();
    }

    Optional<Rewind> verdict() {
      Optional<EpochEnd> end =
          commit.epoch().isPresent() ? log.endOf(commit.epoch().getAsInt()) : Optional.empty();
      return end.isPresent() ? byEpoch(commit.epoch().getAsInt(), end.get()) : byOffset();
    }

    private Optional<Rewind> byEpoch(int epoch, EpochEnd end) {
      List<Divergence> later =
          confirmed(history.elections(partition)).stream()
              .filter(one -> one.epoch() >= epoch || one.epoch() == Divergence.NO_EPOCH)
              .toList();
      // If the leader lacks the epoch, its answer is only an upper bound.
      long to =
          end.epoch() == epoch
              ? end.endOffset()
              : Math.min(end.endOffset(), target(later).orElse(Long.MAX_VALUE));
      if (to >= commit.offset()) {
        return Optional.empty();
      }
      List<Divergence> fitting =
          later.stream().filter(one -> !one.branches().isEmpty() && one.lowest() <= to).toList();
      if (later.isEmpty()) {
        return unexplained(to, /* lacksEpoch= */ end.epoch() != epoch);
      }
      if (fitting.isEmpty() && end.epoch() == epoch) {
        // The epoch ended before any history diverged. Some clients keep committing an old one.
        staleEpoch = true;
        return byOffset();
      }
      if (beyondEnd
          || fitting.stream().anyMatch(divergences::contains)
          || (divergences.isEmpty() && predates)) {
        return rewind(to, /* certain= */ true, /* estimated= */ false);
      }
      // A client that tracks epochs goes back by itself while it runs.
      return group.active()
          ? Optional.empty()
          : rewind(to, /* certain= */ false, /* estimated= */ false);
    }

    /**
     * For a commit whose epoch ends at this offset, and that no journalled election is later than.
     */
    private Optional<Rewind> unexplained(long epochEnd, boolean lacksEpoch) {
      if (seen.isPresent() || beyondEnd) {
        return estimate(OptionalLong.of(epochEnd), lacksEpoch);
      }
      if (!group.active() && Math.max(epochEnd, log.startOffset()) < commit.offset()) {
        oldEpochs.add(
            Rewind.of(
                Rewind.Cause.OLD_EPOCH,
                group,
                partition.id(),
                Math.max(epochEnd, log.startOffset()),
                log));
      }
      return Optional.empty();
    }

    /**
     * For a commit that is or was beyond the log end without a known divergence. Only the leader's
     * epochs can show a truncation then.
     */
    private Optional<Rewind> estimate(OptionalLong epochEnd, boolean lacksEpoch) {
      if (seen.isPresent()) {
        return rewind(seen.get().rewindTo(), seen.get().predates(), /* estimated= */ true);
      }
      Optional<Long> leaderStart = log.endOf(partition.leaderEpoch() - 1).map(EpochEnd::endOffset);
      // Clients that add 1 to their position twice commit one past the end.
      if (leaderStart.isEmpty() || commit.offset() == log.endOffset() + 1) {
        return rewind(log.endOffset(), /* certain= */ false, /* estimated= */ true);
      }
      long to = epochEnd.orElse(leaderStart.get());
      // Every restart begins a leader epoch, so a commit without one needs a missing replica too.
      boolean takenOver = to == log.endOffset() && !partition.down().isEmpty();
      return rewind(
          to,
          lacksEpoch || (to == leaderStart.get() && (epochEnd.isPresent() || takenOver)),
          /* estimated= */ true);
    }

    private Optional<Rewind> byOffset() {
      OptionalLong to = target(divergences);
      if (to.isPresent()) {
        return rewind(
            to.getAsLong(),
            beyondEnd
                || (predates
                    && divergences.stream().anyMatch(one -> one.invalidates(commit.offset()))),
            /* estimated= */ false);
      }
      boolean differsLater =
          divergences.stream()
              .flatMap(one -> one.branches().stream())
              .anyMatch(branch -> branch.to().orElse(Long.MAX_VALUE) > commit.offset());
      if (group.share() && !beyondEnd && differsLater) {
        // A share group's start offset trails its acknowledgements, which a reset to the same
        // offset clears.
        return rewind(commit.offset(), /* certain= */ false, /* estimated= */ false);
      }
      return beyondEnd || (seen.isPresent() && divergences.isEmpty())
          ? estimate(OptionalLong.empty(), /* lacksEpoch= */ false)
          : Optional.empty();
    }

    private OptionalLong target(List<Divergence> among) {
      return among.stream().flatMapToLong(one -> one.rewindTo(commit.offset()).stream()).min();
    }

    private Optional<Rewind> rewind(long to, boolean certain, boolean estimated) {
      return Optional.of(
          new Rewind(
              group.name(),
              group.active(),
              group.share(),
              partition.id(),
              commit,
              Math.max(log.startOffset(), Math.min(to, log.endOffset())),
              log.endOffset(),
              Rewind.Cause.DIVERGED,
              certain,
              estimated,
              staleEpoch));
    }
  }
}
