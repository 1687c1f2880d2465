package dev.kafkarecovery.store;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads this product's own properties files: the configuration and themes. */
public final class SettingsFile {
  private static final Pattern COMMENT_LINE = Pattern.compile("[ \\t\\f]*+(?:[#!]|$)");
  private static final Pattern QUOTED = Pattern.compile("([\"'])(?:(?!\\1).)*+\\1");

  /**
   * One setting.
   *
   * @param line the number of its first line
   * @param written its lines as the file has them
   * @param quoted whether one pair of quotes encloses the whole value
   */
  public record Setting(int line, String key, String value, String written, boolean quoted) {}

  private SettingsFile() {}

  /**
   * Returns the settings without surrounding spaces or quotes. Text that is not UTF-8 is read as
   * ISO-8859-1.
   *
   * @throws FileException if the file is unreadable, too large or malformed
   */
  public static Map<String, String> read(Path file) {
    Map<String, String> values = new TreeMap<>();
    settings(file).forEach(setting -> values.put(setting.key(), setting.value()));
    return values;
  }

  /** The same with their places, in the order of the file. A key may be repeated. */
  public static List<Setting> settings(Path file) {
    List<Setting> settings = new ArrayList<>();
    try {
      List<String> lines =
          text(FileContent.of(file, FileKind.SETTINGS)).replaceAll("\\p{Zs}", " ").lines().toList();
      int next = 0;
      while (next < lines.size()) {
        int first = next++;
        if (!COMMENT_LINE.matcher(lines.get(first)).lookingAt()) {
          while (next < lines.size() && continued(lines.get(next - 1))) {
            next++;
          }
          settings.addAll(parse(first + 1, String.join("\n", lines.subList(first, next))));
        }
      }
    } catch (IOException e) {
      throw FileContent.unreadable(file, e);
    } catch (IllegalArgumentException e) {
      throw new FileException(
          "%s contains a malformed \\uxxxx escape: write \\\\ for a backslash".formatted(file), e);
    }
    return settings;
  }

  private static boolean continued(String line) {
    int end = line.length();
    while (end > 0 && line.charAt(end - 1) == '\\') {
      end--;
    }
    return (line.length() - end) % 2 == 1;
  }

  private static List<Setting> parse(int line, String written) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(written));
    List<Setting> settings = new ArrayList<>();
    for (String key : properties.stringPropertyNames()) {
      String value = PastedText.trim(properties.getProperty(key));
      settings.add(
          new Setting(
              line,
              PastedText.trim(key),
              value.replaceFirst("^([\"'])(.*)\\1$", "$2"),
              written,
              QUOTED.matcher(value).matches()));
    }
    return settings;
  }

  private static String text(FileContent content) throws IOException {
    try {
      return content.text();
    } catch (CharacterCodingException e) {
      return new String(content.bytes(), StandardCharsets.ISO_8859_1);
    }
  }
}
