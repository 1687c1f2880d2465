package dev.kafkarecovery.check;

import dev.kafkarecovery.check.replicas.StalledFollower;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.Rewind;
import java.util.List;
import java.util.Map;

/**
 * What outages leave behind, whether or not an election took place.
 *
 * @param resets commits that are changed only on request
 * @param soundCopies for a partition with a corrupt batch, the in-sync brokers whose copy of it is
 *     sound
 * @param running open transactions that nothing shows to be stuck
 * @param epochs transactional IDs that are stuck or were set back
 * @param failedDirs the offline log directories of live brokers
 * @param unsaved what stopped brokers would remove from their logs
 * @param starts the advice on starting each stopped broker
 * @param limits what this user cannot check, or what was too much to check
 */
public record Symptoms(
    List<Rewind> resets,
    Map<TopicPartition, List<Integer>> soundCopies,
    List<BlockingTransaction> running,
    List<ProducerEpochs> epochs,
    List<MissingTopic> missing,
    List<StalledFollower> still,
    Map<Integer, List<String>> failedDirs,
    UnsavedRecords unsaved,
    Map<Integer, StartAdvice> starts,
    List<String> limits) {
  public List<Rewind> resets(Rewind.Cause cause) {
    return resets.stream().filter(one -> one.cause() == cause).toList();
  }

  public List<BlockingTransaction> longRunning() {
    return running.stream().filter(one -> one.age() != BlockingTransaction.Age.NEW).toList();
  }

  /** The IDs that fencing repairs. */
  public List<ProducerEpochs> setBack() {
    return epochs.stream().filter(one -> one.setBack() && !one.coordinator().stuck()).toList();
  }

  /**
   * Whether the partitions take the markers of this stuck ID, once its coordinator sends them
   * again.
   */
  public boolean retryFrees(String id) {
    return epochs.stream().anyMatch(one -> one.name().equals(id) && !one.setBack());
  }

  /** Followers, or the replicas that reassignments add. */
  public List<StalledFollower> still(boolean adding) {
    return still.stream().filter(one -> one.adding() == adding).toList();
  }

  /** Those without which groups cannot work, or the one that only transactions need. */
  public List<MissingTopic> missing(boolean forGroups) {
    return missing.stream()
        .filter(one -> one.name().equals(ClusterHealth.TRANSACTIONS) != forGroups)
        .toList();
  }
}
