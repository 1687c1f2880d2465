package dev.kafkarecovery.host;

import java.nio.file.Path;

/**
 * Bytes of a file that one command of GNU or BusyBox prints.
 *
 * @param size of the whole file
 * @param utility the command without the file's name. One {@code head} or {@code tail} serves many
 *     files, while {@code dd} is started for each
 */
record FilePart(Path file, long size, long start, int length, String utility) {
  private static final int SMALLEST_BLOCK = 16;
  private static final int LARGEST_BLOCK = 64 << 10;

  /** So many needless bytes cross a line of 10 MB/s sooner than a host starts {@code dd}. */
  private static final int NEAR_START = 4 << 10;

  /** A part with these bytes and few more, which holds also if the file has grown. */
  static FilePart within(Path file, long size, long position, int length) {
    int block = block(length / 32);
    long first = position / block;
    long blocks = (position + length + block - 1) / block - first;
    return new FilePart(
        file,
        size,
        first * block,
        (int) Math.min(blocks * block, size - first * block),
        "dd bs=" + block + " skip=" + first + " count=" + blocks);
  }

  /** A part with these bytes. Starts and ends are rounded up, so that many share a command. */
  static FilePart batched(Path file, long size, long position, int length) {
    boolean atEnd = position > 0 && position + length >= size;
    if (!atEnd && position > NEAR_START) {
      return within(file, size, position, length);
    }
    int needed = atEnd ? length : (int) position + length;
    int block = block(needed / 4);
    int most = (needed + block - 1) / block * block;
    int printed = (int) Math.min(size, most);
    return atEnd
        ? new FilePart(file, size, size - printed, printed, "tail -q -c " + most)
        : new FilePart(file, size, 0, printed, "head -q -c " + most);
  }

  private static int block(int wanted) {
    return Math.max(SMALLEST_BLOCK, Math.min(LARGEST_BLOCK, Integer.highestOneBit(wanted)));
  }

  boolean sharesCommand() {
    return !utility.startsWith("dd ");
  }

  boolean contains(Path other, long position, int count) {
    return position >= start && position + count <= start + length && file.equals(other);
  }
}
