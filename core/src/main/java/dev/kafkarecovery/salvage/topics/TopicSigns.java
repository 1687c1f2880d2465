package dev.kafkarecovery.salvage.topics;

import dev.kafkarecovery.cluster.ConsumerGroups;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is known about a topic. A wrong guess withholds records, so a name alone decides little.
 *
 * @param config empty if it could not be read
 * @param records a few; none if none could be read
 */
public record TopicSigns(
    String topic, Map<String, String> config, List<TopicRecord> records, ConsumerGroups groups) {
  /** Whether the groups can tell anything about a topic of this name. */
  public static boolean needsGroups(String topic) {
    return TopicKind.STREAMS_CHANGELOG.isUsualName(topic)
        || TopicKind.STREAMS_REPARTITION.isUsualName(topic);
  }

  /** How many of its first partitions can hold records that tell its kind. */
  public int partitionsToSample() {
    boolean usualName =
        Stream.of(TopicKind.values())
            .anyMatch(kind -> !kind.ofStreams() && kind.isUsualName(topic));
    if (usualName || (compacted() && !needsGroups(topic))) {
      return Integer.MAX_VALUE;
    }
    // Records alone prove only the logs of schemas, which are written to partition 0.
    return keptForever() && !needsGroups(topic) ? 1 : 0;
  }

  /** The first kind that the evidence suffices for. */
  public Recognition guess() {
    for (TopicKind kind : TopicKind.values()) {
      List<Recognition.Sign> signs =
          kind.shape().contradictedBy(records) ? List.of() : signsOf(kind);
      if (suffice(kind, signs)) {
        return new Recognition(topic, kind, signs, application(kind));
      }
    }
    return Recognition.ordinary(topic);
  }

  /** The kind that the operator has given. */
  public Recognition corrected(TopicKind kind) {
    return new Recognition(topic, kind, List.of(Recognition.Sign.OPERATOR), application(kind));
  }

  private List<Recognition.Sign> signsOf(TopicKind kind) {
    List<Recognition.Sign> signs = new ArrayList<>();
    if (records.stream().anyMatch(kind.shape()::proves)) {
      signs.add(Recognition.Sign.RECORDS);
    }
    if (kind.isUsualName(topic)) {
      signs.add(Recognition.Sign.NAME);
    }
    boolean neverCompacted =
        kind == TopicKind.STREAMS_REPARTITION || kind == TopicKind.SCHEMA_HISTORY;
    // The stores of a join keep duplicates, so Streams does not compact their changelogs.
    boolean ofJoin = kind == TopicKind.STREAMS_CHANGELOG && topic.endsWith("-store-changelog");
    if (ofJoin || (neverCompacted ? keptForever() && !compacted() : compacted())) {
      signs.add(Recognition.Sign.SETTINGS);
    }
    if (application(kind).isPresent()) {
      signs.add(Recognition.Sign.GROUP);
    }
    return signs;
  }

  private boolean suffice(TopicKind kind, List<Recognition.Sign> signs) {
    boolean name = signs.contains(Recognition.Sign.NAME);
    boolean shape = signs.contains(Recognition.Sign.RECORDS);
    boolean settings = signs.contains(Recognition.Sign.SETTINGS);
    boolean group = signs.contains(Recognition.Sign.GROUP);
    boolean noValueRead = records.stream().allMatch(record -> record.value().isEmpty());
    return switch (kind.proof()) {
      case NONE -> false;
      case RECORDS -> shape || (name && noValueRead);
      case RECORDS_IF_COMPACTED -> (shape || name) && (settings || config.isEmpty());
      case NAME -> name;
      case NAME_AND_RECORDS -> name && shape;
      case GROUP -> name && settings && (group || !groups.complete());
    };
  }

  private boolean compacted() {
    return config.getOrDefault("cleanup.policy", "").contains("compact");
  }

  private boolean keptForever() {
    return "-1".equals(config.get("retention.ms"));
  }

  /** The longest group name before a store's name. Streams commits no offsets in a changelog. */
  private Optional<String> application(TopicKind kind) {
    if (!kind.ofStreams()) {
      return Optional.empty();
    }
    String withoutSuffix = topic.substring(0, Math.max(0, topic.lastIndexOf('-')));
    List<String> candidates = new ArrayList<>(groups.unchecked().keySet());
    for (ConsumerGroups.Group group : groups.groups()) {
      boolean readsIt = group.commits().keySet().stream().anyMatch(id -> id.topic().equals(topic));
      if (kind != TopicKind.STREAMS_CHANGELOG || !readsIt) {
        candidates.add(group.name());
      }
    }
    return candidates.stream()
        .filter(name -> withoutSuffix.startsWith(name + "-"))
        .max(Comparator.comparingInt(String::length));
  }
}
