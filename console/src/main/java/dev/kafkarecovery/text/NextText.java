package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The best next step of the whole incident: what to do, with which key, and what it costs. */
public final class NextText {
  public static final String NO_CONTROLLER =
      "bring back a controller: nothing can be elected without one (d shows why, Q the steps).";
  public static final String REBUILDING =
      "finish the rebuild of the quorum (Q): its steps bring the brokers back safely.";
  public static final String ELECTING = "wait for the elections that are under way.";
  public static final String CANNOT_LEAD =
      "wait for the leaders that you chose, or choose others (o): they cannot lead now.";

  public static final String COPY_FIRST =
      "copy and collect the remote segments (last row), or more may be lost. Then ";

  public static final String COPY_REMOTE =
      "copy the remote segments that kafka-salvage segments lists, before Kafka deletes them, and collect them.";

  private NextText() {}

  /**
   * An election.
   *
   * @param loss of electing these partitions now
   * @param keys those that open their review
   */
  public static String election(
      Situation situation, int partitions, DataLoss loss, String keys, boolean readOnly) {
    String count = Words.count(partitions, "partition");
    String elects = "%s %s %s".formatted(keys, readOnly ? "reviews" : "elects", count);
    if (loss.none() && loss.abandoned() > 0) {
      return "%s: no current record is lost, but %s %s truncated."
          .formatted(
              elects,
              DecisionText.records(loss, loss.abandoned(), "abandoned record"),
              Words.are(loss.abandoned()));
    }
    if (loss.none()) {
      return elects + (readOnly ? " that can be elected" : "") + " without loss.";
    }
    boolean salvageable = !readOnly && loss.removed() > 0;
    String cost =
        "Data loss: %s%s."
            .formatted(DecisionText.loss(loss), salvageable ? ", less what it salvages" : "");
    return switch (situation.step()) {
      case ELECT_WITHOUT_LOSS -> "check the leaders that you chose (o). " + cost;
      case KEEP_DOWN_AND_ELECT ->
          "keep %s down; %s. %s".formatted(Words.brokers(situation.actOn()), elects, cost);
      default -> elects + ". " + cost;
    };
  }

  /**
   * A step that is not an election.
   *
   * @param keys those that put the cursor on these partitions; empty if it is there
   */
  public static String other(
      Situation situation, int partitions, String keys, Map<Integer, BrokerRecovery> recovery) {
    String brokers = Words.brokers(situation.actOn());
    String count = Words.count(partitions, "partition");
    String its = situation.actOn().size() == 1 ? "its" : "their";
    String whole = "no loss in " + count;
    String outcome =
        situation.logFaulty() || situation.cause() == Situation.Cause.LAST_LEADER_RESTARTED
            ? " may lack records"
            : " can then be elected, with an unknown loss";
    String stale =
        situation.cause() == Situation.Cause.DIVERGED
            ? "the live replicas of %s then truncate committed records".formatted(count)
            : count + outcome;
    String ifIntact =
        situation.returnsWhole() ? "%s if %s data is intact".formatted(whole, its) : stale;
    String wait = SituationText.waitFor(situation.actOn(), recovery) + " for " + brokers;
    return switch (situation.step()) {
      case START ->
          "start %s (f shows its verdict): %s."
              .formatted(brokers, situation.returnsWhole() ? whole : stale);
      case START_IF_INTACT -> "check and start %s (f): %s.".formatted(brokers, ifIntact);
      case FIX -> "fix %s (f shows how): %s.".formatted(brokers, ifIntact);
      case WAIT -> "%s: %s.".formatted(wait, ifIntact);
      case WAIT_FOR_MORE -> "%s, which may reduce the loss in %s.".formatted(wait, count);
      case SAVE_FIRST ->
          "salvage before you start %s (f), or declare %s lost (b): %s."
              .formatted(
                  brokers,
                  situation.actOn().size() == 1 ? "it" : "them",
                  situation.returnsWhole() ? are(partitions) + " waiting" : stale);
      case REPAIR ->
          situation.cause() == Situation.Cause.UNREADABLE
              ? "check %s (f), whose logs may reduce the loss in %s.".formatted(brokers, count)
              : "repair the log directories of %s (f): %s waiting."
                  .formatted(brokers, are(partitions));
      case FIX_LOG ->
          "keep %s down and fix %s logs (f): %s waiting.".formatted(brokers, its, are(partitions));
      case KEEP_DOWN ->
          "keep %s down (f shows why): %s waiting.".formatted(brokers, are(partitions));
      case STOP_FIRST ->
          "stop %s before you start another: it lost the records of %s.".formatted(brokers, count);
      case SUPPLY_DIRS ->
          "add the other log directories of %s (r): %s not in those read."
              .formatted(brokers, are(partitions));
      case RECREATE ->
          "%sc creates empty replicas for %s: their records are lost, unless it salvages them from a disk."
              .formatted(keys, count);
      case INSPECT, ELECT_WITHOUT_LOSS, ELECT, KEEP_DOWN_AND_ELECT, NONE ->
          "inspect %s (%s).".formatted(count, keys.isEmpty() ? "the box below says why" : "tab");
    };
  }

  /** A step after the elections, in the words of its row. */
  public static String repair(String problem, String step, String keys, boolean hasReview) {
    String key = hasReview ? "c reviews" : "enter shows";
    return "%s%s the step for %s: %s.".formatted(keys, key, problem, step);
  }

  /** The return of stopped brokers, in place of a move of their replicas. */
  public static String bringBack(Map<Integer, StartAdvice.Step> brokers, String keys) {
    boolean safe = Set.copyOf(brokers.values()).equals(Set.of(StartAdvice.Step.START));
    String names = Words.brokers(brokers.keySet());
    return "%s. If the data is lost for good, %sc moves the replicas."
        .formatted(
            safe
                ? "start " + names
                : "bring back %s once f says that a start is safe".formatted(names),
            keys);
  }

  public static String checking(List<Integer> brokers) {
    return "wait a moment: %s %s still being checked."
        .formatted(Words.brokers(brokers), Words.are(brokers.size()));
  }

  public static String beyondWaiting(int partitions) {
    return " Waiting does not help %s: move to them, then c."
        .formatted(Words.count(partitions, "other partition"));
  }

  public static String running(String problem) {
    return "wait for the step that is under way: %s.".formatted(problem);
  }

  private static String are(int partitions) {
    return Words.count(partitions, "partition") + " " + Words.are(partitions);
  }
}
