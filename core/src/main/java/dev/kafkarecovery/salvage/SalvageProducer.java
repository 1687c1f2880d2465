package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Header;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Produces saved records: idempotent, acknowledged by all in-sync replicas, with headers that say
 * where they come from.
 */
public final class SalvageProducer implements AutoCloseable {
  private final Producer<byte[], byte[]> producer;
  private final ProduceTarget target;
  private long acknowledged;
  private final Map<Map.Entry<TopicPartition, Integer>, RecordSpan> restored =
      new LinkedHashMap<>();
  private boolean plain;
  private long sent;
  private Optional<Position> lastSent = Optional.empty();

  /** For each plain record without an acknowledgement, by its number: the position before it. */
  private final TreeMap<Long, Optional<Position>> unacknowledged = new TreeMap<>();

  /** Why a partition takes no more, by its name. Others go on. */
  private final Map<String, String> failures = new TreeMap<>();

  /**
   * What was produced.
   *
   * @param acknowledged records that all in-sync replicas have
   * @param failures why not all were produced, a sentence for each partition
   */
  public record Result(long acknowledged, List<String> failures) {}

  SalvageProducer(Producer<byte[], byte[]> producer, ProduceTarget target) {
    this.producer = producer;
    this.target = target;
  }

  /**
   * Prepares connections.
   *
   * @param client client properties with {@code bootstrap.servers}
   */
  public static SalvageProducer open(Properties client, ProduceTarget target) {
    Properties config = new Properties();
    config.put(ProducerConfig.BATCH_SIZE_CONFIG, 256 * 1024);
    config.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 10_000);
    config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 20_000);
    config.putAll(client);
    config.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 256 * 1024 * 1024);
    config.put(ProducerConfig.ACKS_CONFIG, "all");
    config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    ByteArraySerializer bytes = new ByteArraySerializer();
    return new SalvageProducer(new KafkaProducer<>(config, bytes, bytes), target);
  }

  /**
   * Sends records until they end or {@code stop} is true, and waits for all answers. Where one
   * fails its partition gets no more.
   */
  public Result produce(Iterator<SalvagedRecord> records, BooleanSupplier stop) {
    try {
      while (!stop.getAsBoolean() && records.hasNext()) {
        send(records.next());
      }
    } catch (SalvageException | KafkaException e) {
      fail("", String.valueOf(e.getMessage()));
    }
    producer.flush();
    return result();
  }

  /** The acknowledged records, by the replica that they were saved from. */
  public synchronized List<RecordSpan> restored() {
    return List.copyOf(restored.values());
  }

  /** What is produced so far, for any thread. */
  public synchronized Result result() {
    return new Result(acknowledged, List.copyOf(failures.values()));
  }

  /**
   * Adds no origin headers. A later run cannot recognise such records, so the first failure stops
   * all partitions, and {@link #resumePosition} says where to go on.
   */
  public synchronized void withoutHeaders() {
    plain = true;
  }

  /** The position up to which all records without headers are acknowledged. */
  public synchronized Optional<Position> resumePosition() {
    return unacknowledged.isEmpty() ? lastSent : unacknowledged.firstEntry().getValue();
  }

  /** Notes a record's origin, in its headers or for resuming; returns its number. */
  private synchronized long track(SalvagedRecord record, RecordHeaders headers) {
    if (plain) {
      unacknowledged.put(sent, lastSent);
      lastSent = Optional.of(record.position());
    } else {
      addOrigin(record, headers);
    }
    return sent++;
  }

  private synchronized boolean failed(TopicPartition partition) {
    return plain ? !failures.isEmpty() : failures.containsKey(partition.toString());
  }

  private synchronized void fail(String partition, String why) {
    failures.putIfAbsent(partition, why);
  }

  private void send(SalvagedRecord record) {
    TopicPartition partition = target.of(record.position().partition());
    if (failed(partition)) {
      return;
    }
    RecordHeaders headers = new RecordHeaders();
    for (Header header : record.headers()) {
      headers.add(header.key(), array(header.value()));
    }
    long number = track(record, headers);
    Position position = record.position();
    RecordSpan span =
        RecordSpan.of(
            position.partition(),
            record.broker(),
            position.offset(),
            position.offset() + 1,
            1,
            record.timestampMs());
    var unused =
        producer.send(
            new ProducerRecord<>(
                partition.topic(),
                partition.partition(),
                record.timestampMs() < 0 ? null : record.timestampMs(),
                array(record.key()),
                array(record.value()),
                headers),
            (metadata, error) -> answered(number, partition, position, span, error));
  }

  private synchronized void answered(
      long number,
      TopicPartition partition,
      Position position,
      RecordSpan span,
      @Nullable Exception error) {
    if (error == null) {
      acknowledged++;
      restored.merge(Map.entry(span.partition(), span.broker()), span, RecordSpan::plus);
      unacknowledged.remove(number);
    } else {
      fail(partition.toString(), "%s: %s".formatted(position, error.getMessage()));
    }
  }

  private static void addOrigin(SalvagedRecord record, RecordHeaders headers) {
    headers.add(ProduceTarget.POSITION, text(record.position()));
    headers.add("salvage.broker", text(record.broker()));
    // Consumers written for the first release read the position in parts.
    headers.add("salvage.topic", text(record.position().partition().topic()));
    headers.add("salvage.partition", text(record.position().partition().partition()));
    headers.add("salvage.offset", text(record.position().offset()));
    headers.add("salvage.epoch", text(record.position().leaderEpoch()));
    if (record.kind() == Kind.OPEN || record.kind() == Kind.ABORTED) {
      headers.add("salvage.transaction", text(record.kind().name().toLowerCase(Locale.ROOT)));
    }
    if (record.appendTime()) {
      headers.add("salvage.timestamp.type", text("LogAppendTime"));
    }
  }

  private static byte[] text(Object value) {
    return Utils.utf8(value.toString());
  }

  private static byte @Nullable [] array(Optional<ByteBuffer> bytes) {
    return bytes.map(Utils::toArray).orElse(null);
  }

  @Override
  public void close() {
    producer.close(Duration.ofSeconds(10));
  }
}
