package dev.kafkarecovery.screen;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.presenter.ReviewKey;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Ground;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.Binding;
import dev.kafkarecovery.ui.Copying;
import dev.kafkarecovery.ui.HelpScreen;
import dev.kafkarecovery.ui.LineInput;
import dev.kafkarecovery.ui.PromptScreen;
import dev.kafkarecovery.ui.Screen;
import dev.kafkarecovery.ui.TextScreen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What is wrong, what to do now, and what it costs: one line for each cause. */
final class MainScreen extends Screen {
  /** A snapshot that is older is said to be. */
  private static final Duration OLD = Duration.ofSeconds(15);

  private final App app;
  private final Session session;
  private final Incident incident;
  private final PartitionTable table;
  private Optional<LineInput> filter = Optional.empty();
  private int changesDrawn;
  private final RecoveryTable whole;
  private final DownBrokersPane down;
  private boolean onBrokers;

  MainScreen(App app, Session session) {
    this.app = app;
    this.session = session;
    this.incident = session.incident();
    this.table = new PartitionTable(incident);
    this.down = new DownBrokersPane(app, session);
    this.whole = new RecoveryTable(session, table);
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
    List<Binding> bindings = partitionKeys();
    whole.step().ifPresent(step -> whole.bindStep(app, step, bindings));
    if (onBrokers || (incident.snapshot().isEmpty() && !incident.recovery().isEmpty())) {
      bindings.removeIf(one -> one.keys().contains(Key.of(Key.Kind.ENTER)));
      bindings.add(0, down.enter(onBrokers));
    }
    bindings.add(session.repairs().lowerMinIsr(whole.step()));
    bindings.add(session.repairs().dismiss(whole.step()));
    bindings.add(
        Binding.of('l', "report", "show events, warnings and the incident report", this::events)
            .ifRoom());
    Copying.bindings(app, "the row, or the step's command,", this::copied)
        .forEach(
            one ->
                bindings.add(
                    one.unless(() -> whole.step().isPresent() ? Optional.empty() : noRow())));
    bindings.add(
        Binding.of(
                's',
                "",
                "save a snapshot of the cluster state to a file",
                session.files()::saveSnapshot)
            .unless(this::noSnapshot));
    bindings.add(session.progress().binding());

    bindings.add(session.quorum().binding());
    bindings.addAll(0, session.readers().bindings());
    bindings.add(DiagnosisPane.binding(app, session));
    bindings.add(
        Binding.of(
            '?',
            "all keys",
            "this help",
            () -> app.open(HelpScreen.of(app, this, ReviewKey.byReview()))));
    bindings.add(Binding.of('q', "quit", "quit", session::quit));
    bindings.add(
        Binding.of(Key.Kind.ESCAPE, "", "clear the filter and the selection", this::clear));
    bindings.add(
        Binding.of(Key.Kind.TAB, "", "put the cursor on the next step", this::goToNextStep)
            .unless(this::noOtherStep));
    bindings.add(Binding.move(Key.Kind.DOWN, this::down).or(Key.of('j')));
    bindings.add(Binding.move(Key.Kind.UP, this::up).or(Key.of('k')));
    bindings.add(Binding.move(Key.Kind.PAGE_DOWN, () -> whole.move(10)));
    bindings.add(Binding.move(Key.Kind.PAGE_UP, () -> whole.move(-10)));
    bindings.add(Binding.move(Key.Kind.HOME, whole::home).or(Key.of('g')));
    bindings.add(Binding.move(Key.Kind.END, whole::end).or(Key.of('G')));
    bindings.replaceAll(one -> one.disabled().get().isPresent() ? one.labelled("") : one);
    return bindings;
  }

