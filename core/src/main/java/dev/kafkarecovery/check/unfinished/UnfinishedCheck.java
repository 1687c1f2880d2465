package dev.kafkarecovery.check.unfinished;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.applications.ApplicationCheck;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.replicas.ReplicaCheck.Affected;
import dev.kafkarecovery.check.replicas.SettingsRepair;
import dev.kafkarecovery.check.replicas.TemporarySettings;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.UnsavedFolder;
import dev.kafkarecovery.journal.repairs.RepairEvent.Setting;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.Unrestored;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the records and settings that a recovery has left behind. It runs after the other checks.
 */
public record UnfinishedCheck(RecoveryContext context) implements Check {
  public static final FindingKind<LogTail> UNSAVED_RECORDS =
      new FindingKind<>(
          "UNSAVED_RECORDS", Severity.PENDING, Stage.UNSAVED_RECORDS, LogTail::subject);
  public static final FindingKind<UnsavedFolder> UNSAVED_FOLDERS =
      new FindingKind<>(
          "UNSAVED_FOLDERS", Severity.PENDING, Stage.UNSAVED_RECORDS, folder -> folder.subject());
  public static final FindingKind<Unrestored> NOT_RESTORED =
      new FindingKind<>(
          "NOT_RESTORED",
          Severity.PENDING,
          Stage.RESTORE,
          Unrestored::directory,
          Optional.of(Unrestored::records));

  /** What of a finding the operator can dismiss. */
  public static Optional<Unfinished> dismissible(FindingKind<?> kind, Findings findings) {
    if (kind.equals(NOT_RESTORED)) {
      return Optional.of(Unfinished.RECORDS);
    }
    if (kind.equals(ReplacedKeysCheck.KEYS_REPLACED)) {
      return Optional.of(Unfinished.KEYS);
    }
    if (kind.equals(UNSAVED_RECORDS)) {
      return Optional.of(Unfinished.UNSAVED);
    }
    if (kind.equals(UNSAVED_FOLDERS)) {
      return Optional.of(Unfinished.FOLDERS);
    }
    if (kind.equals(TemporarySettings.IN_FORCE)) {
      return Optional.of(Unfinished.SETTINGS);
    }
    if (ApplicationCheck.MARKED_AS_DONE.contains(kind)) {
      return Optional.of(Unfinished.APPLICATIONS);
    }
    boolean damagedJournal =
        kind.equals(UnreadSource.UNKNOWN)
            && !findings.unread(UnreadSource.Source.JOURNAL).isEmpty();
    return damagedJournal ? Optional.of(Unfinished.JOURNALS) : Optional.empty();
  }

  @Override
  public void run(CheckInput evidence, FindingList found) throws InterruptedException {
    ClusterHealth health = evidence.health();
    found.add(UNSAVED_RECORDS, evidence.offline().unsaved().open(), all -> save(all, health));

    found.add(
        UNSAVED_FOLDERS,
        evidence.incident().unsaved().folders(),
        all ->
            FindingStep.repair(
                FindingAction.COPY_FOLDERS,
                new DismissRepair.Request(Unfinished.FOLDERS, Set.of())));
    List<Unrestored> unrestored = evidence.incident().unrestored();
    found.add(NOT_RESTORED, unrestored, all -> restoreRecords(all, evidence, found));

    List<Setting> settings = TemporarySettings.inForce(context, health, evidence.history());
    found.journal(TemporarySettings.restoredUnseen(health, evidence.history(), settings));
    found.add(TemporarySettings.IN_FORCE, settings, all -> restoreSettings(all, health, found));
  }

  private static FindingStep save(List<LogTail> tails, ClusterHealth health) {
    boolean allStarted =
        tails.stream().allMatch(tail -> health.hasLoaded(tail.broker(), tail.id()));
    boolean allLed = tails.stream().map(LogTail::id).allMatch(health::hasWorkingLeader);
    return allStarted && allLed
        ? FindingStep.repair(
            FindingAction.ACCEPT_LOSS, new DismissRepair.Request(Unfinished.UNSAVED, Set.of()))
        : FindingStep.manual(FindingAction.COLLECT);
  }

