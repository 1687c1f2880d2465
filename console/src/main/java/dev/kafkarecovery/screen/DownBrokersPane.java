package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.plan.BrokerOutlook;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.startup.StoppedCluster;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.RemedyScript;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.Binding;
import dev.kafkarecovery.ui.Copying;
import dev.kafkarecovery.ui.TextScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** What is known about the brokers that are down: on a screen of its own, and while none serves. */
record DownBrokersPane(App app, Session session) {
  Binding binding() {
    return Binding.of('f', "", "why brokers are down, the fix, and the start order", this::open);
  }

  void open() {
    app.open(new AdviceScreen(width -> wrap(lines(text()), width)));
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
      List<StartAdvice> fixes =
          text().advice().values().stream().filter(one -> one.remedy().isPresent()).toList();
      bindings.addAll(
          fixes.isEmpty()
              ? Copying.bindings(app, "this text", () -> paragraphs(lines(text())))
              : copyKeys(fixes.get(copied % fixes.size())));
      return bindings;
    }

    /** Both keys give one broker's script and nothing else, and then go on to the next broker. */
    private List<Binding> copyKeys(StartAdvice advice) {
      String fix = "the fix for broker " + advice.node();
      List<String> script = RemedyScript.lines(advice.remedy().orElseThrow());
      return List.of(
          Binding.of(
              'y',
              "copy " + fix,
              "copy %s, to paste into a shell on its host".formatted(fix),
              () -> {
                Copying.copy(app, script, DecisionText.capital(fix));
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

  private StartText text() {
    return session.incident().starts(session.options());
  }

  private static boolean hasCommand(AdviceLine line) {
    return line.kind() == AdviceLine.Kind.COMMAND || line.kind() == AdviceLine.Kind.NEXT;
  }

  private static List<Copying.Paragraph> paragraphs(List<AdviceLine> lines) {
    return lines.stream()
        .map(line -> new Copying.Paragraph(line.kind().indent() + line.text(), hasCommand(line)))
        .toList();
  }

  private static List<TextScreen.Line> wrap(List<AdviceLine> lines, int width) {
    List<TextScreen.Line> wrapped = new ArrayList<>();
    for (AdviceLine line : lines) {
      String indent = line.kind().indent();
      Role role =
          switch (line.kind()) {
            case COMMAND, NEXT -> Role.STRONG;
            case WARNING -> Role.LOSS;
            case TEXT, DETAIL -> Role.TEXT;
          };
      if (hasCommand(line)) {
        ShellWord.fold(indent + Sanitizer.clean(line.text()), Math.max(20, width))
            .forEach(part -> wrapped.add(new TextScreen.Line(part, role)));
      } else {
        Text.wrap(line.text(), Math.max(1, width - indent.length()))
            .forEach(part -> wrapped.add(new TextScreen.Line(indent + part, role)));
      }
    }
    return wrapped;
  }

  private List<AdviceLine> lines(StartText text) {
    Incident incident = session.incident();
    if (incident.snapshot().isEmpty()) {
      return text.withoutCluster(session.progress().stopped());
    }
    List<AdviceLine> lines = new ArrayList<>();
    incident
        .recovery()
        .values()
        .forEach(broker -> lines.add(AdviceLine.of(StartText.line(broker))));
    for (Gap gap : incident.snapshot().get().gaps()) {
      if (gap.kind() == Gap.Kind.UNCLEAN_ELECTION && gap.subject().isEmpty()) {
        lines.add(AdviceLine.of(GapText.sentence(gap)));
      }
    }
    text.order(BrokerOutlook.of(incident.decisions()))
        .ifPresent(order -> lines.add(AdviceLine.of(order)));
    lines.addAll(text.all());
    return lines.isEmpty()
        ? List.of(AdviceLine.of("Nothing is known about a broker that is down."))
        : lines;
  }

  /** The main screen before any broker has answered. */
  void drawWithoutCluster(Canvas canvas) {
    StoppedCluster stopped = session.progress().stopped();
    BrokersPane brokers =
        new BrokersPane(
            session.incident(),
            session.progress().brokers(),
            session.progress()::needsSource,
            any -> Optional.empty());
    int above = brokers.height(Math.max(3, canvas.height() / 3));
    if (above > 0) {
      brokers.draw(canvas.part(0, 1, canvas.width(), above), /* withCursor= */ true);
    }
    List<TextScreen.Line> lines = new ArrayList<>();
    Text.wrap(
            session.address().isEmpty()
                ? StartText.NO_CLUSTER
                : "Connecting to %s ...".formatted(session.address()),
            canvas.width() - 4)
        .forEach(line -> lines.add(TextScreen.Line.of(line)));
    session
        .trouble()
        .ifPresent(
            why ->
                Text.wrap(why + " Retrying ...", canvas.width() - 4)
                    .forEach(line -> lines.add(new TextScreen.Line(line, Role.WAITING))));
    if (above > 0 || !stopped.problems().isEmpty()) {
      lines.add(TextScreen.Line.of(""));
      lines.addAll(
          wrap(
              Stream.concat(
                      session.incident().recovery().values().stream()
                          .filter(one -> !one.comingBack())
                          .map(StartText::line),
                      session.incident().starts(session.options()).order(stopped).stream())
                  .map(AdviceLine::of)
                  .toList(),
              canvas.width() - 4));
    } else if (session.trouble().isPresent()) {
      lines.add(TextScreen.Line.of(""));
      lines.add(
          new TextScreen.Line(
              "If the brokers are down, press p to read their logs and disks.", Role.NOTICE));
    }
    int top = above == 0 ? 3 : above + 2;
    for (int y = 0; y < lines.size() && top + y < canvas.height(); y++) {
      canvas.put(2, top + y, lines.get(y).text(), lines.get(y).role());
    }
  }
}
