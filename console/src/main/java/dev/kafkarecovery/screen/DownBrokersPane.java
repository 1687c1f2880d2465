package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.plan.BrokerOutlook;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.startup.StoppedCluster;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.Binding;
import dev.kafkarecovery.ui.Copying;
import dev.kafkarecovery.ui.TextScreen;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What is known about the brokers that are down: on a screen of its own, and while none serves. */
record DownBrokersPane(App app, Session session) {
  Binding binding() {
    return Binding.of('f', "", "why brokers are down, the fix, and the start order", this::open);
  }

  void open() {
    Instant now = app.clock().instant();
    List<String> lines = lines(now);
    // Each is for another host, so they are never copied together.
    Deque<BrokerRecovery> broken =
        new TreeMap<>(session.incident().recovery())
            .values().stream()
                .filter(BrokerRecovery::willNotStart)
                .collect(Collectors.toCollection(ArrayDeque::new));
    app.open(
        new TextScreen(app, () -> "Brokers that are down", width -> wrap(lines, width)) {
          @Override
          public List<Binding> bindings() {
            return super.bindings().stream()
                .map(
                    one -> one.key().equals("y") && !broken.isEmpty() ? copyNext(broken, now) : one)
                .toList();
          }
        });
  }

  private Binding copyNext(Deque<BrokerRecovery> broken, Instant now) {
    String fix = "the fix for broker " + broken.element().broker();
    return Binding.of(
        'y',
        "copy " + fix,
        "copy %s, to paste into a shell on its host".formatted(fix),
        () -> {
          Copying.copy(app, StartText.script(broken.element(), now), DecisionText.capital(fix));
          broken.add(broken.remove());
        });
  }

  /** Paths and log lines are data, so none of these lines is taken for a heading. */
  private static List<TextScreen.Line> wrap(List<String> lines, int width) {
    List<TextScreen.Line> wrapped = new ArrayList<>();
    for (String line : lines) {
      boolean command = line.startsWith(StartText.COMMAND);
      String indent = line.startsWith(" ") ? "  " : "";
      Role role =
          command
              ? Role.STRONG
              : line.contains(" will not start: ") && indent.isEmpty() ? Role.LOSS : Role.TEXT;
      (command
              ? ShellWord.fold(Sanitizer.clean(line), Math.max(20, width)).stream()
              : Text.wrap(line.strip(), Math.max(1, width - indent.length())).stream()
                  .map(part -> indent + part))
          .forEach(part -> wrapped.add(new TextScreen.Line(part, role)));
    }
    return wrapped;
  }

  private List<String> lines(Instant now) {
    Incident incident = session.incident();
    if (incident.snapshot().isEmpty()) {
      return StartText.withoutCluster(session.progress().stopped(), incident.recovery(), now);
    }
    List<String> lines =
        new ArrayList<>(incident.recovery().values().stream().map(StartText::line).toList());
    incident.snapshot().get().gaps().stream()
        .filter(gap -> gap.kind() == Gap.Kind.UNCLEAN_ELECTION)
        .map(GapText::sentence)
        .forEach(lines::add);
    StartText.order(BrokerOutlook.of(incident.decisions()), incident.recovery())
        .ifPresent(lines::add);
    lines.addAll(StartText.remedies(incident.recovery(), now));
    return lines.isEmpty() ? List.of("Nothing is known about a broker that is down.") : lines;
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
                      StartText.advice(stopped).stream())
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
