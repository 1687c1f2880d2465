package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.Chunks;
import dev.kafkarecovery.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/** Reads consumer groups and their committed offsets. */
record GroupReader(Leaders leaders, AdminCalls calls, Duration timeLimit) {
  private static final int GROUPS_PER_CALL = 200;

  ConsumerGroups read() throws InterruptedException {
    List<TopicPartition> coordinators =
        leaders.health().topic(ClusterHealth.OFFSETS).stream().map(PartitionHealth::id).toList();
    ConsumerGroups found =
        new ConsumerGroups(
            new ArrayList<>(), new TreeMap<>(), unavailable(coordinators), new ArrayList<>());
    if (found.unavailable().size() == coordinators.size()) {
      return found;
    }
    Deadline deadline = Deadline.after(timeLimit);
    var listing =
        calls.admin().listGroups(new ListGroupsOptions().timeoutMs(AdminCalls.millis(deadline)));
    Observed<Collection<GroupListing>> listed = AdminCalls.await(listing.valid(), deadline);
    Stream.concat(
            listed.why().map(Observed.Unknown::detail).stream(),
            AdminCalls.await(listing.errors(), deadline).asOptional().orElse(List.of()).stream()
                .map(AdminCalls::describe))
        .findFirst()
        .ifPresent(
            why ->
                found
                    .unknown()
                    .add("Some consumer groups could not be listed (%s).".formatted(why)));
    List<GroupListing> readable = new ArrayList<>();
    for (GroupListing group : listed.asOptional().orElse(List.of())) {
      if (group.groupId().startsWith(ClusterHealth.PROBE)) {
        // It has no consumers, and commits only to get a coordinator going.
        continue;
      }
      GroupType type = group.type().orElse(GroupType.CLASSIC);
      if (type == GroupType.UNKNOWN) {
        found.unchecked().put(group.groupId(), type.toString().toLowerCase(Locale.ROOT));
      } else if (!found
          .unavailable()
          .contains(
              coordinators.get(
                  ClusterHealth.coordinatorIndex(group.groupId(), coordinators.size())))) {
        readable.add(group);
      }
    }
    readable.sort(Comparator.comparing(GroupListing::groupId));
    Map<Boolean, List<GroupListing>> byShare =
        readable.stream()
            .collect(
                Collectors.partitioningBy(
                    group -> group.type().equals(Optional.of(GroupType.SHARE))));
    for (List<GroupListing> chunk :
        Chunks.of(byShare.getOrDefault(false, List.of()), GROUPS_PER_CALL)) {
      readCommits(chunk, found);
    }
    new ShareGroupReader(leaders, timeLimit).read(byShare.getOrDefault(true, List.of()), found);
    return found;
  }

  private void readCommits(List<GroupListing> groups, ConsumerGroups found)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
    groups.forEach(group -> specs.put(group.groupId(), new ListConsumerGroupOffsetsSpec()));
    var result =
        calls
            .admin()
            .listConsumerGroupOffsets(
                specs,
                new ListConsumerGroupOffsetsOptions().timeoutMs(AdminCalls.millis(deadline)));
    for (GroupListing group : groups) {
      var offsets =
          AdminCalls.await(result.partitionsToOffsetAndMetadata(group.groupId()), deadline);
      offsets
          .why()
          .ifPresent(
              why ->
                  found
                      .unknown()
                      .add(
                          "The offsets of group %s could not be read (%s)."
                              .formatted(group.groupId(), why.detail())));
      offsets
          .asOptional()
          .ifPresent(
              all -> {
                Map<TopicPartition, GroupCommit> commits = new TreeMap<>();
                all.forEach(
                    (id, commit) -> {
                      if (commit != null) {
                        commits.put(
                            new TopicPartition(id.topic(), id.partition()),
                            new GroupCommit(
                                commit.offset(),
                                commit
                                    .leaderEpoch()
                                    .map(OptionalInt::of)
                                    .orElse(OptionalInt.empty()),
                                commit.metadata()));
                      }
                    });
                found
                    .groups()
                    .add(
                        new ConsumerGroups.Group(
                            group.groupId(), active(group), /* share= */ false, commits));
              });
    }
  }

  static boolean active(GroupListing group) {
    return group
        .groupState()
        .filter(state -> state == GroupState.EMPTY || state == GroupState.DEAD)
        .isEmpty();
  }

  private Set<TopicPartition> unavailable(List<TopicPartition> coordinators)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Set<TopicPartition> unavailable = new TreeSet<>();
    leaders
        .ask(coordinators, (broker, led) -> notLoaded(broker, led, deadline), deadline)
        .forEach(reply -> unavailable.addAll(reply.value().asOptional().orElse(reply.led())));
    return unavailable;
  }

  private List<TopicPartition> notLoaded(
      BrokerConnection broker, List<TopicPartition> led, Deadline deadline)
      throws BrokerException, InterruptedException {
    Map<String, TopicPartition> probes = leaders.health().probes(led);
    var request =
        new DescribeGroupsRequest.Builder(
            new DescribeGroupsRequestData().setGroups(List.copyOf(probes.keySet())));
    for (var group : broker.send(request, DescribeGroupsResponse.class, deadline).data().groups()) {
      Errors error = Errors.forCode(group.errorCode());
      // Without permission for the probe, the listing has to show a loading coordinator.
      if (error == Errors.NONE
          || error == Errors.GROUP_ID_NOT_FOUND
          || error == Errors.GROUP_AUTHORIZATION_FAILED) {
        probes.remove(group.groupId());
      }
    }
    Set<TopicPartition> unavailable = new TreeSet<>(probes.values());
    unavailable.addAll(
        behind(
            broker,
            led.stream()
                .filter(
                    id ->
                        !unavailable.contains(id)
                            && !leaders.health().partition(id).orElseThrow().mayHideRecords())
                .toList(),
            deadline));
    return List.copyOf(unavailable);
  }

  /**
   * The coordinators that have missed an advance of their high watermark, and so show old commits.
   * A request for stable offsets waits for it, and times out.
   */
  private List<TopicPartition> behind(
      BrokerConnection broker, List<TopicPartition> loaded, Deadline deadline)
      throws BrokerException, InterruptedException {
    if (loaded.isEmpty()) {
      return List.of();
    }
    Map<String, TopicPartition> probes = leaders.health().probes(loaded);
    var request =
        new OffsetFetchRequestData()
            .setRequireStable(true)
            .setGroups(
                probes.keySet().stream()
                    .map(
                        name ->
                            new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId(name))
                    .toList());
    try {
      return broker
          .send(Requests.of(request), OffsetFetchResponse.class, deadline)
          .data()
          .groups()
          .stream()
          .filter(group -> group.errorCode() == Errors.NOT_COORDINATOR.code())
          .flatMap(group -> Stream.ofNullable(probes.get(group.groupId())))
          .toList();
    } catch (BrokerException e) {
      if (e.reason() != Observed.Reason.UNSUPPORTED) {
        throw e;
      }
      // Coordinators before Kafka 3.0 read their whole log.
      return List.of();
    }
  }
}
