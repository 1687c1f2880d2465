package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ElectLeadersResponse;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Sends what only the controller can answer. In KRaft mode any broker passes it on; with ZooKeeper
 * it must go to the broker that the metadata names. What changes the cluster is sent once, by the
 * first broker that shows that it is alive: Kafka's admin client would repeat it after a
 * disconnect, and then nobody knew what was done.
 */
final class ControllerClient {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Names the brokers to try, the controller first. */
  interface Route {
    List<Node> nodes() throws InterruptedException;
  }

  private final BrokerClient brokers;
  private final Route route;

  /**
   * The reassignments in flight.
   *
   * @param way the broker through which the controller answered
   */
  record Reassignments(Optional<Node> way, Observed<Map<TopicPartition, Reassignment>> inFlight) {}

  ControllerClient(BrokerClient brokers, Route route) {
    this.brokers = brokers;
    this.route = route;
  }

  /**
   * @param first a broker to ask before the others
   */
  Reassignments reassignments(
      Optional<Node> first, Set<TopicPartition> partitions, Deadline deadline)
      throws InterruptedException {
    // Also without partitions: the answer shows that there is a controller.
    Map<String, ListPartitionReassignmentsTopics> topics = new LinkedHashMap<>();
    for (TopicPartition id : partitions) {
      topics
          .computeIfAbsent(id.topic(), name -> new ListPartitionReassignmentsTopics().setName(name))
          .partitionIndexes()
          .add(id.partition());
    }
    ListPartitionReassignmentsRequestData request =
        new ListPartitionReassignmentsRequestData()
            .setTimeoutMs((int) Math.max(1, deadline.remainingMs()))
            .setTopics(List.copyOf(topics.values()));
    AtomicBoolean redirected = new AtomicBoolean();
    BrokerClient.Conversation<Reassignments> ask =
        broker -> {
          ListPartitionReassignmentsResponseData answer =
              broker
                  .send(
                      new ListPartitionReassignmentsRequest.Builder(request),
                      ListPartitionReassignmentsResponse.class,
                      deadline)
                  .data();
          if (answer.errorCode() == Errors.NOT_CONTROLLER.code()) {
            redirected.set(true);
            throw new BrokerException(Reason.FAILED, "it is not the controller");
          }
          return new Reassignments(Optional.of(broker.node()), reassignments(answer));
        };
    try {
      return brokers.askAny(
          Stream.concat(first.stream(), route.nodes().stream()).toList(),
          first.isPresent() ? PATIENCE : Duration.ZERO,
          ask,
          deadline);
    } catch (ClusterException e) {
      return new Reassignments(
          Optional.empty(),
          redirected.get()
              ? Observed.unknown(
                  Reason.UNREACHABLE,
                  "no broker answered as the controller within " + deadline.allowedText())
              : Observed.unknown(
                  Reason.NOT_RESPONDING, "no response within " + deadline.allowedText()));
    }
  }

  private static Observed<Map<TopicPartition, Reassignment>> reassignments(
      ListPartitionReassignmentsResponseData data) {
    Errors error = Errors.forCode(data.errorCode());
    if (error != Errors.NONE) {
      return Observed.unknown(
          error == Errors.CLUSTER_AUTHORIZATION_FAILED
              ? Reason.NOT_AUTHORIZED
              : Reason.NOT_RESPONDING,
          error == Errors.CLUSTER_AUTHORIZATION_FAILED
              ? "missing DESCRIBE permission on the cluster"
              : "the controller returned " + error.name());
    }
    Map<TopicPartition, Reassignment> reassignments = new HashMap<>();
    for (var topic : data.topics()) {
      for (var reassignment : topic.partitions()) {
        reassignments.put(
            new TopicPartition(topic.name(), reassignment.partitionIndex()),
            new Reassignment(reassignment.addingReplicas(), reassignment.removingReplicas()));
      }
    }
    return Observed.known(reassignments);
  }

  Map<TopicPartition, Answer> elect(Set<TopicPartition> partitions) throws InterruptedException {
    // Kafka reads a null list as "all partitions", so that it must never come to one.
    if (partitions.isEmpty()) {
      return Map.of();
    }
    List<org.apache.kafka.common.TopicPartition> ids =
        partitions.stream()
            .map(id -> new org.apache.kafka.common.TopicPartition(id.topic(), id.partition()))
            .toList();
    return change(
        partitions,
        new ElectLeadersRequest.Builder(ElectionType.UNCLEAN, ids, (int) LIMIT.toMillis()),
        ElectLeadersResponse.class,
        response -> {
          ElectLeadersResponseData data = response.data();
          Answers answers = new Answers(data.errorCode(), null);
          for (var topic : data.replicaElectionResults()) {
            for (var result : topic.partitionResult()) {
              answers.add(
                  topic.topic(), result.partitionId(), result.errorCode(), result.errorMessage());
            }
          }
          return answers;
        });
  }