  private static FindingStep restoreRecords(
      List<Unrestored> unrestored, CheckInput evidence, FindingList found) {
    Set<TopicPartition> ids = new HashSet<>();
    unrestored.forEach(saved -> ids.addAll(saved.partitions()));
    return restoreStep(FindingAction.RESTORE_RECORDS, ids, evidence, found);
  }

  /** A restore to these partitions, after the repairs that it depends on. */
  static FindingStep restoreStep(
      FindingAction action, Set<TopicPartition> ids, CheckInput evidence, FindingList found) {
    boolean offline =
        found.evidence(ReplicaCheck.OFFLINE).stream()
            .anyMatch(partition -> ids.contains(partition.id()));
    boolean groupsWouldSkip =
        Stream.concat(
                found.evidence(GroupCheck.WILL_SKIP).stream(),
                found.evidence(GroupCheck.UNCERTAIN).stream())
            .anyMatch(rewind -> ids.contains(rewind.id()));
    boolean writesRefused =
        found.evidence(ReplicaCheck.BELOW_MIN_ISR).stream()
            .anyMatch(partition -> ids.contains(partition.id()));
    boolean consumersBlocked =
        evidence.transactions().stream()
            .anyMatch(transaction -> transaction.blocks() && ids.contains(transaction.open().id()));
    boolean groupsUnread =
        !GroupCheck.unreadCommits(
                evidence.health(), found.evidence(BrokerCheck.COORDINATOR_UNAVAILABLE))
            .isEmpty();
    return FindingStep.manual(action)
        .after(Stage.ELECTIONS, offline)
        .after(Stage.REWINDS, groupsWouldSkip)
        .after(Stage.WRITES, writesRefused)
        .after(Stage.TRANSACTIONS, consumersBlocked)
        .after(Stage.COORDINATORS, groupsUnread);
  }

  /** Only a move removes a throttle, and it restores the minimum ISR too. */
  private static FindingStep restoreSettings(
      List<Setting> settings, ClusterHealth health, FindingList found) {
    List<Setting> lowered = settings.stream().filter(setting -> setting.key().isMinIsr()).toList();
    boolean throttled = lowered.size() < settings.size();
    boolean replicasOffline = !found.evidence(ReplicaCheck.REPLICAS_OFFLINE).isEmpty();
    if (lowered.isEmpty() || (throttled && !replicasOffline)) {
      return FindingStep.repair(FindingAction.RESTORE_SETTINGS, MoveRequest.CONTINUE)
          .after(Stage.OFFLINE_REPLICAS, replicasOffline);
    }
    FindingStep restore =
        FindingStep.repair(FindingAction.RESTORE_SETTINGS, new SettingsRepair.Request(Set.of()));
    if (replicasOffline) {
      return restore.after(Stage.OFFLINE_REPLICAS, replicasOffline);
    }
    if (lowered.stream().allMatch(setting -> canNeverBeMet(setting, health))) {
      Set<String> topics = new TreeSet<>();
      lowered.forEach(setting -> topics.add(setting.key().name()));
      return FindingStep.repair(
          FindingAction.KEEP_SETTINGS, new DismissRepair.Request(Unfinished.SETTINGS, topics));
    }
    List<Affected> lagging = found.evidence(ReplicaCheck.REPLICAS_OUT_OF_SYNC);
    return restore.after(
        Stage.FOLLOWERS, lowered.stream().allMatch(setting -> isNotMetYet(setting, lagging)));
  }

  private static boolean canNeverBeMet(Setting lowered, ClusterHealth health) {
    int previous = lowered.minIsr().orElse(1);
    return health.topic(lowered.key().name()).stream()
        .anyMatch(partition -> partition.neverSatisfies(previous));
  }

  private static boolean isNotMetYet(Setting lowered, List<Affected> lagging) {
    int previous = lowered.minIsr().orElse(1);
    return lagging.stream()
        .filter(partition -> partition.id().topic().equals(lowered.key().name()))
        .anyMatch(partition -> !partition.partition().satisfies(previous));
  }
}
