package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings of a replication throttle. Entries that others have made are kept. */
public final class Throttle {
  /** The controller refuses values of more than 32,767 characters. */
  private static final int LONGEST_LIST = 30_000;

  private Throttle() {}

  /** What limits these moves to so many bytes per second on each broker. */
  public static Map<SettingKey, String> settings(List<ReplicaMove> moves, long rate) {
    Map<SettingKey, Set<String>> parts = new LinkedHashMap<>();
    for (ReplicaMove move : moves) {
      List<Integer> added = move.added();
      for (int broker : added.isEmpty() ? added : move.to()) {
        if (!move.partition().down().contains(broker)) {
          String side = added.contains(broker) ? "follower" : "leader";
          parts.put(rateKey(side, broker), Set.of("" + rate));
          parts
              .computeIfAbsent(listKey(side, move.id()), any -> new LinkedHashSet<>())
              .add(move.id().partition() + ":" + broker);
        }
      }
    }
    Map<SettingKey, String> settings = new LinkedHashMap<>();
    parts.forEach((key, entries) -> settings.put(key, String.join(",", entries)));
    return settings;
  }

  /** The value to send: a list of replicas is added to the present one, others replace it. */
  public static String merged(SettingKey key, Optional<String> present, String wanted) {
    if (!isList(key)) {
      return wanted;
    }
    Set<String> entries = entries(present.orElse("") + "," + wanted);
    String list = String.join(",", entries);
    return entries.contains("*") || list.length() > LONGEST_LIST ? "*" : list;
  }

  /**
   * The value without what this tool has set. It equals the present one if nothing of that is left.
   */
  public static Optional<String> undone(RepairEvent.Setting setting, Optional<String> present) {
    if (present.filter(setting.values()::contains).isPresent()) {
      return setting.previous();
    }
    if (!isList(setting.key())) {
      return present;
    }
    Set<String> own = entries(String.join(",", setting.values()));
    own.removeAll(entries(setting.previous().orElse("")));
    Set<String> left = entries(present.orElse(""));
    if (!left.removeAll(own)) {
      return present;
    }
    return left.isEmpty() ? Optional.empty() : Optional.of(String.join(",", left));
  }

  /** The list and the rate that can limit a leader, then those of its follower. */
  public static List<SettingKey> keys(TopicPartition id, int leader, int follower) {
    return List.of(
        listKey("leader", id),
        rateKey("leader", leader),
        listKey("follower", id),
        rateKey("follower", follower));
  }

  private static SettingKey listKey(String side, TopicPartition id) {
    return new SettingKey(
        SettingKey.Scope.TOPIC, id.topic(), side + ".replication.throttled.replicas");
  }

  private static SettingKey rateKey(String side, int broker) {
    return new SettingKey(
        SettingKey.Scope.BROKER, "" + broker, side + ".replication.throttled.rate");
  }

  /** The rates in bytes per second that limit this follower. */
  public static Map<SettingKey, Long> limiting(
      TopicPartition id, int leader, int follower, Function<SettingKey, Optional<String>> values) {
    List<SettingKey> keys = keys(id, leader, follower);
    Map<SettingKey, Long> rates = new LinkedHashMap<>();
    for (int side = 0; side < keys.size(); side += 2) {
      SettingKey rate = keys.get(side + 1);
      if (!Collections.disjoint(
          entries(values.apply(keys.get(side)).orElse("")),
          Set.of("*", id.partition() + ":" + rate.name()))) {
        values
            .apply(rate)
            .map(String::strip)
            .filter(value -> value.matches("\\d{1,18}"))
            .ifPresent(value -> rates.put(rate, Long.valueOf(value)));
      }
    }
    return rates;
  }

  public static boolean isList(SettingKey key) {
    return key.key().endsWith(".throttled.replicas");
  }

  private static Set<String> entries(String list) {
    return Stream.of(list.split(",", -1))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
