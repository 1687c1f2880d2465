package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.DecisionText;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.partitions.ReplicaText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.steps.UncleanElectionText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.presenter.RecoveredPartition;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** A partition: what each replica's log holds, and what becomes of it if the chosen one leads. */
final class PartitionPane {
  private static final List<String> TITLES =
      List.of("  REPLICA", "STATE", "LOG END", "EPOCH", "LAST RECORD");
  private static final int LAST = TITLES.size() - 1;

  /** From this width on, the picture stands beside the rest. */
  private static final int TWO_COLUMNS = 156;

  private record Row(List<String> cells, Role role, Role state) {}

  private final ConsoleState state;
  private final Instant now;

  PartitionPane(ConsoleState state, Instant now) {
    this.state = state;
    this.now = now;
  }

  /** {@code leader epoch 41 · ISR {} · ELR {102}}. Only offline partitions are kept up to date. */
  static String metadata(ConsoleState state, PartitionState partition) {
    if (state.decision(partition.id()).isEmpty()) {
      return "back online";
    }
    return "leader epoch %d · ISR %s%s"
        .formatted(
            partition.leaderEpoch(),
            Words.set(partition.isr()),
            partition.elr().asOptional().map(elr -> " · ELR " + Words.set(elr)).orElse(""));
  }

  /**
   * Draws the logs, a line for each replica, and what they mean. Returns the number of lines
   * needed.
   */
  int draw(Canvas canvas, Decision decision) {
    if (canvas.width() >= TWO_COLUMNS) {
      int half = canvas.width() / 2;
      int left = drawPicture(canvas.part(0, 0, half - 2, canvas.height()), decision);
      return Math.max(
          left,
          drawDetails(left == 0 ? canvas : canvas.part(half, 0, half, canvas.height()), decision));
    }
    int y = drawPicture(canvas, decision);
    return y + drawDetails(canvas.part(0, y, canvas.width(), canvas.height() - y), decision);
  }

  private int drawPicture(Canvas canvas, Decision decision) {
    if (state.decision(decision.id()).isEmpty()) {
      return 0;
    }
    int leader = state.leader(decision).orElse(-1);
    DataLoss loss = state.loss(decision);
    int y =
        new HistoryPicture(decision, leader, loss, state.commits().of(decision.id(), now), now)
            .draw(canvas);
    return leader < 0
        ? y
        : draw(
            canvas,
            y,
            "Truncated if %d leads: %s.".formatted(leader, LossText.truncated(loss)),
            Role.STRONG);
  }

  private int drawDetails(Canvas canvas, Decision decision) {
    PartitionState partition = decision.partition();
    TopicPartition id = decision.id();
    Optional<RecoveredPartition> led = state.elections().recovered(id);
    if (led.isPresent()) {
      Role role = led.get().alarm() ? Role.LOSS : Role.DONE;
      int top = draw(canvas, 0, Words.capital(led.get().how()) + ".", role);
      top = draw(canvas, top, "The replicas as last read; they may have changed since:", Role.DIM);
      Canvas below = canvas.part(0, top, canvas.width(), canvas.height() - top);
      return top + drawTable(below, rows(decision, below));
    }
    int y = drawTable(canvas, rows(decision, canvas));
    Optional<ElectionResult> failure = state.elections().failure(id);
    if (failure.isPresent()) {
      boolean past = state.isPast(failure.get(), decision);
      y = draw(canvas, y, RunText.lastElection(failure.get(), past), past ? Role.DIM : Role.LOSS);
    }
    if (state.advice().electedByKafka(decision)) {
      y =
          draw(
              canvas,
              y,
              "First %s: %s."
                  .formatted(
                      new UncleanElectionText(List.of(id)).step(), UncleanElectionText.REASON),
              Role.LOSS);
    }
    Optional<String> choice = state.choice(decision);
    if (choice.isPresent()) {
      y = draw(canvas, y, choice.get(), Role.OVERRIDE);
    }
    if (!state.note(id).isEmpty()) {
      y = draw(canvas, y, "Note: " + state.note(id), Role.TEXT);
    }
    for (Replica replica : partition.replicas()) {
      Optional<Long> loaded =
          state.recovery(replica.broker()).map(node -> node.start().loadedEnds().get(id));

      if (loaded.isPresent() && replica.latestLog().isEmpty()) {
        String provisional = ReplicaText.provisional(partition, replica.broker(), loaded.get());
        y = draw(canvas, y, provisional, Role.WAITING);
      }
    }
    for (String sentence :
        DecisionText.besidePicture(decision, state.leader(decision), state.recovery())) {
      y = draw(canvas, y, sentence, Role.DIM);
    }
    for (String warning :
        state
            .snapshot()
            .map(seen -> DecisionText.beforeRestarts(List.of(decision), seen))
            .orElse(List.of())) {
      y = draw(canvas, y, warning, Role.WAITING);
    }
    for (Replica replica : partition.replicas()) {
      if (replica.storage().isPresent()) {
        y =
            draw(
                canvas,
                y,
                "Broker %d: %s in %s"
                    .formatted(
                        replica.broker(), ReplicaText.size(replica), ReplicaText.logDir(replica)),
                Role.DIM);
      }
    }
    return y;
  }

