package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.text.Words;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * How long elections wait for starting brokers. A wait that is shorter than intended loses data.
 *
 * @param notice says how a number without a unit was read
 */
public record WaitLimit(Duration duration, Optional<String> notice) {
  /** Refuses a bare number that could mean seconds or minutes. */
  public static final class Converter implements ITypeConverter<WaitLimit> {
    private static final long UNAMBIGUOUS_MS = 5_000;

    @Override
    public WaitLimit convert(String text) {
      Duration duration = new DurationText().convert(text);
      long number = duration.toMillis();
      if (!DurationText.lacksUnit(text) || number == 0) {
        return new WaitLimit(duration, Optional.empty());
      }
      if (number < UNAMBIGUOUS_MS) {
        throw new TypeConversionException(
            "%1$d needs a unit: write %1$ds for seconds, %1$dm for minutes or %1$dms"
                .formatted(number));
      }
      return new WaitLimit(
          duration,
          Optional.of(
              "The wait of %d has no unit and is read as milliseconds: %s."
                  .formatted(number, Words.duration(duration))));
    }
  }
}
