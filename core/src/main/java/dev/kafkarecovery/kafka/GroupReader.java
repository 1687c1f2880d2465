package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Reads consumer groups and their committed offsets. Each broker is asked for the offsets of the
 * groups that it lists, which saves the admin client's connections and its search for coordinators.
 */
record GroupReader(Leaders leaders, Duration timeLimit) {
  private static final int GROUPS_PER_CALL = 200;
  private static final long RETRY_PAUSE_MS = 250;

  /** The errors of a coordinator that is moving to another broker. */
  private static final Set<Errors> RETRIABLE =
      Set.of(
          Errors.NOT_COORDINATOR,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.COORDINATOR_LOAD_IN_PROGRESS);

  /** What the attempts have shown so far. */
  private static final class Progress {
    final Map<String, GroupListing> listed = new TreeMap<>();
    final Map<String, Observed<Map<TopicPartition, GroupCommit>>> commits = new HashMap<>();
    Optional<String> listingFailure = Optional.empty();
    boolean retry;

    boolean hasCommits(String group) {
      var read = commits.get(group);
      return read != null && read.isKnown();
    }
  }

  ConsumerGroups read() throws InterruptedException {
    List<TopicPartition> coordinators =
        leaders.health().topic(ClusterHealth.OFFSETS).stream().map(PartitionHealth::id).toList();
    ConsumerGroups found =
        new ConsumerGroups(
            new ArrayList<>(), new TreeMap<>(), unavailable(coordinators), new ArrayList<>());
    if (found.unavailable().size() == coordinators.size()) {
      return found;
    }
    Predicate<String> available =
        group ->
            !found
                .unavailable()
                .containsKey(
                    coordinators.get(ClusterHealth.coordinatorIndex(group, coordinators.size())));
    Deadline deadline = Deadline.after(timeLimit);
    Progress progress = new Progress();
    readCommits(list(available, progress), progress);
    while (progress.retry && deadline.remainingMs() > RETRY_PAUSE_MS) {
      Thread.sleep(RETRY_PAUSE_MS);
      readCommits(list(available, progress), progress);
    }

    progress.listingFailure.ifPresent(why ->
        found.unknown().add("Some consumer groups could not be listed (%s).".formatted(why)));
    List<GroupListing> shareGroups = new ArrayList<>();
    for (GroupListing group : progress.listed.values()) {
      var commits = progress.commits.get(group.groupId());
      if (type(group) == GroupType.UNKNOWN) {
        found.unchecked().put(group.groupId(), type(group).toString().toLowerCase(Locale.ROOT));
      } else if (type(group) == GroupType.SHARE && available.test(group.groupId())) {
        shareGroups.add(group);
      } else if (commits != null) {
        add(group, commits, found);
      }
    }
    new ShareGroupReader(leaders, timeLimit).read(shareGroups, found);
    return found;
  }

  private static void add(
      GroupListing group,
      Observed<Map<TopicPartition, GroupCommit>> commits,
      ConsumerGroups found) {
    String name = group.groupId();
    if (commits instanceof Observed.Known<Map<TopicPartition, GroupCommit>> known) {
      found
          .groups()
          .add(
              new ConsumerGroups.Group(
                  name, active(group), /* share= */ false, known.value(), Set.of()));
    } else {
      String why = commits.why().orElseThrow().detail();
      found.unknown().add("The offsets of group %s could not be read (%s).".formatted(name, why));
    }
  }

