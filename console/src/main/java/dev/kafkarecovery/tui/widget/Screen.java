package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import java.util.List;

/** A part of the console that has the keyboard. All methods are called by one thread. */
public abstract class Screen {
  /** What the keys do now, in the order of the footer and the help. */
  public abstract List<Binding> bindings();

  /** Draws itself; what lies below is drawn already, dimmed where this does not fill the window. */
  public abstract void draw(Canvas canvas);

  /** True if it covers what lies below, which is not drawn then. */
  public boolean full() {
    return false;
  }

  /**
   * Takes a character where letters are typed.
   *
   * @return false if it takes none: then the bindings are asked
   */
  public boolean type(Key key) {
    return false;
  }

  /** Takes a text that was pasted. */
  public void paste(String text) {}

  /** True if keys that were typed before it was seen must not count. */
  public boolean guarded() {
    return false;
  }

  /** True if what it asks about is over, which closes it. */
  public boolean outdated() {
    return false;
  }

  /** Takes in changes before each frame that shows it. Keys act on what was drawn. */
  public void refresh() {}
}
