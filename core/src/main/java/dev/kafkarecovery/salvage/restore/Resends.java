package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.salvage.SpillMap;

/** Finds salvaged records that their producers sent again to the new leader. */
final class Resends implements AutoCloseable {
  private static final long SALVAGED = 1;
  private static final long ON_LEADER = 2;

  private final Salvage salvage;
  private final Runnable checkStop;

  /** Holds only content that was salvaged, however much the leader has received since. */
  private final SpillMap fingerprints = new SpillMap();

  /** The sequence that follows each producer session's last record in the leader's log. */
  private final SpillMap nextSequences = new SpillMap();

  private boolean indexed;
  private boolean matched;

  Resends(Salvage salvage, Runnable checkStop) {
    this.salvage = salvage;
    this.checkStop = checkStop;
  }

  /** Takes a record of the leader that is neither aborted nor restored. */
  void add(SalvagedRecord record) {
    if (!indexed) {
      index();
    }
    if (record.producerId() >= 0 && record.sequence() >= 0) {
      nextSequences.put(record.producerId(), record.producerEpoch(), record.sequence() + 1L);
    }
    Fingerprint content = Fingerprint.of(record);
    if (get(content) != 0) {
      matched = true;
      put(content, ON_LEADER);
      put(content.sentAs(record), ON_LEADER);
    }
  }

  private void index() {
    indexed = true;
    try (SalvagedRecords records = SalvagedRecords.ofVerified(salvage)) {
      while (records.hasNext()) {
        checkStop.run();
        put(Fingerprint.of(records.next()), SALVAGED);
      }
    }
  }

  /** Returns RESENT, POSSIBLY_RESENT, or PENDING for a record that the leader lacks. */
  Fate judge(SalvagedRecord record) {
    if (!matched) {
      return Fate.PENDING;
    }
    Fingerprint content = Fingerprint.of(record);
    if (record.producerId() >= 0) {
      if (get(content.sentAs(record)) == ON_LEADER) {
        return Fate.RESENT;
      }
      if (nextSequences.get(record.producerId(), record.producerEpoch()) > record.sequence()) {
        // The same session went on, and a retry would have kept its sequence.
        return Fate.PENDING;
      }
    }
    return get(content) == ON_LEADER ? Fate.POSSIBLY_RESENT : Fate.PENDING;
  }

  private long get(Fingerprint print) {
    return fingerprints.get(print.high(), print.low());
  }

  private void put(Fingerprint print, long value) {
    fingerprints.put(print.high(), print.low(), value);
  }

  @Override
  public void close() {
    fingerprints.close();
    nextSequences.close();
  }
}
