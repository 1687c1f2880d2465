package dev.kafkarecovery.tui.terminal;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What a terminal can show.
 *
 * @param depth how many colours
 * @param ascii no characters but ASCII's
 */
public record Traits(Depth depth, boolean ascii) {
  /**
   * Reads them from the environment.
   *
   * @param forceAscii ASCII whatever the locale says
   */
  public static Traits detect(Map<String, String> environment, boolean forceAscii) {
    return new Traits(Depth.detect(environment), forceAscii || ascii(environment));
  }

  /** Why no full screen can be shown on this terminal, in one sentence; empty if it can. */
  public static Optional<String> unusable(Map<String, String> environment) {
    String term = environment.getOrDefault("TERM", "");
    if (term.isEmpty()) {
      return Optional.of("TERM is not set: a full-screen console needs a known terminal type");
    }
    return term.equals("dumb")
        ? Optional.of("TERM is dumb: this terminal cannot show a full-screen console")
        : Optional.empty();
  }

  /**
   * True unless the locale says UTF-8. The first of LC_ALL, LC_CTYPE and LANG that is set decides,
   * as in the C library. Where the launcher replaces the locale, it passes on the original one.
   */
  public static boolean ascii(Map<String, String> environment) {
    for (String name :
        new String[] {"KAFKA_RECOVERY_TERMINAL_LOCALE", "LC_ALL", "LC_CTYPE", "LANG"}) {
      String locale = environment.getOrDefault(name, "").toLowerCase(Locale.ROOT);
      if (!locale.isEmpty()) {
        return !locale.contains("utf-8") && !locale.contains("utf8");
      }
    }
    return true;
  }
}
