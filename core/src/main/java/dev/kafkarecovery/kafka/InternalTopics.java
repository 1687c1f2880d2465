package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/** Finds out whether Kafka could create the internal topics that it has not needed yet. */
record InternalTopics(Leaders leaders, AdminCalls calls, Deadline deadline) {
  private static final Map<String, String> FACTORS =
      Map.of(
          ClusterHealth.OFFSETS,
          "offsets.topic.replication.factor",
          ClusterHealth.TRANSACTIONS,
          "transaction.state.log.replication.factor",
          ClusterHealth.SHARE_STATE,
          "share.coordinator.state.topic.replication.factor");

  Observed<List<MissingTopic>> uncreatable(Set<String> topics) throws InterruptedException {
    Optional<Node> node = leaders.nodes().values().stream().findFirst();
    if (node.isEmpty()) {
      return Observed.unknown(Observed.Reason.NOT_RESPONDING, "no broker responds");
    }
    Observed<List<MissingTopic>> suspects =
        BrokerClient.await(
            leaders.brokers().ask(node.get(), broker -> suspects(broker, node.get().id(), topics)),
            deadline);
    List<MissingTopic> missing = new ArrayList<>();
    for (MissingTopic topic : suspects.asOptional().orElse(List.of())) {
      // A KRaft controller also places replicas on fenced brokers, so it has the last word.
      var trial = List.of(new NewTopic(topic.name(), 1, (short) topic.replicas()));
      var options = new CreateTopicsOptions().validateOnly(true);
      var result =
          calls.admin().createTopics(trial, options.timeoutMs(AdminCalls.millis(deadline)));
      Answer answer = AdminCalls.answer(result.all(), "CREATE permission", deadline);
      if (answer.error().equals(Errors.INVALID_REPLICATION_FACTOR.name())
          || (answer.status() != Answer.Status.DONE
              && topic.replicas() > leaders.health().cluster().brokers().size())) {
        missing.add(topic);
      }
    }
    return suspects.map(any -> missing);
  }

  private List<MissingTopic> suspects(BrokerConnection broker, int id, Set<String> topics)
      throws BrokerException, InterruptedException {
    List<String> absent =
        new MetadataReader(broker, deadline)
            .metadata(Optional.of(topics)).topics().stream()
                .filter(topic -> topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                .map(topic -> String.valueOf(topic.name()))
                .sorted()
                .toList();
    if (absent.isEmpty()) {
      return List.of();
    }
    var request = new DescribeConfigsRequestData();
    request
        .resources()
        .add(
            new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName("" + id)
                .setConfigurationKeys(List.copyOf(FACTORS.values())));
    Map<String, Integer> values = new HashMap<>();
    for (var result :
        broker
            .send(
                new DescribeConfigsRequest.Builder(request),
                DescribeConfigsResponse.class,
                deadline)
            .data()
            .results()) {
      if (result.errorCode() != Errors.NONE.code()) {
        throw new BrokerException(
            Observed.Reason.NOT_AUTHORIZED, "it needs DESCRIBE_CONFIGS on the cluster");
      }
      result.configs().stream()
          .filter(resourceResult ->
              resourceResult.value() != null && FACTORS.containsValue(resourceResult.name()))
          .forEach(resourceResult ->
              values.put(resourceResult.name(), Integer.valueOf(resourceResult.value().strip())));
    }
    int live = (int) leaders.health().cluster().brokers().stream().filter(Broker::live).count();
    return absent.stream()
        .map(name ->
            new MissingTopic(
                name,
                FACTORS.getOrDefault(name, ""),
                values.getOrDefault(FACTORS.get(name), 0),
                live))
        .filter(topic -> topic.replicas() > live)
        .toList();
  }
}