  Map<TopicPartition, Answer> assign(Map<TopicPartition, List<Integer>> orders)
      throws InterruptedException {
    return reassign(orders.keySet(), orders);
  }

  Map<TopicPartition, Answer> cancel(Set<TopicPartition> partitions) throws InterruptedException {
    return reassign(partitions, Map.of());
  }

  /** A partition without replicas in the request has its reassignment cancelled. */
  private Map<TopicPartition, Answer> reassign(
      Set<TopicPartition> partitions, Map<TopicPartition, List<Integer>> replicas)
      throws InterruptedException {
    if (partitions.isEmpty()) {
      return Map.of();
    }
    Map<String, ReassignableTopic> topics = new LinkedHashMap<>();
    for (TopicPartition id : partitions) {
      topics
          .computeIfAbsent(id.topic(), name -> new ReassignableTopic().setName(name))
          .partitions()
          .add(
              new ReassignablePartition()
                  .setPartitionIndex(id.partition())
                  .setReplicas(replicas.get(id)));
    }
    AlterPartitionReassignmentsRequestData request =
        new AlterPartitionReassignmentsRequestData()
            .setTimeoutMs((int) LIMIT.toMillis())
            .setTopics(List.copyOf(topics.values()));
    return change(
        partitions,
        new AlterPartitionReassignmentsRequest.Builder(request),
        AlterPartitionReassignmentsResponse.class,
        response -> {
          AlterPartitionReassignmentsResponseData data = response.data();
          Answers answers = new Answers(data.errorCode(), data.errorMessage());
          for (var topic : data.responses()) {
            for (var result : topic.partitions()) {
              answers.add(
                  topic.name(), result.partitionIndex(), result.errorCode(), result.errorMessage());
            }
          }
          return answers;
        });
  }

  private interface Read<R> {
    Answers answers(R response);
  }

  private static final class Answers {
    private final Answer whole;
    private final Map<TopicPartition, Answer> byPartition = new HashMap<>();

    Answers(Answer whole) {
      this.whole = whole;
    }

    /** The error of the whole answer stands for partitions that it leaves out: never a success. */
    Answers(short error, @Nullable String message) {
      Errors known = Errors.forCode(error);
      whole =
          ErrorCodes.ofController(
              known == Errors.NONE ? Errors.UNKNOWN_SERVER_ERROR : known, message);
    }

    void add(String topic, int partition, short error, @Nullable String message) {
      byPartition.put(
          new TopicPartition(topic, partition),
          ErrorCodes.ofController(Errors.forCode(error), message));
    }
  }

  private <R extends AbstractResponse> Map<TopicPartition, Answer> change(
      Collection<TopicPartition> partitions,
      AbstractRequest.Builder<?> request,
      Class<R> type,
      Read<R> read)
      throws InterruptedException {
    Deadline deadline = Deadline.after(LIMIT.plusSeconds(2));
    AtomicBoolean taken = new AtomicBoolean();
    Answers answers;
    try {
      answers =
          brokers.askAny(
              route.nodes(),
              broker -> {
                // A frozen broker would take the request, and do with it what it wants much later.
                var unused = broker.requestVersions(deadline);
                if (!taken.compareAndSet(false, true)) {
                  throw new BrokerException(Reason.NOT_REQUESTED, "another broker was first");
                }
                try {
                  return read.answers(broker.send(request, type, deadline));
                } catch (BrokerException e) {
                  return new Answers(
                      e.reason() == Reason.UNSUPPORTED
                          ? new Answer(Status.REFUSED, "UNSUPPORTED_VERSION", e.clause())
                          : Answer.lost(e.clause()));
                }
              },
              deadline);
    } catch (ClusterException e) {
      // From now on nobody takes it any more.
      Status status = taken.getAndSet(true) ? Status.UNKNOWN : Status.NOT_TAKEN;
      String detail = String.valueOf(e.getMessage());
      answers = new Answers(new Answer(status, "NO_ANSWER", detail));
    }
    Map<TopicPartition, Answer> all = new HashMap<>();
    for (TopicPartition id : partitions) {
      all.put(id, answers.byPartition.getOrDefault(id, answers.whole));
    }
    return all;
  }
}
