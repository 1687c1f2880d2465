package dev.kafkarecovery.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.presenter.StepRow;
import dev.kafkarecovery.terminal.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

/** Where the cursor rests until the operator moves it. */
final class StepsPaneTest {
  private static StepRow ready(String key, int order) {
    return new StepRow(
        key,
        order,
        key,
        "",
        "",
        Role.WAITING,
        OptionalDouble.empty(),
        /* ready= */ true,
        List.of(),
        Optional.empty());
  }

  @Test
  void it_stays_on_a_running_step_until_an_earlier_one_is_ready() {
    List<StepRow> rows =
        new ArrayList<>(
            List.of(
                ready("move", 2).showing("", OptionalDouble.of(0.5), List.of()),
                ready("restore", 3)));
    StepsPane pane = new StepsPane(() -> rows);
    pane.update();
    assertThat(pane.cursor()).map(StepRow::key).contains("move");
    rows.add(ready("rewind", 1));
    pane.update();
    assertThat(pane.cursor()).map(StepRow::key).contains("rewind");
  }
}
