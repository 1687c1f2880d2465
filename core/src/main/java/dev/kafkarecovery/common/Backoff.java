package dev.kafkarecovery.common;

import java.time.Duration;

/** Pauses that double from the first to the longest. */
public record Backoff(long firstMs, long longestMs) {
  public static Backoff every(long ms) {
    return new Backoff(ms, ms);
  }

  /** The pause after this attempt; the first one is 0. */
  public Duration after(int attempt) {
    return Duration.ofMillis(Math.min(longestMs, firstMs << Math.min(attempt, 20)));
  }
}
