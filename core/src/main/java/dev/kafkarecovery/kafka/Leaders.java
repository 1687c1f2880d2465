package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;

/** Puts one question to the leaders of partitions, all at once. */
record Leaders(BrokerClient brokers, ClusterHealth health) {
  /** A question about the partitions that one broker leads. */
  interface Question<T> {
    T ask(BrokerConnection broker, List<TopicPartition> led)
        throws BrokerException, InterruptedException;
  }

  /** One broker's answer. */
  record Reply<T>(List<TopicPartition> led, Observed<T> value) {}

  /** The live brokers that are not known to be silent. */
  Map<Integer, Node> nodes() {
    Map<Integer, Node> nodes = new TreeMap<>();
    health.cluster().brokers().stream()
        .filter(broker -> broker.live() && !health.silent().contains(broker.id()))
        .forEach(
            broker -> nodes.put(broker.id(), new Node(broker.id(), broker.host(), broker.port())));
    return nodes;
  }

  /** Every partition is in one reply, also if it has no leader to ask. */
  <T> List<Reply<T>> ask(Collection<TopicPartition> ids, Question<T> question, Deadline deadline)
      throws InterruptedException {
    Map<Integer, List<TopicPartition>> led =
        ids.stream()
            .collect(
                Collectors.groupingBy(
                    id -> health.partition(id).map(PartitionHealth::leader).orElse(-1)));
    Map<Integer, Node> nodes = nodes();
    nodes.keySet().retainAll(led.keySet());
    Map<Integer, Observed<T>> answers =
        brokers.askAll(
            nodes, id -> broker -> question.ask(broker, led.getOrDefault(id, List.of())), deadline);
    List<Reply<T>> replies = new ArrayList<>();
    led.forEach((id, own) ->
        replies.add(
            new Reply<>(
                own,
                answers.getOrDefault(
                    id, Observed.unknown(Observed.Reason.NOT_LIVE, "no leader responds")))));
    return replies;
  }
}
