package dev.kafkarecovery.host;

import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The processes that each carry all connections to one address. One is started for the first
 * connection, and ended when it has been unused for a while. A slow start holds up no other
 * address.
 */
final class Forwards implements AutoCloseable {
  private static final Duration UNUSED = Duration.ofSeconds(10);

  /** How long a peer may go on sending after its connection was closed. */
  private static final Duration DRAIN = Duration.ofSeconds(5);

  /** A process that listens on this machine. */
  interface Forward extends AutoCloseable {
    SocketAddress entrance();

    boolean alive();

    /** See {@link Route.Connection#explainEnd}. */
    void explainEnd();

    @Override
    void close();
  }

  private final Map<String, Slot> slots = new ConcurrentHashMap<>();

  /** Opens a connection through the process for this address. Throws a {@link HostException}. */
  Route.Connection connect(String address, Supplier<Forward> starter) {
    Slot slot = slots.computeIfAbsent(address, any -> new Slot());
    Forward forward = slot.take(starter);
    try {
      SocketChannel channel = SocketChannel.open(forward.entrance());
      if (channel.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      }
      return new Forwarded(channel, forward, slot);
    } catch (IOException e) {
      slot.release();
      forward.close();
      throw new HostException("its forwarded port has closed");
    }
  }

  private static final class Slot {
    private volatile Optional<Forward> forward = Optional.empty();
    private int users;
    private long uses;

    synchronized Forward take(Supplier<Forward> starter) {
      if (forward.filter(Forward::alive).isEmpty()) {
        forward.ifPresent(Forward::close);
        forward = Optional.empty();
        forward = Optional.of(starter.get());
      }
      users++;
      uses++;
      return forward.get();
    }

    synchronized void release() {
      users--;
      long last = uses;
      later(UNUSED, () -> closeUnlessUsedSince(last));
    }

    private synchronized void closeUnlessUsedSince(long last) {
      if (users == 0 && uses == last) {
        forward.ifPresent(Forward::close);
        forward = Optional.empty();
      }
    }
  }

  private static void later(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(
            delay.toMillis(),
            TimeUnit.MILLISECONDS,
            run -> ChildProcesses.background("forward", run))
        .execute(task);
  }

  private static final class Forwarded implements Route.Connection {
    private final SocketChannel channel;
    private final Forward forward;
    private final Slot slot;
    private final AtomicBoolean closed = new AtomicBoolean();

    Forwarded(SocketChannel channel, Forward forward, Slot slot) {
      this.channel = channel;
      this.forward = forward;
      this.slot = slot;
    }

    @Override
    public int read(byte[] bytes) throws IOException {
      return channel.read(ByteBuffer.wrap(bytes));
    }

    @Override
    public void write(byte[] bytes, int count) throws IOException {
      ByteBuffer rest = ByteBuffer.wrap(bytes, 0, count);
      while (rest.hasRemaining()) {
        channel.write(rest);
      }
    }

    @Override
    public void explainEnd() {
      forward.explainEnd();
    }

    /** A reset would make kubectl end, and with it the other connections. */
    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        later(DRAIN, this::drop);
        var unused = ChildProcesses.background("forward", this::drain);
      }
    }

    private void drain() {
      try {
        channel.shutdownOutput();
        var unused = Channels.newInputStream(channel).transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        // It is over either way.
      }
      drop();
      slot.release();
    }

    private void drop() {
      try {
        channel.close();
      } catch (IOException e) {
        DebugLog.failure("closing a forwarded connection", e);
      }
    }
  }

  @Override
  public void close() {
    slots.values().forEach(slot -> slot.forward.ifPresent(Forward::close));
  }
}
