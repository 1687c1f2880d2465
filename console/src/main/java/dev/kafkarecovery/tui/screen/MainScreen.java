package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.partitions.StatusText;
import dev.kafkarecovery.text.steps.UncleanElectionText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.presenter.ReviewKey;
import dev.kafkarecovery.tui.presenter.StepRow;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Copying;
import dev.kafkarecovery.tui.widget.HelpScreen;
import dev.kafkarecovery.tui.widget.LineInput;
import dev.kafkarecovery.tui.widget.PromptScreen;
import dev.kafkarecovery.tui.widget.Screen;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The brokers that do not serve, the steps to take, and the offline partitions. */
final class MainScreen extends Screen {
  static final String REPORT_OUT_OF_DATE =
      "OUT OF DATE: a step is under way, and the sums below may be from before it. They are updated once that step is checked.";
  private static final String STEP_UNDER_WAY = "A step is under way. Wait for it to end.";
  private static final String ELECT_A_TOPIC =
      "To elect a topic now, select it with space, and press c.";
  private static final String TAKE_STEP =
      "review the current step, the one under the cursor, or the election of the selected partitions";

  private static final int LEAST_TABLE = 5;

  private final App app;
  private final Session session;
  private final ConsoleState state;
  private final PartitionTable table;
  private Optional<LineInput> filter = Optional.empty();
  private int changesDrawn;
  private final TablePane partitions;
  private final StepsPane steps;
  private final DetailsPane details;
  private final DownBrokersPane down;
  private final Cursor cursor;
  private final PartitionActions actions;

  MainScreen(App app, Session session) {
    this.app = app;
    this.session = session;
    this.state = session.state();
    this.table = new PartitionTable(state, session::salvages);
    this.down = new DownBrokersPane(app, session);
    this.partitions = new TablePane(state, table);
    this.steps = new StepsPane(session);
    this.details = new DetailsPane(session);
    this.cursor = new Cursor(session, steps, table);
    this.actions = new PartitionActions(app, session, table, steps, cursor);
  }

  @Override
  public boolean full() {
    return true;
  }

  @Override
  public List<Binding> bindings() {
    if (filter.isPresent()) {
      return List.of(
          Binding.of(Key.Kind.ENTER, "keep filter", "keep it", () -> filter = Optional.empty()),
          Binding.of(Key.Kind.ESCAPE, "show all", "show all partitions", this::clearFilter),
          Binding.move(Key.Kind.DOWN, () -> table.move(1)),
          Binding.move(Key.Kind.UP, () -> table.move(-1)));
    }
    Optional<StepRow> step = Optional.of(steps.cursor().row());
    List<Binding> bindings = new ArrayList<>(partitionKeys());
    bindings.add(0, table.selection().count() > 0 ? electSelected() : takeStep(steps.cursor()));
    bindings.add(1, enter());
    bindings.add(session.repairs().lowerMinIsr(step).ifRoom());
    bindings.add(session.repairs().dismiss(step));
    bindings.add(
        Binding.of(
                'l',
                state.snapshot().isPresent() && state.decisions().isEmpty() ? "report" : "",
                "show the incident report, warnings and events",
                () -> app.open(TextScreen.following(app, "Report", this::report)))
            .ifRoom());
    for (Binding copy : Copying.bindings(app, "the row, or the step's command,", this::copied)) {
      bindings.add(copy.labelled("").unless(this::noRow));
    }
    bindings.add(
        Binding.of(
                's',
                "",
                "save a snapshot of the cluster state to a file",
                session.files()::saveSnapshot)
            .unless(this::noSnapshot));
    bindings.add(session.progress().binding());

    bindings.add(session.quorum().binding());
    bindings.add(session.verification().binding());
    bindings.addAll(0, session.readers().bindings());
    bindings.add(DiagnosisPane.binding(app, session));
    bindings.add(
        Binding.of(
            '?',
            "keys",
            "this help",
            () -> app.open(HelpScreen.of(app, this, ReviewKey.byReview()))));
    bindings.add(Binding.of('q', "quit", "quit", session::quit));
    bindings.add(
        Binding.of(Key.Kind.ESCAPE, "", "clear the filter and the selection", this::clear));
    bindings.add(Binding.move(Key.Kind.DOWN, cursor::down).or(Key.of('j')));
    bindings.add(Binding.move(Key.Kind.UP, cursor::up).or(Key.of('k')));
    bindings.add(Binding.move(Key.Kind.PAGE_DOWN, () -> cursor.jump(table.page())));
    bindings.add(Binding.move(Key.Kind.PAGE_UP, () -> cursor.jump(-table.page())));
    bindings.add(
        Binding.move(Key.Kind.HOME, () -> cursor.jump(-table.rows().size())).or(Key.of('g')));
    bindings.add(
        Binding.move(Key.Kind.END, () -> cursor.jump(table.rows().size())).or(Key.of('G')));
    bindings.replaceAll(
        binding -> binding.disabled().get().isPresent() ? binding.labelled("") : binding);
    return List.copyOf(bindings);
  }

