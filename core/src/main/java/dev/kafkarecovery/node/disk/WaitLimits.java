package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** The operator's limit on waits for disks, and a count of the long waits without one. */
public final class WaitLimits {
  private volatile Optional<Duration> operatorLimit = Optional.empty();
  private final AtomicInteger longWaits = new AtomicInteger();

  WaitLimits() {}

  /** From now on, no reading waits longer than this for a disk, also while its bytes arrive. */
  public void limit(Duration limit) {
    operatorLimit = Optional.of(limit);
  }

  public boolean hasLimit() {
    return operatorLimit.isPresent();
  }

  /** How often a reading has waited for the disks beyond its limit, because bytes kept arriving. */
  public int longWaits() {
    return longWaits.get();
  }

  void countIfLong(Deadline usual, Activity work, DiskWait wait) {
    if (usual.passed() && !hasLimit() && !work.silentFor(wait.limit())) {
      longWaits.incrementAndGet();
    }
  }

  DiskWait limited(DiskWait wait) {
    return operatorLimit.map(wait::endingAfter).orElse(wait);
  }
}
