package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.node.progress.RecoverySource;
import dev.kafkarecovery.node.progress.SourceAddresses;
import dev.kafkarecovery.node.progress.SourceTrial;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.steps.SourceText;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.Jobs;
import dev.kafkarecovery.tui.widget.LineInput;
import dev.kafkarecovery.tui.widget.Screen;
import dev.kafkarecovery.tui.widget.TextScreen.Line;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Asks for a source of log recovery progress, tests it, and offers to save it. */
final class ProgressSourceScreen extends Screen {
  private static final int WIDTH = 78;

  private final App app;
  private final String clusterId;
  private final ProgressSources.Editor sources;
  private final Jobs jobs;
  private final Runnable changed;
  private final boolean onlyShell;

  /** Those that are down come first. The others show whether a common port is right. */
  private final List<Broker> brokers;

  /** {@code ID=} where one port cannot stand for all brokers. */
  private final String prefix;

  private final LineInput input;
  private int suggestion = -1;
  private boolean testing;
  private List<Line> results = List.of();
  private Optional<SourceAddresses> working = Optional.empty();

  ProgressSourceScreen(
      App app,
      ClusterSnapshot snapshot,
      ProgressSources.Editor sources,
      Jobs jobs,
      Runnable changed,
      boolean onlyShell) {
    this.onlyShell = onlyShell;
    this.app = app;
    this.clusterId = snapshot.clusterId();
    this.sources = sources;
    this.jobs = jobs;
    this.changed = changed;
    brokers = snapshot.brokers().stream().sorted(Comparator.comparing(Broker::live)).toList();
    boolean ownHosts =
        brokers.stream().map(Broker::host).filter(host -> !host.isEmpty()).distinct().count()
            == brokers.size();
    prefix = onlyShell || ownHosts || brokers.isEmpty() ? "" : brokers.get(0).id() + "=";
    // A URL's query may hold a token, which must not appear on the screen.
    input =
        new LineInput(
            sources.configured().stream()
                .filter(source -> !onlyShell || source.kind() == SourceAddresses.Kind.SHELL)
                .map(SourceAddresses::text)
                .filter(text -> !text.contains("?"))
                .findFirst()
                .orElse(prefix));
  }

  @Override
  public List<Binding> bindings() {
    Binding cancel = Binding.of(Key.Kind.ESCAPE, "cancel", "go back", () -> app.close(this));
    if (working.isPresent()) {
      return List.of(
          Binding.of('y', "save", "save it", this::save),
          Binding.of('n', "this session only", "do not save it", () -> app.close(this))
              .or(Key.of(Key.Kind.ESCAPE)));
    }
    if (testing) {
      return List.of(cancel);
    }
    Binding test = Binding.of(Key.Kind.ENTER, "test", "test the source", this::test);
    return onlyShell
        ? List.of(test, cancel)
        : List.of(
            test,
            Binding.of(
                Key.Kind.DOWN,
                "usual ports",
                "take the next suggestion",
                () -> suggest(suggestion + 1)),
            Binding.move(Key.Kind.UP, () -> suggest(Math.max(0, suggestion) - 1)),
            cancel);
  }

  private void suggest(int index) {
    suggestion = Math.floorMod(index, SourceText.SUGGESTIONS.size());
    input.clear();
    input.append(prefix + SourceText.SUGGESTIONS.get(suggestion).port());
  }

  private void test() {
    // Users type the broker's ID even where it is filled in.
    String typed = input.text().strip().replaceFirst("^\\d+=(?=\\d+=)", "");
    if (typed.isEmpty() || typed.equals(prefix)) {
      fail(
          onlyShell
              ? "Type a command."
              : "Type a command, a file or a port, or press ↓ for a usual port.");
      return;
    }
    try {
      SourceAddresses meant =
          onlyShell
              ? new SourceAddresses(SourceAddresses.Kind.SHELL, typed)
              : SourceAddresses.meanings(typed).get(0);
      Map<SourceAddresses, RecoverySource> candidates =
          meant.kind().gauges() ? sources.candidates(typed) : Map.of();
      candidates.keySet().forEach(source -> source.checkDistinct(brokers));
      testing = true;
      results =
          List.of(
              new Line(
                  "Testing. A busy broker may need up to %s ..."
                      .formatted(Words.duration(SourceTrial.LIMIT)),
                  Role.WAITING));
      jobs.start(
          () ->
              meant.kind().gauges()
                  ? SourceTrial.run(candidates, asked(typed))
                  : List.of(
                      sources.tryOut(
                          meant,
                          asked(typed).stream()
                              .filter(broker -> !broker.live() || brokers.get(0).live())
                              .toList())),
          this::tested,
          failure -> {
            testing = false;
            fail(Words.capital(RunText.cause(failure)));
          });
    } catch (InvalidOptionException e) {
      fail(Words.capital(e.problem()));
    }
  }

