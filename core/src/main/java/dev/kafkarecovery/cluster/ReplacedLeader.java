package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.Optional;

/**
 * The last leader of a partition before an unclean election. Its real disk has its epoch.
 *
 * @param offlineEpoch the partition's leader epoch just before the election
 */
public record ReplacedLeader(
    TopicPartition id,
    String topicId,
    ElectionTraces.Leadership led,
    int offlineEpoch,
    Instant offlineSince,
    Instant electedAt) {

  /** Empty if the record does not name that leader, or it has followed the new one since. */
  public static Optional<ReplacedLeader> of(ElectionTraces.Elected election) {
    ElectionTraces.Leadership led = election.lastLeader().orElse(null);
    if (led == null || election.at().isEmpty() || election.rejoined().contains(led.broker())) {
      return Optional.empty();
    }
    Instant at = election.at().get().instant();
    return Optional.of(
        new ReplacedLeader(
            election.id(),
            election.topicId(),
            led,
            election.epoch(),
            election.offlineSince().orElse(at),
            at));
  }
}
