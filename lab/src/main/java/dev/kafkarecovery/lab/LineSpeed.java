package dev.kafkarecovery.lab;

import java.time.Duration;

/**
 * How fast an {@link SshLine} is.
 *
 * @param roundTrip the delay of a request and its answer together
 * @param bytesPerSecond what all connections together carry in each direction; 0 for no limit
 */
public record LineSpeed(Duration roundTrip, long bytesPerSecond) {

  /** A line that only counts its bytes. */
  public static final LineSpeed UNLIMITED = new LineSpeed(Duration.ZERO, 0);

  /** Refuses negative values. */
  public LineSpeed {
    if (roundTrip.isNegative() || bytesPerSecond < 0) {
      throw new LabException.Usage("The delay and the rate of a line cannot be negative.");
    }
  }

  /** A speed in the units of the command line, where a megabyte is 1,000,000 bytes. */
  public static LineSpeed of(long roundTripMillis, double megabytesPerSecond) {
    return new LineSpeed(
        Duration.ofMillis(roundTripMillis), (long) Math.ceil(megabytesPerSecond * 1e6));
  }
}