  /** In the order in which the footer keeps them. */
  private List<Binding> partitionKeys() {
    boolean needsBroker = table.count(one -> !one.cause().actOn().isEmpty()) > 0;
    boolean anyDown = incident.snapshot().filter(seen -> seen.down().isEmpty()).isEmpty();
    boolean aboutBrokers = needsBroker || (anyDown && incident.decisions().isEmpty());
    Binding lost =
        Binding.of(
            'b',
            needsBroker ? "broker lost" : "",
            "declare that a broker will not return with its data",
            this::lostBrokers);
    Binding export =
        Binding.of(
            'e',
            "export",
            "export a plan of the advised and the selected elections",
            () ->
                session.files().exportPlan(table.selection().count() == 0 ? List.of() : targets()));
    return new ArrayList<>(
        List.of(
            Binding.of('c', electLabel(), "review the selected elections, then elect", this::review)
                .unless(this::notElectable),
            down.binding().labelled(aboutBrokers ? "down brokers" : ""),
            Binding.of(
                    Key.Kind.ENTER,
                    table.cursor().flatMap(TableRows.Row::partition).isPresent()
                        ? "details"
                        : "open",
                    "open or close the group, or show the partition's details",
                    this::enter)
                .unless(this::noRow)
                .ifRoom(),
            lost.unless(this::noSnapshot).ifRoom(),
            Binding.of(
                    'o',
                    "other leader",
                    "choose another leader",
                    () -> app.open(new LeaderScreen(app, incident, targets())))
                .unless(this::nothingHere)
                .ifRoom(),
            export.unless(this::noneOffline).ifRoom(),
            Binding.of(
                    '/',
                    incident.decisions().isEmpty() ? "" : "filter",
                    "filter the partitions",
                    () -> filter = Optional.of(new LineInput(table.filter())))
                .ifRoom(),
            Binding.of(' ', "select", "select the partition, or the whole group", this::select)
                .unless(this::nothingHere)
                .ifRoom(),
            Binding.of(
                    'a',
                    "",
                    "select all partitions that the filter leaves, or none",
                    table::toggleAll)
                .unless(this::noneOffline),
            Binding.of(
                    'n', "", "add a note to the election, for the plan and the journal", this::note)
                .unless(this::nothingHere),
            Binding.of(
                    'i',
                    "",
                    "import leaders and notes from a plan file",
                    () -> session.files().importPlan(table::select))
                .unless(this::noneOffline),
            Binding.of('v', "", "group by cause, by topic, or not at all", table::nextView)
                .unless(this::noneOffline),
            Binding.of('t', "", "sort by name, loss or size", table::nextOrder)
                .unless(this::noneOffline),
            session.disks().binding('r').labelled(needsBroker ? "read disk" : "").ifRoom()));
  }

  private boolean onTable() {
    return whole.step().isEmpty() && !onBrokers;
  }

  private Optional<String> noOtherStep() {
    boolean repairing = whole.nextRepair().isPresent();
    if (repairing ? whole.atNextRepair() : table.atNextStep() && onTable()) {
      return Optional.of("The cursor is on the next step.");
    }
    return repairing ? Optional.empty() : noneOffline();
  }

  private void goToNextStep() {
    onBrokers = false;
    whole.goToNextStep();
  }

  /** {@code elect (82 of 84)}, where some of the partitions have nobody to elect. */
  private String electLabel() {
    int electable = table.count(PartitionIndex.Profile::electable);
    int all = table.count(PartitionIndex.Profile::offline);
    if (electable == 0) {
      return anyAllLost() ? "create empty replicas" : "elect";
    }
    List<Integer> beingRead = incident.advice().nodesTo(Action.AWAIT_VERDICT);
    Predicate<Situation> early =
        cause -> !cause.allowsElection() || !Collections.disjoint(cause.actOn(), beingRead);
    boolean advised = table.count(one -> one.electable() && early.test(one.cause())) == 0;
    return (app.readOnly() ? "review (" : advised ? "elect (" : "elect anyway (")
        + Words.number(electable)
        + (electable == all ? "" : " of " + Words.number(all))
        + ")";
  }

  private boolean anyAllLost() {
    return table.count(one -> one.cause().step() == Situation.Step.RECREATE) > 0;
  }

  private List<TopicPartition> targets() {
    return table.targets().map(Decision::id).toList();
  }

  private List<Copying.Paragraph> copied() {
    if (whole.step().isEmpty()) {
      return prose(new TableCells(incident, table).text(table.cursor().orElseThrow()));
    }
    var step = whole.step().get();
    Optional<List<String>> advice = session.checks().command(step.key(), session.options());
    if (advice.isEmpty()) {
      String summary = "%s: %s; %s".formatted(step.problem(), step.effect(), step.next());
      return prose(Stream.concat(Stream.of(summary), step.details().stream()).toList());
    }
    // A step without a command is one sentence; a command comes below its comment.
    boolean hasCommand = advice.get().size() > 1;
    return advice.get().stream().map(line -> new Copying.Paragraph(line, hasCommand)).toList();
  }

