package dev.kafkarecovery.jsonv1;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.text.LogRecoveryTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Brokers and their log recovery. */
public final class BrokersV1 {
  private static final String NOT_COUNTED = "the broker does not count its logs now";

  private BrokersV1() {}

  /** The document of --show-log-recovery. */
  public static Object document(
      ClusterSnapshot snapshot, long offline, LogRecoveryTable brokers, List<String> problems) {
    return Fields.document(Fields.RECOVERY_TOOL)
        .put("clusterId", snapshot.clusterId())
        .put("takenAt", snapshot.takenAt())
        .put("offlinePartitions", offline)
        .put("brokers", of(brokers))
        .put("problems", problems);
  }

  static List<Fields> of(LogRecoveryTable brokers) {
    return brokers.rows().stream().map(BrokersV1::broker).toList();
  }

  private static Fields broker(LogRecoveryTable.Row row) {
    Broker broker = row.broker();
    return new Fields()
        .put("broker", broker.id())
        .put("registration", broker.live() ? "SERVING" : broker.state().name())
        .put("heals", broker.live() ? null : row.bringsBack())
        .put("recovery", row.recovery().map(BrokersV1::recovery));
  }

  private static Fields recovery(BrokerRecovery recovery) {
    Observed<Integer> left =
        Fields.known(recovery.logsLeft().stream().boxed().findFirst(), NOT_COUNTED);
    return progress(recovery)
        .put("sentence", recovery.detail())
        .observed("logsLeft", left)
        .put("logsInAll", recovery.logsTotal())
        .put("restarts", recovery.restarts())
        .notCollected(
            "at",
            "source",
            "staleMetric",
            "logsLoaded",
            "bytesLeft",
            "pace",
            "logsPerMinute",
            "bytesPerSecond",
            "logDirs")
        // Version 1 always had an array here.
        .put("logDirs", List.of());
  }

  static Fields progress(BrokerRecovery recovery) {
    String state =
        switch (recovery.state()) {
          case STARTING -> "NOT_LOADING";
          case SHUTTING_DOWN -> "STOPPING";
          case RECOVERING, LOADED, SERVING, UNKNOWN -> recovery.state().name();
        };
    Optional<Integer> percent =
        Optional.of(recovery.loaded()).filter(part -> part >= 0).map(part -> (int) (part * 100));
    return new Fields()
        .put("state", state)
        .observed("loadedPercent", Fields.known(percent, NOT_COUNTED))
        .observed("timeLeftMs", recovery.timeLeft().map(Duration::toMillis));
  }
}
