package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.text.Words;
import java.util.List;
import java.util.Map;

/** The cause and the next step of a group of partitions. */
public final class OfflineCaseText {
  private OfflineCaseText() {}

  /** A statement, as the heading of the group. */
  public static String cause(OfflineCase offlineCase) {
    String brokers = Words.capital(Words.brokers(offlineCase.about()));
    boolean single = offlineCase.about().size() == 1;
    String are = single ? "is" : "are";
    String cause =
        switch (offlineCase.cause()) {
          case IN_SYNC_UP -> "An in-sync replica is up";
          case IN_SYNC_WITH_LESS -> "The in-sync replica may lack records";
          case LAST_IN_SYNC -> "%s %s last in sync".formatted(brokers, single ? "was" : "were");
          case NEWER_ON_DISK -> "%s %s newer records".formatted(brokers, single ? "has" : "have");
          case LAST_LEADER_RESTARTED -> "The last leader is back, and may lack records";
          case DIVERGED -> "%s and the live replicas have different records".formatted(brokers);
          case SEEN_WITH_MORE -> brokers + " had newer records when last seen";
          case STARTING_WITH_MORE ->
              "%s %s starting %s newer records"
                  .formatted(
                      brokers,
                      are,
                      offlineCase.evidence() == OfflineCase.Evidence.READ
                          ? "with"
                          : "and may have");
          case LIVE_HAVE_ALL -> "Live replicas have all records";
          case RECORDS_LOST ->
              brokers
                  + (offlineCase.about().size() == 1 ? " lacks" : " lack")
                  + " committed records";
          case UNREADABLE -> brokers + " cannot be read";
          case DECLARED_LOST -> "%s %s lost".formatted(brokers, are);
          case NO_IN_SYNC -> "No in-sync replica is up";
          case ELR_UNKNOWN -> "The ELR is unknown";
          case NOT_AUTHORIZED -> "READ permission is missing";
          case SILENT -> "Replicas are not responding";
          case LOGS_UNREADABLE -> "Logs cannot be read";
          case NEEDS_BROKER -> "No replica is up";
          case NEEDS_STALE_BROKER -> "No replica is up, and the in-sync ones are lost";
          case ALL_LOST -> "All replicas are lost";
          case ONLINE -> "Back online";
        };
    return switch (offlineCase.evidence()) {
      case NOT_NEEDED, NOT_READ -> cause;
      case READ ->
          offlineCase.cause() == OfflineCase.Cause.NEWER_ON_DISK
                  || offlineCase.cause() == OfflineCase.Cause.DIVERGED
                  || offlineCase.cause() == OfflineCase.Cause.STARTING_WITH_MORE
              ? cause
              : cause + ", disk was read";
      case DAMAGED -> cause + ", log damaged";
      case NOT_SUPPLIED -> cause + ", log not found";
      case NOT_LOADABLE -> cause + ", log not loadable";
    };
  }

  /** The next step of a partition or its group, with the estimate of any broker to wait for. */
  public static String nextStep(OfflineCase offlineCase, Map<Integer, BrokerRecovery> recovery) {
    String brokers = Words.ids(offlineCase.actOn());
    String otherwise = offlineCase.allowsElection() ? ", or elect" : "";
    if (!offlineCase.orWaitFor().isEmpty()) {
      otherwise =
          ", or %s for %s"
              .formatted(
                  waitFor(offlineCase.orWaitFor(), recovery), Words.ids(offlineCase.orWaitFor()));
    }
    return switch (offlineCase.step()) {
      case ELECT_WITHOUT_LOSS -> "elect now";
      case ELECT -> "elect";
      case INSPECT ->
          offlineCase.kind() == Decision.Kind.UNDECIDED
              ? "enter shows why"
              : "inspect before electing";
      case WAIT, WAIT_FOR_MORE ->
          waitFor(offlineCase.actOn(), recovery)
              + (offlineCase.kind() == Decision.Kind.AWAIT_BROKER && offlineCase.returnsWhole()
                  ? ", no loss if complete"
                  : " for " + brokers);
      case START -> "start " + brokers;
      case START_IF_INTACT -> "start %s if intact%s".formatted(brokers, otherwise);
      case FIX -> "fix " + brokers + otherwise;
      case SAVE_FIRST -> "salvage, then start " + brokers;
      case REPAIR -> "repair " + brokers + otherwise;
      case KEEP_DOWN_AND_ELECT -> "keep %s down, elect".formatted(brokers);
      case KEEP_DOWN -> "keep %s down for now".formatted(brokers);
      case FIX_LOG -> "keep %s down, fix the log".formatted(brokers);
      case STOP_FIRST -> "stop %s first".formatted(brokers);
      case SUPPLY_DIRS -> "add log dirs of " + brokers;
      case RECREATE -> "create empty replicas";
      case NONE -> "";
    };
  }

  /** {@code wait ~4 min}, or {@code wait} without an estimate. */
  public static String waitFor(List<Integer> brokers, Map<Integer, BrokerRecovery> recovery) {
    return BrokerRecovery.timeLeft(brokers, recovery)
        .map(left -> "wait " + Words.about(left))
        .orElse("wait");
  }
}
