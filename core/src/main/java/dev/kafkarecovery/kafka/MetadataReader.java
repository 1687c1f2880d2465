package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;
import org.apache.kafka.common.requests.MetadataResponse;

/** Reads from one broker what the cluster's metadata says of brokers, partitions and topics. */
final class MetadataReader {
  /**
   * The cluster by its metadata.
   *
   * @param controller the id of the broker to which requests for the controller go; -1 if unknown
   * @param partitions what was targeted, sorted, without the logs
   * @param topics the names of all topics that were asked about
   * @param source the address that answered
   * @param ledBy the partitions of these topics that a broker leads
   */
  record ClusterMetadata(
      String clusterId,
      int controller,
      Map<Integer, Broker> brokers,
      int totalPartitions,
      List<PartitionState> partitions,
      Set<String> topics,
      List<MissingEvidence> gaps,
      Node source,
      IntFunction<List<TopicPartition>> ledBy) {
    Map<Integer, Node> liveNodes() {
      Map<Integer, Node> nodes = new TreeMap<>();
      brokers.values().stream()
          .filter(Broker::live)
          .forEach(broker ->
              nodes.put(broker.id(), new Node(broker.id(), broker.host(), broker.port())));
      return nodes;
    }
  }

  private final BrokerConnection broker;
  private final Deadline deadline;

  MetadataReader(BrokerConnection broker, Deadline deadline) {
    this.broker = broker;
    this.deadline = deadline;
  }

  ClusterMetadata read(Targets targets) throws BrokerException, InterruptedException {
    MetadataResponseData metadata = consistent(targets.listed().map(MetadataReader::topics));
    Observed<List<DescribeClusterBroker>> described = described();
    Map<Integer, Broker> brokers = brokers(metadata, described.asOptional().orElse(List.of()));
    Broker.State absent = described.isKnown() ? Broker.State.NOT_REGISTERED : Broker.State.NOT_LIVE;
    List<Found> found = found(metadata, targets);
    Observed<Map<TopicPartition, DescribeTopicPartitionsResponsePartition>> eligible =
        ifSupported(() -> eligible(topics(found.stream().map(Found::id).toList())));
    // Before Kafka 4.0, only its replicas show that a broker is down.
    boolean onlyBrokers = targets.listed().filter(Set::isEmpty).isPresent();
    MetadataResponseData assigned =
        onlyBrokers && !described.isKnown() ? metadata(Optional.empty()) : metadata;
    for (MetadataResponseTopic topic : assigned.topics()) {
      for (MetadataResponsePartition partition : topic.partitions()) {
        for (int id : partition.replicaNodes()) {
          brokers.computeIfAbsent(id, missing -> new Broker(missing, "", 0, "", absent));
        }
      }
    }
    List<PartitionState> partitions = new ArrayList<>();
    for (Found target : found) {

      partitions.add(partition(target, brokers, eligible));
    }
    partitions.sort(Comparator.comparing(PartitionState::id));
    List<MissingEvidence> gaps = new ArrayList<>();
    for (MetadataResponseTopic topic : metadata.topics()) {
      if (topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
        gaps.add(new MissingEvidence(MissingEvidence.Kind.TOPIC, String.valueOf(topic.name()), ""));
      }
    }
    return new ClusterMetadata(
        String.valueOf(metadata.clusterId()),
        metadata.controllerId(),
        brokers,
        metadata.topics().stream().mapToInt(topic -> topic.partitions().size()).sum(),
        partitions,
        metadata.topics().stream()
            .map(topic -> String.valueOf(topic.name()))
            .collect(Collectors.toSet()),
        gaps,
        broker.node(),
        leader -> ledBy(metadata, leader));
  }

  /**
   * A response lists its brokers after its partitions. A broker that is unfenced in between looks
   * live with failed log directories, so that is confirmed with one topic for each such broker.
   */
  private MetadataResponseData consistent(Optional<Set<String>> topics)
      throws BrokerException, InterruptedException {
    MetadataResponseData metadata = metadata(topics);
    Map<Integer, String> failed = liveWithOfflineReplica(metadata);
    if (failed.isEmpty()) {
      return metadata;
    }
    MetadataResponseData sample = metadata(Optional.of(new TreeSet<>(failed.values())));
    boolean confirmed = liveWithOfflineReplica(sample).keySet().containsAll(failed.keySet());
    return confirmed ? metadata : metadata(topics);
  }

  /** Returns a topic for each live broker that has an offline replica. */
  private static Map<Integer, String> liveWithOfflineReplica(MetadataResponseData metadata) {
    Set<Integer> live = new HashSet<>();
    metadata.brokers().forEach(broker -> live.add(broker.nodeId()));
    Map<Integer, String> topics = new HashMap<>();
    for (MetadataResponseTopic topic : metadata.topics()) {
      for (MetadataResponsePartition partition : topic.partitions()) {
        for (Integer id : partition.offlineReplicas()) {
          if (live.contains(id)) {
            topics.putIfAbsent(id, String.valueOf(topic.name()));
          }
        }
      }
    }
    return topics;
  }

