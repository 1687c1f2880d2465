package dev.kafkarecovery.store.v1;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.SnapshotExtras;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** A partition of a version 1 snapshot, converted as soon as it is parsed to save memory. */
final class PartitionV1 {
  /** Each {@link JsonNode} is a value or {@code {"unknown":REASON,"detail":TEXT}}. */
  record Stored(
      String topic,
      int partition,
      String topicId,
      OptionalInt leader,
      boolean leaderHidden,
      int leaderEpoch,
      List<Integer> isr,
      JsonNode elr,
      JsonNode lastKnownElr,
      JsonNode reassignment,
      List<StoredReplica> replicas) {}

  record StoredReplica(
      int broker,
      Replica.State state,
      JsonNode logStartOffset,
      JsonNode logEndOffset,
      JsonNode lastWrittenLeaderEpoch,
      JsonNode highWatermark,
      JsonNode lastRecordTimestampMs,
      JsonNode logDir,
      JsonNode sizeBytes,
      Optional<String> source) {}

  private final PartitionState state;
  private final List<SnapshotExtras.Log> irregular;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  PartitionV1(Stored old) {
    state =
        new PartitionState(
            new TopicPartition(old.topic(), old.partition()),
            old.topicId(),
            old.leader(),
            old.leaderHidden(),
            old.leaderEpoch(),
            old.replicas().stream()
                .map(one ->
                    new Replica(one.broker(), one.state(), log(one, old)).withStorage(storage(one)))
                .toList(),
            old.isr(),
            observed(old.elr()).map(PartitionV1::brokers),
            observed(old.lastKnownElr()).map(PartitionV1::brokers).asOptional().orElse(List.of()),
            observed(old.reassignment())
                .map(node ->
                    new Reassignment(
                        brokers(node.path("adding")), brokers(node.path("removing")))));
    irregular =
        old.replicas().stream()
            .map(one -> readings(state.id(), one))
            .filter(log -> !regular(log))
            .toList();
  }

  PartitionState state() {
    return state;
  }

  List<SnapshotExtras.Log> irregularLogs() {
    return irregular;
  }

  private static SnapshotExtras.Log readings(TopicPartition id, StoredReplica replica) {
    return new SnapshotExtras.Log(
        id,
        replica.broker(),
        number(replica.logStartOffset()),
        number(replica.logEndOffset()),
        number(replica.lastWrittenLeaderEpoch()),
        number(replica.highWatermark()),
        number(replica.lastRecordTimestampMs()),
        number(replica.sizeBytes()),
        observed(replica.logDir()).map(JsonNode::asText),
        replica.source().filter(source -> !source.equals("NONE")));
  }

  /** Whether Kafka's own requests told everything about the log, or nobody told anything. */
  private static boolean regular(SnapshotExtras.Log log) {
    return log.source().map("PLAIN_PROTOCOL"::equals).orElse(true)
        && Stream.of(
                log.start(),
                log.lastEpoch(),
                log.highWatermark(),
                log.lastTimestampMs(),
                log.sizeBytes(),
                log.logDir())
            .allMatch(value -> value.isKnown() == log.end().isKnown());
  }

  private static Optional<Replica.Storage> storage(StoredReplica replica) {
    return observed(replica.logDir())
        .flatMap(dir ->
            number(replica.sizeBytes())
                .map(size -> new Replica.Storage(dir.asText().intern(), size)))
        .asOptional();
  }

  private static Observed<ReplicaLog> log(StoredReplica replica, Stored partition) {
    return number(replica.logEndOffset())
        .flatMap(end -> start(replica, partition, end).flatMap(start -> log(replica, start, end)));
  }

  /** An add-on reports no log start. As on a live cluster, that of the other replicas is used. */
  private static Observed<Long> start(StoredReplica replica, Stored partition, long end) {
    Observed<Long> own = number(replica.logStartOffset());
    if (own.isKnown() || replica.state() == Replica.State.ONLINE) {
      return own;
    }
    return partition.replicas().stream()
        .flatMap(other -> number(other.logStartOffset()).asOptional().stream())
        .min(Long::compare)
        .map(start -> Observed.known(Math.min(start, end)))
        .orElse(own);
  }

  private static Observed<ReplicaLog> log(StoredReplica replica, long start, long end) {
    Observed<Integer> lastEpoch = number(replica.lastWrittenLeaderEpoch()).map(Long::intValue);
    if (start == end && !lastEpoch.isKnown()) {
      lastEpoch = Observed.known(ReplicaLog.NO_EPOCH);
    }
    // Without a high watermark, every record may be committed.
    long committed = number(replica.highWatermark()).asOptional().orElse(end);
    OptionalLong time =
        number(replica.lastRecordTimestampMs()).asOptional().stream()
            .mapToLong(Long::longValue)
            .filter(ms -> ms >= 0)
            .findFirst();
    return lastEpoch.map(epoch ->
        new ReplicaLog(
            start,
            end,
            epoch < 0 ? List.of() : List.of(new EpochEnd(epoch, end)),
            committed,
            time));
  }

  static Observed<Boolean> flag(JsonNode node) {
    return observed(node)
        .map(value -> {
          if (!value.isBoolean()) {
            throw new IllegalArgumentException(
                "has %.40s where true or false belongs".formatted(value));
          }
          return value.asBoolean();
        });
  }

  static Observed<Long> number(JsonNode node) {
    return observed(node).map(PartitionV1::integer);
  }

  private static long integer(JsonNode node) {
    if (!node.isIntegralNumber() || !node.canConvertToLong()) {
      throw new IllegalArgumentException("has %.40s where an integer belongs".formatted(node));
    }
    return node.asLong();
  }

  private static List<Integer> brokers(JsonNode node) {
    if (!node.isArray()) {
      throw new IllegalArgumentException("lacks a list of brokers");
    }
    return node.valueStream().map(id -> (int) integer(id)).toList();
  }

  static Observed<JsonNode> observed(JsonNode node) {
    if (!node.has("unknown")) {
      return Observed.known(node);
    }
    Reason reason =
        switch (node.path("unknown").asText()) {
          case "NOT_ASKED" -> Reason.NOT_REQUESTED;
          case "SILENT" -> Reason.NOT_RESPONDING;
          case "UNREACHABLE" -> Reason.UNREACHABLE;
          case "FENCED", "NOT_REGISTERED", "NOT_LIVE" -> Reason.NOT_LIVE;
          case "RECOVERING" -> Reason.RECOVERING;
          case "LOG_DIR_OFFLINE" -> Reason.LOG_DIR_OFFLINE;
          case "NO_COPY" -> Reason.NO_REPLICA;
          case "NOT_AUTHORIZED" -> Reason.NOT_AUTHORIZED;
          case "UNSUPPORTED" -> Reason.UNSUPPORTED;
          default -> Reason.FAILED;
        };
    return Observed.unknown(reason, reason == Reason.NOT_LIVE ? "" : node.path("detail").asText());
  }
}
