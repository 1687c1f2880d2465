package dev.kafkarecovery.text.results;

import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.partitions.LossText;

/** Messages about choosing another leader than the recommended one. */
public final class OverrideText {
  public static final String ABANDONED =
      "Current records are those of the newest log, and count first. An earlier election had dropped the abandoned ones.";

  public static final String NOT_ELECTABLE = "not electable for any of these now";

  private OverrideText() {}

  public static String designated(int broker, DataLoss loss) {
    return "The plan designates broker %d; data loss: %s. The recommendation follows."
        .formatted(broker, LossText.loss(loss));
  }

  public static String chosen(LeaderChoice.Named named, DataLoss loss) {
    return "%s broker %d. Truncated: %s."
        .formatted(
            named.source() == LeaderChoice.Source.OVERRIDE
                ? "You chose"
                : Words.capital(JournalText.source(named.source())) + " names",
            named.leader(),
            LossText.truncated(loss));
  }

  /** For a designated leader that cannot lead. */
  public static String stuck(LeaderChoice.Named named, ElectionResult why) {
    return "The leader in %s cannot lead: %s. It stays out of elections: wait, or press o to choose another."
        .formatted(JournalText.source(named.source()), ResultText.clause(why));
  }

  /** For the row of a partition whose designated leader cannot lead. */
  public static String stuckRow(LeaderChoice.Named named, ElectionResult why) {
    return "%s cannot lead: %s".formatted(origin(named), ResultText.cause(why));
  }

  /** Who named a leader that is not the recommended one. */
  public static String origin(LeaderChoice.Named named) {
    return switch (named.source()) {
      case OVERRIDE -> "your choice";
      case PLAN -> "plan's choice";
      case APPROVAL, REVIEW -> "approved leader";
    };
  }

  public static String cannotLead(int broker) {
    return "Broker %d cannot lead any of these now.".formatted(broker);
  }

  public static String chosenFor(int broker, int chosen, int total) {
    if (chosen == total) {
      return "Chosen. n adds a reason.";
    }
    return "Broker %d is chosen for %s of %s. Nothing is elected yet. n adds a reason."
        .formatted(broker, Words.number(chosen), Words.count(total, "partition"));
  }

  public static String groupLoss(String loss, int partitions) {
    return "in %s: %s".formatted(Words.count(partitions, "partition"), loss);
  }

  /** Empty if no record is known to be lost. */
  public static String warning(int leader, DataLoss loss) {
    if (loss.lost().orElse(0) == 0) {
      return "";
    }
    return loss.revived() > 0
        ? "Electing %d removes %s, and brings back %s that an earlier election had dropped."
            .formatted(
                leader,
                LossText.records(loss, loss.lost().getAsLong(), "current record"),
                LossText.records(loss, loss.revived(), "record"))
        : "Electing %d removes %s from the partition."
            .formatted(leader, LossText.records(loss, loss.lost().getAsLong(), "current record"));
  }
}
