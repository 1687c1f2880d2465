package dev.kafkarecovery.tui.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import com.googlecode.lanterna.SGR;
import com.googlecode.lanterna.TerminalSize;
import com.googlecode.lanterna.TextCharacter;
import com.googlecode.lanterna.TextColor;
import com.googlecode.lanterna.terminal.virtual.DefaultVirtualTerminal;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LanternaDisplayTest {
  private final DefaultVirtualTerminal terminal =
      new DefaultVirtualTerminal(new TerminalSize(20, 4));
  private static final Theme DARK =
      ThemeFile.find(Path.of(System.getProperty("recovery.home"), "themes"), "dark");

  private final AtomicInteger resizes = new AtomicInteger();

  private LanternaDisplay display(Depth depth) {
    return new LanternaDisplay(terminal, DARK, depth, /* job= */ null, resizes::incrementAndGet);
  }

  private TextCharacter shown(Depth depth, int x, int y) {
    LanternaDisplay display = display(depth);
    Canvas canvas = new Canvas(20, 4, /* ascii= */ false);
    canvas.put(0, 1, "✖ OFFLINE", Role.OFFLINE);
    canvas.put(0, 2, "105 *", Role.OVERRIDE);
    canvas.select(2);
    display.show(canvas, /* repaint= */ true);
    return terminal.getCharacter(x, y);
  }

  @Test
  void a_role_is_shown_in_its_colour() {
    TextCharacter shown = shown(Depth.TRUE_COLOUR, 0, 1);
    assertThat(shown.getCharacterString()).isEqualTo("✖");
    assertThat(shown.getForegroundColor()).isEqualTo(new TextColor.RGB(0xff, 0x7a, 0x7a));
  }

  @Test
  void without_colours_a_selection_is_in_reverse_and_weight_stays() {
    TextCharacter shown = shown(Depth.NONE, 0, 2);
    assertThat(shown.getModifiers()).containsExactlyInAnyOrder(SGR.BOLD, SGR.REVERSE);
    assertThat(shown.getForegroundColor()).isEqualTo(TextColor.ANSI.DEFAULT);
    assertThat(shown.getBackgroundColor()).isEqualTo(TextColor.ANSI.DEFAULT);
  }

  @Test
  void sixteen_colours_use_the_bright_ones_too() {
    assertThat(shown(Depth.SIXTEEN, 0, 1).getForegroundColor())
        .isEqualTo(TextColor.ANSI.RED_BRIGHT);
  }

  @Test
  void a_resize_is_told_and_measured() {
    LanternaDisplay display = display(Depth.NONE);
    terminal.setTerminalSize(new TerminalSize(33, 7));
    assertThat(resizes).hasPositiveValue();
    assertThat(display.size()).isEqualTo(new Size(33, 7));
  }

  @Test
  void a_closed_display_draws_nothing_more() {
    LanternaDisplay display = display(Depth.NONE);
    display.close();
    display.close();
    Canvas canvas = new Canvas(20, 4, /* ascii= */ false);
    canvas.put(0, 0, "late", Role.TEXT);
    display.show(canvas, /* repaint= */ true);
    assertThat(terminal.getCharacter(0, 0).getCharacterString()).isNotEqualTo("l");
  }

  @Test
  void a_later_frame_erases_text_and_changes_its_look() {
    LanternaDisplay display = display(Depth.NONE);
    Canvas first = new Canvas(20, 4, /* ascii= */ false);
    first.put(0, 0, "1,204 records", Role.TEXT);
    first.put(0, 1, "row", Role.TEXT);
    first.select(1);
    display.show(first, /* repaint= */ true);
    Canvas second = new Canvas(20, 4, /* ascii= */ false);
    second.put(0, 0, "1,2", Role.TEXT);
    second.put(19, 0, "!", Role.OFFLINE);
    second.put(0, 1, "row", Role.TEXT);
    display.show(second, /* repaint= */ false);
    for (int x = 0; x < 20; x++) {
      assertThat(terminal.getCharacter(x, 0).getCharacterString())
          .isEqualTo("" + second.charAt(x, 0));
      assertThat(terminal.getCharacter(x, 1).getModifiers()).isEmpty();
    }
  }
}
