package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Deadline;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Sends Fetch and ListOffsets for one broker's replicas, whether it leads or not, on any released
 * broker: requests with the ids of the debugging replica (-2) and of the future local replica (-3)
 * are answered up to the log end (docs/contributing/kafka-facts.md#reading-replica-logs).
 */
final class ReplicaFetcher {
  private static final int OFFSETS_PER_REQUEST = 10_000;
  static final int FETCHES_PER_REQUEST = 500;
  static final int MAX_RESPONSE_BYTES = 16 * 1024 * 1024;
  static final int MAX_PARTITION_BYTES = 256 * 1024;
  private static final int NO_SESSION = -1;
  static final int NO_EPOCH = -1;

  /**
   * Where to fetch.
   *
   * @param epoch the last epoch that is claimed to be known; -1 for none
   */
  record Position(TopicPartition id, String topicId, long offset, int epoch) {
    Position(PartitionState partition, long offset, int epoch) {
      this(partition.id(), partition.topicId(), offset, epoch);
    }

    /** A position beyond every log, which the broker answers with the end of this epoch. */
    static Position endOf(TopicPartition id, String topicId, int epoch) {
      return new Position(id, topicId, Long.MAX_VALUE, epoch);
    }
  }

  interface BatchReceiver {
    /**
     * False to have the partition fetched again.
     *
     * @param alone whether the request had no other partition, so that no size limit applied
     */
    boolean accept(Position position, PartitionData data, boolean alone);
  }

  private final BrokerConnection broker;
  private final Deadline deadline;

  ReplicaFetcher(BrokerConnection broker, Deadline deadline) {
    this.broker = broker;
    this.deadline = deadline;
  }

  /**
   * Fetches until each partition is answered for. A batch that does not fit beside others is left
   * out of an answer, but never the first one: what is missing is asked for again, in the end
   * alone.
   *
   * @return the partitions whose answer the receiver never accepted
   */
  Set<TopicPartition> fetchBatches(
      Collection<Position> positions, int perRequest, BatchReceiver receiver)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Position> open = new LinkedHashMap<>();
    positions.forEach(position -> open.put(position.id(), position));
    int size = perRequest;
    while (!open.isEmpty()) {
      int before = open.size();
      boolean alone = size == 1;
      fetch(
          List.copyOf(open.values()),
          size,
          (id, data) -> {
            Position position = open.get(id);
            if (position != null && receiver.accept(position, data, alone)) {
              open.remove(id);
            }
          });
      if (open.size() == before) {
        if (alone) {
          break;
        }
        size = 1;
      }
    }
    return open.keySet();
  }

  void fetch(
      List<Position> positions, int perRequest, BiConsumer<TopicPartition, PartitionData> receiver)
      throws BrokerException, InterruptedException {
    Map<Uuid, String> names = new HashMap<>();
    for (Position position : positions) {
      names.put(Uuid.fromString(position.topicId()), position.id().topic());
    }
    for (List<Position> chunk : Chunks.of(positions, perRequest)) {
      Map<String, FetchTopic> topics = new LinkedHashMap<>();
      for (Position position : chunk) {
        topics
            .computeIfAbsent(position.id().topic(), name -> topic(name, position.topicId()))
            .partitions()
            .add(
                new FetchPartition()
                    .setPartition(position.id().partition())
                    .setFetchOffset(position.offset())
                    .setLastFetchedEpoch(position.epoch())
                    .setPartitionMaxBytes(MAX_PARTITION_BYTES));
      }
      FetchResponse response = fetch(List.copyOf(topics.values()), MAX_RESPONSE_BYTES);
      for (var topic : response.data().responses()) {
        String name = topic.topic().isEmpty() ? names.get(topic.topicId()) : topic.topic();
        if (name != null) {
          for (var data : topic.partitions()) {
            receiver.accept(new TopicPartition(name, data.partitionIndex()), data);
          }
        }
      }
    }
  }

  /**
   * Returns the answer to each {@link Position#endOf}; empty for an epoch above all that the log
   * knows. A partition with an error is missing.
   */
  Map<TopicPartition, Optional<EpochEnd>> epochEnds(List<Position> positions)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Optional<EpochEnd>> found = new HashMap<>();
    fetch(
        positions,
        FETCHES_PER_REQUEST,
        (id, data) -> {
          Errors error = Errors.forCode(data.errorCode());
          var diverging = data.divergingEpoch();
          if (error == Errors.OFFSET_OUT_OF_RANGE) {
            found.put(id, Optional.empty());
          } else if (error == Errors.NONE && diverging.epoch() >= 0) {
            found.put(id, Optional.of(new EpochEnd(diverging.epoch(), diverging.endOffset())));
          }
        });
    return found;
  }

  static FetchTopic topic(String name, String id) {
    return new FetchTopic().setTopic(name).setTopicId(Uuid.fromString(id));
  }

  private FetchResponse fetch(List<FetchTopic> topics, int maxBytes)
      throws BrokerException, InterruptedException {
    FetchRequestData request =
        new FetchRequestData()
            .setMaxWaitMs(0)
            .setMinBytes(0)
            .setMaxBytes(maxBytes)
            .setSessionEpoch(NO_SESSION)
            .setTopics(topics);
    // An empty response is no progress: a quota below the size of this fetch refuses it for ever.
    Deadline throttled = deadline.renewedAt(deadline.ticker().nanoTime());
    FetchResponse response;
    do {
      if (throttled.passed()) {
        throw new BrokerException(
            Reason.NOT_RESPONDING, "no records within " + deadline.allowedText());
      }
      // Over a consumer quota a broker answers at once with nothing, and the connection then waits.
      response = broker.send(RawRequests.of(request), FetchResponse.class, deadline);
    } while (response.throttleTimeMs() > 0
        && response.data().responses().isEmpty()
        && response.data().errorCode() == Errors.NONE.code());
    Errors error = Errors.forCode(response.data().errorCode());
    if (error != Errors.NONE) {
      throw new BrokerException(Reason.FAILED, "the broker returned " + error.name());
    }
    return response;
  }

  /** Reads a part of a log as it lies on the broker's disk. */
  Observed<LogChunk> chunk(TopicPartition id, String topicId, long offset, int maxBytes)
      throws BrokerException, InterruptedException {
    FetchPartition partition =
        new FetchPartition()
            .setPartition(id.partition())
            .setFetchOffset(offset)
            .setLastFetchedEpoch(NO_EPOCH)
            .setPartitionMaxBytes(maxBytes);
    FetchTopic topic = topic(id.topic(), topicId).setPartitions(List.of(partition));
    Optional<PartitionData> data =
        fetch(List.of(topic), maxBytes).data().responses().stream()
            .flatMap(response -> response.partitions().stream())
            .findFirst();
    if (data.isEmpty()) {
      return Observed.unknown(Reason.FAILED, "it is missing from the response");
    }
    Errors error = Errors.forCode(data.get().errorCode());
    if (error == Errors.CORRUPT_MESSAGE) {
      return LogChunk.CORRUPT;
    }
    boolean offloaded = error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE;
    if (error != Errors.NONE && error != Errors.OFFSET_OUT_OF_RANGE && !offloaded) {
      return ReadErrors.unknown(error, "READ", id.topic());
    }
    ByteBuffer batches =
        error == Errors.NONE
                && FetchResponse.recordsOrFail(data.get()) instanceof MemoryRecords records
            ? records.buffer()
            : ByteBuffer.allocate(0);
    if (batches.hasRemaining()) {
      return Observed.known(new LogChunk(batches, data.get().logStartOffset(), Long.MAX_VALUE));
    }
    // An answer without records does not say where the log begins and ends.
    Observed<Long> start =
        offset(
            id,
            offloaded
                ? ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP
                : ListOffsetsRequest.EARLIEST_TIMESTAMP);
    Observed<Long> end = offset(id, ListOffsetsRequest.LATEST_TIMESTAMP);
    return start.flatMap(from -> end.map(to -> new LogChunk(batches, from, to)));
  }

  Observed<Long> offset(TopicPartition id, long timestamp)
      throws BrokerException, InterruptedException {
    return offsets(List.of(id), RawRequests.DEBUGGING_REPLICA, timestamp)
        .getOrDefault(id, Observed.unknown(Reason.FAILED, "it is missing from the response"));
  }

  /**
   * An offset of each log by ListOffsets.
   *
   * @param replica who asks: the debugging replica is answered by any broker with a replica, a
   *     consumer only by the leader
   * @param timestamp one of Kafka's special ones
   */
  Map<TopicPartition, Observed<Long>> offsets(
      Collection<TopicPartition> partitions, int replica, long timestamp)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Observed<Long>> offsets = new HashMap<>();
    for (List<TopicPartition> chunk : Chunks.of(partitions, OFFSETS_PER_REQUEST)) {
      Map<String, ListOffsetsTopic> topics = new LinkedHashMap<>();
      for (TopicPartition id : chunk) {
        topics
            .computeIfAbsent(id.topic(), name -> new ListOffsetsTopic().setName(name))
            .partitions()
            .add(
                new ListOffsetsPartition()
                    .setPartitionIndex(id.partition())
                    .setTimestamp(timestamp));
      }
      ListOffsetsRequestData request =
          new ListOffsetsRequestData()
              .setReplicaId(replica)
              .setTopics(List.copyOf(topics.values()));
      for (var topic :
          broker.send(RawRequests.of(request), ListOffsetsResponse.class, deadline).topics()) {
        for (var partition : topic.partitions()) {
          Errors error = Errors.forCode(partition.errorCode());
          offsets.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              error == Errors.NONE && partition.offset() >= 0
                  ? Observed.known(partition.offset())
                  : ReadErrors.unknown(error, "DESCRIBE", topic.name()));
        }
      }
    }
    return offsets;
  }
}
