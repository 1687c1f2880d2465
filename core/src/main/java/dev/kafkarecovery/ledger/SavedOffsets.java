package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochTree;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.List;

/**
 * The offsets that one save has taken from a replica.
 *
 * @param epochs of its batches, newest first
 * @param offsets without epochs; transaction markers included
 */
public record SavedOffsets(List<EpochEnd> epochs, OffsetSet offsets) {
  public int lastEpoch() {
    return epochs.isEmpty() ? ReplicaLog.NO_EPOCH : epochs.get(0).epoch();
  }

  OffsetSet records(EpochTree tree) {
    return tree.history(lastEpoch(), 0, Long.MAX_VALUE).atOffsets(offsets);
  }
}
