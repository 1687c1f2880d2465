package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.screen.PartitionTable.Row;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Ground;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.SituationText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.Binding;
import dev.kafkarecovery.ui.Frame;
import dev.kafkarecovery.ui.HelpScreen;
import dev.kafkarecovery.ui.LineInput;
import dev.kafkarecovery.ui.PromptScreen;
import dev.kafkarecovery.ui.Screen;
import dev.kafkarecovery.ui.TextScreen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** What is wrong, what to do now, and what it costs: one line for each cause. */
final class MainScreen extends Screen {
  /** A snapshot that is older is said to be. */
  private static final Duration OLD = Duration.ofSeconds(15);

  private static final int PANE_ROWS = 6;

  private final App app;
  private final Session session;
  private final Incident incident;
  private final PartitionTable table;
  private Optional<LineInput> filter = Optional.empty();
  private int changesDrawn;
  private final RecoveryTable whole;

  MainScreen(App app, Session session) {
    this.app = app;
    this.session = session;
    this.incident = session.incident();
    this.table = new PartitionTable(incident);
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
    int count = table.electable();
    List<Binding> bindings = new ArrayList<>();
    bindings.add(
        Binding.of(' ', "select", "select the partition, or the whole group", this::select)
            .unless(this::nothingHere));
    bindings.add(
        Binding.of(
                Key.Kind.ENTER,
                "open",
                "expand the group, or show the partition's details",
                this::enter)
            .unless(this::noRow));
    bindings.add(
        Binding.of('o', "other leader", "choose another leader", this::chooseLeader)
            .unless(this::nothingHere));
    bindings.add(
        Binding.of(
                'b',
                "broker is lost",
                "declare that a broker will not return with its data",
                this::lostBrokers)
            .unless(this::noSnapshot));
    bindings.add(
        Binding.of(
                'c',
                count > 0
                    ? "elect (%s)".formatted(Words.number(count))
                    : table.anyAllLost() ? "create empty replicas" : "elect",
                "review the selected elections, then elect",
                this::review)
            .changing()
            .unless(this::notElectable));
    bindings.add(
        Binding.of(
            '/',
            "filter",
            "filter the partitions",
            () -> filter = Optional.of(new LineInput(table.filter()))));
    if (incident.snapshot().isPresent() && incident.decisions().isEmpty()) {
      bindings.replaceAll(one -> app.disabled(one).isPresent() ? one.labelled("") : one);
    }
    whole.step().ifPresent(step -> whole.bindStep(app, step, bindings));
    bindings.add(session.repairs().lowerMinIsr(whole.step()));
    bindings.add(session.repairs().dismiss(whole.step()));
    bindings.add(Binding.of('?', "help", "this help", () -> app.open(HelpScreen.of(app, this))));
    bindings.add(Binding.of('q', "quit", "quit", session::quit));
    bindings.add(
        Binding.of('n', "", "add a note to the election, for the plan and the journal", this::note)
            .unless(this::nothingHere));
    bindings.add(
        Binding.of(
                'e',
                "",
                "export the selected elections to a plan file",
                () -> session.files().exportPlan(table.targets()))
            .unless(this::nothingHere));
    bindings.add(
        Binding.of(
                'i',
                "",
                "import leaders and notes from a plan file",
                () -> session.files().importPlan(table::select))
            .unless(this::noSnapshot));
    bindings.add(
        Binding.of(
                's',
                "",
                "save a snapshot of the cluster state to a file",
                session.files()::saveSnapshot)
            .unless(this::noSnapshot));
    bindings.add(
        Binding.of('l', "", "show events, warnings and the incident report", this::events));
    bindings.add(session.progress().binding());
    bindings.add(DiagnosisPane.binding(app, incident).unless(this::noSnapshot));
    bindings.add(
        Binding.of(Key.Kind.ESCAPE, "", "clear the filter and the selection", this::clear));
    bindings.add(Binding.move(Key.Kind.DOWN, () -> whole.move(1)).or(Key.of('j')));
    bindings.add(Binding.move(Key.Kind.UP, () -> whole.move(-1)).or(Key.of('k')));
    bindings.add(Binding.move(Key.Kind.PAGE_DOWN, () -> whole.move(10)));
    bindings.add(Binding.move(Key.Kind.PAGE_UP, () -> whole.move(-10)));
    bindings.add(Binding.move(Key.Kind.HOME, whole::home).or(Key.of('g')));
    bindings.add(Binding.move(Key.Kind.END, whole::end).or(Key.of('G')));
    return bindings;
  }

  private void select() {
    table.toggleSelected();
    if (table.cursor().flatMap(Row::partition).isPresent()) {
      table.move(1);
    }
  }

  private void enter() {
    Optional<TopicPartition> partition = table.cursor().flatMap(Row::partition);
    partition.ifPresentOrElse(
        id -> app.open(new PartitionScreen(app, incident, id)), table::toggleOpen);
  }

  private void clear() {
    table.selectNothing();
    clearFilter();
  }

  private void clearFilter() {
    filter = Optional.empty();
    table.filter("");
  }

  private Optional<String> noSnapshot() {
    return incident.snapshot().isPresent()
        ? Optional.empty()
        : Optional.of("No cluster metadata has been received yet.");
  }

