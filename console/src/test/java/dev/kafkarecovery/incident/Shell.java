package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Prerequisite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * A shell in a real terminal of 100x30, a tmux server of its own, in which the console is started.
 * Closing it checks that the shell has the terminal back as it was, so that no test can forget to.
 */
final class Shell implements AutoCloseable {
  static final String CONSOLE = Tool.BIN.resolve("kafka-recovery").toString();

  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static final long SHORTEST_PAUSE_MILLIS = 50;
  private static final long LONGEST_PAUSE_MILLIS = 300;
  private static final AtomicInteger SERVERS = new AtomicInteger();

  /** Its own, because the server of an earlier shell may still be exiting. */
  private final String socket = "socket" + SERVERS.incrementAndGet();

  private final Path folder;
  private final String before;
  private int checks;
  private boolean gone;

  /**
   * @param folder takes the socket of tmux and the state of the console
   */
  Shell(Path folder) {
    Prerequisite.TMUX.require();
    Prerequisite.PROCPS.require();
    this.folder = folder;
    tmux(
        "-f /dev/null new-session -d -x 100 -y 30 -e LANG=C.UTF-8 -e LC_ALL=C.UTF-8 -e XDG_STATE_HOME="
            + (folder + " -e XDG_CONFIG_HOME=" + folder),
        "exec env 'PS1=ready$ ' bash --norc --noprofile");
    await("ready$");
    before = settings();
  }

  private String tmux(String command, String... last) {
    List<String> all =
        new ArrayList<>(List.of("tmux", "-u", "-S", folder.resolve(socket).toString()));
    all.addAll(List.of(command.split(" ", -1)));
    all.addAll(List.of(last));
    return output(all);
  }

  private static String output(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  static String sh(String command) {
    return output(List.of("sh", "-c", command)).strip();
  }

  /** Types text as it is. */
  Shell type(String text) {
    tmux("send-keys -l", text);
    return this;
  }

  /**
   * Types the answer to the question on screen. The console ignores keys until it has finished
   * writing the question's first frame, which can be after that frame is visible. A later frame,
   * forced by a wider window, proves that it has finished.
   */
  Shell answer(String text) {
    int width = Integer.parseInt(tmux("display-message -p #{window_width}").strip());
    int height = Integer.parseInt(tmux("display-message -p #{window_height}").strip());
    resize(width + 1, height);
    await("a wider frame", screen -> screen.lines().anyMatch(line -> line.length() > width));
    return resize(width, height).type(text);
  }

  /** Presses a key by tmux's name, such as {@code Enter} and {@code C-c}. */
  Shell press(String key) {
    tmux("send-keys " + key);
    return this;
  }

  Shell paste(String text) {
    tmux("set-buffer", text);
    tmux("paste-buffer -p");
    return this;
  }

  Shell resize(int width, int height) {
    tmux("resize-window -x %d -y %d".formatted(width, height));
    return this;
  }

  /** Runs a command; its exit status is printed once the shell is back. */
  Shell start(String command) {
    return type(command + "; echo status=$?").press("Enter");
  }

  String screen() {
    return tmux("capture-pane -p");
  }

  Shell await(String text) {
    return await(text, screen -> screen.contains(text));
  }

  Shell await(String what, Predicate<String> wanted) {
    return await(what, LIMIT, wanted);
  }

  Shell await(String what, Duration limit, Predicate<String> wanted) {
    long begun = System.nanoTime();
    long end = begun + limit.toNanos();
    for (String screen = screen(); !wanted.test(screen); screen = screen()) {
      if (System.nanoTime() > end) {
        gone = true;
        tmux("kill-server");
        throw new AssertionError("%s did not come:%n%s".formatted(what, screen));
      }
      // Each look starts a process, so a long wait looks less often.
      long waited = Duration.ofNanos(System.nanoTime() - begun).toMillis();
      sleep(Math.max(SHORTEST_PAUSE_MILLIS, Math.min(waited / 10, LONGEST_PAUSE_MILLIS)));
    }
    return this;
  }

  static void pause() {
    sleep(SHORTEST_PAUSE_MILLIS);
  }

  private static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** The process group that has the terminal. */
  String foreground() {
    return sh("ps -o tpgid= -p " + tmux("display-message -p #{pane_pid}"));
  }

  /** The Java process that has the terminal. */
  String java() {
    return sh("pgrep -g " + foreground() + " java");
  }

  /** Takes the terminal away from what runs in it. */
  void vanish() {
    tmux("kill-server");
    gone = true;
  }

  /** The shell has the terminal again: its settings, the main screen, the cursor, no mouse. */
  void asBefore() {
    String shell = tmux("display-message -p #{pane_pid}").strip();
    await("the shell", screen -> foreground().equals(shell));
    assertThat(settings()).isEqualTo(before);
    assertThat(tmux("display-message -p #{alternate_on}#{cursor_flag}#{mouse_any_flag}").strip())
        .isEqualTo("010");
  }

  /** What {@code stty} says in the shell, but for the window's size. */
  private String settings() {
    Path file = folder.resolve("stty-" + ++checks);
    type("(stty -g; stty -a) > %s; echo looked-$((%d + 0))".formatted(file, checks)).press("Enter");
    // Only the output holds the sum: the typed line would be there without a working shell.
    await("looked-" + checks);
    return Tool.text(file).replaceFirst("rows \\d+; columns \\d+;", "");
  }

  @Override
  public void close() {
    if (!gone) {
      try {
        asBefore();
      } finally {
        if (!gone) {
          tmux("kill-server");
        }
      }
    }
  }
}
