package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * All partitions of a cluster, or of some topics.
 *
 * @param cluster its ID, brokers and gaps, without partitions
 * @param partitions in the order of their names
 * @param reassignmentsKnown false if reassignments in flight could not be listed
 * @param silent live brokers that did not answer
 * @param unknown what else could not be read, and why
 * @param tieredTopics those that their leaders show to use remote storage. A topic whose
 *     configuration cannot be read is missing, and has no minimum ISR either
 * @param uploadingTopics those of them whose remote storage is not read-only
 */
public record ClusterHealth(
    ClusterSnapshot cluster,
    Map<TopicPartition, PartitionHealth> partitions,
    boolean reassignmentsKnown,
    Set<Integer> silent,
    List<String> unknown,
    Set<String> tieredTopics,
    Set<String> uploadingTopics) {
  /** How the names of {@link #probes} begin. */
  public static final String PROBE = "kafka-recovery-console.check-";

  public static final String OFFSETS = "__consumer_offsets";
  public static final String TRANSACTIONS = "__transaction_state";
  public static final String SHARE_STATE = "__share_group_state";

  public Optional<PartitionHealth> partition(TopicPartition id) {
    return Optional.ofNullable(partitions.get(id));
  }

  public List<PartitionHealth> where(Predicate<PartitionHealth> wanted) {
    return partitions.values().stream().filter(wanted).toList();
  }

  /** The brokers that have offline replicas of partitions with a leader. */
  public Set<Integer> downBrokers() {
    Set<Integer> down = new TreeSet<>();
    where(partition -> !partition.offline()).forEach(partition -> down.addAll(partition.down()));
    return down;
  }

  public Set<Integer> liveBrokers() {
    return cluster.brokers().stream()
        .filter(Broker::live)
        .map(Broker::id)
        .collect(Collectors.toSet());
  }

  public List<PartitionHealth> topic(String name) {
    List<PartitionHealth> found = new ArrayList<>();
    PartitionHealth next;
    while ((next = partitions.get(new TopicPartition(name, found.size()))) != null) {
      found.add(next);
    }
    return found;
  }

  /** The partition of an internal topic that holds a group or a transactional ID. */
  public Optional<PartitionHealth> coordinator(String topic, String key) {
    List<PartitionHealth> all = topic(topic);
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(all.get(coordinatorIndex(key, all.size())));
  }

  /** The partition of __share_group_state that holds what a share group has read of a partition. */
  public Optional<PartitionHealth> shareState(String group, TopicPartition id) {
    return partition(id)
        .flatMap(partition ->
            coordinator(SHARE_STATE, group + ":" + partition.topicId() + ":" + id.partition()));
  }

  public static int coordinatorIndex(String key, int partitions) {
    int hash = key.hashCode();
    return hash == Integer.MIN_VALUE ? 0 : Math.abs(hash) % partitions;
  }

  /**
   * An unused group or transactional ID for each of these partitions of an internal topic. Asking
   * about it shows whether the coordinator has loaded that partition; an empty listing does not.
   */
  public Map<String, TopicPartition> probes(List<TopicPartition> ids) {
    String topic = ids.get(0).topic();
    int count = topic(topic).size();
    Set<TopicPartition> left = new HashSet<>(ids);
    Map<String, TopicPartition> probes = new HashMap<>();
    for (int n = 0; !left.isEmpty(); n++) {
      String name = PROBE + n;
      TopicPartition id = new TopicPartition(topic, coordinatorIndex(name, count));
      if (left.remove(id)) {
        probes.put(name, id);
      }
    }
    return probes;
  }

  /**
   * False while it is offline, or no controller keeps its leader current. A broker truncates only
   * when it follows a leader.
   */
  public boolean hasWorkingLeader(TopicPartition id) {
    return !cluster().has(MissingEvidence.Kind.CONTROLLER)
        && partition(id).filter(PartitionHealth::offline).isEmpty();
  }

  /** Whether a broker is live, and has this partition in no failed log directory. */
  public boolean hasLoaded(int broker, TopicPartition id) {
    return cluster().broker(broker).filter(Broker::live).isPresent()
        && partition(id).filter(known -> known.down().contains(broker)).isEmpty();
  }

  /** The replicas that each live broker has in failed log directories. */
  public Map<Integer, Set<TopicPartition>> inFailedDirectories() {
    Set<Integer> live = liveBrokers();
    Map<Integer, Set<TopicPartition>> found = new TreeMap<>();
    for (PartitionHealth partition : partitions().values()) {
      for (int broker : partition.down()) {
        if (live.contains(broker)) {
          found.computeIfAbsent(broker, any -> new HashSet<>()).add(partition.id());
        }
      }
    }
    return found;
  }
}