  private Optional<String> noRow() {
    return table.cursor().isPresent() ? Optional.empty() : Optional.of("There is nothing to open.");
  }

  private Optional<String> nothingHere() {
    return whole.step().isEmpty() && table.hasTargets()
        ? Optional.empty()
        : Optional.of("No offline partition is selected.");
  }

  private Optional<String> notElectable() {
    return nothingHere()
        .or(
            () ->
                table.electable() == 0 && !table.anyAllLost()
                    ? Optional.of(
                        table.targets().stream().anyMatch(incident::isBeingElected)
                            ? "A leader is being elected: wait for the result."
                            : table.targets().stream()
                                    .flatMap(id -> incident.decision(id).stream())
                                    .anyMatch(one -> incident.obstacle(one).isPresent())
                                ? "The designated leader cannot lead: wait, or press o to choose another."
                                : "No replica can be elected here yet: see the next step.")
                    : Optional.empty());
  }

  private void chooseLeader() {
    app.open(new LeaderScreen(app, incident, table.targets()));
  }

  private void review() {
    if (table.electable() == 0) {
      session.elections().reviewEmptyReplicas(table.targets());
    } else {
      session.elections().review(table.targets());
    }
  }

  private void lostBrokers() {
    List<Integer> awaited =
        table.underCursor().stream()
            .findFirst()
            .flatMap(incident::decision)
            .map(Decision::brokers)
            .orElse(List.of());
    app.open(new LostBrokersScreen(app, session, awaited));
  }

  private void note() {
    Collection<TopicPartition> ids = table.targets();
    String first = incident.note(ids.iterator().next());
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
    drawTitle(canvas);
    Optional<ClusterSnapshot> snapshot = incident.snapshot();
    if (snapshot.isEmpty()) {
      drawConnecting(canvas);
      return;
    }
    BrokersPane brokers =
        new BrokersPane(
            incident, snapshot.get(), session.progress()::needsSource, session.collect()::note);
    int above = brokers.height(canvas.height() >= 27 ? 5 : 3);
    if (above > 0) {
      brokers.draw(canvas.part(0, 1, canvas.width(), above));
    }
    int diagnosis =
        DiagnosisPane.draw(
            canvas.part(0, 1 + above, canvas.width(), canvas.height() - 1 - above), snapshot.get());
    above += diagnosis;
    if (1 + above >= canvas.height()) {
      return;
    }
    int pane = canvas.height() - diagnosis < 20 ? 0 : PANE_ROWS + (canvas.height() > 35 ? 4 : 1);
    int rows = canvas.height() - 1 - above - pane;
    boolean live = session.live(app.clock().instant(), OLD);
    int used = whole.draw(canvas.part(0, 1 + above, canvas.width(), rows), filter, live);
    if (pane > 0) {
      pane = Math.max(pane, Math.min(canvas.height() / 2, pane + rows - used - 1));
      drawPane(canvas.part(0, canvas.height() - pane, canvas.width(), pane));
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
      count = Words.number(blocked) + " NOT WRITABLE";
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

  private void drawConnecting(Canvas canvas) {
    List<String> lines = new ArrayList<>();
    lines.add("Connecting to %s ...".formatted(session.address()));
    session.trouble().ifPresent(why -> lines.add(why + " Retrying ..."));
    int y = 3;
    for (String sentence : lines) {
      for (String line : Text.wrap(sentence, canvas.width() - 4)) {
        canvas.put(2, y++, line, y > 4 ? Role.WAITING : Role.TEXT);
      }
    }
  }

  private void drawPane(Canvas canvas) {
    if (whole.step().isPresent()) {
      whole.drawDetails(canvas);
      return;
    }
    Optional<Row> row = table.cursor();
    Optional<Decision> decision =
        row.flatMap(
            at ->
                at.partition()
                    .flatMap(incident::shown)
                    .or(() -> Optional.of(table.example(at.cause()))));
    if (decision.isEmpty()) {

      return;
    }
    Decision shown = decision.get();
    if (row.flatMap(Row::partition).isPresent()) {
      Canvas inside =
          Frame.draw(
              canvas,
              Role.BORDER,
              shown.id().toString(),
              PartitionPane.metadata(shown.partition()));
      int lines = new PartitionPane(incident, app.clock().instant()).draw(inside, shown);
      Frame.markOverflow(canvas, lines, "press enter");
      return;
    }
    Canvas inside =
        Frame.draw(
            canvas,
            Role.BORDER,
            SituationText.cause(row.orElseThrow().cause()),
            "for example " + shown.id());
    int y = 0;
    List<String> sentences = new ArrayList<>(incident.choice(shown).stream().toList());
    sentences.addAll(DecisionText.sentences(shown, incident.recovery()));
    for (String sentence : sentences) {
      for (String line : Text.wrap(sentence, inside.width())) {
        inside.put(0, y++, line, Role.TEXT);
      }
    }
    if (y < inside.height()) {
      new PartitionPane(incident, app.clock().instant())
          .drawReplicasIfTheyFit(inside.part(0, y, inside.width(), inside.height() - y), shown);
    }
    Frame.markOverflow(canvas, y, "open a partition");
  }
}
