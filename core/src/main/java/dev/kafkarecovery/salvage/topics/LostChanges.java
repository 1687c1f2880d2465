package dev.kafkarecovery.salvage.topics;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the lost records of an application's topic did, by names and numbers alone.
 *
 * @param connectors by name
 * @param schemaIds those that were registered
 */
public record LostChanges(SortedMap<String, Change> connectors, Set<Long> schemaIds) {
  private static final Pattern CONNECTOR = Pattern.compile("(?s)(connector|target-state)-(.+)");
  private static final Pattern POSITION = Pattern.compile("\\[\"((?:[^\"\\\\]|\\\\.){1,500})\",");
  private static final Pattern SCHEMA_ID = Pattern.compile("\"id\"\\s*:\\s*(\\d{1,18})");

  /** What happened to a connector. */
  public enum Change {
    CREATED,
    CHANGED,
    /** The earlier records could not all be read. */
    CREATED_OR_CHANGED,
    DELETED,
    /** It was paused, stopped or resumed. */
    STATE,
    POSITION
  }

  /**
   * Sums up the lost records.
   *
   * @param earlier all records before them; empty if those could not be read
   */
  public static LostChanges of(
      TopicKind kind, List<TopicRecord> lost, Optional<List<TopicRecord>> earlier) {
    LostChanges changes = new LostChanges(new TreeMap<>(), new TreeSet<>());
    Optional<Set<String>> existing = earlier.map(LostChanges::existing);
    for (TopicRecord record : lost) {
      switch (kind) {
        case CONNECT_CONFIGS -> changes.addConfig(record, existing);
        case CONNECT_OFFSETS ->
            first(POSITION, record.key())
                .ifPresent(name -> changes.connectors.put(name, Change.POSITION));
        case SCHEMA_REGISTRY ->
            first(SCHEMA_ID, record.value()).map(Long::valueOf).ifPresent(changes.schemaIds::add);
        default -> {}
      }
    }
    if (kind == TopicKind.SCHEMA_REGISTRY) {
      // A known schema keeps its ID under another subject.
      for (TopicRecord record : earlier.orElse(List.of())) {
        first(SCHEMA_ID, record.value()).map(Long::valueOf).ifPresent(changes.schemaIds::remove);
      }
    }
    return changes;
  }

  /** The keys whose last record is no tombstone. */
  private static Set<String> existing(List<TopicRecord> records) {
    Set<String> keys = new HashSet<>();
    for (TopicRecord record : records) {
      if (record.value().isEmpty()) {
        keys.remove(record.key());
      } else {
        keys.add(record.key());
      }
    }
    return keys;
  }

  private void addConfig(TopicRecord record, Optional<Set<String>> existing) {
    Matcher key = CONNECTOR.matcher(record.key());
    if (!key.matches()) {
      return;
    }
    String name = TopicRecord.decode(key.group(2));
    if (key.group(1).equals("target-state")) {
      connectors.putIfAbsent(name, Change.STATE);
    } else if (record.value().isEmpty()) {
      connectors.put(name, Change.DELETED);
    } else if (existing.isEmpty()) {
      connectors.put(name, Change.CREATED_OR_CHANGED);
    } else {
      connectors.put(name, existing.get().contains(record.key()) ? Change.CHANGED : Change.CREATED);
    }
  }

  private static Optional<String> first(Pattern pattern, String text) {
    Matcher found = pattern.matcher(text);
    return found.find() ? Optional.of(TopicRecord.decode(found.group(1))) : Optional.empty();
  }
}
