package dev.kafkarecovery.node.log;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** A broker's log file: its end, then what is appended, and the rotated files as far as needed. */
final class LogFile implements LogFeed {
  /** In bytes. The next is read only if no start is in the previous one. */
  private static final int[] WINDOWS = {4 << 20, 32 << 20};

  private static final int CHUNK = 2 << 20;

  private record Piece(Path file, long from, long to) {}

  /** Why a gzip file could not be unpacked. It is not tried again until it changes. */
  private record Refusal(Host.Stat file, String reason) {}

  private final Host host;
  private final Path file;
  private NodeLogs log = new NodeLogs();
  private boolean gzip;
  private Optional<Refusal> refusal = Optional.empty();

  private long position = -1;
  private long inode;

  LogFile(Host host, Path file) {
    this.host = host;
    this.file = file;
  }

  @Override
  public Optional<Reading> read() throws IOException {
    try {
      Host.Stat stat = host.stat(file).orElseThrow(() -> new NoSuchFileException(file.toString()));
      if (stat.directory()) {
        throw new IOException("it is a directory; name the broker's server.log");
      }
      if (position < 0
          || stat.inode() != inode
          || stat.size() < position
          || (gzip && stat.size() > position)
          || stat.size() - position > WINDOWS[1]) {
        open(stat);
        log.flush();
      } else if (stat.size() > position) {

        long from = position;
        position = -1;
        feed(new Piece(file, from, stat.size()), stat);
      } else {
        log.flush();
      }
      position = stat.size();
      inode = stat.inode();
      Duration silence = Duration.between(stat.modified(), host.now());

      return Optional.of(new Reading(log, silence.isNegative() ? Duration.ZERO : silence));
    } catch (IOException e) {
      throw new IOException(
          e instanceof NoSuchFileException
              ? "the log %s does not exist".formatted(file)
              : e instanceof AccessDeniedException
                  ? "no permission to read the log " + file
                  : "the log %s cannot be read: %s".formatted(file, e.getMessage()),
          e);
    }
  }

  @Override
  public OptionalLong owner() throws IOException {
    Optional<Host.Stat> stat =
        host.remote() || file.endsWith("server.log") ? host.stat(file) : Optional.empty();
    return stat.isPresent() ? OptionalLong.of(stat.get().owner()) : OptionalLong.empty();
  }

  private void open(Host.Stat stat) throws IOException {
    position = -1;
    gzip = LogStream.isGzip(host.head(file, 2));
    if (gzip) {
      unpack(stat);
      return;
    }
    for (int window : WINDOWS) {
      List<Piece> pieces = pieces(stat, window);
      log = new NodeLogs();
      for (Piece piece : pieces) {
        log.nextFile();
        feed(piece, stat);
      }
      if (log.whole()
          || pieces.stream().mapToLong(piece -> piece.to() - piece.from()).sum() < window) {
        return;
      }
    }
  }

  private void unpack(Host.Stat stat) throws IOException {
    if (refusal.isPresent() && refusal.get().file().equals(stat)) {
      throw new IOException(refusal.get().reason());
    }
    log = new NodeLogs();
    try (Host.Reader reader = host.open(file)) {
      LogStream.copy(
          new ReaderStream(reader),
          bytes -> log.add(bytes, stat.modified().toEpochMilli() / 1000.0));
    } catch (LogStream.GzipException e) {
      refusal = Optional.of(new Refusal(stat, String.valueOf(e.getMessage())));
      throw e;
    }
  }

  /** An open file from its beginning, in large reads. */
  private static final class ReaderStream extends InputStream {
    private final Host.Reader reader;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long next;

    ReaderStream(Host.Reader reader) {
      this.reader = reader;
    }

    @Override
    public int read() throws IOException {
      return fill() ? chunk.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int most) throws IOException {
      if (!fill()) {
        return -1;
      }
      int count = Math.min(most, chunk.remaining());
      chunk.get(bytes, offset, count);
      return count;
    }

    private boolean fill() throws IOException {
      if (!chunk.hasRemaining() && next < reader.size()) {
        chunk = reader.read(next, CHUNK);
        next += chunk.remaining();
      }
      return chunk.hasRemaining();
    }
  }

  /** The last bytes of the file and of those that were rotated out of it, oldest first. */
  private List<Piece> pieces(Host.Stat stat, long window) {
    List<Piece> pieces =
        new ArrayList<>(List.of(new Piece(file, Math.max(0, stat.size() - window), stat.size())));
    long left = window - stat.size();
    for (Map.Entry<String, Host.Stat> older :
        left > 0 ? rotated() : List.<Map.Entry<String, Host.Stat>>of()) {
      if (left > 0) {
        long size = older.getValue().size();
        pieces.add(
            0, new Piece(file.resolveSibling(older.getKey()), Math.max(0, size - left), size));
        left -= size;
      }
    }
    return pieces;
  }

  /** Newest first. */
  private List<Map.Entry<String, Host.Stat>> rotated() {
    Pattern name =
        Pattern.compile(Pattern.quote(String.valueOf(file.getFileName())) + "[.-]\\d[\\d._-]*");
    try {
      return host
          .list(Objects.requireNonNullElse(file.getParent(), Path.of(".")))
          .entrySet()
          .stream()
          .filter(entry -> name.matcher(entry.getKey()).matches() && !entry.getValue().directory())
          .sorted(
              Comparator.comparing(
                      (Map.Entry<String, Host.Stat> entry) -> entry.getValue().modified())
                  .reversed())
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  private void feed(Piece piece, Host.Stat stat) throws IOException {
    try (Host.Reader reader = host.open(piece.file())) {
      for (long at = piece.from(); at < piece.to(); at += CHUNK) {
        log.add(
            reader.read(at, (int) Math.min(CHUNK, piece.to() - at)),
            stat.modified().toEpochMilli() / 1000.0);
      }
    } catch (IOException e) {
      // A rotated file only adds history.
      if (piece.file().equals(file)) {
        throw e;
      }
    }
  }
}