  private static List<Copying.Paragraph> prose(List<String> lines) {
    return lines.stream().map(Copying.Paragraph::prose).toList();
  }

  private void select() {
    table.toggleSelected();
    if (table.cursor().flatMap(TableRows.Row::partition).isPresent()) {
      table.move(1);
    }
  }

  private void enter() {
    table
        .cursor()
        .flatMap(TableRows.Row::partition)
        .ifPresentOrElse(id -> app.open(new PartitionScreen(app, incident, id)), table::toggleOpen);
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
    return incident.snapshot().isPresent() ? Optional.empty() : Optional.of(StatusText.NO_METADATA);
  }

  private Optional<String> noRow() {
    return table.cursor().isPresent() ? Optional.empty() : Optional.of("There is nothing to open.");
  }

  private Optional<String> nothingHere() {
    return whole.step().isEmpty() && table.hasTargets()
        ? Optional.empty()
        : Optional.of("No offline partition is selected.");
  }

  private Optional<String> noneOffline() {
    return noSnapshot()
        .or(
            () ->
                Optional.of("No partition is offline.")
                    .filter(any -> incident.decisions().isEmpty()));
  }

  private Optional<String> notElectable() {
    if (nothingHere().isPresent()
        || table.count(PartitionIndex.Profile::electable) > 0
        || anyAllLost()) {
      return nothingHere();
    }
    if (table.count(PartitionIndex.Profile::stuck) > 0) {
      return Optional.of("The designated leader cannot lead: wait, or press o to choose another.");
    }
    return Optional.of(
        table.count(one -> one.leader().isPresent()) > 0
            ? "A leader is being elected: wait for the result."
            : "No replica can be elected here yet: see the next step.");
  }

  private void review() {
    if (table.count(PartitionIndex.Profile::electable) == 0) {
      session.elections().reviewEmptyReplicas(targets());
    } else {
      session.elections().review(targets());
    }
  }

  private void lostBrokers() {
    List<Integer> awaited =
        table.underCursor().stream()
            .findFirst()
            .flatMap(entry -> incident.decision(entry.decision.id()))
            .map(Decision::brokers)
            .orElse(List.of());
    app.open(new LostBrokersScreen(app, session, awaited));
  }

  private void note() {
    List<TopicPartition> ids = targets();

    String first = incident.note(ids.get(0));
    app.open(
        new PromptScreen(
            app,
            "Note for " + Words.count(ids.size(), "partition"),
            "Why this election? It is written to the plan and the journal.",
            first,
            text -> {
              incident.choices().note(ids, text);
              return Optional.empty();
            }));
  }

  private void events() {
    List<String> lines = new ArrayList<>();
    session.trouble().ifPresent(lines::add);
    incident.snapshot().map(GapText::sentences).ifPresent(lines::addAll);
    lines.addAll(incident.events());
    if (!lines.isEmpty() && !session.elections().report().isEmpty()) {
      lines.add("");
    }
    lines.addAll(session.elections().report());
    if (lines.isEmpty()) {
      lines.add(
          noSnapshot().orElse("No events since the console started, and all brokers responded."));
    }
    app.open(TextScreen.of(app, "Events", lines));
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
    filter.ifPresent(
        line -> {
          line.append(text);
          table.filter(line.text());
        });
  }

