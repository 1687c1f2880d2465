package dev.kafkarecovery.cluster;

/**
 * A transaction in one partition that may have been committed without a marker.
 *
 * @param leaderEpoch the partition's when the doubt arose; no abort since then settles it
 * @param aborted whether the partition's leader has shown its records as aborted since
 */
public record TransactionDoubt(OpenTransaction.Key transaction, int leaderEpoch, boolean aborted) {
  public TransactionDoubt withAborted(boolean now) {
    return new TransactionDoubt(transaction, leaderEpoch, now);
  }

  /** Whether a record was part of it before the doubt arose. */
  public boolean covers(long producerId, int epoch, long offset) {
    return producerId == transaction.producerId()
        && epoch < leaderEpoch
        && offset >= transaction.startOffset();
  }
}