  private static List<TopicPartition> ledBy(MetadataResponseData metadata, int leader) {
    List<TopicPartition> led = new ArrayList<>();
    for (MetadataResponseTopic topic : metadata.topics()) {
      for (MetadataResponsePartition partition : topic.partitions()) {
        if (partition.leaderId() == leader) {
          led.add(new TopicPartition(String.valueOf(topic.name()), partition.partitionIndex()));
        }
      }
    }
    return led.stream().sorted().toList();
  }

  /** The leader epoch of every partition without a leader. */
  Map<TopicPartition, Integer> offlineEpochs() throws BrokerException, InterruptedException {
    return found(metadata(Optional.empty()), Targets.ALL_OFFLINE).stream()
        .filter(found -> found.metadata().errorCode() != Errors.LISTENER_NOT_FOUND.code())
        .collect(Collectors.toMap(Found::id, found -> found.metadata().leaderEpoch()));
  }

  /** Returns the last known ELR of each offline partition; none before KIP-966. */
  Map<TopicPartition, List<Integer>> lastKnownLeaders()
      throws BrokerException, InterruptedException {
    return read(Targets.ALL_OFFLINE).partitions().stream()
        .collect(Collectors.toMap(PartitionState::id, PartitionState::lastKnownElr));
  }

  /** The partitions of which a node has a replica. */
  Set<TopicPartition> assignedTo(int node) throws BrokerException, InterruptedException {
    Set<TopicPartition> assigned = new HashSet<>();
    for (var topic : metadata(Optional.empty()).topics()) {
      for (var partition : topic.partitions()) {
        if (partition.replicaNodes().contains(node)) {
          assigned.add(new TopicPartition(topic.name(), partition.partitionIndex()));
        }
      }
    }
    return assigned;
  }

