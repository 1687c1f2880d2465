package dev.kafkarecovery.common;

import java.time.Duration;

/**
 * A moment of a monotonic clock by which something must be done.
 *
 * @param firm the operator has set it, so it also ends work whose bytes still arrive
 */
public record Deadline(Ticker ticker, long nanoTime, Duration allowed, boolean firm) {
  /** A question that may block. */
  public interface Condition {
    boolean holds() throws InterruptedException;
  }

  /** On the system's clock, for waits on sockets, files and threads. */
  public static Deadline after(Duration allowed) {
    return Ticker.SYSTEM.after(allowed);
  }

  public Deadline asFirm() {
    return new Deadline(ticker, nanoTime, allowed, /* firm= */ true);
  }

  /**
   * Allows the whole time again from a sign of life at this moment, unless the deadline is firm.
   */
  public Deadline renewedAt(long heardNanos) {
    long renewed = heardNanos + allowed.toNanos();
    return firm || renewed - nanoTime <= 0 ? this : new Deadline(ticker, renewed, allowed, firm);
  }

  /** Milliseconds left; 0 when it has passed. */
  public long remainingMs() {
    long left = nanoTime - ticker.nanoTime();
    return left <= 0 ? 0 : Math.max(1, left / 1_000_000);
  }

  public Duration remaining() {
    return Duration.ofMillis(remainingMs());
  }

  public boolean passed() {
    return nanoTime - ticker.nanoTime() <= 0;
  }

  /** The earlier of this deadline and that one. */
  public Deadline atMost(Duration other) {
    Deadline candidate = ticker.after(other);
    if (candidate.nanoTime - nanoTime >= 0) {
      return this;
    }
    return firm ? candidate.asFirm() : candidate;
  }

  /** Asks at once, and again after each pause, until the condition holds or the time is up. */
  public void poll(Backoff backoff, Condition condition) throws InterruptedException {
    for (int attempt = 0; !condition.holds() && !passed(); attempt++) {
      ticker.sleep(backoff.after(attempt));
    }
  }

  /** How long was allowed, for people: {@code 30 s} or {@code 500 ms}. */
  public String allowedText() {
    long ms = allowed.toMillis();
    return ms % 1_000 == 0 ? ms / 1_000 + " s" : ms + " ms";
  }
}
