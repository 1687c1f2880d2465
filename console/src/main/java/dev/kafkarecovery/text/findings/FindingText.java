package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.ExternalElectionText;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A finding in words, the same in the tools and in the console. */
public record FindingText(Finding<?> finding, String effect, List<String> details) {
  private static final String CLEAR =
      "No blocking problem found (checked: leaders, minimum ISR, coordinators, offsets, transactions)";
  private static final String AFFECTED = "Applications are still affected.";
  private static final String UNKNOWN = "It is unknown whether applications work.";
  private static final String UNFINISHED = CLEAR + ", but the recovery is not finished.";

  /**
   * The details say what it means, then who is affected.
   *
   * @param connection the options that reach this cluster; empty in the console, which has keys
   */
  public static FindingText of(Finding<?> finding, Findings all, String connection) {
    FindingTexts.Description words =
        FindingTexts.entry(finding.kind().code()).orElseThrow().description(all);
    String dismissal = words.dismissal().map(offer -> " " + offer.sentence(connection)).orElse("");
    List<String> details = new ArrayList<>(List.of(words.explanation() + dismissal));
    details.addAll(words.affected());
    return new FindingText(finding, words.effect(), details);
  }

  public String problem() {
    return problem(finding);
  }

  public static String problem(Finding<?> finding) {
    return problem(new FindingSummary(finding.kind().code(), finding.count(), List.of()));
  }

  /** {@code 53 partitions below min ISR}. */
  public static String problem(FindingSummary finding) {
    Optional<FindingTexts.KindText<?>> entry = FindingTexts.entry(finding.kind());
    if (entry.isEmpty()) {
      return "%s (%s)".formatted(finding.kind(), Words.number(finding.count()));
    }
    String noun = entry.get().noun();
    String counted = noun.isEmpty() ? "" : Words.count(finding.count(), noun);
    return (counted + " " + entry.get().state()).strip();
  }

  /** The all-clear, or why there is none. */
  public static String verdict(Advice advice) {
    return switch (advice.status()) {
      case BLOCKED -> AFFECTED;
      case INCOMPLETE -> UNKNOWN;
      case STEPS_REMAIN -> UNFINISHED;
      case DONE -> verdict(advice.findings().orElseThrow().summaries());
    };
  }

  /** The verdict of a check of which only the findings are known, as in a journal. */
  public static String verdict(List<FindingSummary> findings) {
    Set<Severity> found = EnumSet.noneOf(Severity.class);
    for (FindingSummary finding : findings) {
      found.add(
          FindingTexts.entry(finding.kind())
              .map(entry -> entry.kind().severity())
              .orElse(Severity.UNKNOWN));
    }
    if (found.contains(Severity.BLOCKING)) {
      return AFFECTED;
    }
    if (found.contains(Severity.UNKNOWN)) {
      return UNKNOWN;
    }
    if (found.contains(Severity.PENDING)) {
      return UNFINISHED;
    }
    boolean repeats =
        findings.stream().anyMatch(finding -> finding.kind().equals(GroupCheck.WILL_REPEAT.code()));
    return CLEAR
        + (repeats
            ? ", but groups would receive restored records twice."
            : ", and no repair is left.");
  }

  /** What the check could not know without a journal, and what else it left out. */
  public static Optional<String> limit(Findings all) {
    List<String> limits = new ArrayList<>(all.limits());
    if (!all.history().anyElection()) {
      limits.add(
          0,
          "No election is journalled here, so commits without a leader epoch were only compared with the log end.");
    }
    ExternalElectionText.searched(all.searched(), all.health().cluster().takenAt())
        .ifPresent(limits::add);
    ExternalElectionText.unproven(ElectionCheck.unproven(all), all.searched())
        .ifPresent(limits::add);
    unsearched(all).ifPresent(limits::add);
    return limits.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", limits));
  }

  /** The warning for a change that lets logs grow while some groups are unchecked. */
  public static Optional<String> unreadGroups(Findings all) {
    return GroupFindingText.unreadGroups(all);
  }

  /** How to look for elections by others, unless that was done. */
  public static Optional<String> unsearched(Findings all) {
    if (!ElectionCheck.unsearched(all)) {
      return Optional.empty();
    }
    String options =
        all.health().cluster().controllers().filter(Controllers::zooKeeper).isPresent()
            ? "the controller's state-change.log is needed, beside the server.log of its --broker-log or --broker-shell. Before Kafka 3.2, only the old leaders' disks show them."
            : "add a running node's --metadata-log, or --broker-shell (with ZooKeeper, the controller's --broker-log).";
    return Optional.of(
        all.history().anyElection()
            ? "OTHER PARTITIONS MAY HAVE BEEN ELECTED TOO, and their groups would skip records: "
                + options
            : "To find elections by others, " + options);
  }

  /** Salvaged records that are no finding, but are not in their topics either. */
  public static Optional<String> leftOut(Findings all) {
    if (all.optionalRecords() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        "A restore leaves out doubtful records, because they could be repeats or unwanted. Its review, also with --dry-run, names the option that includes each kind.");
  }
}
