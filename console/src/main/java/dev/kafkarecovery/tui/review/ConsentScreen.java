package dev.kafkarecovery.tui.review;

import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.LineInput;
import dev.kafkarecovery.tui.widget.Screen;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A review to read, and its one question. Every operation of the console is confirmed here. */
public final class ConsentScreen extends Screen {
  private final App app;
  private final Page page;
  private final Optional<String> words;
  private final List<Binding> options;
  private final Binding confirm;
  private final LineInput answer = new LineInput("");

  /**
   * Asks for this consent.
   *
   * @param blocker why it cannot be applied now
   * @param options keys that change the proposal
   */
  public ConsentScreen(
      App app,
      Page page,
      Consent consent,
      Supplier<Optional<String>> blocker,
      List<Binding> options,
      Runnable agreed) {
    this.app = app;
    this.page = page;
    this.options = options;
    words = consent.words();
    confirm =
        Binding.of(
                words.isEmpty() ? Key.of('y') : Key.of(Key.Kind.ENTER),
                page.verb(),
                "confirm the typed words; y if none are asked",
                () -> confirm(agreed))
            .changing()
            .unless(blocker);
  }

  @Override
  public List<Binding> bindings() {
    return Stream.of(
            List.of(app.disabled(confirm).isPresent() ? confirm.labelled("") : confirm),
            options,
            List.of(Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this))),
            page.scrolling())
        .flatMap(List::stream)
        .toList();
  }

  private void confirm(Runnable agreed) {
    if (words.stream().allMatch(answer.text().strip()::equals)) {
      app.close(this);
      agreed.run();
    } else {
      app.say("Type  %s  to %s, or esc to cancel.".formatted(words.orElseThrow(), page.verb()));
    }
  }

  @Override
  public boolean type(Key key) {
    return words.isPresent() && app.disabled(confirm).isEmpty() && answer.type(key);
  }

  @Override
  public boolean full() {
    return true;
  }

  @Override
  public boolean guarded() {
    return true;
  }

  @Override
  public void draw(Canvas canvas) {
    Canvas line = page.draw(canvas);
    Optional<String> refusal = app.disabled(confirm);
    if (refusal.isPresent() || words.isEmpty()) {
      line.put(0, 0, refusal.orElse("Press y to %s.".formatted(page.verb())), Role.STRONG);
      return;
    }
    int x = line.put(0, 0, page.prompt() + "  ", Role.TEXT);
    x = line.put(x, 0, words.get(), Role.STRONG);
    answer.draw(line, line.put(x, 0, "  here: ", Role.TEXT), 0);
  }
}
