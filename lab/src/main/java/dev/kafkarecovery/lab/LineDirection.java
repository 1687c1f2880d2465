package dev.kafkarecovery.lab;

import dev.kafkarecovery.lab.LineState.Cell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One direction of a slow line. Each connection books the line's time for one packet, and waits for
 * its turn before it books more, so that busy connections get equal shares.
 */
final class LineDirection {

  private static final int SMALLEST_PACKET = 256;
  private static final int LARGEST_PACKET = 32 * 1024;
  private static final int PACKETS_PER_SECOND = 300;
  private static final int PACKETS_UNDER_WAY = 1024;

  /** The line is booked this far ahead, so that a thread that wakes late leaves no gap. */
  private static final long AHEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Bytes and their time of arrival. An empty packet ends the stream. */
  private record Packet(ByteBuffer bytes, long dueNanos) {}

  /** Where the bytes of a connection come from; reads like an input stream. */
  interface Source {
    int read(byte[] buffer) throws IOException;
  }

  private final LineState state;
  private final Cell counter;
  private long bookedUntil = System.nanoTime();

  LineDirection(LineState state, Cell counter) {
    this.state = state;
    this.counter = counter;
  }

  /** Carries a stream in the background, and closes the target after the last byte. */
  void carry(Source from, OutputStream to) {
    BlockingQueue<Packet> underWay = new ArrayBlockingQueue<>(PACKETS_UNDER_WAY);
    Thread sender = new Thread(() -> send(from, underWay), "line-send");
    sender.start();
    new Thread(() -> deliver(underWay, to, sender), "line-deliver").start();
  }

  private void send(Source from, BlockingQueue<Packet> underWay) {
    try {
      ByteBuffer bytes;
      do {
        bytes = read(from);
        long sent = book(bytes.limit());
        underWay.put(new Packet(bytes, sent + state.get(Cell.ROUND_TRIP_NANOS) / 2));
        sleepUntil(sent - AHEAD_NANOS);
      } while (bytes.hasRemaining());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The next bytes; none once the source has ended or broken. */
  private ByteBuffer read(Source from) {
    long rate = state.get(Cell.BYTES_PER_SECOND);
    long size = rate == 0 ? LARGEST_PACKET : Math.max(SMALLEST_PACKET, rate / PACKETS_PER_SECOND);
    byte[] buffer = new byte[(int) Math.min(size, LARGEST_PACKET)];
    try {
      return ByteBuffer.wrap(buffer, 0, Math.max(0, from.read(buffer)));
    } catch (IOException e) {
      return ByteBuffer.allocate(0);
    }
  }

  /** Gives the time at which the last of these bytes has entered the line. */
  private synchronized long book(int bytes) {
    long rate = state.get(Cell.BYTES_PER_SECOND);
    long nanos = rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) * bytes / rate;
    bookedUntil = Math.max(bookedUntil, System.nanoTime()) + nanos;
    return bookedUntil;
  }

  private void deliver(BlockingQueue<Packet> underWay, OutputStream to, Thread sender) {
    try (to) {
      Packet packet;
      do {
        packet = underWay.take();
        sleepUntil(packet.dueNanos());
        state.add(counter, packet.bytes().limit());
        to.write(packet.bytes().array(), 0, packet.bytes().limit());
        to.flush();
      } while (packet.bytes().hasRemaining());
    } catch (IOException | InterruptedException e) {
      // A connection without a receiver must not use up the line.
      sender.interrupt();
    }
  }

  private static void sleepUntil(long nanos) throws InterruptedException {
    while (nanos > System.nanoTime()) {
      LockSupport.parkNanos(nanos - System.nanoTime());
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
