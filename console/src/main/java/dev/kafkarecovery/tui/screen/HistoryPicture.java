package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ReplicaHistory;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.HistoryText;
import dev.kafkarecovery.text.partitions.ReplicaText;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Draws a bar for each replica's log: what a leader keeps of it, where it diverges, and what is
 * truncated.
 */
final class HistoryPicture {
  private static final String LEGEND = "  ┗ diverges  · deleted  e: epoch  (not to scale)";
  private static final int MOST_GROUPS = 2;

  /** Kept free for the outcomes, so that the bars stay in place when another leader is chosen. */
  private static final int OUTCOME_WIDTH = 30;

  private final Decision decision;
  private final int leader;
  private final DataLoss loss;
  private final AffectedClients clients;
  private final Instant now;
  private final List<ReplicaHistory> histories = new ArrayList<>();

  /** The columns that the brokers' IDs take. */
  private final int margin;

  /**
   * @param leader negative if no replica can be elected
   * @param loss of electing that leader
   */
  HistoryPicture(
      Decision decision, int leader, DataLoss loss, AffectedClients clients, Instant now) {
    this.decision = decision;
    this.leader = leader;
    this.loss = loss;
    this.clients = clients;
    this.now = now;
    for (Replica replica : ReplicaRanking.rankSeen(decision.partition())) {
      ReplicaHistory.of(decision.partition(), leader, replica).ifPresent(histories::add);
    }
    margin = 3 + Text.widest(decision.partition().assignment(), String::valueOf);
  }

  int height(int width) {
    return draw(new Canvas(width, 0, /* ascii= */ false));
  }

  /** Returns the number of lines needed; 0 if no log was read. */
  int draw(Canvas canvas) {
    if (histories.isEmpty()) {
      return 0;
    }
    PartitionState partition = decision.partition();
    int epochWidth = Text.widest(histories, history -> "e" + history.log().lastEpoch()) + 1;
    int labelWidth = Text.widest(histories, history -> Words.number(history.log().endOffset()));
    int room = canvas.width() - margin;
    OffsetScale scale = new OffsetScale(partition, room - epochWidth - OUTCOME_WIDTH);
    if (!scale.readable()) {
      scale = new OffsetScale(partition, room - Math.max(labelWidth, epochWidth));
    }
    int y = 0;
    for (String line : scale.labels()) {
      canvas.put(margin, y++, line, Role.COLUMN_HEAD);
    }
    for (ReplicaHistory history : histories) {
      drawBroker(canvas, y, history.replica());
      drawBar(canvas.part(margin, y, room, 1), scale, history);
      String outcome = outcome(history);
      int x = margin + scale.lastColumn() + 1 + epochWidth;
      if (x + Text.width(outcome) <= canvas.width()) {
        canvas.put(x, y, outcome, Role.TEXT);
      } else {
        canvas.putRight(canvas.width(), ++y, outcome, Role.TEXT);
      }
      y++;
      if (history.replica().hasHiddenFlaw()) {
        for (String line : Text.wrap("╳ " + HistoryText.flaws(history.replica()), room)) {
          canvas.put(margin, y++, line, Role.LOSS);
        }
      }
    }
    for (Replica replica : partition.replicas()) {
      if (replica.latestLog().isEmpty()) {
        drawBroker(canvas, y, replica);
        for (String line :
            Text.wrap(HistoryText.unread(partition, leader, loss, replica, now), room)) {
          canvas.put(margin, y++, line, Role.NOTICE);
        }
      }
    }
    y += drawCommits(canvas.part(margin, y, room, MOST_GROUPS + 1), scale);
    if (histories.stream().anyMatch(ReplicaHistory::truncatesShared)) {
      canvas.put(
          margin, y++, "common records go too: they end before the leader's log starts", Role.DIM);
    }
    long onAllBars =
        histories.stream().mapToLong(history -> history.truncated() + older(history)).sum();
    if (onAllBars > loss.withAbandoned().lost().orElse(Long.MAX_VALUE)) {
      canvas.put(
          margin, y++, "records that several replicas truncate count once in the total", Role.DIM);
    }
    canvas.put(margin, y, (leader < 0 ? "━ records" : "━ kept  ╌ truncated") + LEGEND, Role.DIM);
    return y + 1;
  }

  private String outcome(ReplicaHistory history) {
    if (history.replica().lastSeen().isEmpty()) {
      return HistoryText.outcome(decision, loss, history, older(history));
    }
    return ReplicaText.ifLeads(decision.partition(), leader, loss, history.replica(), now);
  }

  /**
   * A follower also deletes what lies before its leader's log start. That is drawn only where it is
   * a loss.
   */
  private long older(ReplicaHistory history) {
    return loss.older() == 0
        ? 0
        : history.deletedBefore(decision.partition().log(leader).orElseThrow().startOffset());
  }

