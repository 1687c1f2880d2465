package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.LostWrites;
import dev.kafkarecovery.plan.ReplicaHistory;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.Words;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The words beside the picture of a partition's logs, and the same offsets as a table. */
public final class HistoryText {
  private HistoryText() {}

  /**
   * Returns what an election does to a log that was read.
   *
   * @param older its offsets before the leader's log start, if they count as a loss
   */
  public static String outcome(
      Decision decision, DataLoss loss, ReplicaHistory history, long older) {
    String bound = bound(loss, history);
    long removed = history.truncated();
    return role(decision, history)
        + (removed == 0 ? "" : ", truncates " + bound + Words.number(removed))
        + (older == 0 ? "" : ", deletes %s%s older".formatted(bound, Words.number(older)));
  }

  /** Returns what consumers miss if a replica with a known flaw leads. */
  public static String flawedLeader(Replica leader) {
    return "Broker %d has %s: if it leads, consumers miss those records too."
        .formatted(leader.broker(), flaws(leader));
  }

  /** Returns the flaws that a verification has found in a live replica. */
  public static String flaws(Replica replica) {
    return Words.few(
        replica.flaws().stream()
            .map(flaw -> hole(new SavedRange.Offsets(flaw.from(), flaw.to())))
            .toList(),
        2);
  }

  /**
   * Words the offsets that a replica does not serve. A run without an end begins at a corrupt
   * batch.
   */
  public static String hole(SavedRange.Offsets hole) {
    return hole.to() == Long.MAX_VALUE
        ? "A CORRUPT BATCH at offset " + hole.from()
        : "A HOLE at offsets %d to %d".formatted(hole.from(), hole.to() - 1);
  }

  /** Returns the words before a count of offsets that may hold fewer records. */
  static String bound(DataLoss loss, ReplicaHistory history) {
    return history.log().sparse().isPresent() || loss.upperBound().isPresent() ? "up to " : "";
  }

  private static String role(Decision decision, ReplicaHistory history) {
    if (history.relation() != ReplicaHistory.Relation.LEADS) {
      return history.log().empty() ? "empty" : relation(history);
    }
    boolean recommended = decision.leader().orElse(-1) == history.replica().broker();
    return relation(history) + (recommended ? ": " + reason(decision, history) : " by choice");
  }

  private static String relation(ReplicaHistory history) {
    return switch (history.relation()) {
      case LEADS -> "leads";
      case NEWEST -> "newest log read";
      case SAME_END -> "same end";
      case BEHIND -> "behind";
      case AHEAD -> "ahead";
      case DIVERGED -> "diverged";
      case NOT_COMPARED -> "not compared";
    };
  }

  /** Compares the recommended leader with the best other live replica. */
  private static String reason(Decision decision, ReplicaHistory leader) {
    int broker = leader.replica().broker();
    if (decision.partition().inSync(broker)) {
      return "was in sync";
    }
    ReplicaLog led = leader.log();
    for (Replica other : ReplicaRanking.rank(decision.partition())) {
      ReplicaLog log = other.log().asOptional().orElse(null);
      if (other.broker() == broker || !other.online() || log == null) {
        continue;
      }
      if (ReplicaRanking.hasMore(other, led)) {
        return "can be elected";
      }
      if (!ReplicaRanking.hasMore(leader.replica(), log)) {
        return "as new as broker " + other.broker();
      }
      if (log.empty()) {
        return "broker %d is empty".formatted(other.broker());
      }
      return log.lastEpoch() < led.lastEpoch()
          ? "newest live epoch"
          : "longer than broker " + other.broker();
    }
    return "only live log read";
  }

  /** Returns what a replica whose log was never read may have. */
  public static String unread(
      PartitionState partition, int leader, DataLoss loss, Replica replica, Instant now) {
    String state = replica.log().isUnknown(Observed.Reason.NO_REPLICA) ? "no log" : "not read";
    if (leader < 0 || leader == replica.broker()) {
      return state;
    }
    Optional<LostWrites> last = LostWrites.before(now, partition, leader, loss);
    if (last.isPresent() && loss.unseen().contains(replica.broker())) {
      return state + ": may have writes " + ImpactText.after(last.get(), now);
    }
    return state + ": " + ReplicaText.ifLeads(partition, leader, loss, replica, now);
  }

  /** Returns a line for each log that was read or last seen, beside the recommended leader's. */
  public static TextTable table(List<Decision> decisions) {
    TextTable table = new TextTable().column("PARTITION", TextTable.Align.LEFT);
    for (String title :
        List.of("REPLICA", "LOG START", "SHARED UNTIL", "TRUNCATED FROM", "LOG END")) {
      table.column(title, TextTable.Align.RIGHT);
    }
    table.column("HISTORY", TextTable.Align.LEFT);
    for (Decision decision : decisions) {
      for (Replica replica : decision.partition().replicas()) {
        ReplicaHistory.of(decision.partition(), decision.leader().orElse(-1), replica)
            .ifPresent(history -> addRow(table, decision, history));
      }
    }
    return table;
  }

  private static void addRow(TextTable table, Decision decision, ReplicaHistory history) {
    long end = history.log().endOffset();
    table.row(
        decision.id().toString(),
        String.valueOf(history.replica().broker()),
        Words.number(history.log().startOffset()),
        offset(history.sharedEnd()),
        history.truncatedFrom().orElse(-1) == end ? "-" : offset(history.truncatedFrom()),
        Words.number(end),
        role(decision, history)
            + (history.replica().lastSeen().isPresent() ? " (as last seen)" : ""));
  }

  private static String offset(OptionalLong offset) {
    return offset.isPresent() ? Words.number(offset.getAsLong()) : Words.UNKNOWN;
  }
}
