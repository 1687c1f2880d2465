package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.plan.Expiry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/**
 * How topics remove records and elect leaders. Operators change both during an incident, so answers
 * are renewed.
 */
final class TopicSettings {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  private static final Duration CURRENT_FOR = Duration.ofSeconds(30);
  private static final List<String> KEYS =
      List.of(
          TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG,
          TopicConfig.CLEANUP_POLICY_CONFIG,
          TopicConfig.RETENTION_MS_CONFIG,
          TopicConfig.RETENTION_BYTES_CONFIG,
          TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG);

  private final BrokerClient brokers;
  private final Duration currentFor;
  private final Map<String, Deadline> renewals = new ConcurrentHashMap<>();

  private final Map<String, TopicPolicy> known = new ConcurrentHashMap<>();

  TopicSettings(BrokerClient brokers) {
    this(brokers, CURRENT_FOR);
  }

  TopicSettings(BrokerClient brokers, Duration currentFor) {
    this.brokers = brokers;
    this.currentFor = currentFor;
  }

  /** A topic is missing if its configuration cannot be read, as without DESCRIBE_CONFIGS. */
  Map<String, TopicPolicy> read(List<PartitionState> partitions) throws InterruptedException {
    List<DescribeConfigsResource> topics =
        partitions.stream()
            .filter(this::due)
            .map(partition -> partition.id().topic())
            .distinct()
            .map(topic ->
                new DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.TOPIC.id())
                    .setResourceName(topic)
                    .setConfigurationKeys(KEYS))
            .toList();
    if (!topics.isEmpty()) {
      Deadline renewal = Deadline.after(currentFor);
      topics.forEach(topic -> renewals.put(topic.resourceName(), renewal));
      Deadline deadline = Deadline.after(LIMIT);
      DescribeConfigsRequest.Builder request =
          new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(topics));
      BrokerClient.await(
              brokers.ask(
                  brokers.candidates().get(0),
                  broker -> broker.send(request, DescribeConfigsResponse.class, deadline).data()),
              deadline)
          .asOptional()
          .ifPresent(this::remember);
    }
    return topicPolicies();
  }

  private boolean due(PartitionState partition) {
    if (partition.offline()
        && !partition.lastInSync().containsAll(partition.brokers(replica -> !replica.online()))) {
      // Whether a stale broker may start depends on the setting as it is now.
      return true;
    }
    String topic = partition.id().topic();
    TopicPolicy policy = known.get(topic);
    Deadline renewal = renewals.get(topic);
    return policy == null || policy.uncleanElections() || renewal == null || renewal.passed();
  }

  Map<String, TopicPolicy> topicPolicies() {
    return Map.copyOf(known);
  }

  /**
   * Applies retention to the disks, and marks the logs of a topic that is compacted, or may be. To
   * be called after {@link #read}.
   */
  PartitionState describe(PartitionState read) {
    TopicPolicy retention = known.get(read.id().topic());
    PartitionState partition =
        new Expiry(Optional.ofNullable(retention), Instant.now()).applyToDisks(read);
    if (retention != null && !retention.compacted()) {
      return partition;
    }
    boolean mayTruncate = retention != null && partition.offline();
    return partition.mapReplicas(replica -> asCompacted(replica, mayTruncate));
  }

  /** A live broker does not tell how far its cleaner is, which reads only committed records. */
  private static Replica asCompacted(Replica replica, boolean mayTruncate) {
    return replica.withLog(
        replica
            .log()
            .map(log -> log.sparseIf(!log.empty()))
            .map(log -> log.cleanableIf(mayTruncate && replica.online(), log.highWatermark())));
  }

  private void remember(DescribeConfigsResponseData response) {
    for (var topic : response.results()) {
      if (topic.errorCode() == Errors.NONE.code()) {
        Map<String, String> values = new HashMap<>();
        topic
            .configs()
            .forEach(config -> values.put(config.name(), String.valueOf(config.value())));
        String policy = values.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "");
        Map<String, String> limits =
            policy.contains(TopicConfig.CLEANUP_POLICY_DELETE) ? values : Map.of();
        known.put(
            topic.resourceName(),
            new TopicPolicy(
                policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT),
                Boolean.parseBoolean(values.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)),
                Boolean.parseBoolean(values.get(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG)),
                limit(limits.getOrDefault(TopicConfig.RETENTION_MS_CONFIG, "")),
                limit(limits.getOrDefault(TopicConfig.RETENTION_BYTES_CONFIG, ""))));
      }
    }
  }

  private static OptionalLong limit(String value) {
    return value.matches("\\d{1,18}")
        ? OptionalLong.of(Long.parseLong(value))
        : OptionalLong.empty();
  }

  /** Those with {@code unclean.leader.election.enable}. To be called after {@link #read}. */
  Set<String> unclean() {
    Map<String, TopicPolicy> unclean = new HashMap<>(known);
    unclean.values().removeIf(policy -> !policy.uncleanElections());
    return unclean.keySet();
  }
}
