package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.LostWrites;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.partitions.StatusText;
import dev.kafkarecovery.text.results.OverrideText;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** The content of the main table's rows, before it is fitted into columns. */
final class TableCells {
  private static final Cell ALL_RECORDS = new Cell("all", Role.LOSS);

  private static final Cell FAILED = new Cell("✖", Role.LOSS);

  record Cell(String text, Role role) {
    static final Cell EMPTY = new Cell("", Role.TEXT);

    int width() {
      return Text.width(text);
    }
  }

  /**
   * One row.
   *
   * @param phrases what runs across the columns: a group's heading, or a partition's failure or
   *     outcome
   * @param others the replicas besides the new leader, the one that decides the loss first
   */
  record Cells(
      TableRows.Row row,
      Cell mark,
      Cell name,
      List<Cell> phrases,
      ReplicaCells leader,
      List<ReplicaCells> others,
      Cell size,
      Cell loss,
      Cell remark) {
    static Cells across(TableRows.Row row, Cell name, List<Cell> phrases, Cell size, Cell loss) {
      return new Cells(
          row, Cell.EMPTY, name, phrases, ReplicaCells.NONE, List.of(), size, loss, Cell.EMPTY);
    }

    ReplicaCells other(int place) {
      return place < others.size() ? others.get(place) : ReplicaCells.NONE;
    }

    /** Marks that there are other replicas from this place on. */
    Cell hidden(int place) {
      return place < others.size() ? new Cell("…", Role.DIM) : Cell.EMPTY;
    }

    String phraseText() {
      return phrases.stream().map(Cell::text).collect(Collectors.joining(" "));
    }
  }

  private static final int WIDEST_NOTE = 36;

  private final ConsoleState state;
  private final PartitionTable table;

  TableCells(ConsoleState state, PartitionTable table) {
    this.state = state;
    this.table = table;
  }

  Cells of(TableRows.Row row) {
    if (row.more() > 0) {
      return Cells.across(row, Cell.EMPTY, List.of(), Cell.EMPTY, Cell.EMPTY);
    }
    return row.partition().map(id -> partition(row, id)).orElseGet(() -> group(row));
  }

  /** A row and, for a group, its partitions as plain text, with all their columns. */
  List<String> text(TableRows.Row row) {
    List<String> lines = new ArrayList<>();
    List<Cells> rows = new ArrayList<>();
    if (row.entry().isPresent()) {
      rows.add(of(row));
    } else {
      Cells heading = group(new TableRows.Row(row.group(), Optional.empty(), 0));
      String loss = heading.loss().text();
      if (heading.phrases().isEmpty()) {
        rows.add(heading);
      } else {
        lines.add(heading.phraseText() + (loss.isEmpty() ? "" : ". Truncated if elected: " + loss));
      }
      for (PartitionIndex.Entry entry : row.group().entries()) {
        rows.add(of(new TableRows.Row(row.group(), Optional.of(entry), 0)));
      }
    }
    List<Column> columns = new ArrayList<>(table.columns());
    columns.add(Column.left("", Cells::remark, Column.NEVER));
    columns.add(Column.left("", cells -> new Cell(cells.phraseText(), Role.TEXT), Column.NEVER));
    columns.removeIf(
        column -> rows.stream().allMatch(cells -> column.cell().apply(cells).width() == 0));
    TextTable text = new TextTable();
    for (Column column : columns) {
      String section = column.section().orElse("").toUpperCase(Locale.ROOT);
      text.column(
          section.isEmpty() ? column.title() : section + ": " + column.title(), column.align());
    }
    for (Cells cells : rows) {
      text.row(
          columns.stream().map(column -> column.cell().apply(cells).text()).toArray(String[]::new));
    }
    lines.addAll(text.lines());
    return lines;
  }

  private Cells group(TableRows.Row row) {
    PartitionGroup group = row.group();
    String name = "%s (%s)".formatted(group.key().title(), Words.number(group.entries().size()));
    if (group.key().online()) {
      List<Cell> phrases = List.of(new Cell(name, Role.STRONG));
      return Cells.across(row, Cell.EMPTY, phrases, Cell.EMPTY, Cell.EMPTY);
    }
    Cell size = size(group.size() == 0 && group.entries().get(0).size < 0 ? -1 : group.size());
    if (table.comparesWaiting()) {
      Cell topic = new Cell(group.key().title(), Role.STRONG);
      return new Cells(
          row,
          Cell.EMPTY,
          topic,
          List.of(),
          ReplicaCells.NONE,
          List.of(),
          size,
          Cell.EMPTY,
          failures(group));
    }
    DataLoss loss = group.loss();
    List<Cell> phrases =
        new ArrayList<>(
            List.of(
                new Cell(name, Role.STRONG),
                group.key().alarming() ? Cell.EMPTY : failures(group)));
    phrases.remove(Cell.EMPTY);
    return Cells.across(
        row,
        Cell.EMPTY,
        phrases,
        size,
        group.count(profile -> profile.cause().step() != OfflineCase.Recommendation.RECREATE) == 0
            ? ALL_RECORDS
            : loss(group.count(profile -> profile.leader().isPresent()) == 0, loss));
  }

