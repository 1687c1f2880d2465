package dev.kafkarecovery.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Changes one setting in a properties file, and keeps its comments and permissions. */
public final class SettingsWriter {
  private SettingsWriter() {}

  /**
   * Sets the key, creating the file if needed.
   *
   * @throws FileException if that fails; the file is then unchanged
   */
  public static void set(Path file, String key, String value) {
    set(file, key, value, "");
  }

  /** The same, with a backslash before each of these characters in the value. */
  public static void set(Path file, String key, String value, String special) {
    try {
      boolean exists = Files.exists(file);
      Path target = exists ? file.toRealPath() : file.toAbsolutePath();
      if (exists && !Files.isWritable(target)) {
        throw new AccessDeniedException(target.toString());
      }
      Map<String, String> expected = new TreeMap<>(exists ? SettingsFile.read(target) : Map.of());
      expected.put(key, value);
      Path draft =
          Files.createTempFile(
              Files.createDirectories(Objects.requireNonNull(target.getParent())),
              ".config",
              ".part");
      try {
        if (exists) {
          Files.copy(
              target,
              draft,
              StandardCopyOption.REPLACE_EXISTING,
              StandardCopyOption.COPY_ATTRIBUTES);
        }
        // ISO-8859-1 keeps every byte of the other lines, whatever their encoding.
        String text =
            edited(
                Files.readString(draft, StandardCharsets.ISO_8859_1),
                key,
                escaped(value, "#" + special));
        Files.writeString(
            draft,
            text,
            StandardCharsets.ISO_8859_1,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.SYNC);
        if (!SettingsFile.read(draft).equals(expected)) {
          throw new FileException(
              "%s cannot be edited safely: set %s in it by hand".formatted(file, key));
        }
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException e) {
      throw new FileException("%s cannot be written: %s".formatted(file, TextFile.why(e)), e);
    }
  }

  private static String edited(String text, String key, String escapedValue) {
    String name = escaped(key, " =:#!");
    String line = name + "=" + escapedValue;
    Matcher old =
        Pattern.compile("(?m)^[ \\t]*" + Pattern.quote(name) + "[ \\t=:].*").matcher(text);
    return old.find()
        ? old.replaceAll(Matcher.quoteReplacement(line))
        : text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + line + "\n";
  }

  private static String escaped(String text, String special) {
    return text.chars()
        .mapToObj(c ->
            c < ' ' || c > '~'
                ? "\\u%04x".formatted(c)
                : (c == '\\' || special.indexOf(c) >= 0 ? "\\" : "") + (char) c)
        .collect(Collectors.joining());
  }
}