  private void tested(List<SourceTrial> trials) {
    if (!app.isOpen(this)) {
      return;
    }
    testing = false;
    working = trials.stream().filter(SourceTrial::works).map(SourceTrial::addresses).findFirst();
    results =
        SourceText.readings(trials).stream()
            .map(line -> new Line(line, working.isPresent() ? Role.TEXT : Role.LOSS))
            .toList();
    if (working.isPresent()) {
      sources.use(working.get());
      changed.run();
    }
  }

  private void save() {
    if (clusterId.isEmpty()) {
      fail("Not saved: the cluster's ID is not known yet. It stays in use.");
      return;
    }
    try {
      sources.save(clusterId, working.orElseThrow());
      app.close(this);
      app.say("Saved in " + Words.place(sources.file()));
    } catch (FileException e) {
      fail("Not saved: " + e.getMessage());
    }
  }

  private void fail(String sentence) {
    results = List.of(new Line(sentence, Role.LOSS));
  }

  private boolean editable() {
    return !testing && working.isEmpty();
  }

  @Override
  public boolean type(Key key) {
    return editable() && input.type(key);
  }

  @Override
  public void paste(String text) {
    if (editable()) {
      input.append(text);
    }
  }

  @Override
  public void draw(Canvas canvas) {
    List<Line> text = new ArrayList<>();
    if (working.isPresent()) {
      text.add(new Line(SourceText.offerToSave(sources.file()), Role.STRONG));
    } else if (onlyShell) {
      text.add(Line.of(SourceText.SHELL_QUESTION));
      SourceText.SHELL_EXAMPLES.forEach(example -> text.add(new Line(example, Role.DIM)));
    } else {
      text.add(Line.of(SourceText.QUESTION));
      SourceText.EXAMPLES.forEach(example -> text.add(new Line(example, Role.DIM)));
      brokers.stream()
          .findFirst()
          .ifPresent(broker -> text.add(Line.of(SourceText.syntax(broker))));
      for (SourceText.Suggestion suggestion : SourceText.SUGGESTIONS) {
        text.add(new Line(Text.left(suggestion.port(), 7) + suggestion.use(), Role.DIM));
      }
    }
    if (!results.isEmpty()) {
      text.add(Line.of(""));
      if (working.isPresent()) {
        text.add(new Line("Its first reading was:", Role.DIM));
      }
      text.addAll(results);
    }
    int width = Math.min(WIDTH, canvas.width()) - 4;
    List<Line> lines =
        text.stream()
            .flatMap(line ->
                Text.wrap(line.text(), width).stream().map(part -> new Line(part, line.role())))
            .toList();
    int top = working.isPresent() ? 0 : 2;
    Canvas inside =
        Frame.dialog(
            canvas,
            WIDTH,
            top + lines.size() + 2,
            onlyShell
                ? "A shell on the brokers' hosts"
                : "Why a broker is down, and how far it is");
    if (working.isEmpty()) {
      input.draw(inside, inside.put(0, 0, "> ", Role.KEY), 0);
    }
    for (int y = top; y < inside.height() && y - top < lines.size(); y++) {
      boolean cut = y == inside.height() - 1 && y - top < lines.size() - 1;
      inside.put(0, y, cut ? "…" : lines.get(y - top).text(), lines.get(y - top).role());
    }
  }

  /** Without a cluster, only what is typed names brokers. */
  private List<Broker> asked(String typed) {
    Stream<Broker> named =
        Pattern.compile("(?:^|[,;]\\s*)(\\d{1,9})=")
            .matcher(typed)
            .results()
            .map(id -> new Broker(Integer.parseInt(id.group(1)), "", 0, "", Broker.State.FENCED))
            .filter(broker ->
                clusterId.isEmpty()
                    && brokers.stream().noneMatch(known -> known.id() == broker.id()));
    return Stream.concat(brokers.stream(), named).toList();
  }
}
