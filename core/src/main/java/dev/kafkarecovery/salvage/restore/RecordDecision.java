package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.StatusRanges;

/**
 * What to do with one salvaged record.
 *
 * @param status why it is left out; or its class if it is sent, PENDING for a plainly lost one
 */
record RecordDecision(SalvagedRecord record, RecordStatus status, boolean send) {
  void addTo(StatusRanges ranges, RecordStatus as) {
    Position position = record.position();
    ranges.add(
        as == RecordStatus.REMOVED_SINCE ? RecordStatus.RESTORED : as,
        record.broker(),
        position.leaderEpoch(),
        position.offset(),
        position.offset() + 1,
        1);
  }
}
