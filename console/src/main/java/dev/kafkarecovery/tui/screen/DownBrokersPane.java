package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.ConnectionText;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.shell.RemedyScript;
import dev.kafkarecovery.text.steps.OutageText;
import dev.kafkarecovery.text.steps.StartText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Copying;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** What is known about the brokers that are down: on a screen of its own, and while none serves. */
record DownBrokersPane(App app, Session session) {
  Binding binding() {
    return Binding.of('f', "", "why brokers are down, their verdicts, and the fix", this::open);
  }

  /** Opens the same page. The footer promises a fix only if there is one. */
  Binding enter(boolean onBrokers) {
    boolean fix =
        advice().shownNodes().values().stream().anyMatch(node -> node.remedy().isPresent());
    String label = onBrokers ? "details" : "";
    return Binding.of(
        Key.Kind.ENTER,
        fix ? "fix" : label,
        "show why these brokers are down, and the fix",
        this::open);
  }

  void open() {
    if (session.state().snapshot().isEmpty() && session.failure().isPresent()) {
      session.progress().seeNoCluster();
    }
    app.open(new AdviceScreen(width -> wrap(lines(), width)));
  }

  /** Follows the disks, since a script is run while it is open. */
  private final class AdviceScreen extends TextScreen {
    private int copied;

    AdviceScreen(IntFunction<List<Line>> content) {
      super(app, () -> "Brokers that are down", content);
    }

    @Override
    public List<Binding> bindings() {
      List<Binding> bindings = new ArrayList<>(reading());
      bindings.addAll(session.readers().bindings());
      bindings.add(session.verification().binding());
      bindings.add(session.progress().binding());
      if (session.state().snapshot().isPresent()) {
        bindings.add(session.disks().binding('r').labelled("read a disk").ifRoom());
        bindings.add(
            Binding.of(
                    'b',
                    "broker lost",
                    "declare that a broker will not return with its data",
                    () -> {
                      app.close(this);
                      app.open(
                          new LostBrokersScreen(
                              app, session, advice().nodesTo(Action.DECLARE_LOST)));
                    })
                .ifRoom());
      }
      List<StartAdvice> fixes =
          advice().shownNodes().values().stream()
              .filter(node -> node.remedy().isPresent() || !script(node).isEmpty())
              .toList();
      List<String> resume = AdviceLine.commands(PodText.resume(advice().paused()));
      if (!fixes.isEmpty()) {
        StartAdvice node = fixes.get(copied % fixes.size());
        String what =
            (node.remedy().isPresent() ? "the fix for broker " : "the commands for broker ")
                + node.node();
        bindings.addAll(
            copyKeys(what, script(node), node.pod().isPresent() ? "with kubectl" : "on its host"));
      } else if (!resume.isEmpty()) {
        bindings.addAll(copyKeys("the command", resume, "with kubectl"));
      } else {
        bindings.addAll(Copying.bindings(app, "this text", () -> paragraphs(lines())));
      }
      return bindings;
    }

    /** Both keys give one broker's script and nothing else, and then go on to the next broker. */
    private List<Binding> copyKeys(String fix, List<String> script, String where) {
      return List.of(
          Binding.of(
              'y',
              "copy " + fix,
              "copy %s, to paste into a shell %s".formatted(fix, where),
              () -> {
                Copying.copy(app, script, Words.capital(fix));
                copied++;
              }),
          Binding.of(
              'Y',
              "show it",
              "show %s as plain text, to select with the mouse or write to a file".formatted(fix),
              () -> {
                Copying.showScript(app, RemedyScript.forSelection(script));
                copied++;
              }));
    }
  }

  /** Its remedy, or else the commands that hold or start its pod; may be empty. */
  private List<String> script(StartAdvice advice) {
    return advice
        .remedy()
        .map(RemedyScript::lines)
        .orElseGet(() -> PodText.commands(advice(), advice));
  }

  private Advice advice() {
    return session.state().advice();
  }

  private static boolean hasCommand(AdviceLine line) {
    return line.kind() == AdviceLine.Kind.COMMAND
        || line.kind() == AdviceLine.Kind.COMMENTED
        || line.kind() == AdviceLine.Kind.NEXT;
  }

  static List<Copying.Paragraph> paragraphs(List<AdviceLine> lines) {
    return lines.stream()
        .map(line -> new Copying.Paragraph(line.kind().indent() + line.text(), hasCommand(line)))
        .toList();
  }

  static List<TextScreen.Line> wrap(List<AdviceLine> lines, int width) {
    List<TextScreen.Line> wrapped = new ArrayList<>();
    for (AdviceLine line : lines) {
      String indent = line.kind().indent();
      Role role =
          switch (line.kind()) {
            case COMMAND, COMMENTED, NEXT -> Role.STRONG;
            case WARNING -> Role.LOSS;
            case TEXT, DETAIL -> Role.TEXT;
          };
      if (hasCommand(line)) {
        ShellWord.fold(indent + Sanitizer.clean(line.text()), Math.max(20, width))
            .forEach(part -> wrapped.add(new TextScreen.Line(part, role)));
        if (line.text().equals("(")) {
          RemedyScript.FOLD_GUARD.forEach(
              guard -> wrapped.add(new TextScreen.Line(indent + guard, role)));
        }
      } else {
        Text.wrap(line.text(), Math.max(1, width - indent.length()))
            .forEach(part -> wrapped.add(new TextScreen.Line(indent + part, role)));
      }
    }
    return wrapped;
  }

