package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.BrokerRecovery;
import java.util.List;

/** The main screen's one cursor, which moves through the brokers, the steps and the partitions. */
final class Cursor {
  /** Where it is, from top to bottom. */
  enum Pane {
    BROKERS,
    STEPS,
    PARTITIONS
  }

  private final Session session;
  private final StepsPane steps;
  private final PartitionTable table;
  private Pane pane = Pane.STEPS;
  private int started;
  private int failedRuns;
  private boolean offline;

  Cursor(Session session, StepsPane steps, PartitionTable table) {
    this.session = session;
    this.steps = steps;
    this.table = table;
  }

  /** A confirmed change uses up the selection, and leads on to the next step or to its failures. */
  void update() {
    boolean anyOffline = !session.state().decisions().isEmpty();
    if (started != session.operations().started() || offline != anyOffline) {
      started = session.operations().started();
      offline = anyOffline;
      table.select(List.of());
      toCurrentStep();
    }
    if (failedRuns != session.elections().failedRuns()) {
      failedRuns = session.elections().failedRuns();
      if (table.showFailures()) {
        toPartitions();
      }
    }
    if (on(Pane.BROKERS) && !anyFault()) {
      toCurrentStep();
    }
  }

  boolean on(Pane wanted) {
    return pane == wanted;
  }

  boolean onTable() {
    return on(Pane.PARTITIONS);
  }

  void toCurrentStep() {
    pane = Pane.STEPS;
    steps.follow();
  }

  void toPartitions() {
    if (!table.rows().isEmpty()) {
      pane = Pane.PARTITIONS;
      steps.follow();
    }
  }

  void tab() {
    if (on(Pane.STEPS) && steps.following()) {
      toPartitions();
    } else {
      toCurrentStep();
    }
  }

  /** Within the table, from wherever the cursor is. */
  void jump(int rows) {
    toPartitions();
    table.move(rows);
  }

  void down() {
    if (onTable()) {
      table.move(1);
    } else if (on(Pane.BROKERS)) {
      toCurrentStep();
    } else if (!steps.move(1)) {
      jump(-table.rows().size());
    }
  }

  void up() {
    if (onTable() && table.position() > 0) {
      table.move(-1);
    } else if (onTable()) {
      toCurrentStep();
    } else if (on(Pane.STEPS) && !steps.move(-1) && anyFault()) {
      pane = Pane.BROKERS;
      steps.follow();
    }
  }

  private boolean anyFault() {
    return session.state().recovery().values().stream().anyMatch(BrokerRecovery::willNotStart);
  }
}
