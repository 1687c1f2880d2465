package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.store.TextFile;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Text;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The keys that copy text: to the clipboard, or onto a screen from which it can be selected. */
public final class Copying {
  /** Terminals drop a longer OSC 52 sequence, or a part of it. */
  private static final int MOST_BYTES = 74_000;

  /**
   * A line to be copied, before it is broken to fit the screen.
   *
   * @param forShell it is continued with backslashes, so that it can be selected and run
   */
  public record Paragraph(String text, boolean forShell) {
    public static Paragraph prose(String text) {
      return new Paragraph(text, /* forShell= */ false);
    }

    /** A command, or a comment in a script. */
    public static Paragraph shell(String text) {
      return new Paragraph(text, /* forShell= */ true);
    }

    List<String> wrap(int width) {
      return forShell ? ShellWord.fold(text, width) : Text.wrap(text, width);
    }
  }

  private Copying() {}

  /**
   * The keys for this text.
   *
   * @param what for the help, such as {@code the report}
   */
  public static List<Binding> bindings(App app, String what, Supplier<List<Paragraph>> text) {
    return List.of(
        Binding.of(
                'y',
                "copy",
                "copy %s to the clipboard (OSC 52)".formatted(what),
                () -> copy(app, text.get().stream().map(Paragraph::text).toList()))
            .ifRoom(),
        Binding.of(
            'Y',
            "",
            "show it as plain text, to select with the mouse or write to a file",
            () -> app.open(new PlainScreen(app, text.get()))));
  }

  private static String joined(List<String> lines) {
    return lines.stream().map(Sanitizer::clean).collect(Collectors.joining("\n"));
  }

  private static void copy(App app, List<String> lines) {
    copy(app, lines, Words.count(lines.size(), "line"));
  }

  /** Sends these lines to the clipboard, and says so with {@code what} as the subject. */
  public static void copy(App app, List<String> lines, String what) {
    String text = joined(lines);
    if (text.getBytes(StandardCharsets.UTF_8).length > MOST_BYTES) {
      app.say("That is too long for the clipboard. Press Y, then w to write it to a file.");
    } else {
      app.copy(text);
      app.say("%s sent to the clipboard. If your terminal ignores that, press Y.".formatted(what));
    }
  }

  /** Shows a script without a frame. Its lines are broken so that a shell reads them the same. */
  public static void showScript(App app, List<String> script) {
    app.open(new PlainScreen(app, script.stream().map(Paragraph::shell).toList()));
  }

  /** Text without a frame, which a selection would include. */
  private static final class PlainScreen extends TextScreen {
    private final App app;
    private final List<String> text;
    private String shown = "";

    PlainScreen(App app, List<Paragraph> text) {
      super(
          app,
          () -> "",
          once(width ->
              text.stream().flatMap(line -> line.wrap(width).stream()).map(Line::of).toList()));
      this.app = app;
      this.text = text.stream().map(Paragraph::text).toList();
    }

    @Override
    Canvas frame(Canvas canvas, String position) {
      shown = position.isEmpty() ? "" : " (shown: lines %s)".formatted(position);
      return canvas;
    }

    @Override
    public List<Binding> bindings() {
      List<Binding> bindings = new ArrayList<>(reading());
      bindings.add(Binding.of('w', "write to a file" + shown, "write it to a file", this::askFile));
      return bindings;
    }

    private void askFile() {
      app.open(
          PromptScreen.forFile(
              app,
              "Write to a file",
              () -> PromptScreen.NEW_FILE,
              "copied.txt",
              List.of(),
              this::write));
    }

    private String write(Path file) {
      TextFile.write(file, joined(text) + "\n", /* overwrite= */ false);
      return "Written: " + file.toAbsolutePath();
    }
  }
}
