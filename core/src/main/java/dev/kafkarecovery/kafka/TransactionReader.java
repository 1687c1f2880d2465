package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.Chunks;
import dev.kafkarecovery.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequestCollection;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Reads open transactions and what their coordinators know. Each coordinator is asked directly,
 * because "no coordinator knows it" must not rest on one that is loading or that hides IDs.
 */
record TransactionReader(Leaders leaders, Duration timeLimit) {
  private static final int PARTITIONS_PER_REQUEST = 1_000;

  /** A transaction that began since then is not from before an outage. */
  private static final Duration RECENT = Duration.ofSeconds(5);

  /** One broker's coordinators; {@code restricted} if they may hide IDs from this user. */
  private record Coordinators(
      Map<Long, Coordinated> byProducer,
      Collection<TopicPartition> unavailable,
      boolean restricted) {}

  OpenTransactions read(Set<TopicPartition> partitions) throws InterruptedException {
    Map<TopicPartition, String> unread = new TreeMap<>();
    List<OpenTransaction> before = open(partitions, unread);
    List<Long> producers = before.stream().map(OpenTransaction::producerId).distinct().toList();
    List<TopicPartition> states =
        leaders.health().topic(ClusterHealth.TRANSACTIONS).stream()
            .map(PartitionHealth::id)
            .toList();
    Set<TopicPartition> unavailable = new TreeSet<>();
    Map<Long, Coordinated> known = new HashMap<>();
    Observed<Optional<Coordinated>> otherwise =
        states.isEmpty()
            ? Observed.unknown(Reason.NOT_AUTHORIZED, "__transaction_state is not visible")
            : Observed.known(Optional.empty());
    Deadline deadline = Deadline.after(timeLimit);
    for (var reply :
        leaders.ask(
            states, (broker, led) -> coordinators(broker, led, producers, deadline), deadline)) {
      if (reply.value() instanceof Observed.Known<Coordinators> answer) {
        known.putAll(answer.value().byProducer());
        unavailable.addAll(answer.value().unavailable());
        if (answer.value().restricted()) {
          otherwise =
              Observed.unknown(
                  Reason.NOT_AUTHORIZED, "missing DESCRIBE permission on all transactional IDs");
        }
      } else if (reply.value().isUnknown(Reason.UNSUPPORTED)) {
        otherwise =
            Observed.unknown(
                Reason.UNSUPPORTED, "brokers before Kafka 3.0 do not list transactions");
      } else {
        unavailable.addAll(reply.led());
      }
    }
    if (!unavailable.isEmpty()) {
      otherwise =
          Observed.unknown(Reason.NOT_RESPONDING, "a transaction coordinator is unavailable");
    }
    Set<String> stuck = markStuck(known, states);
    // A transaction that ended meanwhile would look as if its coordinator had forgotten it.
    Set<OpenTransaction.Key> keys =
        before.stream().map(OpenTransaction::key).collect(Collectors.toSet());
    List<OpenTransaction> still = new ArrayList<>();
    for (OpenTransaction one :
        open(before.stream().map(OpenTransaction::id).collect(Collectors.toSet()), unread)) {
      Coordinated found = known.get(one.producerId());
      if (keys.contains(one.key())) {
        still.add(one.with(found == null ? otherwise : Observed.known(Optional.of(found))));
      }
    }
    still.sort(
        Comparator.comparing(OpenTransaction::id).thenComparingLong(OpenTransaction::startOffset));
    return new OpenTransactions(still, unavailable, unread, stuck);
  }

  /** Finds the coordinators' states that were set back to before a partition's producer epoch. */
  private Set<String> markStuck(Map<Long, Coordinated> known, List<TopicPartition> states)
      throws InterruptedException {
    long since = leaders.health().cluster().takenAt().minus(RECENT).toEpochMilli();
    Set<TopicPartition> written =
        known.values().stream()
            .filter(one -> !one.finished() && one.startedMs() < since)
            .flatMap(one -> one.partitions().stream())
            .collect(Collectors.toSet());
    Deadline deadline = Deadline.after(timeLimit);
    Set<Long> suspects = new HashSet<>();
    for (var reply :
        leaders.ask(
            written,
            (broker, led) ->
                producers(
                    broker, led, one -> refusesMarker(one, known.get(one.producerId())), deadline),
            deadline)) {
      reply
          .value()
          .asOptional()
          .ifPresent(found -> found.open().forEach(one -> suspects.add(one.producerId())));
    }
    Set<String> stuck = new TreeSet<>();
    // A live producer's epoch may have risen since its coordinator was asked.
    for (var reply :
        leaders.ask(
            suspects.isEmpty() ? List.of() : states,
            (broker, led) -> coordinators(broker, led, List.of(), deadline),
            deadline)) {
      reply
          .value()
          .asOptional()
          .ifPresent(
              again ->
                  again
                      .byProducer()
                      .forEach(
                          (producer, state) -> {
                            if (suspects.contains(producer)
                                && known.replace(producer, state, state.asStuck())) {
                              stuck.add(state.transactionalId());
                            }
                          }));
    }
    return stuck;
  }

  /** The coordinator raises the epoch by one when it aborts an Ongoing transaction. */
  private static boolean refusesMarker(OpenTransaction producer, @Nullable Coordinated state) {
    return state != null
        && state.partitions().contains(producer.id())
        && producer.producerEpoch() > state.producerEpoch() + (state.ongoing() ? 1 : 0);
  }

