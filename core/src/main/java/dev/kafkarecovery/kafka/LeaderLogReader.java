package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/** Asks one broker where the logs that it leads begin and end, and where their epochs end. */
record LeaderLogReader(
    BrokerConnection broker, Map<TopicPartition, PartitionHealth> partitions, Deadline deadline) {
  Map<TopicPartition, LeaderLog> logs(
      List<TopicPartition> ids, Map<TopicPartition, Set<Integer>> epochs)
      throws BrokerException, InterruptedException {
    LeaderReader leader = new LeaderReader(broker, deadline);
    Map<TopicPartition, LeaderLog> logs = new HashMap<>();
    for (List<TopicPartition> chunk : Chunks.of(ids, LeaderReader.PER_REQUEST)) {
      var ends =
          leader.offsets(chunk, RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.LATEST_TIMESTAMP);
      // Only a leader answers this one.
      var starts =
          leader.offsets(
              chunk, ListOffsetsRequest.CONSUMER_REPLICA_ID, ListOffsetsRequest.EARLIEST_TIMESTAMP);
      Map<TopicPartition, Iterator<Integer>> open = new HashMap<>();
      for (TopicPartition id : chunk) {
        var start = starts.get(id);
        var end = ends.get(id);
        if (start != null
            && end != null
            && start.errorCode() == Errors.NONE.code()
            && end.errorCode() == Errors.NONE.code()) {
          logs.put(id, new LeaderLog(start.offset(), end.offset(), new HashMap<>()));
          open.put(id, epochs.getOrDefault(id, Set.of()).iterator());
        }
      }
      // A request takes one epoch for each partition.
      while (open.values().stream().anyMatch(Iterator::hasNext)) {
        Map<TopicPartition, Integer> round = new HashMap<>();
        open.values().removeIf(left -> !left.hasNext());
        open.forEach((id, left) -> round.put(id, left.next()));
        addEnds(round, logs);
      }
    }
    return logs;
  }

  /** Adds one epoch's end to each log, by its batches if the leader has forgotten that epoch. */
  private void addEnds(Map<TopicPartition, Integer> epochs, Map<TopicPartition, LeaderLog> logs)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, EpochEnd> ends = lookUp(epochs, logs::remove);
    List<EpochClaim> claims = new ArrayList<>();
    Map<TopicPartition, Integer> adjacent = new HashMap<>();
    epochs.forEach((id, epoch) -> {
      EpochEnd end = ends.get(id);
      LeaderLog log = logs.get(id);
      if (end != null
          && log != null
          && end.epoch() == epoch
          && end.endOffset() > log.startOffset()) {
        PartitionHealth partition = Objects.requireNonNull(partitions.get(id));
        EpochClaim claim = new EpochClaim(id, partition.topicId(), partition.leaderEpoch(), end);
        // The present epoch may have no record yet.
        if (Math.max(epoch, claim.adjacentEpoch()) < partition.leaderEpoch()) {
          claims.add(claim);
          adjacent.put(id, claim.adjacentEpoch());
        }
      }
    });
    Map<TopicPartition, EpochEnd> answers = lookUp(adjacent, logs::remove);
    // Every check asks for the epoch of each commit, so only a refuted claim is worth records.
    claims.removeIf(
        claim -> Optional.ofNullable(answers.get(claim.id())).filter(claim::refutedBy).isEmpty());
    for (EpochClaim claim : claims) {
      ends.remove(claim.id());
      logs.computeIfPresent(claim.id(), (id, log) -> log.withEpochsLost());
    }
    ends.putAll(broker.forgottenEpochs().check(claims, new ReplicaFetcher(broker, deadline)));

    epochs.forEach((id, epoch) -> {
      EpochEnd end = ends.get(id);
      LeaderLog log = logs.get(id);
      if (end != null && log != null) {
        log.epochs().put(epoch, end);
      }
    });
  }

  private Map<TopicPartition, EpochEnd> lookUp(
      Map<TopicPartition, Integer> epochs, Consumer<TopicPartition> refused)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, EpochEnd> ends = new HashMap<>();
    if (epochs.isEmpty()) {
      return ends;
    }
    Map<String, OffsetForLeaderTopic> topics = new HashMap<>();
    epochs.forEach((id, epoch) ->
        topics
            .computeIfAbsent(id.topic(), name -> new OffsetForLeaderTopic().setTopic(name))
            .partitions()
            .add(
                new OffsetForLeaderPartition().setPartition(id.partition()).setLeaderEpoch(epoch)));
    var request =
        OffsetsForLeaderEpochRequest.Builder.forConsumer(
            new OffsetForLeaderTopicCollection(topics.values().iterator()));
    for (var topic :
        broker.send(request, OffsetsForLeaderEpochResponse.class, deadline).data().topics()) {
      for (var offset : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.topic(), offset.partition());
        if (offset.errorCode() != Errors.NONE.code()) {
          refused.accept(id);
        } else if (offset.endOffset() >= 0) {
          ends.put(id, new EpochEnd(offset.leaderEpoch(), offset.endOffset()));
        }
      }
    }
    return ends;
  }
}
