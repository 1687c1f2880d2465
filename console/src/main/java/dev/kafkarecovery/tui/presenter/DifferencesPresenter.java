package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.check.quorum.DifferencesOperation;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.records.DifferencesText;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** The step that saves what differs between the disks while no broker answers. */
public final class DifferencesPresenter {
  static final String KEY = "DIFFERENCES";

  private final ConsoleContext console;
  private final Operations operations;
  private final Function<StoppedCluster, Optional<DifferencesOperation>> proposer;
  private final Runnable compareAgain;
  private final BooleanSupplier comparing;
  private Optional<Run<Void>> running = Optional.empty();

  /**
   * Shows no step until the advisor has one.
   *
   * @param proposer gives nothing if this console may not save
   * @param comparing whether the comparison that follows a save has yet to end
   */
  public DifferencesPresenter(
      ConsoleContext console,
      Operations operations,
      Function<StoppedCluster, Optional<DifferencesOperation>> proposer,
      Runnable compareAgain,
      BooleanSupplier comparing) {
    this.console = console;
    this.operations = operations;
    this.proposer = proposer;
    this.compareAgain = compareAgain;
    this.comparing = comparing;
  }

  public List<StepRow> rows() {
    if (running.isPresent()) {
      Run<Void> run = running.get();
      return List.of(operations.stoppable(row(StepRow.State.RUNNING, "saving ..."), run));
    }
    if (comparing.getAsBoolean()) {
      return List.of(
          StepRow.of(
              KEY,
              StepRow.State.RUNNING,
              "Look for further differences",
              "comparing ...",
              List.of()));
    }
    boolean due =
        console.state().advice().steps().stream()
            .anyMatch(step -> step.action() == Action.SAVE_DIFFERENCES);
    return due
        ? List.of(
            operations.withFailure(
                row(StepRow.State.OPEN, "a start may truncate them").reviewedBy(this::review)))
        : List.of();
  }

  private static StepRow row(StepRow.State state, String cost) {
    return StepRow.of(KEY, state, DifferencesText.STEP, cost, List.of());
  }

  private void review() {
    Optional<DifferencesOperation> operation = proposer.apply(console.state().advice().stopped());
    if (operation.isEmpty()) {
      console.app().say("This console saves nothing: f shows the command that does.");
      return;
    }
    console
        .app()
        .open(
            operations.consent(
                DifferencesText.review(operation.get()),
                operation.get(),
                () -> apply(operation.get())));
  }

  private void apply(DifferencesOperation operation) {
    String place = "Saved in %s.".formatted(Words.place(operation.directory()));
    running =
        Optional.of(
            operations.startStep(
                KEY,
                DifferencesText.STEP,
                operation,
                done -> Stream.concat(Stream.of(place), done.result().gaps().stream()).toList(),
                done ->
                    Stream.concat(
                            DifferencesText.failures(done.result()).stream(),
                            done.problems().stream())
                        .toList(),
                () -> {
                  running = Optional.empty();
                  compareAgain.run();
                }));
  }
}
