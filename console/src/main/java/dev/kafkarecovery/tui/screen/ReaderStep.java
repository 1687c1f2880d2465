package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.operation.ReaderWorkflow;
import dev.kafkarecovery.text.ReaderText;
import dev.kafkarecovery.text.RemedyScript;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.tui.presenter.Desk;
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
    ReaderWorkflow propose(Optional<String> readOnly);
  }

  private final Desk desk;
  private final Operations operations;
  private final Optional<Proposer> proposer;
  private final List<ReaderWorkflow> applied = new CopyOnWriteArrayList<>();

  ReaderStep(Desk desk, Operations operations, Optional<Proposer> proposer) {
    this.desk = desk;
    this.operations = operations;
    this.proposer = proposer;
  }

  /** Whether a broker that is down can only be read through a reader. */
  boolean needed() {
    return !operations.running(ReaderWorkflow.class)
        && desk.incident().recovery().values().stream()
            .flatMap(one -> one.start().pod().stream())
            .anyMatch(NodePod::needsReader);
  }

  /** None unless the cluster is on Kubernetes. */
  List<Binding> bindings() {
    return proposer.isEmpty()
        ? List.of()
        : List.of(Binding.of('R', needed() ? "read disks" : "", HELP, this::review));
  }

  private void review() {
    Optional<String> readOnly = desk.connection().readOnly();
    operations.review(
        "Looking at the pods ...",
        stop ->
            () -> {
              ReaderWorkflow workflow = proposer.orElseThrow().propose(readOnly);
              return () -> screen(workflow, readOnly);
            });
  }

  private Screen screen(ReaderWorkflow workflow, Optional<String> readOnly) {
    App app = desk.app();
    Review review =
        ReaderText.review(workflow, /* withCommands= */ readOnly.isPresent())
            .on(desk.connection().name())
            .warning(readOnly.stream().map(why -> why + " Run these commands yourself.").toList());
    if (readOnly.isEmpty() && !workflow.pods().isEmpty()) {
      return operations.consent(review, workflow, () -> apply(workflow));
    }
    return new TextScreen(app, review::title, new ReviewPage(review)::lines) {
      @Override
      public List<Binding> bindings() {
        List<String> commands = ReaderText.commands(workflow);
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

  private void apply(ReaderWorkflow workflow) {
    applied.add(workflow);
    desk.app().say("Adding the readers ...");
    var unused =
        operations.startStep(
            KEY,
            "Add readers",
            workflow,
            done -> sentences(workflow, done, /* failed= */ false),
            done -> sentences(workflow, done, /* failed= */ true),
            () -> {});
  }

  private static List<String> sentences(
      ReaderWorkflow workflow, ReaderWorkflow.Readers done, boolean failed) {
    return done.results().stream()
        .filter(one -> one.problem().isEmpty() != failed)
        .map(one -> ReaderText.result(workflow.action(), one))
        .toList();
  }

  /** Blocks. From any thread. */
  void cleanUp() {
    applied.forEach(ReaderWorkflow::cleanUp);
  }
}
