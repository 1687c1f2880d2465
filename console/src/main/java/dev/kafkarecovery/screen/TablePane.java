package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Decision.Kind;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.screen.PartitionTable.Group;
import dev.kafkarecovery.screen.PartitionTable.Row;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.SituationText;
import dev.kafkarecovery.text.Words;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** Draws the table of the main screen: what is wrong, who would lead, the loss, the next step. */
final class TablePane {
  private static final int NAME = 6;

  private final Incident incident;
  private final PartitionTable table;
  private int firstRow;
  private int leader;
  private int loss;
  private int step;

  TablePane(Incident incident, PartitionTable table) {
    this.incident = incident;
    this.table = table;
  }

  /**
   * @param filter what is being typed to filter the rows
   * @param live whether what is shown is true now
   */
  void draw(Canvas canvas, Optional<LineInput> filter, boolean live) {
    boolean narrow = canvas.width() < 90;
    // 80 columns hold a cause with its brokers, what only one has, and how long to wait.
    leader = narrow ? 32 : Math.min(60, canvas.width() * 34 / 100);
    loss = leader + (narrow ? 7 : 12);
    step = loss + (narrow ? 21 : Math.max(24, canvas.width() * 22 / 100));
    drawHead(canvas, filter, narrow);
    int height = canvas.height() - 1;
    int position = table.position();
    firstRow = Frame.firstRow(firstRow, position, table.rows().size(), height);
    for (int y = 0; y < height && firstRow + y < table.rows().size(); y++) {
      Row row = table.rows().get(firstRow + y);
      if (firstRow + y == position) {
        canvas.select(y + 1);
        canvas.put(0, y + 1, "▶", Role.STRONG);
      }
      Canvas line = canvas.part(0, y + 1, canvas.width(), 1);
      row.partition().ifPresentOrElse(id -> drawPartition(line, id), () -> drawGroup(line, row));
    }
    drawNothing(canvas, table.rows().size() + 2, live);
  }

  private void drawHead(Canvas canvas, Optional<LineInput> filter, boolean narrow) {
    String selected = table.selected() == 0 ? "" : Words.number(table.selected()) + " selected";
    canvas.putRight(leader - 1, 0, selected, Role.SELECTED);
    int room = leader - 2 - Text.width(selected);
    if (filter.isPresent()) {
      canvas.put(1, 0, "/", Role.KEY);
      filter.get().draw(canvas.part(0, 0, room, 1), 2, 0);
    } else if (!table.filter().isEmpty()) {
      canvas.put(1, 0, Text.cut("/" + table.filter() + " (esc: all)", room - 1), Role.NOTICE);
    } else {
      canvas.put(2, 0, "PARTITIONS", Role.COLUMN_HEAD);
    }
    canvas.put(leader, 0, narrow ? "LEADER" : "NEW LEADER", Role.COLUMN_HEAD);
    canvas.put(loss, 0, "DATA LOSS", Role.COLUMN_HEAD);
    canvas.put(step, 0, "NEXT STEP", Role.COLUMN_HEAD);
  }

  private void drawNothing(Canvas canvas, int y, boolean live) {
    boolean headless =
        incident.snapshot().filter(seen -> seen.has(Gap.Kind.CONTROLLER)).isPresent();
    boolean uncertain =
        headless
            || !live
            || incident.snapshot().filter(seen -> seen.has(Gap.Kind.HIDDEN_TOPICS)).isPresent();
    String words =
        !table.filter().isEmpty()
            ? "No partition has these words."
            : headless
                ? "No controller responds: partitions may have lost their leaders unseen."
                : !live
                    ? "Every partition that was seen had a leader then."
                    : uncertain
                        ? "No offline partition is seen, but there may be some that this user is not shown."
                        : "Every partition has a leader.";
    boolean nothing =
        table.filter().isEmpty() ? incident.decisions().isEmpty() : table.rows().isEmpty();
    if (nothing && y < canvas.height()) {
      canvas.put(3, y, Text.cut(words, canvas.width() - 3), uncertain ? Role.WAITING : Role.DONE);
    }
  }

