package dev.kafkarecovery.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** What is read and changed after the elections. The rules of {@link Cluster} apply. */
public interface ClusterRepairs {
  /** In place of a broker: the leader of each partition. */
  int LEADERS = -1;

  /** Every partition, as the metadata and its leader describe it. */
  ClusterHealth health(Duration timeLimit) throws InterruptedException;

  /** These topics by the metadata and the controller alone. */
  ClusterHealth assignments(Set<String> topics, Duration timeLimit) throws InterruptedException;

  /** The leaders and replicas of all topics, by the metadata alone. */
  ClusterHealth assignments(Duration timeLimit) throws InterruptedException;

  /** {@code min.insync.replicas} of those of these topics whose configuration can be read. */
  Map<String, Integer> minIsr(Set<String> topics, Duration timeLimit) throws InterruptedException;

  ConsumerGroups groups(ClusterHealth health, Duration timeLimit) throws InterruptedException;

  /** The leaders' logs with the ends of these epochs. One that could not be read is missing. */
  Map<TopicPartition, LeaderLog> logs(
      ClusterHealth health, Map<TopicPartition, Set<Integer>> epochs, Duration timeLimit)
      throws InterruptedException;

  OpenTransactions transactions(
      ClusterHealth health, Set<TopicPartition> partitions, Duration timeLimit)
      throws InterruptedException;

  /** Whether a coordinator's release writes no marker to an offline partition, or none answers. */
  boolean maySkipMarkers(ClusterHealth health, Duration timeLimit) throws InterruptedException;

  /** By broker. One that did not answer is missing. */
  Map<Integer, DiskUsage> disks(
      ClusterHealth health, Set<TopicPartition> partitions, Duration timeLimit)
      throws InterruptedException;

  /** The same with all replicas of each broker. */
  Map<Integer, DiskUsage> disks(ClusterHealth health, Duration timeLimit)
      throws InterruptedException;

  /** The log ends of these replicas, by broker. One that did not answer is missing. */
  Map<Integer, Map<TopicPartition, Observed<Long>>> logEnds(
      ClusterHealth health, Map<Integer, List<TopicPartition>> replicas, Duration timeLimit)
      throws InterruptedException;

  /**
   * Returns those of these records that each broker's replicas may still have, by their epochs and
   * log ends. It reads no record. A broker that did not answer is missing, and so is a partition
   * that this user may not read.
   */
  Map<Integer, Map<TopicPartition, OffsetSet>> notTruncated(
      ClusterHealth health,
      Map<Integer, Map<TopicPartition, OffsetSet>> records,
      Duration timeLimit)
      throws InterruptedException;

  /**
   * Verifies the batches that hold these offsets. One that could not be read is missing.
   *
   * @param replica the broker to ask, or {@link #LEADERS}
   * @param mostBytes no request is sent once the brokers together have returned so many
   */
  List<BatchCheck> batches(
      ClusterHealth health,
      int replica,
      Map<TopicPartition, Set<Long>> offsets,
      long mostBytes,
      Duration timeLimit)
      throws InterruptedException;

  /**
   * Verifies these parts of the leaders' logs, one after the other. Gives the offset of the first
   * corrupt batch in each, if there is one. A part that could not be read to its end is missing.
   *
   * @param mostBytes no request is sent once the brokers together have returned so many
   */
  Map<TopicPartition, OptionalLong> firstCorruptBatches(
      ClusterHealth health, Map<TopicPartition, LogRange> logs, long mostBytes, Duration timeLimit)
      throws InterruptedException;

  /** Sends no request unless {@link ClusterHealth#tieredTopics} has one. */
  TieredReplicas tieredReplicas(ClusterHealth health, Duration timeLimit)
      throws InterruptedException;

  /** Compares what the bootstrap addresses say of their cluster. Sends nothing if there is one. */
  BootstrapClusters bootstrapClusters(ClusterHealth health, Duration timeLimit)
      throws InterruptedException;

  /** Those of these internal topics that do not exist, and that Kafka cannot create now. */
  Observed<List<MissingTopic>> uncreatable(
      ClusterHealth health, Set<String> topics, Duration timeLimit) throws InterruptedException;

  /** Each topic's or broker's own value; empty if it inherits one, or if the topic is gone. */
  Map<SettingKey, Observed<Optional<String>>> settings(Set<SettingKey> keys, Duration timeLimit)
      throws InterruptedException;

  /** Sets values, and deletes the keys whose value is empty; gives an answer for each. */
  Map<SettingKey, Answer> configure(Map<SettingKey, Optional<String>> values, Duration timeLimit)
      throws InterruptedException;

  Answer commit(
      String group, boolean share, Map<TopicPartition, GroupCommit> offsets, Duration timeLimit)
      throws InterruptedException;

  /** Writes an abort marker into one partition, once: a second one could hit a live transaction. */
  Answer abort(ClusterHealth health, OpenTransaction transaction, Duration timeLimit)
      throws InterruptedException;

  /** Has the coordinator abort a transaction in all its partitions, and fence its producer. */
  Answer fence(String transactionalId, Duration timeLimit) throws InterruptedException;

  /** Fences a producer again and again, until its coordinator has reached the partitions' epoch. */
  Answer raiseEpoch(ProducerEpochs producer, BooleanSupplier stop, Duration timeLimit)
      throws InterruptedException;
}
