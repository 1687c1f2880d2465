package dev.kafkarecovery.kafka;

import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;

/** One live broker on the wire, with topics of 100 partitions and a group that reads each topic. */
public final class SyntheticCluster implements AutoCloseable {
  /** The state of the applications' partitions. Unless healthy, brokers 2 and 3 are lost. */
  public enum State {
    HEALTHY,
    BELOW_MIN_ISR,
    OFFLINE
  }

  private static final int TOPIC_SIZE = 100;
  private static final String OFFSETS = "__consumer_offsets";
  private static final long LOG_END = 100;

  private final List<String> topics;
  private final State state;
  private final long committed;
  private final FakePort port;

  /** Every log ends at offset 100, and every group has committed {@code committed}. */
  public SyntheticCluster(int partitions, State state, long committed) throws IOException {
    topics =
        IntStream.range(0, partitions / TOPIC_SIZE).mapToObj(n -> "telemetry.shard-" + n).toList();
    this.state = state;
    this.committed = committed;
    port =
        new FakePort(
            new FakeBroker()
                .on(ApiKeys.METADATA, MetadataRequest.class, this::metadata)
                .on(ApiKeys.LIST_OFFSETS, ListOffsetsRequest.class, SyntheticCluster::offsets)
                .on(
                    ApiKeys.DESCRIBE_CONFIGS,
                    DescribeConfigsRequest.class,
                    SyntheticCluster::configs)
                .on(ApiKeys.DESCRIBE_LOG_DIRS, AbstractRequest.class, any -> logDirs())
                .on(
                    ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                    AbstractRequest.class,
                    any -> new ListPartitionReassignmentsResponseData())
                // Only announced: its version tells the release.
                .on(ApiKeys.FETCH, AbstractRequest.class, any -> new FetchResponseData())
                .on(
                    ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                    OffsetsForLeaderEpochRequest.class,
                    SyntheticCluster::epochs)
                .on(ApiKeys.LIST_GROUPS, AbstractRequest.class, any -> groups())
                .on(
                    ApiKeys.DESCRIBE_GROUPS,
                    AbstractRequest.class,
                    request ->
                        request.getErrorResponse(Errors.GROUP_ID_NOT_FOUND.exception()).data())
                .on(ApiKeys.OFFSET_FETCH, OffsetFetchRequest.class, this::commits));
  }

  public String address() {
    return "127.0.0.1:" + port.number();
  }

  private static <T> List<T> perPartition(IntFunction<T> one) {
    return IntStream.range(0, TOPIC_SIZE).mapToObj(one).toList();
  }

  private ApiMessage metadata(MetadataRequest request) {
    var answer = new MetadataResponseData().setClusterId("synthetic").setControllerId(1);
    answer
        .brokers()
        .add(new MetadataResponseBroker().setNodeId(1).setHost("127.0.0.1").setPort(port.number()));
    List<String> all = Stream.concat(topics.stream(), Stream.of(OFFSETS)).toList();
    for (String name : request.isAllTopics() ? all : request.topics()) {
      var topic =
          new MetadataResponseTopic().setName(name).setTopicId(new Uuid(1, all.indexOf(name)));
      answer
          .topics()
          .add(
              all.contains(name)
                  ? topic.setPartitions(
                      perPartition(n -> partition(n, name.equals(OFFSETS) ? State.HEALTHY : state)))
                  : topic.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code()));
    }
    return answer;
  }

  private static MetadataResponsePartition partition(int index, State state) {
    return new MetadataResponsePartition()
        .setPartitionIndex(index)
        .setLeaderId(state == State.OFFLINE ? -1 : 1)
        .setLeaderEpoch(1)
        .setReplicaNodes(state == State.HEALTHY ? List.of(1) : List.of(2, 3, 1))
        .setOfflineReplicas(state == State.HEALTHY ? List.of() : List.of(2, 3))
        .setIsrNodes(List.of(state == State.OFFLINE ? 2 : 1));
  }

  private static ApiMessage offsets(ListOffsetsRequest request) {
    var answer = new ListOffsetsResponseData();
    for (var topic : request.topics()) {
      var result = new ListOffsetsTopicResponse().setName(topic.name());
      for (var one : topic.partitions()) {
        result
            .partitions()
            .add(
                new ListOffsetsPartitionResponse()
                    .setPartitionIndex(one.partitionIndex())
                    .setOffset(
                        one.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP ? LOG_END : 0));
      }
      answer.topics().add(result);
    }
    return answer;
  }

  private static ApiMessage epochs(OffsetsForLeaderEpochRequest request) {
    var answer = new OffsetForLeaderEpochResponseData();
    for (var topic : request.data().topics()) {
      var result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      for (var one : topic.partitions()) {
        result
            .partitions()
            .add(
                new EpochEndOffset()
                    .setPartition(one.partition())
                    .setLeaderEpoch(one.leaderEpoch())
                    .setEndOffset(LOG_END));
      }
      answer.topics().add(result);
    }
    return answer;
  }

  private static ApiMessage configs(DescribeConfigsRequest request) {
    var answer = new DescribeConfigsResponseData();
    var minimum = new DescribeConfigsResourceResult().setName("min.insync.replicas").setValue("2");
    for (var one : request.data().resources()) {
      answer
          .results()
          .add(
              new DescribeConfigsResult()
                  .setResourceType(one.resourceType())
                  .setResourceName(one.resourceName())
                  .setConfigs(List.of(minimum)));
    }
    return answer;
  }

  private ApiMessage logDirs() {
    var dir = new DescribeLogDirsResult().setLogDir("/data");
    for (String name : topics) {
      dir.topics()
          .add(
              new DescribeLogDirsTopic()
                  .setName(name)
                  .setPartitions(
                      perPartition(n -> new DescribeLogDirsPartition().setPartitionIndex(n))));
    }
    return new DescribeLogDirsResponseData().setResults(List.of(dir));
  }

  /** Each group is named after its topic. */
  private ApiMessage groups() {
    var answer = new ListGroupsResponseData();
    for (String name : topics) {
      answer
          .groups()
          .add(
              new ListedGroup()
                  .setGroupId(name)
                  .setProtocolType("consumer")
                  .setGroupType("classic")
                  .setGroupState("Empty"));
    }
    return answer;
  }

  private ApiMessage commits(OffsetFetchRequest request) {
    var answer = new OffsetFetchResponseData();
    var partitions =
        perPartition(n ->
            new OffsetFetchResponsePartitions()
                .setPartitionIndex(n)
                .setCommittedOffset(committed)
                .setCommittedLeaderEpoch(0));
    for (var group : request.data().groups()) {
      var topic =
          new OffsetFetchResponseTopics().setName(group.groupId()).setPartitions(partitions);
      answer
          .groups()
          .add(
              new OffsetFetchResponseGroup().setGroupId(group.groupId()).setTopics(List.of(topic)));
    }
    return answer;
  }

  @Override
  public void close() {
    port.close();
  }
}
