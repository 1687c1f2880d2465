package dev.kafkarecovery.cli.v1;

import dev.kafkarecovery.cli.v1.LogsV1.Extent;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.SnapshotExtras.Content;
import dev.kafkarecovery.cluster.SnapshotExtras.Log;
import dev.kafkarecovery.cluster.SnapshotExtras.Topic;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.text.partitions.DecisionText;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** A partition with its replicas, recommendation and advice. */
record DecisionV1(Decision decision, Map<Integer, BrokerRecovery> recovery, LogsV1 logs) {
  private enum Standing {
    CLEAN,
    CANDIDATE,
    UNPROVEN,
    REJECTED
  }

  FieldsV1 fields() {
    PartitionState state = decision.partition();
    String sentence = sentence();
    Observed<Topic> topic = logs.topic(state.id().topic());
    return FieldsV1.of(state.id())
        .put("topicId", state.topicId())
        .put("internal", state.id().internal())
        .put("offline", state.offline())
        .put("leader", state.leader())
        .put("leaderHidden", state.leaderHidden())
        .put("leaderEpoch", state.leaderEpoch())
        .put("assignment", state.assignment())
        .put("isr", state.isr())
        .observed("elr", state.elr())
        .observed("lastKnownElr", state.elr().map(any -> state.lastKnownElr()))
        .observed("adding", state.reassignment().map(Reassignment::adding))
        .observed("removing", state.reassignment().map(Reassignment::removing))
        .observed("minInsyncReplicas", topic.flatMap(Topic::minInsyncReplicas))
        .observed("uncleanLeaderElectionEnable", topic.flatMap(Topic::uncleanElection))
        .observed("compacted", topic.flatMap(Topic::compacted))
        .put(
            "replicas",
            ReplicaRanking.rank(state).stream()
                .sorted(Comparator.comparing(this::standing))
                .map(this::replica)
                .toList())
        .put(
            "recommendation",
            new FieldsV1()
                .put("kind", kind())
                .put("pick", decision.leader())
                .put("loss", decision.leader().isPresent() ? loss() : null)
                .put("sentence", sentence))
        .put("advice", advice().put("sentence", sentence));
  }

  String sentence() {
    return String.join(" ", DecisionText.sentences(decision, recovery));
  }

  String kind() {
    PartitionState state = decision.partition();
    if (!state.offline()) {
      return state.leaderHidden() ? "LEADER_HIDDEN" : "LEADER_PRESENT";
    }
    if (decision.leader().isPresent()) {
      return clean() ? "CLEAN" : "UNCLEAN";
    }
    return state.replicas().stream().anyMatch(one -> standing(one) != Standing.REJECTED)
        ? "NO_EVIDENCE"
        : "NO_ELECTABLE_REPLICA";
  }

  private boolean clean() {
    return decision.leader().stream().anyMatch(decision.partition()::inSync);
  }

  private FieldsV1 advice() {
    String kind =
        switch (decision.kind()) {
          case HAS_LEADER -> "NONE";
          case ELECT_IN_SYNC, ELECT_NEWEST -> clean() ? "ELECT_CLEAN" : "ELECT";
          case AWAIT_BROKER -> "WAIT";
          case UNDECIDED -> "LOGS_UNKNOWN";
          case NO_REPLICA -> "NO_LIVE_COPY";
        };
    return new FieldsV1()
        .put("kind", kind)
        .put(
            "brokers",
            kind.equals("WAIT") ? decision.brokers() : decision.leader().stream().boxed().toList())
        .observed("timeLeftMs", decision.timeLeft().map(Duration::toMillis));
  }

  private FieldsV1 loss() {
    return new LossV1(decision.partition(), decision.leader().orElseThrow(), logs)
        .fields(decision.loss());
  }

  private Standing standing(Replica replica) {
    if (!replica.online() || replica.log().isUnknown(Reason.NO_REPLICA)) {
      return Standing.REJECTED;
    }
    if (decision.partition().inSync(replica.broker())) {
      return Standing.CLEAN;
    }
    return replica.log().isKnown() ? Standing.CANDIDATE : Standing.UNPROVEN;
  }

  private FieldsV1 replica(Replica replica) {
    Log log = logs.log(decision.id(), replica);
    Standing standing = standing(replica);
    boolean chosen = decision.leader().equals(OptionalInt.of(replica.broker()));
    String reason =
        switch (standing) {
          case CLEAN -> "in sync";
          case CANDIDATE ->
              chosen ? "the newest log that can lead" : "electable, but not recommended";
          case UNPROVEN -> "its log is unknown";
          case REJECTED -> "not electable";
        };
    FieldsV1 fields =
        new FieldsV1()
            .put("broker", replica.broker())
            .put("state", replica.onDisk() ? Replica.State.NOT_LIVE : replica.state())
            .put("standing", standing)
            .put("reason", reason)
            .observed("logEndOffset", log.end())
            .observed("lastWrittenLeaderEpoch", log.lastEpoch())
            .observed("lastRecordTimestampMs", log.lastTimestampMs())
            .observed("highWatermark", log.highWatermark())
            .observed("logStartOffset", log.start())
            .observed("sizeBytes", log.sizeBytes())
            .observed("logDir", log.logDir())
            .put("source", log.source());
    if (!chosen && decision.leader().isPresent()) {
      logs.extent(decision.id(), replica).ifPresent(own -> addCut(fields, own));
    }
    fields.put(
        "recovering",
        Optional.ofNullable(recovery.get(replica.broker()))
            .filter(BrokerRecovery::comingBack)
            .map(BrokersV1::progress));
    return replica.online() && standing != Standing.CLEAN
        ? fields.notCollected("groupsBeyondEnd", "openTransactions")
        : fields;
  }

  private void addCut(FieldsV1 fields, Extent follower) {
    PartitionState state = decision.partition();
    Observed<Extent> leader =
        FieldsV1.known(
            state
                .replica(decision.leader().orElseThrow())
                .flatMap(one -> logs.extent(state.id(), one)),
            "the log of the new leader is unknown");
    Observed<Long> cut =
        leader.flatMap(one ->
            FieldsV1.known(
                logs.cut(state, one, follower), "the logs diverge at an unknown offset"));
    Observed<Content> tail =
        cut.flatMap(offset -> logs.tail(state.id(), follower.broker(), offset));
    fields
        .observed("cutTo", cut)
        .observed("cutOffsets", cut.map(offset -> follower.end() - offset))
        .observed(
            "divergent",
            leader.flatMap(one ->
                cut.map(offset ->
                    offset < Math.min(follower.end(), one.end()) && follower.end() > one.start())))
        .observed("cutFirstTimestampMs", tail.flatMap(Content::firstTimestampMs))
        .observed("cutRecords", tail.flatMap(Content::records))
        .observed("cutBytes", tail.flatMap(Content::bytes))
        .observed("cutTransactional", tail.map(Content::transactional));
  }
}
