package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.JournalFolder;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentHistory;
import dev.kafkarecovery.history.UnsavedLedger;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds out which of the records that stopped brokers would remove are still unsaved. Unless the
 * context is read-only it journals them, so that they stay a finding when no disk is given.
 */
public record UnsavedCheck(RecoveryContext context) {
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
    UnsavedLedger ledger = history.unsaved();
    Set<LogTail> tails = new LinkedHashSet<>(ledger.open());
    // Another broker's log is at risk only while it follows this one, so that is no finding.
    Set<LogTail> ofFollowers = new HashSet<>();
    for (BrokerRecovery broker : recovery.values()) {
      List<LogTail> seen = new ArrayList<>();
      broker.start().verdict().ifPresent(verdict -> seen.addAll(verdict.unsaved()));
      broker.start().remedy().ifPresent(remedy -> seen.addAll(remedy.after().unsaved()));
      for (LogTail tail : seen) {
        (tail.broker() == broker.broker() ? tails : ofFollowers).add(tail);
      }
    }
    if (tails.isEmpty() && ofFollowers.isEmpty()) {
      return UnsavedRecords.NONE;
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
    if (context.readOnly().isEmpty() && !(found.isEmpty() && saved.isEmpty())) {
      try {
        context.log().record(List.of(new IncidentEvent.Unsaved(found, saved)));
      } catch (FileException e) {
        notJournalled.accept(e);
      }
    }
    return new UnsavedRecords(
        open,
        settled,
        dismissed,
        Optional.of(context.collectFolder().orElseGet(this::inStateFolder)));
  }

  private Path inStateFolder() {
    IncidentLog log = context.log();
    return log.journals()
        .folder()
        .resolve("salvage")
        .resolve(log.clusterId())
        .resolve(JournalFolder.stamp(log.now()) + "-0");
  }
}