  /** Lists the groups of every broker. Returns, by broker, those whose offsets are to be read. */
  private Map<Integer, List<String>> list(Predicate<String> available, Progress progress)
      throws InterruptedException {
    progress.listingFailure = Optional.empty();
    progress.retry = false;
    Deadline deadline = Deadline.after(timeLimit);
    Map<Integer, Observed<ListGroupsResponseData>> answers =
        leaders
            .brokers()
            .askAll(leaders.nodes(), id -> broker -> listGroups(broker, deadline), deadline);
    Map<Integer, List<String>> unread = new HashMap<>();
    for (var answer : answers.entrySet()) {
      if (!(answer.getValue() instanceof Observed.Known<ListGroupsResponseData> listing)) {
        progress.listingFailure = answer.getValue().why().map(Observed.Unknown::detail);
        continue;
      }
      Errors error = Errors.forCode(listing.value().errorCode());
      if (error != Errors.NONE) {
        progress.listingFailure = Optional.of(AdminCalls.describe(error.exception()));
        progress.retry |= RETRIABLE.contains(error);
        continue;
      }
      for (ListedGroup listed : listing.value().groups()) {
        String name = listed.groupId();
        if (name.startsWith(ClusterHealth.PROBE)) {
          // It has no consumers, and commits only to get a coordinator going.
          continue;
        }
        GroupListing group = listing(listed);
        progress.listed.put(name, group);
        boolean commitsOffsets = type(group) != GroupType.UNKNOWN && type(group) != GroupType.SHARE;
        if (commitsOffsets && available.test(name) && !progress.hasCommits(name)) {
          unread.computeIfAbsent(answer.getKey(), any -> new ArrayList<>()).add(name);
        }
      }
    }
    return unread;
  }

  private static ListGroupsResponseData listGroups(BrokerConnection broker, Deadline deadline)
      throws BrokerException, InterruptedException {
    var request = new ListGroupsRequest.Builder(new ListGroupsRequestData());
    return broker.send(request, ListGroupsResponse.class, deadline).data();
  }

  /** Older brokers leave the type or the state empty. */
  private static GroupListing listing(ListedGroup group) {
    return new GroupListing(
        group.groupId(),
        group.groupType().isEmpty()
            ? Optional.empty()
            : Optional.of(GroupType.parse(group.groupType())),
        group.protocolType(),
        group.groupState().isEmpty()
            ? Optional.empty()
            : Optional.of(GroupState.parse(group.groupState())));
  }

  private static GroupType type(GroupListing group) {
    return group.type().orElse(GroupType.CLASSIC);
  }

  /** In rounds of one request to each broker, each with the whole time limit. */
  private void readCommits(Map<Integer, List<String>> unread, Progress progress)
      throws InterruptedException {
    while (!unread.isEmpty()) {
      Map<Integer, List<String>> round = new HashMap<>();
      unread.forEach((id, groups) ->
          round.put(id, groups.subList(0, Math.min(GROUPS_PER_CALL, groups.size()))));
      Map<Integer, Node> nodes = leaders.nodes();
      nodes.keySet().retainAll(round.keySet());
      Deadline deadline = Deadline.after(timeLimit);
      Map<Integer, Observed<List<OffsetFetchResponseGroup>>> answers =
          leaders
              .brokers()
              .askAll(
                  nodes,
                  id -> broker -> fetchOffsets(broker, round.getOrDefault(id, List.of()), deadline),
                  deadline);
      for (var answer : answers.entrySet()) {
        List<String> groups = Objects.requireNonNull(unread.remove(answer.getKey()));
        if (answer.getValue() instanceof Observed.Known<List<OffsetFetchResponseGroup>> known) {
          known.value().forEach(group -> take(group, progress));
          if (groups.size() > GROUPS_PER_CALL) {
            unread.put(answer.getKey(), groups.subList(GROUPS_PER_CALL, groups.size()));
          }
        } else {
          var why = answer.getValue().why().orElseThrow();
          groups.forEach(name ->
              progress.commits.putIfAbsent(name, Observed.unknown(why.reason(), why.detail())));
        }
      }
    }
  }

  private static List<OffsetFetchResponseGroup> fetchOffsets(
      BrokerConnection broker, List<String> groups, Deadline deadline)
      throws BrokerException, InterruptedException {
    var data = new OffsetFetchRequestData();
    groups.forEach(
        name -> data.groups().add(new OffsetFetchRequestGroup().setGroupId(name).setTopics(null)));
    var request =
        OffsetFetchRequest.Builder.forTopicNames(
            data, /* throwOnFetchStableOffsetsUnsupported= */ false);
    try {
      OffsetFetchResponse response = broker.send(request, OffsetFetchResponse.class, deadline);
      return groups.stream().map(response::group).toList();
    } catch (BrokerException e) {
      if (e.reason() != Observed.Reason.UNSUPPORTED || groups.size() == 1) {
        throw e;
      }
    }
    // Before Kafka 3.0, a request takes one group.
    List<OffsetFetchResponseGroup> answers = new ArrayList<>();
    for (String name : groups) {
      answers.addAll(fetchOffsets(broker, List.of(name), deadline));
    }
    return List.copyOf(answers);
  }

