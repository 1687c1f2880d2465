package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Says whether a live broker may be restarted with its failed log directory. */
public final class RestartText {
  private RestartText() {}

  /** Returns a sentence for each of these brokers that has such a directory. */
  public static List<String> sentences(Findings findings, Collection<Integer> brokers) {
    List<String> sentences = new ArrayList<>();
    findings
        .offline()
        .restarts()
        .forEach(
            (broker, verdict) -> {
              if (brokers.contains(broker)) {
                sentences.add(sentence(broker, verdict));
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
}
