package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionHealth.Service;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Reads the state of partitions from the metadata, the controller and the leaders. */
record HealthReader(
    Cluster cluster, BrokerClient brokers, Supplier<List<Node>> candidates, Duration timeLimit) {
  /** Empty for all topics. */
  ClusterHealth assignments(Optional<Set<String>> topics) throws InterruptedException {
    // Also finds a broker whose metadata is current.
    ClusterSnapshot seen =
        cluster.snapshot(Targets.of(Set.of()).with(Targets.Disks.IN_BACKGROUND), timeLimit);
    Deadline deadline = Deadline.after(timeLimit);
    MetadataResponseData metadata =
        brokers.askAny(
            candidates.get(),
            broker -> new MetadataReader(broker, deadline).metadata(topics),
            deadline);
    List<MissingEvidence> gaps = new ArrayList<>(seen.gaps());
    gaps.removeIf(gap ->
        Set.of(
                MissingEvidence.Kind.KEEP_DOWN,
                MissingEvidence.Kind.LOG_DIRS,
                MissingEvidence.Kind.GUESSED_LOG_DIRS,
                MissingEvidence.Kind.LOG_FILE,
                MissingEvidence.Kind.PROGRESS)
            .contains(gap.kind()));
    List<String> unknown = new ArrayList<>();
    Map<Integer, Broker> all = new TreeMap<>();
    seen.brokers().forEach(broker -> all.put(broker.id(), broker));
    List<PartitionHealth> found = new ArrayList<>();
    Map<List<Integer>, List<Integer>> shared = new HashMap<>();
    for (var topic : metadata.topics()) {
      String name = String.valueOf(topic.name());
      String topicId = topic.topicId().toString();
      Errors error = Errors.forCode(topic.errorCode());
      if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
        gaps.add(new MissingEvidence(MissingEvidence.Kind.TOPIC, name, ""));
      } else if (error != Errors.NONE && error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
        unknown.add("Topic %s could not be described (%s).".formatted(name, error.name()));
      }
      for (var partition : topic.partitions()) {
        boolean offline =
            partition.leaderId() < 0 && partition.errorCode() != Errors.LISTENER_NOT_FOUND.code();
        found.add(
            new PartitionHealth(
                new TopicPartition(name, partition.partitionIndex()),
                topicId,
                partition.leaderId(),
                partition.leaderEpoch(),
                shared.computeIfAbsent(partition.replicaNodes(), List::copyOf),
                shared.computeIfAbsent(partition.isrNodes(), List::copyOf),
                shared.computeIfAbsent(partition.offlineReplicas(), List::copyOf),
                Reassignment.NONE,
                OptionalInt.empty(),
                /* capped= */ true,
                offline ? Service.OFFLINE : Service.UNKNOWN,
                ""));
      }
    }
    shared.keySet().stream()
        .flatMap(List::stream)
        .forEach(id -> all.putIfAbsent(id, new Broker(id, "", 0, "", Broker.State.NOT_LIVE)));
    found.sort(Comparator.comparing(PartitionHealth::id));
    Map<TopicPartition, PartitionHealth> partitions = new LinkedHashMap<>();
    found.forEach(partition -> partitions.put(partition.id(), partition));
    boolean listed = !seen.has(MissingEvidence.Kind.CONTROLLER);
    if (listed) {
      // A reassignment completes when all replicas are in sync, so only the others can have one.
      var inFlight =
          cluster.reassignments(
              found.stream()
                  .filter(partition -> partition.offline() || partition.underReplicated())
                  .map(PartitionHealth::id)
                  .collect(Collectors.toSet()),
              timeLimit);
      for (var move : inFlight.asOptional().orElse(Map.of()).entrySet()) {
        partitions.computeIfPresent(move.getKey(), (id, known) -> known.with(move.getValue()));
      }
      if (inFlight instanceof Observed.Unknown<?> why) {
        unknown.add(
            "Reassignments could not be listed, and no controller has shown that it is active (%s)."
                .formatted(why.detail()));
      }
      listed = inFlight.isKnown();
      addCompletion(partitions);
    }
    return new ClusterHealth(
        new ClusterSnapshot(
            seen.clusterId(),
            seen.takenAt(),
            List.copyOf(all.values()),
            found.size(),
            List.of(),
            gaps,
            seen.quorum(),
            Optional.empty(),
            seen.controllers()),
        partitions,
        listed,
        seen.brokers().stream()
            .filter(broker -> broker.live() && !broker.serving())
            .map(Broker::id)
            .collect(Collectors.toSet()),
        unknown,
        Set.of(),
        Set.of());
  }

  /** How a reassignment to a broker that is down can be replaced depends on the controller. */
  private void addCompletion(Map<TopicPartition, PartitionHealth> partitions)
      throws InterruptedException {
    List<PartitionHealth> waiting =
        partitions.values().stream()
            .filter(partition ->
                !Collections.disjoint(partition.reassignment().adding(), partition.down()))
            .toList();
    if (waiting.isEmpty()) {
      return;
    }
    Deadline deadline = Deadline.after(timeLimit);
    var versions =
        brokers.askAny(
            candidates.get(), broker -> broker.requestVersions(deadline).data(), deadline);
    // During a migration, a broker in ZooKeeper mode may have a KRaft controller.
    Optional<Reassignment.Completion> completion =
        versions.zkMigrationReady()
            ? Optional.empty()
            : Optional.of(AssignmentRules.completion(versions));
    for (PartitionHealth partition : waiting) {
      partitions.put(
          partition.id(),
          partition.with(
              new Reassignment(
                  partition.reassignment().adding(),
                  partition.reassignment().removing(),
                  completion)));
    }
  }

  /** Asks every live broker: one that only follows can block writes too. */
  ClusterHealth withLeaders(ClusterHealth health, Optional<MissingEvidence> hiddenTopics)
      throws InterruptedException {
    Map<Integer, List<PartitionHealth>> led =
        health.partitions().values().stream()
            .collect(Collectors.groupingBy(PartitionHealth::leader));
    Deadline deadline = Deadline.after(timeLimit);
    Map<TopicPartition, PartitionHealth> partitions = new LinkedHashMap<>(health.partitions());
    Set<String> tiered = new TreeSet<>();
    Set<String> uploading = new TreeSet<>();
    Set<Integer> silent = new TreeSet<>(health.silent());
    List<String> unknown = new ArrayList<>(health.unknown());
    var answers =
        brokers.askAll(
            new Leaders(brokers, health).nodes(),
            id ->
                broker ->
                    new LeaderReader(broker, deadline).describe(led.getOrDefault(id, List.of())),
            deadline);
    for (var answer : answers.entrySet()) {
      if (answer.getValue() instanceof Observed.Known<LeaderReader.Described> described) {
        described
            .value()
            .partitions()
            .forEach(partition -> partitions.put(partition.id(), partition));
        tiered.addAll(described.value().tieredTopics());
        uploading.addAll(described.value().uploadingTopics());
      } else if (answer.getValue() instanceof Observed.Unknown<?> why) {
        silent.add(answer.getKey());
        unknown.add("Broker %d did not respond (%s).".formatted(answer.getKey(), why.detail()));
      }
    }
    ClusterSnapshot seen = health.cluster();
    List<MissingEvidence> gaps =
        Stream.concat(seen.gaps().stream(), hiddenTopics.stream()).toList();
    return new ClusterHealth(
        new ClusterSnapshot(
            seen.clusterId(),
            seen.takenAt(),
            seen.brokers(),
            seen.totalPartitions(),
            List.of(),
            gaps,
            seen.quorum(),
            Optional.empty(),
            seen.controllers()),
        partitions,
        health.reassignmentsKnown(),
        silent,
        unknown,
        tiered,
        uploading);
  }
}
