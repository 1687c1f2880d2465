package dev.kafkarecovery.node.log;

import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.common.Ticker;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** A log that can only be read from its beginning: a pipe, standard input, or gzip. */
final class LogStream implements LogFeed {
  /** In bytes, after unpacking. All of it has to be read, since gzip cannot seek. */
  static final long GZIP_LIMIT = 256L << 20;

  /** In bytes. Packed data is kept in memory, to be read twice. */
  private static final int PACKED_LIMIT = 64 << 20;

  private static final int CHUNK = 64 << 10;

  /** A pipe that is silent for so long is following a log, and has given the past. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** For {@link Backlog}, from the first byte on. */
  private static final Duration TRICKLE = Duration.ofSeconds(5);

  /** A pipe gives its bytes only once, so all who read it in this process share them. */
  private static final Map<Path, LogStream> PIPES = new ConcurrentHashMap<>();

  private final NodeLogs logs = new NodeLogs();
  private Optional<Long> lastNanos = Optional.empty();
  private Optional<IOException> failure = Optional.empty();
  private final long beganNanos = System.nanoTime();
  private Optional<Backlog> backlog = Optional.empty();
  private boolean ended;
  private boolean current;

  /** The bytes themselves cannot be unpacked, so another attempt on them is futile. */
  static final class GzipException extends IOException {
    private static final long serialVersionUID = 1;

    GzipException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  private LogStream() {}

  /** Whether this file of this machine is read as a pipe. */
  static boolean isPipe(Path file) {
    try {
      return file.equals(ServerLogSources.STANDARD_INPUT)
          || Files.readAttributes(file, BasicFileAttributes.class).isOther();
    } catch (IOException e) {
      return false;
    }
  }

  static LogStream ofPipe(Path file) {
    return PIPES.computeIfAbsent(
        file,
        any -> {
          LogStream stream = new LogStream();
          Thread reader = new Thread(() -> stream.follow(file), "piped-log");
          reader.setDaemon(true);
          reader.start();
          return stream;
        });
  }

  private void follow(Path file) {
    Optional<IOException> failed = Optional.empty();
    try (InputStream in =
        file.equals(ServerLogSources.STANDARD_INPUT)
            ? System.in
            : new FileInputStream(file.toFile())) {
      copy(in, this::add);
    } catch (IOException e) {
      failed = Optional.of(e);
    } catch (RuntimeException e) {
      DebugLog.failure("evaluating a piped log", e);
      failed = Optional.of(new IOException("it could not be evaluated", e));
    }
    synchronized (this) {
      failure = failed;
      ended = true;
    }
  }

  private synchronized void add(ByteBuffer bytes) {
    if (backlog.isEmpty()) {
      backlog = Optional.of(new Backlog(Ticker.SYSTEM, TRICKLE));
    }
    backlog.get().add(bytes.remaining());
    logs.add(bytes, System.nanoTime() / 1e9);
    lastNanos = Optional.of(System.nanoTime());
  }

  static boolean isGzip(byte[] head) {
    return head.length >= 2 && head[0] == 0x1f && head[1] == (byte) 0x8b;
  }

  /** Passes on all bytes, unpacked if they are gzip. */
  static void copy(InputStream source, Consumer<ByteBuffer> listener) throws IOException {
    PushbackInputStream peeked = new PushbackInputStream(source, 2);
    byte[] head = peeked.readNBytes(2);
    peeked.unread(head);
    if (!isGzip(head)) {
      pass(peeked, Long.MAX_VALUE, listener);
      return;
    }
    byte[] packed = peeked.readNBytes(PACKED_LIMIT + 1);
    if (packed.length > PACKED_LIMIT) {
      throw tooLarge();
    }
    // Unpacking is much faster than evaluating, so a first pass only measures.
    unpack(packed, bytes -> {});
    unpack(packed, listener);
  }

  private static void unpack(byte[] packed, Consumer<ByteBuffer> listener) throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(packed), CHUNK)) {
      pass(in, GZIP_LIMIT, listener);
    } catch (EOFException | ZipException e) {
      throw new GzipException("its gzip data is damaged or cut off; copy it again", e);
    }
  }

  private static void pass(InputStream in, long limit, Consumer<ByteBuffer> listener)
      throws IOException {
    byte[] bytes = new byte[CHUNK];
    long left = limit;
    for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
      left -= count;
      if (left < 0) {
        throw tooLarge();
      }
      listener.accept(ByteBuffer.wrap(bytes, 0, count));
    }
  }

  private static IOException tooLarge() {
    return new GzipException(
        "it is larger than %d MiB, or unpacks to more than %d MiB; unpack it with gunzip first"
            .formatted(PACKED_LIMIT >> 20, GZIP_LIMIT >> 20),
        null);
  }

  @Override
  public synchronized Optional<Reading> read() throws IOException {
    if (failure.isPresent()) {
      throw new IOException("the log cannot be read: " + failure.get().getMessage(), failure.get());
    }
    Duration waited = lastNanos.map(Ticker.SYSTEM::since).orElse(Duration.ZERO);
    Optional<Duration> age = logs.lastTime().map(time -> time.age(Instant.now()));
    if (ended || waited.compareTo(PAUSE) > 0) {
      logs.flush();
      current = true;
    }
    // A broker that logs without a pause has reached the present by its timestamps, or by its pace.
    boolean followed = Ticker.SYSTEM.since(beganNanos).compareTo(PAUSE) > 0;
    current |= followed && age.filter(duration -> duration.compareTo(PAUSE) < 0).isPresent();
    current |= backlog.isPresent() && backlog.get().over();
    if (!current) {
      backlog.ifPresent(Backlog::report);
    }
    Duration silence = age.filter(older -> older.compareTo(waited) > 0).orElse(waited);
    return current ? Optional.of(new Reading(logs, silence)) : Optional.empty();
  }
}
