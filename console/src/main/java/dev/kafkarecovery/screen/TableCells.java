package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.OverrideText;
import dev.kafkarecovery.text.ReplicaText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.SituationText;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The content of the main table's rows, before it is fitted into columns. */
final class TableCells {
  record Cell(String text, Role role) {
    static final Cell EMPTY = new Cell("", Role.TEXT);

    int width() {
      return Text.width(text);
    }
  }

  /**
   * A replica.
   *
   * @param end the log end, as it is or was last seen
   */
  record ReplicaCell(
      int broker, boolean leads, String end, String epoch, String source, Role role) {
    /** For a copy of the row. */
    String text() {
      return Stream.of((leads ? "●" : "") + broker, end, epoch, source)
          .filter(part -> !part.isEmpty())
          .collect(Collectors.joining(" "));
    }
  }

  /**
   * One row.
   *
   * @param remark a group's counts of failures, or a partition's failure or outcome
   * @param briefLoss the loss without the brokers that could not be read
   * @param replicas the new leader's first, then the newest
   */
  record Cells(
      TableRows.Row row,
      Cell mark,
      Cell name,
      Cell remark,
      List<ReplicaCell> replicas,
      Cell size,
      Cell leader,
      Cell loss,
      Cell briefLoss,
      Cell step) {
    static Cells plain(TableRows.Row row, Cell name, Cell remark) {
      return new Cells(
          row,
          Cell.EMPTY,
          name,
          remark,
          List.of(),
          Cell.EMPTY,
          Cell.EMPTY,
          Cell.EMPTY,
          Cell.EMPTY,
          Cell.EMPTY);
    }
  }

  private static final int LEADERS_WIDTH = 9;

  private final Incident incident;
  private final PartitionTable table;
  private final Instant now;

  TableCells(Incident incident, PartitionTable table, Instant now) {
    this.incident = incident;
    this.table = table;
    this.now = now;
  }

  Cells of(TableRows.Row row) {
    if (row.more() > 0) {
      return Cells.plain(
          row, new Cell("… %s more".formatted(Words.number(row.more())), Role.DIM), Cell.EMPTY);
    }
    return row.partition().map(id -> partition(row, id)).orElseGet(() -> group(row));
  }

  /** A row and, for a group, its partitions as plain text. */
  List<String> text(TableRows.Row row) {
    TextTable text = new TextTable();
    Stream.of("PARTITION", "REPLICAS: broker, log end, epoch", "LEADER", "DATA LOSS", "NEXT STEP")
        .forEach(title -> text.column(title, TextTable.Align.LEFT));
    List<TableRows.Row> rows =
        row.entry().isPresent()
            ? List.of(row)
            : Stream.concat(
                    Stream.of(new TableRows.Row(row.group(), Optional.empty(), 0)),
                    row.group().entries().stream()
                        .map(entry -> new TableRows.Row(row.group(), Optional.of(entry), 0)))
                .toList();
    for (TableRows.Row one : rows) {
      Cells cells = of(one);
      text.row(
          (one.heading() ? Words.number(one.group().entries().size()) + " " : "")
              + cells.name().text(),
          cells.replicas().stream().map(ReplicaCell::text).collect(Collectors.joining(", ")),
          cells.leader().text(),
          cells.loss().text(),
          (cells.step().text() + " " + cells.remark().text()).strip());
    }
    return text.lines();
  }

  /**
   * The first partition of a part of a group, with its latest time left. If it has left the group
   * since the last update, it is taken as it was: what is said of it must hold for the others.
   */
  Decision example(PartitionGroup.Part part) {
    return incident
        .shown(part.example().id())
        .filter(latest -> Situation.of(latest).equals(part.profile().cause()))
        .orElse(part.example());
  }

