package dev.kafkarecovery.node.log;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A line that is searched for many keywords, nearly all of which it lacks. One pass notes its
 * sequences of three letters, and these rule out most keywords without another.
 */
final class LogLine {
  private static final int BITS = 4096;

  private final String text;
  private final long[] seen = new long[BITS / Long.SIZE];

  LogLine(String text) {
    this.text = text;
    int hash = 0;
    for (int i = 0; i < text.length(); i++) {
      hash = next(hash, text.charAt(i));
      seen[hash / Long.SIZE] |= 1L << hash;
    }
  }

  /** A letter is shifted out by the three that follow it. */
  private static int next(int hash, char letter) {
    return ((hash << 4) ^ letter) & (BITS - 1);
  }

  String text() {
    return text;
  }

  boolean contains(String keyword) {
    int hash = 0;
    for (int i = 0; i < keyword.length(); i++) {
      hash = next(hash, keyword.charAt(i));
      if (i >= 2 && (seen[hash / Long.SIZE] & (1L << hash)) == 0) {
        return false;
      }
    }
    return text.contains(keyword);
  }

  /** The first match, which is looked for only if the keyword is there. */
  Optional<MatchResult> find(String keyword, Pattern pattern) {
    return contains(keyword) ? pattern.matcher(text).results().findFirst() : Optional.empty();
  }

  boolean containsAny(List<String> keywords) {
    for (String keyword : keywords) {
      if (contains(keyword)) {
        return true;
      }
    }
    return false;
  }
}
