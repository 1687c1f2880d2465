package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Where to read the brokers' log recovery.
 *
 * @param text as its option has it
 */
public record SourceAddresses(Kind kind, String text) {
  private static final Pattern ENTRY = Pattern.compile("(\\d+\\s*=\\s*|)([^,\\s]+)");

  /** The kind of source. */
  public enum Kind {
    JMX("jmx"),
    EXPORTER("metrics-url"),
    LOG("broker-log"),
    LOG_COMMAND("broker-log-command"),
    SHELL("broker-shell");

    private final String setting;

    Kind(String setting) {
      this.setting = setting;
    }

    /** The name of its option and configuration key. */
    public String setting() {
      return setting;
    }

    /** Whether it is a port that serves gauges. */
    public boolean gauges() {
      return this == JMX || this == EXPORTER;
    }
  }

  /** What typed addresses can mean: a port without a URL may be JMX or an exporter. */
  public static List<SourceAddresses> meanings(String typed) {
    String first = typed.replaceFirst("^\\d+\\s*=\\s*", "");
    if (first.matches("[/~.]\\S*(\\s*[,;].*)?")) {
      return List.of(new SourceAddresses(Kind.LOG, typed));
    }
    if (first.matches("[A-Za-z/~.][^\\s:,]*\\s+[^\\s,=].*")) {
      return List.of(
          new SourceAddresses(
              first.matches(".*\\b(journalctl|logs|tail|cat)\\s.*") ? Kind.LOG_COMMAND : Kind.SHELL,
              typed));
    }
    if (typed.contains("/")) {
      return List.of(new SourceAddresses(Kind.EXPORTER, typed));
    }
    String urls =
        ENTRY
            .matcher(typed)
            .replaceAll(entry ->
                entry.group(2).matches("\\d+")
                    ? "$1http://{host}:$2/metrics"
                    : "$1http://$2/metrics");
    return List.of(new SourceAddresses(Kind.JMX, typed), new SourceAddresses(Kind.EXPORTER, urls));
  }

  /**
   * Refuses addresses that would show one broker's progress for another.
   *
   * @throws InvalidOptionException also if they cannot be understood
   */
  public void checkDistinct(List<Broker> brokers) {
    String option = "--" + kind.setting();
    BrokerAddresses<?> addresses = addresses();
    Map<String, Integer> owners = new HashMap<>();
    for (Broker broker : brokers) {
      Optional<Integer> other =
          addresses
              .of(broker)
              .asOptional()
              .map(address -> owners.put(address.toString(), broker.id()));
      if (other.isPresent()) {
        throw new InvalidOptionException(
            option,
            "brokers %d and %d would have the same address; give each its own, as in %d=PORT,%d=PORT"
                .formatted(other.get(), broker.id(), other.get(), broker.id()));
      }
    }
  }

  private BrokerAddresses<?> addresses() {
    String option = "--" + kind.setting();
    return kind == Kind.JMX
        ? BrokerAddresses.hostPorts(option, text)
        : BrokerAddresses.urls(option, text);
  }

  /** The brokers that have a port of their own. */
  public Set<Integer> named() {
    return addresses().named();
  }
}
