package dev.kafkarecovery.node.disk;

import java.io.IOException;
import java.util.NavigableMap;

/**
 * Finds where leader epochs begin in a segment. Epochs never fall, so a long run of batches that
 * begins and ends in one epoch is not read.
 *
 * @param starts takes the first offset of each epoch
 */
record EpochScan(Segment segment, NavigableMap<Integer, Long> starts) {
  /** A shorter run of batches is cheaper to read than to halve. */
  private static final int SHORT_RUN = 256 << 10;

  void run(SegmentEnds ends) throws IOException {
    BatchHeader last = null;
    if (segment.size() > SHORT_RUN) {
      BatchHeader first = ends.first();
      last = ends.lastOfClosed(/* flushed= */ false);
      if (first != null && last != null && first.epoch() == last.epoch()) {
        add(first.epoch(), first.baseOffset());
        return;
      }
    }
    Segment.ValidBatch next = segment.first();
    while (next != null) {
      int epoch = next.batch().partitionLeaderEpoch();
      add(epoch, next.batch().baseOffset());
      if (last != null && epoch == last.epoch()) {
        return;
      }
      next = last == null ? next : lateInEpoch(next, last);
      while (next != null && next.batch().partitionLeaderEpoch() == epoch) {
        next = segment.after(next);
      }
    }
  }

  /** Bisects the index for a batch of this batch's epoch that is near the end of the epoch. */
  private Segment.ValidBatch lateInEpoch(Segment.ValidBatch batch, BatchHeader last)
      throws IOException {
    Segment.ValidBatch low = batch;
    long lowOffset = batch.batch().nextOffset();
    long highOffset = last.baseOffset();
    int highPosition = last.position();
    while (highPosition - low.end() > SHORT_RUN && lowOffset < highOffset) {
      long offset = (lowOffset + highOffset) / 2;
      Segment.ValidBatch middle = segment.near(offset);
      if (middle == null
          || middle.position() <= low.position()
          || middle.position() >= highPosition) {
        break;
      }
      if (middle.batch().partitionLeaderEpoch() == batch.batch().partitionLeaderEpoch()) {
        low = middle;
        lowOffset = offset + 1;
      } else {
        highOffset = middle.batch().baseOffset();
        highPosition = middle.position();
      }
    }
    return low;
  }

  private void add(int epoch, long offset) {
    if (epoch >= 0) {
      // The checksum does not cover the epoch, so a higher one before this batch was corrupt.
      starts.tailMap(epoch, /* inclusive= */ false).clear();
      starts.putIfAbsent(epoch, offset);
    }
  }
}
