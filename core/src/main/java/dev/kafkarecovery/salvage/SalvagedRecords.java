package dev.kafkarecovery.salvage;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.utils.internals.AbstractIterator;
import org.jspecify.annotations.Nullable;

/**
 * Saved records of several replicas as one sequence: partition by partition, by leader epoch and
 * offset, which is the order of each log. A record that several replicas held comes once. Throws
 * {@link SalvageException} where a file is damaged.
 */
public final class SalvagedRecords extends AbstractIterator<SalvagedRecord>
    implements AutoCloseable {
  /** Why a record is left out. */
  public enum LeftOut {
    /** It comes from another replica. */
    DUPLICATE,
    /** Too few replicas of its partition are in sync to take it now. */
    CLOSED,
    /** It was produced already. */
    PRODUCED,
    /** It is not after the position from which the run resumes. */
    BEFORE_RESUME,
    /** The topic is compacted, and its key has a newer value. */
    NEWER_VALUE,
    /** Kafka wrote it for itself. */
    MARKER,
    /** It was saved with its batch, and the elected leader has it. */
    NOT_TRUNCATED,
    ABORTED
  }

  private final Salvage salvage;
  private final Iterator<List<SavedRange>> partitions;
  private final Set<LeftOut> unwanted;
  private final Optional<ProduceTarget> target;
  private final Map<LeftOut, Long> leftOut = new EnumMap<>(LeftOut.class);

  /** Those of the present partition that have records left. */
  private final PriorityQueue<RangeReader> ranges =
      new PriorityQueue<>(Comparator.comparing((RangeReader range) -> range.peek().position()));

  /**
   * Opens ranges of a directory.
   *
   * @param unwanted what to leave out besides duplicates: nothing to print records, all to produce
   *     them
   * @param target leaves out what it has already
   */
  public SalvagedRecords(
      Salvage salvage,
      List<SavedRange> ranges,
      Set<LeftOut> unwanted,
      Optional<ProduceTarget> target) {
    this.salvage = salvage;
    this.partitions =
        ranges.stream()
            .collect(groupingBy(saved -> saved.range().partition(), TreeMap::new, toList()))
            .values()
            .iterator();
    this.unwanted = Set.copyOf(unwanted);
    this.target = target;
  }

  /** How many records were left out so far. */
  public Map<LeftOut, Long> leftOut() {
    return Map.copyOf(leftOut);
  }

  @Override
  protected SalvagedRecord makeNext() {
    SalvagedRecord record = merged();
    while (record != null && leaveOut(record)) {
      record = merged();
    }
    return record == null ? allDone() : record;
  }

  private boolean leaveOut(SalvagedRecord record) {
    LeftOut reason = target.flatMap(known -> known.leftOut(record)).orElse(null);
    if (reason != null) {
      // Whatever else it is.
    } else if (record.kind().marker()) {
      reason = LeftOut.MARKER;
    } else if (!record.truncated()) {
      reason = LeftOut.NOT_TRUNCATED;
    } else if (record.kind() == Kind.ABORTED) {
      reason = LeftOut.ABORTED;
    }
    if (reason == null || !unwanted.contains(reason)) {
      return false;
    }
    leftOut.merge(reason, 1L, Long::sum);
    return true;
  }

  /** The next record by position; null at the end. */
  private @Nullable SalvagedRecord merged() {
    while (ranges.isEmpty() && partitions.hasNext()) {
      partitions.next().forEach(saved -> add(new RangeReader(salvage, saved)));
    }
    if (ranges.isEmpty()) {
      return null;
    }
    SalvagedRecord record = take();
    while (!ranges.isEmpty() && ranges.element().peek().same(record)) {
      SalvagedRecord other = take();
      leftOut.merge(LeftOut.DUPLICATE, 1L, Long::sum);
      // How its transaction ended can be known from one replica alone.
      record = record.kind() == Kind.OPEN ? other : record;
    }
    return record;
  }

  private SalvagedRecord take() {
    RangeReader range = ranges.remove();
    SalvagedRecord record = range.next();
    add(range);
    return record;
  }

  private void add(RangeReader range) {
    if (range.hasNext()) {
      ranges.add(range);
    }
  }

  @Override
  public void close() {
    ranges.forEach(RangeReader::close);
  }
}
