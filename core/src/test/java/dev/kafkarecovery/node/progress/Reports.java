package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.node.progress.RecoveryGauges.LogDir;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Builds what brokers report. */
final class Reports {
  static final Instant STARTED = Instant.parse("2025-11-29T12:00:00Z");

  static Broker broker(int id, Broker.State state) {
    return new Broker(id, "127.0.0.1", 9092, "", state);
  }

  /** Of a broker in Kafka's state 2, recovery, unless the state is changed. */
  static RecoveryGauges gauges(LogDir... dirs) {
    return gauges(2, STARTED, dirs);
  }

  static RecoveryGauges gauges(int brokerState, Instant started, LogDir... dirs) {
    return new RecoveryGauges(
        OptionalInt.of(brokerState), Optional.of(started), OptionalInt.empty(), List.of(dirs));
  }

  /** Of a source that knows neither broker state nor process. */
  static RecoveryGauges countsOnly(LogDir... dirs) {
    return new RecoveryGauges(
        OptionalInt.empty(), Optional.empty(), OptionalInt.empty(), List.of(dirs));
  }

  static LogDir dir(String path, int logs) {
    return dir(path, logs, OptionalInt.empty(), OptionalLong.empty());
  }

  static LogDir dir(String path, int logs, OptionalInt segments, OptionalLong bytes) {
    return new LogDir(path, false, OptionalInt.of(logs), segments, bytes);
  }

  static LogDir offline(String path) {
    return new LogDir(path, true, OptionalInt.of(0), OptionalInt.empty(), OptionalLong.empty());
  }
}
