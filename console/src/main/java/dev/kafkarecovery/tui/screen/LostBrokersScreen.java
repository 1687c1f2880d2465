package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.Screen;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Says which brokers will not come back with their data: a destroyed disk, a deleted volume. */
final class LostBrokersScreen extends Screen {
  private static final int WIDTH = 76;
  private static final String MEANING =
      "A lost broker is no longer waited for, and records that only it had count as truncated."
          + " If its disk can be read, they are still saved and can be restored."
          + " Nothing is sent to the cluster.";

  private final App app;
  private final Session session;
  private final ConsoleState state;
  private final List<Broker> brokers;
  private int cursor;
  private int first;

  /** As they would be once the dialog is confirmed. */
  private final Set<Integer> lost;

  private boolean marked;

  /**
   * @param awaited the brokers that the partition under the cursor waits for
   */
  LostBrokersScreen(App app, Session session, List<Integer> awaited) {
    this.app = app;
    this.session = session;
    this.state = session.state();
    lost = new TreeSet<>(state.lostBrokers());
    brokers =
        state.snapshot().orElseThrow().brokers().stream()
            // A live one may have lost a disk.
            .filter(broker -> !broker.live() || lost(broker) || awaited.contains(broker.id()))
            .toList();
    for (int i = 0; i < brokers.size(); i++) {
      cursor = awaited.contains(brokers.get(i).id()) ? i : cursor;
    }
  }

  @Override
  public List<Binding> bindings() {
    return List.of(
        Binding.of(' ', "mark", "mark it as lost, or undo that", this::toggle),
        disk(),
        Binding.move(Key.Kind.DOWN, () -> move(1)).or(Key.of('j')),
        Binding.move(Key.Kind.UP, () -> move(-1)).or(Key.of('k')),
        Binding.of(
            Key.Kind.ENTER,
            marks() ? "declare lost" : "confirm",
            "declare the marked brokers lost, or else this one",
            this::done),
        Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this))
            .or(Key.of('q')));
  }

  /** Leaves the dialog without declaring anything. */
  private Binding disk() {
    Binding read = session.disks().binding('d');
    return Binding.of(
            'd',
            "cancel and read a disk",
            read.help(),
            () -> {
              app.close(this);
              read.action().run();
            })
        .unless(read.disabled());
  }

  /** Whether {@code enter} has anything to add: the space bar has said it all. */
  private boolean marks() {
    return !marked && !brokers.isEmpty() && !lost(brokers.get(cursor));
  }

  private boolean lost(Broker broker) {
    return lost.contains(broker.id());
  }

  private void done() {
    if (marks()) {
      toggle();
    }
    brokers.stream()
        .filter(broker -> lost(broker) != state.lostBrokers().contains(broker.id()))
        .forEach(broker -> state.choices().toggleLost(broker.id()));
    session.repairs().goOn();
    app.close(this);
  }

  private void move(int by) {
    cursor = Math.max(0, Math.min(brokers.size() - 1, cursor + by));
  }

  private void toggle() {
    marked = true;
    if (!brokers.isEmpty() && !lost.remove(brokers.get(cursor).id())) {
      lost.add(brokers.get(cursor).id());
    }
  }

  @Override
  public void draw(Canvas canvas) {
    List<String> meaning = Text.wrap(MEANING, Math.min(WIDTH, canvas.width()) - 4);
    Canvas inside =
        Frame.dialog(
            canvas,
            WIDTH,
            Math.max(1, brokers.size()) + meaning.size() + 3,
            "Which brokers are lost?");
    if (brokers.isEmpty()) {
      inside.put(0, 0, "All brokers are up.", Role.DONE);
    }
    int height = inside.height() - meaning.size() - 1;
    first = Frame.firstRow(first, cursor, brokers.size(), height);
    for (int i = 0; i < height && first + i < brokers.size(); i++) {
      Broker broker = brokers.get(first + i);
      if (first + i == cursor) {
        inside.select(i);
        inside.put(0, i, "▶", Role.STRONG);
      }
      inside.put(2, i, "broker %d".formatted(broker.id()), Role.STRONG);
      inside.put(
          16,
          i,
          lost(broker) ? "✖ will not come back" : "not declared lost",
          lost(broker) ? Role.LOSS : Role.TEXT);
    }
    int y = height + 1;
    for (String line : meaning) {
      inside.put(0, y++, line, Role.DIM);
    }
  }
}
