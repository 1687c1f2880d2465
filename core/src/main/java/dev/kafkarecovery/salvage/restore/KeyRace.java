package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Tells from the log after an {@link UnverifiedWrite} which keys end with a record of a restore,
 * although an application had written a newer value. Kafka has no conditional write, so such a
 * value can slip in between the last reading of the log and any batch.
 */
final class KeyRace implements TargetReader.Visitor, AutoCloseable {
  /** Records beyond this weight are fetched again if they have to be rewritten. */
  private static final long MAX_KEPT_BYTES = 8 * 1024 * 1024;

  /** Why a key is not known to have its newest value. */
  enum State {
    /** The newest value lies before the restore's record. */
    REPLACED,
    /** An open transaction decides which value is the newest. */
    UNDECIDED,
    /** Records just before the restore's were removed unread, and may have had this key. */
    UNKNOWABLE
  }

  /**
   * The last record that a restore wrote for a key.
   *
   * @param copyOf the offset of the application's record that it repeats; -1 for a salvaged record
   * @param afterGap whether unread records were removed just before it
   */
  private record Written(long offset, long copyOf, boolean afterGap) {}

  private final Map<ByteBuffer, Written> written = new LinkedHashMap<>();
  private final KeyVersions applications = new KeyVersions();
  private final Map<Long, SalvagedRecord> kept = new HashMap<>();
  private UnverifiedWrite write;
  private long keptBytes;
  private long next;
  private boolean gap;
  private boolean anyRemoved;
  private int tombstonesUnseen;

  KeyRace(UnverifiedWrite write) {
    this.write = write;
    next = write.from();
    tombstonesUnseen = write.tombstones();
  }

  UnverifiedWrite write() {
    return write;
  }

  /** Covers another batch, which was compared with all that has been read. */
  void extend(int sequence, int tombstones) {
    write = write.followedBy(sequence, tombstones);
    gap = false;
  }

  @Override
  public void header(RecordBatch batch) {
    if (batch.lastOffset() < write.from()) {
      return;
    }
    reached(batch.baseOffset());
    next = batch.nextOffset();
    Integer count = batch.countOrNull();
    if (!batch.isControlBatch() && count != null && count < next - batch.baseOffset()) {
      anyRemoved = true;
      gap |= batch.producerId() != write.producerId();
    }
  }

  /** Notes that the log has no further batch before this offset. */
  void reached(long offset) {
    if (offset > next) {
      gap = true;
      anyRemoved = true;
      next = offset;
    }
  }

  @Override
  public void add(SalvagedRecord record) {
    long offset = record.position().offset();
    if (offset < write.from() || record.key().isEmpty()) {
      return;
    }
    if (record.producerId() == write.producerId()) {
      addWritten(record, offset, OriginHeaders.rewriteOf(record).orElse(-1));
    } else if (record.kind() == Kind.OPEN) {
      applications.addUndecided(record.key().get(), offset);
    } else {
      applications.add(record.key().get(), 0, offset);
      keptBytes += BatchEncoder.weight(record);
      if (keptBytes <= MAX_KEPT_BYTES) {
        kept.put(offset, record);
      }
    }
  }

  @Override
  public void decided(SalvagedRecord record) {
    if (record.position().offset() >= write.from() && record.key().isPresent()) {
      applications.removeUndecided(record.key().get());
      if (record.kind() == Kind.COMMITTED) {
        add(record);
      }
    }
  }

  /** Takes a record that a restore wrote at this offset. See {@link Written}. */
  void addWritten(SalvagedRecord record, long offset, long copyOf) {
    ByteBuffer key = ByteBuffer.wrap(Utils.toArray(record.key().orElseThrow()));
    written.put(key, new Written(offset, copyOf, gap));
    next = Math.max(next, offset + 1);
    if (copyOf < 0 && record.value().isEmpty()) {
      tombstonesUnseen--;
    }
  }

  /** The keys that are not known to have their newest value. */
  Map<ByteBuffer, State> unsettled() {
    Map<ByteBuffer, State> states = new LinkedHashMap<>();
    written.forEach((key, last) -> state(key, last).ifPresent(state -> states.put(key, state)));
    return states;
  }

  private Optional<State> state(ByteBuffer key, Written last) {
    long newest = newestOffset(key);
    if (newest > last.offset()) {
      return Optional.empty();
    }
    boolean replaced = newest > last.copyOf();
    OptionalLong openSince = applications.undecidedSince(key);
    if (openSince.isPresent() && (replaced || openSince.getAsLong() < last.offset())) {
      return Optional.of(State.UNDECIDED);
    }
    if (replaced) {
      return Optional.of(State.REPLACED);
    }
    return last.afterGap() ? Optional.of(State.UNKNOWABLE) : Optional.empty();
  }

  /** Of the last committed record that an application wrote for this key; -1 if there is none. */
  long newestOffset(ByteBuffer key) {
    return applications.offset(key).orElse(-1);
  }

  /** An application's record, if it is still in memory. */
  Optional<SalvagedRecord> kept(long offset) {
    return Optional.ofNullable(kept.get(offset));
  }

  /**
   * Whether the cleaner may have removed a restored tombstone, and with it all trace of its key.
   */
  boolean tombstonesUntraceable() {
    return anyRemoved && tombstonesUnseen > 0;
  }

  /** Frees the heap of all but the replaced records, while other partitions are worked on. */
  void park() {
    Set<Long> needed = new HashSet<>();
    unsettled().keySet().forEach(key -> needed.add(newestOffset(key)));
    kept.keySet().retainAll(needed);
    applications.park();
  }

  /** Stops following a key that is left to the topic's owners. */
  void forget(ByteBuffer key) {
    written.remove(key);
  }

  @Override
  public void close() {
    applications.close();
  }
}
