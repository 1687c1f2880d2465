package dev.kafkarecovery.fake;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.cluster.TopicClient.TopicInfo;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** Partition leaders that check sizes and sequences as a broker does. */
public final class FakeTopics implements TopicClient {
  public final Map<String, String> properties = new HashMap<>(Map.of("delivery.timeout.ms", "0"));
  public final Map<String, String> config = new HashMap<>(Map.of("max.message.bytes", "1048588"));
  public final List<String> denied = new ArrayList<>();
  public final Map<Long, Long> aborted = new HashMap<>();
  public final Map<Long, Long> hanging = new HashMap<>();
  public final Set<Long> running = new HashSet<>();
  public int replicas = 3;
  public int inSync = 3;
  public int leaderEpoch = 9;
  public long logStart;
  public boolean remembersProducers = true;

  /** Takes the offset of each fetch. */
  public LongConsumer beforeFetch = offset -> {};

  /** Runs before each request for a log end. */
  public Runnable beforeLogEnd = () -> {};

  /** What happens to the next produce requests, one each. */
  public final Queue<BiFunction<TopicPartition, ByteBuffer, Appended>> script = new ArrayDeque<>();

  private final Map<String, String> topicIds = new HashMap<>();
  private final Map<TopicPartition, List<MemoryRecords>> logs = new HashMap<>();
  private final Map<TopicPartition, Long> ends = new HashMap<>();
  private long producerIds = 1_000;

  /** Adds a partition whose log ends at this offset, in an old epoch. */
  public synchronized void create(TopicPartition id, String topicId, long end) {
    topicIds.put(id.topic(), topicId);
    logs.put(id, new ArrayList<>());
    ends.put(id, end);
  }

  /** Appends a batch as it is. Offsets before it count as compacted. */
  public synchronized void put(TopicPartition id, MemoryRecords batch) {
    logs.get(id).add(batch);
    ends.put(id, batch.firstBatch().nextOffset());
  }

  public synchronized List<RecordBatch> batches(TopicPartition id) {
    return logs.get(id).stream().map(MemoryRecords::firstBatch).toList();
  }

  /** The records that producers of this client wrote. */
  public List<Record> produced(TopicPartition id) {
    List<Record> records = new ArrayList<>();
    batches(id).stream()
        .filter(batch -> batch.producerId() >= 1_000)
        .forEach(batch -> batch.forEach(records::add));
    return records;
  }

  @Override
  public Optional<String> property(String name) {
    return Optional.ofNullable(properties.get(name));
  }

  public boolean capsMinIsr = true;

  @Override
  public synchronized Map<String, TopicInfo> describe(Set<String> topics) {
    Map<String, TopicInfo> found = new HashMap<>();
    topicIds.forEach((name, id) ->
        found.put(
            name,
            new TopicInfo(
                id,
                logs.keySet().stream()
                    .filter(one -> one.topic().equals(name))
                    .map(one -> new PartitionInfo(OptionalInt.of(1), replicas, inSync))
                    .toList(),
                Map.copyOf(config),
                denied,
                capsMinIsr)));
    return found;
  }

  @Override
  public long logStart(TopicPartition id) {
    return logStart;
  }

  @Override
  public synchronized long logEnd(TopicPartition id) {
    beforeLogEnd.run();
    return end(id);
  }

  /** The log end, without a request for it. */
  public synchronized long end(TopicPartition id) {
    return ends.get(id);
  }

  @Override
  public OptionalLong epochEnd(TopicPartition id, int epoch) {
    return OptionalLong.of(
        batches(id).stream()
            .filter(batch -> batch.partitionLeaderEpoch() > epoch)
            .mapToLong(RecordBatch::baseOffset)
            .findFirst()
            .orElse(end(id)));
  }

  @Override
  public synchronized Fetched fetch(TopicPartition id, long offset) {
    beforeFetch.accept(offset);
    return new Fetched(
        logs.get(id).stream()
            .filter(one -> offset >= logStart && one.firstBatch().lastOffset() >= offset)
            .findFirst()
            .orElse(MemoryRecords.EMPTY)
            .buffer(),
        logStart,
        end(id));
  }

  @Override
  public Map<Long, Long> abortedAt(TopicPartition id, long offset) {
    return aborted;
  }

  @Override
  public Optional<StableBatch> stableBatch(TopicPartition id, long offset) {
    if (!logs.containsKey(id)) {
      return Optional.empty();
    }
    return Optional.ofNullable(
            MemoryRecords.readableRecords(fetch(id, offset).batches()).firstBatch())
        .map(batch ->
            new StableBatch(
                batch.baseOffset(),
                batch.partitionLeaderEpoch(),
                batch.producerId(),
                batch.isControlBatch(),
                aborted.containsKey(batch.producerId())));
  }

  @Override
  public Map<Long, ProducerState> producers(TopicPartition id) {
    Map<Long, ProducerState> states = new HashMap<>();
    batches(id).stream()
        .filter(batch -> remembersProducers)
        .forEach(batch ->
            states.put(
                batch.producerId(), new ProducerState(batch.lastSequence(), OptionalLong.empty())));
    hanging.forEach(
        (producer, first) -> states.put(producer, new ProducerState(0, OptionalLong.of(first))));
    return states;
  }

  @Override
  public Set<Long> inTransaction(TopicPartition id, Set<Long> producers) {
    return running;
  }

  @Override
  public synchronized long newProducerId() {
    return producerIds++;
  }

  @Override
  public synchronized Appended append(TopicPartition id, ByteBuffer bytes) {
    return script.isEmpty() ? write(id, bytes) : script.remove().apply(id, bytes);
  }

  /** A produce request that reaches the broker. */
  public synchronized Appended write(TopicPartition id, ByteBuffer bytes) {
    if (bytes.remaining() > Integer.parseInt(config.get("max.message.bytes"))) {
      throw new Failure(Answer.Status.REFUSED, "MESSAGE_TOO_LARGE", "too large");
    }
    MemoryRecords records = MemoryRecords.readableRecords(ByteBuffer.wrap(Utils.toArray(bytes)));
    MutableRecordBatch batch = records.batches().iterator().next();
    batch.ensureValid();
    ProducerState state = producers(id).get(batch.producerId());
    if (state != null && state.lastSequence() + 1 != batch.baseSequence()) {
      return batches(id).stream()
          .filter(old ->
              old.producerId() == batch.producerId()
                  && old.baseSequence() == batch.baseSequence()
                  && old.lastSequence() == batch.lastSequence())
          .map(old -> new Appended(old.baseOffset(), leaderEpoch, Duration.ZERO))
          .findFirst()
          .orElseThrow(() ->
              new Failure(Answer.Status.REFUSED, "OUT_OF_ORDER_SEQUENCE_NUMBER", "out of order"));
    }
    batch.setLastOffset(end(id) + batch.lastOffset());
    batch.setPartitionLeaderEpoch(leaderEpoch);
    put(id, records);
    return new Appended(batch.baseOffset(), leaderEpoch, Duration.ZERO);
  }

  @Override
  public void close() {}

  /** Removes the batch at this offset, as the cleaner may. */
  public synchronized void clean(TopicPartition id, long offset) {
    logs.get(id).removeIf(batch -> batch.firstBatch().baseOffset() == offset);
  }

  /** Removes all batches so far, as the cleaner may. */
  public synchronized void clean(TopicPartition id) {
    logs.get(id).clear();
  }
}
