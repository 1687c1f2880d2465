package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.unfinished.ReplacedKeysCheck;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.Dismissal;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The words for keys whose newer value a restore may have replaced. */
public final class ReplacedKeysText {
  private ReplacedKeysText() {}

  static KindText<?> finding() {
    return new KindText<>(
        ReplacedKeysCheck.KEYS_REPLACED,
        "partition",
        "with keys in doubt",
        "A restore into a compacted topic may have replaced newer values, and has not written them again. See [running producers](salvage.md#running-producers).",
        ReplacedKeysText::describe);
  }

  /** The restore that settles the first of the unverified writes. */
  public static String command(Findings all) {
    return command(
        all.evidence(ReplacedKeysCheck.KEYS_REPLACED).stream()
            .flatMap(keys -> keys.resumable().stream())
            .findFirst()
            .orElseThrow());
  }

  private static String command(UnverifiedWrite write) {
    String restore = UnfinishedFindingText.produce(Path.of(write.directory()));
    return write.sourceTopic().isEmpty()
        ? restore
        : "%s --topic=%s --to-topic=%s"
            .formatted(restore, write.sourceTopic().get(), write.id().topic());
  }

  private static Description describe(Finding<ReplacedKeysCheck.Keys> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (ReplacedKeysCheck.Keys keys : finding.evidence()) {
      if (!keys.complete()) {
        lines.add(keys.id() + ": its log was not read to the end, so its keys are not all known");
      } else if (keys.names().isEmpty()) {
        lines.add(keys.id() + ": no key is replaced so far");
      }
      keys.resumable()
          .filter(write -> write.sourceTopic().isPresent())
          .ifPresent(write -> lines.add(keys.id() + ": to finish, " + command(write)));
      keys.names().forEach(name -> lines.add(keys.id() + ": " + name));
    }
    return new Description(
        "keys may have an older value",
        finding.step().action() == FindingAction.FINISH_RESTORE
            ? "A restore was interrupted, or is still running, and its last batch may have replaced newer values. Repeat it before the cleaner removes them: it writes them again, and restores what is left in its directory unless you have dismissed that."
            : "A restore may have replaced newer values of these keys, and cannot write them again. Have their applications write the current values.",
        lines,
        Optional.of(new Dismissal("To leave them as they are", Unfinished.KEYS)));
  }
}
