package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** The highest commits in one saved range of {@code __consumer_offsets}. */
final class SavedCommits {
  private record Key(String group, TopicPartition partition) {}

  /** Millions of commits have the same few keys, and each is decoded once. */
  private final Map<ByteBuffer, Key> keys = new HashMap<>();

  private final Map<Key, Long> committed = new HashMap<>();

  /** By producer ID. A transactional commit counts once its marker says so. */
  private final Map<Long, Map<Key, Long>> pending = new HashMap<>();

  void take(RecordBatch batch) {
    batch.ensureValid();
    for (Record record : batch) {
      if (batch.isControlBatch()) {
        Map<Key, Long> ended = pending.remove(batch.producerId());
        if (ended != null && ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT) {
          ended.forEach((key, offset) -> committed.merge(key, offset, Math::max));
        }
      } else if (batch.isTransactional()) {
        takeCommit(record, pending.computeIfAbsent(batch.producerId(), id -> new HashMap<>()));
      } else {
        takeCommit(record, committed);
      }
    }
  }

  /** Key versions 0 and 1 are commits. Every version of their value begins with the offset. */
  private void takeCommit(Record record, Map<Key, Long> offsets) {
    ByteBuffer key = record.key();
    if (key != null && key.getShort() <= 1 && record.valueSize() >= Short.BYTES + Long.BYTES) {
      ByteBuffer value = record.value();
      offsets.merge(decode(key), value.getLong(value.position() + Short.BYTES), Math::max);
    }
  }

  private Key decode(ByteBuffer bytes) {
    Key key = keys.get(bytes);
    if (key == null) {
      ByteBuffer copy = ByteBuffer.wrap(Utils.toArray(bytes));
      key = new Key(string(bytes), new TopicPartition(string(bytes).intern(), bytes.getInt()));
      keys.put(copy, key);
    }
    return key;
  }

  private static String string(ByteBuffer buffer) {
    byte[] bytes = new byte[Short.toUnsignedInt(buffer.getShort())];
    buffer.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Raises the offsets of these groups to the saved ones. */
  void addTo(Map<String, Map<TopicPartition, Long>> groups) {
    for (Map.Entry<Key, Long> commit : committed.entrySet()) {
      groups
          .computeIfAbsent(commit.getKey().group(), name -> new TreeMap<>())
          .merge(commit.getKey().partition(), commit.getValue(), Math::max);
    }
  }
}
