package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a whole log on a disk to find where its broker may truncate it when it starts. */
public final class DamageSearch {
  private static final int CHUNK = 8 << 20;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private DamageSearch() {}

  /** The offset of the first damage that intact records follow; empty if there is none. */
  public static Observed<OptionalLong> first(LogSource source, PartitionState partition, int broker)
      throws InterruptedException {
    ReplicaLog log = partition.log(broker).orElseThrow();
    long offset = log.localStartOffset().orElse(log.startOffset());
    while (offset < log.endOffset()) {
      Observed<LogChunk> read =
          source.readLog(partition.id(), partition.topicId(), broker, offset, CHUNK, LIMIT);
      if (!(read instanceof Observed.Known<LogChunk> chunk)) {
        return read.map(any -> OptionalLong.empty());
      }
      long next = offset;
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.value().batches()).batches()) {
        next = batch.nextOffset();
      }
      if (next <= offset) {
        break;
      }
      if (chunk.value().startOffset() > offset) {
        return Observed.known(OptionalLong.of(offset));
      }
      offset = next;
    }
    return Observed.known(OptionalLong.empty());
  }
}
