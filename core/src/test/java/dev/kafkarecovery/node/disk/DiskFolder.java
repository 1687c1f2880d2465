package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Writes a log directory as a broker does, with Kafka's own batches. */
public final class DiskFolder {
  static final String TOPIC_ID = "AAAAAAAAQACAAAAAAAAAAA";

  public final Path directory;

  public DiskFolder(Path directory, int broker, String clusterId) throws IOException {
    this.directory = Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("meta.properties"),
        "version=1\ncluster.id=%s\nnode.id=%d\n".formatted(clusterId, broker));
  }

  Log log(TopicPartition id) throws IOException {
    return new Log(Files.createDirectories(directory.resolve(id.toString())));
  }

  /** A log with the topic ID of this partition. */
  public Log log(PartitionState partition) throws IOException {
    Log log = log(partition.id());
    Files.writeString(
        log.folder.resolve("partition.metadata"), "version: 0\ntopic_id: " + partition.topicId());
    return log;
  }

  /** Writes one log. */
  public static final class Log {
    public final Path folder;
    private long end;
    private long base;
    private int epochs;
    private int lastEpoch = -1;
    private String checkpoint = "";

    Log(Path folder) throws IOException {
      this.folder = folder;
      Files.writeString(folder.resolve("partition.metadata"), "version: 0\ntopic_id: " + TOPIC_ID);
      roll();
    }

    public Path segment() {
      return folder.resolve("%020d.log".formatted(base));
    }

    Path index() {
      return folder.resolve("%020d.index".formatted(base));
    }

    public Log roll() throws IOException {
      base = end;
      Files.createFile(segment());
      // A broker makes it larger than it needs.
      Files.write(index(), new byte[80]);
      return this;
    }

    /** Lets a log that is still empty begin at an offset. */
    public Log startAt(long offset) throws IOException {
      Files.delete(segment());
      Files.delete(index());
      end = offset;
      return roll();
    }

    /** Appends batches of ten records until the log ends there; each is in the index. */
    public Log fill(int epoch, long to) throws IOException {
      return fill(epoch, to, 1_000);
    }

    /** Appends likewise, with timestamps that are the offsets plus this time. */
    public Log fill(int epoch, long to, long timeMs) throws IOException {
      if (epoch != lastEpoch) {
        lastEpoch = epoch;
        checkpoint += "%d %d\n".formatted(epoch, end);
        Files.writeString(
            folder.resolve("leader-epoch-checkpoint"), "0\n%d\n%s".formatted(++epochs, checkpoint));
      }
      while (end < to) {
        SimpleRecord[] records = new SimpleRecord[10];
        for (int n = 0; n < records.length; n++) {
          records[n] = new SimpleRecord(timeMs + end + n, null, Utils.utf8("value " + (end + n)));
        }
        MemoryRecords batch = MemoryRecords.withRecords(end, Compression.NONE, epoch, records);
        int position = (int) Files.size(segment());
        Files.write(segment(), Utils.toArray(batch.buffer()), StandardOpenOption.APPEND);
        end += records.length;
        index((int) (end - 1 - base), position);
      }
      return this;
    }

    /** Writes the present segment's time index, from pairs of a timestamp and an offset. */
    public Log timeIndex(long... entries) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(12_000);
      for (int i = 0; i < entries.length; i += 2) {
        bytes.putLong(entries[i]).putInt((int) (entries[i + 1] - base));
      }
      Files.write(folder.resolve("%020d.timeindex".formatted(base)), bytes.array());
      return this;
    }

    private void index(int relativeOffset, int position) throws IOException {
      byte[] entries = Files.readAllBytes(index());
      int used = 0;
      while (position > 0 && ByteBuffer.wrap(entries).getInt(used) > 0) {
        used += 8;
      }
      if (position > 0 && used + 8 < entries.length) {
        ByteBuffer.wrap(entries).putInt(used, relativeOffset).putInt(used + 4, position);
        Files.write(index(), entries);
      }
    }

    /** Turns a bit of the present segment round; counted from its end where negative. */
    public void damage(long position) throws IOException {
      byte[] bytes = Files.readAllBytes(segment());
      bytes[(int) (position < 0 ? bytes.length + position : position)] ^= 1;
      Files.write(segment(), bytes);
    }
  }
}
