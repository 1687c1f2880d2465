package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SpillMap;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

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
  private final SpillMap undecided = new SpillMap();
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

  void addUndecided(ByteBuffer key) {
    empty = false;
    Fingerprint id = id(key);
    undecided.put(id.high(), id.low(), 1);
  }

  Version of(SalvagedRecord record) {
    if (empty || record.key().isEmpty()) {
      return Version.NONE;
    }
    Fingerprint id = id(record.key().get());
    if (newer(id, record.position().leaderEpoch(), record.position().offset())) {
      return Version.NEWER;
    }
    if (undecided.get(id.high(), id.low()) != 0) {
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

  @Override
  public void close() {
    epochs.close();
    offsets.close();
    undecided.close();
  }
}
