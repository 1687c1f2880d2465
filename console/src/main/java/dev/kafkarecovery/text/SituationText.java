package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Situation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The cause and the next step of a group of partitions. */
public final class SituationText {
  private SituationText() {}

  public static String cause(Situation situation) {
    List<Integer> brokers = situation.about();
    String cause =
        switch (situation.cause()) {
          case IN_SYNC_UP -> "in-sync replica is up";
          case IN_SYNC_WITH_LESS -> "in-sync replica lost records";
          case LAST_IN_SYNC -> "last in sync on " + Words.ids(brokers);
          case SEEN_WITH_MORE -> "newer log last seen on " + Words.ids(brokers);
          case STARTING_WITH_MORE ->
              "%s %s starting, may have more"
                  .formatted(Words.ids(brokers), Words.are(brokers.size()));
          case LIVE_HAVE_ALL -> "live replicas have all records";
          case RECORDS_LOST -> "records lost on " + Words.ids(brokers);
          case UNREADABLE -> Words.brokers(brokers) + " cannot be read";
          case DECLARED_LOST ->
              "%s %s lost".formatted(Words.brokers(brokers), Words.are(brokers.size()));
          case NO_IN_SYNC -> "no in-sync replica is up";
          case ELR_UNKNOWN -> "the ELR is unknown";
          case NOT_AUTHORIZED -> "no READ permission";
          case SILENT -> "replicas not responding";
          case LOGS_UNREADABLE -> "logs cannot be read";
          case NEEDS_BROKER ->
              situation.step() == Situation.Step.START_OR_WAIT
                  ? "no replica up, %s starting".formatted(Words.ids(situation.actOn()))
                  : "no replica up, needs " + Words.ids(brokers);
          case ALL_LOST -> "no replica up, all lost";
          case ONLINE -> "back online";
        };
    String log =
        switch (situation.evidence()) {
          case NOT_NEEDED, NOT_READ -> "";
          case READ -> "log read";
          case DAMAGED -> "log damaged";
          case NOT_SUPPLIED -> "log not found";
          case NOT_LOADABLE -> "log not loadable";
        };
    if (log.isEmpty()) {
      return cause;
    }
    // With several brokers, the evidence may hold for only one of them.
    return situation.cause() == Situation.Cause.LAST_IN_SYNC && brokers.size() == 1
        ? log + " on " + Words.ids(brokers)
        : log + ", " + cause;
  }

  /** The next step of a partition or its group, with the estimate of any broker to wait for. */
  public static String nextStep(
      Situation situation, Decision example, Map<Integer, BrokerRecovery> recovery) {

    Optional<Duration> left =
        situation.step() == Situation.Step.WAIT_FOR_MORE
                || situation.kind() == Decision.Kind.NO_REPLICA
            ? BrokerRecovery.timeLeft(situation.actOn(), recovery)
            : Optional.empty();
    return left.filter(
            any ->
                Set.of(Situation.Step.WAIT, Situation.Step.WAIT_FOR_MORE)
                    .contains(situation.step()))
        .map(time -> "wait %s for %s".formatted(Words.about(time), Words.ids(situation.actOn())))
        .orElseGet(() -> nextStep(situation, example.timeLeft()));
  }

  /**
   * What to do now.
   *
   * @param timeLeft until the brokers that it waits for have loaded their logs
   */
  public static String nextStep(Situation situation, Observed<Duration> timeLeft) {
    String brokers = Words.ids(situation.actOn());
    String orElect = situation.kind() == Decision.Kind.ELECT_NEWEST ? ", or elect" : "";
    return switch (situation.step()) {
      case ELECT_WITHOUT_LOSS -> "elect now";
      case ELECT -> "elect";
      case INSPECT ->
          situation.kind() == Decision.Kind.UNDECIDED
              ? "enter shows why"
              : "inspect before electing";
      case WAIT ->
          situation.kind() == Decision.Kind.NO_REPLICA
              ? "wait for " + brokers
              : "wait%s: no loss if intact"
                  .formatted(timeLeft.asOptional().map(time -> " " + Words.about(time)).orElse(""));
      case WAIT_FOR_MORE -> "wait for " + brokers;
      case START -> "start " + brokers + orElect;
      case START_IF_INTACT -> "start %s if intact%s".formatted(brokers, orElect);
      case FIX -> "fix " + brokers + orElect;
      case SAVE_FIRST -> "salvage %s first".formatted(brokers);
      case START_OR_WAIT ->
          "start %s, or wait for %s".formatted(Words.ids(situation.about()), brokers);
      case REPAIR -> "repair " + brokers + orElect;
      case KEEP_DOWN_AND_ELECT -> "keep %s down, elect".formatted(brokers);
      case KEEP_DOWN -> "keep %s down for now".formatted(brokers);
      case FIX_LOG -> "keep %s down, fix the log".formatted(brokers);
      case STOP_FIRST -> "stop %s first".formatted(brokers);
      case SUPPLY_DIRS -> "add log dirs of " + brokers;
      case RECREATE -> "create empty replicas";
      case NONE -> "";
    };
  }
}
