package dev.kafkarecovery.cli.options;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a duration as options take it: {@code 90s}, {@code 10min}, {@code 1h30m}, {@code 500ms}.
 */
final class DurationText implements ITypeConverter<Duration> {
  private static final Pattern PART = Pattern.compile("\\G(\\d{1,12})\\h*([a-z]+)\\h*");

  /** Deadlines are counted in nanoseconds, which overflow after 292 years. */
  private static final Duration LONGEST = Duration.ofDays(36_500);

  static boolean lacksUnit(String text) {
    return text.strip().matches("\\d{1,12}");
  }

  /** The duration; a number alone is in milliseconds, as in the options that end in {@code -ms}. */
  @Override
  public Duration convert(String text) {
    String parts = text.strip().toLowerCase(Locale.ROOT) + (lacksUnit(text) ? "ms" : "");
    Matcher part = PART.matcher(parts);
    Duration sum = Duration.ZERO;
    int end = -1;
    while (part.find()) {
      ChronoUnit unit =
          switch (part.group(2)) {
            case "ms" -> ChronoUnit.MILLIS;
            case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
            case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
            case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
            default -> throw invalid(text);
          };
      sum = sum.plus(Long.parseLong(part.group(1)), unit);
      end = part.end();
    }
    if (end != parts.length() || sum.compareTo(LONGEST) > 0) {
      throw invalid(text);
    }
    return sum;
  }

  private static TypeConversionException invalid(String text) {
    return new TypeConversionException(
        "'%s' is not a duration; write 90s, 10m, 1h30m or 500ms".formatted(text));
  }
}
