package dev.kafkarecovery.cluster;

import dev.kafkarecovery.common.Ticker;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A Kafka cluster. All methods block, can be called from any thread, and end early when the calling
 * thread is interrupted. Those that read throw {@link ClusterException} when no broker answers.
 */
public interface Cluster extends AutoCloseable {
  /**
   * Looks at partitions and at the logs of their replicas, all brokers at once. Brokers that are
   * live and do not answer are asked again until the time is up; one that is silent costs no other.
   *
   * @param timeLimit for the logs; the metadata has as much again
   */
  ClusterSnapshot snapshot(Targets targets, Duration timeLimit) throws InterruptedException;

  /**
   * Says that the operator has set this time limit. A {@link #snapshot} that is given it stops
   * reading the live brokers' logs when it is up. Any other limit bounds only a broker's silence.
   */
  default void enforce(Duration timeLimit) {}

  /** The cluster's ID, by the first broker that answers. It does not wait for a controller. */
  String clusterId(Duration timeLimit) throws InterruptedException;

  /** The leader epoch of every partition without a leader, by the metadata alone. */
  Map<TopicPartition, Integer> offline(Duration timeLimit) throws InterruptedException;

  /** The last known ELR of the offline partitions. It may be cached while these are unchanged. */
  Map<TopicPartition, List<Integer>> lastKnownLeaders(
      List<PartitionHealth> offline, Duration timeLimit) throws InterruptedException;

  /** The partitions of which a broker has a replica, by the metadata alone. */
  Set<TopicPartition> assignedTo(int broker, Duration timeLimit) throws InterruptedException;

  /** Whether this user lacks ALTER on the cluster, which elections and reassignments need. */
  boolean deniesChanges(Duration timeLimit) throws InterruptedException;

  /** Who leads these partitions. One that does not exist is missing. */
  Map<TopicPartition, Leadership> leaders(Set<TopicPartition> partitions, Duration timeLimit)
      throws InterruptedException;

  /**
   * Those of these partitions whose leader answers as such, as it would to a consumer.
   *
   * @param leaders the broker that is expected to lead each
   */
  Set<TopicPartition> served(Map<TopicPartition, Integer> leaders, Duration timeLimit)
      throws InterruptedException;

  /** The reassignments in flight of these partitions. */
  Observed<Map<TopicPartition, Reassignment>> reassignments(
      Set<TopicPartition> partitions, Duration timeLimit) throws InterruptedException;

  /**
   * Gives partitions these replicas, or the same ones in another order
   * (AlterPartitionReassignments). A reassignment in flight goes on if all its replicas are named.
   *
   * @return an answer for each partition
   */
  Map<TopicPartition, Answer> assign(Map<TopicPartition, List<Integer>> replicas)
      throws InterruptedException;

  /** Cancels the reassignments in flight of these partitions; gives an answer for each. */
  Map<TopicPartition, Answer> cancel(Set<TopicPartition> partitions) throws InterruptedException;

  /** Sends one unclean election of exactly these partitions; gives an answer for each. */
  Map<TopicPartition, Answer> electUnclean(Set<TopicPartition> partitions)
      throws InterruptedException;

  /** Consumer groups and transactions of these partitions, as far as the time allows. */
  AffectedClients dependents(Collection<PartitionState> partitions, Duration timeLimit)
      throws InterruptedException;

  /**
   * Reads a part of a replica's log, whether its broker leads or not.
   *
   * @param topicId Kafka's topic id in its usual text form
   * @param maxBytes how much at most; the first batch comes whole even if it is larger
   */
  Observed<LogChunk> readLog(
      TopicPartition partition,
      String topicId,
      int broker,
      long offset,
      int maxBytes,
      Duration timeLimit)
      throws InterruptedException;

  /** By topic, for the topics of earlier snapshots whose settings could be read. Does not block. */
  Map<String, TopicPolicy> topicPolicies();

  /** A new client for the records in partitions, which the caller closes. Does not block. */
  TopicClient topicClient();

  /**
   * A new client like {@link #topicClient()} that waits no longer for a silent broker than this.
   */
  TopicClient topicClient(Duration timeLimit);

  /** The reads and changes that follow the elections. Does not block. */
  ClusterRepairs repairs();

  /**
   * Returns these partitions without the gaps that a stopped replica has only copied from a cleaned
   * leader. A {@link #snapshot} has none of those. Blocks.
   */
  default List<PartitionState> withoutCopiedGaps(List<PartitionState> partitions)
      throws InterruptedException {
    return partitions;
  }

  /** The leaders and replicas of one topic; none if it is unknown. */
  default ClusterHealth topic(String name, Duration timeLimit) throws InterruptedException {
    return repairs().assignments(Set.of(name), timeLimit);
  }

  /** The clock that times the waits for this cluster. */
  default Ticker ticker() {
    return Ticker.SYSTEM;
  }

  /** The addresses of brokers that have owed an answer for longer than this. Does not block. */
  Set<String> notResponding(Duration time);

  @Override
  void close();
}
