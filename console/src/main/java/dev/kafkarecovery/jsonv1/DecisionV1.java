package dev.kafkarecovery.jsonv1;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.text.DecisionText;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** A partition with its replicas, recommendation and advice. */
record DecisionV1(Decision decision, Map<Integer, BrokerRecovery> recovery) {
  private enum Standing {
    CLEAN,
    CANDIDATE,
    UNPROVEN,
    REJECTED
  }

  Fields fields() {
    PartitionState state = decision.partition();
    String sentence = sentence();
    return Fields.of(state.id())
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
        .notCollected("minInsyncReplicas", "uncleanLeaderElectionEnable", "compacted")
        .put(
            "replicas",
            ReplicaRanking.rank(state).stream()
                .sorted(Comparator.comparing(this::standing))
                .map(this::replica)
                .toList())
        .put(
            "recommendation",
            new Fields()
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

  private Fields advice() {
    String kind =
        switch (decision.kind()) {
          case HAS_LEADER -> "NONE";
          case ELECT_IN_SYNC, ELECT_NEWEST -> clean() ? "ELECT_CLEAN" : "ELECT";
          case AWAIT_BROKER -> "WAIT";
          case UNDECIDED -> "LOGS_UNKNOWN";
          case NO_REPLICA -> "NO_LIVE_COPY";
        };
    return new Fields()
        .put("kind", kind)
        .put(
            "brokers",
            kind.equals("WAIT") ? decision.brokers() : decision.leader().stream().boxed().toList())
        .observed("timeLeftMs", decision.timeLeft().map(Duration::toMillis));
  }

  /** Version 1 counts every offset that an unclean election removes, abandoned ones included. */
  private Fields loss() {
    DataLoss loss = decision.loss();
    long atLeast = loss.lost().orElse(0) + (clean() ? 0 : loss.abandoned());
    List<Integer> above =
        Stream.concat(loss.unseen().stream(), loss.gone().stream()).sorted().toList();
    List<Integer> unseen =
        decision.partition().replicas().stream()
            .filter(
                one ->
                    above.contains(one.broker())
                        || (!clean()
                            && !one.log().isKnown()
                            && !one.log().isUnknown(Reason.NO_REPLICA)))
            .map(Replica::broker)
            .sorted()
            .toList();
    boolean exact = loss.lost().isPresent() && above.isEmpty() && (atLeast > 0 || unseen.isEmpty());
    Fields fields =
        new Fields()
            .observed(
                "atLeast",
                Fields.known(
                    Optional.of(atLeast).filter(count -> exact || count > 0),
                    "not all logs could be read and compared"));
    return (exact && atLeast == 0 ? fields.put("committed", 0) : fields.notCollected("committed"))
        .put("exact", exact)
        .put("unseen", unseen)
        .put("unknownAbove", above);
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

  private Fields replica(Replica replica) {
    Observed<ReplicaLog> log = replica.log();
    Standing standing = standing(replica);
    Observed<Replica.Storage> storage =
        Fields.known(replica.storage(), "the broker did not report it");
    boolean chosen = decision.leader().equals(OptionalInt.of(replica.broker()));
    String reason =
        switch (standing) {
          case CLEAN -> "in sync";
          case CANDIDATE ->
              chosen ? "the newest log that can lead" : "electable, but not recommended";
          case UNPROVEN -> "its log is unknown";
          case REJECTED -> "not electable";
        };
    Fields fields =
        new Fields()
            .put("broker", replica.broker())
            .put("state", replica.onDisk() ? Replica.State.NOT_LIVE : replica.state())
            .put("standing", standing)
            .put("reason", reason)
            .observed("logEndOffset", log.map(ReplicaLog::endOffset))
            .observed("lastWrittenLeaderEpoch", log.map(ReplicaLog::lastEpoch))
            .observed(
                "lastRecordTimestampMs",
                log.flatMap(one -> Fields.known(one.lastTimestampMs(), "no record was read")))
            .observed("highWatermark", measured(replica).map(ReplicaLog::highWatermark))
            .observed("logStartOffset", measured(replica).map(ReplicaLog::startOffset))
            .observed("sizeBytes", storage.map(Replica.Storage::sizeBytes))
            .observed("logDir", storage.map(Replica.Storage::logDir))
            .put(
                "source",
                !log.isKnown() || replica.onDisk()
                    ? null
                    : replica.online() ? "PLAIN_PROTOCOL" : "ADD_ON");
    if (!chosen && decision.leader().isPresent()) {
      decision
          .partition()
          .log(decision.leader().getAsInt())
          .ifPresent(leader -> log.asOptional().ifPresent(own -> addCut(fields, leader, own)));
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

  /** The log, unless its start and high watermark are only assumed. */
  private static Observed<ReplicaLog> measured(Replica replica) {
    return replica
        .log()
        .flatMap(
            log ->
                Fields.known(
                    Optional.of(log).filter(any -> replica.readable()),
                    "the add-on does not report it"));
  }

  private static void addCut(Fields fields, ReplicaLog leader, ReplicaLog follower) {
    Observed<Long> cut =
        Fields.known(Truncation.offset(leader, follower), "the logs diverge at an unknown offset");
    fields
        .observed("cutTo", cut)
        .observed("cutOffsets", cut.map(offset -> follower.endOffset() - offset))
        .observed(
            "divergent",
            cut.map(
                offset ->
                    Math.max(offset, leader.startOffset())
                        < Math.min(follower.endOffset(), leader.endOffset())))
        .notCollected("cutFirstTimestampMs", "cutRecords", "cutBytes", "cutTransactional");
  }
}
