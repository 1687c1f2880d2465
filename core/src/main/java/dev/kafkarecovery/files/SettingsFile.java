package dev.kafkarecovery.files;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Reads this product's own properties files: the configuration and themes. */
public final class SettingsFile {
  private SettingsFile() {}

  /**
   * Returns the settings without surrounding spaces or quotes. Text that is not UTF-8 is read as
   * ISO-8859-1.
   *
   * @throws FileException if the file is unreadable, too large or malformed
   */
  public static Map<String, String> read(Path file) {
    Properties properties = new Properties();
    try {
      String text = text(FileContent.of(file, FileKind.SETTINGS));
      properties.load(new StringReader(text.replaceAll("\\p{Zs}", " ")));
    } catch (IOException e) {
      throw FileContent.unreadable(file, e);
    } catch (IllegalArgumentException e) {
      throw new FileException(
          "%s contains a malformed \\uxxxx escape: write \\\\ for a backslash".formatted(file), e);
    }
    Map<String, String> settings = new TreeMap<>();
    properties.forEach(
        (key, value) ->
            settings.put(
                PastedText.trim(key.toString()),
                PastedText.trim(value.toString()).replaceFirst("^([\"'])(.*)\\1$", "$2")));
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
