package dev.kafkarecovery.host;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A user's command that gives a shell when {@code sh} is appended, such as {@code ssh {host}}. */
public record ShellCommand(List<String> words) {
  private static final Pattern WORD_PART =
      Pattern.compile("'([^']*)'|\"([^\"]*)\"|\\\\(.)|([^\\s'\"\\\\]+)|(\\s+)");

  /** No option, and nothing that a shell on the far side would interpret. */
  private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9_:][\\w.:-]*");

  public ShellCommand {
    words = List.copyOf(words);
  }

  /**
   * Splits at spaces outside quotes. Nothing is expanded.
   *
   * @throws IllegalArgumentException with a clause that does not repeat the text
   */
  public static ShellCommand parse(String text) {
    List<String> words = new ArrayList<>();
    Matcher part = WORD_PART.matcher(text);
    boolean inWord = false;
    for (int at = 0; at < text.length(); at = part.end()) {
      if (!part.region(at, text.length()).lookingAt()) {
        throw new IllegalArgumentException("a quote is not closed");
      }
      for (int group = 1; group <= 4; group++) {
        if (part.group(group) != null) {
          words.add((inWord ? words.remove(words.size() - 1) : "") + part.group(group));
        }
      }
      inWord = part.group(5) == null;
    }
    if (words.isEmpty()) {
      throw new IllegalArgumentException("the command is empty; write one such as 'ssh {host}'");
    }
    return new ShellCommand(words);
  }

  public boolean needsHost() {
    return words.stream().anyMatch(word -> word.contains("{host}"));
  }

  public boolean needsId() {
    return words.stream().anyMatch(word -> word.contains("{id}"));
  }

  /**
   * With {@code {host}} and {@code {id}} filled in.
   *
   * @throws HostException if the name is needed and is no host name
   */
  public ShellCommand of(int broker, String host) {
    if (needsHost()) {
      requireHostName(host);
    }
    return new ShellCommand(
        words.stream()
            .map(word -> word.replace("{id}", Integer.toString(broker)).replace("{host}", host))
            .toList());
  }

  static void requireHostName(String host) {
    if (!HOST_NAME.matcher(host).matches()) {
      throw new HostException(
          host.isEmpty()
              ? "its host is not known; write the command as ID=COMMAND"
              : "'%s' is not a host name".formatted(host));
    }
  }

  /** One word for {@code sh}. */
  static String quote(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  /** Only the program, since an argument may be a secret. */
  @Override
  public String toString() {
    return words.get(0);
  }
}
