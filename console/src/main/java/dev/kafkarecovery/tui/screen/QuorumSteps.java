package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.QuorumPrecautions;
import dev.kafkarecovery.check.controller.ControllerCheck;
import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumChoices;
import dev.kafkarecovery.check.quorum.QuorumStep;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.shell.RemedyScript;
import dev.kafkarecovery.text.steps.QuorumStepText;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Copying;
import dev.kafkarecovery.tui.widget.PromptScreen;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The next step for a KRaft quorum, on a screen of its own. The choices last as long as the
 * console.
 */
public final class QuorumSteps {
  /** Reads the nodes and decides. */
  public interface Guide {
    /** Blocks. The verdicts are the advisor's, by node. */
    QuorumAdvice advise(
        QuorumChoices choices, Map<Integer, StartVerdict> verdicts, Consumer<String> warning)
        throws InterruptedException;
  }

  private final App app;
  private final Session session;
  private final Optional<Guide> guide;
  private QuorumChoices choices = QuorumChoices.NONE;
  private Optional<QuorumAdvice> advice = Optional.empty();
  private String status = "";
  private String typedConfigs = "";

  /** Tells the latest reading from those that it has replaced. */
  private int reading;

  /**
   * @param guide empty for a saved snapshot
   */
  QuorumSteps(App app, Session session, Optional<Guide> guide) {
    this.app = app;
    this.session = session;
    this.guide = guide;
  }

  Binding binding() {
    ClusterSnapshot seen = session.state().snapshot().orElse(null);
    boolean inTrouble =
        seen != null
            && (seen.quorum().isPresent()
                || seen.controllers().filter(quorum -> !quorum.missing().isEmpty()).isPresent());
    return Binding.of(
            'Q',
            inTrouble || unfinished() ? "quorum" : "",
            "the next step that brings back the KRaft quorum, or a voter",
            this::open)
        .unless(() ->
            guide.isEmpty()
                ? Optional.of("A saved snapshot has no nodes to read.")
                : Optional.empty());
  }

  /** Whether a rebuild has begun, whose steps come before those of the main screen. */
  boolean unfinished() {
    return session
        .checks()
        .findings()
        .filter(found -> found.has(ControllerCheck.REBUILD_UNFINISHED))
        .isPresent();
  }

  private void open() {
    app.open(new StepScreen());
    read(choices);
  }

  /** The last step is taken off the screen, so that nobody follows it twice. */
  private void read(QuorumChoices next) {
    int own = ++reading;
    choices = next;
    advice = Optional.empty();
    status = "Reading the cluster and its nodes...";
    Map<Integer, StartVerdict> verdicts = QuorumPrecautions.verdicts(session.state().advice());
    session
        .jobs()
        .start(
            () ->
                guide
                    .orElseThrow()
                    .advise(next, verdicts, warning -> session.jobs().post(() -> app.say(warning))),
            found -> {
              if (own == reading) {
                advice = Optional.of(found);
              }
            },
            failure -> {
              if (own == reading) {
                status = Words.capital(RunText.cause(failure));
              }
            });
  }

  private Optional<QuorumStepText> text() {
    return advice.map(known ->
        new QuorumStepText(
            known,
            Optional.of(session.state().advice()),
            session.options(),
            /* inConsole= */ true));
  }

  private List<AdviceLine> lines() {
    return text().map(QuorumStepText::lines).orElse(List.of(AdviceLine.of(status)));
  }

  private void askLost() {
    Set<Integer> suggested = new TreeSet<>(choices.lost());
    advice
        .map(known -> known.plan().step())
        .filter(step -> step.kind() == QuorumStep.Kind.DECLARE)
        .ifPresent(step -> suggested.addAll(step.nodes()));
    String start = suggested.stream().map(String::valueOf).collect(Collectors.joining(","));
    askIds(
        "Lost nodes",
        "The nodes whose metadata logs are gone for good, such as 2,3.",
        start,
        ids -> read(new QuorumChoices(choices.configs(), Set.copyOf(ids), choices.keep())));
  }

  private void askKeep() {
    askIds(
        "Metadata to keep",
        "A node whose topics are to be kept.",
        "",
        ids ->
            read(
                new QuorumChoices(
                    choices.configs(),
                    choices.lost(),
                    ids.stream().mapToInt(id -> id).findFirst())));
  }

  private void askIds(String title, String hint, String start, Consumer<List<Integer>> done) {
    app.open(
        new PromptScreen(
            app,
            title,
            hint,
            start,
            typed -> {
              if (!typed.matches("(\\d{1,9}( *, *\\d{1,9})*)?")) {
                return Optional.of("Type node IDs, separated by commas.");
              }
              done.accept(
                  Pattern.compile("\\d+")
                      .matcher(typed)
                      .results()
                      .map(id -> Integer.valueOf(id.group()))
                      .toList());
              return Optional.empty();
            }));
  }

  private void askConfigs() {
    app.open(
        new PromptScreen(
            app,
            "The nodes' server.properties",
            "One path for all nodes, which may contain {id}, or 2=FILE; 3=FILE.",
            typedConfigs,
            typed -> {
              try {
                PerBroker configs =
                    typed.isEmpty()
                        ? PerBroker.NONE
                        : PerBroker.parse(List.of(typed.split(";\\s*(?=\\d+=)", -1)));
                typedConfigs = typed;
                read(new QuorumChoices(configs, choices.lost(), choices.keep()));
                return Optional.empty();
              } catch (IllegalArgumentException e) {
                return Optional.of(Words.capital(e.getMessage() + "."));
              }
            }));
  }

  private final class StepScreen extends TextScreen {
    StepScreen() {
      super(app, () -> "Quorum", width -> DownBrokersPane.wrap(lines(), width));
    }

    @Override
    public List<Binding> bindings() {
      List<Binding> bindings = new ArrayList<>(reading());
      bindings.add(
          Binding.of(
              'r', "verify", "read the nodes again, and show the next step", () -> read(choices)));
      List<String> commands = text().map(QuorumStepText::commands).orElse(List.of());
      if (commands.isEmpty()) {
        bindings.addAll(
            Copying.bindings(app, "this text", () -> DownBrokersPane.paragraphs(lines())));
      } else {
        bindings.add(
            Binding.of(
                'y',
                "copy commands",
                "copy the step's commands",
                () -> Copying.copy(app, commands, "The script")));
        boolean oneScript = advice.orElseThrow().remedy().isPresent();
        bindings.add(
            Binding.of(
                'Y',
                "",
                "show them as plain text",
                () ->
                    Copying.showScript(
                        app, oneScript ? RemedyScript.forSelection(commands) : commands)));
      }
      bindings.add(
          Binding.of(
                  'b',
                  "lost nodes",
                  "declare the metadata logs of nodes lost",
                  QuorumSteps.this::askLost)
              .ifRoom());
      bindings.add(
          Binding.of(
                  'n', "configs", "name the nodes' server.properties", QuorumSteps.this::askConfigs)
              .ifRoom());
      bindings.add(Binding.of('m', "", "choose whose metadata to keep", QuorumSteps.this::askKeep));
      return bindings;
    }
  }
}
