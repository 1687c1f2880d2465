package dev.kafkarecovery.history;

import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.FateRange;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Where the records that one partition lost are now.
 *
 * @param fates every saved record once, however many replicas held it
 * @param gone lost offsets that were not saved
 * @param interrupted a restore began and did not record its end, so it may have written more
 * @param stoppedBy why the last restore did not finish
 */
public record SalvageBalance(
    int partition,
    List<FateRange> fates,
    List<Gone> gone,
    boolean interrupted,
    Optional<String> stoppedBy) {
  /**
   * Lost offsets that no salvage directory holds. What is unknown is empty.
   *
   * @param toOffset exclusive
   * @param unreadBrokers whose disks may still hold them
   */
  public record Gone(
      OptionalLong fromOffset,
      OptionalLong toOffset,
      OptionalLong offsets,
      List<Integer> unreadBrokers) {}

  public long records(Fate fate) {
    return fates.stream().filter(range -> range.fate() == fate).mapToLong(FateRange::records).sum();
  }
}
