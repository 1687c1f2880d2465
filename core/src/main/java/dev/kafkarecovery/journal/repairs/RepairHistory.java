package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent.CommitSeen;
import dev.kafkarecovery.journal.repairs.RepairEvent.Moving;
import dev.kafkarecovery.journal.repairs.RepairEvent.Setting;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.salvage.RecordSpan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** The state that the repair events of a cluster add up to. */
public final class RepairHistory {
  /** For so long an election is evidence about commits, unless its journal is named. */
  public static final Duration EVIDENCE = Duration.ofDays(14);

  /** A result, with when and by whom it was journalled. */
  public record Entry(Instant at, String by, RepairResult result) {}

  /** What a check found, and since when. */
  public record LastCheck(Instant at, List<FindingSummary> findings) {}

  /** Who made an election. */
  public enum Origin {
    JOURNALLED,
    /** Kafka, when a replica came back with less than it once had. */
    RETURNED,
    FOREIGN,
    /** Somebody else, and its divergence is the lowest that is possible. */
    NOT_LOCATED,
    /** A replica has records that the leader lacks, as it may after a clean election too. */
    UNPROVEN
  }

  /**
   * A divergence, and the groups that were compared with it.
   *
   * @param at when it was journalled, which for an election by others may be much later
   * @param foundLater the divergent offsets that only a later save has shown. Each has its own
   *     {@code examined}, since earlier checks did not compare the commits with it
   */
  public record Election(
      Divergence divergence,
      Instant at,
      List<RepairEvent.Examined> examined,
      Origin origin,
      List<Election> foundLater) {
    public Election(
        Divergence divergence, Instant at, List<RepairEvent.Examined> examined, Origin origin) {
      this(divergence, at, examined, origin, new ArrayList<>(0));
    }

    public boolean examined(String group) {
      for (RepairEvent.Examined check : examined) {
        if (check.all() != check.groups().contains(group)) {
          return true;
        }
      }
      return false;
    }

    /** Whether it holds for groups that did not exist then. */
    public boolean fullyExamined() {
      return examined.stream().anyMatch(RepairEvent.Examined::all);
    }
  }

  record CommitKey(String group, TopicPartition id) {}

  private final Map<TopicPartition, List<Election>> elections = new HashMap<>();

  private final ExternalElectionLedger external = new ExternalElectionLedger();
  private final ReassignmentLedger reassignments = new ReassignmentLedger();
  private final Map<CommitKey, CommitSeen> commits = new LinkedHashMap<>();
  private final Map<CommitKey, GroupCommit> kept = new HashMap<>();
  private final RewoundCommits rewound = new RewoundCommits();
  private final Set<String> abandoned = new HashSet<>();
  private final Set<String> accepted = new HashSet<>();
  private final Map<SettingKey, Setting> settings = new LinkedHashMap<>();
  private final Map<List<Object>, Entry> results = new LinkedHashMap<>();
  private final Set<TopicPartition> withAborts = new HashSet<>();
  private final Map<TopicPartition, Set<String>> storedGroups = new HashMap<>();

  private final List<LastCheck> checks = new ArrayList<>();

  private AffectedGroups affected = new AffectedGroups();

