package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.store.v1.SalvageV1;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** The headers by which restored records are recognized, whichever run or release wrote them. */
final class OriginHeaders {
  static final String POSITION = "salvage.position";
  static final String TIMESTAMP = "salvage.timestamp";

  /** Marks the copy of a value that a restore had replaced, with the position of its original. */
  static final String REWRITE = "salvage.rewrite";

  /** The restore's producer ID. In a batch of another producer, the headers are only copies. */
  static final String PRODUCER = "salvage.producer";

  /** The {@link SourceTopic} of the position before it. Releases before 0.7.0 do not write it. */
  static final String SOURCE = "salvage.source";

  /** Follows the positions that a saved record had only taken over from another one. */
  private static final String INHERITED = "salvage.inherited";

  private static final byte[] POSITION_KEY = Utils.utf8(POSITION);
  private static final byte[] OFFSET_KEY = Utils.utf8("salvage.offset");

  private final Position first;
  private final int broker;
  private final String prefix;
  private final List<byte[]> replica;
  private final byte[] epoch;
  private final byte[] source;

  /** Encodes what the records of one replica and leader epoch share. */
  OriginHeaders(SalvagedRecord record, SourceTopic topic) {
    source = of(SOURCE, topic.header());
    first = record.position();
    broker = record.broker();
    prefix = first.toString().replaceFirst("\\d+$", "");
    // Consumers written for the first release read the position in parts.
    replica =
        List.of(
            of("salvage.broker", broker),
            of("salvage.topic", first.partition().topic()),
            of("salvage.partition", first.partition().partition()));
    epoch = of("salvage.epoch", first.leaderEpoch());
  }

  boolean fits(SalvagedRecord record) {
    return record.broker() == broker
        && record.position().leaderEpoch() == first.leaderEpoch()
        && record.position().partition().equals(first.partition());
  }

  /**
   * Adds the encoded headers of a record.
   *
   * @param described false for {@link #POSITION} alone
   */
  void add(SalvagedRecord record, boolean described, List<byte[]> headers) {
    String offset = Long.toString(record.position().offset());
    if (inherited(record)) {
      headers.add(of(INHERITED, true));
    }
    headers.add(BatchBuilder.header(POSITION_KEY, Utils.utf8(prefix + offset)));
    if (!described) {
      return;
    }
    headers.addAll(replica);
    headers.add(BatchBuilder.header(OFFSET_KEY, Utils.utf8(offset)));
    headers.add(epoch);
    headers.add(source);
    if (record.kind() == Kind.OPEN || record.kind() == Kind.ABORTED) {
      headers.add(of("salvage.transaction", record.kind().name().toLowerCase(Locale.ROOT)));
    }
    if (record.appendTime()) {
      headers.add(of("salvage.timestamp.type", "LogAppendTime"));
    }
  }

  static byte[] of(String key, Object value) {
    return BatchBuilder.header(Utils.utf8(key), Utils.utf8(value.toString()));
  }

  /**
   * Returns the positions that a record had before it was restored, oldest first.
   *
   * @param topics positions in other topics with the names of these are left out
   */
  static List<Position> read(SalvagedRecord record, Map<TopicPartition, SourceTopic> topics) {
    if (record.headers().isEmpty()) {
      return List.of();
    }
    List<Position> origins = new ArrayList<>(1);
    Optional<Position> latest = Optional.empty();
    boolean anyForeign = false;
    for (SalvagedRecord.Header header : record.headers()) {
      if (header.key().equals(POSITION)) {
        latest = header.value().map(Utils::utf8).flatMap(Position::tryParse);
        latest.ifPresent(origins::add);
      } else if (header.key().equals(INHERITED)) {
        origins.clear();
        latest = Optional.empty();
      } else if (header.key().equals(SOURCE) && latest.isPresent()) {
        SourceTopic topic = topics.get(latest.get().partition());
        if (topic != null && topic.differsFrom(header.value().map(Utils::utf8).orElse(""))) {
          origins.remove(origins.size() - 1);
          anyForeign = true;
        }
        latest = Optional.empty();
      }
    }
    if (origins.isEmpty() && !anyForeign) {
      SalvageV1.position(name -> last(record, name))
          .flatMap(Position::tryParse)
          .ifPresent(origins::add);
    }
    return List.copyOf(origins);
  }

  /** Whether the positions that {@link #read} gives were taken over from another record. */
  static boolean inherited(SalvagedRecord record) {
    return copied(record) || rewriteOf(record).isPresent();
  }

  /**
   * Whether an application has passed the headers on. Earlier releases name no producer, so headers
   * without one are believed.
   */
  static boolean copied(SalvagedRecord record) {
    Optional<String> writer = last(record, PRODUCER);
    return writer.isPresent() && !writer.get().equals(Long.toString(record.producerId()));
  }

  /** The offset of the record that a restore repeated with this one. */
  static OptionalLong rewriteOf(SalvagedRecord record) {
    if (copied(record)) {
      return OptionalLong.empty();
    }
    // A restore adds its header after those that the record had.
    Optional<Position> original = Optional.empty();
    for (SalvagedRecord.Header header : record.headers()) {
      if (header.key().equals(REWRITE)) {
        original = header.value().map(Utils::utf8).flatMap(Position::tryParse);
      } else if (header.key().equals(POSITION)) {
        original = Optional.empty();
      }
    }
    return original.isPresent() ? OptionalLong.of(original.get().offset()) : OptionalLong.empty();
  }

  private static Optional<String> last(SalvagedRecord record, String name) {
    Optional<ByteBuffer> value = Optional.empty();
    for (SalvagedRecord.Header header : record.headers()) {
      value = header.key().equals(name) ? header.value() : value;
    }
    return value.map(Utils::utf8);
  }

  /** The position headers in a batch. */
  static List<Header> positions(RecordBatch batch) {
    List<Header> positions = new ArrayList<>();
    for (Record record : batch) {
      Arrays.stream(record.headers())
          .filter(header -> header.key().equals(POSITION) || header.key().equals(REWRITE))
          .forEach(positions::add);
    }
    return positions;
  }
}
