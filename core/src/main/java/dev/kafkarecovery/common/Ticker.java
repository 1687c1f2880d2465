package dev.kafkarecovery.common;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A monotonic clock that can be waited on. */
public interface Ticker {
  Ticker SYSTEM =
      new Ticker() {
        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public void sleep(Duration time) throws InterruptedException {
          TimeUnit.NANOSECONDS.sleep(time.toNanos());
        }
      };

  long nanoTime();

  void sleep(Duration time) throws InterruptedException;

  /** The time since a reading of {@link #nanoTime}. */
  default Duration since(long nanoTime) {
    return Duration.ofNanos(nanoTime() - nanoTime);
  }

  default Deadline after(Duration allowed) {
    return new Deadline(this, nanoTime() + allowed.toNanos(), allowed, /* firm= */ false);
  }
}
