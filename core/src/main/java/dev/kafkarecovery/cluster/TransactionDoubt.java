package dev.kafkarecovery.cluster;

/**
 * A transaction in one partition that may have been committed without a marker.
 *
 * @param leaderEpoch the partition's when the doubt arose; no abort since then settles it
 * @param hidden whether the partition's leader has since shown that consumers do not get its first
 *     batch, because that is aborted or gone
 */
public record TransactionDoubt(OpenTransaction.Key transaction, int leaderEpoch, boolean hidden) {
  public TransactionDoubt withHidden(boolean now) {
    return new TransactionDoubt(transaction, leaderEpoch, now);
  }

  /** Returns those of the offsets at which it may have records, whose abort proves nothing. */
  public OffsetSet among(OffsetSet offsets) {
    return offsets.from(transaction.startOffset()).inEpochs(epoch -> epoch < leaderEpoch);
  }
}
