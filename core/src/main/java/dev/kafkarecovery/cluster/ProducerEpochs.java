package dev.kafkarecovery.cluster;

/**
 * A transactional ID whose coordinator and partitions disagree.
 *
 * @param newest the highest epoch of its producer in any partition
 */
public record ProducerEpochs(long producerId, OpenTransaction.Coordinated coordinator, int newest) {
  public String name() {
    return coordinator.transactionalId();
  }

  /** Whether a partition would refuse the epoch that the producer gets at its next start. */
  public boolean rolledBack() {
    return newest > coordinator.producerEpoch() + (coordinator.ongoing() ? 1 : 0);
  }
}
