package dev.kafkarecovery.check.groups;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.CorruptBatch;
import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.brokers.UnavailableCoordinator;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ConsumerGroups.Group;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.operation.RecoveryContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the groups that would skip records, cannot read on, or have lost commits. */
public final class GroupCheck implements Check {
  public static final FindingKind<Rewind> WILL_SKIP =
      new FindingKind<>("GROUPS_WILL_SKIP", Severity.BLOCKING, Stage.REWINDS, Rewind::group);
  public static final FindingKind<Rewind> UNCERTAIN =
      new FindingKind<>("GROUPS_UNCERTAIN", Severity.UNKNOWN, Stage.REWINDS, Rewind::group);
  public static final FindingKind<UncheckedGroup> UNCHECKED =
      new FindingKind<>("GROUPS_UNCHECKED", Severity.UNKNOWN, Stage.REWINDS, UncheckedGroup::name);
  public static final FindingKind<CorruptCommit> AT_CORRUPT_BATCH =
      new FindingKind<>(
          "GROUPS_AT_CORRUPT_BATCH",
          Severity.BLOCKING,
          Stage.READS,
          commit -> commit.skip().group());
  public static final FindingKind<LostCommits> ROLLED_BACK =
      new FindingKind<>("GROUPS_SET_BACK", Severity.NOTICE, Stage.NOTICES, LostCommits::group);
  public static final FindingKind<RepairResult> MOVED_ON =
      new FindingKind<>("GROUPS_MOVED_ON", Severity.NOTICE, Stage.NOTICES, RepairResult::subject);
  public static final FindingKind<Rewind> BEFORE_LOG_START =
      new FindingKind<>("GROUPS_BEFORE_LOG_START", Severity.NOTICE, Stage.NOTICES, Rewind::group);
  public static final FindingKind<Rewind> OLD_EPOCH =
      new FindingKind<>("GROUPS_OLD_EPOCH", Severity.NOTICE, Stage.NOTICES, Rewind::group);

  /** Found by the check of applications, which knows whose state depends on it. */
  public static final FindingKind<Rewind> WILL_REPEAT =
      new FindingKind<>("GROUPS_WILL_REPEAT", Severity.NOTICE, Stage.NOTICES, Rewind::group);

  /** A group whose positions cannot be compared with the logs. */
  public record UncheckedGroup(String name, String type) {}

  /** A commit at a corrupt batch, with the change that would skip it. */
  public record CorruptCommit(Rewind skip, CorruptBatch batch) {}

  private final RecoveryContext context;
  private final CommitPositions positions;

  public GroupCheck(RecoveryContext context, FaultSearch search) {
    this.context = context;
    positions = new CommitPositions(context, search);
  }

  /** The certain and the uncertain rewinds. */
  public static List<Rewind> rewinds(Findings findings) {
    List<Rewind> rewinds = new ArrayList<>(findings.evidence(WILL_SKIP));
    rewinds.addAll(findings.evidence(UNCERTAIN));
    return rewinds;
  }

  /** The names of the groups with {@link #rewinds}. */
  public static List<String> toRewind(Findings findings) {
    return rewinds(findings).stream().map(Rewind::group).distinct().toList();
  }

  /** Returns those of these groups that need no rewind now, and for which none came too late. */
  public static List<String> settled(List<String> groups, Findings findings) {
    if (!allRead(findings)) {
      return List.of();
    }
    Set<String> settled = new TreeSet<>(groups);
    toRewind(findings).forEach(settled::remove);
    for (RepairResult late : findings.evidence(MOVED_ON)) {
      if (late.what() instanceof RepairChange.Reset reset) {
        settled.remove(reset.group());
      }
    }
    return List.copyOf(settled);
  }

  /** The partitions of {@code __consumer_offsets} whose groups may be missing from a check. */
  public static List<TopicPartition> unreadCommits(
      ClusterHealth health, List<UnavailableCoordinator> unavailable) {
    Set<TopicPartition> silent = new HashSet<>();
    unavailable.forEach(coordinator -> silent.add(coordinator.partition().id()));
    return health.topic(ClusterHealth.OFFSETS).stream()
        .filter(partition -> partition.mayHideRecords() || silent.contains(partition.id()))
        .map(PartitionHealth::id)
        .toList();
  }

  public static List<TopicPartition> unreadCommits(Findings findings) {
    return unreadCommits(findings.health(), findings.evidence(BrokerCheck.COORDINATOR_UNAVAILABLE));
  }

  /** Whether the check has read all that could show a group in need of a rewind. */
  public static boolean allRead(Findings findings) {
    return !findings.has(UnreadSource.UNKNOWN) && unreadCommits(findings).isEmpty();
  }

  /** The changes that this cause calls for. */
  public static List<Rewind> changes(Findings findings, Rewind.Cause cause) {
    return switch (cause) {
      case DIVERGED -> rewinds(findings);
      case OLD_EPOCH -> findings.evidence(OLD_EPOCH);
      case RESTORED -> findings.evidence(WILL_REPEAT);
      case BEFORE_LOG_START -> findings.evidence(BEFORE_LOG_START);
      case CORRUPT -> skips(findings.evidence(AT_CORRUPT_BATCH));
    };
  }

  private static List<Rewind> skips(List<CorruptCommit> commits) {
    return commits.stream().map(CorruptCommit::skip).toList();
  }

