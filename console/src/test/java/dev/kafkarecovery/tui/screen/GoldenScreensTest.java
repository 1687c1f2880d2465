package dev.kafkarecovery.tui.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.tui.presenter.ReviewKey;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Svg;
import dev.kafkarecovery.tui.terminal.ThemeFile;
import dev.kafkarecovery.tui.widget.Binding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every screen as text. {@code -Dgolden.update=true} writes them again; look at the difference
 * before committing it.
 */
class GoldenScreensTest {
  private static final Path HOME = Path.of(System.getProperty("recovery.home"));

  /** Not a temporary one, since its name is on the screen. */
  private static final Path FOLDER = Path.of("target", "golden");

  @BeforeEach
  void emptyFolder() throws IOException {
    Files.createDirectories(FOLDER);
    Files.deleteIfExists(FOLDER.resolve("journal.jsonl"));
    Files.deleteIfExists(FOLDER.resolve("journal.md"));
  }

  @ParameterizedTest
  @EnumSource
  void screens_are_as_they_were_looked_at(Scene scene) throws IOException {
    ConsoleRig console = scene.show(FOLDER, /* ascii= */ false);
    StringBuilder text = new StringBuilder(console.text());
    if (scene.ordinal() <= Scene.LAST_SEEN.ordinal() || scene == Scene.REVIEW_WITH_LOSS) {
      text.append(console.window(120, 35).text())
          .append(console.window(80, 24).text())
          .append(console.window(200, 50).text());
    }
    if (scene == Scene.MAIN || scene == Scene.WAIT_OR_ELECT) {
      text.append(scene.show(FOLDER, /* ascii= */ true).text());
    }
    Golden.screen(scene.name(), text.toString());
  }

  /** So a console without colours says the same. */
  @Test
  void the_same_words_never_differ_by_their_colour_alone() {
    Set<Role> meanings =
        EnumSet.of(Role.OFFLINE, Role.LOSS, Role.WAITING, Role.DONE, Role.SELECTED, Role.OVERRIDE);
    Map<String, Role> seen = new HashMap<>();
    for (Scene scene : Scene.values()) {
      Canvas canvas = scene.show(FOLDER, /* ascii= */ false).canvas();
      for (int y = 0; y < canvas.height(); y++) {
        for (int x = 0; x < canvas.width(); ) {
          Role role = canvas.roleAt(x, y);
          StringBuilder run = new StringBuilder();
          while (x < canvas.width() && canvas.roleAt(x, y) == role) {
            run.append(canvas.charAt(x++, y));
          }
          String words = run.toString().strip();
          if (meanings.contains(role) && !words.isEmpty()) {
            assertThat(seen.merge(words, role, (before, now) -> before))
                .as("'%s' in %s", words, scene)
                .isEqualTo(role);
          }
        }
      }
    }
  }

  /** The pictures of the documentation are the screens as they are. */
  @ParameterizedTest
  @CsvSource({
    "main,RECOVERY,160,36",
    "review,REVIEW_WITH_LOSS,130,35",
    "histories,OTHER_LEADER,130,35",
    "topics,WAIT_OR_ELECT,110,19"
  })
  void pictures_are_the_screens_as_they_are(String name, Scene scene, int width, int height)
      throws IOException {
    ConsoleRig console = scene.show(FOLDER, /* ascii= */ false).window(width, height);
    // The groups' commits are read once a picture has asked for them.
    console.refresh();
    Canvas canvas = console.canvas();
    Golden.check(
        "docs/images/%s.svg", name, Svg.of(canvas, ThemeFile.find(HOME.resolve("themes"), "dark")));
  }

  @ParameterizedTest
  @CsvSource({"80,24", "100,30"})
  void numbers_and_unknown_losses_are_not_cut_off(int width, int height) {
    assertThat(Scene.DISKS.show(FOLDER, /* ascii= */ false).window(width, height).text())
        .contains("20 records + unknown", "log damaged")
        .doesNotContainPattern("\\S…");
    assertThat(Scene.DISK_PARTITION.show(FOLDER, /* ascii= */ false).window(width, height).row("▶"))
        .contains("▲ 12,000,000,100", "90");
  }

  @Test
  void the_manual_lists_the_keys_as_they_are_bound() throws IOException {
    StringBuilder page =
        new StringBuilder(
            """
            # Keys

            These are the keys of the [console](../incident/console.md); `^d` means Ctrl-D. A review offers only those that apply to it. The arrow keys, `pgup` and `pgdn` move and scroll. Copying with `y` also works over SSH; tmux needs `set -g set-clipboard on`. This page is generated from the key bindings.
            """);
    Set<String> listed = new HashSet<>();
    Map<String, Map<Key, String>> places = new LinkedHashMap<>();
    for (var place :
        List.of(
            Map.entry("Main screen", Scene.MAIN),
            Map.entry("Lost brokers", Scene.LOST_BROKERS),
            Map.entry("Election review", Scene.REVIEW_WITH_LOSS))) {
      Map<Key, String> keys = places.computeIfAbsent(place.getKey(), any -> new LinkedHashMap<>());
      for (Binding binding : place.getValue().show(FOLDER, /* ascii= */ false).bindings()) {
        if (!binding.help().isEmpty()
            && binding.keys().get(0).kind() != Key.Kind.DOWN
            && listed.add(binding.key() + binding.help())) {
          keys.put(binding.keys().get(0), binding.help());
        }
      }
      emptyFolder();
    }
    places.get("Main screen").put(Key.of('R'), ReaderStep.HELP);
    ReviewKey.byReview()
        .forEach((review, keys) ->
            places.computeIfAbsent(review, any -> new LinkedHashMap<>()).putAll(keys));
    places.forEach((place, keys) -> {
      page.append("\n## %s\n\n| Key | Action |\n| --- | --- |\n".formatted(place));
      keys.forEach((key, help) -> page.append("| `%s` | %s |\n".formatted(key.shown(), help)));
    });
    Golden.check("docs/reference/%s.md", "keys", page.toString());
  }
}