  private void drawGroup(Canvas line, Row row) {
    Group group = table.group(row.cause());
    line.put(2, 0, table.isOpen(row.cause()) ? "▾" : "▸", Role.KEY);
    line.put(4, 0, table.isSelected(row.cause()) ? "✔" : " ", Role.SELECTED);
    String count = Text.right(Words.number(group.decisions().size()), table.countWidth());
    line.put(
        NAME,
        0,
        Text.cut(count + " " + SituationText.cause(row.cause()), leader - NAME - 1),
        Role.STRONG);
    Decision first = table.example(row.cause());
    String leaders =
        group.leaders().stream().map(String::valueOf).collect(Collectors.joining(", "));
    line.put(leader, 0, Text.cut(leaders.isEmpty() ? "-" : leaders, loss - leader - 1), Role.TEXT);
    if (group.kind() != Kind.HAS_LEADER) {
      drawLoss(line, leaders.isEmpty(), group.loss());
      boolean overridden =
          row.cause().step() == Situation.Step.ELECT_WITHOUT_LOSS && !group.loss().none();
      String next =
          overridden
              ? "check your overrides"
              : SituationText.nextStep(row.cause(), first.timeLeft());
      line.put(step, 0, Text.cut(next, line.width() - step), overridden ? Role.LOSS : role(first));
    } else if (group.alarms() > 0) {
      line.put(loss, 0, "▲ %s to look at".formatted(Words.number(group.alarms())), Role.LOSS);
    }
  }

  private void drawLoss(Canvas line, boolean nobody, DataLoss cost) {
    line.put(
        loss,
        0,
        nobody ? "-" : Text.cut(DecisionText.loss(cost), step - loss - 1),
        nobody ? Role.DIM : cost.none() ? Role.DONE : Role.LOSS);
  }

  private static Role role(Decision decision) {
    return switch (decision.kind()) {
      case ELECT_IN_SYNC, HAS_LEADER -> Role.DONE;
      case AWAIT_BROKER -> Role.WAITING;
      case ELECT_NEWEST -> Role.TEXT;
      case UNDECIDED, NO_REPLICA -> Role.OFFLINE;
    };
  }

  private void drawPartition(Canvas line, TopicPartition id) {
    line.put(4, 0, table.isSelected(id) ? "✔" : " ", Role.SELECTED);
    line.put(NAME, 0, Text.cutMiddle(id.toString(), leader - NAME - 1), Role.TEXT);
    incident.ledAgain(id).ifPresent(led -> drawLed(line, led));
    incident.decision(id).ifPresent(decision -> drawOffline(line, decision));
  }

  private void drawLed(Canvas line, LedAgain led) {
    line.put(
        leader,
        0,
        led.decision().partition().leader().stream()
            .mapToObj(String::valueOf)
            .findFirst()
            .orElse("?"),
        Role.TEXT);
    String how = (led.alarm() ? "▲ " : "") + led.how();
    line.put(loss, 0, Text.cut(how, line.width() - loss), led.alarm() ? Role.LOSS : Role.DONE);
  }

  private void drawOffline(Canvas line, Decision decision) {
    TopicPartition id = decision.id();
    OptionalInt chosen = incident.leader(decision);
    boolean own = incident.isChosen(id);
    boolean up =
        decision.partition().replica(chosen.orElse(-1)).filter(Replica::online).isPresent();
    line.put(
        leader,
        0,
        chosen.isEmpty() ? "-" : chosen.getAsInt() + (own ? up ? " (yours)" : " (down)" : ""),
        own ? up ? Role.OVERRIDE : Role.LOSS : Role.TEXT);
    drawLoss(line, chosen.isEmpty(), incident.loss(decision));
    Optional<ElectionResult> failure = incident.failure(id);
    String note = incident.note(id);
    if (incident.isBeingElected(id)) {
      line.put(step, 0, "being elected", Role.WAITING);
    } else if (failure.isPresent()) {
      String words = "✖ " + ResultText.clause(failure.get());
      line.put(step, 0, Text.cut(words, line.width() - step), Role.LOSS);
    } else if (!note.isEmpty()) {
      line.put(step, 0, Text.cut("note: " + note, line.width() - step), Role.DIM);
    }
  }
}