  /** In the order in which the footer keeps them. */
  private List<Binding> partitionKeys() {
    boolean offline = !state.decisions().isEmpty();
    boolean aboutBrokers =
        !cursor.onTable() && !state.advice().nodesTo(Action.DECLARE_LOST).isEmpty();
    return List.of(
        Binding.of(
                Key.Kind.TAB,
                !offline ? "" : cursor.onTable() || !steps.following() ? "steps" : "table",
                "go to the current step, and from there to the partitions",
                cursor::tab)
            .unless(this::nowhereToTab)
            .ifRoom(),
        Binding.of(
                ' ',
                cursor.onTable() ? "select" : "",
                "select the partition, or those of the group or the step",
                actions::select)
            .unless(actions::nothingHere)
            .ifRoom(),
        Binding.of(
                'b',
                aboutBrokers ? "lost" : "",
                "declare that a broker will not return with its data",
                actions::lostBrokers)
            .unless(this::noSnapshot)
            .ifRoom(),
        Binding.of(
                'o',
                cursor.onTable() ? "other leader" : "",
                "choose another leader",
                actions::chooseLeader)
            .unless(actions::nothingHere)
            .ifRoom(),
        Binding.of(
                'e',
                "export",
                "export a plan of the advised and the selected elections",
                actions::exportPlan)
            .unless(this::noneOffline)
            .ifRoom(),
        Binding.of(
                '/', cursor.onTable() ? "filter" : "", "filter the partitions", this::beginFilter)
            .ifRoom(),
        down.binding()
            .labelled(offline || state.advice().shownNodes().isEmpty() ? "" : "down brokers"),
        Binding.of(
                'a', "", "select all partitions that the filter leaves, or none", table::toggleAll)
            .unless(this::noneOffline),
        Binding.of(
                'n',
                "",
                "add a note or a reason to the election, for the plan and the journal",
                actions::note)
            .unless(actions::nothingHere),
        Binding.of(
                'i',
                "",
                "import leaders and notes from a plan file",
                () -> session.files().importPlan(table::select))
            .unless(this::noneOffline),
        Binding.of(
                'v', "", "group by cause, by topic (wait or elect), or not at all", table::nextView)
            .unless(this::noneOffline),
        Binding.of('t', "", "sort by name, loss or size", table::nextOrder)
            .unless(this::noneOffline),
        session.disks().binding('r').labelled(""));
  }

  private void beginFilter() {
    cursor.toPartitions();
    filter = Optional.of(new LineInput(table.filter()));
  }

  private Binding takeStep(StepList.Item item) {
    StepRow row = item.row();
    if (row.state() == StepRow.State.RUNNING) {
      return row.review().isPresent()
          ? Binding.of('c', "stop", TAKE_STEP, row.review().get())
          : Binding.of('c', "", TAKE_STEP, () -> app.say(STEP_UNDER_WAY));
    }
    if (steps.done() && steps.following()) {
      return Binding.of('c', "", TAKE_STEP, () -> app.say("No step is left. l shows the report."));
    }
    return Binding.of(
            'c',
            steps.following() ? "next step" : "this step",
            TAKE_STEP,
            row.review().orElse(() -> take(item)))
        .unless(this::connecting);
  }

