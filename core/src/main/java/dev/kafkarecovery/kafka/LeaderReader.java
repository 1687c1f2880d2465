package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionHealth.Service;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Asks one broker about the partitions that it leads. The admin client cannot do this: it retries
 * the errors that matter here, has no epoch lookup, and fetches every key of a configuration.
 */
final class LeaderReader {
  static final int PER_REQUEST = 5_000;
  private static final List<String> TOPIC_KEYS =
      List.of(
          SettingKey.MIN_ISR,
          TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG,
          TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG);

  /** The Fetch version of Kafka 3.7, which began to cap the minimum ISR at the replica count. */
  static final int CAPPING_FETCH = 16;

  /** The pauses add up to 1.5 s. After an error, a follower backs off for 1 s by default. */
  private static final long LONGEST_PAUSE_MS = 800;

  /** The partitions that the broker leads, and which of their topics use remote storage. */
  record Described(
      List<PartitionHealth> partitions, Set<String> tieredTopics, Set<String> uploadingTopics) {}

  private final BrokerConnection broker;
  private final Deadline deadline;

  LeaderReader(BrokerConnection broker, Deadline deadline) {
    this.broker = broker;
    this.deadline = deadline;
  }

  Described describe(List<PartitionHealth> led) throws BrokerException, InterruptedException {
    var fetch = broker.requestVersions(deadline).apiVersion(ApiKeys.FETCH.id);
    boolean capped = fetch != null && fetch.maxVersion() >= CAPPING_FETCH;
    Map<String, Map<String, String>> configs =
        configs(led.stream().map(partition -> partition.id().topic()).collect(Collectors.toSet()));
    Map<String, Integer> minIsr = minIsr(configs);
    List<PartitionHealth> described = new ArrayList<>();
    Map<TopicPartition, Long> trailing = new HashMap<>();
    for (List<PartitionHealth> chunk : Chunks.of(led, PER_REQUEST)) {
      List<TopicPartition> ids = chunk.stream().map(PartitionHealth::id).toList();
      // The log end first, so that a later write does not look like an open transaction.
      var ends = offsets(ids, RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.LATEST_TIMESTAMP);
      var stable =
          offsets(ids, ListOffsetsRequest.CONSUMER_REPLICA_ID, ListOffsetsRequest.LATEST_TIMESTAMP);
      var watermarks =
          highWatermarks(
              chunk.stream()
                  .filter(partition -> partition.isr().size() == 1 || partition.underReplicated())
                  .map(PartitionHealth::id)
                  .filter(id -> service(ends.get(id), stable.get(id)) == Service.UNSTABLE)
                  .toList());
      for (PartitionHealth partition : chunk) {
        Integer minimum = minIsr.get(partition.id().topic());
        var watermark = watermarks.get(partition.id());
        Service service =
            watermark == null
                ? service(ends.get(partition.id()), stable.get(partition.id()))
                : byHighWatermark(ends.get(partition.id()), watermark);
        PartitionHealth answered =
            partition.answered(
                minimum == null ? OptionalInt.empty() : OptionalInt.of(minimum), capped, service);
        described.add(
            service == Service.UNKNOWN
                ? answered.refusing(refusal(stable.get(partition.id())))
                : answered);
        if (service == Service.STALLED && mayWaitForFollower(answered)) {
          trailing.put(partition.id(), watermark == null ? -1 : watermark.offset());
        }
      }
    }
    Map<TopicPartition, Service> watched = watch(trailing);
    described.replaceAll(partition ->
        partition.answered(
            partition.minIsr(), capped, watched.getOrDefault(partition.id(), partition.service())));
    Set<String> tiered = topicsWith(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, configs);
    Set<String> uploading = new HashSet<>(tiered);
    uploading.removeAll(topicsWith(TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG, configs));
    return new Described(described, tiered, uploading);
  }

  /** Empty for an error that concerns only this user. */
  private static String refusal(@Nullable ListOffsetsPartitionResponse answer) {
    Errors error = answer == null ? Errors.NONE : Errors.forCode(answer.errorCode());
    return Set.of(Errors.NONE, Errors.OFFSET_NOT_AVAILABLE, Errors.TOPIC_AUTHORIZATION_FAILED)
            .contains(error)
        ? ""
        : error.name();
  }

  /** For a partition whose last stable offset is before its log end. */
  private static Service byHighWatermark(
      @Nullable ListOffsetsPartitionResponse end, ListOffsetsPartitionResponse watermark) {
    return switch (service(end, watermark)) {
      case READABLE -> Service.UNSTABLE;
      case UNSTABLE, STALLED -> Service.STALLED;
      case OFFLINE, UNKNOWN -> Service.UNKNOWN;
    };
  }

  /** From Kafka 3.7, no fetch moves a high watermark while the ISR is below its minimum. */
  private static boolean mayWaitForFollower(PartitionHealth partition) {
    return partition.replicas().size() - partition.down().size() > 1
        && !(partition.capped() && partition.belowMinIsr());
  }

