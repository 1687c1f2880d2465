package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Adds up the records of {@code __remote_log_metadata}. Their classes are not in kafka-clients, so
 * they are read by position. Kafka 3.9 and 4.x write version 0; 4.x adds only a tagged field.
 */
final class RemoteMetadataRecords {
  private static final int FRAME_VERSION = 1;
  private static final int SEGMENT = 0;
  private static final int UPDATE = 1;

  private final Predicate<RemoteSegment> wanted;
  private final Map<String, RemoteSegment> segments = new LinkedHashMap<>();

  RemoteMetadataRecords(Predicate<RemoteSegment> wanted) {
    this.wanted = wanted;
  }

  List<RemoteSegment> segments() {
    return List.copyOf(segments.values());
  }

  /** Takes the value of the next record; false if its format is unknown. */
  boolean add(ByteBuffer value) {
    try {
      if (ByteUtils.readUnsignedVarint(value) != FRAME_VERSION) {
        return false;
      }
      int type = ByteUtils.readUnsignedVarint(value);
      int version = ByteUtils.readUnsignedVarint(value);
      if (type != SEGMENT && type != UPDATE) {
        return true;
      }
      if (version != 0) {
        return false;
      }
      read(type, value);
      return true;
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return false;
    }
  }

  private void read(int type, ByteBuffer in) {
    String topic =
        StandardCharsets.UTF_8.decode(take(in, ByteUtils.readUnsignedVarint(in) - 1)).toString();
    String topicId = uuid(in);
    TopicPartition id = new TopicPartition(topic, in.getInt());
    skipTags(in);
    String segmentId = uuid(in);
    skipTags(in);
    if (type == UPDATE) {
      // The broker and the time of the event.
      take(in, Integer.BYTES + Long.BYTES);
      RemoteSegment.State state = state(in);
      segments.computeIfPresent(segmentId, (same, segment) -> segment.reaching(state));
      return;
    }
    long from = in.getLong();
    long to = in.getLong() + 1;
    int broker = in.getInt();
    long maxTimestampMs = in.getLong();
    // The time of the event.
    take(in, Long.BYTES);
    List<EpochRange> epochs = epochs(in, from, to);
    int bytes = in.getInt();
    RemoteSegment segment =
        new RemoteSegment(
            id, topicId, segmentId, from, to, epochs, bytes, maxTimestampMs, broker, state(in));
    if (!epochs.isEmpty() && wanted.test(segment)) {
      segments.putIfAbsent(segmentId, segment);
    }
  }

  private static List<EpochRange> epochs(ByteBuffer in, long from, long to) {
    TreeMap<Integer, Long> starts = new TreeMap<>();
    for (int left = ByteUtils.readUnsignedVarint(in) - 1; left > 0; left--) {
      starts.put(in.getInt(), Math.max(from, in.getLong()));
      skipTags(in);
    }
    List<EpochRange> epochs = new ArrayList<>();
    for (Map.Entry<Integer, Long> start : starts.entrySet()) {
      Map.Entry<Integer, Long> next = starts.higherEntry(start.getKey());
      long end = next == null ? to : Math.min(to, next.getValue());
      if (start.getValue() < end) {
        epochs.add(new EpochRange(start.getKey(), start.getValue(), end));
      }
    }
    return List.copyOf(epochs);
  }

  /** It follows the plugin's own metadata. */
  private static RemoteSegment.State state(ByteBuffer in) {
    take(in, Math.max(0, ByteUtils.readUnsignedVarint(in) - 1));
    return switch (in.get()) {
      case 0 -> RemoteSegment.State.COPYING;
      case 1 -> RemoteSegment.State.COPIED;
      case 2 -> RemoteSegment.State.DELETING;
      case 3 -> RemoteSegment.State.DELETED;
      default -> throw new IllegalArgumentException("unknown state");
    };
  }

  private static String uuid(ByteBuffer in) {
    return new Uuid(in.getLong(), in.getLong()).toString();
  }

  private static void skipTags(ByteBuffer in) {
    for (int left = ByteUtils.readUnsignedVarint(in); left > 0; left--) {
      ByteUtils.readUnsignedVarint(in);
      take(in, ByteUtils.readUnsignedVarint(in));
    }
  }

  private static ByteBuffer take(ByteBuffer in, int bytes) {
    ByteBuffer taken = in.slice(in.position(), bytes);
    in.position(in.position() + bytes);
    return taken;
  }
}
