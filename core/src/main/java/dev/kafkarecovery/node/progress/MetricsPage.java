package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.node.progress.GaugeCollector.Gauge;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the gauges of interest on a page in Prometheus' text format. */
final class MetricsPage {
  /** {@code name{label="value",...} number timestamp}. */
  private static final Pattern SAMPLE =
      Pattern.compile(
          "([a-zA-Z_:][\\w:]*)\\s*(?:\\{(.*)})?\\s+([-+]?[\\d.NI]\\S*)(?:\\s+\\S+)?\\s*");

  private static final Pattern LABEL =
      Pattern.compile("(\\w+)\\s*=\\s*\"((?:[^\"\\\\]++|\\\\.)*+)\"");

  private static final Pattern STATE_FIELD = Pattern.compile("\"(\\w+)\"\\s*:\\s*(\\d{1,9})");
  private static final Pattern NAME_LABEL = Pattern.compile("\\bname=\"(\\w+)\"");

  private final Map<String, Optional<Gauge>> gaugesByName = new HashMap<>();
  private final GaugeCollector gauges = new GaugeCollector();
  private boolean anySample;
  private boolean html;
  private boolean strimzi;

  MetricsPage(Map<String, Gauge> ownNames) {
    ownNames.forEach((name, gauge) -> gaugesByName.put(name, Optional.of(gauge)));
  }

  /**
   * Parses {@code MEANING=NAME,...}, where a meaning is the name of a {@link Gauge} as in {@code
   * remaining-logs}.
   *
   * @throws InvalidOptionException if an entry cannot be understood
   */
  static Map<String, Gauge> parseNames(String text) {
    Map<String, Gauge> meanings = new TreeMap<>();
    for (Gauge gauge : Gauge.values()) {
      meanings.put(gauge.name().toLowerCase(Locale.ROOT).replace('_', '-'), gauge);
    }
    Map<String, Gauge> gauges = new HashMap<>();
    for (String entry : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      String[] parts = entry.strip().split("\\s*=\\s*", 2);
      Gauge gauge = meanings.get(parts[0]);
      if (gauge == null || parts.length < 2 || parts[1].isEmpty()) {
        throw new InvalidOptionException(
            "--metrics-names",
            "'%s' is not MEANING=NAME with one of %s"
                .formatted(entry.strip(), String.join(", ", meanings.keySet())));
      }
      gauges.put(parts[1], gauge);
    }
    return gauges;
  }

  void addLine(String line) {
    if (!anySample && line.startsWith("{") && line.contains("brokerState")) {
      // Strimzi's /v1/broker-state.
      STATE_FIELD
          .matcher(line)
          .results()
          .forEach(field ->
              Gauge.named(field.group(1)).ifPresent(gauge -> add(gauge, "", field.group(2))));
      anySample = true;
      strimzi = true;
      return;
    }

    Matcher sample = SAMPLE.matcher(line);
    if (!sample.matches()) {
      html |= !anySample && line.stripLeading().startsWith("<");
      return;
    }
    anySample = true;
    String labels = sample.group(2) == null ? "" : sample.group(2);
    // With the exporter's default names a label says which gauge it is.
    Matcher nameLabel = NAME_LABEL.matcher(labels);
    String name = sample.group(1) + (nameLabel.find() ? "_" + nameLabel.group(1) : "");
    gaugesByName
        .computeIfAbsent(name, Gauge::named)
        .ifPresent(gauge -> add(gauge, labels, sample.group(3)));
  }

  private void add(Gauge gauge, String labels, String number) {
    if (gauge == Gauge.LOG_END_OFFSET) {
      String topic = label(labels, "topic");
      if (!topic.isEmpty()) {
        gauges.addLog(topic);
      }
      return;
    }
    try {
      double value = Double.parseDouble(number);
      if (Double.isFinite(value)) {
        gauges.add(gauge, label(labels, "dir") + label(labels, "logdirectory"), value);
      }
    } catch (NumberFormatException e) {
      // Prometheus' words for what is no number: the gauge tells nothing.
    }
  }

  /** Empty where there is no such label. */
  private static String label(String labels, String lowerCaseName) {
    Matcher label = LABEL.matcher(labels);
    while (label.find()) {
      if (label.group(1).toLowerCase(Locale.ROOT).equals(lowerCaseName)) {
        return label.group(2).replaceAll("\\\\(.)", "$1");
      }
    }
    return "";
  }

  /** What the page tells; empty if it is no page of metrics. */
  Optional<RecoveryGauges> gauges() {
    return anySample && !html
        ? Optional.of(strimzi ? gauges.gauges() : gauges.gauges().fromExporter())
        : Optional.empty();
  }
}
