package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.node.progress.RecoveryGauges.LogDir;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.management.ObjectName;

/** Puts the single gauges of a broker together, whatever source they come from. */
final class GaugeCollector {
  /** The gauges of interest. */
  enum Gauge {
    REMAINING_LOGS("remainingLogsToRecover"),
    /** One for each recovery thread. */
    REMAINING_SEGMENTS("remainingSegmentsToRecover"),
    LOG_DIR_OFFLINE("LogDirectoryOffline"),
    BROKER_STATE("BrokerState"),
    /** In seconds since 1970. */
    START_SECONDS("process_start_time_seconds"),
    /** One for each log that is loaded. */
    LOG_END_OFFSET("LogEndOffset"),
    /** The add-on's, of the whole broker; 0 also while nothing is loaded. */
    BROKER_REMAINING_LOGS("remainingLogsToRecovery"),
    /** The add-on's. */
    REMAINING_BYTES("remainingBytesToRecovery");

    private final String plainName;

    Gauge(String name) {
      plainName = plain(name);
    }

    /**
     * By its name in JMX, or by a longer one that ends in it, as exporters make them: in any case,
     * with or without underscores, with or without the attribute's name Value.
     */
    static Optional<Gauge> named(String name) {
      String plain = plain(name).replaceFirst("value$", "");
      return Stream.of(values()).filter(gauge -> plain.endsWith(gauge.plainName)).findFirst();
    }

    private static String plain(String name) {
      return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
  }

  private final Map<String, Map<Gauge, Double>> byDir = new TreeMap<>();

  /**
   * Adds one gauge.
   *
   * @param dir the log directory, with or without JMX's quotes; empty for the whole broker
   */
  void add(Gauge gauge, String dir, double value) {
    boolean summed = gauge == Gauge.REMAINING_SEGMENTS || gauge == Gauge.LOG_END_OFFSET;
    byDir
        .computeIfAbsent(unquoted(dir), path -> new EnumMap<>(Gauge.class))
        .merge(gauge, value, (before, more) -> summed ? before + more : more);
  }

  /** Counts a log as loaded. The metadata's own log is not among those that are left to load. */
  void addLog(String topic) {
    if (!unquoted(topic).equals("__cluster_metadata")) {
      add(Gauge.LOG_END_OFFSET, "", 1);
    }
  }

  private static String unquoted(String text) {
    try {
      return text.startsWith("\"") ? ObjectName.unquote(text) : text;
    } catch (IllegalArgumentException e) {
      return text;
    }
  }

  RecoveryGauges gauges() {
    List<LogDir> dirs = new ArrayList<>();
    byDir.forEach((path, gauges) -> {
      if (!path.isEmpty() || gauges.containsKey(Gauge.REMAINING_LOGS)) {
        dirs.add(logDir(path, value(gauges, Gauge.REMAINING_LOGS), gauges));
      }
    });
    Map<Gauge, Double> broker = byDir.getOrDefault("", Map.of());
    OptionalDouble counted = value(broker, Gauge.BROKER_REMAINING_LOGS);
    if (counted.orElse(0) > 0 && dirs.stream().allMatch(dir -> dir.logsLeft().isEmpty())) {
      dirs.add(logDir("", counted, broker));
    }
    return new RecoveryGauges(
        toInt(value(broker, Gauge.BROKER_STATE)),
        value(broker, Gauge.START_SECONDS).stream()
            .mapToObj(seconds -> Instant.ofEpochMilli(Math.round(seconds * 1000)))
            .findFirst(),
        toInt(value(broker, Gauge.LOG_END_OFFSET)),
        dirs);
  }

  private static LogDir logDir(String path, OptionalDouble logs, Map<Gauge, Double> gauges) {
    OptionalDouble bytes = value(gauges, Gauge.REMAINING_BYTES);
    return new LogDir(
        path,
        value(gauges, Gauge.LOG_DIR_OFFLINE).orElse(0) == 1,
        toInt(logs),
        toInt(value(gauges, Gauge.REMAINING_SEGMENTS)),
        bytes.isPresent() ? OptionalLong.of((long) bytes.getAsDouble()) : OptionalLong.empty());
  }

  private static OptionalDouble value(Map<Gauge, Double> gauges, Gauge gauge) {
    Double value = gauges.get(gauge);
    return value == null ? OptionalDouble.empty() : OptionalDouble.of(value);
  }

  private static OptionalInt toInt(OptionalDouble value) {
    return value.isPresent() ? OptionalInt.of((int) value.getAsDouble()) : OptionalInt.empty();
  }
}
