package dev.kafkarecovery.cluster;

import java.util.Optional;

/**
 * What keeps a log on a disk from being plain (docs/reference/stopped-brokers.md#plain-logs).
 *
 * @param from the first offset that its broker may not serve after a start
 * @param to the offset behind the last of them
 * @param description a clause that names the file
 * @param onlyIndex present if rebuilding an index removes it
 */
public record LogFlaw(
    Kind kind, long from, long to, String description, Optional<Boolean> onlyIndex) {
  public LogFlaw(Kind kind, long from, long to, String description) {
    this(kind, from, to, description, Optional.empty());
  }

  public enum Kind {
    /** Offsets are missing between two segments, and the cleaner has not recorded removing them. */
    GAP,
    /** Segments are gone. Kafka keeps those that follow. */
    HOLE,
    /** Kafka may truncate the log here. */
    DAMAGE,
    /** Kafka may load another folder in place of this one, or none. */
    FOLDER,
    /** Closed segments were not read, so a hole would not be seen. Nothing shows any damage. */
    UNREAD,
    /** Its broker may have led or followed since the reading, as even a fenced one can. */
    IN_USE
  }

  /** One after which no record is trusted. */
  public static LogFlaw onwards(long offset, Kind kind, String description) {
    return new LogFlaw(kind, offset, Long.MAX_VALUE, description);
  }

  /** Returns the flaw of a time index by which retention takes the active segment for expired. */
  public static LogFlaw paddedIndex(long baseOffset, String file) {
    return new LogFlaw(
        Kind.DAMAGE, baseOffset, Long.MAX_VALUE, file + " ends in zeros", Optional.of(true));
  }

  public static LogFlaw unread(String description) {
    return onwards(Long.MAX_VALUE, Kind.UNREAD, description);
  }

  /** Whether something was seen to be wrong with the log. */
  public boolean seen() {
    return kind != Kind.UNREAD && kind != Kind.IN_USE;
  }

  /** Whether a start may remove records that can still be read from this log. */
  public boolean endangersOwnRecords() {
    return kind == Kind.DAMAGE || kind == Kind.FOLDER;
  }

  /** Whether only a folder's name or an index is wrong, which a remedy corrects without loss. */
  public boolean repairable() {
    return kind == Kind.FOLDER || onlyIndex.isPresent();
  }

  /** Whether a log has any of these offsets. */
  public boolean overlaps(ReplicaLog log) {
    return Math.max(from, log.startOffset()) < Math.min(to, log.endOffset());
  }
}
