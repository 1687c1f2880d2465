package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.presenter.LedAgain;
import dev.kafkarecovery.screen.PartitionTable.Row;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.OverrideText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.SituationText;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.text.Words;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** The content of the main table's rows, before it is fitted into columns. */
final class TableCells {
  record Cell(String text, Role role) {
    static final Cell EMPTY = new Cell("", Role.TEXT);
  }

  /**
   * One row.
   *
   * @param outcome of a partition that is back online; it spans the last two columns
   */
  record Cells(Row row, Cell name, Cell leader, Cell loss, Cell step, Cell outcome) {
    boolean group() {
      return row.partition().isEmpty();
    }
  }

  private final Incident incident;
  private final PartitionTable table;
  private final boolean brief;

  /** With {@code brief}, lists of brokers are shortened or left out. */
  TableCells(Incident incident, PartitionTable table, boolean brief) {
    this.incident = incident;
    this.table = table;
    this.brief = brief;
  }

  Cells of(Row row) {
    return row.partition().map(id -> partition(row, id)).orElseGet(() -> group(row));
  }

  private Cells group(Row row) {
    PartitionGroup group = table.group(row.cause());
    Cell name = new Cell(SituationText.cause(row.cause()), Role.STRONG);
    Cell leaders = new Cell(leaders(group.leaders()), Role.TEXT);
    if (group.kind() == Decision.Kind.HAS_LEADER) {
      Cell alarms =
          group.alarms() == 0
              ? Cell.EMPTY
              : new Cell("▲ " + StatusText.toCheck(group.alarms()), Role.LOSS);
      return new Cells(row, name, leaders, Cell.EMPTY, Cell.EMPTY, alarms);
    }
    Decision first = table.example(row.cause());
    boolean overridden =
        row.cause().step() == Situation.Step.ELECT_WITHOUT_LOSS && !group.loss().none();
    Cell step =
        overridden
            ? new Cell(OverrideText.CHECK, Role.LOSS)
            : new Cell(SituationText.nextStep(row.cause(), first.timeLeft()), role(first));
    return new Cells(
        row, name, leaders, loss(group.leaders().isEmpty(), group.loss()), step, Cell.EMPTY);
  }

  private String leaders(List<Integer> leaders) {
    if (leaders.isEmpty()) {
      return "-";
    }
    String all = leaders.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return leaders.size() == 1 || all.length() <= (brief ? 8 : 13)
        ? all
        : leaders.iterator().next() + " +" + (leaders.size() - 1);
  }

  private Cell loss(boolean noLeader, DataLoss loss) {
    return noLeader
        ? new Cell("-", Role.DIM)
        : new Cell(
            brief ? DecisionText.briefLoss(loss) : DecisionText.loss(loss),
            loss.none() ? Role.DONE : Role.LOSS);
  }

  private static Role role(Decision decision) {
    return switch (decision.kind()) {
      case ELECT_IN_SYNC, HAS_LEADER -> Role.DONE;
      case AWAIT_BROKER -> Role.WAITING;
      case ELECT_NEWEST -> Role.TEXT;
      case UNDECIDED, NO_REPLICA -> Role.OFFLINE;
    };
  }

  private Cells partition(Row row, TopicPartition id) {
    Cell name = new Cell(id.toString(), Role.TEXT);
    return incident
        .decision(id)
        .map(decision -> offline(row, name, decision))
        .or(() -> incident.ledAgain(id).map(led -> online(row, name, led)))
        .orElseGet(() -> new Cells(row, name, Cell.EMPTY, Cell.EMPTY, Cell.EMPTY, Cell.EMPTY));
  }

  private static Cells online(Row row, Cell name, LedAgain led) {
    OptionalInt leader = led.decision().partition().leader();
    return new Cells(
        row,
        name,
        new Cell(leader.isPresent() ? "" + leader.getAsInt() : Words.UNKNOWN, Role.TEXT),
        Cell.EMPTY,
        Cell.EMPTY,
        led.alarm() ? new Cell("▲ " + led.how(), Role.LOSS) : new Cell(led.how(), Role.DONE));
  }

  private Cells offline(Row row, Cell name, Decision decision) {
    OptionalInt chosen = incident.leader(decision);
    Cell leader = new Cell(chosen.isEmpty() ? "-" : "" + chosen.getAsInt(), Role.TEXT);
    Optional<LeaderChoice.Named> named = incident.override(decision);
    if (named.isPresent()) {
      leader =
          new Cell(
              "%s (%s)".formatted(leader.text(), OverrideText.origin(named.get())),
              incident.obstacle(decision).isEmpty() ? Role.OVERRIDE : Role.LOSS);
    }
    return new Cells(
        row,
        name,
        leader,
        loss(chosen.isEmpty(), incident.loss(decision)),
        remark(decision.id()),
        Cell.EMPTY);
  }

  private Cell remark(TopicPartition id) {
    if (incident.isBeingElected(id)) {
      return new Cell(RunText.BEING_ELECTED, Role.WAITING);
    }
    Optional<ElectionResult> obstacle = incident.decision(id).flatMap(incident::obstacle);
    if (obstacle.isPresent()) {
      return new Cell("✖ cannot lead: " + ResultText.clause(obstacle.get()), Role.LOSS);
    }
    Optional<ElectionResult> failure = incident.failure(id);
    if (failure.isPresent()) {
      return new Cell("✖ " + ResultText.clause(failure.get()), Role.LOSS);
    }
    return incident.note(id).isEmpty()
        ? Cell.EMPTY
        : new Cell("note: " + incident.note(id), Role.DIM);
  }
}
