package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.node.log.BrokerRun;
import java.util.List;
import java.util.Optional;

/**
 * Judges a crash-looping pod by its last failure, also while its next run is going on. Otherwise
 * each run would replace the cause and the remedy with the advice to wait. For one thread.
 */
final class CrashLoop {
  private Optional<BrokerRecovery> lastComplete = Optional.empty();

  /**
   * Returns the reading with the faults that the pod's current run is expected to end in. The disk
   * or the cluster can still show that they are mended.
   *
   * @param runs in the pod's log, oldest first
   */
  static BrokerRecovery withExpectedFaults(
      BrokerRecovery byLog, NodePod pod, List<BrokerRun> runs) {
    if (!pod.crashLoops() || byLog.willNotStart()) {
      return byLog;
    }
    List<StartFault> logged = List.of();
    if (runs.size() > 1) {
      BrokerRun failed = runs.get(runs.size() - 2);
      if (runs.get(runs.size() - 1).cameFurtherThan(failed)) {
        return byLog;
      }
      logged = failed.faults();
    }
    List<StartFault> faults = PodEvidence.lastEnd(pod.history()).map(List::of).orElse(logged);
    // The log's notes would repeat these faults.
    return faults.isEmpty()
        ? byLog
        : byLog.with(
            BrokerStart.withoutVerdict(
                faults,
                byLog.start().loadedEnds(),
                List.of(),
                /* diskChecked= */ false,
                /* pending= */ false));
  }

  /**
   * Returns what to show. Each failure has the disk judged again, and the last diagnosis stands
   * meanwhile.
   */
  BrokerRecovery steady(BrokerRecovery reading, NodePod pod) {
    if (!pod.crashLoops()) {
      lastComplete = Optional.empty();
    } else if (!reading.start().pending()) {
      lastComplete = Optional.of(reading).filter(BrokerRecovery::willNotStart);
    }
    return lastComplete.orElse(reading);
  }
}
