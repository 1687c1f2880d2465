package dev.kafkarecovery.store;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Undoes what wikis, chats and mail do to JSON. Strings and line numbers stay as they are. */
final class PastedText {
  private static final String STRING_OR_COMMENT =
      "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"?|'(?:[^'\\\\\\n]++|\\\\.)*+'?|(?://|#).*|(?s:/\\*.*?(?:\\*/|\\z))";
  private static final String TYPOGRAPHIC_STRING =
      "[“”„«][^“”„«»\"\\n]*+[“”»\"]|[‘’][^‘’\"\\n]*+[‘’]";

  /** Code fences of Markdown and Jira, quotation marks of mail, and invisible characters. */
  private static final String DECORATION =
      "```[a-zA-Z5]*|`|\\{(?:code|code:json|noformat)}|(?m:^ *+>[> ]*)|&nbsp;|[\\p{Z}\\p{Cf}&&[^ ]]";

  private static final Pattern TOKEN =
      Pattern.compile(STRING_OR_COMMENT + "|(" + TYPOGRAPHIC_STRING + ")|(" + DECORATION + ")");
  private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
  private static final Pattern PLAIN = Pattern.compile("[!-~]*");
  private static final Pattern SPACE = Pattern.compile("\\p{Z}");

  private PastedText() {}

  static String repair(String text) {
    String unescaped = text.contains("\"") ? text : text.replace("&quot;", "\"");
    return TOKEN.matcher(unescaped).replaceAll(token -> Matcher.quoteReplacement(repair(token)));
  }

  private static String repair(MatchResult token) {
    String text = token.group();
    if (token.group(1) != null) {
      return '"' + text.substring(1, text.length() - 1) + '"';
    }
    return token.group(2) == null ? text : " ".repeat(text.length());
  }

  /** Removes invisible characters and surrounding spaces of any kind. */
  static String trim(String text) {
    return SPACE.matcher(INVISIBLE.matcher(text).replaceAll("")).replaceAll(" ").strip();
  }

  /** A topic name or cluster ID: neither can hold a space or a typographic hyphen. */
  static String name(String text) {
    return PLAIN.matcher(text).matches()
        ? text
        : trim(text).replace('\u2010', '-').replace('\u2011', '-');
  }
}
