package dev.kafkarecovery.salvage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A hash table from two longs to a long, in which 0 means absent. A large one moves to a mapped
 * temporary file, so that the heap does not limit the number of records. Not thread-safe.
 */
public final class SpillMap implements AutoCloseable {
  private static final int SLOT_LONGS = 3;
  private static final int HEAP_SLOTS = 1 << 15;
  private static final int PARKED_HEAP_SLOTS = 1 << 7;
  private static final int PAGE_SLOTS = 1 << 22;

  private long slots = 16;
  private long size;
  private List<LongBuffer> pages = List.of(LongBuffer.allocate(16 * SLOT_LONGS));
  private @Nullable FileChannel file;

  public long get(long high, long low) {
    if (size == 0) {
      return 0;
    }
    long slot = find(high, low);
    return page(slot).get(index(slot) + 2);
  }

  /** Stores a value other than 0. */
  public void put(long high, long low, long value) {
    if (value == 0) {
      throw new IllegalArgumentException("0 means absent");
    }
    long slot = find(high, low);
    LongBuffer page = page(slot);
    int at = index(slot);
    boolean added = page.get(at + 2) == 0;
    page.put(at, high).put(at + 1, low).put(at + 2, value);
    if (added && ++size > slots / 4 * 3) {
      move(slots * 2, HEAP_SLOTS);
    }
  }

  /** Spreads two numbers over all bits of one. */
  public static long mix(long first, long second) {
    return scramble(scramble(first) + second);
  }

  private static long scramble(long value) {
    long bits = (value ^ (value >>> 31)) * 0x9E3779B97F4A7C15L;
    bits = (bits ^ (bits >>> 29)) * 0xBF58476D1CE4E5B9L;
    return bits ^ (bits >>> 32);
  }

  private long find(long high, long low) {
    for (long slot = mix(high, low) & (slots - 1); ; slot = (slot + 1) & (slots - 1)) {
      LongBuffer page = page(slot);
      int at = index(slot);
      if (page.get(at + 2) == 0 || (page.get(at) == high && page.get(at + 1) == low)) {
        return slot;
      }
    }
  }

  private LongBuffer page(long slot) {
    return pages.get((int) (slot / PAGE_SLOTS));
  }

  private static int index(long slot) {
    return (int) (slot % PAGE_SLOTS) * SLOT_LONGS;
  }

  /**
   * Moves a table that waits beside thousands of others off the heap, without taking a file
   * descriptor. The table stays usable, and that disk space returns when it is garbage-collected.
   */
  public void park() {
    if (slots <= PARKED_HEAP_SLOTS || pages.get(0).isDirect()) {
      return;
    }
    move(slots, PARKED_HEAP_SLOTS);
    Utils.closeQuietly(file, "temporary index");
    file = null;
  }

  private void move(long newSlots, int heapSlots) {
    List<LongBuffer> old = pages;
    FileChannel oldFile = file;
    file = null;
    slots = newSlots;
    size = 0;
    try {
      pages = slots <= heapSlots ? List.of(LongBuffer.allocate((int) slots * SLOT_LONGS)) : map();
      for (LongBuffer page : old) {
        for (int at = 0; at < page.capacity(); at += SLOT_LONGS) {
          if (page.get(at + 2) != 0) {
            put(page.get(at), page.get(at + 1), page.get(at + 2));
          }
        }
      }
    } catch (IOException e) {
      throw new SalvageException(
          "a temporary index cannot be written in %s (choose another directory with KAFKA_RECOVERY_OPTS=-Djava.io.tmpdir=DIR)"
              .formatted(System.getProperty("java.io.tmpdir")),
          e);
    } finally {
      release(oldFile);
    }
  }

  private List<LongBuffer> map() throws IOException {
    FileChannel channel =
        FileChannel.open(
            Files.createTempFile("kafka-salvage", ".index"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    file = channel;
    long bytes = slots * SLOT_LONGS * Long.BYTES;
    // A full disk must fail here: in a sparse mapping it would crash a later write.
    ByteBuffer zeros = ByteBuffer.allocate(256 * 1024);
    while (channel.position() < bytes) {
      channel.write(
          zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - channel.position())));
    }
    long pageBytes = Math.min(slots, PAGE_SLOTS) * SLOT_LONGS * Long.BYTES;
    List<LongBuffer> mapped = new ArrayList<>();
    for (long at = 0; at < bytes; at += pageBytes) {
      mapped.add(channel.map(FileChannel.MapMode.READ_WRITE, at, pageBytes).asLongBuffer());
    }
    return mapped;
  }

  private static void release(@Nullable FileChannel channel) {
    if (channel != null) {
      try (channel) {
        channel.truncate(0);
      } catch (IOException e) {
        // The space then returns when the mapping is garbage-collected.
      }
    }
  }

  @Override
  public void close() {
    pages = List.of();
    release(file);
    file = null;
  }
}
