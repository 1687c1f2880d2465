package dev.kafkarecovery.cli.v1;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.text.nodes.LogRecoveryTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Brokers and their log recovery. */
public final class BrokersV1 {
  private static final String NOT_COUNTED = "the broker currently reports no log count";

  private BrokersV1() {}

  /** The document of --show-log-recovery. */
  public static Object document(
      ClusterSnapshot snapshot, long offline, LogRecoveryTable brokers, List<String> problems) {
    return FieldsV1.document(FieldsV1.RECOVERY_TOOL)
        .put("clusterId", snapshot.clusterId())
        .put("takenAt", snapshot.takenAt())
        .put("offlinePartitions", offline)
        .put("brokers", of(brokers, /* withRecovery= */ true))
        .put("problems", problems);
  }

  static List<FieldsV1> of(LogRecoveryTable brokers, boolean withRecovery) {
    return brokers.rows().stream().map(row -> broker(row, withRecovery)).toList();
  }

  private static FieldsV1 broker(LogRecoveryTable.Row row, boolean withRecovery) {
    Broker broker = row.broker();
    return new FieldsV1()
        .put("broker", broker.id())
        .put("registration", broker.live() ? "SERVING" : broker.state().name())
        .put("heals", broker.live() ? null : row.bringsBack())
        .put(
            "recovery",
            withRecovery ? recovery(row.recovery().orElseGet(() -> fromMetadata(broker))) : null);
  }

  /** Scripts wait for the state SERVING, so a broker that was not asked needs one too. */
  private static BrokerRecovery fromMetadata(Broker broker) {
    String detail =
        broker.live()
            ? broker.unreachable().map(Broker.Unreachable::detail).orElse("serving")
            : "no reading from --addon, --jmx or --metrics-url";
    return new BrokerRecovery(
        broker.id(),
        broker.serving() ? BrokerRecovery.State.SERVING : BrokerRecovery.State.UNKNOWN,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(Reason.NOT_REQUESTED, detail),
        0,
        detail);
  }

  private static FieldsV1 recovery(BrokerRecovery recovery) {
    Observed<Integer> left =
        FieldsV1.known(recovery.logsLeft().stream().boxed().findFirst(), NOT_COUNTED);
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

  static FieldsV1 progress(BrokerRecovery recovery) {
    String state =
        switch (recovery.state()) {
          case STARTING -> "NOT_LOADING";
          case SHUTTING_DOWN -> "STOPPING";
          case RECOVERING, LOADED, SERVING, UNKNOWN -> recovery.state().name();
        };
    Optional<Integer> percent =
        Optional.of(recovery.loaded()).filter(part -> part >= 0).map(part -> (int) (part * 100));
    return new FieldsV1()
        .put("state", state)
        .observed("loadedPercent", FieldsV1.known(percent, NOT_COUNTED))
        .observed("timeLeftMs", recovery.timeLeft().map(Duration::toMillis));
  }
}