  /** Gives the row after the sentence. */
  private static int draw(Canvas canvas, int first, String sentence, Role role) {
    int y = first;
    for (String line : Text.wrap(sentence, canvas.width())) {
      canvas.put(0, y++, line, role);
    }
    return y;
  }

  private List<Row> rows(Decision decision, Canvas canvas) {
    List<Replica> replicas = new ArrayList<>(decision.partition().replicas());
    if (replicas.size() >= canvas.height()) {
      // Those that are cut off should be the ones of which nothing is known.
      replicas.sort(Comparator.comparing(replica -> replica.latestLog().isEmpty()));
    }
    List<Row> rows = rows(decision, replicas, /* racks= */ true);
    return gap(rows, canvas.width()) < 1 ? rows(decision, replicas, /* racks= */ false) : rows;
  }

  private List<Row> rows(Decision decision, List<Replica> replicas, boolean racks) {

    List<Row> rows = new ArrayList<>(List.of(new Row(TITLES, Role.COLUMN_HEAD, Role.COLUMN_HEAD)));
    replicas.forEach(replica -> rows.add(row(decision, replica, racks)));
    return rows;
  }

  private Row row(Decision decision, Replica replica, boolean racks) {
    OptionalInt leader = state.leader(decision);
    boolean leads = leader.equals(OptionalInt.of(replica.broker()));
    Map<Integer, BrokerRecovery> recovery =
        state.decision(decision.id()).isPresent() ? state.recovery() : Map.of();
    boolean coming =
        recovery.containsKey(replica.broker()) && recovery.get(replica.broker()).comingBack();
    String rack =
        state
            .snapshot()
            .flatMap(snapshot -> snapshot.broker(replica.broker()))
            .map(broker -> " " + broker.rack())
            .orElse("");
    List<String> cells = new ArrayList<>();
    cells.add((leads ? "● " : "  ") + replica.broker() + (racks ? rack : ""));
    cells.addAll(ReplicaText.cells(replica, recovery, now));

    return new Row(
        cells,
        leads ? Role.STRONG : Role.TEXT,
        replica.online() && !replica.silent() ? Role.DONE : coming ? Role.WAITING : Role.OFFLINE);
  }

  private static int width(List<Row> rows, int column) {
    return Text.widest(rows, row -> row.cells().get(column));
  }

  private static int gap(List<Row> rows, int width) {
    int spare = width;
    for (int column = 0; column <= LAST; column++) {
      spare -= width(rows, column);
    }
    return Math.min(3, spare / LAST);
  }

  /** A value that does not fit moves to the next line. Returns the line after the table. */
  private static int drawTable(Canvas canvas, List<Row> rows) {
    int gap = Math.max(1, gap(rows, canvas.width()));
    int y = 0;
    for (Row row : rows) {
      int x = 0;
      for (int column = 0; column <= LAST; column++) {
        String text = row.cells().get(column);
        int width = width(rows, column);
        String cell = column == 2 || column == 3 ? Text.right(text, width) : text;
        Role role = column == 1 ? row.state() : row.role();
        if (cell.isEmpty() || x + Text.width(cell) <= canvas.width()) {
          canvas.put(x, y, cell, role);
        } else if (role != Role.COLUMN_HEAD) {
          for (String line : Text.wrap(text, canvas.width())) {
            canvas.putRight(canvas.width(), ++y, line, role);
          }
        }
        x += width + gap;
      }
      y++;
    }
    return y;
  }
}
