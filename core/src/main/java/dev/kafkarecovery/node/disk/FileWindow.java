package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a file through one buffer. Reads that follow each other fetch more and more ahead, and
 * fetch no byte twice, since behind a shell each fetch is a round trip.
 */
final class FileWindow {
  private static final int GROWTH = 8;
  private static final int MOST_AHEAD = 4 << 20;

  /** An end of the file that is this near is fetched at once. It covers one index interval. */
  static final int NEAR_END = 5 << 10;

  private final Host.Reader file;
  private final int leastAhead;
  private int ahead;
  private long start;
  private ByteBuffer held = ByteBuffer.allocate(0);

  FileWindow(Host.Reader file, int leastAhead) {
    this.file = file;
    this.leastAhead = leastAhead;
  }

  /** So many bytes, or fewer where the file ends. */
  ByteBuffer read(long position, int most) throws IOException {
    int length = (int) Math.max(0, Math.min(most, file.size() - position));
    ByteBuffer kept = heldFrom(position);
    if (kept.limit() >= length) {
      return kept.slice(0, length);
    }
    boolean continues = position >= start && position <= start + held.limit();
    ahead = Math.max(leastAhead, continues ? Math.min(MOST_AHEAD, ahead * GROWTH) : 0);
    long from = position + kept.limit();
    int wanted = file.size() - from <= NEAR_END ? NEAR_END : Math.max(length - kept.limit(), ahead);
    ByteBuffer fetched = file.read(from, wanted);
    hold(
        position,
        kept.hasRemaining()
            ? ByteBuffer.allocate(kept.limit() + fetched.limit()).put(kept).put(fetched).flip()
            : fetched);
    return held.slice(0, length);
  }

  /** What was fetched from this position on; may be empty. */
  ByteBuffer heldFrom(long position) {
    long skipped = position - start;
    return skipped < 0 || skipped > held.limit()
        ? ByteBuffer.allocate(0)
        : held.slice((int) skipped, held.limit() - (int) skipped);
  }

  /** Takes bytes of the file that were fetched earlier. */
  void hold(long position, ByteBuffer bytes) {
    start = position;
    held = bytes;
  }
}
