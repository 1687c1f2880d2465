package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Deadline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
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
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Reads the logs of one broker's replicas, whether it leads or not, on any released broker:
 * requests with the ids of the debugging replica (-2) and of the future local replica (-3) are
 * answered up to the log end (docs/reference/kafka-facts.md#reading-replica-logs).
 */
final class ReplicaLogReader {
  private static final int OFFSETS_PER_REQUEST = 10_000;
  private static final int FETCHES_PER_REQUEST = 500;
  private static final int MAX_RESPONSE_BYTES = 16 * 1024 * 1024;
  private static final int MAX_PARTITION_BYTES = 256 * 1024;
  private static final int NO_SESSION = -1;
  private static final int NO_EPOCH = -1;

  /** A fetch far beyond every log end is answered with an epoch of the log, without records. */
  private static final long BEYOND_EVERY_LOG = Long.MAX_VALUE;

  /**
   * Where to fetch.
   *
   * @param epoch the last epoch that is claimed to be known; -1 for none
   */
  private record Position(PartitionState partition, long offset, int epoch) {}

  private interface BatchReceiver {
    /**
     * False to have the partition fetched again.
     *
     * @param alone whether the request had no other partition, so that no size limit applied
     */
    boolean accept(Position position, PartitionData data, boolean alone);
  }

  private final BrokerConnection broker;
  private final Deadline deadline;

  ReplicaLogReader(BrokerConnection broker, Deadline deadline) {
    this.broker = broker;
    this.deadline = deadline;
  }

  /**
   * What the logs of these partitions hold, with their last epoch alone.
   *
   * @param tiered whether a topic is known to use tiered storage
   */
  Map<TopicPartition, Observed<ReplicaLog>> read(
      Collection<PartitionState> partitions, Predicate<String> tiered)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Observed<ReplicaLog>> logs = new HashMap<>();
    Map<TopicPartition, Position> open = new LinkedHashMap<>();
    Map<TopicPartition, Observed<Long>> ends =
        offsets(
            partitions.stream().map(PartitionState::id).toList(),
            RawRequests.DEBUGGING_REPLICA,
            ListOffsetsRequest.LATEST_TIMESTAMP);
    for (PartitionState partition : partitions) {
      Observed<Long> end =
          ends.getOrDefault(
              partition.id(), Observed.unknown(Reason.FAILED, "it is missing from the response"));
      long offset = end.asOptional().orElse(-1L);
      if (offset > 0) {
        open.put(partition.id(), new Position(partition, offset - 1, NO_EPOCH));
      } else {
        logs.put(partition.id(), end.map(none -> new ReplicaLog(0, 0, List.of(), 0, NO_TIMESTAMP)));
      }
    }
    readLastBatches(open, logs);
    addRemoteRanges(
        logs.keySet().stream().filter(id -> tiered.test(id.topic())).toList(), ends, logs);
    findLastEpochs(partitions, logs);
    return logs;
  }

  /**
   * Adds where the local part of tiered logs starts. Kafka 3.6 and 3.7 fetch the last batch of an
   * offloaded log from remote storage; if that failed, its offsets alone describe the log.
   */
  private void addRemoteRanges(
      List<TopicPartition> tiered,
      Map<TopicPartition, Observed<Long>> ends,
      Map<TopicPartition, Observed<ReplicaLog>> logs)
      throws BrokerException, InterruptedException {
    for (var local :
        offsets(tiered, RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP)
            .entrySet()) {
      TopicPartition id = local.getKey();
      Observed<ReplicaLog> log = logs.get(id);
      if (log != null && local.getValue() instanceof Observed.Known<Long> localStart) {
        if (!log.isKnown() && localStart.equals(ends.get(id))) {
          log =
              offset(id, ListOffsetsRequest.EARLIEST_TIMESTAMP)
                  .map(
                      start ->
                          new ReplicaLog(
                              start,
                              localStart.value(),
                              List.of(),
                              localStart.value(),
                              NO_TIMESTAMP));
        }
        logs.put(id, log.map(known -> known.offloadedBefore(localStart.value())));
      }
    }
  }

  /** Looks up the last epoch of the logs that have no local batch to show it. */
  private void findLastEpochs(
      Collection<PartitionState> partitions, Map<TopicPartition, Observed<ReplicaLog>> logs)
      throws BrokerException, InterruptedException {
    Map<PartitionState, LastEpochSearch> searches = new HashMap<>();
    for (PartitionState partition : partitions) {
      if (logs.get(partition.id()) instanceof Observed.Known<ReplicaLog> log
          && log.value().localStartOffset().isPresent()
          && log.value().epochs().isEmpty()) {
        searches.put(
            partition, new LastEpochSearch(log.value().endOffset(), partition.leaderEpoch()));
      }
    }
    Map<PartitionState, LastEpochSearch> open = new HashMap<>(searches);
    while (!open.isEmpty()) {
      Map<PartitionState, Integer> lookups = new HashMap<>();
      open.forEach((partition, search) -> lookups.put(partition, search.next()));
      Map<TopicPartition, Optional<EpochEnd>> answers = epochs(lookups);
      open.keySet().removeIf(partition -> !answers.containsKey(partition.id()));
      open.forEach(
          (partition, search) ->
              search.answer(answers.getOrDefault(partition.id(), Optional.empty())));
      open.values().removeIf(LastEpochSearch::done);
    }
    Observed<ReplicaLog> unknown =
        Observed.unknown(
            Reason.FAILED, "its log is in tiered storage and its last epoch is unknown");
    searches.forEach(
        (partition, search) ->
            logs.computeIfPresent(
                partition.id(),
                (same, log) ->
                    search
                        .result()
                        .map(last -> log.map(known -> known.withEpochs(List.of(last))))

                        // Without any epoch Kafka cannot read its remote segments either.
                        .orElse(
                            search.done()
                                ? log.map(
                                    known ->
                                        new ReplicaLog(
                                            known.endOffset(),
                                            known.endOffset(),
                                            List.of(),
                                            known.endOffset(),
                                            NO_TIMESTAMP))
                                : unknown)));
  }

  private static final OptionalLong NO_TIMESTAMP = OptionalLong.empty();

  private void readLastBatches(
      Map<TopicPartition, Position> open, Map<TopicPartition, Observed<ReplicaLog>> logs)
      throws BrokerException, InterruptedException {
    Set<TopicPartition> unanswered =
        fetchBatches(
            open.values(),
            FETCHES_PER_REQUEST,
            (position, data, alone) -> {
              Optional<Observed<ReplicaLog>> log = log(position, data, alone);
              log.ifPresent(found -> logs.put(position.partition().id(), found));
              return log.isPresent();
            });
    for (TopicPartition id : unanswered) {
      logs.put(id, Observed.unknown(Reason.FAILED, "its last batch cannot be read"));
    }
  }

  /**
   * Fetches until each partition is answered for. A batch that does not fit beside others is left
   * out of an answer, but never the first one: what is missing is asked for again, in the end
   * alone.
   *
   * @return the partitions whose answer the receiver never accepted
   */
  private Set<TopicPartition> fetchBatches(
      Collection<Position> positions, int perRequest, BatchReceiver receiver)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Position> open = new LinkedHashMap<>();
    positions.forEach(position -> open.put(position.partition().id(), position));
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

  /** The log by its last batch; empty if the answer has none and may have one another time. */
  private static Optional<Observed<ReplicaLog>> log(
      Position position, PartitionData data, boolean alone) {
    long end = position.offset() + 1;
    Errors error = Errors.forCode(data.errorCode());
    if (error == Errors.OFFSET_OUT_OF_RANGE) {
      // All its records were deleted: it begins where it ends.
      return Optional.of(Observed.known(new ReplicaLog(end, end, List.of(), end, NO_TIMESTAMP)));
    }
    long start = Math.min(end, Math.max(0, data.logStartOffset()));
    long committed = Math.max(0, data.highWatermark());
    if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE) {
      return Optional.of(
          Observed.known(
              new ReplicaLog(start, end, List.of(), committed, NO_TIMESTAMP).offloadedBefore(end)));
    }
    if (error != Errors.NONE) {
      return Optional.of(ReadErrors.unknown(error, "READ", position.partition().id().topic()));
    }
    RecordBatch last = null;
    try {
      for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
        last = batch;
      }
    } catch (KafkaException e) {
      return Optional.of(
          Observed.unknown(Reason.FAILED, "its last batch is corrupt: " + e.getMessage()));
    }
    if (last == null) {
      return alone
          ? Optional.of(Observed.unknown(Reason.FAILED, "its last batch cannot be read"))
          : Optional.empty();
    }
    // Message formats v0 and v1 have no leader epochs.
    int epoch = last.partitionLeaderEpoch();
    return Optional.of(
        Observed.known(
            new ReplicaLog(
                    start,
                    end,
                    epoch < 0 ? List.of() : List.of(new EpochEnd(epoch, end)),
                    committed,
                    last.maxTimestamp() < 0 ? NO_TIMESTAMP : OptionalLong.of(last.maxTimestamp()))
                .sparseIf(last.isTransactional())));
  }

  /**
   * Looks epochs up: for each partition the largest epoch of its log that is not above the given
   * one. As in Kafka, an epoch below all of the log is answered by itself with the start of the
   * log, and one above all by nothing. Those that cannot be looked up are missing.
   */
  Map<TopicPartition, Optional<EpochEnd>> epochs(Map<PartitionState, Integer> lookups)
      throws BrokerException, InterruptedException {
    List<Position> positions = new ArrayList<>();
    lookups.forEach(
        (partition, epoch) -> positions.add(new Position(partition, BEYOND_EVERY_LOG, epoch)));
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

  /**
   * As {@link #epochs}, but what is said of offline partitions is checked against their batches
   * wherever the broker may know no epoch so old. Those whose batches cannot be read are missing.
   */
  Map<TopicPartition, Optional<EpochEnd>> checkedEpochs(Map<PartitionState, Integer> lookups)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Optional<EpochEnd>> found = epochs(lookups);
    Map<TopicPartition, EpochBisection> checks = new HashMap<>();
    Map<PartitionState, Integer> older = new HashMap<>();
    lookups.forEach(
        (partition, epoch) ->
            found
                .getOrDefault(partition.id(), Optional.empty())
                .filter(end -> partition.offline() && end.epoch() == epoch && end.endOffset() > 0)
                .ifPresent(
                    end -> {
                      checks.put(partition.id(), new EpochBisection(end));
                      if (epoch > 0) {
                        older.put(partition, epoch - 1);
                      }
                    }));
    // An epoch that began after an older one is known to the broker, and costs no records to check.
    epochs(older)
        .forEach(
            (id, end) -> {
              if (!end.map(EpochEnd::endOffset)
                  .equals(found.getOrDefault(id, end).map(EpochEnd::endOffset))) {
                checks.remove(id);
              }
            });
    Map<TopicPartition, EpochBisection> open = new HashMap<>(checks);
    while (!open.isEmpty()) {
      List<Position> positions = new ArrayList<>();
      for (PartitionState partition : lookups.keySet()) {
        EpochBisection check = open.get(partition.id());
        if (check != null) {
          positions.add(new Position(partition, check.next(), NO_EPOCH));
        }
      }
      open.clear();
      Set<TopicPartition> unanswered =
          fetchBatches(
              positions,
              MAX_RESPONSE_BYTES / MAX_PARTITION_BYTES,
              (position, data, alone) -> {
                TopicPartition id = position.partition().id();
                EpochBisection check = Objects.requireNonNull(checks.get(id));
                if (tellFirstBatch(data, check)) {
                  if (!check.done()) {
                    open.put(id, check);
                  }
                  return true;
                }
                return hasNoBatch(data, alone);
              });
      // The broker's claim could understate a loss.
      checks.keySet().removeAll(unanswered);
      found.keySet().removeAll(unanswered);
    }
    checks.forEach((id, check) -> found.put(id, Optional.of(check.result())));
    return found;
  }

  private static boolean tellFirstBatch(PartitionData data, EpochBisection check) {
    try {
      for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
        check.answer(
            Math.max(0, data.logStartOffset()),
            batch.baseOffset(),
            batch.lastOffset(),
            batch.partitionLeaderEpoch());
        return true;
      }
      return false;
    } catch (KafkaException e) {
      return false;
    }
  }

  /** Whether the response shows that the local log has no batch at the fetched offset. */
  private static boolean hasNoBatch(PartitionData data, boolean alone) {
    return switch (Errors.forCode(data.errorCode())) {
      case OFFSET_OUT_OF_RANGE, OFFSET_MOVED_TO_TIERED_STORAGE -> true;
      case NONE -> alone && FetchResponse.recordsSize(data) == 0;
      default -> false;
    };
  }

  private void fetch(
      List<Position> positions, int perRequest, BiConsumer<TopicPartition, PartitionData> receiver)
      throws BrokerException, InterruptedException {
    Map<Uuid, String> names = new HashMap<>();
    for (Position position : positions) {
      names.put(Uuid.fromString(position.partition().topicId()), position.partition().id().topic());
    }
    for (List<Position> chunk : Chunks.of(positions, perRequest)) {
      Map<String, FetchTopic> topics = new LinkedHashMap<>();
      for (Position position : chunk) {
        topics
            .computeIfAbsent(
                position.partition().id().topic(),
                name -> topic(name, position.partition().topicId()))
            .partitions()
            .add(
                new FetchPartition()
                    .setPartition(position.partition().id().partition())
                    .setFetchOffset(position.offset())
                    .setLastFetchedEpoch(position.epoch())
                    .setPartitionMaxBytes(MAX_PARTITION_BYTES));
      }
      FetchResponse response = fetch(List.copyOf(topics.values()), MAX_RESPONSE_BYTES);
      for (var topic : response.data().responses()) {
        String name = topic.topic().isEmpty() ? names.get(topic.topicId()) : topic.topic();
        if (name != null) {
          topic
              .partitions()
              .forEach(
                  data -> receiver.accept(new TopicPartition(name, data.partitionIndex()), data));
        }
      }
    }
  }

  private static FetchTopic topic(String name, String id) {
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
    FetchResponse response;
    do {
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

  private Observed<Long> offset(TopicPartition id, long timestamp)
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
