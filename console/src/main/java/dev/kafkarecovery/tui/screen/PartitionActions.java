package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.PromptScreen;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What the main screen's keys do with the selected partitions, or those under the cursor. */
record PartitionActions(
    App app, Session session, PartitionTable table, StepsPane steps, Cursor cursor) {
  /** The selected partitions, else those of the row or the step under the cursor. */
  private List<TopicPartition> targets() {
    if (cursor.onTable() || table.selection().count() > 0) {
      return table.targets().map(Decision::id).toList();
    }
    return steps.cursor().step().map(Step::partitions).orElse(List.of());
  }

  void select() {
    if (!cursor.onTable()) {
      table.select(table.selection().count() > 0 ? List.of() : targets());
      return;
    }
    table.toggleSelected();
    if (table.cursor().flatMap(TableRows.Row::partition).isPresent()) {
      table.move(1);
    }
  }

  Optional<String> nothingHere() {
    boolean ofTable = cursor.onTable() || table.selection().count() > 0;
    boolean any =
        ofTable
            ? table.hasTargets()
            : steps.cursor().step().filter(step -> !step.groups().isEmpty()).isPresent();
    return any ? Optional.empty() : Optional.of("No offline partition is selected.");
  }

  /** {@code elect (82 of 84)}, where some of the partitions have nobody to elect. */
  String electLabel() {
    int electable = table.count(PartitionIndex.Profile::electable);
    int all = table.count(PartitionIndex.Profile::offline);
    if (electable == 0) {
      return anyAllLost() ? "create empty replicas" : "elect";
    }
    List<Integer> beingRead =
        new ArrayList<>(session.state().advice().nodesTo(Action.AWAIT_VERDICT));
    for (BrokerRecovery node : session.state().recovery().values()) {
      if (node.start().pending()) {
        beingRead.add(node.broker());
      }
    }
    Predicate<OfflineCase> early =
        cause -> !cause.allowsElection() || !Collections.disjoint(cause.actOn(), beingRead);
    boolean advised =
        table.count(profile -> profile.electable() && early.test(profile.cause())) == 0;
    return (app.readOnly() ? "review (" : advised ? "elect (" : "elect anyway (")
        + Words.number(electable)
        + (electable == all ? "" : " of " + Words.number(all))
        + ")";
  }

  private boolean anyAllLost() {
    return table.count(profile -> profile.cause().step() == OfflineCase.Recommendation.RECREATE)
        > 0;
  }

  Optional<String> notElectable() {
    if (nothingHere().isPresent()
        || table.count(PartitionIndex.Profile::electable) > 0
        || anyAllLost()) {
      return nothingHere();
    }
    if (table.count(PartitionIndex.Profile::stuck) > 0) {
      return Optional.of("The designated leader cannot lead: wait, or press o to choose another.");
    }
    return Optional.of(
        table.count(profile -> profile.leader().isPresent()) > 0
            ? "A leader is being elected: wait for the result."
            : "No replica can be elected here yet: see the next step.");
  }

  void review() {
    if (table.count(PartitionIndex.Profile::electable) == 0) {
      session.elections().reviewEmptyReplicas(targets());
    } else {
      session.elections().review(targets());
    }
  }

  void lostBrokers() {
    List<Integer> awaited = steps.cursor().step().map(Step::nodes).orElse(List.of());
    if (cursor.onTable() || awaited.isEmpty()) {
      awaited =
          targets().stream()
              .findFirst()
              .flatMap(session.state()::decision)
              .map(Decision::brokers)
              .orElse(List.of());
    }
    app.open(new LostBrokersScreen(app, session, awaited));
  }

  void note() {
    List<TopicPartition> ids = targets();

    String first = session.state().note(ids.get(0));
    app.open(
        new PromptScreen(
            app,
            "Note for " + Words.count(ids.size(), "partition"),
            "Why this election? It is written to the plan and the journal.",
            first,
            text -> {
              session.state().choices().note(ids, text);
              return Optional.empty();
            }));
  }

  void chooseLeader() {
    app.open(new LeaderScreen(app, session.state(), targets()));
  }

  void exportPlan() {
    session.files().exportPlan(table.selection().count() == 0 ? List.of() : targets());
  }
}
