package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeTopics;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.salvage.FakeLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** The commands on a fake cluster where broker 1 leads pay-0, and other brokers had more. */
final class RestoreRig {
  static final TopicPartition PAY = new TopicPartition("pay", 0);

  /** An hour before the clock of the commands. */
  static final long WRITTEN_MS = Instant.parse("2026-11-29T11:04:31Z").toEpochMilli();

  final OperationRig rig;
  final FakeTopics leader;
  private final FakeLogs logs = new FakeLogs();

  RestoreRig(Path folder) throws IOException {
    this(new OperationRig(folder));
  }

  RestoreRig(OperationRig rig) {
    this.rig = rig;
    leader = rig.cluster.topicClient();
    leader.create(PAY, pay().alive(1, "0:10").build().topicId(), 10);
    serveLogs();
  }

  void serveLogs() {
    rig.cluster.logs(
        (id, broker, offset, bytes) -> logs.readLog(id, "", broker, offset, bytes, Duration.ZERO));
  }

  static Partitions pay() {
    return Partitions.partition("pay", 0);
  }

  /** Records written as {@code key=value}, {@code key=} for a tombstone, or a value alone. */
  static SimpleRecord[] records(String text) {
    return Stream.of(text.split(" ", -1))
        .map(word -> word.split("=", -1))
        .map(parts ->
            new SimpleRecord(
                WRITTEN_MS,
                parts.length == 1 ? null : Utils.utf8(parts[0]),
                parts[parts.length - 1].isEmpty() ? null : Utils.utf8(parts[parts.length - 1])))
        .toArray(SimpleRecord[]::new);
  }

  static MemoryRecords plain(int epoch, long offset, String text) {
    return MemoryRecords.withRecords(offset, Compression.NONE, epoch, records(text));
  }

  static MemoryRecords idempotent(
      int epoch, long offset, long producer, int sequence, String text) {
    return MemoryRecords.withIdempotentRecords(
        offset, Compression.NONE, producer, (short) 0, sequence, epoch, records(text));
  }

  static MemoryRecords transactional(int epoch, long offset, long producer, String text) {
    return MemoryRecords.withTransactionalRecords(
        offset, Compression.NONE, producer, (short) 0, 0, epoch, records(text));
  }

  static MemoryRecords marker(int epoch, long offset, long producer, ControlRecordType type) {
    return MemoryRecords.withEndTransactionMarker(
        offset, WRITTEN_MS, epoch, producer, (short) 0, new EndTransactionMarker(type, 0));
  }

  /** Gives a broker's log these batches. */
  void holds(int broker, MemoryRecords... batches) {
    FakeLogs.Log log = logs.log(PAY, broker);
    log.skip((int) batches[0].firstBatch().baseOffset());
    Stream.of(batches).forEach(log::batch);
  }

  /** Elects broker 1, whose log ends at offset 10, and saves these batches of epoch 0. */
  void lose(MemoryRecords... batches) {
    holds(3, batches);
    elect(
        pay()
            .alive(1, "0:10")
            .onDisk(3, "0:" + batches[batches.length - 1].firstBatch().nextOffset())
            .isr(3));
  }

  void elect(Partitions partition) {
    rig.cluster.put(partition);
    Rig.Run run = rig.recover("--salvage-dir", "@saved");
    assertThat(run.status()).as(run.err()).isZero();
  }

  void leaderGets(MemoryRecords... batches) {
    Stream.of(batches).forEach(batch -> leader.put(PAY, batch));
  }

  Rig.Run produce(String... options) {
    return rig.tools.run(
        SalvageCommand::new,
        OperationRig.with(
            new String[] {"produce", "@saved", "--into-source-topic", "--yes"}, options));
  }

  /** The restored values. */
  String restored() {
    return leader.produced(PAY).stream()
        .map(record -> record.hasValue() ? Utils.utf8(record.value()) : "null")
        .collect(Collectors.joining(" "));
  }

  /** The Markdown report with single spaces. Its JSON must match the schema. */
  String report() throws IOException {
    rig.report();
    return rig.state(".md").replaceAll(" +", " ");
  }

  /** The same with the tables of each partition. */
  String tables() {
    return rig.tools
        .run(RepairCommand::new, "report", "--from-journals", "--output=markdown")
        .out()
        .replaceAll(" +", " ");
  }

  /** Broker 1 leads alone. Its former replica 3 has two more records on a disk. */
  void leaveRecordsOnDisk() {
    holds(3, plain(0, 10, "k=first k=\u001b[2J"));
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").leader(1).isr(1));
    rig.tools.file("disk/meta.properties", "node.id=3");
    rig.tools.file("disk/pay-0/partition.metadata", "");
  }
}
