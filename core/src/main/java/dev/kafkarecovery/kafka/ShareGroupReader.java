package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;

/**
 * Reads the start offsets of share groups. It asks their coordinators itself, because {@code Admin}
 * leaves out the partitions that have an error.
 */
record ShareGroupReader(Leaders leaders, Duration timeLimit) {
  void read(List<GroupListing> groups, ConsumerGroups found) throws InterruptedException {
    Map<TopicPartition, List<String>> stored =
        groups.stream()
            .map(GroupListing::groupId)
            .collect(
                Collectors.groupingBy(name ->
                    leaders.health().coordinator(ClusterHealth.OFFSETS, name).orElseThrow().id()));
    Deadline deadline = Deadline.after(timeLimit);
    Map<String, DescribeShareGroupOffsetsResponseGroup> answers = new HashMap<>();
    Leaders.Question<List<DescribeShareGroupOffsetsResponseGroup>> question =
        (broker, led) -> {
          var names = led.stream().flatMap(id -> stored.getOrDefault(id, List.of()).stream());
          return describe(broker, names.toList(), deadline);
        };
    for (var reply : leaders.ask(stored.keySet(), question, deadline)) {
      for (var group : reply.value().asOptional().orElse(List.of())) {
        answers.put(group.groupId(), group);
      }
    }
    for (GroupListing group : groups) {
      var answer = answers.get(group.groupId());
      if (answer == null || answer.errorCode() != Errors.NONE.code()) {
        found.unchecked().put(group.groupId(), ConsumerGroups.SHARE);
      } else {
        add(group, answer, found);
      }
    }
  }

  private static List<DescribeShareGroupOffsetsResponseGroup> describe(
      BrokerConnection broker, List<String> names, Deadline deadline)
      throws BrokerException, InterruptedException {
    var request =
        new DescribeShareGroupOffsetsRequestData()
            .setGroups(
                names.stream()
                    .map(name ->
                        new DescribeShareGroupOffsetsRequestGroup()
                            .setGroupId(name)
                            .setTopics(null))
                    .toList());
    return broker
        .send(
            new DescribeShareGroupOffsetsRequest.Builder(request),
            DescribeShareGroupOffsetsResponse.class,
            deadline)
        .data()
        .groups();
  }

  /** A share group's leader epoch is that of its state, not of a record, so it is left out. */
  private void add(
      GroupListing group, DescribeShareGroupOffsetsResponseGroup answer, ConsumerGroups found) {
    Map<TopicPartition, GroupCommit> starts = new TreeMap<>();
    Set<TopicPartition> unset = new TreeSet<>();
    for (var topic : answer.topics()) {
      for (var partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.topicName(), partition.partitionIndex());
        boolean failed = partition.errorCode() != Errors.NONE.code();
        if (failed || partition.startOffset() < 0) {
          unset.add(id);
        } else {
          starts.put(id, new GroupCommit(partition.startOffset(), OptionalInt.empty(), ""));
        }
        if (failed && leaders.health().partition(id).filter(PartitionHealth::served).isPresent()) {
          found.unchecked().put(group.groupId(), ConsumerGroups.SHARE);
        }
      }
    }
    found
        .groups()
        .add(
            new ConsumerGroups.Group(
                group.groupId(), GroupReader.active(group), /* share= */ true, starts, unset));
  }
}
