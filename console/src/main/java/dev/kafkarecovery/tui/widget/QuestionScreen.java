package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A question that is answered by yes or no. */
public final class QuestionScreen extends Screen {
  private static final int WIDTH = 70;

  private final App app;
  private final String question;
  private final Runnable yes;
  private final BooleanSupplier over;

  public QuestionScreen(App app, String question, Runnable yes) {
    this(app, question, yes, () -> false);
  }

  /**
   * @param over whether the work that the question is about has ended by itself
   */
  public QuestionScreen(App app, String question, Runnable yes, BooleanSupplier over) {
    this.app = app;
    this.question = question;
    this.yes = yes;
    this.over = over;
  }

  @Override
  public boolean outdated() {
    return over.getAsBoolean();
  }

  @Override
  public List<Binding> bindings() {
    return List.of(
        Binding.of(
            'y',
            "yes",
            "yes",
            () -> {
              app.close(this);
              yes.run();
            }),
        Binding.of('n', "no", "no, go back", () -> app.close(this))
            .or(Key.of(Key.Kind.ESCAPE), Key.of(Key.Kind.ENTER)));
  }

  @Override
  public void draw(Canvas canvas) {
    List<String> lines = Text.wrap(question, Math.min(WIDTH, canvas.width()) - 4);
    Canvas inside = Frame.dialog(canvas, WIDTH, lines.size() + 2, "Are you sure?");
    for (int y = 0; y < lines.size(); y++) {
      inside.put(0, y, lines.get(y), Role.TEXT);
    }
  }

  @Override
  public boolean guarded() {
    return true;
  }
}