  private List<OpenTransaction> open(
      Set<TopicPartition> partitions, Map<TopicPartition, String> unread)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    List<OpenTransaction> open = new ArrayList<>();
    for (var reply :
        leaders.ask(partitions, (broker, led) -> inReplicas(broker, led, deadline), deadline)) {
      reply.value().why().ifPresent(why -> reply.led().forEach(id -> unread.put(id, why.detail())));
      reply
          .value()
          .asOptional()
          .ifPresent(
              found -> {
                open.addAll(found.open());
                unread.putAll(found.unread());
              });
    }
    return open;
  }

  /** The open transactions in a broker's replicas, whether it leads them or not. */
  static OpenTransactions inReplicas(
      BrokerConnection broker, List<TopicPartition> partitions, Deadline deadline)
      throws BrokerException, InterruptedException {
    return producers(broker, partitions, one -> one.startOffset() >= 0, deadline);
  }

  /** The start offset is negative for a producer without an open transaction. */
  private static OpenTransactions producers(
      BrokerConnection broker,
      List<TopicPartition> partitions,
      Predicate<OpenTransaction> wanted,
      Deadline deadline)
      throws BrokerException, InterruptedException {
    OpenTransactions found =
        new OpenTransactions(new ArrayList<>(), Set.of(), new HashMap<>(), Set.of());
    for (List<TopicPartition> chunk : Chunks.of(partitions, PARTITIONS_PER_REQUEST)) {
      Map<String, TopicRequest> topics = new HashMap<>();
      chunk.forEach(
          id ->
              topics
                  .computeIfAbsent(id.topic(), name -> new TopicRequest().setName(name))
                  .partitionIndexes()
                  .add(id.partition()));
      var request =
          new DescribeProducersRequest.Builder(
              new DescribeProducersRequestData()
                  .setTopics(new TopicRequestCollection(topics.values().iterator())));
      for (var topic :
          broker.send(request, DescribeProducersResponse.class, deadline).data().topics()) {
        for (var one : topic.partitions()) {
          TopicPartition id = new TopicPartition(topic.name(), one.partitionIndex());
          Errors error = Errors.forCode(one.errorCode());
          if (error != Errors.NONE) {
            found
                .unread()
                .put(
                    id,
                    error == Errors.TOPIC_AUTHORIZATION_FAILED
                        ? "missing READ permission on the topic"
                        : error.name());
          }
          for (var producer : one.activeProducers()) {
            OpenTransaction state =
                new OpenTransaction(
                    id,
                    producer.producerId(),
                    producer.producerEpoch(),
                    producer.coordinatorEpoch(),
                    producer.currentTxnStartOffset(),
                    producer.lastTimestamp(),
                    Observed.unknown(Reason.NOT_REQUESTED, ""));
            if (wanted.test(state)) {
              found.open().add(state);
            }
          }
        }
      }
    }
    return found;
  }

  private Coordinators coordinators(
      BrokerConnection broker, List<TopicPartition> led, List<Long> producers, Deadline deadline)
      throws BrokerException, InterruptedException {
    Map<String, TopicPartition> probes = leaders.probes(led);
    boolean restricted = false;
    for (var one : describe(broker, List.copyOf(probes.keySet()), deadline)) {
      boolean denied = one.errorCode() == Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code();
      restricted |= denied;
      if (denied || one.errorCode() == Errors.TRANSACTIONAL_ID_NOT_FOUND.code()) {
        probes.remove(one.transactionalId());
      }
    }
    List<ListTransactionsRequestData> requests =
        new ArrayList<>(
            List.of(
                new ListTransactionsRequestData()
                    .setStateFilters(List.of("Ongoing", "PrepareCommit", "PrepareAbort"))));
    if (!producers.isEmpty()) {
      requests.add(new ListTransactionsRequestData().setProducerIdFilters(producers));
    }
    boolean complete = true;
    Set<String> ids = new HashSet<>();
    for (ListTransactionsRequestData request : requests) {
      var listed =
          broker
              .send(
                  new ListTransactionsRequest.Builder(request),
                  ListTransactionsResponse.class,
                  deadline)
              .data();
      complete &= listed.errorCode() == Errors.NONE.code();
      listed.transactionStates().forEach(state -> ids.add(state.transactionalId()));
    }
    Map<Long, Coordinated> byProducer = new HashMap<>();
    for (var one : describe(broker, List.copyOf(ids), deadline)) {
      if (one.errorCode() != Errors.NONE.code()) {
        complete = false;
        continue;
      }
      Set<TopicPartition> partitions = new HashSet<>();
      one.topics()
          .forEach(
              topic ->
                  topic
                      .partitions()
                      .forEach(index -> partitions.add(new TopicPartition(topic.topic(), index))));
      byProducer.put(
          one.producerId(),
          new Coordinated(
              one.transactionalId(),
              one.transactionState(),
              one.producerEpoch(),
              one.transactionStartTimeMs(),
              one.transactionTimeoutMs(),
              partitions,
              /* stuck= */ false));
    }
    return new Coordinators(byProducer, complete ? probes.values() : led, restricted);
  }

  private static List<DescribeTransactionsResponseData.TransactionState> describe(
      BrokerConnection broker, List<String> ids, Deadline deadline)
      throws BrokerException, InterruptedException {
    return ids.isEmpty()
        ? List.of()
        : broker
            .send(
                new DescribeTransactionsRequest.Builder(
                    new DescribeTransactionsRequestData().setTransactionalIds(ids)),
                DescribeTransactionsResponse.class,
                deadline)
            .data()
            .transactionStates();
  }
}
