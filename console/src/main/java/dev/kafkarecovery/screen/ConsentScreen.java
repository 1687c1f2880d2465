package dev.kafkarecovery.screen;

import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A review to read, and its one question. */
final class ConsentScreen extends Screen {
  private final App app;
  private final TextScreen text;
  private final Optional<String> consent;
  private final Optional<String> refusal;
  private final List<Binding> options;
  private final Runnable agreed;
  private final LineInput answer = new LineInput("");

  /**
   * @param consent what has to be typed; empty if {@code y} is enough
   * @param refusal why it cannot be applied
   * @param options keys that change the proposal
   */
  ConsentScreen(
      App app,
      TextScreen text,
      Optional<String> consent,
      Optional<String> refusal,
      List<Binding> options,
      Runnable agreed) {
    this.app = app;
    this.text = text;
    this.consent = consent;
    this.refusal = refusal;
    this.options = options;
    this.agreed = agreed;
  }

  @Override
  List<Binding> bindings() {
    List<Binding> bindings = new ArrayList<>();
    bindings.add(
        Binding.of(
                consent.isEmpty() ? Key.of('y') : Key.of(Key.Kind.ENTER),
                "apply",
                "make these changes",
                this::confirm)
            .unless(() -> refusal));
    bindings.add(Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this)));
    bindings.addAll(options);
    text.bindings().stream()
        .filter(one -> !one.keys().contains(Key.of(Key.Kind.ESCAPE)))
        .forEach(bindings::add);
    return bindings;
  }

  private void confirm() {
    if (consent.stream().allMatch(answer.text().strip()::equals)) {
      app.close(this);
      agreed.run();
    } else {
      app.say("Type  %s  to continue, or esc to cancel.".formatted(consent.orElseThrow()));
    }
  }

  @Override
  boolean type(Key key) {
    return refusal.isEmpty()
        && consent.isPresent()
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
    if (refusal.isPresent() || consent.isEmpty()) {
      canvas.put(1, y, refusal.orElse("Press y to apply."), Role.STRONG);
      return;
    }
    int x = canvas.put(1, y, "To continue, type  ", Role.TEXT);
    x = canvas.put(x, y, consent.get(), Role.STRONG);
    answer.draw(canvas, canvas.put(x, y, "  here: ", Role.TEXT), y);
  }
}
