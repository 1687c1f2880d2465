package dev.kafkarecovery.screen;

import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.RepairReview;
import dev.kafkarecovery.text.RepairText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The review of a repair, and its one question. */
final class RepairScreen extends Screen {
  private final App app;
  private final RepairReview review;
  private final Optional<String> refusal;
  private final Optional<String> wanted;
  private final List<Binding> options;
  private final Runnable agreed;
  private final TextScreen text;
  private final LineInput answer = new LineInput("");
  private List<TextScreen.Line> lines = List.of();
  private int wrappedTo;

  /**
   * @param options keys that change the proposal
   */
  RepairScreen(
      App app, Session session, RepairReview review, List<Binding> options, Runnable agreed) {
    this.app = app;
    this.review = review;
    this.options = options;
    this.agreed = agreed;
    boolean any = review.repair().planned() > 0;
    refusal =
        session
            .readOnly()
            .or(() -> Optional.of("Nothing can be changed now.").filter(nothing -> !any));
    wanted = review.repair().consent();
    text =
        new TextScreen(
            app,
            () -> any ? review.action() + " on " + session.clusterName() : "Nothing to send",
            this::lines);
  }

  private List<TextScreen.Line> lines(int width) {
    if (width != wrappedTo) {
      wrappedTo = width;
      lines = new ArrayList<>();
      if (review.repair().planned() > 0) {
        add(review.warnings(), "▲ ", Role.LOSS);
        add(review.remarks(), "  ", Role.TEXT);
      }
      add(RepairText.problems(review.repair().changes()), "✖ ", Role.WAITING);
      lines.add(TextScreen.Line.of(""));
      add(RepairText.planned(review.repair().changes()), "• ", Role.TEXT);
    }
    return lines;
  }

  private void add(List<String> sentences, String mark, Role role) {
    for (String sentence : sentences) {
      List<String> wrapped = Text.wrap(sentence, wrappedTo - 2);
      for (int i = 0; i < wrapped.size(); i++) {
        lines.add(new TextScreen.Line((i == 0 ? mark : "  ") + wrapped.get(i), role));
      }
    }
  }

  @Override
  List<Binding> bindings() {
    List<Binding> bindings = new ArrayList<>();
    text.bindings().stream()
        .filter(one -> !one.keys().contains(Key.of(Key.Kind.ESCAPE)))
        .forEach(bindings::add);
    bindings.add(
        Binding.of(
                wanted.isEmpty() ? Key.of('y') : Key.of(Key.Kind.ENTER),
                "apply",
                "make these changes",
                this::confirm)
            .unless(() -> refusal));
    bindings.addAll(options);
    bindings.add(Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this)));
    return bindings;
  }

  private void confirm() {
    if (wanted.isPresent() && !answer.text().strip().equals(wanted.get())) {
      app.say("Type  %s  to continue, or esc to cancel.".formatted(wanted.get()));
    } else {
      app.close(this);
      agreed.run();
    }
  }

  @Override
  boolean type(Key key) {
    return refusal.isEmpty()
        && wanted.isPresent()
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
    if (refusal.isPresent() || wanted.isEmpty()) {
      canvas.put(1, y, refusal.orElse("Press y to apply."), Role.STRONG);
      return;
    }
    int x =
        canvas.put(
            canvas.put(1, y, "To continue, type  ", Role.TEXT), y, wanted.get(), Role.STRONG);
    answer.draw(canvas, canvas.put(x, y, "  here: ", Role.TEXT), y);
  }
}
