package dev.kafkarecovery.tui.screen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Compares generated text with a file of the checkout; {@code -Dgolden.update=true} writes it. */
public final class Golden {
  private static final Path HOME = Path.of(System.getProperty("recovery.home"));

  private Golden() {}

  public static void screen(String name, String text) throws IOException {
    check("console/src/test/resources/golden/%s.txt", name, text);
  }

  /** Checks the end of a reference page, from the heading that is the text's first line. */
  public static void lastSection(String name, String text) throws IOException {
    String place = "docs/reference/%s.md";
    String page = Files.readString(HOME.resolve(place.formatted(name)));
    String heading = "\n" + text.lines().findFirst().orElseThrow() + "\n";
    assertThat(page).containsOnlyOnce(heading);
    check(place, name, page.substring(0, page.indexOf(heading) + 1) + text);
  }

  public static void check(String place, String name, String text) throws IOException {
    Path file = HOME.resolve(place.formatted(name.toLowerCase(Locale.ROOT).replace('_', '-')));
    if (Boolean.getBoolean("golden.update")) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
    }
    List<String> before = Files.readAllLines(file);
    List<String> now = text.lines().toList();
    for (int i = 0; i < Math.max(before.size(), now.size()); i++) {
      assertThat(i < now.size() ? now.get(i) : "(the end)")
          .as("%s, line %d; -Dgolden.update=true writes it anew", file, i + 1)
          .isEqualTo(i < before.size() ? before.get(i) : "(the end)");
    }
  }
}
