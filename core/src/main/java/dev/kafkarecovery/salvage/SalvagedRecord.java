package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A saved record.
 *
 * @param broker whose replica held it
 * @param timestampMs in milliseconds since 1970; -1 if it has none
 * @param appendTime whether the timestamp is the broker's (LogAppendTime)
 * @param producerId -1 if it has none
 * @param compression the name of its batch's codec
 * @param truncated false if it lies before the truncation offset, in a batch that was saved whole:
 *     the elected leader has it too
 */
public record SalvagedRecord(
    Position position,
    int broker,
    long timestampMs,
    boolean appendTime,
    long producerId,
    short producerEpoch,
    int sequence,
    String compression,
    Optional<ByteBuffer> key,
    Optional<ByteBuffer> value,
    List<Header> headers,
    Kind kind,
    boolean truncated) {
  /** A header; its key can occur more than once. */
  public record Header(String key, Optional<ByteBuffer> value) {}

  /** What a record is, and what became of its transaction. */
  public enum Kind {
    /** A record without a transaction. */
    PLAIN,
    COMMITTED,
    ABORTED,
    /** A record of a transaction whose end is not among what was saved. */
    OPEN,
    COMMIT_MARKER,
    ABORT_MARKER,
    /** Any other record that Kafka wrote for itself. */
    OTHER_MARKER;

    public boolean marker() {
      return this == COMMIT_MARKER || this == ABORT_MARKER || this == OTHER_MARKER;
    }
  }

  /**
   * A place in the order in which saved records are produced. Two replicas hold the same record at
   * the same position.
   *
   * @param leaderEpoch in which the record was written; -1 in Kafka's oldest formats
   */
  public record Position(TopicPartition partition, int leaderEpoch, long offset)
      implements Comparable<Position> {
    private static final Pattern TEXT =
        Pattern.compile("([\\w.-]+)-(\\d{1,9})@(-?\\d{1,9}):(\\d{1,18})");

    /**
     * Reads what {@link #toString} gives.
     *
     * @throws SalvageException for anything else
     */
    public static Position parse(String text) {
      return tryParse(text)
          .orElseThrow(() ->
              new SalvageException(
                  "a position is partition@epoch:offset, such as payments-3@7:88431, not '%s'"
                      .formatted(text)));
    }

    public static Optional<Position> tryParse(String text) {
      Matcher matcher = TEXT.matcher(text);
      if (!matcher.matches()) {
        return Optional.empty();
      }
      return Optional.of(
          new Position(
              new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2))),
              Integer.parseInt(matcher.group(3)),
              Long.parseLong(matcher.group(4))));
    }

    @Override
    public int compareTo(Position other) {
      int order = partition.compareTo(other.partition);
      order = order != 0 ? order : Integer.compare(leaderEpoch, other.leaderEpoch);
      return order != 0 ? order : Long.compare(offset, other.offset);
    }

    /** Such as {@code payments-3@7:88431}. */
    @Override
    public String toString() {
      return partition + "@" + leaderEpoch + ":" + offset;
    }
  }

  /** Whether both are the same record, in whichever replica. */
  boolean same(SalvagedRecord other) {
    // The oldest formats have no epochs, so that two histories can differ at one position.
    return position.equals(other.position)
        && timestampMs == other.timestampMs
        && key.equals(other.key)
        && value.equals(other.value);
  }

  public SalvagedRecord withKind(Kind other) {
    return new SalvagedRecord(
        position,
        broker,
        timestampMs,
        appendTime,
        producerId,
        producerEpoch,
        sequence,
        compression,
        key,
        value,
        headers,
        other,
        truncated);
  }
}
