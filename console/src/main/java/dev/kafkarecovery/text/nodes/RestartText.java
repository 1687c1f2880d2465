package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Says whether a live broker may be restarted with its failed log directory. */
public final class RestartText {
  public static final String HOW =
      "Mount the same volume again, enlarge it, or correct its owner, as the broker's log says. Do not empty, format or replace it, and do not take it out of log.dirs.";

  private RestartText() {}

  /** Returns the step for these brokers, which includes the restart once each verdict allows it. */
  public static String step(Advice advice, List<Integer> brokers) {
    boolean allowed =
        brokers.stream().allMatch(broker -> advice.restart(broker).orElseThrow().startable());
    StartVerdict first = advice.restart(brokers.get(0)).orElseThrow();
    Optional<StartRisk> incomplete = first.risk(StartRisk.Kind.INCOMPLETE_FOLLOWER);
    if (incomplete.isPresent() && first.unsaved().isEmpty()) {
      return "move %s out of the failed log directory of %s"
          .formatted(
              Words.partitions(incomplete.get().partitions()),
              Words.brokers(brokers.subList(0, 1)));
    }
    if (!first.startable() && first.without(StartRisk.Kind.REPLACED_BY_STALE).startable()) {
      return "rule out unclean elections before restarting " + Words.brokers(brokers.subList(0, 1));
    }
    if (!allowed) {
      return "bring back the failed log directory of " + Words.brokers(brokers);
    }
    return "restart %s%s once the failed log directory works"
        .formatted(Words.brokers(brokers), brokers.size() > 1 ? ", one at a time," : "");
  }

  /** Returns a sentence for each of these brokers that has such a directory. */
  public static List<String> sentences(Findings findings, Collection<Integer> brokers) {
    List<String> sentences = new ArrayList<>();
    findings
        .offline()
        .restarts()
        .forEach((broker, verdict) -> {
          if (brokers.contains(broker)) {
            sentences.add(
                sentence(broker, verdict)
                    + (verdict.startable() ? aloneInSync(findings, broker) : damage(verdict)));
          }
        });
    return sentences;
  }

  private static String sentence(int broker, StartVerdict verdict) {
    if (verdict.kind() == StartVerdict.Kind.SAFE) {
      return "The failed directory of broker %d was read, and a restart with it removes no unsaved record."
          .formatted(broker);
    }
    String notYet = "Do not restart broker %d with its failed directory yet: ".formatted(broker);
    if (verdict.kind() == StartVerdict.Kind.SAVE_FIRST) {
      return notYet + "it " + VerdictText.truncation(broker, verdict);
    }
    if (verdict.has(StartRisk.Kind.DISK_NOT_READ) && !verdict.harmful()) {
      return notYet
          + "that can truncate records, and its logs were not all read. Once it is repaired, check again with --broker-shell or --log-dirs.";
    }
    return verdict.startable()
        ? "A restart of broker %d with its failed directory has a risk: %s"
            .formatted(broker, reason(verdict.risks()))
        : notYet + reason(verdict.obstacles());
  }

  private static String reason(List<StartRisk> worstFirst) {
    return worstFirst.get(0).kind() == StartRisk.Kind.SEGMENTS_NOT_VERIFIED
        ? "its segments were not verified, and Kafka deletes all records after a damaged batch."
        : StartRiskText.reason(worstFirst.get(0), /* noBlindStart= */ true);
  }

  private static String damage(StartVerdict verdict) {
    return verdict
        .risk(StartRisk.Kind.UNUSUAL_LOG)
        .map(risk ->
            " Found in %s: %s.".formatted(Words.partitions(risk.partitions()), risk.detail()))
        .orElse("");
  }

  private static String aloneInSync(Findings findings, int broker) {
    List<TopicPartition> alone =
        findings.health().where(partition -> partition.ledAloneBy(broker)).stream()
            .map(PartitionHealth::id)
            .toList();
    return alone.isEmpty()
        ? ""
        : " First let another replica of %s catch up if you can: only this broker is in sync there."
            .formatted(Words.partitions(alone));
  }
}
