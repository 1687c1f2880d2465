package dev.kafkarecovery.tui.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.store.FileException;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ThemeFileTest {
  private static final Path FOLDER = Path.of(System.getProperty("recovery.home"), "themes");

  /** What no sentence is written in. */
  private static final Set<Role> QUIET =
      EnumSet.of(Role.BORDER, Role.GAUGE_REST, Role.DISABLED, Role.BORDER_ACTIVE);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"dark", "high-contrast", "light", "monochrome", "production"})
  void every_role_has_a_colour_that_can_be_read_on_every_ground(String name) throws IOException {
    Properties file = new Properties();
    try (Reader reader = Files.newBufferedReader(FOLDER.resolve(name + ".properties"))) {
      file.load(reader);
    }
    Theme theme = ThemeFile.find(FOLDER, name);
    for (Role role : Role.values()) {
      String key = role.name().toLowerCase(Locale.ROOT).replace('_', '.') + ".fg";
      assertThat(file).containsKey(key);
      for (Ground ground : Ground.values()) {
        Style style = theme.style(role, ground);
        if (style.foreground().isPresent()) {
          assertThat(contrast(style))
              .as("%s on %s", role, ground)
              .isGreaterThan(QUIET.contains(role) ? 1.2 : ground == Ground.SELECTION ? 3.3 : 4.5);
        }
        assertThat(theme.style(role, ground, Depth.NONE).foreground()).isEmpty();
      }
      assertThat(theme.style(role, Ground.SELECTION, Depth.NONE).marks())
          .contains(Style.Mark.REVERSE);
    }
  }

  /** The ratio of the Web Content Accessibility Guidelines. */
  private static double contrast(Style style) {
    double one = luminance(style.foreground().getAsInt());
    double other = luminance(style.background().orElse(0x11151c));
    return (Math.max(one, other) + 0.05) / (Math.min(one, other) + 0.05);
  }

  private static double luminance(int rgb) {
    return 0.2126 * linear(rgb >> 16) + 0.7152 * linear(rgb >> 8) + 0.0722 * linear(rgb);
  }

  private static double linear(int channel) {
    double value = (channel & 0xff) / 255.0;
    return value <= 0.03928 ? value / 12.92 : Math.pow((value + 0.055) / 1.055, 2.4);
  }

  @ParameterizedTest
  @CsvSource({
    "ofline.fg=red,unknown theme key 'ofline.fg'",
    "offline.fg=rde,'offline.fg: ''rde'' is not a colour: #rrggbb, a palette name, or terminal'",
    "loss.style=blinking,'loss.style: ''blinking'' is not a style: bold, underline or reverse'"
  })
  void a_mistake_is_named_with_its_file_and_what_would_be_right(String line, String words)
      throws IOException {
    Path file = Files.writeString(folder.resolve("mine.properties"), line);
    assertThatThrownBy(() -> ThemeFile.find(FOLDER, file.toString()))
        .isInstanceOf(FileException.class)
        .hasMessage(file + ", " + words);
  }

  @Test
  void a_theme_that_is_not_there_is_named() {
    assertThatThrownBy(() -> ThemeFile.find(FOLDER, "drak")).hasMessageContaining("no theme drak");
  }

  @ParameterizedTest
  @CsvSource({
    "xterm-256color,truecolor,'',TRUE_COLOUR",
    "xterm-256color,truecolor,1,NONE",
    "xterm-256color,'','',INDEXED",
    "linux,'','',SIXTEEN",
    "vt100,'','',NONE"
  })
  void colours_follow_the_environment(String term, String colours, String none, Depth depth) {
    assertThat(Depth.detect(Map.of("TERM", term, "COLORTERM", colours, "NO_COLOR", none)))
        .isEqualTo(depth);
  }

  @ParameterizedTest
  @CsvSource({"C.UTF-8,'',false", "C.UTF-8,C,true", "C,en_US.utf8,false", "'','',true"})
  void ascii_where_the_locale_is_not_utf8(String lang, String all, boolean ascii) {
    assertThat(Traits.detect(Map.of("LANG", lang, "LC_ALL", all), /* forceAscii= */ false).ascii())
        .isEqualTo(ascii);
  }
}
