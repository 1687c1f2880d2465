package dev.kafkarecovery.store.v1;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.SnapshotExtras;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A snapshot of version 1. */
public record SnapshotV1(
    String clusterId,
    Instant takenAt,
    int totalPartitions,
    List<OldBroker> brokers,
    List<PartitionV1> partitions,
    Optional<List<OldTopic>> topics,
    Optional<List<Cut>> cuts,
    Optional<List<OldTail>> tails,
    List<Problem> problems) {
  enum Registration {
    SERVING,
    FENCED,
    NOT_REGISTERED,
    NOT_LIVE
  }

  record OldBroker(int id, String host, int port, String rack, Registration state) {
    Broker convert() {
      return new Broker(
          id,
          host,
          port,
          rack,
          state == Registration.SERVING ? Broker.State.LIVE : Broker.State.valueOf(state.name()));
    }
  }

  record Problem(String subject, String sentence) {
    MissingEvidence convert() {
      return subject.equals("hidden topics")
          ? new MissingEvidence(MissingEvidence.Kind.HIDDEN_TOPICS, "", sentence)
          : new MissingEvidence(MissingEvidence.Kind.OTHER, subject, sentence);
    }
  }

  record OldTopic(SnapshotExtras.Topic converted) {
    @JsonCreator
    static OldTopic of(
        @JsonProperty("topic") String topic,
        @JsonProperty("minInsyncReplicas") JsonNode minIsr,
        @JsonProperty("uncleanElectionEnabled") JsonNode unclean,
        @JsonProperty("compacted") JsonNode compacted) {
      return new OldTopic(
          new SnapshotExtras.Topic(
              topic,
              PartitionV1.number(minIsr),
              PartitionV1.flag(unclean),
              PartitionV1.flag(compacted)));
    }
  }

  record OldTail(SnapshotExtras.Tail converted) {
    @JsonCreator
    static OldTail of(
        @JsonProperty("topic") String topic,
        @JsonProperty("partition") int partition,
        @JsonProperty("broker") int broker,
        @JsonProperty("from") long from,
        @JsonProperty("content") JsonNode content) {
      return new OldTail(
          new SnapshotExtras.Tail(
              new TopicPartition(topic, partition),
              broker,
              from,
              PartitionV1.observed(content)
                  .map(read ->
                      new SnapshotExtras.Content(
                          PartitionV1.number(read.path("firstTimestampMs")),
                          PartitionV1.number(read.path("records")),
                          PartitionV1.number(read.path("bytes")),
                          read.path("transactional").asBoolean()))));
    }
  }

  record Extent(int broker, long start, long end, int lastEpoch) {
    boolean describes(PartitionState partition) {
      return partition
          .log(broker)
          .filter(log ->
              !log.epochs().isEmpty() && log.endOffset() == end && log.lastEpoch() == lastEpoch)
          .isPresent();
    }
  }

  /** The offset to which a follower truncates under a leader. */
  record Cut(String topic, int partition, Extent leader, Extent follower, JsonNode cutTo) {
    boolean fits(PartitionState state) {
      return cutTo.isIntegralNumber() && leader.describes(state) && follower.describes(state);
    }

    /** A follower that begins before the leader may drop its whole log without diverging. */
    boolean showsDivergence(PartitionState state) {
      return fits(state)
          && (cutTo.asLong() > follower.start() || follower.start() >= leader.start());
    }
  }

  /** The same snapshot in today's model. */
  public ClusterSnapshot convert() {
    Map<String, List<Cut>> byPartition =
        cuts.orElse(List.of()).stream()
            .collect(Collectors.groupingBy(cut -> cut.topic() + "-" + cut.partition()));
    return new ClusterSnapshot(
        clusterId,
        takenAt,
        brokers.stream().map(OldBroker::convert).toList(),
        totalPartitions,
        partitions.stream()
            .map(PartitionV1::state)
            .map(state ->
                withCuts(state, byPartition.getOrDefault(state.id().toString(), List.of())))
            .toList(),
        problems.stream().map(Problem::convert).toList(),
        Optional.empty(),
        Optional.of(extras(byPartition)));
  }

  private SnapshotExtras extras(Map<String, List<Cut>> byPartition) {
    List<SnapshotExtras.Cut> fitting = new ArrayList<>();
    for (PartitionV1 partition : partitions) {
      TopicPartition id = partition.state().id();
      for (Cut cut : byPartition.getOrDefault(id.toString(), List.of())) {
        if (cut.fits(partition.state())) {
          fitting.add(
              new SnapshotExtras.Cut(
                  id, cut.leader().broker(), cut.follower().broker(), cut.cutTo().asLong()));
        }
      }
    }
    return new SnapshotExtras(
        topics.orElse(List.of()).stream().map(OldTopic::converted).toList(),
        partitions.stream().flatMap(one -> one.irregularLogs().stream()).toList(),
        fitting,
        tails.orElse(List.of()).stream().map(OldTail::converted).toList());
  }

  /**
   * Version 1 stored where two logs diverge, but not the number of their last common epoch. Each
   * pair gets a placeholder below {@link ReplicaLog#NO_EPOCH}, which no real epoch can match. For
   * other pairs the divergence stays unknown.
   */
  private static PartitionState withCuts(PartitionState state, List<Cut> cuts) {
    List<Cut> usable =
        cuts.stream()
            .filter(cut -> cut.showsDivergence(state))
            .sorted(Comparator.comparingLong(cut -> -cut.cutTo().asLong()))
            .toList();
    return state.withReplicas(
        state.replicas().stream()
            .map(replica ->
                replica.withLog(replica.log().map(log -> withCuts(log, replica.broker(), usable))))
            .toList());
  }

  private static ReplicaLog withCuts(ReplicaLog log, int broker, List<Cut> cuts) {
    List<EpochEnd> epochs = new ArrayList<>(log.epochs());
    int placeholder = ReplicaLog.NO_EPOCH;
    for (Cut cut : cuts) {
      placeholder--;
      if (cut.leader().broker() == broker || cut.follower().broker() == broker) {
        epochs.add(new EpochEnd(placeholder, Math.min(log.endOffset(), cut.cutTo().asLong())));
      }
    }
    return log.withEpochs(epochs);
  }
}
