package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks for a line of text, such as a file's name. */
public final class PromptScreen extends Screen {
  public static final String NEW_FILE = "File name. Nothing is overwritten.";
  private static final int WIDTH = 90;

  private final App app;
  private final String title;
  private final Supplier<String> hint;
  private final LineInput input;
  private final List<Binding> options;

  /** Does something with the text; gives what is wrong with it, or nothing. */
  private final Function<String, Optional<String>> done;

  private String mistake = "";

  /** Whether it asks for a path, and still shows the one that it began with. */
  private boolean suggesting;

  public PromptScreen(
      App app, String title, String hint, String start, Function<String, Optional<String>> done) {
    this(app, title, () -> hint, start, List.of(), done);
  }

  private PromptScreen(
      App app,
      String title,
      Supplier<String> hint,
      String start,
      List<Binding> options,
      Function<String, Optional<String>> done) {
    this.app = app;
    this.title = title;
    this.hint = hint;
    this.input = new LineInput(start);
    this.options = options;
    this.done = done;
  }

  /**
   * Asks for the name of a file. An absolute path replaces the suggested one.
   *
   * @param options keys that change what is done
   * @param action does something with the file, and gives what there is to say then
   */
  public static PromptScreen forFile(
      App app,
      String title,
      Supplier<String> hint,
      String start,
      List<Binding> options,
      Function<Path, String> action) {
    PromptScreen prompt =
        new PromptScreen(
            app,
            title,
            hint,
            start,
            options,
            text -> {
              try {
                app.say(action.apply(Path.of(Words.withHome(text))));
                return Optional.empty();
              } catch (FileException | InvalidPathException e) {
                return Optional.of(String.valueOf(e.getMessage()));
              }
            });
    prompt.suggesting = true;
    return prompt;
  }

  @Override
  public List<Binding> bindings() {
    return Stream.of(
            List.of(Binding.of(Key.Kind.ENTER, "ok", "confirm", this::finish)),
            options,
            List.of(Binding.of(Key.Kind.ESCAPE, "cancel", "go back", () -> app.close(this))))
        .flatMap(List::stream)
        .toList();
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
    if (key.kind() == Key.Kind.CHARACTER) {
      begin(String.valueOf(key.character()));
    }
    boolean taken = input.type(key);
    suggesting &= !taken;
    mistake = key.kind() == Key.Kind.CTRL ? "" : mistake;
    return taken;
  }

  @Override
  public void paste(String text) {
    begin(text.strip());
    input.append(suggesting ? text.strip() : text);
    suggesting = false;
  }

  private void begin(String text) {
    if (suggesting && (text.startsWith("/") || text.startsWith("~"))) {
      input.clear();
    }
  }

  @Override
  public void draw(Canvas canvas) {
    List<String> lines =
        Text.wrap(mistake.isEmpty() ? hint.get() : mistake, Math.min(WIDTH, canvas.width()) - 4);
    Canvas inside = Frame.dialog(canvas, WIDTH, lines.size() + 3, title);
    input.draw(inside, 0, 0);
    for (int y = 0; y < lines.size(); y++) {
      inside.put(0, y + 1, lines.get(y), mistake.isEmpty() ? Role.DIM : Role.LOSS);
    }
  }
}
