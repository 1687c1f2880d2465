package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SpillMap;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.OptionalLong;

/** The newest version of each key in a compacted partition, by leader epoch and offset. */
final class KeyVersions implements AutoCloseable {
  /** What the partition has for the key of a salvaged record. */
  enum Version {
    NONE,
    OLDER,
    NEWER,
    /** A write whose transaction has not ended, and no newer committed one. */
    UNDECIDED
  }

  /** Keeps stored epochs, which start at -1, and offsets away from 0. */
  private static final long BIAS = 2;

  private final SpillMap epochs = new SpillMap();
  private final SpillMap offsets = new SpillMap();

  /** One more than the number of each key's records in open transactions. */
  private final SpillMap undecided = new SpillMap();

  private final SpillMap firstUndecided = new SpillMap();
  private final MessageDigest digest = sha256();
  private boolean empty = true;

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }

  void add(ByteBuffer key, int epoch, long offset) {
    empty = false;
    Fingerprint id = id(key);
    if (!newer(id, epoch, offset)) {
      epochs.put(id.high(), id.low(), epoch + BIAS);
      offsets.put(id.high(), id.low(), offset + BIAS);
    }
  }

  void addUndecided(ByteBuffer key, long offset) {
    empty = false;
    Fingerprint id = id(key);
    long open = openRecords(id);
    if (open == 0 || offset + BIAS < firstUndecided.get(id.high(), id.low())) {
      firstUndecided.put(id.high(), id.low(), offset + BIAS);
    }
    setOpenRecords(id, open + 1);
  }

  void removeUndecided(ByteBuffer key) {
    Fingerprint id = id(key);
    setOpenRecords(id, openRecords(id) - 1);
  }

  private long openRecords(Fingerprint id) {
    return Math.max(0, undecided.get(id.high(), id.low()) - 1);
  }

  private void setOpenRecords(Fingerprint id, long count) {
    undecided.put(id.high(), id.low(), count + 1);
  }

  /** An offset that is not after any record of this key in an open transaction. */
  OptionalLong undecidedSince(ByteBuffer key) {
    if (empty) {
      return OptionalLong.empty();
    }
    Fingerprint id = id(key);
    return openRecords(id) == 0
        ? OptionalLong.empty()
        : OptionalLong.of(firstUndecided.get(id.high(), id.low()) - BIAS);
  }

  /** The offset of a key's newest version. */
  OptionalLong offset(ByteBuffer key) {
    if (empty) {
      return OptionalLong.empty();
    }
    Fingerprint id = id(key);
    long stored = offsets.get(id.high(), id.low());
    return stored == 0 ? OptionalLong.empty() : OptionalLong.of(stored - BIAS);
  }

  Version of(SalvagedRecord record) {
    return of(record, record.position());
  }

  Version of(SalvagedRecord record, Position written) {
    if (empty || record.key().isEmpty()) {
      return Version.NONE;
    }
    Fingerprint id = id(record.key().get());
    if (newer(id, written.leaderEpoch(), written.offset())) {
      return Version.NEWER;
    }
    if (openRecords(id) > 0) {
      return Version.UNDECIDED;
    }
    return epochs.get(id.high(), id.low()) == 0 ? Version.NONE : Version.OLDER;
  }

  private boolean newer(Fingerprint id, int epoch, long offset) {
    long known = epochs.get(id.high(), id.low()) - BIAS;
    return known > epoch || (known == epoch && offsets.get(id.high(), id.low()) - BIAS > offset);
  }

  private Fingerprint id(ByteBuffer key) {
    digest.update(key.duplicate());
    ByteBuffer hash = ByteBuffer.wrap(digest.digest());
    return new Fingerprint(hash.getLong(), hash.getLong());
  }

  void park() {
    epochs.park();
    offsets.park();
    undecided.park();
    firstUndecided.park();
  }

  @Override
  public void close() {
    epochs.close();
    offsets.close();
    undecided.close();
    firstUndecided.close();
  }
}
