package dev.kafkarecovery.cluster;

/**
 * A part of a log that is to be verified. It ends at the high watermark, or after so many bytes.
 */
public record LogRange(long from, long mostBytes) {
  public static LogRange all(LeaderLog log) {
    return new LogRange(log.startOffset(), Long.MAX_VALUE);
  }
}
