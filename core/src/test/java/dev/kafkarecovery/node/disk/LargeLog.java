package dev.kafkarecovery.node.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Writes a log of large segments as a killed broker leaves it. Its files are mostly sparse. */
final class LargeLog {
  private static final int ACTIVE_INDEX_BYTES = 10 << 20;
  private static final int EDGE = 1024;
  private static final long TIMESTAMP = System.currentTimeMillis();
  private static final Map<Integer, byte[]> BATCHES = new ConcurrentHashMap<>();

  final Path folder;
  private final byte[] batch;
  private final NavigableMap<Long, Integer> epochs = new TreeMap<>(Map.of(0L, 0));
  private long base;
  private long end;

  /** Each batch has one record with a value of this size. */
  LargeLog(Path folder, int valueBytes) throws IOException {
    this.folder = Files.createDirectories(folder);
    batch = BATCHES.computeIfAbsent(valueBytes, LargeLog::batch);
    if (!Files.exists(folder.resolve(LogFolder.TOPIC_FILE))) {
      Files.writeString(
          folder.resolve(LogFolder.TOPIC_FILE), "version: 0\ntopic_id: " + DiskFolder.TOPIC_ID);
    }
  }

  private static byte[] batch(int valueBytes) {
    byte[] value = new byte[valueBytes];
    Arrays.fill(value, valueBytes - 16, valueBytes, (byte) 'x');
    return Utils.toArray(
        MemoryRecords.withRecords(0L, Compression.NONE, 0, new SimpleRecord(TIMESTAMP, value))
            .buffer());
  }

  /** The batches from this offset on get this leader epoch. */
  LargeLog epochFrom(long offset, int epoch) {
    epochs.put(offset, epoch);
    return this;
  }

  /** Writes so many segments of so many batches. The last is the active one. */
  LargeLog write(int segments, int batches) throws IOException {
    for (int i = 1; i <= segments; i++) {
      segment(batches, i == segments);
    }
    StringBuilder checkpoint = new StringBuilder("0\n" + epochs.size() + "\n");
    epochs.forEach((offset, epoch) -> checkpoint.append(epoch + " " + offset + "\n"));
    Files.writeString(folder.resolve(LogFolder.EPOCH_FILE), checkpoint);
    return this;
  }

  private void segment(int batches, boolean active) throws IOException {
    base = end;
    ByteBuffer index = ByteBuffer.allocate(batches * OffsetIndex.ENTRY_BYTES);
    try (FileChannel file =
        FileChannel.open(file(base, "log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      int indexed = 0;
      for (int i = 0; i < batches; i++, end++) {
        int position = i * batch.length;
        int head = Math.min(EDGE, batch.length);
        int tail = Math.max(head, batch.length - EDGE);
        file.write(
            ByteBuffer.wrap(Arrays.copyOf(batch, head))
                .putLong(0, end)
                .putInt(12, epochs.floorEntry(end).getValue()),
            position);
        file.write(ByteBuffer.wrap(batch, tail, batch.length - tail), position + tail);
        if (position - indexed > OffsetIndex.INTERVAL) {
          index.putInt(i).putInt(position);
          indexed = position;
        }
      }
    }
    try (RandomAccessFile file = new RandomAccessFile(file(base, "index").toFile(), "rw")) {
      file.write(index.array(), 0, index.position());
      file.setLength(active ? ACTIVE_INDEX_BYTES : index.position());
    }
    Files.write(
        file(base, "timeindex"), ByteBuffer.allocate(12).putLong(TIMESTAMP).putInt(0).array());
    Files.write(file(base, "snapshot"), new byte[0]);
  }

  Path file(long baseOffset, String suffix) {
    return folder.resolve("%020d.%s".formatted(baseOffset, suffix));
  }

  int batchBytes() {
    return batch.length;
  }

  /** Writes the checkpoints of a broker that has flushed its closed segments. */
  static void checkpoint(Path directory, List<LargeLog> logs) throws IOException {
    for (String name : List.of(KafkaFiles.RECOVERY_POINTS, KafkaFiles.HIGH_WATERMARKS)) {
      StringBuilder text = new StringBuilder("0\n" + logs.size() + "\n");
      for (LargeLog log : logs) {
        String partition = log.folder.getFileName().toString().replaceFirst("-(\\d+)$", " $1");
        text.append(
            partition
                + " "
                + (name.equals(KafkaFiles.RECOVERY_POINTS) ? log.base : log.end)
                + "\n");
      }
      Files.writeString(directory.resolve(name), text);
    }
  }
}
