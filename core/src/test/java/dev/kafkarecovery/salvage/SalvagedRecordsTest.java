package dev.kafkarecovery.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvageProducer.Result;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecords.LeftOut;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was saved is read again, merged, and produced. */
final class SalvagedRecordsTest {
  private static final TopicPartition P = new TopicPartition("payments", 3);
  private static final Set<LeftOut> ALL = EnumSet.allOf(LeftOut.class);

  @TempDir Path directory;
  private final FakeLogs logs = new FakeLogs();

  private static MemoryRecords batch(FakeLogs.Log log, int epoch, String... values) {
    SimpleRecord[] records = new SimpleRecord[values.length];
    for (int n = 0; n < values.length; n++) {
      records[n] = new SimpleRecord(1_000 + n, Utils.utf8("key"), Utils.utf8(values[n]));
    }
    return MemoryRecords.withRecords(log.end(), Compression.gzip().build(), epoch, records);
  }

  static MemoryRecords transactional(FakeLogs.Log log, long producer, String value) {
    SimpleRecord record = new SimpleRecord(1_000, Utils.utf8("key"), Utils.utf8(value));
    return MemoryRecords.withTransactionalRecords(
        log.end(), Compression.NONE, producer, (short) 0, 0, 0, record);
  }

  static MemoryRecords marker(FakeLogs.Log log, long producer, boolean abort) {
    ControlRecordType type = abort ? ControlRecordType.ABORT : ControlRecordType.COMMIT;
    return MemoryRecords.withEndTransactionMarker(
        log.end(), 1_000, 0, producer, (short) 0, new EndTransactionMarker(type, 0));
  }

  private Salvage save(long truncationOffset, int... brokers) throws InterruptedException {
    try (Salvager salvager = Salvager.open(directory, "c", logs)) {
      assertThat(
              salvager
                  .save(List.of(logs.election(P, truncationOffset, brokers)), () -> false)
                  .failed())
          .isEmpty();
    }
    return Salvage.read(directory);
  }

  private static String value(SalvagedRecord record) {
    return Utils.utf8(record.value().orElseThrow().duplicate());
  }

  private static List<String> values(SalvagedRecords records) {
    List<String> values = new ArrayList<>();
    records.forEachRemaining(record -> values.add(value(record)));
    return values;
  }

  @Test
  void replicas_are_merged_by_epoch_and_offset_without_duplicates() throws Exception {
    FakeLogs.Log two = logs.log(P, 2);
    FakeLogs.Log three = logs.log(P, 3);
    MemoryRecords common = batch(two, 4, "a", "b", "c");
    two.batch(common).batch(batch(two, 4, "d"));
    three.batch(common);
    three.batch(batch(three, 5, "x")).batch(batch(three, 5, "y"));

    Salvage salvage = save(1, 2, 3);
    SalvagedRecords records = new SalvagedRecords(salvage, salvage.ranges(), ALL, Optional.empty());
    assertThat(values(records)).containsExactly("b", "c", "d", "x", "y");
    assertThat(records.leftOut())
        .isEqualTo(Map.of(LeftOut.DUPLICATE, 3L, LeftOut.NOT_TRUNCATED, 1L));
  }

  @Test
  void transaction_ends_as_the_replica_says_that_has_its_marker() throws Exception {
    FakeLogs.Log two = logs.log(P, 2);
    FakeLogs.Log three = logs.log(P, 3);
    for (FakeLogs.Log log : List.of(two, three)) {
      log.batch(transactional(log, 7, "aborted")).batch(transactional(log, 8, "open"));
    }
    three.batch(marker(three, 7, /* abort= */ true));

    Salvage salvage = save(0, 2, 3);
    SalvagedRecords produced =
        new SalvagedRecords(salvage, salvage.ranges(), ALL, Optional.empty());
    assertThat(values(produced)).containsExactly("open");
    assertThat(produced.leftOut())
        .isEqualTo(Map.of(LeftOut.DUPLICATE, 2L, LeftOut.ABORTED, 1L, LeftOut.MARKER, 1L));
    SalvagedRecords printed =
        new SalvagedRecords(salvage, salvage.ranges(), Set.of(), Optional.empty());
    assertThat(printed)
        .toIterable()
        .extracting(SalvagedRecord::kind)
        .containsExactly(Kind.ABORTED, Kind.OPEN, Kind.ABORT_MARKER);
  }

