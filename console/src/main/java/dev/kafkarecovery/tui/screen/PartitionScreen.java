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
  private int firstLine;
  private int page = 1;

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
            .unless(this::hasLeader),
        Binding.move(Key.Kind.DOWN, () -> firstLine++).or(Key.of('j')),
        Binding.move(Key.Kind.UP, () -> firstLine--).or(Key.of('k')),
        Binding.move(Key.Kind.PAGE_DOWN, () -> firstLine += page),
        Binding.move(Key.Kind.PAGE_UP, () -> firstLine -= page));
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
            PartitionPane.metadata(state, decision.get().partition()));
    PartitionPane pane = new PartitionPane(state, app.clock().instant());
    int lines = pane.draw(inside.part(0, 0, inside.width(), 0), decision.get());
    Canvas whole = new Canvas(inside.width(), lines, /* ascii= */ false);
    var unused = pane.draw(whole, decision.get());
    page = Math.max(1, inside.height() - 1);
    firstLine = Math.max(0, Math.min(firstLine, lines - inside.height()));
    inside.copy(whole, firstLine);
    Frame.markOverflow(canvas, lines - firstLine, "press ↓");
  }
}
