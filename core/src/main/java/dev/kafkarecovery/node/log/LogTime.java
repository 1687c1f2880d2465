package dev.kafkarecovery.node.log;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The time in a line of a log.
 *
 * @param second since 1970, as if in UTC where the line names no zone
 */
record LogTime(double second, boolean zoned) {
  private static final Pattern DATE =
      Pattern.compile(
          "(\\d{4})-(\\d\\d)-(\\d\\d)[T ](\\d\\d):(\\d\\d):(\\d\\d)(?:[.,](\\d{1,9}))?(Z|[+-]\\d\\d:?\\d\\d)?");
  private static final Pattern NUMBER =
      Pattern.compile("\"(?:timeMillis|timestamp|epochSecond)\" ?: ?(\\d{10})(\\d{3})?");
  private static final double QUARTER_HOUR = 900;

  static Optional<LogTime> in(String line) {
    Matcher number = NUMBER.matcher(line);
    if (line.startsWith("{") && number.find()) {
      return Optional.of(
          new LogTime(Long.parseLong(number.group(1)) + fraction(number.group(2)), true));
    }
    Matcher date = DATE.matcher(line);
    if (!date.find()) {
      return Optional.empty();
    }
    try {
      int[] parts =
          IntStream.rangeClosed(1, 6).map(group -> Integer.parseInt(date.group(group))).toArray();
      String zone = date.group(8);
      return Optional.of(
          new LogTime(
              LocalDateTime.of(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5])
                      .toEpochSecond(zone == null ? ZoneOffset.UTC : ZoneOffset.of(zone))
                  + fraction(date.group(7)),
              zone != null));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private static double fraction(@Nullable String digits) {
    return digits == null ? 0 : Double.parseDouble("0." + digits);
  }

  /** The least that its age can be. Every zone differs from UTC by whole quarters of an hour. */
  Duration age(Instant now) {
    double age = now.getEpochSecond() - second;
    if (!zoned && Math.abs(age) < 14 * 3600) {
      age -= QUARTER_HOUR * Math.floor((age + 5) / QUARTER_HOUR);
    }
    return Duration.ofSeconds((long) Math.max(0, age));
  }
}