  @Test
  void records_are_produced_as_they_were_with_headers_that_say_where_they_come_from()
      throws Exception {
    FakeLogs.Log log = logs.log(P, 2);
    Header own = new RecordHeader("own", Utils.utf8("1"));
    SimpleRecord first = new SimpleRecord(5_000, null, Utils.utf8("a"), new Header[] {own});
    log.batch(MemoryRecords.withRecords(0L, Compression.NONE, 4, first));
    log.batch(transactional(log, 7, "b"));
    Salvage salvage = save(0, 2);
    MockProducer<byte[], byte[]> sent = producer("");
    assertThat(produce(sent, salvage, target())).isEqualTo(new Result(2, List.of()));

    ProducerRecord<byte[], byte[]> record = sent.history().get(0);
    assertThat(record.partition()).as("3 modulo 2").isEqualTo(1);
    assertThat(record.timestamp()).isEqualTo(5_000);
    assertThat(record.key()).isNull();
    assertThat(record.value()).isEqualTo(Utils.utf8("a"));
    assertThat(record.headers())
        .extracting(header -> header.key() + "=" + Utils.utf8(header.value()))
        .containsExactly(
            "own=1",
            "salvage.position=payments-3@4:0",
            "salvage.broker=2",
            "salvage.topic=payments",
            "salvage.partition=3",
            "salvage.offset=0",
            "salvage.epoch=4");
    assertThat(sent.history().get(1).headers().lastHeader("salvage.transaction").value())
        .isEqualTo(Utils.utf8("open"));
  }

  @Test
  void what_is_there_already_is_left_out_also_after_a_failure_in_the_middle() throws Exception {
    FakeLogs.Log log = logs.log(P, 2);
    log.batch(batch(log, 4, "a", "b", "c", "d"));
    Salvage salvage = save(0, 2);
    MockProducer<byte[], byte[]> failing = producer("c");
    Result result = produce(failing, salvage, target());
    assertThat(result.failures()).containsExactly("payments-3@4:2: no answer");

    ProduceTarget second = target();
    failing.history().forEach(record -> second.add(consumed(record)));
    MockProducer<byte[], byte[]> rest = producer("");
    assertThat(produce(rest, salvage, second)).isEqualTo(new Result(2, List.of()));
    assertThat(rest.history()).extracting(record -> Utils.utf8(record.value())).contains("c", "d");

    ProduceTarget third = target();
    failing.history().forEach(record -> third.add(consumed(record)));
    rest.history().forEach(record -> third.add(consumed(record)));
    try (SalvagedRecords none =
        new SalvagedRecords(salvage, salvage.ranges(), ALL, Optional.of(third))) {
      assertThat(values(none)).isEmpty();
      assertThat(none.leftOut()).isEqualTo(Map.of(LeftOut.PRODUCED, 4L));
    }
  }

  @Test
  void a_compacted_topic_gets_no_value_whose_key_has_a_newer_one() throws Exception {
    FakeLogs.Log log = logs.log(P, 2);
    SimpleRecord[] records = {
      new SimpleRecord(1, Utils.utf8("x"), Utils.utf8("old")),
      new SimpleRecord(1, Utils.utf8("y"), Utils.utf8("one")),
      new SimpleRecord(1, Utils.utf8("y"), Utils.utf8("two"))
    };
    log.batch(MemoryRecords.withRecords(0L, Compression.NONE, 4, records));
    Salvage salvage = save(0, 2);
    ProduceTarget target =
        new ProduceTarget(Optional.of("back"), Map.of("back", 2), Set.of("back"));
    target.add(consumed(new ProducerRecord<>("back", 1, Utils.utf8("x"), Utils.utf8("new"))));
    // A value that was put back itself is no newer one.
    ProducerRecord<byte[], byte[]> ours =
        new ProducerRecord<>("back", 1, Utils.utf8("y"), Utils.utf8("one"));
    ours.headers().add(ProduceTarget.POSITION, Utils.utf8("payments-3@4:1"));
    target.add(consumed(ours));
    try (SalvagedRecords left =
        new SalvagedRecords(salvage, salvage.ranges(), ALL, Optional.of(target))) {
      assertThat(values(left)).containsExactly("two");
      assertThat(left.leftOut()).isEqualTo(Map.of(LeftOut.PRODUCED, 1L, LeftOut.NEWER_VALUE, 1L));
    }
  }

