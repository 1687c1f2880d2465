package dev.kafkarecovery.node.progress;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * What one broker reported about its start at one moment (KIP-831).
 *
 * @param brokerState Kafka's {@code BrokerState}: 0 not running, 1 starting, 2 recovery, 3 running,
 *     6 pending controlled shutdown, 7 shutting down; empty where the source does not tell
 * @param processStarted tells one process from the next; empty where the source does not tell
 * @param logsLoaded logs loaded so far; empty where they are not counted
 * @param exported they come from an exporter, whose rules may omit some
 */
public record RecoveryGauges(
    OptionalInt brokerState,
    Optional<Instant> processStarted,
    OptionalInt logsLoaded,
    List<LogDir> logDirs,
    boolean exported) {
  /**
   * A log directory.
   *
   * @param path empty where the source counts the logs of the whole broker
   * @param offline its gauge reads 0 then, and nothing in it is loaded
   * @param logsLeft logs still to load; empty where the broker has no such gauge, as before loading
   *     starts and after it ends
   * @param segmentsLeft segments still to recover, only of the logs that are being recovered now;
   *     empty where none is
   * @param bytesLeft bytes still to recover; empty where they are not counted
   */
  public record LogDir(
      String path,
      boolean offline,
      OptionalInt logsLeft,
      OptionalInt segmentsLeft,
      OptionalLong bytesLeft) {}

  public RecoveryGauges {
    logDirs = List.copyOf(logDirs);
  }

  public RecoveryGauges(
      OptionalInt brokerState,
      Optional<Instant> processStarted,
      OptionalInt logsLoaded,
      List<LogDir> logDirs) {
    this(brokerState, processStarted, logsLoaded, logDirs, /* exported= */ false);
  }

  RecoveryGauges fromExporter() {
    return new RecoveryGauges(
        brokerState, processStarted, logsLoaded, logDirs, /* exported= */ true);
  }

  /** The directories that are being loaded: online, and with a gauge. */
  List<LogDir> loading() {
    return logDirs.stream().filter(dir -> !dir.offline() && dir.logsLeft().isPresent()).toList();
  }

  int logsLeft() {
    return loading().stream().mapToInt(dir -> dir.logsLeft().orElse(0)).sum();
  }

  int segmentsLeft() {
    return logDirs.stream().mapToInt(dir -> dir.segmentsLeft().orElse(0)).sum();
  }

  List<String> offlineDirs() {
    return logDirs.stream().filter(LogDir::offline).map(LogDir::path).toList();
  }
}
