package dev.kafkarecovery.tui.review;

import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.List;

/** The part of a review above its question. */
public interface Page {
  /** Draws it; gives the line that is left for the question. */
  Canvas draw(Canvas canvas);

  List<Binding> scrolling();

  /** What agreeing does, in a word or two. */
  default String verb() {
    return "apply";
  }

  /** What stands before the words that have to be typed. */
  default String prompt() {
    return "To continue, type";
  }

  static Page of(TextScreen text) {
    return new Page() {
      @Override
      public Canvas draw(Canvas canvas) {
        int last = canvas.height() - 1;
        text.draw(canvas.part(0, 0, canvas.width(), last));
        return canvas.part(1, last, canvas.width() - 1, 1);
      }

      @Override
      public List<Binding> scrolling() {
        return text.scrolling();
      }
    };
  }
}
