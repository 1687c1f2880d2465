package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.Screen;
import java.util.List;
import java.util.Optional;

/** All about one partition. */
final class PartitionScreen extends Screen {
  private final App app;
  private final ConsoleState state;
  private final TopicPartition id;

  PartitionScreen(App app, ConsoleState state, TopicPartition id) {
    this.app = app;
    this.state = state;
    this.id = id;
  }

  @Override
  public boolean full() {
    return true;
  }

  @Override
  public List<Binding> bindings() {
    return List.of(
        Binding.of(Key.Kind.ESCAPE, "back", "go back", () -> app.close(this))
            .or(Key.of(Key.Kind.ENTER), Key.of('q')),
        Binding.of(
                'o',
                "other leader",
                "choose another leader",
                () -> app.open(new LeaderScreen(app, state, List.of(id))))
            .unless(this::hasLeader));
  }

  private Optional<String> hasLeader() {
    return state.decision(id).isPresent()
        ? Optional.empty()
        : Optional.of("This partition has a leader.");
  }

  @Override
  public void draw(Canvas canvas) {
    Optional<Decision> decision = state.shown(id);
    if (decision.isEmpty()) {
      Frame.draw(canvas, Role.BORDER_ACTIVE, id.toString(), "no longer offline");
      return;
    }
    Canvas inside =
        Frame.draw(
            canvas,
            Role.BORDER_ACTIVE,
            id.toString(),
            PartitionPane.metadata(decision.get().partition()));
    int lines = new PartitionPane(state, app.clock().instant()).draw(inside, decision.get());
    Frame.markOverflow(canvas, lines, "enlarge the window");
  }
}
