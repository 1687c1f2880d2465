package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.store.FileException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What salvaged records tell about transactions and groups. Unreadable files tell nothing. */
public final class SalvagedEvidence {
  /** The end of a transaction. */
  public record Marker(boolean committed, int producerEpoch) {}

  private record Source(Path directory, SavedRange saved) {}

  private final Map<TopicPartition, List<Source>> sources = new HashMap<>();
  private final Map<OpenTransaction.Key, Optional<Marker>> markers = new HashMap<>();
  private final Map<TopicPartition, Map<String, Map<TopicPartition, Long>>> commits =
      new HashMap<>();

  public SalvagedEvidence(Collection<Path> directories) {
    for (Path directory : directories) {
      try {
        for (SavedRange saved : Salvage.read(directory).ranges()) {
          sources
              .computeIfAbsent(saved.range().partition(), any -> new ArrayList<>())
              .add(new Source(directory, saved));
        }
      } catch (SalvageException | FileException e) {
        // The outcome stays unknown, and is shown as such.
      }
    }
  }

  /** The first marker of this producer after the transaction's start, if all replicas agree. */
  public Optional<Marker> marker(OpenTransaction open, String topicId) {
    return markers.computeIfAbsent(
        open.key(),
        key -> {
          Set<Marker> found = new HashSet<>();
          for (Source source : sources.getOrDefault(open.id(), List.of())) {
            TruncatedRange range = source.saved().range();
            // The transaction must have begun in the part of the log that both histories share.
            if (range.topicId().equals(topicId)
                && open.startOffset() < range.from()
                && source.saved().deleted().isEmpty()) {
              scan(
                  source,
                  batch -> {
                    if (!batch.isControlBatch() || batch.producerId() != open.producerId()) {
                      return true;
                    }
                    batch.ensureValid();
                    batch.forEach(
                        record ->
                            found.add(
                                new Marker(
                                    ControlRecordType.parse(record.key())
                                        == ControlRecordType.COMMIT,
                                    batch.producerEpoch())));
                    return false;
                  });
            }
          }
          return found.size() == 1 ? found.stream().findFirst() : Optional.empty();
        });
  }

  /** The commits that a partition of {@code __consumer_offsets} lost, by group. */
  public Map<String, Map<TopicPartition, Long>> commits(TopicPartition id) {
    return commits.computeIfAbsent(
        id,
        any -> {
          Map<String, Map<TopicPartition, Long>> found = new TreeMap<>();
          for (Source source : sources.getOrDefault(id, List.of())) {
            // A transactional commit counts once its marker says so.
            Map<Long, Map<String, Map<TopicPartition, Long>>> pending = new HashMap<>();
            scan(
                source,
                batch -> {
                  batch.ensureValid();
                  for (Record record : batch) {
                    if (!batch.isControlBatch()) {
                      takeCommit(
                          record,
                          batch.isTransactional()
                              ? pending.computeIfAbsent(
                                  batch.producerId(), producer -> new HashMap<>())
                              : found);
                      continue;
                    }
                    Map<String, Map<TopicPartition, Long>> ended =
                        pending.remove(batch.producerId());
                    if (ended != null
                        && ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT) {
                      ended.forEach(
                          (group, offsets) ->
                              offsets.forEach(
                                  (partition, offset) ->
                                      found
                                          .computeIfAbsent(group, name -> new TreeMap<>())
                                          .merge(partition, offset, Math::max)));
                    }
                  }
                  return true;
                });
          }
          return found;
        });
  }

  /**
   * Key versions 0 and 1 are group, topic and partition. Every value version begins with the
   * offset.
   */
  private static void takeCommit(Record record, Map<String, Map<TopicPartition, Long>> found) {
    ByteBuffer key = record.key();
    if (key != null && key.getShort() <= 1 && record.valueSize() >= Short.BYTES + Long.BYTES) {
      String group = string(key);
      TopicPartition id = new TopicPartition(string(key), key.getInt());
      ByteBuffer value = record.value();
      found
          .computeIfAbsent(group, any -> new TreeMap<>())
          .merge(id, value.getLong(value.position() + Short.BYTES), Math::max);
    }
  }

  private static String string(ByteBuffer buffer) {
    byte[] bytes = new byte[Short.toUnsignedInt(buffer.getShort())];
    buffer.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static void scan(Source source, Predicate<RecordBatch> goOn) {
    for (SavedRange.SavedFile file : source.saved().files()) {
      try (FileRecords records =
          FileRecords.open(
              source.saved().range().directory(source.directory()).resolve(file.name()).toFile(),
              /* mutable= */ false)) {
        for (RecordBatch batch : records.batches()) {
          if (!goOn.test(batch)) {
            return;
          }
        }
        if (records.sizeInBytes() != file.bytes()) {
          return;
        }
      } catch (IOException
          | KafkaException
          | BufferUnderflowException
          | IllegalArgumentException e) {
        // A marker after a damaged part could belong to a later transaction.
        return;
      }
    }
  }
}
