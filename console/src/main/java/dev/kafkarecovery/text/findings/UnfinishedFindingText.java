package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.replicas.TemporarySettings;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.journal.UnsavedFolder;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.salvage.Unrestored;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.Dismissal;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.partitions.JournalText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The words for what a recovery has left undone or unread. */
public final class UnfinishedFindingText {
  private UnfinishedFindingText() {}

  static List<KindText<?>> findings() {
    return List.of(
        new KindText<>(
            UnfinishedCheck.UNSAVED_RECORDS,
            "log",
            "with unsaved records",
            "A stopped broker has records that no leader has and that are not salvaged. Its [start](../incident/down-brokers.md#the-verdict) can truncate them.",
            UnfinishedFindingText::unsaved),
        new KindText<>(
            UnfinishedCheck.UNSAVED_FOLDERS,
            "log folder",
            "not saved",
            "A save of [whole logs](salvage.md#topics-that-the-cluster-does-not-know) could not save these folders, or did not finish.",
            UnfinishedFindingText::folders),
        new KindText<>(
            UnfinishedCheck.NOT_RESTORED,
            "salvaged record",
            "not restored",
            "Salvaged records are missing from their topics. See [restore](salvage.md#restoring-salvaged-records).",
            UnfinishedFindingText::unrestored),
        ReplacedKeysText.finding(),
        new KindText<>(
            TemporarySettings.IN_FORCE,
            "temporary setting",
            "in force",
            "This tool has lowered a minimum ISR or set a throttle, and has not restored it.",
            UnfinishedFindingText::settings),
        new KindText<>(
            UnreadSource.UNKNOWN,
            "check",
            "incomplete",
            "Something could not be read, in the cluster or in a journal, and may hide other findings.",
            UnfinishedFindingText::unread));
  }

  public static String produce(Path directory) {
    return Verb.RESTORE.command("%s --into-source-topic".formatted(Words.path(directory)));
  }

  private static Description unsaved(Finding<LogTail> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (LogTail tail : finding.evidence()) {
      boolean stopped = !all.health().hasLoaded(tail.broker(), tail.id());
      lines.add(
          tail.subject()
              + (stopped || !all.health().hasWorkingLeader(tail.id())
                  ? ""
                  : ": it has started since, so they are probably lost"));
    }
    List<Integer> brokers = finding.evidence().stream().map(LogTail::broker).toList();
    return new Description(
        finding.step().action() == FindingAction.COLLECT
            ? "truncated at startup"
            : "probably truncated",
        "The leader lacks these records, or a replica that may become it does, so a start can truncate them. Save them before that%s."
            .formatted(
                all.offline().anyInPod(brokers)
                    ? ": " + PodText.HOLD_AND_READ
                    : ", with its disk in --log-dirs or behind --broker-shell, or after r in the console"),
        lines,
        dismissal("To do without them", Unfinished.UNSAVED));
  }

  private static Description folders(Finding<UnsavedFolder> finding, Findings all) {
    return new Description(
        "may be deleted at startup",
        "A save of whole logs has left these folders. Repeat it, or copy them yourself, before their brokers start.",
        finding.evidence().stream().map(UnsavedFolder::withReason).toList(),
        dismissal("Once they are copied", Unfinished.FOLDERS));
  }

  private static Description unrestored(Finding<Unrestored> finding, Findings all) {
    List<String> gone =
        finding.evidence().stream()
            .filter(Unrestored::filesMissing)
            .map(saved -> saved.directory().toString())
            .toList();
    String withoutFiles =
        gone.isEmpty()
            ? ""
            : " THE FILES ARE MISSING from %s: put them back, restore from where they are now, or save the disks again."
                .formatted(Words.few(gone));
    return new Description(
        "may be missing from their topics",
        "Restore them after the rewinds, once their partitions accept acks=all writes."
            + withoutFiles,
        finding.subjects(),
        dismissal("To leave them as they are", Unfinished.RECORDS));
  }

  private static Description settings(Finding<RepairEvent.Setting> finding, Findings all) {
    long lowered = finding.evidence().stream().filter(setting -> setting.key().isMinIsr()).count();
    String effect = "min ISR lowered, throttled";
    if (lowered == 0) {
      effect = "replication is throttled";
    } else if (lowered == finding.evidence().size()) {
      effect = "min ISR is lowered";
    }
    String explanation =
        finding.step().action() == FindingAction.KEEP_SETTINGS
            ? "The previous min.insync.replicas is above the replica count. Before Kafka 3.7, reverting it makes acks=all writes fail again, unless you add replicas first."
            : "This tool changed them. A move restores them when it completes.";
    return new Description(
        effect,
        explanation,
        finding.subjects(),
        dismissal("To leave them as they are", Unfinished.SETTINGS));
  }

  private static Description unread(Finding<UnreadSource> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    if (!all.unread(UnreadSource.Source.GAP).isEmpty()) {
      lines.addAll(MissingEvidenceText.sentences(all.health().cluster()));
    }
    lines.addAll(all.unread(UnreadSource.Source.CHECK));
    List<String> journals = all.unread(UnreadSource.Source.JOURNAL);
    journals.forEach(what -> lines.add(JournalText.unread(what)));
    return new Description(
        "unknown",
        "Problems may be hidden until these can be read.",
        lines,
        journals.isEmpty()
            ? Optional.empty()
            : dismissal(
                "Replace a damaged journal with a copy. To dismiss it", Unfinished.JOURNALS));
  }

  private static Optional<Dismissal> dismissal(String lead, Unfinished work) {
    return Optional.of(new Dismissal(lead, work));
  }
}
