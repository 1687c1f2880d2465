package dev.kafkarecovery.screen;

import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The review of a collect or a restore: what happens, a table, and one question. */
final class SalvageScreen extends Screen {
  /**
   * What is reviewed.
   *
   * @param consent what has to be typed; empty if {@code y} is enough
   * @param refusal why it cannot be applied
   */
  record Content(
      String title,
      List<String> sentences,
      List<String> warnings,
      List<String> table,
      Optional<String> consent,
      Optional<String> refusal) {}

  private final App app;
  private final Content content;
  private final List<Binding> options;
  private final Runnable agreed;
  private final TextScreen text;
  private final LineInput answer = new LineInput("");

  /**
   * @param options keys that change the proposal
   */
  SalvageScreen(App app, Content content, List<Binding> options, Runnable agreed) {
    this.app = app;
    this.content = content;
    this.options = options;
    this.agreed = agreed;
    text = new TextScreen(app, content::title, this::lines);
  }

  private List<TextScreen.Line> lines(int width) {
    List<TextScreen.Line> lines = new ArrayList<>(TextScreen.wrap(content.sentences(), width));
    TextScreen.wrap(content.warnings(), width)
        .forEach(line -> lines.add(new TextScreen.Line(line.text(), Role.WAITING)));
    lines.add(TextScreen.Line.of(""));
    for (int row = 0; row < content.table().size(); row++) {
      lines.add(
          new TextScreen.Line(
              Text.cut(content.table().get(row), width), row == 0 ? Role.COLUMN_HEAD : Role.TEXT));
    }
    return lines;
  }

  @Override
  List<Binding> bindings() {
    List<Binding> bindings = new ArrayList<>();
    bindings.add(
        Binding.of(
                content.consent().isEmpty() ? Key.of('y') : Key.of(Key.Kind.ENTER),
                "apply",
                "go ahead",
                this::confirm)
            .unless(content::refusal));
    bindings.add(Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this)));
    bindings.addAll(options);
    text.bindings().stream()
        .filter(one -> !one.keys().contains(Key.of(Key.Kind.ESCAPE)))
        .forEach(bindings::add);
    return bindings;
  }

  private void confirm() {
    if (content.consent().stream().allMatch(answer.text().strip()::equals)) {
      app.close(this);
      agreed.run();
    } else {
      app.say(
          "Type  %s  to continue, or esc to cancel.".formatted(content.consent().orElseThrow()));
    }
  }

  @Override
  boolean type(Key key) {
    return content.refusal().isEmpty()
        && content.consent().isPresent()
        && options.stream().noneMatch(one -> one.keys().contains(key))
        && answer.type(key);
  }

  @Override
  boolean full() {
    return true;
  }

  @Override
  boolean guarded() {
    return true;
  }

  @Override
  void draw(Canvas canvas) {
    int y = canvas.height() - 1;
    text.draw(canvas.part(0, 0, canvas.width(), y));
    if (content.refusal().isPresent() || content.consent().isEmpty()) {
      canvas.put(1, y, content.refusal().orElse("Press y to apply."), Role.STRONG);
      return;
    }
    int x = canvas.put(1, y, "To continue, type  ", Role.TEXT);
    x = canvas.put(x, y, content.consent().get(), Role.STRONG);
    answer.draw(canvas, canvas.put(x, y, "  here: ", Role.TEXT), y);
  }
}
