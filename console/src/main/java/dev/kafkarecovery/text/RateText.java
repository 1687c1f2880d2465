package dev.kafkarecovery.text;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A replication throttle as people type it. */
public final class RateText {
  public static final String RATE =
      "bytes (not bits) per second, such as 50MiB or 1.5G, and at least 1KiB";

  private static final long LOWEST = 1024;

  /** Three decimals could be a group of thousands. */
  private static final Pattern FORM =
      Pattern.compile(
          "(?i)(?<number>\\d{1,12}(?:\\.\\d{1,2}(?=\\h*[kmg]))?)\\h*"
              + "(?<unit>(?:(?<prefix>[kmg])(?<binary>i)?)?(?:b|bits?)?(?:/s|(?<=b)ps)?)");

  /** In a unit without any capital, such as {@code mb}, a small b does not tell. */
  private static final Pattern BITS =
      Pattern.compile("(?i:.*bit.*)|.*(bps|PS)|[KMG].?b.*|k?b/[sS]");

  private RateText() {}

  /** Reads a {@link #RATE}; empty for anything else. */
  public static OptionalLong parse(String text) {
    Matcher found = FORM.matcher(text.strip());
    return !found.matches() || bits(found) || amount(found) < LOWEST
        ? OptionalLong.empty()
        : OptionalLong.of(amount(found));
  }

  /** Why {@link #parse} refuses a text, as a clause after the name of the option. */
  public static String mistake(String text) {
    Matcher found = FORM.matcher(text.strip());
    if (!found.matches() || !bits(found)) {
      return "takes %s, not '%s'".formatted(RATE, text);
    }
    return "takes bytes per second, but '%s' means bits: write %d for that rate, or %s%s%sB if you meant bytes"
        .formatted(
            text,
            amount(found) / Byte.SIZE,
            found.group("number"),
            prefix(found).toUpperCase(Locale.ROOT),
            found.group("binary") == null ? "" : "i");
  }

  private static boolean bits(Matcher found) {
    return BITS.matcher(found.group("unit")).matches();
  }

  private static String prefix(Matcher found) {
    return found.group("prefix") == null ? "" : found.group("prefix").toLowerCase(Locale.ROOT);
  }

  private static long amount(Matcher found) {
    int power = prefix(found).isEmpty() ? 0 : "kmg".indexOf(prefix(found)) + 1;
    return Math.round(
        Double.parseDouble(found.group("number"))
            * Math.pow(found.group("binary") == null ? 1000 : 1024, power));
  }
}
