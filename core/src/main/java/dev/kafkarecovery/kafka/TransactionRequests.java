package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/** Ends transactions and fences producers. Not by the admin client, which repeats its requests. */
record TransactionRequests(BrokerClient known, BrokerClient brokers, Duration timeLimit) {
  private static final long ABORTING_PAUSE_MS = 50;

  Answer abort(ClusterHealth health, OpenTransaction transaction) throws InterruptedException {
    TopicPartition id = transaction.id();
    Node leader =
        new Leaders(brokers, health)
            .nodes()
            .get(health.partition(id).map(PartitionHealth::leader).orElse(-1));
    if (leader == null) {
      return new Answer(
          Answer.Status.NOT_TAKEN, Errors.LEADER_NOT_AVAILABLE.name(), "no leader responds");
    }
    // The coordinator epoch is -1 until a producer's first marker.
    var marker =
        new WritableTxnMarker()
            .setProducerId(transaction.producerId())
            .setProducerEpoch((short) transaction.producerEpoch())
            .setCoordinatorEpoch(Math.max(0, transaction.coordinatorEpoch()))
            .setTransactionResult(false)
            .setTopics(
                List.of(
                    new WritableTxnMarkerTopic()
                        .setName(id.topic())
                        .setPartitionIndexes(List.of(id.partition()))));
    var request =
        new WriteTxnMarkersRequest.Builder(
            new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
    Deadline deadline = Deadline.after(timeLimit);
    return sendOnce(
        leader,
        broker ->
            broker
                .send(request, WriteTxnMarkersResponse.class, deadline)
                .errorCounts()
                .keySet()
                .iterator()
                .next(),
        error ->
            error == Errors.CLUSTER_AUTHORIZATION_FAILED
                ? "missing ALTER permission on the cluster (CLUSTER_ACTION before Kafka 3.8)"
                : "",
        deadline);
  }

  /** One request: a second one would fence a producer that has just restarted. */
  Answer fence(String transactionalId) throws InterruptedException {
    return atCoordinator(transactionalId, broker -> init(broker, transactionalId).error());
  }

  Answer raiseEpoch(ProducerEpochs producer, BooleanSupplier stop) throws InterruptedException {
    AtomicBoolean reached = new AtomicBoolean();
    Answer answer = Answer.DONE;
    while (answer.status() == Answer.Status.DONE && !reached.get() && !stop.getAsBoolean()) {
      Deadline turn = Deadline.after(timeLimit.dividedBy(2));
      answer =
          atCoordinator(
              producer.name(),
              broker -> {
                Errors error;
                do {
                  var given = init(broker, producer.name()).data();
                  error = Errors.forCode(given.errorCode());
                  // A coordinator that has run out of epochs gives a new producer ID, which no
                  // partition knows.
                  reached.set(
                      error == Errors.NONE
                          && (given.producerId() != producer.producerId()
                              || given.producerEpoch() >= producer.newest()));
                  if (error == Errors.CONCURRENT_TRANSACTIONS) {
                    Thread.sleep(ABORTING_PAUSE_MS);
                  }
                } while ((error == Errors.NONE || error == Errors.CONCURRENT_TRANSACTIONS)
                    && !reached.get()
                    && !turn.passed()
                    && !stop.getAsBoolean());
                return error;
              });
    }
    return answer;
  }

  private InitProducerIdResponse init(BrokerConnection broker, String transactionalId)
      throws BrokerException, InterruptedException {
    return broker.send(
        new InitProducerIdRequest.Builder(
            new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs((int) timeLimit.toMillis())),
        InitProducerIdResponse.class,
        Deadline.after(timeLimit));
  }

  private Answer atCoordinator(String transactionalId, BrokerClient.Conversation<Errors> requests)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    var find =
        new FindCoordinatorRequest.Builder(
            new FindCoordinatorRequestData()
                .setKeyType(FindCoordinatorRequest.CoordinatorType.TRANSACTION.id())
                .setKey(transactionalId));
    var found =
        known.askAny(
            broker ->
                broker.send(find, FindCoordinatorResponse.class, deadline).coordinators().get(0),
            deadline);
    Errors lookup = Errors.forCode(found.errorCode());
    return lookup != Errors.NONE
        ? new Answer(Answer.Status.NOT_TAKEN, lookup.name(), fenceHint(lookup))
        : sendOnce(
            new Node(found.nodeId(), found.host(), found.port()),
            requests,
            TransactionRequests::fenceHint,
            deadline);
  }

  private static String fenceHint(Errors error) {
    return error == Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
        ? "missing WRITE permission on the transactional ID"
        : "";
  }

  private Answer sendOnce(
      Node node,
      BrokerClient.Conversation<Errors> request,
      Function<Errors, String> hint,
      Deadline deadline)
      throws InterruptedException {
    Observed<Errors> answer = BrokerClient.await(brokers.ask(node, request), deadline);
    return answer
        .asOptional()
        .map(error -> ErrorCodes.ofBroker(error, hint.apply(error)))
        .orElseGet(() -> Answer.lost(answer.why().orElseThrow().detail()));
  }
}