  public void take(RepairEvent event, Instant at, String by) {
    affected.take(event);
    reassignments.take(event);
    if (event instanceof RepairEvent.Diverged diverged) {
      add(diverged, at);
    } else if (event instanceof RepairEvent.ExternalElectionsFound found) {
      for (ExternalElection election : found.elections()) {
        if (external.of(found.id()).stream()
            .noneMatch(known -> known.sameAs(election) && known.leaderEnd().isPresent())) {
          election.divergence().ifPresent(rewound::diverged);
        }
      }
      external.replace(found);
    } else if (event instanceof CommitSeen seen) {
      // The first sighting of a commit knows of the earliest election that concerns it.
      commits.merge(
          new CommitKey(seen.group(), seen.id()),
          seen,
          (old, next) ->
              old.offset() == next.offset() && old.epoch() < next.epoch()
                  ? new CommitSeen(
                      old.group(),
                      old.id(),
                      old.offset(),
                      old.rewindTo(),
                      old.epoch(),
                      old.predates() || next.predates(),
                      next.epochless())
                  : next);
      kept.remove(new CommitKey(seen.group(), seen.id()));
    } else if (event instanceof RepairEvent.CommitClosed closed) {
      CommitKey key = new CommitKey(closed.group(), closed.id());
      rewound.closed(closed, Optional.ofNullable(commits.remove(key)));
      closed.kept().ifPresent(commit -> kept.put(key, commit));
    } else if (event instanceof RepairEvent.Examined examined) {
      examined
          .partitions()
          .forEach(id -> withFoundLater(id).forEach(election -> election.examined().add(examined)));
    } else if (event instanceof RepairEvent.GroupsStored stored) {
      storedGroups.putIfAbsent(stored.coordinator(), stored.groups());
    } else if (event instanceof RepairEvent.Accepted acceptance) {
      accepted.add(acceptance.group());
    } else if (event instanceof Setting setting) {
      settings.put(setting.key(), setting);
    } else if (event instanceof RepairEvent.SettingClosed closed) {
      settings.remove(closed.key());
    } else if (event instanceof Moving moving) {
      report(
          ReplicaMove.planned(moving.id(), moving.from(), moving.to())
              .as(RepairResult.Status.UNVERIFIED, ""),
          at,
          by);
    } else if (event instanceof RepairEvent.Reported reported) {
      report(reported.result(), at, by);
    } else if (event instanceof RepairEvent.Checked checked) {
      checks.add(new LastCheck(at, checked.findings()));
    }
  }

  private void add(RepairEvent.Diverged diverged, Instant at) {
    Divergence next = diverged.divergence();
    boolean returned = diverged.returned().isPresent();
    List<Election> known = elections.computeIfAbsent(next.id(), any -> new ArrayList<>(1));
    storedGroups.remove(next.id());
    rewound.diverged(next);
    // An election is always the latest, so higher epochs are of an earlier topic or quorum.
    int lastReplaced = returned ? next.epoch() : Integer.MAX_VALUE;
    known.removeIf(old ->
        old.divergence().epoch() >= next.epoch() && old.divergence().epoch() <= lastReplaced);
    known.add(
        new Election(next, at, new ArrayList<>(), returned ? Origin.RETURNED : Origin.JOURNALLED));
    known.sort(Comparator.comparingInt(election -> election.divergence().epoch()));
  }

  private void report(RepairResult result, Instant at, String by) {
    // A change that was sent and is now found in place was done by the run that sent it.
    results.merge(
        result.what().identity(),
        new Entry(at, by, result),
        (old, next) ->
            result.status() == RepairResult.Status.NOT_NEEDED && old.result().sent()
                ? new Entry(old.at(), old.by(), result.done())
                : next);
    reassignments.take(result);
    if (result.sent()) {
      result.abortsIn().ifPresent(withAborts::add);
    }
    if (result.what() instanceof RepairChange.Abandon abandon) {
      abandoned.add(abandon.transactionalId());
    }
  }

  /**
   * A disk that was read after the election can show that the histories part earlier, or that they
   * part at all.
   *
   * @param uncomparedOutage the outage whose election did not know the history of these records.
   *     Otherwise a save that ends within the leader's log may be of a hole
   */
  public void salvaged(RecordSpan saved, int lastEpoch, OptionalInt uncomparedOutage) {
    List<Election> known = journalled(saved.partition());
    long from = saved.fromOffset();
    long to = saved.toOffset();
    for (int i = 0; i < known.size(); i++) {
      Election election = known.get(i);
      Divergence divergence = election.divergence();
      boolean last = i == known.size() - 1;
      boolean otherHistory =
          uncomparedOutage.isPresent()
              && PartitionState.sameOutage(uncomparedOutage.getAsInt(), divergence.epoch());
      boolean partsEarlier =
          from < divergence.lowest()
              && (otherHistory || (last && to > divergence.leaderEnd()))
              && divergence.branches().stream().anyMatch(branch -> branch.to().isEmpty());
      boolean unexpectedTail =
          last
              && divergence.branches().isEmpty()
              && from == divergence.leaderEnd()
              && lastEpoch >= 0
              && lastEpoch <= divergence.epoch();
      if (partsEarlier && otherHistory) {
        Divergence.Branch tail =
            new Divergence.Branch(
                from, OptionalLong.of(Math.min(to, divergence.lowest())), /* current= */ false);
        election
            .foundLater()
            .add(
                new Election(
                    new Divergence(
                        divergence.id(),
                        divergence.topicId(),
                        divergence.epoch(),
                        divergence.leaderEnd(),
                        List.of(tail)),
                    election.at(),
                    new ArrayList<>(),
                    Origin.UNPROVEN));
      }
      if (partsEarlier || unexpectedTail) {
        known.set(
            i,
            new Election(
                divergence.with(
                    new Divergence.Branch(
                        from, OptionalLong.of(to), /* current= */ unexpectedTail)),
                election.at(),
                election.examined(),
                election.origin(),
                election.foundLater()));
      }
    }
  }

