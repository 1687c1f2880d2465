package dev.kafkarecovery.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** A file behind a shell, with the size that it had when it was listed. */
final class ShellFile implements Host.Reader {
  /** Gets bytes that lie within the size. */
  interface Fetch {
    ByteBuffer bytes(long size, long position, int length) throws IOException;
  }

  private final long size;
  private final Fetch fetch;

  ShellFile(Path file, Optional<Host.Stat> stat, Fetch fetch) throws IOException {
    if (stat.orElseThrow(() -> new NoSuchFileException(file.toString())).directory()) {
      throw new IOException(file + " is a directory");
    }
    this.size = stat.get().size();
    this.fetch = fetch;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public ByteBuffer read(long position, int most) throws IOException {
    int length = (int) Math.max(0, Math.min(most, size - position));
    return length == 0 ? ByteBuffer.allocate(0) : fetch.bytes(size, position, length);
  }

  @Override
  public void close() {}
}
