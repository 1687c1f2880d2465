package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.TopicInfo;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import dev.kafkarecovery.salvage.restore.RestoreOptions.Timestamps;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.config.TopicConfig;

/** What a topic's configuration means for restored records. */
final class TopicRules {
  /** A record that expires sooner, and within a tenth of the retention time, counts as expired. */
  private static final long MARGIN_MS = Duration.ofHours(1).toMillis();

  private static final String BEFORE = TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG;
  private static final String AFTER = TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG;

  /** Before Kafka 4.0 it applies where the two others are not set. */
  private static final String DIFFERENCE = "message.timestamp.difference.max.ms";

  private record Limit(String name, long ms) {
    @Override
    public String toString() {
      return name + "=" + ms;
    }
  }

  private final TopicInfo topic;
  private final boolean compacted;
  private final boolean createTime;
  private final Limit before;
  private final Limit after;
  private final long retentionMs;

  TopicRules(TopicInfo topic) {
    this.topic = topic;
    compacted = hasPolicy(TopicConfig.CLEANUP_POLICY_COMPACT);
    createTime =
        !"LogAppendTime".equals(topic.config().get(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG));
    before = timestampLimit(BEFORE);
    after = timestampLimit(AFTER);
    retentionMs = retention(TopicConfig.RETENTION_MS_CONFIG);
  }

  private boolean hasPolicy(String policy) {
    return topic
        .config()
        .getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE)
        .contains(policy);
  }

  /** Long.MAX_VALUE where there is no limit. */
  private long limit(String name) {
    long value = Long.parseLong(topic.config().getOrDefault(name, "-1"));
    return value < 0 ? Long.MAX_VALUE : value;
  }

  private Limit timestampLimit(String name) {
    String effective = limit(name) == Long.MAX_VALUE ? DIFFERENCE : name;
    return new Limit(effective, limit(effective));
  }

  private long retention(String name) {
    return hasPolicy(TopicConfig.CLEANUP_POLICY_DELETE) ? limit(name) : Long.MAX_VALUE;
  }

  /** Whether the broker replaces every timestamp. */
  boolean stampsRecords() {
    return !createTime;
  }

  boolean compacted() {
    return compacted;
  }

  long retentionBytes() {
    return retention(TopicConfig.RETENTION_BYTES_CONFIG);
  }

  long tombstoneRetentionMs() {
    return limit(TopicConfig.DELETE_RETENTION_MS_CONFIG);
  }

  /** The setting that limits the size of a batch. */
  String sizeSetting() {
    return limit(TopicConfig.SEGMENT_BYTES_CONFIG) < limit(TopicConfig.MAX_MESSAGE_BYTES_CONFIG)
        ? TopicConfig.SEGMENT_BYTES_CONFIG
        : TopicConfig.MAX_MESSAGE_BYTES_CONFIG;
  }

  long maxBatchBytes() {
    return limit(sizeSetting());
  }

  /** The codec to which the broker converts every batch. */
  Optional<String> codec() {
    return Optional.ofNullable(topic.config().get(TopicConfig.COMPRESSION_TYPE_CONFIG))
        .filter(name -> !name.equals("producer"))
        .map(name -> name.equals("uncompressed") ? "none" : name);
  }

  /** Why this user cannot restore to a partition with acks=all now. */
  Optional<RestoreBlocker> closed(TopicPartition id) {
    if (!topic.denied().isEmpty()) {
      return Optional.of(
          new RestoreBlocker(
              Cause.PERMISSION,
              "missing %s permission on topic %s"
                  .formatted(String.join(" and ", topic.denied()), id.topic())));
    }
    if (id.partition() >= topic.partitions().size()) {
      return Optional.of(
          new RestoreBlocker(
              Cause.NO_PARTITION,
              "its topic was recreated, and its last partition is now %d"
                  .formatted(topic.partitions().size() - 1)));
    }
    TopicClient.PartitionInfo partition = topic.partitions().get(id.partition());
    if (partition.leader().isEmpty()) {
      return Optional.of(new RestoreBlocker(Cause.NO_LEADER, "it has no leader"));
    }
    int needed =
        Math.min(
            topic.capsMinIsr() ? partition.replicas() : Integer.MAX_VALUE,
            Integer.parseInt(
                topic.config().getOrDefault(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, "1")));
    return partition.inSync() < needed
        ? Optional.of(
            new RestoreBlocker(
                Cause.BELOW_MIN_ISR,
                "%d of %d required in-sync replicas".formatted(partition.inSync(), needed)))
        : Optional.empty();
  }

  /** Why a record cannot keep its timestamp. */
  Optional<RestoreBlocker> unfit(long timestampMs, long nowMs, Timestamps mode) {
    if (!createTime || timestampMs < 0) {
      return Optional.empty();
    }
    long age = nowMs - timestampMs;
    // A record at the limit would pass it on its way. A future timestamp more likely means that
    // this machine's clock is behind, so it is left to the broker unless it may be replaced.
    if (mode == Timestamps.RENEW
        ? age > withMargin(before.ms()) || -age > after.ms()
        : age > before.ms()) {
      return Optional.of(
          new RestoreBlocker(
              Cause.TIMESTAMP_REJECTED,
              (age > 0 ? before : after) + " rejects the original timestamps"));
    }
    return mode != Timestamps.KEEP && age > withMargin(retentionMs)
        ? Optional.of(
            new RestoreBlocker(
                Cause.TIMESTAMP_EXPIRED,
                "retention.ms="
                    + retentionMs
                    + " would soon delete records with the original timestamps"))
        : Optional.empty();
  }

  private static long withMargin(long limitMs) {
    return limitMs - Math.min(MARGIN_MS, limitMs / 10);
  }
}
