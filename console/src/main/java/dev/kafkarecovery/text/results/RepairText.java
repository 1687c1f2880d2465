package dev.kafkarecovery.text.results;

import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The changes, progress and results of repairs in words. */
public final class RepairText {
  public static final String NO_LONGER_NEEDED =
      "This step is no longer needed: a new check has not found its problem.";

  private RepairText() {}

  /** A line for each change that would be sent. */
  public static List<String> planned(List<RepairResult> changes) {
    return changes.stream()
        .filter(result -> result.status() == Status.PLANNED)
        .map(result -> result.subject() + ": " + result.change())
        .toList();
  }

  /** Each reason for which changes did not succeed, once. */
  public static List<String> problems(List<RepairResult> results) {
    record Cause(Status status, String detail) {}
    Map<Cause, List<String>> subjects = new LinkedHashMap<>();
    for (RepairResult result : results) {
      if (!result.success() && result.status() != Status.PLANNED) {
        Cause cause = new Cause(result.status(), result.detail());
        subjects.computeIfAbsent(cause, any -> new ArrayList<>()).add(result.subject());
      }
    }
    List<String> lines = new ArrayList<>();
    subjects.forEach((cause, names) -> {
      String status = Words.capital(word(cause.status()));
      String detail = cause.detail().endsWith(".") ? cause.detail() : cause.detail() + ".";
      lines.add("%s: %s: %s".formatted(status, Words.few(names, 3), detail));
    });
    return lines;
  }

  /** {@code Replica moves: 40 done, 3 skipped.} */
  public static List<String> totals(List<RepairResult> results) {
    Map<String, Map<Status, Integer>> counts = new LinkedHashMap<>();
    for (RepairResult result : results) {
      String title =
          result.movedOn() ? "Rewinds of groups that had read on, by partition" : title(result);
      counts.computeIfAbsent(title, any -> new TreeMap<>()).merge(result.status(), 1, Integer::sum);
    }
    List<String> lines = new ArrayList<>();
    counts.forEach((title, byStatus) ->
        lines.add(
            byStatus.entrySet().stream()
                .map(entry -> Words.number(entry.getValue()) + " " + word(entry.getKey()))
                .collect(Collectors.joining(", ", title + ": ", "."))));
    return lines;
  }

  private static String title(RepairResult result) {
    return switch (result.action()) {
      case MOVE -> "Replica moves";
      case SET -> "Settings changed temporarily";
      case RESTORE_SETTING -> "Settings reverted";
      case ADVANCE -> "High watermarks advanced";
      case REWIND -> "Offset changes, by partition";
      case REFRESH -> "Coordinators refreshed";
      case KEEP -> "Positions kept";
      case ABORT -> "Aborts, by partition";
      case ABANDON -> "Transactional IDs abandoned";
      case DISMISS -> "Dismissals";
      case FENCE ->
          result.abortsIn().isPresent() ? "Fencing, by partition" : "Producer epochs raised";
    };
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  public static String timeLeft(MoveProgress progress) {
    return progress.timeLeft().map(Words::about).orElse("");
  }

  public static String progress(MoveProgress progress) {
    return "%s of %s moved; left to copy: %s; time left: %s%s"
        .formatted(
            Words.number(progress.done()),
            Words.count(progress.total(), "partition"),
            progress.bytesLeft().isPresent()
                ? Words.size(progress.bytesLeft().getAsLong())
                : "unknown",
            progress.timeLeft().map(Words::about).orElse("unknown"),
            progress.blocked() == 0
                ? ""
                : "; until %s enough replicas for min ISR: %s"
                    .formatted(
                        Words.count(progress.blocked(), "partition")
                            + (progress.blocked() == 1 ? " has" : " have"),
                        progress.timeBlocked().map(Words::about).orElse("unknown")));
  }

  /** What the last check has left to do. */
  static List<String> facts(IncidentReport report, int named) {
    List<String> facts = new ArrayList<>();
    if (report.lastCheck().isPresent()) {
      facts.addAll(lastCheck(report, report.lastCheck().get(), named));
    } else {
      facts.add("Not checked yet: " + Verb.CHECK.command() + " tells whether applications work.");
    }

    return facts;
  }

  /** No check lists this, because Kafka does not know the former factor. */
  static Optional<String> lowered(IncidentReport report) {
    long lowered =
        report.lowered().values().stream()
            .flatMap(List::stream)
            .map(RepairChange.Move::id)
            .distinct()
            .count();
    return lowered == 0
        ? Optional.empty()
        : Optional.of(
            "raise the replication factor of %s after adding brokers."
                .formatted(Words.count(lowered, "partition")));
  }

  private static List<String> lastCheck(
      IncidentReport report, RepairHistory.LastCheck check, int named) {
    Instant recovered = report.recoveredAt().orElse(null);
    String age = "";
    if (recovered != null && !check.findings().isEmpty()) {
      if (check.at().isBefore(recovered)) {
        age = " That check is from before the last leaders were seen back, so these may be over.";
      } else if (check.at().isBefore(recovered.plusSeconds(10))) {
        age = " Right after leaders came back, these counts are still settling.";
      }
    }
    List<String> facts = new ArrayList<>();
    facts.add(
        "As of %s: %s".formatted(Words.moment(check.at()), FindingText.verdict(check.findings()))
            + age);
    for (FindingSummary finding : check.findings()) {
      List<String> names =
          finding.subjects().stream().limit(named).map(name -> subject(finding, name)).toList();
      boolean countsRecords = finding.kind().equals(UnfinishedCheck.NOT_RESTORED.code());
      boolean more = names.size() < finding.count() && !countsRecords;
      facts.add(
          FindingText.problem(finding) + ": " + String.join(", ", names) + (more ? ", ..." : ""));
    }
    return facts;
  }

  private static String subject(FindingSummary finding, String stored) {
    if (!finding.kind().equals(UnreadSource.UNKNOWN.code())) {
      return stored;
    }
    return UnreadSource.gapOf(stored)
        .map(gap -> (word(gap.kind()) + " " + gap.subject()).strip())
        .orElse(stored);
  }

  static TextTable table(IncidentReport report) {
    TextTable table = new TextTable();
    Stream.of("time", "by", "repair", "of", "change", "result")
        .forEach(title -> table.column(title, Align.LEFT));
    for (RepairHistory.Entry entry : report.repairs()) {
      RepairResult result = entry.result();
      table.row(
          Words.time(entry.at(), report.begunAt()),
          entry.by(),
          repair(result),
          result.subject(),
          result.change(),
          word(result.status()) + (result.detail().isEmpty() ? "" : ": " + result.detail()));
    }
    return table;
  }

  /** A check journals the rewinds that have become needless or too late, which nobody has tried. */
  private static String repair(RepairResult result) {
    boolean skips = result.what() instanceof RepairChange.Reset reset && reset.to() > reset.from();
    boolean untried = result.status() == RepairResult.Status.NOT_NEEDED || result.movedOn();
    return (untried ? "no " : "") + (skips ? "skip" : word(result.action()));
  }
}
