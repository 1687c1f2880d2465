package dev.kafkarecovery.node.log;

import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import java.time.Duration;

/**
 * Tells by its pace whether a followed log is still giving its past, however long that is. A line
 * carries old text much faster than a broker writes new text. Its feed's monitor guards it.
 */
final class Backlog {
  private static final int BURST_BYTES = 256 << 10;

  private Deadline nextBurst;
  private long sinceBurst;
  private long unreported;

  /**
   * @param trickle the past is over once this time brings less than {@link #BURST_BYTES}
   */
  Backlog(Ticker ticker, Duration trickle) {
    nextBurst = ticker.after(trickle);
  }

  void add(int bytes) {
    unreported += bytes;
    sinceBurst += bytes;
    if (sinceBurst > BURST_BYTES) {
      sinceBurst = 0;
      nextBurst = nextBurst.ticker().after(nextBurst.allowed());
    }
  }

  boolean over() {
    return nextBurst.passed();
  }

  /**
   * Credits the bytes that the feed's own thread has received to the thread that waits for them.
   */
  void report() {
    if (unreported > 0) {
      Activity.current().received(unreported);
      unreported = 0;
    }
  }
}
