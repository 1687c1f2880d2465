package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.LastSeen;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ReplicaHistory;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The cells of a table of replicas. */
public final class ReplicaText {
  private ReplicaText() {}

  /** STATE, LOG END, EPOCH and LAST RECORD, which the tools and the console both show. */
  public static List<String> cells(
      Replica replica, Map<Integer, BrokerRecovery> recovery, Instant now) {
    return List.of(
        state(replica, recovery), endOffset(replica), epoch(replica), lastRecord(replica, now));
  }

  static String state(Replica.State state) {
    return switch (state) {
      case ONLINE -> "online";
      case FENCED -> "down";
      case NOT_REGISTERED -> "not registered";
      case NOT_LIVE -> "down or gone";
      case LOG_DIR_OFFLINE -> "disk offline";
      case ON_DISK -> "offline, on disk";
      case ON_DISK_DAMAGED -> "disk damaged";
    };
  }

  /** Where the replica is: {@code online}, {@code down}, {@code recovering 90 %}. */
  static String state(Replica replica, Map<Integer, BrokerRecovery> recovery) {
    if (replica.online()) {
      return replica.log().why().isEmpty() || replica.log().isUnknown(Reason.NOT_REQUESTED)
          ? "online"
          : replica.silent() ? "not responding" : "not readable";
    }
    Optional<BrokerRecovery> node = Optional.ofNullable(recovery.get(replica.broker()));
    if (node.isPresent() && node.get().comingBack()) {
      return LogRecoveryText.state(node.get());
    }
    if (replica.log().isUnknown(Reason.NO_REPLICA)) {
      return "down, log gone";
    }
    return replica.state() == Replica.State.FENCED
        ? LogRecoveryText.state(new Broker(replica.broker(), "", 0, "", Broker.State.FENCED), node)
        : state(replica.state());
  }

  /** {@code 500}, or {@code was 500} for a log that cannot be read any more. */
  private static String endOffset(Replica replica) {
    return replica
        .latestLog()
        .map(log -> (replica.lastSeen().isPresent() ? "was " : "") + Words.number(log.endOffset()))
        .orElse(Words.UNKNOWN);
  }

  /** The leader epoch of the last record; {@code none} for a log that knows none. */
  public static String epoch(Replica replica) {
    return replica.latestLog().map(ReplicaText::epoch).orElse(Words.UNKNOWN);
  }

  static String epoch(ReplicaLog log) {
    return log.lastEpoch() == ReplicaLog.NO_EPOCH ? "none" : String.valueOf(log.lastEpoch());
  }

  /** {@code 40 s ago}. */
  private static String ago(LastSeen seen, Instant now) {
    return Words.duration(Duration.between(seen.at(), now)) + " ago";
  }

  /** Why its log is unknown, and what was last seen of it. */
  public static Optional<String> unknown(Replica replica) {
    String lastSeen = replica.lastSeen().map(ReplicaText::lastSeen).orElse("");
    return replica.log().why().map(why -> DecisionText.unknown(why) + lastSeen);
  }

  private static String lastSeen(LastSeen seen) {
    return "; last seen at %s with log end %d, epoch %s"
        .formatted(Words.moment(seen.at()), seen.log().endOffset(), epoch(seen.log()));
  }

  /** The size of the local segments. */
  public static String size(Replica replica) {
    boolean tiered =
        replica.log().asOptional().filter(log -> log.localStartOffset().isPresent()).isPresent();
    return replica.storage().map(storage -> Words.size(storage.sizeBytes())).orElse(Words.UNKNOWN)
        + (tiered ? " + remote" : "");
  }

  public static String logDir(Replica replica) {
    return replica.storage().map(Replica.Storage::logDir).orElse(Words.UNKNOWN);
  }

  private static String lastRecord(Replica replica, Instant now) {
    return replica
        .latestLog()
        .map(log ->
            log.lastTimestampMs().isPresent()
                ? Words.time(Instant.ofEpochMilli(log.lastTimestampMs().getAsLong()), now)
                : log.empty() ? "none" : Words.UNKNOWN)
        .orElse(Words.UNKNOWN);
  }

  /**
   * What becomes of a replica's log if this broker leads.
   *
   * @param loss what electing it loses
   */
  public static String ifLeads(
      PartitionState partition, int leader, DataLoss loss, Replica replica, Instant now) {
    Optional<ReplicaLog> elected = partition.log(leader);
    Predicate<Replica> hasMore =
        other -> elected.isPresent() && ReplicaRanking.hasMore(other, elected.get());
    boolean newest =
        ReplicaRanking.rank(partition).get(0).broker() == leader
            && partition.replicas().stream().noneMatch(hasMore);
    if (replica.lastSeen().isPresent()) {
      String seen = "seen " + ago(replica.lastSeen().get(), now);
      if (replica.broker() == leader) {
        return "cannot lead, " + seen;
      }
      return hasMore.test(replica) ? "had more, " + seen : seen;
    }
    if (replica.broker() == leader) {
      return newest ? "newest log, leads" : "leads";
    }
    if (replica.log() instanceof Observed.Unknown<ReplicaLog> why) {
      if (why.reason() == Reason.NO_REPLICA && !replica.online()) {
        return "starts empty";
      }
      if (loss.gone().contains(replica.broker())) {
        return "declared lost";
      }
      if (loss.unseen().contains(replica.broker())) {
        return "may have more";
      }
      return replica.online()
          ? DecisionText.unknown(why)
          : loss.none() ? "follows on restart" : "may have some records";
    }
    ReplicaHistory history = ReplicaHistory.of(partition, leader, replica).orElseThrow();
    if (history.truncatedFrom().isEmpty()) {
      return "unknown";
    }
    long removed = history.truncated();
    if (removed == 0) {
      return "no truncation";
    }
    return "truncates "
        + HistoryText.bound(loss, history)
        + Words.count(removed, newest ? "abandoned record" : "record");
  }

  /** Where a log in the table comes from, or why there is none. */
  public static String source(Replica replica, Optional<BrokerRecovery> recovery) {
    if (replica.lastSeen().isPresent()) {
      return "";
    }
    if (replica.onDisk()) {
      return replica.damaged() ? "damaged" : "disk";
    }
    if (recovery.filter(BrokerRecovery::comingBack).isPresent() && !replica.online()) {
      return "loading";
    }
    if (replica.log().isKnown()) {
      return replica.online() ? "" : "not serving";
    }
    return replica.log().isUnknown(Reason.NO_REPLICA) ? "no log" : replica.silent() ? "silent" : "";
  }

  /** What the log end that a loading broker has logged means for waiting. */
  public static String provisional(PartitionState partition, int broker, long end) {
    boolean longer =
        partition.replicas().stream()
            .filter(Replica::online)
            .flatMap(replica -> replica.log().asOptional().stream())
            .allMatch(log -> log.endOffset() < end);
    return "Broker %d has loaded this log up to %s (provisional)%s."
        .formatted(
            broker,
            Words.number(end),
            longer
                ? ""
                : ", no further than a live replica: waiting helps only if its last epoch is newer");
  }
}
