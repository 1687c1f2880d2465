package dev.kafkarecovery.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.finding.Stage;
import dev.kafkarecovery.presenter.StepRow;
import dev.kafkarecovery.terminal.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

/** Where the cursor rests until the operator moves it. */
final class StepsPaneTest {
  private static StepRow row(String key) {
    return new StepRow(
        key, key, "", "", Role.WAITING, OptionalDouble.empty(), List.of(), Optional.empty());
  }

  @Test
  void it_stays_on_a_running_step_until_the_advisor_has_an_earlier_one() {
    StepsPane pane =
        new StepsPane(
            () ->
                List.of(
                    row("restore"),
                    row("COLLECT"),
                    row("ORDER").showing("", OptionalDouble.of(0.5), List.of())));
    pane.update(List.of());
    assertThat(pane.cursor()).map(StepRow::key).contains("ORDER");

    pane.update(List.of(step(Action.SAVE), step(Action.RESTORE_ORDER)));
    assertThat(pane.cursor()).map(StepRow::key).contains("COLLECT");
  }

  private static Step step(Action action) {
    return new Step(Stage.STOPS, action, List.of(), List.of(), Optional.empty());
  }
}
