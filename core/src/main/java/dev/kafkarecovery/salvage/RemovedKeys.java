package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Tells a hole in a compacted log from the cleaner's work. The cleaner removes a value only for a
 * later record of its key, and a tombstone only after the key's earlier records.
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

  RemovedKeys(List<Offsets> gapsOfLeader) {
    gapsOfLeader.forEach(gap -> gaps.put(gap.from(), gap));
  }

  void readDisk(ReadAhead.Reader disk, long from, long to) throws InterruptedException {
    readCommitted(
        disk,
        from,
        to,
        entry -> {
          dropReplacedBy(entry);
          if (gapAt(entry.offset()).isPresent()) {
            removed.putIfAbsent(entry.key(), entry);
          }
          if (removed.size() > MOST_KEYS) {
            throw new SalvageException(
                "its leader has removed the records of too many keys to tell a hole from compaction");
          }
        });
  }

  void readLeader(ReadAhead.Reader leader, long from, long to) throws InterruptedException {
    if (removed.isEmpty()) {
      return;
    }
    readCommitted(
        leader,
        from,
        to,
        entry -> {
          dropReplacedBy(entry);
          if (removed.containsKey(entry.key()) && !entry.tombstone()) {
            outdated.add(entry.key());
          }
        });
  }

  /** Returns the gaps that change what a consumer gets for some key, in order. */
  List<Offsets> holes() {
    return removed.values().stream()
        .filter(entry -> !entry.tombstone() || outdated.contains(entry.key()))
        .map(entry -> gapAt(entry.offset()).orElseThrow())
        .distinct()
        .sorted(Comparator.comparingLong(Offsets::from))
        .toList();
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
  private static void readCommitted(
      ReadAhead.Reader log, long from, long to, Consumer<Entry> committed)
      throws InterruptedException {
    Map<Long, List<Entry>> open = new HashMap<>();
    OptionalLong corrupt =
        new LogWalk(log, gap -> {}, batch -> take(batch, open, committed)).run(from, to);
    if (corrupt.isPresent()) {
      throw new SalvageException(
          "a corrupt batch at offset %d hides which keys are missing"
              .formatted(corrupt.getAsLong()));
    }
  }

  private static void take(
      RecordBatch batch, Map<Long, List<Entry>> open, Consumer<Entry> committed) {
    for (Record record : batch) {
      if (batch.isControlBatch()) {
        List<Entry> ended = open.remove(batch.producerId());
        if (ended != null && ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT) {
          ended.forEach(committed);
        }
      } else if (record.hasKey()) {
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
