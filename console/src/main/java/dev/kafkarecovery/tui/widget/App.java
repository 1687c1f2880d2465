package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Display;
import dev.kafkarecovery.tui.terminal.Input;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Size;
import dev.kafkarecovery.tui.terminal.Text;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs screens: one thread takes whatever happens from a queue, and draws when something changed.
 * The last screen that was opened has the keyboard.
 */
public final class App {
  static final Size SMALLEST = new Size(60, 15);

  private static final long FRAME_MS = 100;

  /** A key is answered sooner than what comes by itself. */
  private static final long KEY_FRAME_MS = 8;

  private static final long CONTINUED_MS = 300;
  private static final int MESSAGE_LINES = 3;

  private final Clock clock;
  private final boolean ascii;
  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final List<Screen> screens = new ArrayList<>();
  private Owner owner = new Owner(() -> end(0), () -> false, Optional::empty);
  private OptionalInt status = OptionalInt.empty();
  private @Nullable Screen seen;
  private long seenNanos;
  private boolean small;
  private boolean dirty = true;
  private boolean typed;
  private boolean repaint = true;
  private boolean suspend;
  private volatile boolean continued;
  private String message = "";
  private Supplier<List<String>> progress = List::of;
  private Optional<String> clipboard = Optional.empty();

  /**
   * What the loop asks of the program that it runs.
   *
   * @param quit what Ctrl-C does; has to end in {@link #end} unless somebody says no
   * @param busy whether an operation runs, which must not be stopped half-way
   * @param readOnly why keys that change something are disabled; empty if they are not
   */
  public record Owner(Runnable quit, BooleanSupplier busy, Supplier<Optional<String>> readOnly) {}

  public App(Clock clock, boolean ascii) {
    this.clock = clock;
    this.ascii = ascii;
  }

  public void ownedBy(Owner program) {
    owner = program;
  }

  /** Shows these lines above the footer whenever there is no message. */
  public void showProgress(Supplier<List<String>> lines) {
    progress = lines;
  }

  public boolean readOnly() {
    return owner.readOnly().get().isPresent();
  }

  /** Why a key does nothing now; empty if it does. */
  public Optional<String> disabled(Binding binding) {
    Optional<String> readOnly = owner.readOnly().get();
    return readOnly.isPresent() && binding.changes() ? readOnly : binding.disabled().get();
  }

  public Clock clock() {
    return clock;
  }

  public void open(Screen screen) {
    screens.add(screen);
  }

  public void close(Screen screen) {
    screens.remove(screen);
  }

  public boolean isOpen(Screen screen) {
    return screens.contains(screen);
  }

  /** Says something above the footer until the next key. */
  public void say(String sentence) {
    message = sentence;
  }

  /** Removes a message that no longer holds. */
  public void withdraw(String sentence) {
    if (message.equals(sentence)) {
      message = "";
    }
  }

  /** Has the terminal copy this text with the next frame. */
  void copy(String text) {
    clipboard = Optional.of(text);
  }

  /** Ends {@link #run}. */
  public void end(int exitStatus) {
    status = OptionalInt.of(exitStatus);
  }

  /** Has this done by the thread of the screens. From any thread. */
  public void post(Runnable event) {
    events.add(event);
  }

  /** Takes what was typed. From any thread. */
  public void typed(Input input) {
    long now = System.nanoTime();
    post(() -> {
      typed = true;
      take(input, now);
    });
  }

  /** The window has another size, or somebody else wrote on it. From any thread. */
  public void repaint() {
    post(() -> repaint = true);
  }

  /** The process goes on after it was stopped. From any thread. */
  public void resume() {
    continued = true;
    repaint();
  }

  /** Gives the terminal to the shell before anything else is drawn. */
  public void suspend() {
    suspend = !owner.busy().getAsBoolean();
    if (!suspend) {
      say("Cannot suspend while elections are running.");
    }
  }

  /** Draws and takes events until {@link #end}; gives the exit status. */
  public int run(Display display) throws InterruptedException {
    long lastFrame = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(FRAME_MS);
    long lastKeyFrame = lastFrame;
    while (status.isEmpty()) {
      long pace = typed ? KEY_FRAME_MS : FRAME_MS;
      // A key must not wait because the clock has just been redrawn.
      long since = System.nanoTime() - (typed ? lastKeyFrame : lastFrame);
      long wait = pace - TimeUnit.NANOSECONDS.toMillis(since);
      if (suspend) {
        suspend(display);
      }
      if (dirty && wait <= 0) {
        boolean forKey = typed;
        draw(display);
        lastFrame = System.nanoTime();
        lastKeyFrame = forKey ? lastFrame : lastKeyFrame;
      }
      // The clock in the title goes on, and with it how old the snapshot is.
      long patience = dirty ? Math.max(1, wait) : 1000 - Math.floorMod(clock.millis(), 1000L);
      Runnable event = events.poll(patience, TimeUnit.MILLISECONDS);
      dirty = true;
      while (event != null && status.isEmpty()) {
        event.run();
        event = events.poll();
      }
    }
    return status.getAsInt();
  }

