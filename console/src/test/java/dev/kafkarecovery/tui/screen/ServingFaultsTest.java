package dev.kafkarecovery.tui.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.tui.presenter.StepRow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServingFaultsTest {
  @Test
  void the_fault_of_a_serving_broker_has_a_row_while_its_log_shows_it(@TempDir Path folder) {
    ConsoleRig console = new ConsoleRig(folder, /* live= */ true, "", /* ascii= */ false).atNight();
    console.loggedFaults.put(
        101, List.of(new StartFault("full-volume", "/d", "/d is full", "", "", List.of(), "")));
    console.refresh();
    assertThat(console.session.steps())
        .filteredOn(row -> row.cost().equals("/d is full"))
        .map(StepRow::state)
        .containsExactly(StepRow.State.OPTIONAL);

    console.loggedFaults.put(101, List.of());
    console.refresh();
    assertThat(console.session.steps()).noneMatch(row -> row.cost().equals("/d is full"));
  }
}
