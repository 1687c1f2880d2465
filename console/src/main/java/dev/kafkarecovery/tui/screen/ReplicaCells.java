package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ReplicaHistory;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.ReplicaText;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A replica in a row of the main table.
 *
 * @param broker with the source of the log, unless a running broker gave it
 * @param end the log end, or why there is none
 */
record ReplicaCells(TableCells.Cell broker, TableCells.Cell end, TableCells.Cell epoch) {
  static final ReplicaCells NONE =
      new ReplicaCells(TableCells.Cell.EMPTY, TableCells.Cell.EMPTY, TableCells.Cell.EMPTY);
  static final ReplicaCells NO_LEADER = of("none", "", "", Role.DIM);

  private static ReplicaCells of(String broker, String end, String epoch, Role role) {
    return new ReplicaCells(
        new TableCells.Cell(broker, role),
        new TableCells.Cell(end, role),
        new TableCells.Cell(epoch, role));
  }

  /**
   * The replicas besides the new leader, the one that decides the loss first: a log that is ahead,
   * else one that has diverged, else one that is unknown and may be ahead.
   */
  static List<Replica> others(Decision decision, int leader, DataLoss loss) {
    PartitionState partition = decision.partition();
    Optional<ReplicaLog> elected = leaderLog(partition, leader);
    List<Replica> others = new ArrayList<>(ReplicaRanking.rankSeen(partition));
    others.removeIf(replica -> replica.broker() == leader);
    others.sort(
        Comparator.comparing((Replica replica) -> !ahead(replica, elected))
            .thenComparing(replica -> !diverged(replica, elected))
            .thenComparing(replica -> !loss.unreadBrokers().contains(replica.broker()))
            .thenComparing(replica -> !decision.brokers().contains(replica.broker())));
    return others;
  }

  static Optional<ReplicaLog> leaderLog(PartitionState partition, int leader) {
    return partition.replica(leader).flatMap(Replica::latestLog);
  }

  private static boolean diverged(Replica replica, Optional<ReplicaLog> elected) {
    return elected.isPresent()
        && replica.latestLog().isPresent()
        && ReplicaHistory.relation(elected.get(), replica.latestLog().get())
            == ReplicaHistory.Relation.DIVERGED;
  }

  private static boolean ahead(Replica replica, Optional<ReplicaLog> elected) {
    return elected.isPresent() && ReplicaRanking.hasMore(replica, elected.get());
  }

  /**
   * @param elected the log of the new leader
   * @param leads whether this is the new leader
   */
  static ReplicaCells of(
      TopicPartition id,
      Replica replica,
      Optional<BrokerRecovery> recovery,
      Optional<ReplicaLog> elected,
      boolean leads) {
    String broker = String.valueOf(replica.broker());
    String source = ReplicaText.source(replica, recovery);
    if (replica.latestLog().isEmpty()) {
      Optional<Long> loaded = recovery.map(node -> node.start().loadedEnds().get(id));
      return loaded.isPresent()
          ? of(broker + " log", Words.number(loaded.get()), "", Role.NOTICE)
          : of(broker, source.isEmpty() ? "unknown" : source, "", Role.NOTICE);
    }
    ReplicaLog log = replica.latestLog().get();
    String end = Words.number(log.endOffset());
    Role role = leads ? Role.STRONG : Role.TEXT;
    if (!leads && elected.isPresent()) {
      boolean ahead = ahead(replica, elected);
      boolean longer = log.endOffset() > elected.get().endOffset();
      if (ahead != longer && (longer || source.isEmpty())) {
        // The log ends alone would say the opposite, and a narrow window has no epochs.
        source = ahead ? "newer" : "older";
      }
      String marks = (ahead ? "▲" : "") + (diverged(replica, elected) ? "┗" : "");
      end = marks.isEmpty() ? end : Text.left(marks, 2) + end;
      if (ahead) {
        role = Role.STRONG;
      } else if (log.endsBefore(elected.get().lastEpoch(), elected.get().endOffset())) {
        role = Role.DIM;
      }
    }
    if (replica.lastSeen().isPresent()) {
      source = "was";
    }
    return of((broker + " " + source).strip(), end, ReplicaText.epoch(replica), role);
  }
}