  private void suspend(Display display) throws InterruptedException {
    suspend = false;
    continued = false;
    display.suspend();
    Deadline.after(Duration.ofMillis(CONTINUED_MS)).poll(Backoff.every(10), () -> continued);
    if (!continued) {
      say("Cannot suspend: no shell with job control could resume this process.");
    }
    repaint = true;
  }

  private void draw(Display display) {
    if (continued) {
      continued = false;
      display.resume();
      repaint = true;
    }
    Size size = display.size();
    Canvas canvas = new Canvas(size.width(), size.height(), ascii);
    draw(canvas);
    display.show(canvas, repaint);
    clipboard.ifPresent(display::copy);
    clipboard = Optional.empty();
    Screen top = top();
    if (!small && !top.equals(seen)) {
      seen = top;
      seenNanos = System.nanoTime();
    }
    repaint = false;
    typed = false;
    dirty = false;
  }

  public Screen top() {
    return screens.get(screens.size() - 1);
  }

  /** Draws all screens from the last one on that fills the window. */
  public void draw(Canvas canvas) {
    screens.removeIf(Screen::outdated);
    small = canvas.width() < SMALLEST.width() || canvas.height() < SMALLEST.height();
    if (small) {
      String words =
          "The window is too small: %dx%d at least.".formatted(SMALLEST.width(), SMALLEST.height());
      List<String> lines = Text.wrap(words, canvas.width());
      for (int y = 0; y < lines.size(); y++) {
        canvas.put(0, y, lines.get(y), Role.WAITING);
      }
      return;
    }

    int first = screens.size() - 1;
    while (first > 0 && !screens.get(first).full()) {
      first--;
    }
    screens.subList(first, screens.size()).forEach(Screen::refresh);
    Footer keys = new Footer(top().bindings(), canvas.width(), canvas.height());
    List<String> said =
        message.isEmpty()
            ? progress.get().stream()
                .limit(MESSAGE_LINES)
                .map(line -> Text.cut(line, canvas.width() - 2))
                .toList()
            : Text.wrap(
                Text.cutWords(message, (canvas.width() - 2) * MESSAGE_LINES * 4 / 5),
                canvas.width() - 2);
    // A dialog does not move what lies below it.
    int below =
        Math.max(
                keys.lines(),
                first == screens.size() - 1
                    ? 0
                    : new Footer(screens.get(first).bindings(), canvas.width(), canvas.height())
                        .lines())
            + said.size();
    Canvas above = canvas.part(0, 0, canvas.width(), canvas.height() - below);
    for (int i = first; i < screens.size(); i++) {
      if (i > first) {
        above.dim();
      }
      screens.get(i).draw(above);
    }
    for (int y = 0; y < said.size(); y++) {
      canvas.put(1, above.height() + y, said.get(y), Role.NOTICE);
    }
    keys.draw(
        canvas.part(0, canvas.height() - keys.lines(), canvas.width(), keys.lines()),
        binding -> disabled(binding).isPresent());
  }

  private void take(Input input, long atNanos) {
    Screen top = top();
    message = "";
    if (input.equals(Key.ctrl('c'))) {
      owner.quit().run();
      return;
    }
    if (small) {
      return;
    }
    boolean blind = top.guarded() && (!top.equals(seen) || atNanos - seenNanos < 0);
    if (blind) {
      say("Keys typed before this screen appeared were ignored.");
    } else if (input instanceof Input.Paste paste) {
      top.paste(paste.text());
    } else if (input instanceof Key key && !top.type(key)) {
      press(top, key);
    }
  }

  private void press(Screen top, Key key) {
    Optional<Binding> binding =
        top.bindings().stream().filter(candidate -> candidate.keys().contains(key)).findFirst();
    if (binding.isEmpty()) {
      switch (key.kind() == Key.Kind.CTRL ? key.character() : 0) {
        case 'z' -> suspend();
        case 'l' -> repaint = true;
        default -> {
          // A key without a meaning here.
        }
      }
      return;
    }
    act(binding.get());
  }

  /** Does what a binding's key does, or says why it cannot. */
  public void act(Binding binding) {
    disabled(binding).ifPresentOrElse(this::say, binding.action());
  }
}