  /** Forgets what belongs to the last report. Evidence and what is left to undo stay. */
  public void newIncident() {
    results.clear();
    withAborts.clear();
    accepted.clear();
    reassignments.newIncident();
    checks.clear();
    affected = new AffectedGroups();
  }

  /** The events from which a later incident learns what is left to do, or was decided for good. */
  public List<RepairEvent> unfinished() {
    List<RepairEvent> events = new ArrayList<>(commits.values());
    kept.forEach((key, commit) ->
        events.add(new RepairEvent.CommitClosed(key.group(), key.id(), Optional.of(commit))));
    for (String id : abandoned) {
      events.add(
          new RepairEvent.Reported(RepairResult.planned(new RepairChange.Abandon(id)).done()));
    }
    events.addAll(settings.values());
    events.addAll(reassignments.unfinished());
    return events;
  }

  /**
   * The groups that a partition of __consumer_offsets stored when it first served after its
   * election.
   */
  public Optional<Set<String>> storedGroups(TopicPartition coordinator) {
    return Optional.ofNullable(storedGroups.get(coordinator));
  }

  /** Forgets the elections until this time. The commits that they put in doubt stay. */
  public void forgetElections(Instant until) {
    elections.values().forEach(all -> all.removeIf(election -> !election.at().isAfter(until)));
    elections.values().removeIf(List::isEmpty);
    external.forget(until);
  }

  /** Those of the journalled runs, oldest first. */
  public List<Election> journalled(TopicPartition id) {
    return elections.getOrDefault(id, List.of());
  }

  public ExternalElectionLedger external() {
    return external;
  }

  public ReassignmentLedger reassignments() {
    return reassignments;
  }

  /** Whoever made them, oldest first. */
  public List<Election> elections(TopicPartition id) {
    return external.merged(id, journalled(id), /* unproven= */ false);
  }

  public List<Election> withUnproven(TopicPartition id) {
    return external.merged(id, journalled(id), /* unproven= */ true);
  }

  /** The elections of this partition, if its topic was not recreated since. */
  public List<Election> elections(PartitionHealth partition) {
    return ofTopic(partition, elections(partition.id()));
  }

  /** The same, and the changes of leader that may have been clean but left a divergence. */
  public List<Election> withUnproven(PartitionHealth partition) {
    return ofTopic(partition, withFoundLater(partition.id()));
  }

  private List<Election> withFoundLater(TopicPartition id) {
    List<Election> all = new ArrayList<>(withUnproven(id));
    journalled(id).forEach(election -> all.addAll(election.foundLater()));
    return all;
  }

  private static List<Election> ofTopic(PartitionHealth partition, List<Election> all) {
    List<Election> own = new ArrayList<>(1);
    for (Election election : all) {
      String topicId = election.divergence().topicId();
      if (topicId.isEmpty() || topicId.equals(partition.topicId())) {
        own.add(election);
      }
    }
    return own;
  }

  /** Whether an election may have removed records of this partition that clients had seen. */
  public boolean diverged(PartitionHealth partition) {
    for (Election election : elections(partition)) {
      if (!election.divergence().branches().isEmpty()) {
        return !partition.offline();
      }
    }
    return false;
  }