  @Override
  public void draw(Canvas canvas) {
    // Nothing moves under an open dialog.
    if (changesDrawn != incident.changes() && app.top() == this) {
      changesDrawn = incident.changes();
      table.update();
    }
    if (app.top() == this) {
      whole.update();
    }
    onBrokers &=
        whole.atTop()
            && incident.recovery().values().stream().anyMatch(BrokerRecovery::willNotStart);
    drawTitle(canvas);
    Optional<ClusterSnapshot> snapshot = incident.snapshot();
    if (snapshot.isEmpty()) {
      down.drawWithoutCluster(canvas);
      return;
    }
    BrokersPane brokers =
        new BrokersPane(
            incident, snapshot.get(), session.progress()::needsSource, session.collect()::note);
    int above = brokers.height(canvas.height() >= 27 ? 5 : 3);
    if (above > 0) {
      brokers.draw(canvas.part(0, 1, canvas.width(), above), onBrokers);
    }
    int diagnosis =
        DiagnosisPane.draw(
            canvas.part(0, 1 + above, canvas.width(), canvas.height() - 1 - above), snapshot.get());
    above += diagnosis;
    boolean live = session.live(app.clock().instant(), OLD);
    above +=
        ResultPane.draw(
            canvas.part(0, 1 + above, canvas.width(), canvas.height() - 1 - above), session);
    // Advice from a state that may have passed is not shown.
    if (live || session.saved()) {
      above +=
          new NextLine(incident.advice(), table, whole, onTable())
              .draw(canvas.part(0, 1 + above, canvas.width(), canvas.height()));
    }
    if (1 + above >= canvas.height()) {
      return;
    }
    Canvas rest = canvas.part(0, 1 + above, canvas.width(), canvas.height());
    DetailsPane details = new DetailsPane(incident, table, app.clock().instant());
    int most = DetailsPane.reserve(canvas.height() - diagnosis);
    int pane = most == 0 ? 0 : details.height(rest.width(), most, whole.step());
    int used =
        whole.draw(rest.part(0, 0, rest.width(), rest.height() - pane), most - pane, filter, live);
    if (pane > 0) {
      var unused =
          details.draw(
              rest.part(0, Math.min(used, rest.height() - pane), rest.width(), rest.height()),
              whole.step());
    }
  }

  private void drawTitle(Canvas canvas) {
    canvas.ground(0, Ground.TITLE_BAR);
    String state = session.state(app.clock().instant(), OLD);
    Optional<ClusterSnapshot> snapshot = incident.snapshot();
    int offline = incident.decisions().size();
    // None of them is good news only where all are seen.
    boolean unsure =
        offline == 0 && snapshot.filter(ClusterSnapshot::mayHidePartitions).isPresent();
    String count =
        snapshot.isEmpty() ? "" : Words.number(offline) + (unsure ? " SEEN OFFLINE" : " OFFLINE");
    long blocked = session.checks().notWritable();
    if (offline == 0 && blocked > 0) {
      long internal = session.checks().internalNotWritable();
      count =
          Words.number(blocked)
              + " NOT WRITABLE"
              + (internal == 0 || internal == blocked
                  ? ""
                  : " (%s internal)".formatted(Words.number(internal)));
    }
    int x = canvas.put(1, 0, "KAFKA RECOVERY", Role.TITLE) + 2;
    int room = canvas.width() - x - Text.width(count) - Text.width(state) - 6;
    String name = Text.cutMiddle(session.clusterName(), Math.max(6, Math.min(30, room)));
    x = canvas.put(x, 0, name, Role.STRONG) + 3;
    x =
        canvas.put(
            x,
            0,
            count,
            offline > 0 || blocked > 0 ? Role.OFFLINE : unsure ? Role.WAITING : Role.DONE);
    if (snapshot.isPresent()) {
      String all = " of " + Words.count(snapshot.get().totalPartitions(), "partition");
      if (x + Text.width(all) + 3 < canvas.width() - Text.width(state)) {
        canvas.put(x, 0, all, Role.DIM);
      }
    }
    String resumed =
        session
            .memory()
            .resumedFrom()
            .map(since -> "resumed from " + Words.time(since, app.clock().instant()))
            .orElse("");
    if (canvas.width() - x - Text.width(state) > Text.width(resumed) + 28) {
      canvas.putRight(canvas.width() - Text.width(state) - 4, 0, resumed, Role.NOTICE);
    }
    state = Text.cut(state, canvas.width() - x - 2);
    canvas.putRight(
        canvas.width() - 1,
        0,
        state,
        session.whole(app.clock().instant(), OLD) ? Role.DONE : Role.WAITING);
  }

  /** Above the table's first row are the brokers. */
  private void up() {
    onBrokers =
        whole.atTop()
            && incident.recovery().values().stream().anyMatch(BrokerRecovery::willNotStart);
    whole.move(-1);
  }

  private void down() {
    whole.move(onBrokers ? 0 : 1);
    onBrokers = false;
  }
}
