package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequestCollection;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;

/**
 * What partitions know of their producers.
 *
 * @param found the wanted states; the start offset is negative without an open transaction
 * @param unread partitions that could not be read, and why
 * @param newest the highest epoch of each producer that has had more than one
 * @param lastWriteMs the latest timestamp of any producer, in the partitions of {@code found}
 * @param transactional the partitions in which any transaction is open or has ended
 */
record ProducerStates(
    List<OpenTransaction> found,
    Map<TopicPartition, String> unread,
    Map<Long, Integer> newest,
    Map<TopicPartition, Long> lastWriteMs,
    Set<TopicPartition> transactional) {
  static final Predicate<OpenTransaction> OPEN = transaction -> transaction.startOffset() >= 0;
  private static final int PARTITIONS_PER_REQUEST = 1_000;

  private ProducerStates() {
    this(new ArrayList<>(), new TreeMap<>(), new HashMap<>(), new HashMap<>(), new HashSet<>());
  }

  /** As the leaders have them. */
  static ProducerStates read(
      Leaders leaders,
      Set<TopicPartition> partitions,
      Predicate<OpenTransaction> wanted,
      Deadline deadline)
      throws InterruptedException {
    ProducerStates all = new ProducerStates();
    for (var reply :
        leaders.ask(partitions, (broker, led) -> read(broker, led, wanted, deadline), deadline)) {
      reply
          .value()
          .why()
          .ifPresent(why -> reply.led().forEach(id -> all.unread.put(id, why.detail())));
      reply
          .value()
          .asOptional()
          .ifPresent(some -> {
            all.found.addAll(some.found);
            all.unread.putAll(some.unread);
            some.newest.forEach((producer, epoch) -> all.newest.merge(producer, epoch, Math::max));
            all.lastWriteMs.putAll(some.lastWriteMs);
            all.transactional.addAll(some.transactional);
          });
    }
    return all;
  }

  /** As a broker has them, whether it leads the partitions or not. */
  static ProducerStates read(
      BrokerConnection broker,
      List<TopicPartition> partitions,
      Predicate<OpenTransaction> wanted,
      Deadline deadline)
      throws BrokerException, InterruptedException {
    ProducerStates states = new ProducerStates();
    for (List<TopicPartition> chunk : Chunks.of(partitions, PARTITIONS_PER_REQUEST)) {
      Map<String, TopicRequest> topics = new HashMap<>();
      for (TopicPartition id : chunk) {
        topics
            .computeIfAbsent(id.topic(), name -> new TopicRequest().setName(name))
            .partitionIndexes()
            .add(id.partition());
      }
      var request =
          new DescribeProducersRequest.Builder(
              new DescribeProducersRequestData()
                  .setTopics(new TopicRequestCollection(topics.values().iterator())));
      for (var topic :
          broker.send(request, DescribeProducersResponse.class, deadline).data().topics()) {
        for (var response : topic.partitions()) {
          states.take(
              new TopicPartition(topic.name(), response.partitionIndex()), response, wanted);
        }
      }
    }
    return states;
  }

  private void take(
      TopicPartition id,
      DescribeProducersResponseData.PartitionResponse answer,
      Predicate<OpenTransaction> wanted) {
    Errors error = Errors.forCode(answer.errorCode());
    if (error != Errors.NONE) {
      unread.put(
          id,
          error == Errors.TOPIC_AUTHORIZATION_FAILED
              ? "missing READ permission on the topic"
              : error.name());
    }
    for (var producer : answer.activeProducers()) {
      OpenTransaction state =
          new OpenTransaction(
              id,
              producer.producerId(),
              producer.producerEpoch(),
              producer.coordinatorEpoch(),
              producer.currentTxnStartOffset(),
              producer.lastSequence(),
              producer.lastTimestamp(),
              Observed.unknown(Observed.Reason.NOT_REQUESTED, ""));
      if (state.producerEpoch() > 0) {
        newest.merge(state.producerId(), state.producerEpoch(), Math::max);
      }
      if (OPEN.test(state) || producer.coordinatorEpoch() >= 0) {
        transactional.add(id);
      }
      if (wanted.test(state)) {
        found.add(state);
        lastWriteMs.computeIfAbsent(
            id,
            any ->
                answer.activeProducers().stream()
                    .mapToLong(producerState -> producerState.lastTimestamp())
                    .max()
                    .orElseThrow());
      }
    }
  }
}
