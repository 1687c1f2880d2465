package dev.kafkarecovery.tui.terminal;

import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.SettingsFile;
import dev.kafkarecovery.store.v1.ThemeV1;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;

/**
 * A file in {@code themes/}: colours with a name under {@code palette.}, and for each role and
 * ground {@code .fg}, {@code .bg} and {@code .style}. A colour is {@code #rrggbb}, a name of the
 * palette, or {@code terminal}.
 */
public final class ThemeFile {
  private static final String ENDING = ".properties";

  private final Path file;
  private final Properties properties = new Properties();
  private final Set<String> known = new HashSet<>();

  private ThemeFile(Path file) {
    this.file = file;
    // No colour or style has a # after a space, so that can only be a comment.
    ThemeV1.convert(SettingsFile.read(file))
        .forEach((key, value) -> properties.put(key, value.replaceFirst("\\s#.*|^#\\s.*", "")));
  }

  /**
   * Finds a theme.
   *
   * @param folder of the themes that have a name
   * @param wanted a name, or a file
   * @throws FileException if there is none, or it holds a mistake
   */
  public static Theme find(Path folder, String wanted) {
    boolean named = !wanted.contains("/") && !wanted.endsWith(ENDING);
    Path file = named ? folder.resolve(wanted + ENDING) : Path.of(wanted);
    if (!Files.exists(file)) {
      throw new FileException("there is no theme %s in %s".formatted(wanted, folder));
    }
    return new ThemeFile(file).theme();
  }

  private Theme theme() {
    Map<Role, Style> roles = new EnumMap<>(Role.class);
    for (Role role : Role.values()) {
      roles.put(role, style(role.name()));
    }
    Map<Ground, Style> grounds = new EnumMap<>(Ground.class);
    for (Ground ground : Ground.values()) {
      grounds.put(ground, style(ground.name()));
    }
    for (String key : properties.stringPropertyNames()) {
      if (!known.contains(key) && !key.startsWith("palette.")) {
        throw new FileException("%s, unknown theme key '%s'".formatted(file, key));
      }
    }
    return new Theme(roles, grounds);
  }

  private Style style(String name) {
    String key = name.toLowerCase(Locale.ROOT).replace('_', '.');
    known.addAll(List.of(key + ".fg", key + ".bg", key + ".style"));
    return new Style(colour(key + ".fg"), colour(key + ".bg"), marks(key + ".style"));
  }

  private OptionalInt colour(String key) {
    String value = properties.getProperty(key, "terminal").strip();
    if (value.equals("terminal")) {
      return OptionalInt.empty();
    }
    String colour = properties.getProperty("palette." + value, value).strip();
    if (!colour.matches("#[0-9a-fA-F]{6}")) {
      throw new FileException(
          "%s, %s: '%s' is not a colour: #rrggbb, a palette name, or terminal"
              .formatted(file, key, value));
    }
    return OptionalInt.of(Integer.parseInt(colour.substring(1), 16));
  }

  private Set<Style.Mark> marks(String key) {
    Set<Style.Mark> marks = EnumSet.noneOf(Style.Mark.class);
    for (String word : properties.getProperty(key, "").split("[,\\s]+", -1)) {
      if (!word.isEmpty()) {
        try {
          marks.add(Style.Mark.valueOf(word.toUpperCase(Locale.ROOT)));
        } catch (IllegalArgumentException e) {
          throw new FileException(
              "%s, %s: '%s' is not a style: bold, underline or reverse".formatted(file, key, word),
              e);
        }
      }
    }
    return marks;
  }
}