  /** Who leads these partitions. */
  Map<TopicPartition, Leadership> leaders(Set<TopicPartition> partitions)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Leadership> leaders = new HashMap<>();
    MetadataResponseData metadata = metadata(Optional.of(topics(partitions)));
    for (Found found : found(metadata, Targets.of(partitions))) {
      MetadataResponsePartition partition = found.metadata();
      leaders.put(
          found.id(),
          new Leadership(
              leader(partition),
              partition.leaderEpoch(),
              partition.replicaNodes(),
              partition.replicaNodes().stream()
                  .filter(id ->
                      metadata.brokers().find(id) != null
                          && !partition.offlineReplicas().contains(id))
                  .toList()));
    }
    return leaders;
  }

  private record Found(TopicPartition id, String topicId, MetadataResponsePartition metadata) {}

  private static Set<String> topics(Collection<TopicPartition> partitions) {
    return partitions.stream()
        .map(TopicPartition::topic)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<Found> found(MetadataResponseData metadata, Targets targets) {
    List<Found> found = new ArrayList<>();
    for (MetadataResponseTopic topic : metadata.topics()) {
      String name = topic.name();
      if (topic.errorCode() != Errors.NONE.code() || name == null) {
        continue;
      }
      for (MetadataResponsePartition partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(name, partition.partitionIndex());
        if (targets.listed().map(ids -> ids.contains(id)).orElse(partition.leaderId() < 0)) {
          found.add(new Found(id, topic.topicId().toString(), partition));
        }
      }
    }
    return found;
  }

  static OptionalInt leader(MetadataResponsePartition partition) {
    return partition.leaderId() < 0 ? OptionalInt.empty() : OptionalInt.of(partition.leaderId());
  }

  /** All topics, or these; never creates one. */
  MetadataResponseData metadata(Optional<? extends Collection<String>> topics)
      throws BrokerException, InterruptedException {
    MetadataRequestData request = new MetadataRequestData().setAllowAutoTopicCreation(false);
    // On the wire a null list is "all topics".
    request.setTopics(
        topics
            .map(all -> all.stream().map(name -> new MetadataRequestTopic().setName(name)).toList())
            .orElse(null));
    return broker.send(RawRequests.of(request), MetadataResponse.class, deadline).data();
  }

  /** All registered brokers, also fenced ones; unknown on clusters before KIP-1073. */
  private Observed<List<DescribeClusterBroker>> described()
      throws BrokerException, InterruptedException {
    DescribeClusterRequestData request =
        new DescribeClusterRequestData().setIncludeFencedBrokers(true);
    return ifSupported(() ->
        List.copyOf(
            broker
                .send(RawRequests.of(request), DescribeClusterResponse.class, deadline)
                .data()
                .brokers()));
  }

  private interface Request<T> {
    T send() throws BrokerException, InterruptedException;
  }

  private static <T> Observed<T> ifSupported(Request<T> request)
      throws BrokerException, InterruptedException {
    try {
      return Observed.known(request.send());
    } catch (BrokerException e) {
      if (e.reason() == Reason.UNSUPPORTED) {
        return e.unknown();
      }
      throw e;
    }
  }

  private static Map<Integer, Broker> brokers(
      MetadataResponseData metadata, List<DescribeClusterBroker> described) {
    Map<Integer, Broker> brokers = new TreeMap<>();
    for (var broker : metadata.brokers()) {
      String rack = Optional.ofNullable(broker.rack()).orElse("");
      brokers.put(
          broker.nodeId(),
          new Broker(broker.nodeId(), broker.host(), broker.port(), rack, Broker.State.LIVE));
    }
    for (DescribeClusterBroker broker : described) {
      // One that was unfenced between the two answers was fenced at the first.
      if (broker.isFenced() || !brokers.containsKey(broker.brokerId())) {
        String rack = Optional.ofNullable(broker.rack()).orElse("");
        brokers.put(
            broker.brokerId(),
            new Broker(broker.brokerId(), broker.host(), broker.port(), rack, Broker.State.FENCED));
      }
    }
    return brokers;
  }

  /**
   * The partitions of these topics with their ELR (KIP-966), which older clusters do not support.
   */
  private Map<TopicPartition, DescribeTopicPartitionsResponsePartition> eligible(Set<String> topics)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, DescribeTopicPartitionsResponsePartition> all = new HashMap<>();
    List<TopicRequest> open = new ArrayList<>();
    topics.forEach(name -> open.add(new TopicRequest().setName(name)));
    DescribeTopicPartitionsRequestData request =
        new DescribeTopicPartitionsRequestData().setTopics(open);
    Set<DescribeTopicPartitionsResponseData.Cursor> cursors = new HashSet<>();
    while (!open.isEmpty()) {
      DescribeTopicPartitionsResponseData data =
          broker
              .send(RawRequests.of(request), DescribeTopicPartitionsResponse.class, deadline)
              .data();
      for (var topic : data.topics()) {
        String name = String.valueOf(topic.name());
        for (var partition : topic.partitions()) {
          all.put(new TopicPartition(name, partition.partitionIndex()), partition);
        }
      }
      DescribeTopicPartitionsResponseData.Cursor next = data.nextCursor();
      if (next == null) {
        break;
      }
      if (!cursors.add(next)) {
        throw new BrokerException(Observed.Reason.FAILED, "its list of partitions repeats a page");
      }
      request.setCursor(
          new DescribeTopicPartitionsRequestData.Cursor()
              .setTopicName(next.topicName())
              .setPartitionIndex(next.partitionIndex()));
      open.removeIf(topic -> topic.name().compareTo(next.topicName()) < 0);
    }
    return all;
  }

  private static PartitionState partition(
      Found found,
      Map<Integer, Broker> brokers,
      Observed<Map<TopicPartition, DescribeTopicPartitionsResponsePartition>> eligible) {
    MetadataResponsePartition metadata = found.metadata();
    Optional<DescribeTopicPartitionsResponsePartition> described =
        eligible.asOptional().map(all -> all.get(found.id()));
    Observed<List<Integer>> elr =
        described
            .map(DescribeTopicPartitionsResponsePartition::eligibleLeaderReplicas)
            .map(Observed::known)
            .orElseGet(() -> Observed.unknown(Reason.UNSUPPORTED, "the ELR is not reported"));
    return new PartitionState(
        found.id(),
        found.topicId(),
        leader(metadata),
        metadata.leaderId() < 0 && metadata.errorCode() == Errors.LISTENER_NOT_FOUND.code(),
        metadata.leaderEpoch(),
        metadata.replicaNodes().stream()
            .map(id -> replica(id, brokers, metadata.offlineReplicas().contains(id)))
            .toList(),
        metadata.isrNodes(),
        elr,
        described.map(DescribeTopicPartitionsResponsePartition::lastKnownElr).orElseGet(List::of),
        Observed.unknown(Reason.NOT_REQUESTED, ""));
  }

  private static Replica replica(int id, Map<Integer, Broker> brokers, boolean offline) {
    Broker.State broker =
        Optional.ofNullable(brokers.get(id)).map(Broker::state).orElse(Broker.State.NOT_LIVE);
    Replica.State state =
        switch (broker) {
          case LIVE -> offline ? Replica.State.LOG_DIR_OFFLINE : Replica.State.ONLINE;
          case FENCED -> Replica.State.FENCED;
          case NOT_REGISTERED -> Replica.State.NOT_REGISTERED;
          case NOT_LIVE -> Replica.State.NOT_LIVE;
        };
    Observed<ReplicaLog> log =
        switch (state) {
          case ONLINE -> Observed.unknown(Reason.NOT_REQUESTED, "");
          case LOG_DIR_OFFLINE -> Observed.unknown(Reason.LOG_DIR_OFFLINE, "");
          case FENCED, NOT_REGISTERED, NOT_LIVE, ON_DISK, ON_DISK_DAMAGED ->
              Observed.unknown(Reason.NOT_LIVE, "");
        };
    return new Replica(id, state, log);
  }
}
