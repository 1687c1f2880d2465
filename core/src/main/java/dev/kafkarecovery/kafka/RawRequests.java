package dev.kafkarecovery.kafka;

import java.util.function.BiFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;

/**
 * Requests made from their data as it stands. The builders of kafka-clients would set a replica id
 * of their own, and the replica id is what makes a broker answer for a log that it does not lead.
 */
final class RawRequests {
  /** The debugging replica: ListOffsets answers for any local replica, up to the log end. */
  static final int DEBUGGING_REPLICA = -2;

  /** The future local replica: Fetch reads any local replica, up to the log end. */
  private static final int FUTURE_LOCAL_REPLICA = -3;

  /** The first Fetch version that tells where logs diverge, and the last that names topics. */
  private static final short FETCH_BY_NAME = 12;

  /** The first Fetch version with the replica id in its ReplicaState. */
  private static final short FETCH_WITH_REPLICA_STATE = 15;

  /** The first OffsetFetch version that takes several groups. */
  private static final short OFFSET_FETCH_OF_GROUPS = 8;

  /** The first Metadata version with topic ids. */
  private static final short METADATA_WITH_TOPIC_IDS = 10;

  /** The first DescribeCluster version that tells of fenced brokers (KIP-1073). */
  private static final short DESCRIBE_CLUSTER_WITH_FENCED = 2;

  private RawRequests() {}

  static AbstractRequest.Builder<ListOffsetsRequest> of(ListOffsetsRequestData data) {
    return builder(
        ApiKeys.LIST_OFFSETS,
        ApiKeys.LIST_OFFSETS.oldestVersion(),
        data,
        (any, version) -> {
          ListOffsetsRequest request =
              ListOffsetsRequest.Builder.forConsumer(
                      /* requireTimestamp= */ false, IsolationLevel.forId(any.isolationLevel()))
                  .build(version);
          request
              .data()
              .setReplicaId(any.replicaId())
              .setTopics(any.topics())
              .setTimeoutMs(any.timeoutMs());
          return request;
        });
  }

  /**
   * A fetch by the future local replica.
   *
   * @param data its topics have names and ids, of which each version sends one
   */
  static AbstractRequest.Builder<FetchRequest> of(FetchRequestData data) {
    // ZooKeeper clusters that came from before 2.8 can have topics without ids.
    boolean ids = data.topics().stream().noneMatch(topic -> topic.topicId().equals(Uuid.ZERO_UUID));
    short newest = ids ? ApiKeys.FETCH.latestVersion() : FETCH_BY_NAME;
    return builder(
        ApiKeys.FETCH,
        FETCH_BY_NAME,
        newest,
        data,
        (any, version) -> {
          boolean state = version >= FETCH_WITH_REPLICA_STATE;
          any.setReplicaId(state ? -1 : FUTURE_LOCAL_REPLICA);
          any.setReplicaState(new ReplicaState().setReplicaId(state ? FUTURE_LOCAL_REPLICA : -1));
          return new FetchRequest(any, version);
        });
  }

  static AbstractRequest.Builder<DescribeLogDirsRequest> of(DescribeLogDirsRequestData data) {
    return builder(
        ApiKeys.DESCRIBE_LOG_DIRS,
        ApiKeys.DESCRIBE_LOG_DIRS.oldestVersion(),
        data,
        DescribeLogDirsRequest::new);
  }

  /** For several groups at once. */
  static AbstractRequest.Builder<OffsetFetchRequest> of(OffsetFetchRequestData data) {
    return builder(
        ApiKeys.OFFSET_FETCH,
        OFFSET_FETCH_OF_GROUPS,
        data,
        (any, version) ->
            OffsetFetchRequest.Builder.forTopicIdsOrNames(
                    any, /* throwOnFetchStableOffsetsUnsupported= */ false)
                .build(version));
  }

  static AbstractRequest.Builder<MetadataRequest> of(MetadataRequestData data) {
    return builder(ApiKeys.METADATA, METADATA_WITH_TOPIC_IDS, data, MetadataRequest::new);
  }

  static AbstractRequest.Builder<DescribeClusterRequest> of(DescribeClusterRequestData data) {
    return builder(
        ApiKeys.DESCRIBE_CLUSTER, DESCRIBE_CLUSTER_WITH_FENCED, data, DescribeClusterRequest::new);
  }

  static AbstractRequest.Builder<DescribeTopicPartitionsRequest> of(
      DescribeTopicPartitionsRequestData data) {
    return builder(
        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
        ApiKeys.DESCRIBE_TOPIC_PARTITIONS.oldestVersion(),
        data,
        DescribeTopicPartitionsRequest::new);
  }

  private static <D, R extends AbstractRequest> AbstractRequest.Builder<R> builder(
      ApiKeys key, short oldest, D data, BiFunction<D, Short, R> make) {
    return builder(key, oldest, key.latestVersion(), data, make);
  }

  private static <D, R extends AbstractRequest> AbstractRequest.Builder<R> builder(
      ApiKeys key, short oldest, short newest, D data, BiFunction<D, Short, R> make) {
    return new AbstractRequest.Builder<>(key, oldest, newest) {
      @Override
      public R build(short version) {
        return make.apply(data, version);
      }
    };
  }
}
