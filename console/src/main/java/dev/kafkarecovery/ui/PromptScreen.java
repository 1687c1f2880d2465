package dev.kafkarecovery.ui;

import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Asks for a line of text, such as a file's name. */
public final class PromptScreen extends Screen {
  private static final int WIDTH = 90;

  private final App app;
  private final String title;
  private final String hint;
  private final LineInput input;

  /** Does something with the text; gives what is wrong with it, or nothing. */
  private final Function<String, Optional<String>> done;

  private String mistake = "";
  private boolean guarded;

  public PromptScreen(
      App app, String title, String hint, String start, Function<String, Optional<String>> done) {
    this.app = app;
    this.title = title;
    this.hint = hint;
    this.input = new LineInput(start);
    this.done = done;
  }

  /** Lets nothing count that was pasted, or typed before this was shown. */
  PromptScreen guard() {
    guarded = true;
    return this;
  }

  @Override
  public boolean guarded() {
    return guarded;
  }

  @Override
  public List<Binding> bindings() {
    return List.of(
        Binding.of(Key.Kind.ENTER, "ok", "confirm", this::finish),
        Binding.of(Key.Kind.ESCAPE, "cancel", "go back", () -> app.close(this)));
  }

  private void finish() {
    Optional<String> wrong = done.apply(input.text().strip());
    mistake = wrong.orElse("");
    if (wrong.isEmpty()) {
      app.close(this);
    }
  }

  @Override
  public boolean type(Key key) {
    return input.type(key);
  }

  @Override
  public void paste(String text) {
    if (!guarded) {
      input.append(text);
    }
  }

  @Override
  public void draw(Canvas canvas) {
    List<String> lines =
        Text.wrap(mistake.isEmpty() ? hint : mistake, Math.min(WIDTH, canvas.width()) - 4);
    Canvas inside = Frame.dialog(canvas, WIDTH, lines.size() + 3, title);
    input.draw(inside, 0, 0);
    for (int y = 0; y < lines.size(); y++) {
      inside.put(0, y + 1, lines.get(y), mistake.isEmpty() ? Role.DIM : Role.LOSS);
    }
  }
}
