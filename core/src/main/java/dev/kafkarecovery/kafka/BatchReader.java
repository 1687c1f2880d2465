package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LogRange;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Fetches the batches at some offsets from one broker, and verifies their checksums.
 *
 * @param budget the bytes left to the readers of one search. Each then gives what it has read
 * @param deadline limits only the broker's silence
 */
record BatchReader(
    BrokerConnection broker, ClusterHealth health, AtomicLong budget, Deadline deadline) {
  /**
   * A batch that does not fit is asked for again with the next size. The first one always comes.
   */
  private static final List<Integer> PARTITION_BYTES = List.of(32 * 1024, 1024 * 1024 + 4096);

  private static final int RESPONSE_BYTES = 4 * 1024 * 1024;

  /** So many of the smallest reads fill a response. */
  private static final int PARTITIONS_PER_REQUEST = RESPONSE_BYTES / PARTITION_BYTES.get(0);

  List<BatchCheck> check(List<TopicPartition> ids, Map<TopicPartition, Set<Long>> offsets)
      throws BrokerException, InterruptedException {
    List<BatchCheck> checked = new ArrayList<>();
    Map<TopicPartition, Deque<Long>> open = new LinkedHashMap<>();
    ids.forEach(id -> open.put(id, new ArrayDeque<>(offsets.getOrDefault(id, Set.of()))));
    open.values().removeIf(Deque::isEmpty);
    while (!open.isEmpty()) {
      // A request takes one offset for each partition.
      Map<TopicPartition, Long> round = new LinkedHashMap<>();
      for (var partition : open.entrySet()) {
        if (round.size() < PARTITIONS_PER_REQUEST) {
          round.put(partition.getKey(), partition.getValue().remove());
        }
      }
      open.values().removeIf(Deque::isEmpty);
      for (int attempt = 0, before = -1;
          !round.isEmpty() && (attempt <= 1 || round.size() < before);
          attempt++) {
        if (budget.get() <= 0) {
          return checked;
        }
        before = round.size();
        verify(round, PARTITION_BYTES.get(Math.min(attempt, 1)), checked);
      }
    }
    return checked;
  }

  /** Reads these logs one after the other. */
  Map<TopicPartition, OptionalLong> firstCorrupt(
      List<TopicPartition> ids, Map<TopicPartition, LogRange> logs)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, OptionalLong> results = new HashMap<>();
    for (TopicPartition id : ids) {
      firstCorrupt(id, Objects.requireNonNull(logs.get(id)))
          .ifPresent(result -> results.put(id, result));
    }
    return results;
  }

  /** Empty if the range could not be read to its end. */
  private Optional<OptionalLong> firstCorrupt(TopicPartition id, LogRange range)
      throws BrokerException, InterruptedException {
    BatchSequence sequence = new BatchSequence(range.from());
    long bytesLeft = range.mostBytes();
    long end = Long.MAX_VALUE;
    while (budget.get() > 0) {
      long from = sequence.next();
      PartitionData data =
          fetch(Map.of(id, from), (int) Math.min(bytesLeft, RESPONSE_BYTES)).get(id);
      if (data != null && data.errorCode() == Errors.CORRUPT_MESSAGE.code()) {
        return Optional.of(OptionalLong.of(from));
      }
      if (data == null || data.errorCode() != Errors.NONE.code()) {
        break;
      }
      Records records = FetchResponse.recordsOrFail(data);
      OptionalLong corrupt = sequence.firstCorrupt(records, data.highWatermark());
      // Producers must not keep the end out of reach.
      end = Math.min(end, data.highWatermark());
      bytesLeft -= records.sizeInBytes();
      if (corrupt.isPresent() || sequence.next() >= end || bytesLeft <= 0) {
        return Optional.of(corrupt);
      }
      if (sequence.next() == from) {
        break;
      }
    }
    return Optional.empty();
  }

  private Map<TopicPartition, PartitionData> fetch(Map<TopicPartition, Long> offsets, int bytes)
      throws BrokerException, InterruptedException {
    Map<String, FetchTopic> topics = new LinkedHashMap<>();
    for (var entry : offsets.entrySet()) {
      TopicPartition id = entry.getKey();
      FetchTopic topic =
          topics.computeIfAbsent(
              id.topic(),
              name -> ReplicaFetcher.topic(name, health.partition(id).orElseThrow().topicId()));
      var wanted = new FetchPartition().setPartition(id.partition()).setPartitionMaxBytes(bytes);
      topic.partitions().add(wanted.setFetchOffset(entry.getValue()));
    }
    Map<Uuid, String> names = new HashMap<>();
    topics.values().forEach(topic -> names.put(topic.topicId(), topic.topic()));
    var request =
        new FetchRequestData()
            .setMaxBytes(RESPONSE_BYTES)
            .setSessionEpoch(-1)
            .setTopics(List.copyOf(topics.values()));
    Map<TopicPartition, PartitionData> answers = new LinkedHashMap<>();
    for (var topic :
        broker.send(RawRequests.of(request), FetchResponse.class, deadline).data().responses()) {
      for (var data : topic.partitions()) {
        TopicPartition id =
            new TopicPartition(
                topic.topic().isEmpty() ? names.getOrDefault(topic.topicId(), "") : topic.topic(),
                data.partitionIndex());
        answers.put(id, data);
        budget.addAndGet(-FetchResponse.recordsSize(data));
      }
    }
    return answers;
  }

  /** Removes from the round what is answered for. */
  private void verify(Map<TopicPartition, Long> round, int bytes, List<BatchCheck> checked)
      throws BrokerException, InterruptedException {
    for (Map.Entry<TopicPartition, PartitionData> answer : fetch(round, bytes).entrySet()) {
      TopicPartition id = answer.getKey();
      Long offset = round.get(id);
      if (offset == null) {
        continue;
      }
      Errors error = Errors.forCode(answer.getValue().errorCode());
      Optional<BatchCheck> result = Optional.empty();
      if (error == Errors.CORRUPT_MESSAGE) {
        result = Optional.of(new BatchCheck(id, offset, /* corrupt= */ true, OptionalLong.empty()));
      } else if (error == Errors.NONE) {
        var batches = FetchResponse.recordsOrFail(answer.getValue()).batches().iterator();
        result = verify(id, offset, batches, bytes > PARTITION_BYTES.get(0));
      }
      result.ifPresent(checked::add);
      if (result.isPresent() || error != Errors.NONE) {
        round.remove(id);
      }
    }
  }

  /** Empty if a larger fetch can tell more. */
  private static Optional<BatchCheck> verify(
      TopicPartition id, long offset, Iterator<? extends RecordBatch> batches, boolean largest) {
    OptionalLong next = OptionalLong.empty();
    try {
      if (!batches.hasNext()) {
        return Optional.empty();
      }
      RecordBatch first = batches.next();
      if (first.isValid()) {
        return Optional.of(new BatchCheck(id, offset, /* corrupt= */ false, next));
      }
      next = OptionalLong.of(first.nextOffset());
      if (!largest && !batches.hasNext()) {
        return Optional.empty();
      }
      // The corrupt batch's own length in offsets may be wrong.
      next = batches.hasNext() ? OptionalLong.of(batches.next().baseOffset()) : next;
    } catch (KafkaException | IllegalArgumentException damaged) {
      // What was found out so far holds.
    }
    return Optional.of(new BatchCheck(id, offset, /* corrupt= */ true, next));
  }
}
