package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.operation.DebugContainerOperation;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.nodes.ReaderText;
import dev.kafkarecovery.text.shell.RemedyScript;
import dev.kafkarecovery.tui.presenter.ConsoleContext;
import dev.kafkarecovery.tui.presenter.Operations;
import dev.kafkarecovery.tui.review.ReviewPage;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Copying;
import dev.kafkarecovery.tui.widget.Screen;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The step that adds readers to pods, and their end when the console quits. */
public final class ReaderStep {
  private static final String KEY = "READERS";
  static final String HELP = "on Kubernetes, add a reader to each pod whose Kafka does not run";

  /** Looks at the pods, and proposes the readers. Blocks. */
  public interface Proposer {
    /**
     * Proposes a reader for each pod whose volumes cannot be read.
     *
     * @param readOnly why nothing may be changed; empty if it may
     */
    DebugContainerOperation propose(Optional<String> readOnly);
  }

  private final ConsoleContext console;
  private final Operations operations;
  private final Optional<Proposer> proposer;
  private final List<DebugContainerOperation> applied = new CopyOnWriteArrayList<>();

  ReaderStep(ConsoleContext console, Operations operations, Optional<Proposer> proposer) {
    this.console = console;
    this.operations = operations;
    this.proposer = proposer;
  }

  /** Whether a broker that is down can only be read through a reader. */
  boolean needed() {
    return !operations.running(DebugContainerOperation.class)
        && console.state().recovery().values().stream()
            .flatMap(node -> node.start().pod().stream())
            .anyMatch(NodePod::needsReader);
  }

  /** None unless the cluster is on Kubernetes. */
  List<Binding> bindings() {
    return proposer.isEmpty()
        ? List.of()
        : List.of(Binding.of('R', needed() ? "read disks" : "", HELP, this::review));
  }

  private void review() {
    Optional<String> readOnly = console.connection().readOnly();
    operations.review(
        "Looking at the pods ...",
        stop ->
            () -> {
              DebugContainerOperation operation = proposer.orElseThrow().propose(readOnly);
              return () -> screen(operation, readOnly);
            });
  }

  private Screen screen(DebugContainerOperation operation, Optional<String> readOnly) {
    App app = console.app();
    Review review =
        ReaderText.review(operation, /* withCommands= */ readOnly.isPresent())
            .on(console.connection().name())
            .warning(readOnly.stream().map(why -> why + " Run these commands yourself.").toList());
    if (readOnly.isEmpty() && !operation.pods().isEmpty()) {
      return operations.consent(review, operation, () -> apply(operation));
    }
    return new TextScreen(app, review::title, new ReviewPage(review)::lines) {
      @Override
      public List<Binding> bindings() {
        List<String> commands = ReaderText.commands(operation);
        List<Binding> bindings = new ArrayList<>(reading());
        if (!commands.isEmpty()) {
          bindings.add(
              Binding.of(
                  'Y',
                  "show commands",
                  "show the commands as plain text",
                  () -> Copying.showScript(app, RemedyScript.forSelection(commands))));
          bindings.add(
              Binding.of(
                  'y',
                  "copy commands",
                  "copy the commands",
                  () -> Copying.copy(app, commands, "The script")));
        }
        return bindings;
      }
    };
  }

  private void apply(DebugContainerOperation operation) {
    applied.add(operation);
    console.app().say("Adding the readers ...");
    var unused =
        operations.startStep(
            KEY,
            "Add readers",
            operation,
            done -> sentences(operation, done, /* failed= */ false),
            done -> sentences(operation, done, /* failed= */ true),
            () -> {});
  }

  private static List<String> sentences(
      DebugContainerOperation operation, DebugContainerOperation.Readers done, boolean failed) {
    return done.results().stream()
        .filter(result -> result.problem().isEmpty() != failed)
        .map(result -> ReaderText.result(operation.action(), result))
        .toList();
  }

  /** Blocks. From any thread. */
  void cleanUp() {
    applied.forEach(DebugContainerOperation::cleanUp);
  }
}
