package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.causes.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Corrects what a log tells by what Kubernetes knows: a killed process writes no last line. */
final class PodEvidence {
  private static final Duration STATUS_LAG = Duration.ofSeconds(15);

  private PodEvidence() {}

  /**
   * @param endsAtFormat whether the log ends where a start script begins to format
   */
  static BrokerRecovery add(BrokerRecovery byLog, NodePod pod, boolean endsAtFormat) {
    NodePod.History history = pod.history();
    Optional<StartFault> lastEnd = lastEnd(history);
    List<String> notes = new ArrayList<>(byLog.start().notes());
    if (pod.runs()) {
      lastEnd
          .filter(fault -> !byLog.start().faults().contains(fault))
          .ifPresent(fault ->
              notes.add(
                  "Its last run ended because %s. %s"
                      .formatted(fault.clause(), String.join(" ", fault.advice()))));
      return byLog.with(start(byLog.start().faults(), byLog.start().loadedEnds(), notes));
    }
    List<StartFault> faults = new ArrayList<>(byLog.start().faults());
    if (byLog.timeLeft().isUnknown(Reason.UNSUPPORTED)) {
      // They ask for a better log, and Kubernetes has no other.
      notes.clear();
    }
    if (pod.state() == NodePod.State.HELD) {
      // The hold itself may have cut a start short.
      faults.removeIf(fault -> Causes.of(fault).equals(Causes.KILLED));
      notes.add(0, "Its pod is held.");
    } else if (pod.state() == NodePod.State.WAITING && history.blocker().isEmpty()) {
      // It was just released, so its log is of the time before the repair.
      faults.clear();
    } else if (!history.blocker().isEmpty()) {
      faults.add(0, Causes.POD_WAITING.fault("").withFinding(history.blocker()));
    } else if (lastEnd.isPresent()) {
      faults.removeIf(fault -> List.of(Causes.KILLED, Causes.UNKNOWN).contains(Causes.of(fault)));
      faults.remove(lastEnd.get());
      faults.add(0, lastEnd.get());
    } else if (endsAtFormat && history.lastExit().orElse(0) == 1 && backsOff(history)) {
      faults.add(0, Causes.SILENT_FORMAT.fault(""));
    }
    boolean staysDown = !faults.isEmpty() || pod.state() == NodePod.State.HELD;
    String detail =
        switch (pod.state()) {
          case HELD -> "its pod is held";
          case WAITING -> "its pod is being created";
          case RESTARTING, RUNNING, READY -> "its container has ended, and restarts by itself";
        };
    if (byLog.timeLeft().isUnknown(Reason.FAILED) && pod.state() == NodePod.State.RESTARTING) {
      notes.add("Its log was not read: %s.".formatted(byLog.detail()));
    }
    return new BrokerRecovery(
        byLog.broker(),
        BrokerRecovery.State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(staysDown ? Reason.NOT_LIVE : Reason.RECOVERING, detail),
        byLog.restarts(),
        detail,
        start(faults, Map.of(), notes));
  }

  /** Otherwise the log may already be that of the next run, which is still formatting. */
  private static boolean backsOff(NodePod.History history) {
    return history.restartIn().filter(left -> left.compareTo(STATUS_LAG) > 0).isPresent();
  }

  /** The cause of the last end, if Kubernetes itself has ended that run. */
  static Optional<StartFault> lastEnd(NodePod.History history) {
    if (history.outOfMemory()) {
      return Optional.of(Causes.OOM_KILLED.fault(""));
    }
    return history.probe().isEmpty()
        ? Optional.empty()
        : Optional.of(Causes.PROBE.fault("").withFinding(history.probe()));
  }

  private static BrokerStart start(
      List<StartFault> faults, Map<TopicPartition, Long> ends, List<String> notes) {
    return BrokerStart.withoutVerdict(
        faults, ends, notes, /* diskChecked= */ false, /* pending= */ false);
  }
}
