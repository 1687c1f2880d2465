package dev.kafkarecovery.lab.busy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The topics of the scenario. A record's partition, key and value follow from its number. */
enum BusyTopic {
  /** Holds the scenario's size, in batches of about 1 MB. */
  LARGE("media.chunks", "lz4", 10_000, 90, 4_000),
  SMALL("orders.events", "zstd", 200, 4, 100),
  EXPIRING("clicks.recent", "snappy", 200, 4, 200),
  COMPACTED("accounts.state", "gzip", 100, 8, 200);

  static final int PARTITIONS = 3;
  static final Duration RETENTION = Duration.ofMinutes(5);

  private static final String ROLL_MILLIS = "20000";
  private static final int HOT_KEYS = 100;
  private static final int COLD_KEYS = 20_000;
  private static final int NUMBER_DIGITS = 12;

  /** Text that lz4 cannot shrink, so that the size on disk is known beforehand. */
  private static final byte[] NOISE = noise();

  final String topic;
  final String compression;
  final int valueBytes;
  final int batchRecords;
  final int pauseMillis;

  BusyTopic(String topic, String compression, int valueBytes, int batchRecords, int pauseMillis) {
    this.topic = topic;
    this.compression = compression;
    this.valueBytes = valueBytes;
    this.batchRecords = batchRecords;
    this.pauseMillis = pauseMillis;
  }

  private static byte[] noise() {
    byte[] bytes = new byte[1 << 20];
    new Random(1).nextBytes(bytes);
    return Base64.getEncoder().encode(bytes);
  }

  /** Segments roll by age where Kafka is to delete or clean them, and keep their default size. */
  Map<String, String> config() {
    return switch (this) {
      case LARGE, SMALL -> Map.of();
      case EXPIRING ->
          Map.of("segment.ms", ROLL_MILLIS, "retention.ms", Long.toString(RETENTION.toMillis()));
      case COMPACTED ->
          Map.of(
              "segment.ms",
              ROLL_MILLIS,
              "cleanup.policy",
              "compact",
              "min.cleanable.dirty.ratio",
              "0.1");
    };
  }

  List<TopicPartition> partitions() {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(index -> new TopicPartition(topic, index))
        .toList();
  }

  static List<TopicPartition> allPartitions() {
    return Stream.of(values()).flatMap(one -> one.partitions().stream()).toList();
  }

  int partition(int number) {
    return number / batchRecords % PARTITIONS;
  }

  /** Hot keys are overwritten within seconds. Cold keys keep a wrong value for the judge to see. */
  String key(int number) {
    if (this != COMPACTED) {
      return Integer.toString(number);
    }
    String name =
        number % 2 == 0 ? "hot-" + number / 2 % HOT_KEYS : "cold-" + number / 2 % COLD_KEYS;
    return name + "-" + partition(number);
  }

  /** One line of text that begins with the record's number and its topic. */
  byte[] value(int number) {
    int from = (int) ((long) number * valueBytes % (NOISE.length - valueBytes));
    byte[] value = Arrays.copyOfRange(NOISE, from, from + valueBytes);
    String digits = Integer.toString(number);
    String head = "0".repeat(NUMBER_DIGITS - digits.length()) + digits + " " + topic + " ";
    System.arraycopy(head.getBytes(StandardCharsets.US_ASCII), 0, value, 0, head.length());
    return value;
  }

  /** The number of a record; empty unless the scenario's producer wrote exactly this record. */
  OptionalInt numberOf(ConsumerRecord<String, byte[]> record) {
    byte[] value = record.value();
    if (value == null || value.length != valueBytes) {
      return OptionalInt.empty();
    }
    try {
      int number = Integer.parseInt(new String(value, 0, NUMBER_DIGITS, StandardCharsets.US_ASCII));
      boolean intact =
          number >= 0
              && record.partition() == partition(number)
              && key(number).equals(record.key())
              && Arrays.equals(value, value(number));
      return intact ? OptionalInt.of(number) : OptionalInt.empty();
    } catch (NumberFormatException e) {
      return OptionalInt.empty();
    }
  }
}