  private Cells group(TableRows.Row row) {
    PartitionGroup group = row.group();
    Cell name =
        new Cell(
            group.key().topic().or(() -> group.key().cause().map(SituationText::cause)).orElse(""),
            Role.STRONG);
    if (group.key().online()) {
      int alarms = group.count(PartitionIndex.Profile::alarm);
      return Cells.plain(
          row,
          name,
          alarms == 0 ? Cell.EMPTY : new Cell("▲ " + StatusText.toCheck(alarms), Role.LOSS));
    }
    NavigableSet<Integer> leaders = group.leaders();
    DataLoss loss = group.loss();
    return new Cells(
        row,
        Cell.EMPTY,
        name,
        failures(group),
        List.of(),
        size(group.size() == 0 && group.entries().get(0).size < 0 ? -1 : group.size()),
        new Cell(leaders(leaders), Role.TEXT),
        loss(leaders.isEmpty(), loss, DecisionText::loss),
        loss(leaders.isEmpty(), loss, DecisionText::briefLoss),
        steps(group, loss));
  }

  private static Cell failures(PartitionGroup group) {
    int stuck = group.count(PartitionIndex.Profile::stuck);
    int failed =
        group.count(one -> one.failure() == PartitionIndex.Failure.PRESENT && !one.stuck());
    int past = group.count(one -> one.failure() == PartitionIndex.Failure.PAST && !one.stuck());
    return stuck + failed + past == 0
        ? Cell.EMPTY
        : new Cell(
            (stuck + failed > 0 ? "✖ " : "") + StatusText.failures(failed, stuck, past),
            stuck + failed > 0 ? Role.LOSS : Role.DIM);
  }

  /** The next step; for a topic with several, each with its number of partitions. */
  private Cell steps(PartitionGroup group, DataLoss loss) {
    Map<Situation, List<PartitionGroup.Part>> causes = new LinkedHashMap<>();
    group
        .parts()
        .forEach(
            part ->
                causes.computeIfAbsent(part.profile().cause(), any -> new ArrayList<>()).add(part));
    if (causes.keySet().stream()
            .allMatch(cause -> cause.step() == Situation.Step.ELECT_WITHOUT_LOSS)
        && !loss.none()) {
      return new Cell(OverrideText.CHECK, Role.LOSS);
    }
    Map<Cell, Integer> steps = new LinkedHashMap<>();
    causes.forEach(
        (cause, parts) ->
            steps.merge(
                step(cause, example(parts.get(0))),
                parts.stream().mapToInt(PartitionGroup.Part::count).sum(),
                Integer::sum));
    return steps.size() == 1
        ? steps.keySet().iterator().next()
        : new Cell(
            steps.entrySet().stream()
                .map(one -> one.getKey().text() + " (" + Words.number(one.getValue()) + ")")
                .collect(Collectors.joining("; ")),
            Role.TEXT);
  }

  private Cell step(Situation cause, Decision example) {
    Role role =
        cause.step() == Situation.Step.WAIT_FOR_MORE || cause.step() == Situation.Step.WAIT
            ? Role.WAITING
            : switch (cause.kind()) {
              case ELECT_IN_SYNC, HAS_LEADER -> Role.DONE;
              case AWAIT_BROKER -> Role.WAITING;
              case ELECT_NEWEST -> Role.TEXT;
              case UNDECIDED, NO_REPLICA -> Role.OFFLINE;
            };
    return new Cell(SituationText.nextStep(cause, example, incident.recovery()), role);
  }

  private static String leaders(NavigableSet<Integer> leaders) {
    if (leaders.isEmpty()) {
      return "-";
    }
    String all = leaders.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return leaders.size() == 1 || all.length() <= LEADERS_WIDTH
        ? all
        : leaders.first() + " +" + (leaders.size() - 1);
  }

  private static Cell size(long bytes) {
    return new Cell(bytes < 0 ? Words.UNKNOWN : Words.size(bytes), Role.TEXT);
  }

  private static Cell loss(boolean noLeader, DataLoss loss, Function<DataLoss, String> words) {
    return noLeader
        ? new Cell("-", Role.DIM)
        : new Cell(words.apply(loss), loss.none() ? Role.DONE : Role.LOSS);
  }

