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
        for (SavedRange saved : SalvageContents.read(directory).ranges()) {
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
    return markers.computeIfAbsent(open.key(), key -> findMarker(open, topicId));
  }

  private Optional<Marker> findMarker(OpenTransaction open, String topicId) {
    Set<Marker> found = new HashSet<>();
    for (Source source : sources.getOrDefault(open.id(), List.of())) {
      TruncatedRange range = source.saved().range();
      // The transaction must have begun in the part of the log that both histories share.
      if (range.topicId().equals(topicId)
          && open.startOffset() < range.from()
          && source.saved().deleted().isEmpty()) {
        scan(source, batch -> !takeMarker(batch, open.producerId(), found));
      }
    }
    return found.size() == 1 ? found.stream().findFirst() : Optional.empty();
  }

  /** False if the batch is no marker of this producer. */
  private static boolean takeMarker(RecordBatch batch, long producerId, Set<Marker> found) {
    if (!batch.isControlBatch() || batch.producerId() != producerId) {
      return false;
    }
    batch.ensureValid();
    batch.forEach(record -> found.add(new Marker(isCommit(record), batch.producerEpoch())));
    return true;
  }

  private static boolean isCommit(Record marker) {
    return ControlRecordType.parse(marker.key()) == ControlRecordType.COMMIT;
  }

  /** The commits that a partition of {@code __consumer_offsets} lost, by group. */
  public Map<String, Map<TopicPartition, Long>> commits(TopicPartition id) {
    return commits.computeIfAbsent(id, this::readCommits);
  }

  private Map<String, Map<TopicPartition, Long>> readCommits(TopicPartition id) {
    Map<String, Map<TopicPartition, Long>> found = new TreeMap<>();
    for (Source source : sources.getOrDefault(id, List.of())) {
      // A transactional commit counts once its marker says so.
      Map<Long, Map<String, Map<TopicPartition, Long>>> pending = new HashMap<>();
      scan(
          source,
          batch -> {
            takeCommits(batch, pending, found);
            return true;
          });
    }
    return found;
  }

  private static void takeCommits(
      RecordBatch batch,
      Map<Long, Map<String, Map<TopicPartition, Long>>> pending,
      Map<String, Map<TopicPartition, Long>> found) {
    batch.ensureValid();
    for (Record record : batch) {
      if (batch.isControlBatch()) {
        Map<String, Map<TopicPartition, Long>> ended = pending.remove(batch.producerId());
        if (ended != null && isCommit(record)) {
          for (Map.Entry<String, Map<TopicPartition, Long>> group : ended.entrySet()) {
            Map<TopicPartition, Long> offsets =
                found.computeIfAbsent(group.getKey(), name -> new TreeMap<>());
            group.getValue().forEach((id, offset) -> offsets.merge(id, offset, Math::max));
          }
        }
      } else if (batch.isTransactional()) {
        takeCommit(record, pending.computeIfAbsent(batch.producerId(), id -> new HashMap<>()));
      } else {
        takeCommit(record, found);
      }
    }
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

  private static void scan(Source source, Predicate<RecordBatch> wantsMore) {
    for (SavedRange.SavedFile file : source.saved().files()) {
      try (FileRecords records =
          FileRecords.open(
              source.saved().range().directory(source.directory()).resolve(file.name()).toFile(),
              /* mutable= */ false)) {
        for (RecordBatch batch : records.batches()) {
          if (!wantsMore.test(batch)) {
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
