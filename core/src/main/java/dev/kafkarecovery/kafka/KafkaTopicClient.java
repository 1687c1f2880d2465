package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.cluster.TopicClient.TopicInfo;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/** A {@link TopicClient} with connections of its own, so that a quota delays nothing else. */
final class KafkaTopicClient implements TopicClient {
  private static final int FETCH_BYTES = 2 * 1024 * 1024;
  private static final int FETCH_WAIT_MS = 500;

  /** The last version of Fetch and of Produce that names topics. */
  private static final short BY_NAME = 12;

  private final ClientSettings settings;
  private final Duration timeLimit;
  private final LeaderRouter router;
  private final RunningTransactions transactions;

  KafkaTopicClient(ClientSettings settings, Duration timeLimit) {
    this.settings = settings;
    this.timeLimit = timeLimit;
    router = new LeaderRouter(settings, timeLimit);
    transactions = new RunningTransactions(router);
  }

  @Override
  public Optional<String> property(String name) {
    return Optional.ofNullable(settings.config().originals().get(name))
        .map(value -> value.toString().strip());
  }

  @Override
  public Map<String, TopicInfo> describe(Set<String> topics) throws InterruptedException {
    Map<String, TopicInfo> found = new HashMap<>();
    Map<String, Map<String, String>> configs = configs(topics);
    boolean capped =
        router
                .askAny(new ApiVersionsRequest.Builder(), ApiVersionsResponse.class)
                .apiVersion(ApiKeys.FETCH.id)
                .maxVersion()
            >= LeaderReader.CAPPING_FETCH;
    for (var topic : router.metadata(topics).data().topics()) {
      Errors error = Errors.forCode(topic.errorCode());
      if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION
          || error == Errors.TOPIC_AUTHORIZATION_FAILED
          || error == Errors.INVALID_TOPIC_EXCEPTION) {
        continue;
      }
      router.check(topic.errorCode(), null);
      int allowed = topic.topicAuthorizedOperations();
      List<String> denied = new ArrayList<>();
      for (AclOperation right : List.of(AclOperation.READ, AclOperation.WRITE)) {
        if (allowed != MetadataResponse.AUTHORIZED_OPERATIONS_OMITTED
            && (allowed & (1 << right.code())) == 0) {
          denied.add(right.name());
        }
      }
      if (!configs.containsKey(topic.name())) {
        denied.add(AclOperation.DESCRIBE_CONFIGS.name());
      }
      found.put(
          topic.name(),
          new TopicInfo(
              topic.topicId().toString(),
              topic.partitions().stream()
                  .sorted(Comparator.comparingInt(partition -> partition.partitionIndex()))
                  .map(KafkaTopicClient::partitionInfo)
                  .toList(),
              configs.getOrDefault(topic.name(), Map.of()),
              denied,
              capped));
    }
    return found;
  }

  private static PartitionInfo partitionInfo(MetadataResponsePartition partition) {
    return new PartitionInfo(
        MetadataReader.leader(partition),
        partition.replicaNodes().size(),
        partition.isrNodes().size());
  }

  private Map<String, Map<String, String>> configs(Set<String> topics) throws InterruptedException {
    DescribeConfigsRequestData request = new DescribeConfigsRequestData();
    for (String topic : topics) {
      request
          .resources()
          .add(
              new DescribeConfigsResource()
                  .setResourceType(ConfigResource.Type.TOPIC.id())
                  .setResourceName(topic)
                  .setConfigurationKeys(null));
    }
    Map<String, Map<String, String>> configs = new HashMap<>();
    for (var topic :
        router
            .askAny(new DescribeConfigsRequest.Builder(request), DescribeConfigsResponse.class)
            .data()
            .results()) {
      if (topic.errorCode() == Errors.NONE.code()) {
        configs.put(
            topic.resourceName(),
            topic.configs().stream()
                .filter(result -> result.value() != null)
                .collect(Collectors.toMap(result -> result.name(), result -> result.value())));
      }
    }
    return configs;
  }

  @Override
  public long logStart(TopicPartition partition) throws InterruptedException {
    return offset(partition, ListOffsetsRequest.EARLIEST_TIMESTAMP);
  }

  @Override
  public long logEnd(TopicPartition partition) throws InterruptedException {
    return offset(partition, ListOffsetsRequest.LATEST_TIMESTAMP);
  }

  /** The leader epoch keeps a deposed leader from answering. */
  private long offset(TopicPartition partition, long timestamp) throws InterruptedException {
    var wanted =
        new ListOffsetsPartition()
            .setPartitionIndex(partition.partition())
            .setCurrentLeaderEpoch(router.route(partition).leaderEpoch())
            .setTimestamp(timestamp);
    var topic = new ListOffsetsTopic().setName(partition.topic()).setPartitions(List.of(wanted));
    var request =
        new ListOffsetsRequestData()
            .setReplicaId(RawRequests.DEBUGGING_REPLICA)
            .setTopics(List.of(topic));
    var response = router.ask(partition, RawRequests.of(request), ListOffsetsResponse.class);
    var answer = only(only(response.topics()).partitions());
    router.check(answer.errorCode(), null);
    return answer.offset();
  }

  @Override
  public OptionalLong epochEnd(TopicPartition partition, int leaderEpoch)
      throws InterruptedException {
    var topics = new OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection();
    topics.add(
        new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
            .setTopic(partition.topic())
            .setPartitions(
                List.of(
                    new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition()
                        .setPartition(partition.partition())
                        .setLeaderEpoch(leaderEpoch))));
    var request = OffsetsForLeaderEpochRequest.Builder.forConsumer(topics);
    var response = router.ask(partition, request, OffsetsForLeaderEpochResponse.class);
    var answer = only(only(response.data().topics()).partitions());
    router.check(answer.errorCode(), null);
    return answer.endOffset() < 0 ? OptionalLong.empty() : OptionalLong.of(answer.endOffset());
  }

  @Override
  public Fetched fetch(TopicPartition partition, long offset) throws InterruptedException {
    FetchResponseData.PartitionData data =
        consume(partition, offset, FETCH_BYTES, IsolationLevel.READ_UNCOMMITTED);
    if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
      return new Fetched(ByteBuffer.allocate(0), logStart(partition), 0);
    }
    if (data.errorCode() == Errors.CORRUPT_MESSAGE.code()) {
      // Kafka calls this error retriable, but a damaged log stays damaged.
      throw Errors.CORRUPT_MESSAGE.exception();
    }
    router.check(data.errorCode(), null);
    if (FetchResponse.recordsOrFail(data) instanceof MemoryRecords records
        && records.sizeInBytes() > 0) {
      return new Fetched(records.buffer(), data.logStartOffset(), data.highWatermark());
    }
    // Only a consumer is served from tiered storage, and only a replica above the high watermark.
    LogChunk chunk = router.fetchAsReplica(partition, offset, FETCH_BYTES);
    if (chunk.startOffset() > offset) {
      throw new Failure(
          Answer.Status.NOT_TAKEN,
          Errors.OFFSET_MOVED_TO_TIERED_STORAGE.name(),
          "tiered storage did not return offset " + offset);
    }
    return new Fetched(chunk.batches(), data.logStartOffset(), data.highWatermark());
  }

  @Override
  public Map<Long, Long> abortedAt(TopicPartition partition, long offset)
      throws InterruptedException {
    return abortedBefore(readCommitted(partition, offset), offset);
  }

  @Override
  public Optional<StableBatch> stableBatch(TopicPartition partition, long offset)
      throws InterruptedException {
    FetchResponseData.PartitionData data = readCommitted(partition, offset);
    RecordBatch batch;
    try {
      batch = FetchResponse.recordsOrFail(data).batches().iterator().next();
      batch.ensureValid();
    } catch (KafkaException | NoSuchElementException unreadable) {
      return Optional.empty();
    }
    return Optional.of(
        new StableBatch(
            batch.baseOffset(),
            batch.partitionLeaderEpoch(),
            batch.producerId(),
            batch.isControlBatch(),
            abortedBefore(data, batch.nextOffset()).containsKey(batch.producerId())));
  }

  /** Fetches one batch. The answer is empty for an offset outside the log. */
  private FetchResponseData.PartitionData readCommitted(TopicPartition partition, long offset)
      throws InterruptedException {
    FetchResponseData.PartitionData data =
        consume(partition, offset, 1, IsolationLevel.READ_COMMITTED);
    if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
      return new FetchResponseData.PartitionData();
    }
    router.check(data.errorCode(), null);
    return data;
  }

  /** By producer ID, the first offset of an answer's aborted transaction, if before this offset. */
  private static Map<Long, Long> abortedBefore(FetchResponseData.PartitionData data, long offset) {
    Map<Long, Long> aborted = new HashMap<>();
    if (data.abortedTransactions() != null) {
      for (var transaction : data.abortedTransactions()) {
        if (transaction.firstOffset() < offset) {
          aborted.put(transaction.producerId(), transaction.firstOffset());
        }
      }
    }
    return aborted;
  }

  private FetchResponseData.PartitionData consume(
      TopicPartition partition, long offset, int maxBytes, IsolationLevel isolation)
      throws InterruptedException {
    LeaderRouter.Route route = router.route(partition);
    FetchRequest.Builder request =
        FetchRequest.Builder.forConsumer(
                BY_NAME,
                FETCH_WAIT_MS,
                /* minBytes= */ 1,
                Map.of(
                    new org.apache.kafka.common.TopicPartition(
                        partition.topic(), partition.partition()),
                    new FetchRequest.PartitionData(
                        route.topicId(),
                        offset,
                        FetchRequest.INVALID_LOG_START_OFFSET,
                        maxBytes,
                        Optional.of(route.leaderEpoch()))))
            .setMaxBytes(maxBytes)
            .isolationLevel(isolation);
    FetchResponse response = router.ask(partition, request, FetchResponse.class);
    router.check(response.data().errorCode(), null);
    if (response.throttleTimeMs() > 0 && response.data().responses().isEmpty()) {
      throw new Failure(
          Answer.Status.NOT_TAKEN,
          Errors.THROTTLING_QUOTA_EXCEEDED.name(),
          "the consumer_byte_rate quota is too low to read offset " + offset);
    }
    return only(only(response.data().responses()).partitions());
  }

  @Override
  public Map<Long, ProducerState> producers(TopicPartition partition) throws InterruptedException {
    DescribeProducersRequestData request = new DescribeProducersRequestData();
    request
        .topics()
        .add(
            new DescribeProducersRequestData.TopicRequest()
                .setName(partition.topic())
                .setPartitionIndexes(List.of(partition.partition())));
    var builder = new DescribeProducersRequest.Builder(request);
    var response = router.ask(partition, builder, DescribeProducersResponse.class);
    var answer = only(only(response.data().topics()).partitions());
    router.check(answer.errorCode(), answer.errorMessage());
    Map<Long, ProducerState> producers = new HashMap<>();
    for (var state : answer.activeProducers()) {
      long start = state.currentTxnStartOffset();
      OptionalLong openSince = start < 0 ? OptionalLong.empty() : OptionalLong.of(start);
      producers.put(state.producerId(), new ProducerState(state.lastSequence(), openSince));
    }
    return producers;
  }

  @Override
  public Set<Long> inTransaction(TopicPartition partition, Set<Long> producers)
      throws InterruptedException {
    return transactions.in(partition, producers);
  }

  @Override
  public long newProducerId() throws InterruptedException {
    var request =
        new InitProducerIdRequestData()
            .setTransactionalId(null)
            .setTransactionTimeoutMs(Integer.MAX_VALUE);
    var builder = new InitProducerIdRequest.Builder(request);
    var answer = router.askAny(builder, InitProducerIdResponse.class).data();
    router.check(answer.errorCode(), null);
    return answer.producerId();
  }

  @Override
  public Appended append(TopicPartition partition, ByteBuffer batch) throws InterruptedException {
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs((int) timeLimit.toMillis());
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(partition.topic())
                .setPartitionData(
                    List.of(
                        new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition.partition())
                            .setRecords(MemoryRecords.readableRecords(batch)))));
    int leaderEpoch = router.route(partition).leaderEpoch();
    ProduceResponse response =
        router.ask(
            partition,
            new ProduceRequest.Builder(ApiKeys.PRODUCE.oldestVersion(), BY_NAME, request),
            ProduceResponse.class);
    var answer = only(only(response.data().responses()).partitionResponses());
    router.check(
        answer.errorCode(),
        answer.recordErrors().isEmpty()
            ? answer.errorMessage()
            : answer.recordErrors().get(0).batchIndexErrorMessage());
    return new Appended(
        answer.baseOffset(), leaderEpoch, Duration.ofMillis(response.throttleTimeMs()));
  }

  private static <T> T only(Collection<T> answers) {
    if (answers.isEmpty()) {
      throw new Failure(
          Answer.Status.UNKNOWN,
          Errors.UNKNOWN_SERVER_ERROR.name(),
          "it is missing from the broker's response");
    }
    return answers.iterator().next();
  }

  @Override
  public void close() {
    router.close();
  }
}
