package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Voters;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** What a stop or a hold does to the controller quorum. It is said before the command. */
public final class VoterText {
  private VoterText() {}

  /** Sentences; empty if the quorum is known to survive it. */
  public static String beforeStop(Advice advice, Collection<Integer> nodes) {
    Optional<Voters> known = advice.votersAfterStops();
    if (known.isEmpty()) {
      return "If it is a voter, this may end the quorum: then run %s."
          .formatted(Verb.QUORUM.command());
    }
    if (!known.get().need(nodes)) {
      return "";
    }
    Voters left = known.get().without(nodes);
    return "With %s down, the controller quorum has no majority: it needs %d of the voters %s, and keeps %d. Nothing can be elected then, and no broker can join. Afterwards run %s at once: it says what to save, and whether a voter may start."
        .formatted(
            Words.brokers(nodes),
            left.majority(),
            Words.ids(left.all()),
            left.voting().size(),
            Verb.QUORUM.command());
  }

  /**
   * Sentences to append to the advice to restart serving brokers, with a leading space; empty if
   * the quorum is known to survive that.
   */
  public static String beforeRestart(Findings all, Collection<Integer> brokers) {
    return beforeRestart(all.health().cluster(), brokers);
  }

  /** The warning to append to the advice to restart brokers, by the voters of a snapshot. */
  public static String beforeRestart(ClusterSnapshot cluster, Collection<Integer> brokers) {
    Controllers quorum = cluster.controllers().orElse(null);
    if (quorum == null) {
      return brokers.isEmpty()
          ? ""
          : " If such a broker is a voter, first make sure that a majority of the voters stays up.";
    }
    List<Integer> voting =
        quorum.members().stream()
            .filter(Controllers.Member::following)
            .map(Controllers.Member::id)
            .filter(brokers::contains)
            .toList();
    if (voting.isEmpty() || voting.size() <= quorum.spare()) {
      return "";
    }
    return quorum.spare() > 0
        ? " The controller quorum needs a majority: take down at most %d of the voters %s at a time."
            .formatted(quorum.spare(), Words.ids(voting))
        : " While %s%s is down, the controller quorum has no majority, and nothing can be elected.%s"
            .formatted(
                voting.size() > 1 ? "one of " : "",
                Words.brokers(voting),
                quorum.missing().isEmpty()
                    ? ""
                    : " First bring back the missing voters with %s."
                        .formatted(Verb.QUORUM.command()));
  }

  /** The warning before a restart as a line of its own; none if the quorum survives that. */
  public static List<String> restartWarning(ClusterSnapshot cluster, Collection<Integer> brokers) {
    String warning = beforeRestart(cluster, brokers);
    return warning.isEmpty()
        ? List.of()
        : List.of("Take care with the restart of %s.%s".formatted(Words.brokers(brokers), warning));
  }

  /** The warning for a hold that the operator may choose, also for several pods. */
  static String beforeOptionalHold(Advice advice, int node) {
    Voters voters = advice.votersAfterStops().orElse(null);
    if (voters == null || !voters.voting().contains(node) || voters.spare() <= 0) {
      return beforeStop(advice, List.of(node));
    }
    return "It also votes in the controller quorum. Hold at most %d of the voters %s: without a majority nothing can be elected, until %s has brought it back."
        .formatted(voters.spare(), Words.ids(voters.voting()), Verb.QUORUM.command());
  }
}
