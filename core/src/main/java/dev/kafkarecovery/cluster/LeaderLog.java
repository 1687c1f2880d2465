package dev.kafkarecovery.cluster;

import java.util.Map;
import java.util.Optional;

/**
 * The log of a partition's leader.
 *
 * @param epochs for each epoch asked about, the last epoch of the log that is not newer
 * @param epochsLost whether it has forgotten one of them, so that only its batches showed the end
 */
public record LeaderLog(
    long startOffset, long endOffset, Map<Integer, EpochEnd> epochs, boolean epochsLost) {
  public LeaderLog(long startOffset, long endOffset, Map<Integer, EpochEnd> epochs) {
    this(startOffset, endOffset, epochs, /* epochsLost= */ false);
  }

  public LeaderLog withEpochsLost() {
    return new LeaderLog(startOffset, endOffset, epochs, /* epochsLost= */ true);
  }

  public LeaderLog startingAt(long offset) {
    return new LeaderLog(offset, endOffset, epochs, epochsLost);
  }

  public Optional<EpochEnd> endOf(int epoch) {
    return Optional.ofNullable(epochs.get(epoch));
  }
}
