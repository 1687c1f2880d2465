package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/** A live broker's log directories, and where in them some of its replicas are. */
record BrokerStorage(
    List<LogDirectory> directories,
    Map<TopicPartition, Replica.Storage> replicas,
    Map<TopicPartition, Replica.Storage> future) {
  /** Needs DESCRIBE on the cluster. */
  static BrokerStorage read(
      BrokerConnection broker, List<PartitionState> partitions, Deadline deadline)
      throws BrokerException, InterruptedException {
    return readByName(broker, partitions.stream().map(PartitionState::id).toList(), deadline);
  }

  static BrokerStorage readByName(
      BrokerConnection broker, Collection<TopicPartition> partitions, Deadline deadline)
      throws BrokerException, InterruptedException {
    DescribeLogDirsRequestData request = new DescribeLogDirsRequestData();
    partitions.stream()
        .collect(
            Collectors.groupingBy(
                TopicPartition::topic,
                Collectors.mapping(TopicPartition::partition, Collectors.toList())))
        .forEach((topic, numbers) ->
            request
                .topics()
                .add(new DescribableLogDirTopic().setTopic(topic).setPartitions(numbers)));
    return read(broker, request, deadline);
  }

  /** With every replica that the broker has, also of topics that this user cannot see. */
  static BrokerStorage readAll(BrokerConnection broker, Deadline deadline)
      throws BrokerException, InterruptedException {
    return read(broker, new DescribeLogDirsRequestData().setTopics(null), deadline);
  }

  DiskUsage usage() {
    DiskUsage usage = new DiskUsage(directories, new HashMap<>(), new HashMap<>(), future);
    replicas.forEach((id, storage) -> {
      usage.sizes().put(id, storage.sizeBytes());
      usage.places().put(id, storage.logDir());
    });
    return usage;
  }

  private static BrokerStorage read(
      BrokerConnection broker, DescribeLogDirsRequestData request, Deadline deadline)
      throws BrokerException, InterruptedException {
    var results =
        broker
            .send(RawRequests.of(request), DescribeLogDirsResponse.class, deadline)
            .data()
            .results();
    if (results.isEmpty()) {
      throw new BrokerException(
          Reason.NOT_AUTHORIZED, "missing DESCRIBE permission on the cluster");
    }
    BrokerStorage storage = new BrokerStorage(new ArrayList<>(), new HashMap<>(), new HashMap<>());
    for (var dir : results) {
      storage.directories.add(
          new LogDirectory(
              dir.logDir(),
              dir.errorCode() == Errors.KAFKA_STORAGE_ERROR.code(),
              dir.isCordoned(),
              bytes(dir.totalBytes()),
              bytes(dir.usableBytes())));
      for (var topic : dir.topics()) {
        for (var partition : topic.partitions()) {
          (partition.isFutureKey() ? storage.future : storage.replicas)
              .put(
                  new TopicPartition(topic.name(), partition.partitionIndex()),
                  new Replica.Storage(dir.logDir(), partition.partitionSize()));
        }
      }
    }
    return storage;
  }

  private static OptionalLong bytes(long reported) {
    return reported < 0 ? OptionalLong.empty() : OptionalLong.of(reported);
  }

  /** The replica with its directory and size, and restricted if every directory is cordoned. */
  Replica describe(TopicPartition id, Replica replica) {
    Replica stored = replica.withStorage(Optional.ofNullable(replicas.get(id)));
    boolean cordoned =
        directories.stream().anyMatch(LogDirectory::cordoned)
            && directories.stream().allMatch(dir -> dir.cordoned() || dir.offline());
    return cordoned ? stored.withRestriction(Optional.of(Replica.Restriction.CORDONED)) : stored;
  }

  Broker describe(Broker broker) {
    return new Broker(
        broker.id(),
        broker.host(),
        broker.port(),
        broker.rack(),
        broker.state(),
        Optional.of(List.copyOf(directories)),
        Optional.empty(),
        Optional.empty());
  }
}
