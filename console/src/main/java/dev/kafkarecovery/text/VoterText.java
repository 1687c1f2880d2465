package dev.kafkarecovery.text;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Voters;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** What a stop or a hold does to the controller quorum. It is said before the command. */
final class VoterText {
  private VoterText() {}

  /** Sentences; empty if the quorum is known to survive it. */
  static String beforeStop(Advice advice, Collection<Integer> nodes) {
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

  /** The same for a hold that the operator may choose, also for several pods. */
  static String beforeOptionalHold(Advice advice, int node) {
    Voters voters = advice.votersAfterStops().orElse(null);
    if (voters == null || !voters.voting().contains(node) || voters.spare() <= 0) {
      return beforeStop(advice, List.of(node));
    }
    return "It also votes in the controller quorum. Hold at most %d of the voters %s: without a majority nothing can be elected, until %s has brought it back."
        .formatted(voters.spare(), Words.ids(voters.voting()), Verb.QUORUM.command());
  }
}