  private void take(StepList.Item item) {
    Step step = item.step().orElse(null);
    if (step != null && step.action() == Action.ELECT) {
      session.elections().review(step.partitions());
    } else if (step != null && step.action() == Action.RECREATE) {
      session.elections().reviewEmptyReplicas(step.partitions());
    } else if (step != null
        && !session.saved()
        && DownBrokerQuestion.applies(state.advice(), step)) {
      app.open(new DownBrokerQuestion(app, session, step));
    } else if (step != null && step.forbidsUncleanElections()) {
      Copying.showScript(app, script(item).orElseThrow());
    } else if (step != null && StepKeys.opensTopics(state.advice(), step)) {
      table.showTopics();
      cursor.toPartitions();
      app.say(ELECT_A_TOPIC);
    } else {
      Optional<Key> key =
          item.step().flatMap(taken -> StepKeys.of(state.advice(), taken)).map(Key::of);
      // The keys for partitions then act on those of the step.
      if (!cursor.on(Cursor.Pane.STEPS)) {
        cursor.toCurrentStep();
      }
      for (Binding binding : bindings()) {
        if (key.isPresent()
            && binding.keys().contains(key.get())
            && app.disabled(binding).isEmpty()) {
          binding.action().run();
          return;
        }
      }
      showStep();
    }
  }

  private void showStep() {
    app.open(new StepPage(session, steps.cursor().row()).screen(app));
  }

  private Binding enter() {
    boolean onBrokers = cursor.on(Cursor.Pane.BROKERS);
    if (onBrokers || (state.withoutCluster() && !state.recovery().isEmpty())) {
      return down.enter(onBrokers);
    }
    boolean onGroup =
        cursor.onTable() && table.cursor().flatMap(TableRows.Row::partition).isEmpty();
    return Binding.of(
            Key.Kind.ENTER,
            onGroup ? "open" : "details",
            "show the details of the step or the partition, or open or close the group",
            cursor.onTable() ? this::openRow : this::showStep)
        .unless(this::noRow)
        .ifRoom();
  }

  private Binding electSelected() {
    return Binding.of('c', actions.electLabel(), TAKE_STEP, actions::review)
        .unless(actions::notElectable);
  }

  private List<Copying.Paragraph> copied() {
    if (cursor.onTable()) {
      return prose(new TableCells(state, table).text(table.cursor().orElseThrow()));
    }
    Optional<List<String>> advice = script(steps.cursor());
    if (advice.isEmpty()) {
      return prose(StepPage.inFull(steps.cursor()));
    }
    // A step without a command is one sentence; a command comes below its comment.
    boolean hasCommand = advice.get().size() > 1;
    return advice.get().stream().map(line -> new Copying.Paragraph(line, hasCommand)).toList();
  }

  private Optional<List<String>> script(StepList.Item item) {
    return item.step()
        .filter(Step::forbidsUncleanElections)
        .map(step -> new UncleanElectionText(step.partitions()).script(session.kafkaTools()))
        .or(() -> session.checks().command(item.row().key(), session.options()));
  }

  private static List<Copying.Paragraph> prose(List<String> lines) {
    return lines.stream().map(Copying.Paragraph::prose).toList();
  }

  private void openRow() {
    table
        .cursor()
        .flatMap(TableRows.Row::partition)
        .ifPresentOrElse(id -> app.open(new PartitionScreen(app, state, id)), table::toggleOpen);
  }

  private void clear() {
    table.select(List.of());
    clearFilter();
  }

  private void clearFilter() {
    filter = Optional.empty();
    table.filter("");
  }

  private Optional<String> noSnapshot() {
    return state.snapshot().isPresent() ? Optional.empty() : Optional.of(StatusText.NO_METADATA);
  }

  private Optional<String> noRow() {
    return cursor.onTable() && table.cursor().isEmpty()
        ? Optional.of("There is nothing to open.")
        : connecting();
  }

  private Optional<String> connecting() {
    return session.connecting() ? Optional.of(StatusText.NO_METADATA) : Optional.empty();
  }

  private Optional<String> noneOffline() {
    return state.snapshot().isPresent() && state.decisions().isEmpty()
        ? Optional.of("No partition is offline.")
        : noSnapshot();
  }

  private Optional<String> nowhereToTab() {
    return table.rows().isEmpty() && steps.following() && cursor.on(Cursor.Pane.STEPS)
        ? Optional.of("The table has no rows.")
        : Optional.empty();
  }

