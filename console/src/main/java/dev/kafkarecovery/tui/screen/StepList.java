package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.OfflineGroup;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.operation.salvage.SaveOperation;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.CostText;
import dev.kafkarecovery.text.partitions.DecisionText;
import dev.kafkarecovery.text.steps.AdviceStepText;
import dev.kafkarecovery.text.steps.RecoveringText;
import dev.kafkarecovery.tui.presenter.CheckPresenter;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.presenter.RecordSum;
import dev.kafkarecovery.tui.presenter.SavePresenter;
import dev.kafkarecovery.tui.presenter.StepRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The way to the end of the incident: the steps that have ended, the advisor's, and "Done". */
final class StepList {
  static final String DONE = "DONE";

  /**
   * A row at its place in the list.
   *
   * @param step the advisor's, if it is one
   * @param caveat shown under the cursor only
   */
  record Item(StepRow row, Optional<Step> step, String caveat) {
    static Item of(StepRow row) {
      return new Item(row, Optional.empty(), "");
    }

    private boolean manualFinding() {
      return step.flatMap(Step::finding).isPresent()
          && row.state() == StepRow.State.OPEN
          && row.review().isEmpty();
    }

    /**
     * The row while the cursor is elsewhere. The conditions of a broker's return take many words.
     */
    StepRow brief() {
      boolean aboutBrokers =
          step.isPresent()
              && step.get().action() != Action.SAVE
              && !step.get().nodes().isEmpty()
              && step.get().stage().compareTo(Stage.SAFE_STARTS) >= 0
              && step.get().stage().compareTo(Stage.OTHER_LOGS) <= 0
              && !step.get().groups().isEmpty();
      return aboutBrokers
          ? StepRow.of(
              row.key(),
              row.state(),
              row.title(),
              "concerns " + Words.count(step.get().partitionCount(), "partition"),
              row.details())
          : row;
    }
  }

  private final Session session;
  private final List<Item> items = new ArrayList<>();
  private int current;
  private int last;

  /** The advice is worded once, since most frames show the same. */
  private @Nullable Advice worded;

  private List<Item> advised = List.of();
  private RecordsAtRisk atRisk;
  private boolean anyWithoutNextLeader;

  StepList(Session session) {
    this.session = session;
    atRisk = session.state().advice().atRisk();
    update();
  }

  void update() {
    Advice advice = session.state().advice();
    if (!advice.equals(worded)) {
      worded = advice;
      advised = word(advice);
      atRisk = advice.atRisk();
      anyWithoutNextLeader = advice.partitions().anyWithoutNextLeader();
    }
    items.clear();
    for (String change : session.checks().earlier()) {
      items.add(
          Item.of(
              StepRow.of(
                  change, StepRow.State.FINISHED, change, "by another run", List.of(change))));
    }
    session.operations().finished().forEach(row -> items.add(Item.of(row)));
    current = items.size();
    List<StepRow> rows = new ArrayList<>(session.steps());
    // Advice from a state that may have passed is not shown.
    boolean holds = session.live() || session.saved() || advice.cluster().isEmpty();
    if (holds) {
      advised.forEach(item -> addOnce(withReview(item, rows)));
    }
    items.addAll(
        current,
        rows.stream().filter(row -> row.state() == StepRow.State.RUNNING).map(Item::of).toList());

    if (items.size() == current) {
      uncertainty().ifPresent(row -> items.add(Item.of(row)));
    }
    last = items.size();
    List<String> checked =
        done()
            ? session.checks().coverage()
            : List.of("Further steps can appear as the earlier ones are taken.");
    items.add(
        Item.of(
            StepRow.of(
                DONE,
                done() ? StepRow.State.FINISHED : StepRow.State.OPEN,
                "Done",
                done() ? "" : "not yet",
                checked)));
    rows.stream()
        .filter(row -> row.state() == StepRow.State.OPTIONAL)
        .forEach(row -> items.add(Item.of(row)));
  }

  /** Several findings can ask for the same by hand, and then share a row. */
  private void addOnce(Item item) {
    for (int i = current; i < items.size(); i++) {
      Item other = items.get(i);
      if (item.manualFinding()
          && other.manualFinding()
          && item.row().title().equals(other.row().title())) {
        items.set(i, new Item(other.row().joining(item.row()), other.step(), other.caveat()));
        return;
      }
    }
    items.add(item);
  }