  private List<AdviceLine> lines() {
    StartText text = new StartText(advice(), session.options());
    ConsoleState state = session.state();
    if (state.snapshot().isEmpty() || state.withoutCluster()) {
      return text.withoutCluster();
    }
    List<AdviceLine> lines = new ArrayList<>();
    state.recovery().values().forEach(broker -> lines.add(AdviceLine.of(StartText.line(broker))));
    for (MissingEvidence missing : state.snapshot().get().gaps()) {
      if (missing.kind() == MissingEvidence.Kind.UNCLEAN_ELECTION && missing.subject().isEmpty()) {
        lines.add(AdviceLine.of(MissingEvidenceText.sentence(missing)));
      }
    }
    lines.addAll(text.all());
    for (String volume : session.collect().volumes()) {
      if (!lines.contains(AdviceLine.of(volume))) {
        lines.add(AdviceLine.of(volume));
      }
    }
    lines.addAll(PodText.resume(advice().paused()));
    return lines.isEmpty()
        ? List.of(AdviceLine.of("There is no advice about a stopped broker."))
        : lines;
  }

  /** The main screen while the advice rests on the disks alone. */
  void drawWithoutCluster(Canvas canvas, StepsPane steps, int stepLines) {
    StoppedCluster stopped = session.progress().stopped();
    OutageText outage = new OutageText(advice());
    int width = canvas.width() - 2;
    List<TextScreen.Line> above = connection(width);
    if (session.connecting()) {
      var unused = put(canvas, 2, above);
      return;
    }
    List<TextScreen.Line> below = new ArrayList<>();
    List<String> problems = stopped.problems();
    if (!problems.isEmpty()) {
      String first = problems.get(0);
      String more = " d shows %d more.".formatted(problems.size() - 1);
      add(below, problems.size() == 1 ? first : first + more, Role.WAITING, width);
    }
    outage.summary().forEach(sentence -> add(below, sentence, Role.TEXT, width));
    if (stopped.brokers().isEmpty() && problems.isEmpty() && session.trouble().isPresent()) {
      add(below, session.progress().hint(), Role.NOTICE, width);
    }
    BrokersPane brokers =
        new BrokersPane(
            session.state(),
            session.progress().brokers(),
            session.progress()::needsSource,
            outage::note);
    int y = put(canvas, 1, above);
    int rows = brokers.height(Math.max(3, canvas.height() - y - below.size() - 7));
    if (rows > 0) {
      brokers.draw(
          canvas.part(0, y, canvas.width(), rows), /* withCursor= */ false, /* live= */ true);
    }
    y += rows;
    // The step would be to add the disks that are being looked for.
    if (rows > 0 || !session.progress().looking()) {
      y +=
          steps.draw(
              canvas.part(0, y, canvas.width(), canvas.height() - y),
              stepLines,
              /* focused= */ true);
    }
    var unused = put(canvas, y, below);
  }

  private List<TextScreen.Line> connection(int width) {
    List<TextScreen.Line> lines = new ArrayList<>();
    Optional<ClusterException> failure = session.failure();
    if (failure.isPresent() && session.trouble().isPresent()) {
      add(lines, ConnectionText.summary(failure.get()), Role.OFFLINE, width);
      boolean shownToBeDown =
          !advice().recovery().isEmpty()
              && advice().recovery().values().stream().allMatch(node -> node.start().diskChecked());
      ConnectionText.firstReason(failure.get(), advice().controllersRan() || shownToBeDown)
          .ifPresent(reason -> add(lines, reason, Role.TEXT, width));
    } else if (session.address().isEmpty()) {
      add(lines, StartText.NO_CLUSTER, Role.TEXT, width);
    } else {
      String address = Text.cut(session.address(), Math.max(1, width - 20));
      add(lines, "Connecting to %s ...".formatted(address), Role.TEXT, width);
      if (failure.isPresent()) {
        add(lines, ConnectionText.soFar(failure.get()), Role.NOTICE, width);
      }
    }
    return lines;
  }

  private static void add(List<TextScreen.Line> lines, String sentence, Role role, int width) {
    Text.wrap(sentence, width).forEach(part -> lines.add(new TextScreen.Line(part, role)));
  }

  /** Returns the row below the lines. */
  private static int put(Canvas canvas, int top, List<TextScreen.Line> lines) {
    for (int y = 0; y < lines.size() && top + y < canvas.height(); y++) {
      canvas.put(1, top + y, lines.get(y).text(), lines.get(y).role());
    }
    return top + lines.size();
  }
}
