package dev.kafkarecovery.cluster;

import java.util.Optional;

/**
 * A transaction in one partition that may have been committed without a marker.
 *
 * @param leaderEpoch the partition's when the doubt arose; no abort since then settles it
 * @param transactionalId empty if no coordinator has listed it
 * @param commitSeen whether its coordinator has shown its producer's last transaction as committed
 * @param missed whether it has ended so that consumers may have missed records, after which no
 *     commit ends the doubt
 */
public record TransactionDoubt(
    OpenTransaction.Key transaction,
    int leaderEpoch,
    Extent extent,
    Optional<String> transactionalId,
    boolean commitSeen,
    boolean missed) {
  /**
   * The leader's log when a check first saw the transaction with its newest record.
   *
   * @param logEnd {@link Long#MAX_VALUE} if it is unknown
   * @param producerEpoch that of the newest record
   * @param sequence that of the newest record
   */
  public record Extent(int leaderEpoch, long logEnd, int producerEpoch, int sequence) {
    private static final Extent NONE = new Extent(ReplicaLog.NO_EPOCH, 0, -1, -1);

    /** Any other last record may be new: sequences wrap, and an election can set epochs back. */
    public boolean endsWithLastRecordOf(OpenTransaction open) {
      return producerEpoch == open.producerEpoch() && sequence == open.lastSequence();
    }
  }

  /** Returns a doubt that covers no record yet. */
  public static TransactionDoubt of(OpenTransaction.Key transaction, int leaderEpoch) {
    return new TransactionDoubt(
        transaction,
        leaderEpoch,
        Extent.NONE,
        Optional.empty(),
        /* commitSeen= */ false,
        /* missed= */ false);
  }

  public TransactionDoubt withExtent(Extent now) {
    return new TransactionDoubt(transaction, leaderEpoch, now, transactionalId, commitSeen, missed);
  }

  /** Adds what a coordinator tells about it while it is open. */
  public TransactionDoubt seenOpen(OpenTransaction open) {
    return new TransactionDoubt(
        transaction,
        leaderEpoch,
        extent,
        transactionalId.or(
            () -> open.coordinated().map(OpenTransaction.Coordinated::transactionalId)),
        commitSeen || open.lastCommitted(),
        missed);
  }

  public TransactionDoubt asMissed() {
    return new TransactionDoubt(
        transaction, leaderEpoch, extent, transactionalId, commitSeen, /* missed= */ true);
  }

  /** Returns those of the offsets at which it may have records, whose abort proves nothing. */
  public OffsetSet among(OffsetSet offsets) {
    return offsets
        .from(transaction.startOffset())
        .inEpochs(epoch -> epoch <= extent.leaderEpoch())
        .minus(OffsetSet.of(extent.leaderEpoch(), extent.logEnd(), Long.MAX_VALUE));
  }
}