  private List<Item> word(Advice advice) {
    List<Item> words = new ArrayList<>();
    List<Integer> mayBeLost = advice.nodesTo(Action.DECLARE_LOST);
    boolean offered = false;
    boolean copies = false;
    for (Step step : advice.outline()) {
      // The console checks by itself, and its elections have rows of their own.
      boolean automatic =
          step.action() == Action.AWAIT_ELECTIONS
              || (step.action() == Action.CHECK && advice.cluster().isPresent());
      if (automatic || (offered && step.action() == Action.DECLARE_LOST)) {
        continue;
      }
      AdviceStepText text = new AdviceStepText(advice, step);
      String caveat = text.caveat() + StepKeys.hint(advice, step);
      if (step.action() != Action.DECLARE_LOST && !Collections.disjoint(step.nodes(), mayBeLost)) {
        offered = true;
        caveat += " Press b if a broker will not return.";
      }
      boolean unsaved = step.action() == Action.ELECT && !step.loss().none() && !session.salvages();
      String cost = unsaved ? new CostText(advice.cost(step).unsaved()).brief() : text.why();
      if (step.action() == Action.RECREATE && !session.salvages()) {
        cost = AdviceStepText.LOST_WITHOUT_SAVE;
      }
      copies |= step.action() == Action.COPY_SEGMENTS;
      if (copies && step.action() == Action.ELECT && advice.cost(step).remote()) {
        cost = "the loss depends on those segments";
      }
      String key =
          List.of(
                  step.action(),
                  step.stage(),
                  step.nodes(),
                  step.offlineCase(),
                  step.finding().map(Finding::kind))
              .toString();
      words.add(
          new Item(
              StepRow.of(
                  key,
                  StepRow.State.OPEN,
                  title(text, unsaved),
                  cost,
                  step.action() == Action.READ_SOURCES ? text.failures() : examples(step)),
              Optional.of(step),
              caveat.strip()));
    }
    return words;
  }

  private String title(AdviceStepText text, boolean unsaved) {
    Step step = text.step();
    if (DownBrokerQuestion.mayWait(text.advice(), step)
        && session.state().choices().awaits(step.nodes())) {
      return "wait for " + Words.brokers(step.nodes());
    }
    return unsaved && step.insteadOfWaiting() ? RecoveringText.withoutSave(step) : text.what();
  }

  /** The reasons for one partition of each cause. */
  private List<String> examples(Step step) {
    if (step.forbidsUncleanElections()) {
      return List.of("c shows the command, and y copies it. This step ends by itself afterwards.");
    }
    ConsoleState state = session.state();
    List<String> lines = new ArrayList<>();
    new AdviceStepText(state.advice(), step).restartWarning().ifPresent(lines::add);
    Set<OfflineCase> told = new HashSet<>();
    for (OfflineGroup group : step.groups()) {
      if (!state.advice().electedByKafka(group.first()) && told.add(group.offlineCase())) {
        Decision example = state.decision(group.first().id()).orElse(group.first());
        lines.add(
            "For example %s: %s"
                .formatted(
                    example.id(),
                    String.join(
                        " ",
                        DecisionText.sentences(example, state.leader(example), state.recovery()))));
      }
    }
    if (!lines.isEmpty() && step.action() != Action.ELECT && step.action() != Action.RECREATE) {
      lines.add(
          "To take a later step meanwhile, move the cursor to it. To review an election all the same, select partitions with space, and press c.");
    }
    return List.copyOf(lines);
  }

  /** Takes the step's row out of these, if it has one. */
  private static Item withReview(Item item, List<StepRow> rows) {
    Step step = item.step().orElseThrow();
    for (int i = 0; i < rows.size(); i++) {
      if (rows.get(i).takes(step)) {
        StepRow row = rows.remove(i);
        // The row of a save counts its own records, which can be more than the step's.
        boolean prepares =
            step.action() == Action.SAVE
                && row.review().isEmpty()
                && !row.key().equals(SavePresenter.KEY);
        boolean awaitsMove = step.movesReplicas() && row.state() != StepRow.State.RUNNING;
        return new Item(
            prepares || awaitsMove ? row.titled(item.row().title()) : row,
            item.step(),
            item.caveat());
      }
    }
    return item;
  }

  /** Why the screen cannot say "Done" although it lists no step: the advice may have passed. */
  private Optional<StepRow> uncertainty() {
    Advice advice = session.state().advice();
    if (session.saved()) {
      return unknown("Check the live cluster", "this is a saved snapshot");
    }
    if (!session.live()) {
      return unknown("Wait for the cluster to answer", "what is shown may have passed");
    }
    Optional<String> why = session.checks().outdated();
    boolean done =
        advice.status() == Advice.Status.DONE && why.isEmpty() && !session.operations().running();
    return done
        ? Optional.empty()
        : unknown("Check whether applications work", why.orElse("checking ..."));
  }

  private static Optional<StepRow> unknown(String title, String why) {
    return Optional.of(StepRow.of("UNKNOWN", StepRow.State.OPEN, title, why, List.of()));
  }

  /** What is optional follows "Done". */
  List<Item> items() {
    return items;
  }

  /** The index of the step to take now. */
  int current() {
    return current;
  }

  /** The index of "Done". */
  int last() {
    return last;
  }

  boolean done() {
    return current == last;
  }

  /** See {@link CheckPresenter#sum}. */
  RecordSum sum() {
    boolean changing =
        session.operations().awaitsCheck() || session.operations().running(SaveOperation.class);
    return changing ? RecordSum.COUNTING : session.checks().sum(atRisk, anyWithoutNextLeader);
  }
}