  private void drawBroker(Canvas canvas, int y, Replica replica) {
    boolean leads = replica.broker() == leader;
    canvas.put(0, y, (leads ? "● " : "  ") + replica.broker(), leads ? Role.STRONG : Role.TEXT);
  }

  private void drawBar(Canvas row, OffsetScale scale, ReplicaHistory history) {
    ReplicaLog log = history.log();
    int start = scale.column(log.startOffset());
    int end = scale.column(log.endOffset());
    long tail = log.startOffset();
    if (history.truncatedFrom().isEmpty()) {
      row.put(start, 0, (leader < 0 ? "━" : "?").repeat(end - start), Role.DIM);
    } else {
      long from = history.truncatedFrom().getAsLong();
      int cut = scale.column(from);
      row.put(start, 0, "━".repeat(cut - start), Role.GAUGE_DONE);
      row.put(cut, 0, "╌".repeat(end - cut), Role.LOSS);
      tail = from < log.endOffset() ? from : tail;
      row.put(
          start,
          0,
          "╌".repeat(scale.column(log.startOffset() + older(history)) - start),
          Role.LOSS);
    }
    if (history.replica().hasHiddenFlaw()) {
      history
          .replica()
          .flaws()
          .forEach(flaw -> row.put(scale.column(flaw.from()), 0, "╳", Role.LOSS));
    }
    boolean trunk =
        history.relation() == ReplicaHistory.Relation.LEADS
            || history.relation() == ReplicaHistory.Relation.NEWEST;
    for (ReplicaHistory branch : trunk ? histories : List.of(history)) {
      if (branch.relation() == ReplicaHistory.Relation.DIVERGED) {
        long offset = branch.sharedEnd().orElseThrow();
        int fork = scale.column(offset);
        row.put(fork, 0, "·".repeat(Math.max(0, start - fork)), Role.DIM);
        row.put(fork, 0, trunk ? "┳" : "┗", Role.STRONG);
        tail = Math.max(tail, offset);
      }
    }
    tail = Math.max(tail, drawLaterForks(row, scale, history));
    row.put(end, 0, "┫", Role.TEXT);
    // Different epochs of a shared part may have been read, which would look like a divergence.
    boolean ownTail = tail > log.startOffset();
    drawEpochs(
        row,
        history.epochsFrom(ownTail ? tail : log.endOffset() - 1),
        end - scale.column(tail),
        end);
  }

  /**
   * Marks where a log diverges from another after both have left the leader's. Returns the last
   * such offset, or 0.
   */
  private long drawLaterForks(Canvas row, OffsetScale scale, ReplicaHistory history) {
    long last = 0;
    for (ReplicaHistory other : histories) {
      OptionalLong fork = history.laterDivergence(other);
      if (fork.isPresent()) {
        boolean newer = histories.indexOf(history) < histories.indexOf(other);
        row.put(scale.column(fork.getAsLong()), 0, newer ? "┳" : "┗", Role.STRONG);
        last = Math.max(last, fork.getAsLong());
      }
    }
    return last;
  }

  /** Labels a tail inside its bar, or else with its last epoch behind it. */
  private static void drawEpochs(Canvas row, List<Integer> epochs, int tailWidth, int end) {
    if (epochs.isEmpty()) {
      return;
    }
    String all = epochs.stream().map(epoch -> "e" + epoch).collect(Collectors.joining(","));
    if (all.length() + 3 <= tailWidth) {
      row.putRight(end - 1, 0, all, Role.TEXT);
    } else {
      row.put(end + 1, 0, "e" + epochs.get(epochs.size() - 1), Role.TEXT);
    }
  }

  /** Marks the furthest commits, and returns the number of lines needed. */
  private int drawCommits(Canvas canvas, OffsetScale scale) {
    List<Map.Entry<String, Long>> commits =
        new ArrayList<>(clients.committed().getOrDefault(decision.id(), Map.of()).entrySet());
    commits.sort(Map.Entry.<String, Long>comparingByValue().reversed());
    int y = 0;
    for (; y < Math.min(MOST_GROUPS, commits.size()); y++) {
      long offset = commits.get(y).getValue();
      int x = scale.column(offset);
      String at = " at " + Words.number(offset);
      int right = canvas.width() - x - 2;
      String words =
          Text.cut("group " + commits.get(y).getKey(), Math.max(right, x - 1) - at.length()) + at;
      canvas.put(x, y, "▲", Role.NOTICE);
      canvas.put(
          Text.width(words) <= right ? x + 2 : x - 1 - Text.width(words), y, words, Role.NOTICE);
    }
    List<String> rest = new ArrayList<>();
    if (commits.size() > y) {
      rest.add(Words.count(commits.size() - y, "more group") + " no further ahead");
    }
    if (!clients.complete()) {
      rest.add("not all groups' commits are read");
    }
    canvas.put(0, y, String.join("; ", rest), Role.DIM);
    return rest.isEmpty() ? y : y + 1;
  }
}
