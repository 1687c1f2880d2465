package dev.kafkarecovery.cluster;

import java.util.Map;
import java.util.Optional;

/**
 * The log of a partition's leader.
 *
 * @param epochs for each epoch asked about, the last epoch of the log that is not newer
 */
public record LeaderLog(long startOffset, long endOffset, Map<Integer, EpochEnd> epochs) {
  public Optional<EpochEnd> endOf(int epoch) {
    return Optional.ofNullable(epochs.get(epoch));
  }
}
