package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a {@link KafkaTopicClient} to partition leaders. It looks the leaders up
 * again after any error, and allows for throttling.
 */
final class LeaderRouter implements AutoCloseable {

  record Route(Node leader, int leaderEpoch, Uuid topicId) {}

  private final BrokerClient brokers;
  private final Duration timeLimit;
  private final Map<TopicPartition, Route> routes = new HashMap<>();

  /** Each topic's ID when it was first seen, to notice that it was recreated. */
  private final Map<String, Uuid> topicIds = new HashMap<>();

  /** Until when a broker does not read from this client. */
  private Deadline throttled = Deadline.after(Duration.ZERO);

  LeaderRouter(ClientSettings settings, Duration timeLimit) {
    brokers = new BrokerClient(settings);
    this.timeLimit = timeLimit;
  }

  MetadataResponse metadata(Set<String> topics) throws InterruptedException {
    MetadataResponse response =
        askAny(
            RawRequests.of(
                new MetadataRequestData()
                    .setTopics(MetadataRequest.convertToMetadataRequestTopic(topics))
                    .setAllowAutoTopicCreation(false)
                    .setIncludeTopicAuthorizedOperations(true)),
            MetadataResponse.class);
    brokers.live(List.copyOf(response.brokers()));
    for (var topic : response.data().topics()) {
      for (var partition : topic.partitions()) {
        Node leader = response.brokersById().get(partition.leaderId());
        if (leader != null) {
          routes.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              new Route(leader, partition.leaderEpoch(), topic.topicId()));
        }
      }
    }
    return response;
  }

  Route route(TopicPartition partition) throws InterruptedException {
    if (!routes.containsKey(partition)) {
      metadata(Set.of(partition.topic()))
          .data()
          .topics()
          .forEach(topic -> check(topic.errorCode(), null));
    }
    Route route = routes.get(partition);
    if (route == null) {
      throw new Failure(
          Answer.Status.NOT_TAKEN, Errors.LEADER_NOT_AVAILABLE.name(), "it has no leader");
    }
    if (!topicIds
        .computeIfAbsent(partition.topic(), name -> route.topicId())
        .equals(route.topicId())) {
      throw new Failure(
          Answer.Status.REFUSED, Errors.INCONSISTENT_TOPIC_ID.name(), "its topic was recreated");
    }
    return route;
  }

  private Deadline deadline() {
    return Deadline.after(timeLimit.plus(throttled.remaining()));
  }

  <T extends AbstractResponse> T ask(
      TopicPartition partition, AbstractRequest.Builder<?> request, Class<T> type)
      throws InterruptedException {
    Route route = route(partition);
    Deadline deadline = deadline();
    T response =
        known(
            route,
            BrokerClient.await(
                brokers.ask(route.leader(), broker -> broker.send(request, type, deadline)),
                deadline));
    throttled =
        Deadline.after(
            Duration.ofMillis(Math.max(throttled.remainingMs(), response.throttleTimeMs())));
    return response;
  }

  <T extends AbstractResponse> T askAny(AbstractRequest.Builder<?> request, Class<T> type)
      throws InterruptedException {
    Deadline deadline = deadline();
    try {
      return brokers.askAny(broker -> broker.send(request, type, deadline), deadline);
    } catch (ClusterException e) {
      throw new Failure(
          e.kind() == ClusterException.Kind.CONNECTION
              ? Answer.Status.UNKNOWN
              : Answer.Status.REFUSED,
          Errors.NETWORK_EXCEPTION.name(),
          String.valueOf(e.getMessage()));
    }
  }

  private <T> T known(Route route, Observed<T> answer) {
    if (answer instanceof Observed.Known<T> known) {
      return known.value();
    }
    routes.clear();
    Observed.Unknown<T> why = answer.why().orElseThrow();
    throw new Failure(
        why.reason() == Reason.NOT_AUTHORIZED || why.reason() == Reason.UNSUPPORTED
            ? Answer.Status.REFUSED
            : Answer.Status.UNKNOWN,
        Errors.NETWORK_EXCEPTION.name(),
        "broker %d: %s"
            .formatted(route.leader().id(), why.detail().isEmpty() ? why.reason() : why.detail()));
  }

  void check(short code, @Nullable String message) {
    Errors error = Errors.forCode(code);
    if (error != Errors.NONE) {
      routes.clear();
      throw new Failure(
          ErrorCodes.ofBroker(
              error,
              "the broker returned "
                  + error.name()
                  + (message == null || message.isEmpty() ? "" : " (%s)".formatted(message))));
    }
  }

  /** Reads the leader's log as a replica does, also above the high watermark. */
  LogChunk fetchAsReplica(TopicPartition partition, long offset, int maxBytes)
      throws InterruptedException {
    Route route = route(partition);
    Deadline deadline = deadline();
    String topicId = route.topicId().toString();
    BrokerClient.Conversation<Observed<LogChunk>> fetch =
        broker -> new ReplicaFetcher(broker, deadline).chunk(partition, topicId, offset, maxBytes);
    var answer = BrokerClient.await(brokers.ask(route.leader(), fetch), deadline);
    return known(route, answer.flatMap(chunk -> chunk));
  }

  @Override
  public void close() {
    brokers.close();
  }
}
