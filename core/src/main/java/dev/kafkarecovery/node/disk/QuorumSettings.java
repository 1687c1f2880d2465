package dev.kafkarecovery.node.disk;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What a node's {@code server.properties} says about the KRaft quorum.
 *
 * @param voters the address of each voter in {@code controller.quorum.voters}; empty in a dynamic
 *     quorum
 * @param listeners the controller entries of {@code listeners}, such as {@code CONTROLLER://:9093}
 * @param advertised those of {@code advertised.listeners}; absent if that is not set
 * @param migrating whether it takes part in a migration from ZooKeeper
 */
public record QuorumSettings(
    Map<Integer, String> voters,
    List<String> listeners,
    Optional<List<String>> advertised,
    boolean migrating) {
  public static final String VOTERS = "controller.quorum.voters";
  private static final Pattern VOTER = Pattern.compile("(\\d{1,9})@([\\w.:%\\[\\]-]+:\\d{1,5})");
  private static final Pattern LISTENER =
      Pattern.compile("(\\w[\\w-]*)://[\\w.:%\\[\\]-]*:\\d{1,5}");

  public static QuorumSettings of(Properties settings) {
    Map<Integer, String> voters = new TreeMap<>();
    VOTER
        .matcher(settings.getProperty(VOTERS, ""))
        .results()
        .forEach(match -> voters.put(Integer.valueOf(match.group(1)), match.group(2)));
    List<String> names =
        List.of(
            settings
                .getProperty("controller.listener.names", "")
                .strip()
                .toUpperCase(Locale.ROOT)
                .split("\\s*,\\s*", -1));
    return new QuorumSettings(
        voters,
        entries(settings.getProperty("listeners", ""), names),
        Optional.ofNullable(settings.getProperty("advertised.listeners"))
            .map(value -> entries(value, names)),
        Boolean.parseBoolean(
            settings.getProperty("zookeeper.metadata.migration.enable", "").strip()));
  }

  private static List<String> entries(String listeners, List<String> names) {
    return LISTENER
        .matcher(listeners)
        .results()
        .filter(match -> names.contains(match.group(1).toUpperCase(Locale.ROOT)))
        .map(MatchResult::group)
        .toList();
  }
}
