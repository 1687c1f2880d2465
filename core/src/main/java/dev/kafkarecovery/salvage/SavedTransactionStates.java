package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The commits that one saved range of {@code __transaction_state} leaves unfinished. A producer's
 * commit returns at PrepareCommit, and the markers are due until CompleteCommit.
 */
final class SavedTransactionStates {
  private static final byte PREPARE_COMMIT = 2;

  /** The last state of each transactional ID, if that is PrepareCommit. */
  private final Map<ByteBuffer, List<OpenTransaction.Key>> committing = new HashMap<>();

  void take(RecordBatch batch) {
    batch.ensureValid();
    for (Record record : batch) {
      if (record.hasKey()) {
        ByteBuffer id = ByteBuffer.wrap(Utils.toArray(record.key()));
        committing.remove(id);
        if (record.hasValue()) {
          takeState(id, record.value());
        }
      }
    }
  }

  /** Reads Kafka's TransactionLogValue, whose version 1 has compact lengths and tagged fields. */
  private void takeState(ByteBuffer id, ByteBuffer value) {
    boolean flexible = value.getShort() >= 1;
    long producerId = value.getLong();
    // The producer epoch and the timeout.
    skip(value, Short.BYTES + Integer.BYTES);
    if (value.get() != PREPARE_COMMIT) {
      return;
    }
    List<OpenTransaction.Key> parts = new ArrayList<>();
    for (int topics = count(value, flexible); topics > 0; topics--) {
      int length = flexible ? ByteUtils.readUnsignedVarint(value) - 1 : value.getShort();
      ByteBuffer name = value.duplicate().limit(value.position() + length);
      String topic = StandardCharsets.UTF_8.decode(name).toString();
      skip(value, length);
      for (int partitions = count(value, flexible); partitions > 0; partitions--) {
        TopicPartition partition = new TopicPartition(topic, value.getInt());
        parts.add(new OpenTransaction.Key(partition, producerId, OpenTransaction.Key.NO_OFFSET));
      }
      for (int tags = flexible ? ByteUtils.readUnsignedVarint(value) : 0; tags > 0; tags--) {
        int unusedTag = ByteUtils.readUnsignedVarint(value);
        skip(value, ByteUtils.readUnsignedVarint(value));
      }
    }
    committing.put(id, parts);
  }

  private static int count(ByteBuffer value, boolean flexible) {
    return flexible ? ByteUtils.readUnsignedVarint(value) - 1 : value.getInt();
  }

  private static void skip(ByteBuffer value, int bytes) {
    value.position(value.position() + bytes);
  }

  /** Returns each unfinished commit once for each of its partitions. */
  List<OpenTransaction.Key> unfinishedCommits() {
    List<OpenTransaction.Key> all = new ArrayList<>();
    committing.values().forEach(all::addAll);
    return all;
  }
}
