package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.fake.Partitions;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.SnapshotFooterRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Writes a metadata log as a controller does, with a batch for each record. */
public final class MetadataLogWriter implements AutoCloseable {

  public static final Instant START = Instant.parse("2026-11-29T12:00:00Z");

  private final Path folder;
  private OutputStream out;
  private long offset;

  public MetadataLogWriter(Path directory) throws IOException {
    folder = Files.createDirectories(directory.resolve(MetadataFolder.NAME));
    out = open();
  }

  private OutputStream open() throws IOException {
    return new BufferedOutputStream(
        Files.newOutputStream(folder.resolve("%020d.log".formatted(offset))));
  }

  public static Uuid id(String topic) {
    return Uuid.fromString(Partitions.partition(topic, 0).build().topicId());
  }

  static ByteBuffer topic(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    return uuid(record(2, 0).put((byte) (bytes.length + 1)).put(bytes), name).put((byte) 0);
  }

  static ByteBuffer partition(
      String topic, int partition, int leader, int epoch, List<Integer> isr, List<Integer> elr) {
    ByteBuffer value = uuid(record(3, 2).putInt(partition), topic);
    for (List<Integer> list :
        List.of(List.of(1, 2, 3), isr, List.<Integer>of(), List.<Integer>of())) {
      value.put(brokers(list));
    }
    value.putInt(leader).putInt(epoch).putInt(0).put((byte) 4).put(new byte[48]);
    return tags(value, elr.isEmpty() ? Map.of() : Map.of(1, brokers(elr)));
  }

  /** Creates a topic whose partitions broker 3 leads, with all replicas in sync. */
  public void create(String topic, int partitions) throws IOException {
    append(topic(topic));
    for (int partition = 0; partition < partitions; partition++) {
      append(partition(topic, partition, 3, 0, List.of(1, 2, 3), List.of()));
    }
  }

  /** Replaces all records so far by a snapshot in which this broker alone leads a topic. */
  public void keepOnlySnapshot(String topic, int leader, int epoch) throws IOException {
    snapshot(topic(topic), partition(topic, 0, leader, epoch, List.of(leader), List.of()));
    idle();
    Files.delete(folder.resolve("%020d.log".formatted(0)));
  }

  /** Appends a change such as {@code isr=2,3 leader=2 recovering=1 elr= last=3}. */
  public void change(String topic, int partition, String fields) throws IOException {
    Map<Integer, byte[]> tags = new TreeMap<>();
    for (String field : fields.split(" ", -1)) {
      String[] parts = field.split("=", -1);
      List<Integer> values =
          parts[1].isEmpty()
              ? List.of()
              : Stream.of(parts[1].split(",", -1)).map(Integer::valueOf).toList();
      switch (parts[0]) {
        case "leader" -> tags.put(1, ByteBuffer.allocate(4).putInt(values.get(0)).array());
        case "recovering" -> tags.put(5, new byte[] {values.get(0).byteValue()});
        default -> tags.put(Map.of("isr", 0, "elr", 6, "last", 7).get(parts[0]), brokers(values));
      }
    }
    append(tags(uuid(record(5, 2).putInt(partition), topic), tags));
  }

  /** Gives broker 3 the producer IDs before this one. */
  public void producerIds(long next) throws IOException {
    append(record(15, 0).putInt(3).putLong(0).putLong(next).put((byte) 0));
  }

  /** Sets the feature level of {@code metadata.version}. */
  public void version(int level) throws IOException {
    byte[] name = Utils.utf8("metadata.version");
    append(
        record(12, 0)
            .put((byte) (name.length + 1))
            .put(name)
            .putShort((short) level)
            .put((byte) 0));
  }

  /** What an idle controller writes. */
  public void idle() throws IOException {
    append(record(20, 0).put((byte) 0));
  }

  /** Writes a snapshot with these records at the present offset, and begins a new segment. */
  void snapshot(ByteBuffer... state) throws IOException {
    SimpleRecord[] records =
        Stream.of(state).map(value -> new SimpleRecord(bytes(value))).toArray(SimpleRecord[]::new);
    Path file = folder.resolve("%020d-%010d.checkpoint".formatted(offset, 1));
    Files.write(file, Utils.toArray(MemoryRecords.withRecords(Compression.NONE, records).buffer()));
    Files.write(
        file,
        Utils.toArray(
            MemoryRecords.withSnapshotFooterRecord(
                    records.length, 0, 1, ByteBuffer.allocate(256), new SnapshotFooterRecord())
                .buffer()),
        StandardOpenOption.APPEND);
    out.close();
    out = open();
  }

  /** Each record is a second after the one before it. */
  private void append(ByteBuffer value) throws IOException {
    SimpleRecord record = new SimpleRecord(START.plusSeconds(offset).toEpochMilli(), bytes(value));
    out.write(
        Utils.toArray(MemoryRecords.withRecords(offset++, Compression.NONE, 1, record).buffer()));
  }

  private static byte[] bytes(ByteBuffer value) {
    return Arrays.copyOf(value.array(), value.position());
  }

  private static ByteBuffer record(int type, int version) {
    return ByteBuffer.allocate(256).put(new byte[] {1, (byte) type, (byte) version});
  }

  private static ByteBuffer uuid(ByteBuffer value, String topic) {
    return value
        .putLong(id(topic).getMostSignificantBits())
        .putLong(id(topic).getLeastSignificantBits());
  }

  private static byte[] brokers(List<Integer> ids) {
    ByteBuffer list = ByteBuffer.allocate(1 + 4 * ids.size()).put((byte) (ids.size() + 1));
    ids.forEach(list::putInt);
    return list.array();
  }

  private static ByteBuffer tags(ByteBuffer value, Map<Integer, byte[]> tags) {
    value.put((byte) tags.size());
    tags.forEach((tag, bytes) -> value.put(tag.byteValue()).put((byte) bytes.length).put(bytes));
    return value;
  }

  @Override
  public void close() throws IOException {
    out.close();
  }

  /** Registers a broker with one log directory, whose ID is made from this name. */
  public void register(int broker, String directory) throws IOException {
    ByteBuffer value =
        record(0, 3).putInt(broker).put(new byte[25]).put(new byte[] {1, 1, 0, 0, 0});
    append(tags(value, Map.of(0, uuid(ByteBuffer.allocate(17).put((byte) 2), directory).array())));
  }
}