  private List<String> report() {
    List<String> events = new ArrayList<>();
    session.trouble().ifPresent(events::add);
    state.snapshot().map(MissingEvidenceText::sentences).ifPresent(events::addAll);
    events.addAll(state.events());
    List<String> lines = new ArrayList<>(session.elections().report());
    if (lines.isEmpty()) {
      lines.add(noSnapshot().orElse("No incident has been found so far."));
    } else if (session.operations().running()) {
      lines.addAll(0, List.of(REPORT_OUT_OF_DATE, ""));
    }
    if (!events.isEmpty()) {
      lines.addAll(List.of("", "## Warnings and events, the newest first"));
      lines.addAll(events);
    }
    return lines;
  }

  @Override
  public boolean type(Key key) {
    boolean taken = filter.map(line -> line.type(key)).orElse(false);
    if (taken) {
      table.filter(filter.orElseThrow().text());
    }
    return taken;
  }

  @Override
  public void paste(String text) {
    filter.ifPresent(line -> {
      line.append(text);
      table.filter(line.text());
    });
  }

  @Override
  public void refresh() {
    // The rows stand still under a review of them. The steps have to agree with the brokers.
    boolean mayMove = app.top() == this || app.top() instanceof PromptScreen;
    if (changesDrawn != state.changes() && mayMove) {
      changesDrawn = state.changes();
      table.update();
      if (!table.comparesWaiting()) {
        app.withdraw(ELECT_A_TOPIC);
      }
    }
    steps.update();
    cursor.update();
    if (steps.cursor().row().state() != StepRow.State.RUNNING) {
      app.withdraw(STEP_UNDER_WAY);
    }
  }

  @Override
  public void draw(Canvas canvas) {
    TitleBar.draw(canvas, session);
    Optional<ClusterSnapshot> snapshot = state.snapshot();
    int stepLines =
        canvas.height() < 27 ? StepsPane.LEAST : canvas.height() < 42 ? 4 : canvas.height() / 6;
    if (snapshot.isEmpty() || state.withoutCluster()) {
      down.drawWithoutCluster(canvas, steps, stepLines);
      return;
    }
    BrokersPane brokers =
        new BrokersPane(
            state, snapshot.get(), session.progress()::needsSource, session.collect()::note);
    int y = 1 + brokers.height(canvas.height() >= 27 ? 5 : 3);
    if (y > 1) {
      brokers.draw(
          canvas.part(0, 1, canvas.width(), y - 1), cursor.on(Cursor.Pane.BROKERS), session.live());
    }
    y += DiagnosisPane.draw(below(canvas, y), snapshot.get());
    y +=
        steps.draw(
            below(canvas, y),
            state.decisions().isEmpty() ? Math.max(5, stepLines) : stepLines,
            cursor.on(Cursor.Pane.STEPS));
    Optional<Decision> partition = partitionUnderCursor();
    int wanted =
        partition.isPresent()
            ? details.height(canvas, partition.get())
            : details.height(canvas, steps.cursor().row());
    int reserved = Math.max(0, Math.min(wanted, canvas.height() - y - LEAST_TABLE));
    int room = canvas.height() - y - reserved;
    boolean diagnosed = snapshot.get().quorum().isPresent() || snapshot.get().bootstrapOnly();
    if (room < 2 || (diagnosed && table.rows().isEmpty() && filter.isEmpty())) {
      return;
    }
    y +=
        Math.min(
            room,
            partitions.draw(
                canvas.part(0, y, canvas.width(), room), filter, session.live(), cursor.onTable()));
    if (reserved > 2) {
      if (partition.isPresent()) {
        details.draw(below(canvas, y), partition.get());
      } else {
        details.draw(below(canvas, y), steps.cursor().row());
      }
    }
  }

  /** A heading shows its group's largest loss, and the line for the rest the first of those. */
  private Optional<Decision> partitionUnderCursor() {
    if (!cursor.onTable() || table.underCursor().isEmpty()) {
      return Optional.empty();
    }
    List<PartitionIndex.Entry> entries = table.underCursor();
    TableRows.Row row = table.cursor().orElseThrow();
    PartitionIndex.Entry entry =
        row.more() > 0
            ? entries.get(entries.size() - row.more())
            : row.entry().orElseGet(row.group()::worst);
    return state.shown(entry.decision.id());
  }

  private static Canvas below(Canvas canvas, int y) {
    return canvas.part(0, y, canvas.width(), canvas.height() - y);
  }
}
