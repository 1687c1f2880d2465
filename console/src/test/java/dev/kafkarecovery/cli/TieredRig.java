package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.salvage.FakeLogs;
import dev.kafkarecovery.salvage.RemoteMetadata;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Gives pay-0 remote segments, and the cluster a topic that lists them as Kafka does. */
final class TieredRig {
  static final String TOPIC_ID = pay().build().topicId();

  private static final TopicPartition METADATA = new TopicPartition(RemoteMetadata.TOPIC, 0);

  private final RestoreRig incident;
  private final FakeLogs logs = new FakeLogs();
  private long listed;
  private long uploads;

  /** An object in remote storage. */
  record Upload(String id, byte[] bytes) {}

  TieredRig(RestoreRig incident) {
    this.incident = incident;
    incident.rig.cluster.logs(
        (id, broker, offset, bytes) -> logs.readLog(id, "", broker, offset, bytes, Duration.ZERO));
  }

  /**
   * Broker 1 was elected with 10 offsets, broker 3 had two more, and the folder "copies" has them.
   */
  static void leaveRecordsInCopies(RestoreRig incident) {
    TieredRig tiered = new TieredRig(incident);
    tiered.offline("0:12", 12);
    tiered.copy("copies/object", tiered.upload(plain(0, 10, "a b")).bytes());
    incident.rig.recover("--journal", OperationCase.JOURNAL);
  }

  /**
   * Broker 1 has 10 offsets. The disk of broker 3 has these epochs, and these batches from its
   * local start on.
   */
  void offline(String epochs, long localStart, MemoryRecords... local) {
    FakeLogs.Log log = logs.log(PAY, 3).skip((int) localStart);
    Stream.of(local).forEach(log::batch);
    incident.rig.cluster.logs((id, broker, offset, bytes) ->
        id.equals(PAY) && broker == 3 && offset < localStart
            ? Observed.known(new LogChunk(ByteBuffer.allocate(0), localStart, Long.MAX_VALUE))
            : logs.readLog(id, "", broker, offset, bytes, Duration.ZERO));
    incident.rig.cluster.put(pay().alive(1, "0:10").onDisk(3, epochs).isr(3));
    incident.rig.cluster.change(
        PAY,
        state ->
            state.mapReplicas(one ->
                one.broker() == 3
                    ? one.withLog(one.log().map(all -> all.offloadedBefore(localStart)))
                    : one));
  }

  Upload upload(MemoryRecords... batches) {
    return upload(PAY, TOPIC_ID, batches);
  }

  Upload upload(TopicPartition id, String topicId, MemoryRecords... batches) {
    Upload upload = new Upload(new Uuid(7, ++uploads).toString(), bytes(batches));
    Map<Integer, Long> epochs = new TreeMap<>();
    Stream.of(batches)
        .map(MemoryRecords::firstBatch)
        .forEach(batch -> epochs.putIfAbsent(batch.partitionLeaderEpoch(), batch.baseOffset()));
    ByteBuffer record =
        header(0, id, topicId, upload)
            .putLong(batches[0].firstBatch().baseOffset())
            .putLong(batches[batches.length - 1].firstBatch().lastOffset())
            .putInt(3)
            .putLong(RestoreRig.WRITTEN_MS)
            .putLong(0)
            .put((byte) (epochs.size() + 1));
    epochs.forEach((epoch, start) -> record.putInt(epoch).putLong(start).put((byte) 0));
    // Two bytes of the plugin, the state, and the tagged field of Kafka 4.
    list(record.putInt(upload.bytes().length).put(new byte[] {3, 9, 9, 0, 1, 0, 1, 1}));
    update(id, topicId, upload, 1);
    return upload;
  }

  void update(TopicPartition id, String topicId, Upload upload, int state) {
    list(header(1, id, topicId, upload).putInt(3).putLong(0).put(new byte[] {0, (byte) state, 0}));
  }

  private static ByteBuffer header(int type, TopicPartition id, String topicId, Upload upload) {
    return ByteBuffer.allocate(512)
        .put(new byte[] {1, (byte) type, 0, (byte) (id.topic().length() + 1)})
        .put(Utils.utf8(id.topic()))
        .put(Base64.getUrlDecoder().decode(topicId))
        .putInt(id.partition())
        .put((byte) 0)
        .put(Base64.getUrlDecoder().decode(upload.id()))
        .put((byte) 0);
  }

  void list(ByteBuffer record) {
    logs.log(METADATA, 1)
        .batch(
            MemoryRecords.withRecords(
                listed++, Compression.NONE, 0, new SimpleRecord(Utils.toArray(record.flip()))));
    showMetadata(listed);
  }

  /** The metadata topic ends here. */
  void showMetadata(long end) {
    incident.leader.create(METADATA, TOPIC_ID, end);
    incident.rig.cluster.put(
        Partitions.partition(METADATA.topic(), 0)
            .alive(1, end == 0 ? "" : "0:" + end)
            .leader(1)
            .isr(1));
  }

  static byte[] bytes(MemoryRecords... batches) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Stream.of(batches).forEach(batch -> out.writeBytes(Utils.toArray(batch.buffer())));
    return out.toByteArray();
  }

  void copy(Upload upload) {
    copy("copies/" + upload.id() + ".log", upload.bytes());
  }

  void copy(String name, byte[] bytes) {
    try {
      Path file = incident.rig.folder().resolve(name);
      Files.createDirectories(file.getParent());
      Files.write(file, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
