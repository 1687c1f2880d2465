package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.salvage.SpillMap;

/**
 * Finds salvaged records that their producers sent again to the new leader. Where several are
 * equal, each record of the leader stands for one of them, the last ones first. Equal content alone
 * counts only in a later leader epoch: what the leader had before is the first attempt only if it
 * has the same timestamp, or was itself missing for a while in this incident.
 */
final class Resends implements AutoCloseable {
  /** A tally counts salvaged records in its upper half, and the leader's in its lower half. */
  private static final long SALVAGED = 1L << Integer.SIZE;

  private final SalvageContents salvage;
  private final Runnable checkStop;

  /** See {@link dev.kafkarecovery.salvage.KnownRecords#revived}. */
  private final OffsetSet revived;

  /** Holds only content that was salvaged, however much the leader has received since. */
  private final SpillMap tallies = new SpillMap();

  /** The sequence that follows each producer session's last record in the leader's log. */
  private final SpillMap nextSequences = new SpillMap();

  /** The epoch that follows each producer's last one in the salvage. */
  private final SpillMap nextEpochs = new SpillMap();

  /** For each salvaged content, the {@link #rank} of the first epoch in which it was salvaged. */
  private final SpillMap firstSalvaged = new SpillMap();

  /** For each salvaged content, the {@link #rank} of the last epoch in which the leader got it. */
  private final SpillMap lastReceived = new SpillMap();

  /** How many equal salvaged records the present pass has judged. */
  private SpillMap judged = new SpillMap();

  private boolean indexed;
  private boolean matched;

  Resends(SalvageContents salvage, OffsetSet revived, Runnable checkStop) {
    this.revived = revived;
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
    if (tally(content) == 0) {
      return;
    }
    matched = true;
    count(content.stampedAs(record), 1);
    int epoch = record.position().leaderEpoch();
    boolean anyOrder = epoch < 0 || revived.contains(epoch, record.position().offset());
    long received = anyOrder ? Long.MAX_VALUE : rank(record);
    if (received > firstSalvaged.get(content.high(), content.low())) {
      count(content, 1);
      lastReceived.put(
          content.high(),
          content.low(),
          Math.max(received, lastReceived.get(content.high(), content.low())));
    }
    long nextEpoch = nextEpochs.get(record.producerId(), 0);
    if (nextEpoch > 0) {
      // After an unclean election a retry is out of order, and is repeated in a new epoch.
      count(
          record.producerEpoch() < nextEpoch ? content.sentAs(record) : content.createdAs(record),
          1);
    }
  }

  /** Whether a record of the leader has the content of a salvaged one. */
  boolean matches(SalvagedRecord record) {
    return tally(Fingerprint.of(record)) != 0;
  }

  private void index() {
    indexed = true;
    try (SalvagedRecords records = SalvagedRecords.ofVerified(salvage)) {
      while (records.hasNext()) {
        checkStop.run();
        SalvagedRecord record = records.next();
        if (record.truncated() && !record.kind().marker()) {
          Fingerprint content = Fingerprint.of(record);
          if (tally(content) == 0) {
            firstSalvaged.put(content.high(), content.low(), rank(record));
          }
          count(content, SALVAGED);
          count(content.stampedAs(record), SALVAGED);
          if (record.producerId() >= 0 && record.producerEpoch() >= 0) {
            count(content.createdAs(record), SALVAGED);
            nextEpochs.put(record.producerId(), 0, record.producerEpoch() + 1L);
          }
        }
      }
    }
  }

  /**
   * To be called once in a pass for each salvaged record, in order.
   *
   * @return RESENT, POSSIBLY_RESENT, or PENDING for a record that the leader lacks
   */
  RecordStatus judge(SalvagedRecord record) {
    if (!matched) {
      return RecordStatus.PENDING;
    }
    Fingerprint content = Fingerprint.of(record);
    boolean receivedLater = lastReceived.get(content.high(), content.low()) > rank(record);
    boolean sameTime = amongTheLast(content.stampedAs(record));
    boolean sameContent = amongTheLast(content);
    boolean equalContent = receivedLater ? sameContent : sameTime;
    if (record.producerId() >= 0) {
      boolean inNewEpoch = amongTheLast(content.createdAs(record)) && record.kind() == Kind.PLAIN;
      if (inNewEpoch || tally(content.sentAs(record)) != 0) {
        return Fingerprint.provesRetry(record) ? RecordStatus.RESENT : RecordStatus.POSSIBLY_RESENT;
      }
      if (nextSequences.get(record.producerId(), record.producerEpoch()) > record.sequence()) {
        // The same session went on, and a retry would have kept its sequence.
        return RecordStatus.PENDING;
      }
    }
    return equalContent ? RecordStatus.POSSIBLY_RESENT : RecordStatus.PENDING;
  }

  /** Counts a salvaged record off; true if the leader has as many as were left. */
  private boolean amongTheLast(Fingerprint print) {
    long before = judged.get(print.high(), print.low());
    long tally = tally(print) - before * SALVAGED;
    if (tally >= 2 * SALVAGED) {
      judged.put(print.high(), print.low(), before + 1);
    }
    return tally >= SALVAGED && tally / SALVAGED <= tally % SALVAGED;
  }

  /** Returns a record's leader epoch as a positive number, since 0 is absent from a map. */
  private static long rank(SalvagedRecord record) {
    return record.position().leaderEpoch() + 2L;
  }

  private long tally(Fingerprint print) {
    return tallies.get(print.high(), print.low());
  }

  private void count(Fingerprint print, long more) {
    tallies.put(print.high(), print.low(), tally(print) + more);
  }

  /** Ends a pass over the salvaged records, and frees the heap until the next. */
  void park() {
    judged.close();
    judged = new SpillMap();
    tallies.park();
    firstSalvaged.park();
    lastReceived.park();
    nextSequences.park();
    nextEpochs.park();
  }

  @Override
  public void close() {
    tallies.close();
    firstSalvaged.close();
    lastReceived.close();
    judged.close();
    nextSequences.close();
    nextEpochs.close();
  }
}
