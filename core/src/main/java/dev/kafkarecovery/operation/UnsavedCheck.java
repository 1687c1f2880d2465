package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.SavedRanges;
import dev.kafkarecovery.journal.UnsavedLedger;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.store.FileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds out which of the records that stopped brokers would remove are still unsaved. It journals
 * them if it may, so that they stay a finding when no disk is given.
 *
 * @param folder the salvage directory to suggest; empty for {@link SalvageTarget#next}
 */
public record UnsavedCheck(
    IncidentLog log, boolean journalled, Optional<Path> folder, Optional<RecoveryContext> context) {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /** Nothing records that a broker has served since an election, so an older one is left out. */
  private static final Duration RECENT = Duration.ofDays(3);

  public UnsavedCheck(RecoveryContext context, Path folder) {
    this(context.log(), context.readOnly().isEmpty(), Optional.of(folder), Optional.of(context));
  }

  public UnsavedCheck(RecoveryContext context) {
    this(
        context.log(), context.readOnly().isEmpty(), context.collectFolder(), Optional.of(context));
  }

  /**
   * Compares what the disks show with the journals and the salvage directories.
   *
   * @param recovery what the brokers' disks show now
   * @param restarts the verdicts on live brokers with failed log directories
   * @param notJournalled takes the failure, if the journal cannot be written
   */
  public UnsavedRecords run(
      IncidentHistory history,
      Map<Integer, BrokerRecovery> recovery,
      Map<Integer, StartVerdict> restarts,
      Consumer<FileException> notJournalled) {
    Map<Integer, List<LogTail>> removed = atRisk(recovery);
    restarts.forEach((broker, verdict) -> removed.putIfAbsent(broker, verdict.unsaved()));
    UnsavedRecords found = compare(history, removed, notJournalled);
    List<IncidentEvent> news = new ArrayList<>();
    for (BrokerRecovery node : recovery.values()) {
      boolean awaitsSave =
          found.unread().contains(node.broker())
              && !history.salvage().collectedSinceElection(node.broker());
      if (!journalled || !awaitsSave) {
        continue;
      }
      Optional<StartVerdict> verdict =
          node.start().verdict().map(ofDisk -> found.apply(node.broker(), ofDisk));
      if (verdict.filter(UnsavedCheck::leavesNothingToSave).isPresent()) {
        // No save will follow, and later runs could not tell its start from one without a verdict.
        news.add(new IncidentEvent.Collected(node.broker(), /* running= */ false, List.of()));
      }
    }
    journal(news, notJournalled);
    return found;
  }

  private void journal(List<IncidentEvent> news, Consumer<FileException> notJournalled) {
    if (!journalled || news.isEmpty()) {
      return;
    }
    try {
      log.record(news);
    } catch (FileException e) {
      notJournalled.accept(e);
    }
  }

  /** A verdict with offline partitions may be older than their election. */
  private static boolean leavesNothingToSave(StartVerdict verdict) {
    StartVerdict ofLogs =
        verdict.has(StartRisk.Kind.COMPARED_WHILE_RUNNING)
            ? verdict.without(StartRisk.Kind.RUNNING)
            : verdict;
    return ofLogs.startable() && verdict.offline().isEmpty();
  }

  /** What the start of each broker would remove, for those whose disks were compared. */
  public static Map<Integer, List<LogTail>> atRisk(Map<Integer, BrokerRecovery> recovery) {
    Map<Integer, List<LogTail>> removed = new TreeMap<>();
    for (BrokerRecovery broker : recovery.values()) {
      Optional<StartVerdict> outcome =
          broker.start().remedy().map(Remedy::after).or(broker.start()::verdict);
      outcome.ifPresent(verdict -> removed.put(broker.broker(), verdict.unsaved()));
    }
    return removed;
  }

  /** The same for what the start of each broker would remove. */
  public UnsavedRecords compare(
      IncidentHistory history,
      Map<Integer, List<LogTail>> removed,
      Consumer<FileException> notJournalled) {
    UnsavedLedger ledger = history.unsaved();
    Map<Integer, Set<TopicPartition>> unread = electedUnread(history);
    Map<Integer, UnsavedRecords.Doubt> doubted =
        new DoubtfulDisks(
                context.map(RecoveryContext::sources).orElse(ElectionSources.NONE), unread)
            .all();
    // The step for a flawed replica needs a salvage directory too.
    boolean maySave =
        !ledger.open().isEmpty()
            || !removed.values().stream().allMatch(List::isEmpty)
            || !history.observations().hints().flawed().all().isEmpty();
    if (!maySave) {
      return UnsavedRecords.NONE.withUnread(unread.keySet(), doubted);
    }
    Set<LogTail> tails = new LinkedHashSet<>(ledger.open());
    SavedRanges ranges = new SavedRanges(history);
    Set<LogTail> undecided = new HashSet<>(tails);
    removed.values().forEach(undecided::addAll);
    undecided.removeIf(tail -> ranges.hold(tail) || ledger.isDismissed(tail));
    undecided.removeIf(tail -> !history.observations().holesOfLeaders(tail.id()).isEmpty());
    Map<TopicPartition, PartitionState> led = withLeaders(undecided);
    tails.removeIf(tail ->
        led.containsKey(tail.id()) && keptUntil(tail, led.get(tail.id()), history) >= tail.to());
    // Another broker's log is at risk only if this one starts, so that is no finding.
    Set<LogTail> ofFollowers = new HashSet<>();
    removed.forEach((broker, seen) ->
        seen.forEach(tail -> (tail.broker() == broker ? tails : ofFollowers).add(tail)));

    List<LogTail> unsettled = new ArrayList<>();
    Set<LogTail> settled = new HashSet<>();
    Set<LogTail> dismissed = new HashSet<>();
    for (LogTail tail : Stream.concat(tails.stream(), ofFollowers.stream()).toList()) {
      PartitionState partition = tails.contains(tail) ? led.get(tail.id()) : null;
      if (ranges.hold(
          partition == null ? tail : tail.startingAt(keptUntil(tail, partition, history)))) {
        settled.add(tail.range());
      } else if (ledger.isDismissed(tail)) {
        settled.add(tail.range());
        dismissed.add(tail.range());
      } else {
        unsettled.add(tail);
      }
    }
    unsettled.forEach(tail -> settled.remove(tail.range()));
    Set<LogTail> open = LogTail.longest(unsettled.stream().filter(tails::contains).toList());
    List<LogTail> found = open.stream().filter(tail -> !ledger.open().contains(tail)).toList();
    List<LogTail> closed = ledger.open().stream().filter(tail -> !open.contains(tail)).toList();
    if (!found.isEmpty() || !closed.isEmpty()) {
      journal(List.of(new IncidentEvent.Unsaved(found, closed)), notJournalled);
    }
    if (!found.isEmpty() && !history.outages().isEmpty()) {
      // Or this run's own sum would count them as lost.
      history.addUnjournalled(log.now(), List.of(new IncidentEvent.Unsaved(found, List.of())));
    }
    Path directory = folder.orElseGet(() -> SalvageTarget.next(log, history, Optional.empty()));
    long bytes =
        LogTail.longest(unsettled).stream().mapToLong(tail -> tail.bytes().orElse(0)).sum();
    return new UnsavedRecords(
        List.copyOf(open),
        settled,
        dismissed,
        Optional.of(directory),
        unread.keySet(),
        doubted,
        Salvager.cannotTake(directory, bytes));
  }

  /** The ledger also knows what a leader had before retention deleted it. */
  private static long keptUntil(LogTail tail, PartitionState partition, IncidentHistory history) {
    return Math.max(
        tail.keptByLeaderUntil(partition),
        history.salvage().servedUntil(tail, partition.leaderEpoch()));
  }

  /** Reads those partitions of the tails that have a leader, which may have their records. */
  private Map<TopicPartition, PartitionState> withLeaders(Set<LogTail> tails) {
    Set<TopicPartition> ids = new HashSet<>();
    tails.stream().filter(tail -> tail.epoch().isPresent()).forEach(tail -> ids.add(tail.id()));
    Map<TopicPartition, PartitionState> led = new HashMap<>();
    if (ids.isEmpty() || context.isEmpty()) {
      return led;
    }
    Cluster cluster = context.get().cluster();
    try {
      ids.removeAll(cluster.offline(LIMIT).keySet());
      if (!ids.isEmpty()) {
        cluster
            .snapshot(Targets.of(ids).with(Targets.Disks.IN_BACKGROUND), LIMIT)
            .partitions()
            .forEach(partition -> led.put(partition.id(), partition));
      }
    } catch (ClusterException e) {
      DebugLog.failure("looking for unsaved records on the leaders", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return led;
  }

  /** For each broker, the partitions that were elected without its log, which is not saved yet. */
  public Map<Integer, Set<TopicPartition>> electedUnread(IncidentHistory history) {
    Instant since = log.now().minus(RECENT);
    Map<Integer, Set<TopicPartition>> logs = new TreeMap<>();
    for (Map.Entry<TopicPartition, Outage> entry : history.outages().entrySet()) {
      Outage outage = entry.getValue();
      if (outage.impact().isPresent() && outage.backOnlineAt().orElse(Instant.MAX).isAfter(since)) {
        addUnsaved(
            logs,
            history,
            entry.getKey(),
            outage.leaderEpoch(),
            outage.impact().get().loss().unreadBrokers());
      }
    }
    for (TopicPartition id : history.concerned()) {
      if (history.hadLeaderSince(id) && history.lastEvent().isAfter(since)) {
        history
            .salvage()
            .toSave(id)
            .forEach(broker -> logs.computeIfAbsent(broker, any -> new HashSet<>()).add(id));
      }
    }
    for (ExternalElection election : history.externalElections()) {
      if (election.foundAt().isAfter(since)) {
        List<Integer> unread = election.unread();
        // The search for elections can read a disk that gets no verdict, between two starts.
        for (ExternalElection.Tail tail : election.tails()) {
          if (tail.from() < tail.to()) {
            unread.add(tail.broker());
          }
        }
        election.elected().ifPresent(elected -> unread.removeAll(elected.rejoined()));
        addUnsaved(logs, history, election.id(), election.epoch(), unread);
      }
    }
    return logs;
  }

  private static void addUnsaved(
      Map<Integer, Set<TopicPartition>> logs,
      IncidentHistory history,
      TopicPartition id,
      int epoch,
      List<Integer> brokers) {
    for (int broker : brokers) {
      if (!history.salvage().collectedSince(id, broker, epoch)) {
        logs.computeIfAbsent(broker, any -> new HashSet<>()).add(id);
      }
    }
  }
}
