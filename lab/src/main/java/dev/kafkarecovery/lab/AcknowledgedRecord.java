package dev.kafkarecovery.lab;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A record that a producer saw acknowledged with {@code acks=all}: one line of {@code
 * acknowledged.jsonl} in the lab's folder.
 *
 * @param timestamp in milliseconds since the epoch
 * @param value unique within the incident; null for a tombstone
 */
public record AcknowledgedRecord(
    String topic,
    int partition,
    long offset,
    long timestamp,
    String key,
    @Nullable String value,
    Transaction transaction) {

  static final String FILE = "acknowledged.jsonl";
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The outcome of a record's transaction, as its producer knows it. */
  public enum Transaction {
    NONE,
    COMMITTED,
    ABORTED,
    OPEN
  }

  public TopicPartition topicPartition() {
    return new TopicPartition(topic, partition);
  }

  /** Whether a {@code read_committed} consumer should see it, compaction aside. */
  public boolean visible() {
    return transaction == Transaction.NONE || transaction == Transaction.COMMITTED;
  }

  /** Writes the file in a lab's folder. */
  public static void store(Path dir, List<AcknowledgedRecord> records) {
    try {
      List<String> lines = new ArrayList<>();
      for (AcknowledgedRecord record : records) {
        lines.add(JSON.writeValueAsString(record));
      }
      Files.write(dir.resolve(FILE), lines);
    } catch (IOException e) {
      throw new LabException("Cannot write " + dir.resolve(FILE) + ": " + e + ".", e);
    }
  }

  /** Reads the file in a lab's folder. */
  public static List<AcknowledgedRecord> load(Path dir) {
    try (MappingIterator<AcknowledgedRecord> lines =
        JSON.readerFor(AcknowledgedRecord.class).readValues(dir.resolve(FILE).toFile())) {
      return lines.readAll();
    } catch (IOException e) {
      throw new LabException(
          "Cannot read %s, which the scenario production writes: %s."
              .formatted(FILE, e.getMessage()),
          e);
    }
  }
}