  private static void take(OffsetFetchResponseGroup group, Progress progress) {
    if (progress.hasCommits(group.groupId())) {
      // Two brokers can list a group whose coordinator is moving.
      return;
    }
    Errors error = Errors.forCode(group.errorCode());
    if (error != Errors.NONE) {
      progress.commits.put(
          group.groupId(),
          Observed.unknown(Observed.Reason.FAILED, AdminCalls.describe(error.exception())));
      progress.retry |= RETRIABLE.contains(error);
      return;
    }
    Map<TopicPartition, GroupCommit> commits = new TreeMap<>();
    for (var topic : group.topics()) {
      for (var partitions : topic.partitions()) {
        if (partitions.errorCode() == Errors.NONE.code() && partitions.committedOffset() >= 0) {
          int epoch = partitions.committedLeaderEpoch();
          commits.put(
              new TopicPartition(topic.name(), partitions.partitionIndex()),
              new GroupCommit(
                  partitions.committedOffset(),
                  epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch),
                  Objects.requireNonNullElse(partitions.metadata(), "")));
        }
      }
    }
    progress.commits.put(group.groupId(), Observed.known(commits));
  }

  static boolean active(GroupListing group) {
    return group
        .groupState()
        .filter(state -> state == GroupState.EMPTY || state == GroupState.DEAD)
        .isEmpty();
  }

  private Map<TopicPartition, CoordinatorFault> unavailable(List<TopicPartition> coordinators)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Map<TopicPartition, CoordinatorFault> faults = new TreeMap<>();
    for (var reply :
        leaders.ask(coordinators, (broker, led) -> faults(broker, led, deadline), deadline)) {
      reply.value().asOptional().ifPresent(faults::putAll);
      if (!reply.value().isKnown()) {
        reply.led().forEach(id -> faults.put(id, CoordinatorFault.NO_ANSWER));
      }
    }
    return faults;
  }

  private Map<TopicPartition, CoordinatorFault> faults(
      BrokerConnection broker, List<TopicPartition> led, Deadline deadline)
      throws BrokerException, InterruptedException {
    Map<String, TopicPartition> probes = leaders.health().probes(led);
    var request =
        new DescribeGroupsRequest.Builder(
            new DescribeGroupsRequestData().setGroups(List.copyOf(probes.keySet())));
    Map<TopicPartition, CoordinatorFault> faults = new HashMap<>();
    for (var group : broker.send(request, DescribeGroupsResponse.class, deadline).data().groups()) {
      TopicPartition id = probes.remove(group.groupId());
      Errors error = Errors.forCode(group.errorCode());
      // Without permission for the probe, the listing has to show a loading coordinator.
      boolean loaded =
          error == Errors.NONE
              || error == Errors.GROUP_ID_NOT_FOUND
              || error == Errors.GROUP_AUTHORIZATION_FAILED;
      if (id != null && !loaded) {
        faults.put(id, ErrorCodes.coordinatorFault(group.errorCode()));
      }
    }
    probes.values().forEach(id -> faults.put(id, CoordinatorFault.NO_ANSWER));
    List<TopicPartition> loaded = new ArrayList<>(led);
    loaded.removeIf(id ->
        faults.containsKey(id) || leaders.health().partition(id).orElseThrow().mayHideRecords());
    behind(broker, loaded, deadline).forEach(id -> faults.put(id, CoordinatorFault.BEHIND));
    return faults;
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
                    .map(name -> new OffsetFetchRequestGroup().setGroupId(name))
                    .toList());
    try {
      return broker
          .send(RawRequests.of(request), OffsetFetchResponse.class, deadline)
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
