package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RestoredCopy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Finds the leader epochs in which a restore's batches were written. A produce response has none,
 * and the epoch that the client knew can have risen without a change of leader.
 */
final class WrittenEpochs {
  private final TopicClient topics;
  private final TopicPartition id;
  private final long producerId;
  private final Map<Integer, Long> ends = new HashMap<>();

  WrittenEpochs(TopicClient topics, TopicPartition id, long producerId) {
    this.topics = topics;
    this.id = id;
    this.producerId = producerId;
  }

  /**
   * Returns the copies with the epochs that they have in the leader's log. A copy that is no longer
   * there keeps its epoch, so that it is seen to be truncated.
   */
  List<RestoredCopy> correct(List<RestoredCopy> assumed) throws InterruptedException {
    List<RestoredCopy> copies = new ArrayList<>();
    for (RestoredCopy run : assumed) {
      int epoch = run.copy().epoch();
      long from = run.copy().from();
      long to = run.copy().to();
      if (end(epoch) < to) {
        for (int last = epochOfOwnRecord(to - 1).orElse(epoch); epoch < last; epoch++) {
          long end = Math.min(end(epoch), to - 1);
          if (from < end) {
            copies.add(part(run, new EpochRange(epoch, from, end)));
            from = end;
          }
        }
      }
      copies.add(part(run, new EpochRange(epoch, from, to)));
    }
    return copies;
  }

  private long end(int epoch) throws InterruptedException {
    Long end = ends.get(epoch);
    if (end == null) {
      end = topics.epochEnd(id, epoch).orElse(0);
      ends.put(epoch, end);
    }
    return end;
  }

  private OptionalInt epochOfOwnRecord(long offset) throws InterruptedException {
    RecordBatch batch =
        MemoryRecords.readableRecords(topics.fetch(id, offset).batches()).firstBatch();
    return batch != null && batch.producerId() == producerId && batch.baseOffset() <= offset
        ? OptionalInt.of(batch.partitionLeaderEpoch())
        : OptionalInt.empty();
  }

  private static RestoredCopy part(RestoredCopy run, EpochRange copy) {
    return new RestoredCopy(run.originalOf(copy), copy, run.exact());
  }
}
