package dev.kafkarecovery.text;

import java.util.regex.Pattern;

/** Keeps text from being read as Markdown or HTML. */
public final class Markdown {
  /** Inline markup, and what makes a bare address a link. An underscore within a word is inert. */
  private static final Pattern MARKUP =
      Pattern.compile(
          "[\\\\`*\\[\\]<>&|~#$]|(?<!\\p{Alnum})_|_(?!\\p{Alnum})|:(?=//)|(?<=(?i:www))\\.");

  private Markdown() {}

  /** The text on one line, as it has to be written to be shown literally. */
  public static String escape(String text) {
    return inert(text) ? text : MARKUP.matcher(Sanitizer.clean(text)).replaceAll("\\\\$0");
  }

  /** Most cells of a large table are numbers, times and words, which need no pattern matching. */
  private static boolean inert(String text) {
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next > 'z' || !(Character.isLetterOrDigit(next) || " ,:;()-".indexOf(next) >= 0)) {
        return false;
      }
    }
    return true;
  }
}
