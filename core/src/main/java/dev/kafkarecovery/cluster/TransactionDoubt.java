package dev.kafkarecovery.cluster;

import java.util.Optional;

/**
 * A transaction in one partition that may have been committed without a marker.
 *
 * @param leaderEpoch the partition's when the doubt arose; no abort since then settles it
 * @param transactionalId empty if no coordinator has listed it
 * @param commitSeen whether its coordinator has shown its producer's last transaction as committed
 * @param hidden whether the partition's leader has since shown that consumers do not get its first
 *     batch, because that is aborted or gone
 */
public record TransactionDoubt(
    OpenTransaction.Key transaction,
    int leaderEpoch,
    Optional<String> transactionalId,
    boolean commitSeen,
    boolean hidden) {
  public static TransactionDoubt of(OpenTransaction.Key transaction, int leaderEpoch) {
    return new TransactionDoubt(
        transaction, leaderEpoch, Optional.empty(), /* commitSeen= */ false, /* hidden= */ false);
  }

  /** Adds what a coordinator tells about it while it is open, also after a truncated abort. */
  public TransactionDoubt seenOpen(OpenTransaction open) {
    return new TransactionDoubt(
        transaction,
        leaderEpoch,
        transactionalId.or(
            () -> open.coordinated().map(OpenTransaction.Coordinated::transactionalId)),
        commitSeen || open.lastCommitted(),
        /* hidden= */ false);
  }

  public TransactionDoubt asHidden() {
    return new TransactionDoubt(
        transaction, leaderEpoch, transactionalId, commitSeen, /* hidden= */ true);
  }

  /** Returns those of the offsets at which it may have records, whose abort proves nothing. */
  public OffsetSet among(OffsetSet offsets) {
    return offsets.from(transaction.startOffset()).inEpochs(epoch -> epoch < leaderEpoch);
  }
}