  @Override
  public void run(CheckInput evidence, FindingList found) throws InterruptedException {
    ClusterHealth health = evidence.health();
    ConsumerGroups groups = evidence.groups();
    Map<TopicPartition, LeaderLog> logs =
        context
            .cluster()
            .repairs()
            .logs(
                health,
                CommitAudit.lookups(health, groups, evidence.history()),
                context.settings().checkTimeout());
    CommitAudit audit = CommitAudit.of(health, groups, logs, evidence.incident());
    LostCommitSearch search = new LostCommitSearch(evidence);
    groups.unknown().forEach(found::unknown);
    found.unknown("Committed offsets could not be compared with the logs of", audit.unread());
    found.journal(audit.evidence());
    found.journal(search.storedGroups());

    List<Rewind> certain = audit.rewinds().stream().filter(Rewind::certain).toList();
    List<Rewind> uncertain = audit.rewinds().stream().filter(rewind -> !rewind.certain()).toList();
    FindingAction certainStep =
        certain.stream().anyMatch(Rewind::active)
            ? FindingAction.STOP_AND_REWIND
            : FindingAction.REWIND;
    found.add(
        WILL_SKIP, certain, all -> rewind(certainStep, UncertainCommitPolicy.SKIP, all, health));
    found.add(
        UNCERTAIN,
        uncertain,
        all -> rewind(FindingAction.REWIND_OR_KEEP, UncertainCommitPolicy.REWIND, all, health));
    addUnchecked(evidence, search, found);

    CommitPositions.Unreadable unreadable = positions.check(health, groups, logs);
    unreadable.limit().ifPresent(found::limit);
    found.add(AT_CORRUPT_BATCH, unreadable.corrupt(), GroupCheck::passCorruptBatches);
    List<LostCommits> lost = search.lostCommits();
    found.journal(search.newReaders(lost));
    found.add(ROLLED_BACK, lost, FindingAction.TELL_OWNERS);
    found.add(MOVED_ON, movedOn(evidence, audit), FindingAction.TELL_OWNERS);
    found.add(
        BEFORE_LOG_START,
        unreadable.beforeLogStart(),
        all -> reset(FindingAction.RESET_TO_LOG_START, all));
    found.add(OLD_EPOCH, audit.oldEpochs(), all -> reset(FindingAction.RESET_TO_EPOCH_END, all));
  }

  private static FindingStep rewind(
      FindingAction step,
      UncertainCommitPolicy choice,
      List<Rewind> rewinds,
      ClusterHealth health) {
    boolean commitsRefused =
        rewinds.stream().allMatch(rewind -> rewind.unwritable(health).isPresent());
    return FindingStep.repair(step, new OffsetsRepair.RewindRequest(Set.of(), choice))
        .after(Stage.INTERNAL_TOPICS, commitsRefused);
  }

  /** A skip covers all commits of a group, so it waits until none of them has an intact copy. */
  private static FindingStep passCorruptBatches(List<CorruptCommit> commits) {
    boolean anyIntact =
        commits.stream().anyMatch(commit -> !commit.batch().intactCopies().isEmpty());
    return anyIntact
        ? FindingStep.manual(FindingAction.MOVE_LEADERSHIP)
        : reset(FindingAction.SKIP_CORRUPT_BATCH, skips(commits));
  }

  private static FindingStep reset(FindingAction step, List<Rewind> resets) {
    Set<String> groups = new TreeSet<>();
    resets.forEach(rewind -> groups.add(rewind.group()));
    return FindingStep.repair(step, new OffsetsRepair.ResetRequest(resets.get(0).cause(), groups));
  }

  /** They are a finding only after an election. */
  private static void addUnchecked(
      CheckInput evidence, LostCommitSearch search, FindingList found) {
    Map<String, String> types = new TreeMap<>(evidence.groups().unchecked());
    for (Group group : evidence.groups().groups()) {
      // A share group whose state an election has removed cannot fetch there.
      if (search.mayHaveLostShareState(group, group.unset())) {
        types.put(group.name(), ConsumerGroups.SHARE);
      }
    }
    types.keySet().removeIf(evidence.history()::accepted);
    if (evidence.history().anyElection()) {
      List<UncheckedGroup> groups = new ArrayList<>();
      types.forEach((name, type) -> groups.add(new UncheckedGroup(name, type)));
      RepairRequest accept =
          new OffsetsRepair.RewindRequest(types.keySet(), UncertainCommitPolicy.KEEP);
      found.add(UNCHECKED, groups, all -> FindingStep.repair(FindingAction.ACCEPT, accept));
    } else if (!types.isEmpty()) {
      found.limit(
          "Not checked: the positions of %d groups whose type or offsets cannot be read."
              .formatted(types.size()));
    }
  }

  /** The rewinds that came too late, in this check or lately. */
  private static List<RepairResult> movedOn(CheckInput evidence, CommitAudit audit) {
    Instant since = evidence.health().cluster().takenAt().minus(RepairHistory.EVIDENCE);
    List<RepairResult> results = new ArrayList<>();
    for (RepairHistory.Entry entry : evidence.history().results()) {
      if (entry.at().isAfter(since)) {
        results.add(entry.result());
      }
    }
    for (RepairEvent event : audit.evidence()) {
      if (event instanceof RepairEvent.Reported reported) {
        results.add(reported.result());
      }
    }
    return results.stream().filter(RepairResult::movedOn).toList();
  }
}