  /** The partitions in which an election has cut a log that was not read. */
  public Set<TopicPartition> withUnreadLogs() {
    Set<TopicPartition> ids = new HashSet<>(elections.keySet());
    external.proven().forEach(election -> ids.add(election.id()));
    ids.removeIf(id ->
        elections(id).stream()
            .flatMap(election -> election.divergence().branches().stream())
            .allMatch(branch -> branch.to().isPresent()));
    return ids;
  }

  public Optional<Instant> lastElection() {
    Stream<Instant> journalled =
        elections.values().stream().flatMap(List::stream).map(Election::at);
    Stream<Instant> others = external.proven().stream().flatMap(election -> election.at().stream());
    return Stream.concat(journalled, others).max(Comparator.naturalOrder());
  }

  public Optional<CommitSeen> seen(String group, TopicPartition id) {
    return Optional.ofNullable(commits.get(new CommitKey(group, id)));
  }

  public boolean kept(String group, TopicPartition id, long offset) {
    GroupCommit commit = kept.get(new CommitKey(group, id));
    return commit != null && commit.offset() == offset;
  }

  public boolean abandoned(String transactionalId) {
    return abandoned.contains(transactionalId);
  }

  public boolean accepted(String group) {
    return accepted.contains(group);
  }

  /** The temporary settings that were not seen to be restored. */
  public Map<SettingKey, Setting> settings() {
    return Collections.unmodifiableMap(settings);
  }

  /** Ends the recreations that no run saw complete, and whose followers are now in sync. */
  public List<RepairEvent> endedRecreations(ClusterHealth health) {
    List<RepairEvent> events = new ArrayList<>();
    for (Entry entry : results.values()) {
      if (entry.result().status() == RepairResult.Status.UNVERIFIED
          && entry.result().what() instanceof RepairChange.Recreate recreate) {
        Optional<PartitionHealth> now = health.partition(recreate.id());
        if (now.isPresent() && now.get().served() && now.get().isr().contains(recreate.broker())) {
          events.add(
              new RepairEvent.Reported(entry.result().as(RepairResult.Status.NOT_NEEDED, "")));
          if (reassignments.awaitsReadding(recreate.id())) {
            events.add(new RepairEvent.Readded(recreate.id()));
          }
        }
      }
    }
    return events;
  }

  /** Whether the last attempt at this change failed. */
  public boolean failed(RepairChange change) {
    Entry last = results.get(change.identity());
    return last != null && last.result().status() == RepairResult.Status.FAILED;
  }

  /** Whether this change was sent and not seen since. */
  public boolean unverified(RepairChange change) {
    Entry last = results.get(change.identity());
    return last != null && last.result().status() == RepairResult.Status.UNVERIFIED;
  }

  public List<Entry> results() {
    return List.copyOf(results.values());
  }

  /**
   * Returns what the journal has about a commit at this offset, also from before a rewind that may
   * be lost.
   */
  public Optional<CommitSeen> seenAt(String group, TopicPartition id, long offset) {
    return seen(group, id)
        .or(() -> rewound.mayBeBack(group, id))
        .filter(seen -> seen.offset() == offset);
  }

  /** Whether a repair of this incident has aborted a transaction in the partition. */
  public boolean abortedIn(TopicPartition id) {
    return withAborts.contains(id);
  }

  public Optional<LastCheck> lastCheck() {
    return checks.isEmpty() ? Optional.empty() : Optional.of(checks.get(checks.size() - 1));
  }

  /** The checks of this incident whose findings differed from the ones before, oldest first. */
  public List<LastCheck> checks() {
    return List.copyOf(checks);
  }

  public AffectedGroups affectedGroups() {
    return affected;
  }

  public boolean anyElection() {
    return anyJournalled() || external.any();
  }

  public boolean anyJournalled() {
    return !elections.isEmpty();
  }

  /** Whether an election has cut, or may have cut, the history that clients had used last. */
  public boolean rolledBack(PartitionHealth partition) {
    return !partition.offline()
        && elections(partition).stream()
            .flatMap(election -> election.divergence().branches().stream())
            .anyMatch(Divergence.Branch::current);
  }
}
