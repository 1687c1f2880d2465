package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.store.FileException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** What salvaged records tell about transactions and groups. Unreadable files tell nothing. */
public final class SalvagedEvidence {
  private static final int PIECE_BYTES = 256 * 1024;

  /** The end of a transaction. */
  public record Marker(boolean committed, int producerEpoch, int leaderEpoch) {
    /** A coordinator sends a marker again to a new leader, so the leader epochs can differ. */
    private boolean sameEnd(Marker other) {
      return committed == other.committed && producerEpoch == other.producerEpoch;
    }
  }

  /**
   * The commits whose last state in a saved range of {@code __transaction_state} is unfinished.
   *
   * @param complete whether the partition has saved ranges, and all were read to their ends
   */
  public record UnfinishedCommits(List<OpenTransaction.Key> transactions, boolean complete) {}

  private record Source(Path directory, SavedRange saved) {}

  private final Map<TopicPartition, List<Source>> sources = new HashMap<>();
  private final Map<OpenTransaction.Key, Optional<Marker>> markers = new HashMap<>();
  private final Map<TopicPartition, Map<String, Map<TopicPartition, Long>>> commits =
      new HashMap<>();
  private final Map<TopicPartition, UnfinishedCommits> unfinished = new HashMap<>();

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

  /**
   * The first saved marker of this producer, if all replicas agree. Empty if another of its
   * transactions is seen to begin before that, since the marker is then the later one's.
   */
  public Optional<Marker> marker(OpenTransaction.Key open, String topicId) {
    return markers.computeIfAbsent(open, key -> findMarker(open, topicId));
  }

  private Optional<Marker> findMarker(OpenTransaction.Key open, String topicId) {
    Set<Marker> found = new HashSet<>();
    for (Source source : sources.getOrDefault(open.id(), List.of())) {
      TruncatedRange range = source.saved().range();
      // The transaction must have begun in the part of the log that both histories share.
      if (range.topicId().equals(topicId)
          && open.startOffset() < range.from()
          && source.saved().deleted().isEmpty()
          && !headBeginsAnother(source, open)) {
        scan(
            source,
            batch -> !beginsAnother(batch, open) && !takeMarker(batch, open.producerId(), found));
      }
    }
    Optional<Marker> first = found.stream().min(Comparator.comparingInt(Marker::leaderEpoch));
    return first.filter(marker -> found.stream().allMatch(marker::sameEnd));
  }

  private static boolean headBeginsAnother(Source source, OpenTransaction.Key open) {
    AtomicBoolean found = new AtomicBoolean();
    try {
      TransactionHeads.forEach(
          source.directory(),
          source.saved(),
          batch -> {
            if (beginsAnother(batch, open)) {
              found.set(true);
            }
          });
    } catch (SalvageException | KafkaException unreadable) {
      return true;
    }
    return found.get();
  }

  private static boolean beginsAnother(RecordBatch batch, OpenTransaction.Key open) {
    return batch.producerId() == open.producerId()
        && batch.baseOffset() > open.startOffset()
        && RangeMarkers.beginsTransaction(batch);
  }

  /** False if the batch is no marker of this producer. */
  private static boolean takeMarker(RecordBatch batch, long producerId, Set<Marker> found) {
    if (!batch.isControlBatch() || batch.producerId() != producerId) {
      return false;
    }
    batch.ensureValid();
    batch.forEach(record ->
        found.add(
            new Marker(isCommit(record), batch.producerEpoch(), batch.partitionLeaderEpoch())));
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
      SavedCommits saved = new SavedCommits();
      scanAll(source, saved::take);
      saved.addTo(found);
    }
    return found;
  }

  public UnfinishedCommits unfinishedCommits(TopicPartition id) {
    return unfinished.computeIfAbsent(id, this::readUnfinishedCommits);
  }

  private UnfinishedCommits readUnfinishedCommits(TopicPartition id) {
    List<OpenTransaction.Key> found = new ArrayList<>();
    boolean complete = sources.containsKey(id);
    for (Source source : sources.getOrDefault(id, List.of())) {
      SavedTransactionStates saved = new SavedTransactionStates();
      complete &= scanAll(source, saved::take);
      found.addAll(saved.unfinishedCommits());
    }
    return new UnfinishedCommits(found, complete);
  }

  private static boolean scanAll(Source source, Consumer<RecordBatch> visitor) {
    return scan(
        source,
        batch -> {
          visitor.accept(batch);
          return true;
        });
  }

  /** Returns whether it has read the whole range. */
  private static boolean scan(Source source, Predicate<RecordBatch> wantsMore) {
    TruncatedRange range = source.saved().range();
    List<SavedRange.SavedFile> files = source.saved().files();
    try (Activity activity = Activity.begin("Reading the saved records of " + range.partition())) {
      activity.expect(
          files.stream().mapToLong(SavedRange.SavedFile::bytes).sum(), Activity.Share.BYTES);
      for (SavedRange.SavedFile file : files) {
        try (FileChannel channel =
            FileChannel.open(range.directory(source.directory()).resolve(file.name()))) {
          if (!scanFile(channel, wantsMore, activity) || channel.size() != file.bytes()) {
            return false;
          }
        }
      }
      return true;
    } catch (IOException | KafkaException | BufferUnderflowException | IllegalArgumentException e) {
      // A marker after a damaged part could belong to a later transaction.
      return false;
    }
  }

  /** Reads in large pieces, since a batch may be a single commit. False if it stopped early. */
  private static boolean scanFile(
      FileChannel file, Predicate<RecordBatch> wantsMore, Activity activity) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, file.size()));
    long position = 0;
    while (position < file.size()) {
      long begin = position;
      Utils.readFully(file, piece.clear(), position);
      MemoryRecords records = MemoryRecords.readableRecords(piece.flip());
      Integer firstSize = records.firstBatchSize();
      if (firstSize == null || firstSize <= 0 || firstSize > file.size() - position) {
        return false;
      }
      if (firstSize > piece.capacity()) {
        piece = ByteBuffer.allocate(firstSize);
      }
      for (RecordBatch batch : records.batches()) {
        if (!wantsMore.test(batch)) {
          return false;
        }
        position += batch.sizeInBytes();
      }
      activity.received(position - begin);
      activity.advance(position - begin);
    }
    return true;
  }
}
