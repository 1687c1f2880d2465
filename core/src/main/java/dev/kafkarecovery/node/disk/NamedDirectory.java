package dev.kafkarecovery.node.disk;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One entry of {@code --log-dirs}: a directory, perhaps after its broker's ID. */
record NamedDirectory(Optional<Integer> broker, String directory) {
  private static final Pattern FORM = Pattern.compile("(\\d{1,9})=(.*)");

  static NamedDirectory of(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches()
        ? new NamedDirectory(Optional.of(Integer.valueOf(parts.group(1))), parts.group(2))
        : new NamedDirectory(Optional.empty(), text);
  }
}
