package dev.kafkarecovery.cli.v1;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.SnapshotExtras;
import dev.kafkarecovery.cluster.SnapshotExtras.Content;
import dev.kafkarecovery.cluster.SnapshotExtras.Log;
import dev.kafkarecovery.cluster.SnapshotExtras.Topic;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Truncation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Logs as version 1 describes them: as a snapshot of that version saved them, or else derived. */
final class LogsV1 {
  /** A log with a known end and last epoch. An unknown start or high watermark counts as 0. */
  record Extent(int broker, long start, long end, long lastEpoch, long highWatermark) {}

  /** The other number is a leader for a cut, and an offset for a tail. */
  private record Key(TopicPartition id, int broker, long other) {}

  private final Map<String, Topic> topics = new HashMap<>();
  private final Map<Key, Log> logs = new HashMap<>();
  private final Map<Key, Long> cuts = new HashMap<>();
  private final Map<Key, Observed<Content>> tails = new HashMap<>();

  LogsV1(SnapshotExtras saved) {
    saved.topics().forEach(one -> topics.put(one.name(), one));
    saved.logs().forEach(one -> logs.put(new Key(one.id(), one.broker(), 0), one));
    saved
        .cuts()
        .forEach(one -> cuts.put(new Key(one.id(), one.follower(), one.leader()), one.offset()));
    saved
        .tails()
        .forEach(one -> tails.put(new Key(one.id(), one.broker(), one.from()), one.content()));
  }

  Observed<Topic> topic(String name) {
    return FieldsV1.known(Optional.ofNullable(topics.get(name)), FieldsV1.NOT_COLLECTED);
  }

  Observed<Content> tail(TopicPartition id, int broker, long from) {
    return FieldsV1.known(
            Optional.ofNullable(tails.get(new Key(id, broker, from))), FieldsV1.NOT_COLLECTED)
        .flatMap(content -> content);
  }

  Log log(TopicPartition id, Replica replica) {
    Log saved = logs.get(new Key(id, replica.broker(), 0));
    if (saved != null) {
      return saved;
    }
    Observed<ReplicaLog> log = replica.log();
    // The start and high watermark of a log that only the add-on reports are assumed.
    Observed<ReplicaLog> measured =
        log.flatMap(one ->
            FieldsV1.known(
                Optional.of(one).filter(any -> replica.readable()),
                "the add-on does not report it"));
    Observed<Replica.Storage> storage =
        FieldsV1.known(replica.storage(), "the broker did not report it");
    return new Log(
        id,
        replica.broker(),
        measured.map(ReplicaLog::startOffset),
        log.map(ReplicaLog::endOffset),
        log.map(one -> (long) one.lastEpoch()),
        measured.map(ReplicaLog::highWatermark),
        log.flatMap(one -> FieldsV1.known(one.lastTimestampMs(), "no record was read")),
        storage.map(Replica.Storage::sizeBytes),
        storage.map(Replica.Storage::logDir),
        Optional.of(replica.online() ? "PLAIN_PROTOCOL" : "ADD_ON")
            .filter(any -> log.isKnown() && !replica.onDisk()));
  }

  Optional<Extent> extent(TopicPartition id, Replica replica) {
    Log log = log(id, replica);
    return log.end()
        .flatMap(end ->
            log.lastEpoch()
                .map(epoch ->
                    new Extent(
                        replica.broker(),
                        log.start().asOptional().orElse(0L),
                        end,
                        epoch,
                        log.highWatermark().asOptional().orElse(0L))))
        .asOptional();
  }

  /** The first offset that the follower removes; its log end if it removes none. */
  OptionalLong cut(PartitionState state, Extent leader, Extent follower) {
    Long saved = cuts.get(new Key(state.id(), follower.broker(), leader.broker()));
    if (saved != null) {
      return OptionalLong.of(saved);
    }
    if (follower.end() <= follower.start() || follower.end() < leader.start()) {
      return OptionalLong.of(follower.start());
    }
    if (leader.lastEpoch() == follower.lastEpoch() && leader.lastEpoch() != ReplicaLog.NO_EPOCH) {
      return OptionalLong.of(Math.max(follower.start(), Math.min(leader.end(), follower.end())));
    }
    Optional<ReplicaLog> leads = state.log(leader.broker());
    Optional<ReplicaLog> follows = state.log(follower.broker());
    return leads.isPresent() && follows.isPresent()
        ? Truncation.offset(leads.get(), follows.get())
        : OptionalLong.empty();
  }
}
