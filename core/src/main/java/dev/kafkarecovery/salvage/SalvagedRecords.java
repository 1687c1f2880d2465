package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.internals.AbstractIterator;
import org.jspecify.annotations.Nullable;

/**
 * Saved records of several replicas as one sequence: partition by partition, by leader epoch and
 * offset, which is the order of each log. A record that several replicas held comes once, from the
 * first of their ranges. Throws {@link SalvageException} where a file is damaged.
 */
public final class SalvagedRecords extends AbstractIterator<SalvagedRecord>
    implements AutoCloseable {
  private final Function<SavedRange, RangeReader> opener;
  private final Iterator<List<SavedRange>> partitions;

  /** Those of the present partition. */
  private final List<RangeReader> readers = new ArrayList<>();

  private long duplicates;

  /** Compares each range with the manifest before reading it. */
  public SalvagedRecords(SalvageContents salvage, List<SavedRange> ranges) {
    this(ranges, saved -> new RangeReader(salvage, saved));
  }

  private SalvagedRecords(List<SavedRange> ranges, Function<SavedRange, RangeReader> opener) {
    this.opener = opener;
    partitions =
        ranges.stream()
            .collect(
                Collectors.groupingBy(
                    saved -> saved.range().partition(), TreeMap::new, Collectors.toList()))
            .values()
            .iterator();
  }

  /** Reads ranges that were compared with the manifest before. */
  public static SalvagedRecords ofVerified(SalvageContents salvage) {
    return new SalvagedRecords(
        salvage.ranges(), saved -> new RangeReader(salvage.directory(), saved));
  }

  /** How many further copies of records were passed over so far. */
  public long duplicates() {
    return duplicates;
  }

  @Override
  protected SalvagedRecord makeNext() {
    RangeReader first = lowest();
    while (first == null) {
      if (!partitions.hasNext()) {
        return allDone();
      }
      readers.clear();
      partitions.next().forEach(saved -> readers.add(opener.apply(saved)));
      first = lowest();
    }
    SalvagedRecord record = first.next();
    for (RangeReader reader : readers) {
      if (!reader.equals(first) && reader.hasNext() && reader.peek().same(record)) {
        SalvagedRecord other = reader.next();
        duplicates++;
        // How its transaction ended can be known from one replica alone.
        Kind kind = record.kind() == Kind.OPEN ? other.kind() : record.kind();
        record = (record.truncated() ? record : other).withKind(kind);
      }
    }
    return record;
  }

  private @Nullable RangeReader lowest() {
    RangeReader lowest = null;
    for (RangeReader reader : readers) {
      if (reader.hasNext()
          && (lowest == null || reader.peek().position().compareTo(lowest.peek().position()) < 0)) {
        lowest = reader;
      }
    }
    return lowest;
  }

  @Override
  public void close() {
    readers.forEach(RangeReader::close);
  }
}
