package dev.kafkarecovery.cluster;

import java.util.OptionalLong;

/**
 * A log directory of a live broker.
 *
 * @param totalBytes the size of its volume; empty before Kafka 3.3
 * @param usableBytes the free space of its volume; empty before Kafka 3.3
 */
public record LogDirectory(
    String path,
    boolean offline,
    boolean cordoned,
    OptionalLong totalBytes,
    OptionalLong usableBytes) {
  /** The default {@code segment.bytes}. */
  private static final long ONE_SEGMENT = 1L << 30;

  /** True with less than 5 % free, or less than one segment. */
  public boolean nearlyFull() {
    return usableBytes.isPresent()
        && usableBytes.getAsLong() < Math.max(ONE_SEGMENT, totalBytes.orElse(0) / 20);
  }
}
