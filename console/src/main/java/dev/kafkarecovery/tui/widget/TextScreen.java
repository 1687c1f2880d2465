package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A text to read and scroll. */
public class TextScreen extends Screen {
  /** A line of text; {@code role} is how all of it looks. */
  public record Line(String text, Role role) {
    public static Line of(String text) {
      return new Line(text, Role.TEXT);
    }
  }

  /** Breaks sentences into lines again only when they have changed. */
  private static final class Changing implements IntFunction<List<Line>> {
    private final Supplier<List<String>> sentences;
    private List<String> shown = List.of();
    private IntFunction<List<Line>> lines = width -> List.of();

    Changing(Supplier<List<String>> sentences) {
      this.sentences = sentences;
    }

    @Override
    public List<Line> apply(int width) {
      List<String> now = sentences.get();
      if (!now.equals(shown)) {
        shown = now;
        lines = once(room -> wrap(now, room));
      }
      return lines.apply(width);
    }
  }

  private final App app;
  private final Supplier<String> title;
  private final IntFunction<List<Line>> lines;
  private int first;
  private int last;
  private int page = 1;

  /**
   * @param lines for a width; read again for each frame
   */
  public TextScreen(App app, Supplier<String> title, IntFunction<List<Line>> lines) {
    this.app = app;
    this.title = title;
    this.lines = lines;
  }

  /** Sentences and headings in Markdown, broken into lines. */
  public static TextScreen of(App app, String title, List<String> sentences) {
    return new TextScreen(app, () -> title, once(width -> wrap(sentences, width)));
  }

  /** The same for sentences that change while the screen is open. */
  public static TextScreen following(App app, String title, Supplier<List<String>> sentences) {
    return new TextScreen(app, () -> title, new Changing(sentences));
  }

  /** For a text that stays the same, and may be long. */
  public static IntFunction<List<Line>> once(IntFunction<List<Line>> lines) {
    Map<Integer, List<Line>> wrapped = new HashMap<>();
    return width -> wrapped.computeIfAbsent(width, lines::apply);
  }

  public static List<Line> wrap(List<String> sentences, int width) {
    List<Line> wrapped = new ArrayList<>();
    for (String sentence : sentences) {
      Role role = sentence.startsWith("#") ? Role.TITLE : Role.TEXT;
      Text.wrap(sentence.replaceAll("^#+ ", ""), width)
          .forEach(line -> wrapped.add(new Line(line, role)));
    }
    return wrapped;
  }

  @Override
  public List<Binding> bindings() {
    return Stream.concat(
            reading().stream(),
            Copying.bindings(
                app,
                "this text",
                () ->
                    lines.apply(Integer.MAX_VALUE / 2).stream()
                        .map(line -> Copying.Paragraph.prose(line.text()))
                        .toList())
                .stream())
        .toList();
  }

  protected List<Binding> reading() {
    return Stream.concat(
            Stream.of(
                Binding.of(Key.Kind.ESCAPE, "back", "go back", () -> app.close(this))
                    .or(Key.of('q'), Key.of(Key.Kind.ENTER), Key.of(Key.Kind.LEFT))),
            scrolling().stream())
        .toList();
  }

  public List<Binding> scrolling() {
    return List.of(
        Binding.of(Key.Kind.DOWN, "scroll", "down", () -> scroll(1)).or(Key.of('j')),
        Binding.move(Key.Kind.UP, () -> scroll(-1)).or(Key.of('k')),
        Binding.move(Key.Kind.PAGE_DOWN, () -> scroll(page)).or(Key.of(' ')),
        Binding.move(Key.Kind.PAGE_UP, () -> scroll(-page)),
        Binding.move(Key.Kind.HOME, () -> scroll(-first)),
        Binding.move(Key.Kind.END, () -> scroll(last)));
  }

  private void scroll(int by) {
    first = Math.max(0, Math.min(last, first + by));
  }

  @Override
  public boolean full() {
    return true;
  }

  /** Draws what surrounds the text; gives the part that is left. */
  Canvas frame(Canvas canvas, String position) {
    return Frame.draw(canvas, Role.BORDER_ACTIVE, title.get(), position);
  }

  @Override
  public void draw(Canvas canvas) {
    List<Line> all = lines.apply(canvas.width() - 4);
    int height = canvas.height() - 2;
    last = Math.max(0, all.size() - height);
    page = Math.max(1, height - 1);
    first = Math.min(first, last);
    Canvas inside =
        frame(
            canvas,
            last == 0 ? "" : "%d-%d of %d".formatted(first + 1, first + height, all.size()));
    for (int y = 0; y < height && first + y < all.size(); y++) {
      Line line = all.get(first + y);
      inside.put(0, y, line.text(), line.role());
    }
  }
}