  private Cells partition(TableRows.Row row, TopicPartition id) {
    Cell name = new Cell(id.toString(), Role.TEXT);
    return incident
        .decision(id)
        .map(decision -> offline(row, name, decision))
        .orElseGet(
            () ->
                Cells.plain(
                    row,
                    name,
                    incident
                        .ledAgain(id)
                        .map(
                            led ->
                                led.alarm()
                                    ? new Cell("▲ " + led.how(), Role.LOSS)
                                    : new Cell(led.how(), Role.DONE))
                        .orElse(Cell.EMPTY)));
  }

  private Cells offline(TableRows.Row row, Cell name, Decision decision) {
    OptionalInt chosen = incident.leader(decision);
    Optional<LeaderChoice.Named> named = incident.override(decision);
    Optional<ElectionResult> failure = incident.failure(decision.id());
    boolean past = failure.filter(one -> incident.isPast(one, decision)).isPresent();
    boolean electing = incident.isBeingElected(decision.id());
    Cell remark =
        incident
            .obstacle(decision)
            .map(why -> OverrideText.stuckRow(named.orElseThrow(), why))
            .or(() -> failure.filter(any -> !past && !electing).map(ResultText::failure))
            .map(words -> new Cell(words, Role.LOSS))
            .orElse(Cell.EMPTY);
    Cell mark =
        !remark.text().isEmpty()
            ? new Cell("✖", Role.LOSS)
            : named.isPresent() ? new Cell("✎", Role.OVERRIDE) : Cell.EMPTY;
    String note = incident.note(decision.id());
    Cell step;
    if (electing) {
      step = new Cell(RunText.BEING_ELECTED, Role.WAITING);
    } else if (past) {
      step = new Cell(RunText.FAILED_EARLIER, Role.DIM);
    } else if (named.isPresent() || !note.isEmpty()) {
      step =
          new Cell(
              named.map(OverrideText::origin).orElse("note") + (note.isEmpty() ? "" : ": " + note),
              named.isPresent() ? Role.OVERRIDE : Role.DIM);
    } else {
      step =
          table.view() == PartitionTable.View.CAUSE
              ? Cell.EMPTY
              : step(Situation.of(decision), decision);
    }
    DataLoss loss = incident.loss(decision);
    return new Cells(
        row,
        mark,
        name,
        remark,
        replicas(decision, chosen.orElse(-1)),
        size(PartitionIndex.size(decision.partition())),
        new Cell(chosen.isEmpty() ? "-" : String.valueOf(chosen.getAsInt()), Role.TEXT),
        loss(chosen.isEmpty(), loss, DecisionText::loss),
        loss(chosen.isEmpty(), loss, DecisionText::briefLoss),
        step);
  }

  private List<ReplicaCell> replicas(Decision decision, int leader) {
    List<Replica> ranked = ReplicaRanking.rankSeen(decision.partition());
    List<ReplicaCell> cells = new ArrayList<>(ranked.size());
    for (Replica replica : ranked) {
      boolean leads = replica.broker() == leader;
      String source =
          ReplicaText.source(
              replica, Optional.ofNullable(incident.recovery().get(replica.broker())), now);
      Optional<ReplicaLog> log = replica.latestLog();
      Optional<Long> provisional =
          Optional.ofNullable(incident.recovery().get(replica.broker()))
              .filter(any -> log.isEmpty())
              .map(one -> one.start().loadedEnds().get(decision.id()));
      if (provisional.isPresent()) {
        cells.add(
            new ReplicaCell(
                replica.broker(),
                false,
                Words.number(provisional.get()),
                "",
                "provisional",
                Role.WAITING));
        continue;
      }
      Role role =
          leads
              ? Role.STRONG
              : replica.lastSeen().isPresent()
                  ? Role.WAITING
                  : log.isPresent() ? Role.TEXT : Role.DIM;
      cells.add(
          leads ? 0 : cells.size(),
          new ReplicaCell(
              replica.broker(),
              leads,
              log.map(known -> Words.number(known.endOffset())).orElse(Words.UNKNOWN),
              log.filter(known -> known.lastEpoch() != ReplicaLog.NO_EPOCH)
                  .map(known -> "e" + known.lastEpoch())
                  .orElse(""),
              source,
              role));
    }

    return cells;
  }
}
