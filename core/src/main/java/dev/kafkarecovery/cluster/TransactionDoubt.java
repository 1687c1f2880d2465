package dev.kafkarecovery.cluster;

import java.util.Optional;

/**
 * A transaction in one partition that may have been committed without a marker.
 *
 * @param leaderEpoch the partition's when the doubt arose; no abort since then settles it
 * @param logEnd the leader's at that time; {@link Long#MAX_VALUE} if that is unknown
 * @param transactionalId empty if no coordinator has listed it
 * @param commitSeen whether its coordinator has shown its producer's last transaction as committed
 * @param hidden whether its first batch has been aborted or gone at any time since. Consumers may
 *     have passed it then, so no later commit ends the doubt
 */
public record TransactionDoubt(
    OpenTransaction.Key transaction,
    int leaderEpoch,
    long logEnd,
    Optional<String> transactionalId,
    boolean commitSeen,
    boolean hidden) {
  public static TransactionDoubt of(OpenTransaction.Key transaction, int leaderEpoch, long logEnd) {
    return new TransactionDoubt(
        transaction,
        leaderEpoch,
        logEnd,
        Optional.empty(),
        /* commitSeen= */ false,
        /* hidden= */ false);
  }

  /** Adds what a coordinator tells about it while it is open. */
  public TransactionDoubt seenOpen(OpenTransaction open) {
    return new TransactionDoubt(
        transaction,
        leaderEpoch,
        logEnd,
        transactionalId.or(
            () -> open.coordinated().map(OpenTransaction.Coordinated::transactionalId)),
        commitSeen || open.lastCommitted(),
        hidden);
  }

  public TransactionDoubt asHidden() {
    return new TransactionDoubt(
        transaction, leaderEpoch, logEnd, transactionalId, commitSeen, /* hidden= */ true);
  }

  /** Returns those of the offsets at which it may have records, whose abort proves nothing. */
  public OffsetSet among(OffsetSet offsets) {
    return offsets
        .from(transaction.startOffset())
        .inEpochs(epoch -> epoch <= leaderEpoch)
        .minus(OffsetSet.of(leaderEpoch, logEnd, Long.MAX_VALUE));
  }
}
