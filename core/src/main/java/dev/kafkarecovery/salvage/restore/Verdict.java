package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.FateRanges;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;

/**
 * What to do with one salvaged record.
 *
 * @param fate why it is left out; or its class if it is sent, PENDING for a plainly lost one
 */
record Verdict(SalvagedRecord record, Fate fate, boolean send) {
  void addTo(FateRanges ranges, Fate as) {
    Position position = record.position();
    ranges.add(
        as == Fate.REMOVED_SINCE ? Fate.RESTORED : as,
        record.broker(),
        position.leaderEpoch(),
        position.offset(),
        position.offset() + 1,
        1);
  }
}