  private static Cell failures(PartitionGroup group) {
    int stuck = group.count(PartitionIndex.Profile::stuck);
    int failed =
        group.count(
            profile -> profile.failure() == PartitionIndex.Failure.PRESENT && !profile.stuck());
    int past =
        group.count(
            profile -> profile.failure() == PartitionIndex.Failure.PAST && !profile.stuck());
    return stuck + failed + past == 0
        ? Cell.EMPTY
        : new Cell(
            (stuck + failed > 0 ? "✖ " : "") + StatusText.failures(failed, stuck, past),
            stuck + failed > 0 ? Role.LOSS : Role.DIM);
  }

  private static Cell size(long bytes) {
    return new Cell(bytes < 0 ? Words.UNKNOWN : Words.size(bytes), Role.TEXT);
  }

  private static Cell loss(boolean noLeader, DataLoss loss) {
    if (noLeader) {
      return new Cell("-", Role.DIM);
    }
    if (loss.none() && loss.abandoned() > 0) {
      return new Cell(Words.number(loss.abandoned()) + " abandoned", Role.WAITING);
    }
    return new Cell(LossText.briefLoss(loss.withAbandoned()), loss.none() ? Role.DONE : Role.LOSS);
  }

  /**
   * The same without the unit, which the group's total has. If no record is counted, the time of
   * the last kept one stands in.
   */
  private Cell count(Decision decision, OptionalInt leader, DataLoss loss) {
    if (leader.isEmpty() || loss.none() || loss.lost().isEmpty()) {
      return loss(leader.isEmpty(), loss);
    }
    if (loss.withAbandoned().lost().orElseThrow() > 0) {
      return new Cell(LossText.withoutUnit(loss.withAbandoned()), Role.LOSS);
    }
    Instant now = state.snapshot().orElseThrow().takenAt();
    return LostWrites.before(now, decision.partition(), leader.getAsInt(), loss)
        .map(writes ->
            new Cell(
                "after " + Words.time(writes.after(), now) + (writes.orEarlier() ? "?" : ""),
                Role.LOSS))
        .orElseGet(() -> loss(/* noLeader= */ false, loss));
  }

  private Cells partition(TableRows.Row row, TopicPartition id) {
    Cell name = new Cell(id.toString(), Role.TEXT);
    Optional<Decision> decision = state.decision(id);
    if (decision.isPresent()) {
      return offline(row, name, decision.get());
    }
    Optional<Cell> outcome =
        state
            .elections()
            .recovered(id)
            .map(led ->
                led.alarm()
                    ? new Cell("▲ " + led.how(), Role.LOSS)
                    : new Cell(led.how(), Role.DONE));
    return Cells.across(row, name, outcome.stream().toList(), Cell.EMPTY, Cell.EMPTY);
  }

  private Cells offline(TableRows.Row row, Cell name, Decision decision) {
    OptionalInt chosen = state.leader(decision);
    Optional<LeaderChoice.Named> named = state.override(decision);
    Optional<ElectionResult> failure = state.elections().failure(decision.id());
    boolean past = failure.filter(result -> state.isPast(result, decision)).isPresent();
    Optional<ElectionResult> blocker = state.blocker(decision);
    Cell mark = named.isPresent() ? new Cell("✎", Role.OVERRIDE) : Cell.EMPTY;
    List<Cell> phrases = new ArrayList<>();
    if (state.elections().isBeingElected(decision.id())) {
      phrases.add(new Cell(RunText.BEING_ELECTED, Role.WAITING));
    } else if (failure.isPresent() && !past) {
      mark = FAILED;
      phrases.add(new Cell(ResultText.failure(failure.get()), Role.LOSS));
    } else if (blocker.isPresent()) {
      mark = FAILED;
      phrases.add(new Cell(OverrideText.stuckRow(named.orElseThrow(), blocker.get()), Role.LOSS));
    }
    String note = state.note(decision.id());
    Cell remark = Cell.EMPTY;
    if (past) {
      remark = new Cell(RunText.FAILED_EARLIER, Role.DIM);
    } else if (named.isPresent() || !note.isEmpty()) {
      String words =
          named.map(OverrideText::origin).orElse("note") + (note.isEmpty() ? "" : ": " + note);
      remark =
          new Cell(Text.cutWords(words, WIDEST_NOTE), named.isPresent() ? Role.OVERRIDE : Role.DIM);
    }
    DataLoss loss = state.loss(decision);
    int leader = chosen.orElse(-1);
    List<ReplicaCells> others = new ArrayList<>();
    for (Replica replica : ReplicaCells.others(decision, leader, loss)) {
      others.add(replica(decision, replica, leader));
    }
    return new Cells(
        row,
        mark,
        name,
        phrases,
        decision
            .partition()
            .replica(leader)
            .map(replica -> replica(decision, replica, leader))
            .orElse(ReplicaCells.NO_LEADER),
        others,
        size(PartitionIndex.size(decision.partition())),
        decision.allLost() ? ALL_RECORDS : count(decision, chosen, loss),
        remark);
  }

  private ReplicaCells replica(Decision decision, Replica replica, int leader) {
    return ReplicaCells.of(
        decision.id(),
        replica,
        state.recovery(replica.broker()),
        ReplicaCells.leaderLog(decision.partition(), leader),
        replica.broker() == leader);
  }
}
