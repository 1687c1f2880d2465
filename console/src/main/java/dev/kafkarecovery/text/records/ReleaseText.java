package dev.kafkarecovery.text.records;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.salvage.LeaderVerification;
import dev.kafkarecovery.plan.PossibleCopy;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.StartRiskText;
import dev.kafkarecovery.text.partitions.HistoryText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a comparison by epochs and log ends cannot show, for an operator who is about to give up a
 * copy.
 */
public final class ReleaseText {
  private ReleaseText() {}

  public static String possibleCopy(PossibleCopy copy) {
    return "Nothing shows that broker %d last ran on the directories with %s, of which the oldest was last written at %s. If they are a snapshot or a backup, and it has run since, its real disk has records that are neither counted nor saved: name that with --log-dirs."
        .formatted(
            copy.broker(), Words.partitions(copy.partitions()), Words.moment(copy.lastWrite()));
  }

  /**
   * Warns that the verdict behind a start may rest on a copy, where an election went without that
   * broker.
   */
  public static Optional<String> startOnCopy(Advice advice, Step step) {
    List<Integer> brokers = new ArrayList<>(step.nodes());
    brokers.removeIf(id -> advice.ownDisks().contains(id) || !advice.hasDiskSource(id));
    Findings found = advice.findings().orElse(null);
    if (found == null || !step.action().starts() || brokers.isEmpty()) {
      return Optional.empty();
    }
    List<TopicPartition> elected = ElectionCheck.electedAmong(brokers, found);
    return elected.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "If what was read is a copy, and the broker has run since, read its real disk first: it may truncate records of %s."
                .formatted(Words.partitions(elected)));
  }

  /** Warns of the logs that the start of a step's brokers would discard. */
  public static Optional<String> discardedLogs(Advice advice, Step step) {
    Set<TopicPartition> ids = new TreeSet<>();
    if (step.action().starts() || step.action() == Action.FIX) {
      advice
          .risks(step.nodes(), StartRisk.Kind.DISCARDS_LOGS)
          .forEach(risk -> ids.addAll(risk.partitions()));
    }
    return ids.isEmpty()
        ? Optional.empty()
        : Optional.of(Words.capital(StartRiskText.discarded(ids)));
  }

  /** Returns why to verify the leaders, and at what cost. */
  public static String offer(LeaderVerification verification) {
    return "If a live replica has a hole or a corrupt batch in %s, the last intact copy may be on %s. Only a full read shows that (%s; up to three times that for compacted topics)."
        .formatted(
            Words.partitions(verification.partitions()),
            Words.brokers(verification.brokers()),
            StartRiskText.costOfVerifying(verification.bytes()));
  }

  /** Returns a sentence for each log that a verification found flawed. */
  public static List<String> holes(LeaderVerification.Result result) {
    List<String> lines = new ArrayList<>();
    result
        .holes()
        .forEach((id, holes) ->
            lines.add(
                "%s: its leader has %s. A save copies the disk's log from there on."
                    .formatted(id, Words.few(holes.stream().map(HistoryText::hole).toList()))));
    return lines;
  }

  public static List<String> failures(LeaderVerification.Result result) {
    Map<String, List<TopicPartition>> byReason = new TreeMap<>();
    result
        .failed()
        .forEach((id, why) -> byReason.computeIfAbsent(why, any -> new ArrayList<>()).add(id));
    List<String> lines = new ArrayList<>();
    byReason.forEach((why, ids) ->
        lines.add(
            "Not verified, so keep the volumes: %s (%s).".formatted(Words.partitions(ids), why)));
    return lines;
  }

  /** Returns the outcome in a few words. */
  public static String outcome(LeaderVerification.Result result) {
    if (!result.holes().isEmpty()) {
      return "records are missing in " + Words.count(result.holes().size(), "partition");
    }
    if (!result.sharedGaps().isEmpty()) {
      return "offsets are missing in %s, on the disks too"
          .formatted(Words.count(result.sharedGaps().size(), "partition"));
    }
    return result.failed().isEmpty()
        ? "no fault was found in what they share with the disks"
        : Words.count(result.failed().size(), "log") + " could not be verified";
  }

  /** Returns what else a verification has to tell. */
  public static List<String> remarks(LeaderVerification.Result result) {
    List<String> lines = new ArrayList<>();
    result
        .sharedGaps()
        .forEach((id, gaps) ->
            lines.add(
                "%s: its leader and the disks all have %s%s. Unless the topic was once compacted, those records are lost, or only on another replica: look at its other copies before you replace one."
                    .formatted(
                        id, HistoryText.hole(gaps.get(0)), gaps.size() > 1 ? ", and more" : "")));
    if (!result.earlier().isEmpty()) {
      lines.add(
          "Not read again, since an earlier run has verified the same leaders: %s."
              .formatted(Words.partitions(result.earlier())));
    }
    return lines;
  }
}
