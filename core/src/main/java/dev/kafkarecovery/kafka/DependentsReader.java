package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Finds who depends on offline partitions: groups with commits, and open transactions. */
final class DependentsReader {
  private DependentsReader() {}

  static AffectedClients read(
      KafkaRepairs repairs,
      BrokerClient brokers,
      Collection<PartitionState> partitions,
      Duration timeLimit)
      throws InterruptedException {
    ClusterHealth health = repairs.assignments(Set.of(ClusterHealth.OFFSETS), timeLimit);
    Deadline deadline = Deadline.after(timeLimit);
    Map<Integer, CompletableFuture<Observed<ProducerStates>>> asked = new TreeMap<>();
    boolean none = neverHadTransactions(brokers, deadline);
    Map<Integer, Node> nodes = none ? Map.of() : new Leaders(brokers, health).nodes();
    nodes.forEach((id, node) -> {
      List<TopicPartition> held =
          partitions.stream()
              .filter(state -> state.replica(id).filter(Replica::online).isPresent())
              .map(PartitionState::id)
              .toList();
      asked.put(
          id,
          brokers.ask(
              node, broker -> ProducerStates.read(broker, held, ProducerStates.OPEN, deadline)));
    });
    boolean commitsVisible = commitsVisible(new Leaders(brokers, health), deadline);
    ConsumerGroups groups = repairs.groups(health, timeLimit);
    Set<TopicPartition> wanted =
        partitions.stream().map(PartitionState::id).collect(Collectors.toSet());
    Map<TopicPartition, Map<String, Long>> committed = new HashMap<>();
    for (ConsumerGroups.Group group : groups.groups()) {
      for (var commit : group.commits().entrySet()) {
        if (wanted.contains(commit.getKey())) {
          var byGroup = committed.computeIfAbsent(commit.getKey(), any -> new TreeMap<>());
          byGroup.put(group.name(), commit.getValue().offset());
        }
      }
    }
    boolean complete =
        groups.complete()
            && commitsVisible
            && groups.unchecked().isEmpty()
            && !health.cluster().has(MissingEvidence.Kind.TOPIC)
            && (none
                || partitions.stream()
                    .allMatch(state -> nodes.keySet().containsAll(state.brokers(Replica::online))));
    Map<TopicPartition, Map<Integer, Integer>> open = new HashMap<>();
    for (var entry : asked.entrySet()) {
      Optional<ProducerStates> answer = BrokerClient.await(entry.getValue(), deadline).asOptional();
      complete &= answer.filter(found -> found.unread().isEmpty()).isPresent();
      for (OpenTransaction transaction : answer.map(ProducerStates::found).orElse(List.of())) {
        open.computeIfAbsent(transaction.id(), any -> new TreeMap<>())
            .merge(entry.getKey(), 1, Integer::sum);
      }
    }
    return new AffectedClients(committed, open, complete, Map.of());
  }

  /** A coordinator shows only the commits below its high watermark. */
  private static boolean commitsVisible(Leaders leaders, Deadline deadline)
      throws InterruptedException {
    ClusterHealth health = leaders.health();
    List<TopicPartition> underReplicated =
        health.where(PartitionHealth::underReplicated).stream().map(PartitionHealth::id).toList();
    Leaders.Question<Boolean> hidesNothing =
        (broker, led) -> {
          var partitions = led.stream().map(id -> health.partition(id).orElseThrow()).toList();
          var described = new LeaderReader(broker, deadline).describe(partitions);
          return described.partitions().stream().noneMatch(PartitionHealth::mayHideRecords);
        };
    return leaders.ask(underReplicated, hidesNothing, deadline).stream()
        .allMatch(reply -> reply.value().asOptional().orElse(false));
  }

  /** The first transaction creates this topic. Without permission the answer is another error. */
  private static boolean neverHadTransactions(BrokerClient brokers, Deadline deadline)
      throws InterruptedException {
    MetadataResponseData metadata =
        brokers.askAny(
            broker ->
                new MetadataReader(broker, deadline)
                    .metadata(Optional.of(Set.of(ClusterHealth.TRANSACTIONS))),
            deadline);
    // With ZooKeeper, a broker that has just started knows neither brokers nor topics.
    return !metadata.brokers().isEmpty()
        && metadata.topics().stream()
            .anyMatch(topic -> topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
  }
}
