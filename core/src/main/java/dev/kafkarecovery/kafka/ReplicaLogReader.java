package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.kafka.ReplicaFetcher.Position;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Reads the offsets and leader epochs of one broker's replicas, whether it leads them or not. */
final class ReplicaLogReader {

  private static final OptionalLong NO_TIMESTAMP = OptionalLong.empty();

  private final int brokerId;
  private final ForgottenEpochs forgotten;
  private final ReplicaFetcher fetcher;
  private final OfflineLogs earlier;

  ReplicaLogReader(BrokerConnection broker, Deadline deadline) {
    fetcher = new ReplicaFetcher(broker, deadline);
    earlier = broker.offlineLogs();
    brokerId = broker.node().id();
    forgotten = broker.forgottenEpochs();
  }

  /**
   * What the logs of these partitions hold, with their last epoch alone.
   *
   * @param tiered whether a topic is known to use tiered storage
   * @param refresh whether it only renews a display, so that unchanged logs need not be fetched
   */
  Map<TopicPartition, Observed<ReplicaLog>> read(
      Collection<PartitionState> partitions, Predicate<String> tiered, boolean refresh)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Observed<ReplicaLog>> logs = new HashMap<>();
    Map<TopicPartition, Position> open = new LinkedHashMap<>();
    Map<TopicPartition, Observed<Long>> ends =
        fetcher.offsets(
            partitions.stream().map(PartitionState::id).toList(),
            RawRequests.DEBUGGING_REPLICA,
            ListOffsetsRequest.LATEST_TIMESTAMP);
    for (PartitionState partition : partitions) {
      Observed<Long> end =
          ends.getOrDefault(
              partition.id(), Observed.unknown(Reason.FAILED, "it is missing from the response"));
      long offset = end.asOptional().orElse(-1L);
      if (offset > 0) {
        open.put(partition.id(), new Position(partition, offset - 1, ReplicaFetcher.NO_EPOCH));
      } else {
        logs.put(partition.id(), end.map(none -> emptyAt(0)));
      }
    }
    if (refresh) {
      takeUnchanged(partitions, open, logs);
    }
    readLastBatches(open, logs);
    for (PartitionState partition : partitions) {
      if (open.containsKey(partition.id())) {
        earlier.remember(partition, Objects.requireNonNull(logs.get(partition.id())).asOptional());
      }
    }
    addRemoteRanges(
        logs.keySet().stream().filter(id -> tiered.test(id.topic())).toList(), ends, logs);
    findLastEpochs(partitions, logs);
    return logs;
  }

  /**
   * Adds where the local part of tiered logs starts. Kafka 3.6 and 3.7 fetch the last batch of an
   * offloaded log from remote storage; if that failed, its offsets alone describe the log.
   */
  private void addRemoteRanges(
      List<TopicPartition> tiered,
      Map<TopicPartition, Observed<Long>> ends,
      Map<TopicPartition, Observed<ReplicaLog>> logs)
      throws BrokerException, InterruptedException {
    for (var local :
        fetcher
            .offsets(
                tiered, RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP)
            .entrySet()) {
      TopicPartition id = local.getKey();
      Observed<ReplicaLog> log = logs.get(id);
      if (log != null && local.getValue() instanceof Observed.Known<Long> localStart) {
        if (!log.isKnown() && localStart.equals(ends.get(id))) {
          long end = localStart.value();
          Observed<Long> logStart = fetcher.offset(id, ListOffsetsRequest.EARLIEST_TIMESTAMP);
          log = logStart.map(start -> new ReplicaLog(start, end, List.of(), end, NO_TIMESTAMP));
        }
        logs.put(id, log.map(known -> known.offloadedBefore(localStart.value())));
      }
    }
  }

  /** Looks up the last epoch of the logs that have no local batch to show it. */
  private void findLastEpochs(
      Collection<PartitionState> partitions, Map<TopicPartition, Observed<ReplicaLog>> logs)
      throws BrokerException, InterruptedException {
    Map<PartitionState, LastEpochSearch> searches = new HashMap<>();
    for (PartitionState partition : partitions) {
      if (logs.get(partition.id()) instanceof Observed.Known<ReplicaLog> log
          && log.value().localStartOffset().isPresent()
          && log.value().epochs().isEmpty()) {
        searches.put(
            partition, new LastEpochSearch(log.value().endOffset(), partition.leaderEpoch()));
      }
    }
    Map<PartitionState, LastEpochSearch> open = new HashMap<>(searches);
    while (!open.isEmpty()) {
      Map<PartitionState, Integer> lookups = new HashMap<>();
      open.forEach((partition, search) -> lookups.put(partition, search.next()));
      Map<TopicPartition, Optional<EpochEnd>> answers = epochs(lookups);
      open.keySet().removeIf(partition -> !answers.containsKey(partition.id()));
      open.forEach((partition, search) ->
          search.answer(answers.getOrDefault(partition.id(), Optional.empty())));
      open.values().removeIf(LastEpochSearch::done);
    }
    searches.forEach((partition, search) ->
        logs.computeIfPresent(partition.id(), (id, log) -> withLastEpoch(log, search)));
  }

  private static Observed<ReplicaLog> withLastEpoch(
      Observed<ReplicaLog> log, LastEpochSearch search) {
    if (!search.done()) {
      return Observed.unknown(
          Reason.FAILED, "its log is in tiered storage and its last epoch is unknown");
    }
    Optional<EpochEnd> last = search.result();
    // Without any epoch Kafka cannot read its remote segments either.
    return log.map(known ->
        last.isPresent() ? known.withEpochs(List.of(last.get())) : emptyAt(known.endOffset()));
  }

  private static ReplicaLog emptyAt(long offset) {
    return new ReplicaLog(offset, offset, List.of(), offset, NO_TIMESTAMP);
  }

  /** Settles the logs that begin and end as before. Retention also works without a leader. */
  private void takeUnchanged(
      Collection<PartitionState> partitions,
      Map<TopicPartition, Position> open,
      Map<TopicPartition, Observed<ReplicaLog>> logs)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, ReplicaLog> sameEnd = new HashMap<>();
    for (PartitionState partition : partitions) {
      Position last = open.get(partition.id());
      if (last != null) {
        earlier
            .endingAt(partition, last.offset() + 1)
            .ifPresent(log -> sameEnd.put(last.id(), log));
      }
    }
    Map<TopicPartition, Observed<Long>> starts =
        fetcher.offsets(
            sameEnd.keySet(), RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.EARLIEST_TIMESTAMP);
    sameEnd.forEach((id, log) -> {
      if (Observed.known(log.startOffset()).equals(starts.get(id))) {
        logs.put(id, Observed.known(log));
        open.remove(id);
      }
    });
  }

  private void readLastBatches(
      Map<TopicPartition, Position> open, Map<TopicPartition, Observed<ReplicaLog>> logs)
      throws BrokerException, InterruptedException {
    Set<TopicPartition> unanswered =
        fetcher.fetchBatches(
            open.values(),
            ReplicaFetcher.FETCHES_PER_REQUEST,
            (position, data, alone) -> {
              Optional<Observed<ReplicaLog>> log = log(position, data, alone);
              log.ifPresent(found -> logs.put(position.id(), found));
              return log.isPresent();
            });
    for (TopicPartition id : unanswered) {
      logs.put(id, Observed.unknown(Reason.FAILED, "its last batch cannot be read"));
    }
  }

  /** The log by its last batch; empty if the answer has none and may have one another time. */
  private static Optional<Observed<ReplicaLog>> log(
      Position position, PartitionData data, boolean alone) {
    long end = position.offset() + 1;
    Errors error = Errors.forCode(data.errorCode());
    if (error == Errors.OFFSET_OUT_OF_RANGE) {
      // All its records were deleted: it begins where it ends.
      return Optional.of(Observed.known(emptyAt(end)));
    }
    long start = Math.min(end, Math.max(0, data.logStartOffset()));
    long committed = Math.max(0, data.highWatermark());
    if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE) {
      return Optional.of(
          Observed.known(
              new ReplicaLog(start, end, List.of(), committed, NO_TIMESTAMP).offloadedBefore(end)));
    }
    if (error != Errors.NONE) {
      return Optional.of(ReadErrors.unknown(error, "READ", position.id().topic()));
    }
    RecordBatch last = null;
    try {
      for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
        last = batch;
      }
    } catch (KafkaException e) {
      return Optional.of(
          Observed.unknown(Reason.FAILED, "its last batch is corrupt: " + e.getMessage()));
    }
    if (last == null) {
      return alone
          ? Optional.of(Observed.unknown(Reason.FAILED, "its last batch cannot be read"))
          : Optional.empty();
    }
    // Message formats v0 and v1 have no leader epochs.
    int epoch = last.partitionLeaderEpoch();
    return Optional.of(
        Observed.known(
            new ReplicaLog(
                    start,
                    end,
                    epoch < 0 ? List.of() : List.of(new EpochEnd(epoch, end)),
                    committed,
                    last.maxTimestamp() < 0 ? NO_TIMESTAMP : OptionalLong.of(last.maxTimestamp()))
                .sparseIf(last.isTransactional())));
  }

  /**
   * Looks epochs up: for each partition the largest epoch of its log that is not above the given
   * one. As in Kafka, an epoch below all of the log is answered by itself with the start of the
   * log, and one above all by nothing. Those that cannot be looked up are missing.
   */
  Map<TopicPartition, Optional<EpochEnd>> epochs(Map<PartitionState, Integer> lookups)
      throws BrokerException, InterruptedException {
    List<Position> positions = new ArrayList<>();
    lookups.forEach((partition, epoch) ->
        positions.add(Position.endOf(partition.id(), partition.topicId(), epoch)));
    return fetcher.epochEnds(positions);
  }

  /**
   * As {@link #epochs}, but the answers are checked against the batches wherever the broker may
   * know no epoch so old. Those whose batches cannot be read are missing.
   *
   * @param misstated takes each partition whose epoch ends earlier than the broker says
   */
  Map<TopicPartition, Optional<EpochEnd>> checkedEpochs(
      Map<PartitionState, Integer> lookups, Consumer<TopicPartition> misstated)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, Optional<EpochEnd>> found = epochs(lookups);
    Map<PartitionState, Integer> adjacent = new HashMap<>();
    Map<TopicPartition, EpochClaim> claims = new HashMap<>();
    lookups.forEach((partition, epoch) -> {
      EpochEnd end = found.getOrDefault(partition.id(), Optional.empty()).orElse(null);
      if (end != null && end.epoch() == epoch && end.endOffset() > 0) {
        EpochClaim claim =
            new EpochClaim(partition.id(), partition.topicId(), partition.leaderEpoch(), end);
        claims.put(partition.id(), claim);
        adjacent.put(partition, claim.adjacentEpoch());
      }
    });
    Map<TopicPartition, Optional<EpochEnd>> answers = epochs(adjacent);
    claims
        .values()
        .removeIf(claim ->
            answers
                .getOrDefault(claim.id(), Optional.empty())
                .filter(claim::confirmedBy)
                .isPresent());
    found.keySet().removeAll(claims.keySet());
    forgotten
        .check(claims.values(), fetcher)
        .forEach((id, end) -> {
          found.put(id, Optional.of(end));
          if (end.endOffset() < Objects.requireNonNull(claims.get(id)).end().endOffset()) {
            misstated.accept(id);
          }
        });
    withoutCheckpoint(lookups, found)
        .forEach((id, end) -> {
          found.put(id, Optional.of(end));
          misstated.accept(id);
        });
    return found;
  }

  /**
   * Returns the ends that the batches show where the broker lists no epoch. Once it leads, it will
   * claim that they all end at its log end.
   */
  private Map<TopicPartition, EpochEnd> withoutCheckpoint(
      Map<PartitionState, Integer> lookups, Map<TopicPartition, Optional<EpochEnd>> answers)
      throws BrokerException, InterruptedException {
    List<EpochClaim> claims = new ArrayList<>();
    lookups.forEach((partition, epoch) -> {
      Optional<EpochEnd> answer = answers.get(partition.id());
      if (answer != null && answer.isEmpty()) {
        partition
            .log(brokerId)
            .ifPresent(log ->
                claims.add(
                    new EpochClaim(
                        partition.id(),
                        partition.topicId(),
                        partition.leaderEpoch(),
                        new EpochEnd(epoch, log.endOffset()))));
      }
    });
    Map<TopicPartition, EpochEnd> ends = forgotten.check(claims, fetcher);
    // A claim stands only if the records were deleted meanwhile, and then it shows nothing.
    claims.forEach(claim -> ends.remove(claim.id(), claim.end()));
    return ends;
  }
}
