package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.JournalFolder;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentHistory;
import dev.kafkarecovery.history.Outage;
import dev.kafkarecovery.history.UnsavedLedger;
import dev.kafkarecovery.plan.ForeignElection;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds out which of the records that stopped brokers would remove are still unsaved. It journals
 * them if it may, so that they stay a finding when no disk is given.
 *
 * @param folder the salvage directory to suggest; empty for one beside the journals
 */
public record UnsavedCheck(IncidentLog log, boolean journalled, Optional<Path> folder) {
  /** Nothing records that a broker has served since an election, so an older one is left out. */
  private static final Duration RECENT = Duration.ofDays(3);

  public UnsavedCheck(RecoveryContext context) {
    this(context.log(), context.readOnly().isEmpty(), context.collectFolder());
  }

  /**
   * Compares what the disks show with the journals and the salvage directories.
   *
   * @param recovery what the brokers' disks show now
   * @param notJournalled takes the failure, if the journal cannot be written
   */
  public UnsavedRecords run(
      IncidentHistory history,
      Map<Integer, BrokerRecovery> recovery,
      Consumer<FileException> notJournalled) {
    Map<Integer, List<LogTail>> removed = new TreeMap<>();
    for (BrokerRecovery broker : recovery.values()) {
      List<LogTail> seen = new ArrayList<>();
      broker.start().verdict().ifPresent(verdict -> seen.addAll(verdict.unsaved()));
      broker.start().remedy().ifPresent(remedy -> seen.addAll(remedy.after().unsaved()));
      removed.put(broker.broker(), seen);
    }
    return compare(history, removed, notJournalled);
  }

  /** The same for what the start of each broker would remove. */
  public UnsavedRecords compare(
      IncidentHistory history,
      Map<Integer, List<LogTail>> removed,
      Consumer<FileException> notJournalled) {
    UnsavedLedger ledger = history.unsaved();
    Set<LogTail> tails = new LinkedHashSet<>(ledger.open());
    // Another broker's log is at risk only while it follows this one, so that is no finding.
    Set<LogTail> ofFollowers = new HashSet<>();
    removed.forEach(
        (broker, seen) ->
            seen.forEach(tail -> (tail.broker() == broker ? tails : ofFollowers).add(tail)));
    if (tails.isEmpty() && ofFollowers.isEmpty()) {
      return UnsavedRecords.NONE.withUnread(unread(history));
    }
    SavedRanges ranges = new SavedRanges(history);
    List<LogTail> open = new ArrayList<>();
    Set<LogTail> settled = new HashSet<>();
    Set<LogTail> dismissed = new HashSet<>();
    for (LogTail tail : tails) {
      if (ranges.hold(tail)) {
        settled.add(tail);
      } else if (ledger.isDismissed(tail)) {
        settled.add(tail);
        dismissed.add(tail);
      } else {
        open.add(tail);
      }
    }
    ofFollowers.stream().filter(ranges::hold).forEach(settled::add);
    List<LogTail> found = open.stream().filter(tail -> !ledger.open().contains(tail)).toList();
    List<LogTail> saved = ledger.open().stream().filter(settled::contains).toList();
    if (journalled && !(found.isEmpty() && saved.isEmpty())) {
      try {
        log.record(List.of(new IncidentEvent.Unsaved(found, saved)));
      } catch (FileException e) {
        notJournalled.accept(e);
      }
    }
    return new UnsavedRecords(
        open,
        settled,
        dismissed,
        Optional.of(folder.orElseGet(this::inStateFolder)),
        unread(history));
  }

  private Set<Integer> unread(IncidentHistory history) {
    Instant since = log.now().minus(RECENT);
    Set<Integer> brokers = new TreeSet<>();
    for (Map.Entry<TopicPartition, Outage> one : history.outages().entrySet()) {
      Outage outage = one.getValue();
      if (outage.impact().isPresent() && outage.backOnlineAt().orElse(Instant.MAX).isAfter(since)) {
        brokers.addAll(
            notCollected(history, one.getKey(), outage.impact().get().loss().unreadBrokers()));
      }
    }
    for (ForeignElection one : history.foreignElections()) {
      if (one.foundAt().isAfter(since)) {
        List<Integer> unread = one.unread();
        one.elected().ifPresent(elected -> unread.removeAll(elected.rejoined()));
        brokers.addAll(notCollected(history, one.id(), unread));
      }
    }
    return brokers;
  }

  private static List<Integer> notCollected(
      IncidentHistory history, TopicPartition id, List<Integer> brokers) {
    return brokers.stream().filter(broker -> !history.salvage().collected(id, broker)).toList();
  }

  private Path inStateFolder() {
    return log.journals()
        .folder()
        .resolve("salvage")
        .resolve(log.clusterId())
        .resolve(JournalFolder.stamp(log.now()) + "-0");
  }
}
