package dev.kafkarecovery.lab;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The speed and the counters of a line, in a mapped file that the relay shares with its users. */
final class LineState {

  /** A number in the file. */
  enum Cell {
    ROUND_TRIP_NANOS(0),
    BYTES_PER_SECOND(8),
    BYTES_SENT(16),
    BYTES_RECEIVED(24),
    CONNECTIONS(32);

    private final int position;

    Cell(int position) {
      this.position = position;
    }
  }

  private static final VarHandle LONGS =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final ByteBuffer cells;

  LineState(Path folder) {
    Path file = folder.resolve("state");
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      cells =
          channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) Long.BYTES * Cell.values().length);
    } catch (IOException e) {
      throw new LabException("Cannot open " + file + ": " + e + ".", e);
    }
  }

  long get(Cell cell) {
    return (long) LONGS.getVolatile(cells, cell.position);
  }

  void add(Cell cell, long amount) {
    LONGS.getAndAdd(cells, cell.position, amount);
  }

  void setSpeed(LineSpeed speed) {
    LONGS.setVolatile(cells, Cell.ROUND_TRIP_NANOS.position, speed.roundTrip().toNanos());
    LONGS.setVolatile(cells, Cell.BYTES_PER_SECOND.position, speed.bytesPerSecond());
  }
}