  @Test
  void nothing_is_read_of_a_range_with_a_damaged_file() throws Exception {
    FakeLogs.Log log = logs.log(P, 2);
    log.batch(batch(log, 4, "a"));
    Salvage salvage = save(0, 2);
    Path file = directory.resolve("broker-2/payments-3/00000000000000000000.log");
    byte[] content = Files.readAllBytes(file);
    content[content.length - 1] ^= 1;
    Files.write(file, content);
    assertThat(produce(producer(""), salvage, target()).failures())
        .singleElement()
        .asString()
        .contains(file + " is damaged");
  }

  @Test
  void records_with_the_headers_of_the_first_release_are_not_produced_again() throws Exception {
    FakeLogs.Log log = logs.log(P, 2);
    log.batch(batch(log, 4, "a", "b"));
    ProducerRecord<byte[], byte[]> old = new ProducerRecord<>("back", 1, null, Utils.utf8("a"));
    Map.of("topic", "payments", "partition", "3", "epoch", "4", "offset", "0")
        .forEach((key, value) -> old.headers().add("salvage." + key, Utils.utf8(value)));
    ProduceTarget target = target();
    target.add(consumed(old));
    MockProducer<byte[], byte[]> sent = producer("");
    produce(sent, save(0, 2), target);
    assertThat(sent.history())
        .extracting(record -> Utils.utf8(record.value()))
        .containsExactly("b");
  }

  @Test
  void a_plain_run_adds_no_headers_and_resumes_before_its_first_failure() throws Exception {
    FakeLogs.Log log = logs.log(P, 2);
    log.batch(batch(log, 4, "a", "b", "c", "d"));
    Salvage salvage = save(0, 2);
    MockProducer<byte[], byte[]> sent = producer("c");
    ProduceTarget second = target();
    try (SalvagedRecords records =
            new SalvagedRecords(salvage, salvage.ranges(), ALL, Optional.empty());
        SalvageProducer sender = new SalvageProducer(sent, target())) {
      sender.withoutHeaders();
      sender.produce(records, () -> false);
      second.resumeAfter(sender.resumePosition().orElseThrow());
    }
    assertThat(sent.history())
        .hasSize(2)
        .allSatisfy(record -> assertThat(record.headers()).isEmpty());
    MockProducer<byte[], byte[]> rest = producer("");
    produce(rest, salvage, second);
    assertThat(rest.history())
        .extracting(record -> Utils.utf8(record.value()))
        .containsExactly("c", "d");
  }

  private static ProduceTarget target() {
    return new ProduceTarget(Optional.of("back"), Map.of("back", 2), Set.of());
  }

  private static ConsumerRecord<byte[], byte[]> consumed(ProducerRecord<byte[], byte[]> record) {
    return new ConsumerRecord<>(
        record.topic(),
        record.partition(),
        0,
        0,
        TimestampType.CREATE_TIME,
        0,
        0,
        record.key(),
        record.value(),
        record.headers(),
        Optional.empty());
  }

  private static Result produce(
      MockProducer<byte[], byte[]> producer, Salvage salvage, ProduceTarget target) {
    try (SalvagedRecords records =
            new SalvagedRecords(salvage, salvage.ranges(), ALL, Optional.of(target));
        SalvageProducer sender = new SalvageProducer(producer, target)) {
      return sender.produce(records, () -> false);
    }
  }

  /** Fails on one value. */
  private static MockProducer<byte[], byte[]> producer(String refused) {
    ByteArraySerializer bytes = new ByteArraySerializer();
    return new MockProducer<>(/* autoComplete= */ true, null, bytes, bytes) {
      @Override
      public synchronized Future<RecordMetadata> send(
          ProducerRecord<byte[], byte[]> record, Callback callback) {
        if (Utils.utf8(record.value()).equals(refused)) {
          callback.onCompletion(null, new TimeoutException("no answer"));
          return new CompletableFuture<>();
        }
        return super.send(record, callback);
      }
    };
  }
}
