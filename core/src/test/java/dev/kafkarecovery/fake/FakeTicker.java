package dev.kafkarecovery.fake;

import dev.kafkarecovery.common.Ticker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that moves only when somebody waits on it, and then at once. */
public final class FakeTicker implements Ticker {
  private final AtomicLong nanos = new AtomicLong();

  @Override
  public long nanoTime() {
    return nanos.get();
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    advance(time);
  }

  public void advance(Duration time) {
    nanos.addAndGet(Math.max(0, time.toNanos()));
  }
}