  /** Tells which of these high watermarks stand still while followers have time to fetch. */
  private Map<TopicPartition, Service> watch(Map<TopicPartition, Long> watermarks)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Service> seen = new HashMap<>();
    List<TopicPartition> unmoved = new ArrayList<>(watermarks.keySet());
    for (long pause = 50; pause <= LONGEST_PAUSE_MS && !unmoved.isEmpty(); pause *= 2) {
      unmoved.forEach(id -> seen.put(id, Service.UNKNOWN));
      // A pause must not look like the silence of the broker.
      if (deadline.allowed().toMillis() < 2 * pause) {
        break;
      }
      Thread.sleep(pause);
      for (List<TopicPartition> chunk : Chunks.of(unmoved, PER_REQUEST)) {
        for (var now : highWatermarks(chunk).entrySet()) {
          boolean moved = now.getValue().offset() > watermarks.getOrDefault(now.getKey(), -1L);
          seen.put(
              now.getKey(),
              switch (Errors.forCode(now.getValue().errorCode())) {
                case NONE -> moved ? Service.UNSTABLE : Service.STALLED;
                case OFFSET_NOT_AVAILABLE -> Service.STALLED;
                default -> Service.UNKNOWN;
              });
        }
      }
      unmoved.removeIf(id -> seen.get(id) != Service.STALLED);
    }
    return seen;
  }

  private Map<TopicPartition, ListOffsetsPartitionResponse> highWatermarks(List<TopicPartition> ids)
      throws BrokerException, InterruptedException {
    return offsets(
        ids,
        ListOffsetsRequest.CONSUMER_REPLICA_ID,
        ListOffsetsRequest.LATEST_TIMESTAMP,
        IsolationLevel.READ_UNCOMMITTED);
  }

  private static Service service(
      @Nullable ListOffsetsPartitionResponse end, @Nullable ListOffsetsPartitionResponse stable) {
    if (end == null || stable == null || end.errorCode() != Errors.NONE.code()) {
      return Service.UNKNOWN;
    }
    return switch (Errors.forCode(stable.errorCode())) {
      case NONE -> stable.offset() >= end.offset() ? Service.READABLE : Service.UNSTABLE;
      case OFFSET_NOT_AVAILABLE -> Service.STALLED;
      default -> Service.UNKNOWN;
    };
  }

  Map<String, Integer> minIsr(Set<String> topics) throws BrokerException, InterruptedException {
    return minIsr(configs(topics));
  }

  private static Map<String, Integer> minIsr(Map<String, Map<String, String>> configs) {
    Map<String, Integer> found = new HashMap<>();
    for (var topic : configs.entrySet()) {
      String minimum = topic.getValue().get(SettingKey.MIN_ISR);
      if (minimum != null) {
        found.put(topic.getKey(), Integer.valueOf(minimum));
      }
    }
    return found;
  }

  private static Set<String> topicsWith(String flag, Map<String, Map<String, String>> configs) {
    Set<String> topics = new HashSet<>();
    for (var topic : configs.entrySet()) {
      if (Boolean.parseBoolean(topic.getValue().get(flag))) {
        topics.add(topic.getKey());
      }
    }
    return topics;
  }

  /** The values of {@link #TOPIC_KEYS}, by topic. */
  private Map<String, Map<String, String>> configs(Set<String> topics)
      throws BrokerException, InterruptedException {
    Map<String, Map<String, String>> found = new HashMap<>();
    for (List<String> chunk : Chunks.of(topics, PER_REQUEST)) {
      var request = new DescribeConfigsRequestData();
      for (var topic : chunk) {
        request
            .resources()
            .add(
                new DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.TOPIC.id())
                    .setResourceName(topic)
                    .setConfigurationKeys(TOPIC_KEYS));
      }
      for (var topic :
          broker
              .send(
                  new DescribeConfigsRequest.Builder(request),
                  DescribeConfigsResponse.class,
                  deadline)
              .data()
              .results()) {
        Map<String, String> values = new HashMap<>();
        for (var config : topic.configs()) {
          if (config.value() != null) {
            values.put(config.name(), config.value().strip());
          }
        }
        found.put(topic.resourceName(), values);
      }
    }
    return found;
  }

  Map<TopicPartition, ListOffsetsPartitionResponse> offsets(
      List<TopicPartition> ids, int replica, long timestamp)
      throws BrokerException, InterruptedException {
    return offsets(ids, replica, timestamp, IsolationLevel.READ_COMMITTED);
  }

  private Map<TopicPartition, ListOffsetsPartitionResponse> offsets(
      List<TopicPartition> ids, int replica, long timestamp, IsolationLevel isolation)
      throws BrokerException, InterruptedException {
    if (ids.isEmpty()) {
      return Map.of();
    }
    Map<String, ListOffsetsTopic> topics = new HashMap<>();
    for (TopicPartition id : ids) {
      topics
          .computeIfAbsent(id.topic(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(
              new ListOffsetsPartition().setPartitionIndex(id.partition()).setTimestamp(timestamp));
    }
    // Brokers apply the isolation level to consumers only.
    var request =
        new ListOffsetsRequestData()
            .setReplicaId(replica)
            .setIsolationLevel(isolation.id())
            .setTopics(List.copyOf(topics.values()));
    Map<TopicPartition, ListOffsetsPartitionResponse> answers = new HashMap<>();
    for (var topic :
        broker.send(RawRequests.of(request), ListOffsetsResponse.class, deadline).topics()) {
      for (var response : topic.partitions()) {
        answers.put(new TopicPartition(topic.name(), response.partitionIndex()), response);
      }
    }
    return Collections.unmodifiableMap(answers);
  }
}
