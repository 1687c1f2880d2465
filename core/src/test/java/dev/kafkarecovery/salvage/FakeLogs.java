package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Replica.State;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Replicas whose batches are made by Kafka's own classes, and that answer as a broker does. */
public final class FakeLogs implements LogSource {
  static final String TOPIC_ID = "AAAAAAAAQACAAAAAAAAAAA";

  final AtomicInteger reads = new AtomicInteger();
  volatile int chunkBytes = 4_000;
  volatile Runnable beforeRead = () -> {};
  private final Map<String, Log> logs = new ConcurrentHashMap<>();

  public Log log(TopicPartition partition, int broker) {
    return logs.computeIfAbsent(partition + "/" + broker, key -> new Log());
  }

  @Override
  public Observed<LogChunk> readLog(
      TopicPartition partition,
      String topicId,
      int broker,
      long offset,
      int maxBytes,
      Duration timeLimit) {
    reads.incrementAndGet();
    beforeRead.run();
    return log(partition, broker).read(offset, Math.min(maxBytes, chunkBytes));
  }

  /** Replaces a replica's log with an empty one. */
  Log replace(TopicPartition partition, int broker) {
    logs.remove(partition + "/" + broker);
    return log(partition, broker);
  }

  /** An election of broker 1, whose followers remove what they hold from an offset on. */
  public Removal election(TopicPartition partition, long truncationOffset, int... followers) {
    List<Replica> replicas = new ArrayList<>();
    replicas.add(new Replica(1, State.ONLINE, Observed.known(replicaLog(0, truncationOffset))));
    for (int broker : followers) {
      Log log = log(partition, broker);
      replicas.add(new Replica(broker, State.ONLINE, Observed.known(replicaLog(0, log.end))));
    }
    return removal(partition(partition, replicas));
  }

  /** An election of broker 1 that accepts no unknown loss. */
  static Removal removal(PartitionState partition) {
    return new Removal(
        partition,
        new PlannedElection(partition.id(), 1, Optional.empty(), /* note= */ ""),
        Map.of());
  }

  static ReplicaLog replicaLog(long start, long end) {
    List<EpochEnd> epochs = List.of(new EpochEnd(1, end));
    return new ReplicaLog(start, end, epochs, start, OptionalLong.empty());
  }

  static PartitionState partition(TopicPartition id, List<Replica> replicas) {
    return new PartitionState(
        id,
        TOPIC_ID,
        OptionalInt.empty(),
        /* leaderHidden= */ false,
        7,
        replicas,
        List.of(3),
        Observed.known(List.of()),
        List.of(),
        Observed.known(Reassignment.NONE));
  }

  /** The log of one replica. */
  public static final class Log {
    private final TreeMap<Long, byte[]> batches = new TreeMap<>();
    private long start;
    private long end;
    private boolean silent;

    /** Appends a batch of so many records with values of this size. */
    synchronized Log batch(int epoch, int records, int valueBytes) {
      SimpleRecord[] all = new SimpleRecord[records];
      for (int n = 0; n < records; n++) {
        byte[] value = new byte[valueBytes];
        Arrays.fill(value, (byte) (end + n));
        all[n] = new SimpleRecord(1_000_000 + end + n, Utils.utf8("key-" + (end + n)), value);
      }
      return batch(MemoryRecords.withRecords(end, Compression.NONE, epoch, all));
    }

    /** Appends a batch, which must begin at the end of this log. */
    public synchronized Log batch(MemoryRecords batch) {
      batches.put(end, Utils.toArray(batch.buffer()));
      end = batch.lastBatch().orElseThrow().nextOffset();
      return this;
    }

    /** Appends batches of ten records in one epoch until the log ends there. */
    Log fill(int epoch, long to) {
      while (end < to) {
        batch(epoch, 10, 100);
      }
      return this;
    }

    /** Leaves a hole, as compaction does. */
    public synchronized Log skip(int offsets) {
      end += offsets;
      return this;
    }

    synchronized void deleteBefore(long offset) {
      start = offset;
    }

    synchronized void silence(boolean silence) {
      silent = silence;
    }

    /** Turns a bit of a batch round. */
    synchronized void damage(long baseOffset) {
      batches.get(baseOffset)[80] ^= 1;
    }

    synchronized long end() {
      return end;
    }

    /** All bytes from the batch that holds this offset. */
    synchronized byte[] bytesFrom(long offset) {
      ByteBuffer all = ByteBuffer.allocate(batches.values().stream().mapToInt(b -> b.length).sum());
      from(offset).values().forEach(all::put);
      return Utils.toArray(all.flip());
    }

    private Map<Long, byte[]> from(long offset) {
      Long first = batches.floorKey(offset);
      boolean holds =
          first != null
              && MemoryRecords.readableRecords(ByteBuffer.wrap(batches.get(first)))
                      .firstBatch()
                      .lastOffset()
                  >= offset;
      return batches.tailMap(holds ? first : offset);
    }

    synchronized Observed<LogChunk> read(long offset, int maxBytes) {
      if (silent) {
        return Observed.unknown(Reason.NOT_RESPONDING, "no response within 10 s");
      }
      Map<Long, byte[]> rest = offset < start ? Map.of() : from(offset);
      int first = rest.values().stream().findFirst().map(batch -> batch.length).orElse(0);
      ByteBuffer chunk = ByteBuffer.allocate(Math.max(maxBytes, first));
      for (byte[] batch : rest.values()) {
        // As a broker does: the last batch ends where the limit is.
        chunk.put(batch, 0, Math.min(batch.length, chunk.remaining()));
      }
      return Observed.known(new LogChunk(chunk.flip(), start, end));
    }
  }
}
