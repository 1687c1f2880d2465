package dev.kafkarecovery.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Writes a word in printable ASCII, so that any POSIX shell in any locale passes it on intact. */
public final class ShellWord {
  /** What this JVM uses for arguments and file names. */
  public static final Charset SYSTEM = systemCharset();

  /**
   * A noncharacter that marks what cannot travel as an argument: NUL, a newline at the end, which
   * shells drop, and a dash at the start, which reads as an option.
   */
  private static final String MARK = "\ufdd0";

  private static final Pattern MARKED = Pattern.compile(MARK + "([-0n" + MARK + "])");
  private static final Pattern PLAIN = Pattern.compile("[\\w@%+:,./-][\\w@%+=:,./-]*");
  private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");

  private ShellWord() {}

  private static Charset systemCharset() {
    String name = System.getProperty("sun.jnu.encoding", "UTF-8");
    return Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
  }

  static String quote(String word, Charset charset) {
    String marked =
        word.replace(MARK, MARK + MARK)
            .replace("\0", MARK + "0")
            .replaceFirst("\n\\z", MARK + "n")
            .replaceFirst("^-", MARK + "-");
    if (PLAIN.matcher(marked).matches()) {
      return marked;
    }
    if (PRINTABLE.matcher(marked).matches()) {
      return "'" + marked.replace("'", "'\\''") + "'";
    }
    // Not $'...', which the sh of Debian and Ubuntu lacks.
    StringBuilder format = new StringBuilder();
    for (byte octet :
        marked.getBytes(
            charset.newEncoder().canEncode(marked) ? charset : StandardCharsets.UTF_8)) {
      boolean literal =
          octet > 0 && (Character.isLetterOrDigit(octet) || "_./-".indexOf(octet) >= 0);
      format.append(literal ? Character.toString(octet) : "\\%03o".formatted(octet & 0xff));
    }
    return "\"$(printf '" + format + "')\"";
  }

  /** The word that was quoted, from the argument that the shell made of it. */
  public static String read(String argument) {
    return MARKED
        .matcher(argument)
        .replaceAll(marked ->
            switch (marked.group(1)) {
              case "0" -> "\0";
              case "n" -> "\n";
              default -> marked.group(1);
            });
  }

  /**
   * Breaks a command into lines that a shell reads as the same, if they are copied. So it does with
   * one that is commented out, once each line's {@code #} is removed.
   */
  public static List<String> fold(String command, int width) {
    if (command.stripLeading().startsWith("#") && command.length() > width - 3) {
      return fold(command.replaceFirst("^\\s*#+", ""), width - 1).stream()
          .map("#"::concat)
          .toList();
    }
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    char quote = 0;
    boolean escaped = false;
    for (int i = 0; i < command.length(); i++) {
      char letter = command.charAt(i);
      boolean optionTooLong =
          quote == 0
              && command.startsWith(" --", i - 1)
              && line.length() + optionLength(command, i) > width - 3;
      if (!escaped && (optionTooLong || line.length() >= width - 3)) {
        // Within single quotes a backslash would be part of the word.
        String reopen = quote == '\'' ? "'" : "";
        lines.add(line + reopen + "\\");
        line = new StringBuilder(reopen);
      }
      line.append(letter);
      if (!escaped && (letter == '\'' || letter == '"')) {
        quote = quote == 0 ? letter : quote == letter ? 0 : quote;
      }
      escaped = !escaped && letter == '\\' && quote != '\'';
    }
    lines.add(line.toString());
    return List.copyOf(lines);
  }

  /** Of the option that begins here, with its value. */
  private static int optionLength(String command, int start) {
    int next = command.indexOf(" --", start);
    return (next < 0 ? command.length() : next) - start;
  }
}
