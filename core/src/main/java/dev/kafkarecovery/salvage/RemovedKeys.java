package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Tells a hole in a compacted log from the cleaner's work. The cleaner removes a value only for a
 * later record of its key, and a tombstone only after the key's earlier records. It keeps a marker
 * as long as any record of its transaction.
 */
final class RemovedKeys {
  /** Keeps the search within a small heap. */
  private static final int MOST_KEYS = 1_000_000;

  /** A committed record, with a digest in place of its key. */
  private record Entry(UUID key, long offset, boolean tombstone) {}

  private final NavigableMap<Long, Offsets> gaps = new TreeMap<>();

  /** The disk's last record of each key, where that lies in a gap and has no known successor. */
  private final Map<UUID, Entry> removed = new HashMap<>();

  /** The removed keys of which the leader still has an earlier value. */
  private final Set<UUID> outdated = new HashSet<>();

  /** The producer of each of the disk's markers that lies in a gap, by offset. */
  private final NavigableMap<Long, Long> removedMarkers = new TreeMap<>();

  /** The offsets of those whose transactions still have records on the leader. */
  private final Set<Long> neededMarkers = new HashSet<>();

  /** The records of the transactions that are open in the log being read, by producer. */
  private final Map<Long, List<Entry>> open = new HashMap<>();

  /** The offset after the last batch that was read. */
  private long reached;

  RemovedKeys(List<Offsets> gapsOfLeader) {
    gapsOfLeader.forEach(gap -> gaps.put(gap.from(), gap));
  }

  void readDisk(ReadAhead.Reader disk, long from, long to) throws InterruptedException {
    readCommitted(
        disk,
        from,
        to,
        this::noteMarker,
        entry -> {
          dropReplacedBy(entry);
          if (gapAt(entry.offset()).isPresent()) {
            removed.putIfAbsent(entry.key(), entry);
          }
          if (removed.size() + removedMarkers.size() > MOST_KEYS) {
            throw new SalvageException(
                "its leader has removed the records of too many keys to tell a hole from compaction");
          }
        });
  }

  void readLeader(ReadAhead.Reader leader, long from, long to) throws InterruptedException {
    if (removed.isEmpty() && removedMarkers.isEmpty()) {
      return;
    }
    open.clear();
    reached = from;
    // During the first pass, the cleaner can replace a successor with one beyond its end.
    for (int pass = 0; pass < 2; pass++) {
      readCommitted(
          leader, reached, to, batch -> passMarkersBefore(batch.baseOffset()), this::takeOfLeader);
    }
    passMarkersBefore(to);
  }

  /** Returns the gaps that change what a consumer gets for some key, in order. */
  List<Offsets> holes() {
    Set<Long> offsets = new TreeSet<>(neededMarkers);
    for (Entry entry : removed.values()) {
      if (!entry.tombstone() || outdated.contains(entry.key())) {
        offsets.add(entry.offset());
      }
    }
    return offsets.stream().map(offset -> gapAt(offset).orElseThrow()).distinct().toList();
  }

  private void takeOfLeader(Entry entry) {
    dropReplacedBy(entry);
    if (removed.containsKey(entry.key()) && !entry.tombstone()) {
      outdated.add(entry.key());
    }
  }

  private void noteMarker(RecordBatch batch) {
    if (batch.isControlBatch() && gapAt(batch.baseOffset()).isPresent()) {
      removedMarkers.put(batch.baseOffset(), batch.producerId());
    }
  }

  private void passMarkersBefore(long offset) {
    Map<Long, Long> passed = removedMarkers.headMap(offset);
    passed.forEach((marker, producer) -> {
      if (open.containsKey(producer)) {
        neededMarkers.add(marker);
      }
    });
    passed.clear();
  }

  private void dropReplacedBy(Entry entry) {
    Entry known = removed.get(entry.key());
    if (known != null && known.offset() < entry.offset()) {
      removed.remove(entry.key());
    }
  }

  private Optional<Offsets> gapAt(long offset) {
    return Optional.ofNullable(gaps.floorEntry(offset))
        .map(Map.Entry::getValue)
        .filter(gap -> offset < gap.to());
  }

  /** Passes on a transaction's records when it commits, since the cleaner removes aborted ones. */
  private void readCommitted(
      ReadAhead.Reader log,
      long from,
      long to,
      Consumer<RecordBatch> before,
      Consumer<Entry> committed)
      throws InterruptedException {
    OptionalLong corrupt =
        new LogWalk(log, gap -> {}, before.andThen(batch -> take(batch, committed))).run(from, to);
    if (corrupt.isPresent()) {
      throw new SalvageException(
          "a corrupt batch at offset %d hides which keys are missing"
              .formatted(corrupt.getAsLong()));
    }
  }

  private void take(RecordBatch batch, Consumer<Entry> committed) {
    reached = batch.nextOffset();
    if (batch.isControlBatch()) {
      List<Entry> ended = open.remove(batch.producerId());
      if (ended != null && TransactionOutcomes.marker(batch) == SalvagedRecord.Kind.COMMIT_MARKER) {
        ended.forEach(committed);
      }
      return;
    }
    for (Record record : batch) {
      if (record.hasKey()) {
        Entry entry =
            new Entry(
                UUID.nameUUIDFromBytes(Utils.toArray(record.key())),
                record.offset(),
                !record.hasValue());
        if (batch.isTransactional()) {
          open.computeIfAbsent(batch.producerId(), any -> new ArrayList<>()).add(entry);
        } else {
          committed.accept(entry);
        }
      }
    }
  }
}
