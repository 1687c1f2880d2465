package dev.kafkarecovery.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The values of a repeated option: {@code ID=VALUE} for one broker, and one for all others. */
public record PerBroker(Map<Integer, String> named, Optional<String> others) {
  public static final PerBroker NONE = new PerBroker(Map.of(), Optional.empty());
  private static final Pattern NAMED = Pattern.compile("\\s*(\\d{1,9})\\s*=(.*)", Pattern.DOTALL);

  /** Throws an {@link IllegalArgumentException} whose clause does not repeat a value. */
  public static PerBroker parse(List<String> entries) {
    Map<Integer, String> named = new TreeMap<>();
    List<String> others = new ArrayList<>();
    for (String entry : entries) {
      Matcher parts = NAMED.matcher(entry);
      String value = (parts.matches() ? parts.group(2) : entry).strip();
      if (value.isEmpty()) {
        throw new IllegalArgumentException("a value is empty");
      }
      if (!parts.matches()) {
        others.add(value);
      } else if (named.put(Integer.valueOf(parts.group(1)), value) != null) {
        throw new IllegalArgumentException("broker %s is named twice".formatted(parts.group(1)));
      }
    }
    if (others.size() > 1) {
      throw new IllegalArgumentException(
          "only one value can be for all brokers; write the others as ID=VALUE");
    }
    return new PerBroker(named, others.stream().findFirst());
  }

  public Optional<String> of(int broker) {
    return Optional.ofNullable(named.get(broker)).or(() -> others);
  }

  public boolean isEmpty() {
    return named.isEmpty() && others.isEmpty();
  }

  /** Without the values, in which there may be a secret. */
  @Override
  public String toString() {
    return "PerBroker" + named.keySet();
  }
}
