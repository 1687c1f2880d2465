package dev.kafkarecovery.tui.terminal;

import com.googlecode.lanterna.SGR;
import com.googlecode.lanterna.TextColor;
import com.googlecode.lanterna.screen.TerminalScreen;
import com.googlecode.lanterna.terminal.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Shows canvases on a Lanterna terminal, sending only the text that changed. */
public final class LanternaDisplay implements Display {
  private static final List<TextColor> ANSI =
      List.of(
          TextColor.ANSI.BLACK,
          TextColor.ANSI.RED,
          TextColor.ANSI.GREEN,
          TextColor.ANSI.YELLOW,
          TextColor.ANSI.BLUE,
          TextColor.ANSI.MAGENTA,
          TextColor.ANSI.CYAN,
          TextColor.ANSI.WHITE,
          TextColor.ANSI.BLACK_BRIGHT,
          TextColor.ANSI.RED_BRIGHT,
          TextColor.ANSI.GREEN_BRIGHT,
          TextColor.ANSI.YELLOW_BRIGHT,
          TextColor.ANSI.BLUE_BRIGHT,
          TextColor.ANSI.MAGENTA_BRIGHT,
          TextColor.ANSI.CYAN_BRIGHT,
          TextColor.ANSI.WHITE_BRIGHT);

  private static final Canvas NOTHING = new Canvas(0, 0, /* ascii= */ false);

  private final Terminal terminal;
  private final TerminalScreen screen;
  private final Job job;
  private final Depth depth;

  private Theme theme;
  private boolean closed;

  /** The last frame, as far as its cells still look the same. */
  private Canvas last = NOTHING;

  /**
   * Takes over a terminal and clears it.
   *
   * @param job how this process is stopped
   * @param onResize called from any thread when the window has another size
   */
  LanternaDisplay(Terminal terminal, Theme theme, Depth depth, Job job, Runnable onResize) {
    this.terminal = terminal;
    this.job = job;
    this.theme = theme;
    this.depth = depth;
    terminal.addResizeListener((resized, size) -> onResize.run());
    try {
      this.screen = new TerminalScreen(terminal);
      screen.setCursorPosition(null);
      screen.startScreen();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Takes over the terminal of this process. */
  public static LanternaDisplay open(
      InputStream input,
      OutputStream output,
      Theme theme,
      Depth depth,
      Job job,
      Runnable onResize) {
    try {
      // Lanterna saves and restores too, but its hook comes after it has changed the settings.
      String settings = Tty.stty("-g");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> restore(settings), "stty restore"));
      return new LanternaDisplay(new RecoveryTerminal(input, output), theme, depth, job, onResize);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void restore(String settings) {
    try {
      Tty.stty(settings);
    } catch (IOException e) {
      // The terminal is gone, and its settings with it.
      return;
    }
  }

  private TextColor colour(int rgb) {
    return switch (depth) {
      case NONE -> TextColor.ANSI.DEFAULT;
      case SIXTEEN -> ANSI.get(Palette.sixteen(rgb));
      case INDEXED -> new TextColor.Indexed(Palette.indexed(rgb));
      case TRUE_COLOUR -> new TextColor.RGB(rgb >> 16 & 0xff, rgb >> 8 & 0xff, rgb & 0xff);
    };
  }

  /** Uses this theme from the next frame on. */
  public synchronized void theme(Theme next) {
    if (!next.equals(theme)) {
      theme = next;

      last = NOTHING;
    }
  }

  @Override
  public synchronized Size size() {
    screen.doResizeIfNecessary();
    return new Size(screen.getTerminalSize().getColumns(), screen.getTerminalSize().getRows());
  }

  @Override
  public synchronized void show(Canvas canvas, boolean repaint) {
    if (closed) {
      return;
    }

    try {
      if (terminal instanceof RecoveryTerminal ours) {
        ours.beginFrame();
        send(canvas, repaint);
        ours.endFrame();
      } else {
        send(canvas, repaint);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Lanterna's own refresh compares every cell as an object, which takes longer than drawing the
   * frame.
   */
  private void send(Canvas canvas, boolean repaint) throws IOException {
    boolean all = repaint || last.width() != canvas.width() || last.height() != canvas.height();
    if (all) {
      terminal.resetColorAndSGR();
      terminal.clearScreen();
      terminal.setCursorVisible(false);
    }
    for (int y = 0; y < canvas.height(); y++) {
      int x = all ? 0 : canvas.nextChange(last, 0, y);
      while (x < canvas.width()) {
        String run = canvas.run(x, y);
        Style style = theme.style(canvas.roleAt(x, y), canvas.groundAt(x, y), depth);
        if (!all || !run.isBlank() || style.background().isPresent() || !style.marks().isEmpty()) {
          write(x, y, run, style);
        }
        x = all ? x + run.length() : canvas.nextChange(last, x + run.length(), y);
      }
    }
    terminal.flush();
    last = canvas;
  }

  private void write(int x, int y, String text, Style style) throws IOException {
    terminal.setCursorPosition(x, y);
    terminal.resetColorAndSGR();
    if (style.foreground().isPresent()) {
      terminal.setForegroundColor(colour(style.foreground().getAsInt()));
    }
    if (style.background().isPresent()) {
      terminal.setBackgroundColor(colour(style.background().getAsInt()));
    }
    for (Style.Mark mark : style.marks()) {
      terminal.enableSGR(sgr(mark));
    }
    terminal.putString(text);
  }

  private static SGR sgr(Style.Mark mark) {
    return switch (mark) {
      case BOLD -> SGR.BOLD;
      case UNDERLINE -> SGR.UNDERLINE;
      case REVERSE -> SGR.REVERSE;
    };
  }

  @Override
  public synchronized void copy(String text) {
    if (!closed && terminal instanceof RecoveryTerminal ours) {
      try {
        ours.copy(text);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public synchronized void suspend() {
    if (!closed && terminal instanceof RecoveryTerminal ours) {
      try {
        ours.lend();
        job.stop();
        ours.takeBack();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public synchronized void resume() {
    if (!closed && terminal instanceof RecoveryTerminal ours) {
      try {
        ours.takeBack();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      screen.stopScreen(/* flushInput= */ false);
      terminal.close();
    } catch (IllegalStateException e) {
      // The process is ending: lanterna's own hook runs beside this one and puts the rest back.
      return;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
