package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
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
  /** With more producers than this, all transactional IDs are listed instead. */
  private static final int MOST_FILTERS = 1_000;

  /** A coordinator needs far less to write its markers. */
  private static final Duration LASTING = Duration.ofMillis(1_500);

  /** A transaction that began since then is not from before an outage. */
  private static final Duration RECENT = Duration.ofSeconds(5);

  /** The DescribeLogDirs version of Kafka 4.3, which began to skip offline partitions' markers. */
  private static final int SKIPPING_DESCRIBE_LOG_DIRS = 5;

  /** One broker's coordinators; {@code restricted} if they may hide IDs from this user. */
  private record Coordinators(
      Map<Long, Coordinated> byProducer,
      Map<TopicPartition, CoordinatorFault> unavailable,
      boolean restricted) {}

  OpenTransactions read(Set<TopicPartition> partitions) throws InterruptedException {
    // Before the coordinators: their epochs only rise, so a live producer never looks rolled back.
    ProducerStates first =
        ProducerStates.read(leaders, partitions, ProducerStates.OPEN, Deadline.after(timeLimit));
    List<OpenTransaction> before = first.found();
    Set<Long> producers = new HashSet<>(first.newest().keySet());
    before.forEach(transaction -> producers.add(transaction.producerId()));
    List<TopicPartition> states = states();
    Map<TopicPartition, CoordinatorFault> unavailable = new TreeMap<>();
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
        unavailable.putAll(answer.value().unavailable());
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
        reply.led().forEach(id -> unavailable.put(id, CoordinatorFault.NO_ANSWER));
      }
    }
    if (!unavailable.isEmpty()) {
      otherwise =
          Observed.unknown(Reason.NOT_RESPONDING, "a transaction coordinator is unavailable");
    }
    Set<String> stuck = markStuck(known, states, first.newest());
    // A transaction that ended meanwhile would look as if its coordinator had forgotten it.
    Set<OpenTransaction.Key> keys =
        before.stream().map(OpenTransaction::key).collect(Collectors.toSet());
    List<OpenTransaction> still = new ArrayList<>();
    ProducerStates second =
        ProducerStates.read(
            leaders, first.lastWriteMs().keySet(), ProducerStates.OPEN, Deadline.after(timeLimit));
    first.unread().putAll(second.unread());
    for (OpenTransaction transaction : second.found()) {
      Coordinated found = known.get(transaction.producerId());
      if (keys.contains(transaction.key())) {
        still.add(transaction.with(found == null ? otherwise : Observed.known(Optional.of(found))));
      }
    }
    still.sort(
        Comparator.comparing(OpenTransaction::id).thenComparingLong(OpenTransaction::startOffset));
    return new OpenTransactions(
        still,
        unavailable,
        first.unread(),
        stuck,
        known.entrySet().stream()
            .map(entry ->
                new ProducerEpochs(
                    entry.getKey(),
                    entry.getValue(),
                    first.newest().getOrDefault(entry.getKey(), 0)))
            .filter(epochs -> epochs.rolledBack() || stuck.contains(epochs.name()))
            .sorted(Comparator.comparing(ProducerEpochs::name))
            .toList(),
        second.lastWriteMs(),
        first.transactional());
  }

  boolean maySkipMarkers() throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    boolean anyAnswered = false;
    for (var reply :
        leaders.ask(states(), (broker, led) -> skipsMarkers(broker, deadline), deadline)) {
      if (reply.value().asOptional().orElse(false)) {
        return true;
      }
      anyAnswered |= reply.value().isKnown();
    }
    return !anyAnswered;
  }

  private static boolean skipsMarkers(BrokerConnection broker, Deadline deadline)
      throws BrokerException, InterruptedException {
    var versions = broker.requestVersions(deadline).apiVersion(ApiKeys.DESCRIBE_LOG_DIRS.id);
    return versions == null || versions.maxVersion() >= SKIPPING_DESCRIBE_LOG_DIRS;
  }

  private List<TopicPartition> states() {
    return leaders.health().topic(ClusterHealth.TRANSACTIONS).stream()
        .map(PartitionHealth::id)
        .toList();
  }

  /**
   * Finds the unfinished transactions whose markers a partition refuses, and adds those partitions'
   * epochs.
   */
  private Set<String> markStuck(
      Map<Long, Coordinated> known, List<TopicPartition> states, Map<Long, Integer> newest)
      throws InterruptedException {
    long since = leaders.health().cluster().takenAt().minus(RECENT).toEpochMilli();
    Set<TopicPartition> written =
        known.values().stream()
            .filter(coordinated -> !coordinated.finished() && coordinated.startedMs() < since)
            .flatMap(coordinated -> coordinated.partitions().stream())
            .collect(Collectors.toSet());
    Map<Long, Integer> suspects = new HashMap<>();
    ProducerStates.read(
            leaders,
            written,
            transaction -> mayRefuseMarker(transaction, known.get(transaction.producerId()), since),
            Deadline.after(timeLimit))
        .found()
        .forEach(transaction ->
            suspects.merge(transaction.producerId(), transaction.producerEpoch(), Math::max));
    // A coordinator also gives up on a marker that was fenced, whatever epoch the partition shows.
    known.forEach((producer, state) -> {
      if (state.state().startsWith("Prepare") && state.startedMs() < since && writable(state)) {
        suspects.putIfAbsent(producer, state.producerEpoch());
      }
    });
    if (suspects.entrySet().stream()
        .anyMatch(entry ->
            Objects.requireNonNull(known.get(entry.getKey())).producerEpoch()
                == entry.getValue())) {
      Thread.sleep(LASTING.toMillis());
    }
    Set<String> stuck = new TreeSet<>();
    Deadline deadline = Deadline.after(timeLimit);
    // A live producer's epoch may have risen since its coordinator was asked.
    for (var reply :
        leaders.ask(
            suspects.isEmpty() ? List.of() : states,
            (broker, led) -> coordinators(broker, led, Set.of(), deadline),
            deadline)) {
      var again = reply.value().asOptional().map(Coordinators::byProducer).orElse(Map.of());
      for (var entry : again.entrySet()) {
        long producer = entry.getKey();
        Coordinated state = entry.getValue();
        Integer epoch = suspects.get(producer);
        if (epoch != null && state.equals(known.get(producer))) {
          stuck.add(state.transactionalId());
          newest.merge(producer, epoch, Math::max);
          // A commit marker with the partition's own epoch may only be late,
          // and must not be overtaken.
          if (epoch > state.producerEpoch() || state.state().equals("PrepareAbort")) {
            known.put(producer, state.asStuck());
          }
        }
      }
    }
    return stuck;
  }

  /**
   * The coordinator raises the epoch by one when it aborts an Ongoing transaction. From Kafka 4.2,
   * a partition with an open transaction refuses a marker of the same epoch too, and the
   * coordinator does not try again until it is loaded again.
   */
  private boolean mayRefuseMarker(
      OpenTransaction producer, @Nullable Coordinated state, long since) {
    if (state == null
        || state.finished()
        || state.startedMs() >= since
        || !state.partitions().contains(producer.id())) {
      return false;
    }
    if (state.ongoing() || producer.producerEpoch() != state.producerEpoch()) {
      return producer.producerEpoch() > state.producerEpoch() + (state.ongoing() ? 1 : 0);
    }
    return writable(state);
  }

  private boolean writable(Coordinated state) {
    ClusterHealth health = leaders.health();
    return health.silent().isEmpty()
        && state.partitions().stream().allMatch(id -> acceptsWrites(health.partition(id)))
        && acceptsWrites(health.coordinator(ClusterHealth.TRANSACTIONS, state.transactionalId()));
  }

  private static boolean acceptsWrites(Optional<PartitionHealth> partition) {
    return partition.filter(known -> !known.mayHideRecords() && !known.belowMinIsr()).isPresent();
  }

  private Coordinators coordinators(
      BrokerConnection broker, List<TopicPartition> led, Set<Long> producers, Deadline deadline)
      throws BrokerException, InterruptedException {
    Map<String, TopicPartition> probes = leaders.health().probes(led);
    Map<TopicPartition, CoordinatorFault> faults = new HashMap<>();
    boolean restricted = false;
    for (var state : describe(broker, List.copyOf(probes.keySet()), deadline)) {
      TopicPartition id = probes.remove(state.transactionalId());
      boolean denied = state.errorCode() == Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code();
      restricted |= denied;
      if (id != null && !denied && state.errorCode() != Errors.TRANSACTIONAL_ID_NOT_FOUND.code()) {
        faults.put(id, ErrorCodes.coordinatorFault(state.errorCode()));
      }
    }
    probes.values().forEach(id -> faults.put(id, CoordinatorFault.NO_ANSWER));
    List<ListTransactionsRequestData> requests =
        new ArrayList<>(
            List.of(
                new ListTransactionsRequestData()
                    .setStateFilters(List.of("Ongoing", "PrepareCommit", "PrepareAbort"))));
    if (!producers.isEmpty()) {
      requests.add(
          new ListTransactionsRequestData()
              .setProducerIdFilters(
                  producers.size() > MOST_FILTERS ? List.of() : List.copyOf(producers)));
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
      listed.transactionStates().stream()
          .filter(
              state -> !request.stateFilters().isEmpty() || producers.contains(state.producerId()))
          .forEach(state -> ids.add(state.transactionalId()));
    }
    Map<Long, Coordinated> byProducer = new HashMap<>();
    for (var state : describe(broker, List.copyOf(ids), deadline)) {
      if (state.errorCode() != Errors.NONE.code()) {
        // It may have expired since it was listed.
        complete &= state.errorCode() == Errors.TRANSACTIONAL_ID_NOT_FOUND.code();
        continue;
      }
      Set<TopicPartition> partitions = new HashSet<>();
      for (var topic : state.topics()) {
        topic
            .partitions()
            .forEach(index -> partitions.add(new TopicPartition(topic.topic(), index)));
      }
      byProducer.put(
          state.producerId(),
          new Coordinated(
              state.transactionalId(),
              state.transactionState(),
              state.producerEpoch(),
              state.transactionStartTimeMs(),
              state.transactionTimeoutMs(),
              partitions,
              /* stuck= */ false));
    }
    if (!complete) {
      // A broker lists no transactions while it loads any of its partitions.
      CoordinatorFault cause =
          faults.containsValue(CoordinatorFault.LOADING)
              ? CoordinatorFault.LOADING
              : CoordinatorFault.NO_ANSWER;
      led.forEach(id -> faults.putIfAbsent(id, cause));
    }
    return new Coordinators(byProducer, faults, restricted);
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
