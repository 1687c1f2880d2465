package dev.kafkarecovery.tui.terminal;

/** A screen that canvases are shown on. */
public interface Display extends AutoCloseable {
  /** The size that the next canvas shall have. */
  Size size();

  /**
   * Shows a canvas of the display's size.
   *
   * @param repaint draw every cell again, whatever is believed to be there
   */
  void show(Canvas canvas, boolean repaint);

  /** Asks the terminal to put this text into the clipboard. It may ignore that. */
  void copy(String text);

  /** Gives the terminal to the shell, and takes it again once the shell lets this job go on. */
  void suspend();

  /** Takes a terminal again that others may have changed. What is on it must be painted again. */
  void resume();

  /** Gives the terminal back as it was. May be called more than once, from any thread. */
  @Override
  void close();
}
