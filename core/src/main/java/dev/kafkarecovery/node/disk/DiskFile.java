package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.HostException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A file or directory on a broker's host. It prints as its path there. */
record DiskFile(Host host, Path path) {
  DiskFile resolve(String name) {
    return new DiskFile(host, path.resolve(name));
  }

  DiskFile sibling(String name) {
    return new DiskFile(host, path.resolveSibling(name));
  }

  DiskFile parent() {
    return new DiskFile(host, Objects.requireNonNull(path.getParent()));
  }

  String name() {
    return String.valueOf(path.getFileName());
  }

  List<String> names() throws IOException {
    return host.names(path);
  }

  Map<String, Host.Stat> list() throws IOException {
    return host.list(path);
  }

  Host.Stat stat() throws IOException {
    return host.stat(path).orElseThrow(() -> new NoSuchFileException(path.toString()));
  }

  /** False also if that cannot be found out. */
  boolean exists() {
    try {
      return host.stat(path).isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  Host.Reader open() throws IOException {
    return host.open(path);
  }

  /** Its start, with one character for each byte. */
  String text(int most) throws IOException {
    return new String(host.head(path, most), StandardCharsets.ISO_8859_1);
  }

  /** Whether a broker holds Kafka's lock on this directory. */
  boolean locked() throws IOException {
    return host.locked(path.resolve(KafkaFiles.LOCK));
  }

  /** The same directory, read through {@link Host#tree}. */
  DiskFile tree() throws IOException {
    return new DiskFile(host.tree(path), path);
  }

  /** Whether a read failed with EIO or a file system's report of corruption. */
  static boolean deviceFailed(Exception failure) {
    return String.valueOf(failure.getMessage())
        .matches("(?s).*(Input/output error|I/O error|Structure needs cleaning).*");
  }

  /** Why a file could not be read. */
  static String reason(Exception failure) {
    // The message of many of these is the path alone.
    if (failure instanceof HostException) {
      return String.valueOf(failure.getMessage());
    }
    return failure instanceof AccessDeniedException denied
        ? "no permission to read %s".formatted(denied.getFile())
        : "%s (%s)".formatted(failure.getMessage(), failure.getClass().getSimpleName());
  }

  @Override
  public String toString() {
    return path.toString();
  }

  /** Returns the last whole entry of an index; empty if it has none, or does not exist. */
  Optional<ByteBuffer> lastEntry(int bytes) throws IOException {
    if (!exists()) {
      return Optional.empty();
    }
    try (Host.Reader file = open()) {
      long entries = file.size() / bytes;
      return entries == 0 ? Optional.empty() : Optional.of(file.read((entries - 1) * bytes, bytes));
    }
  }
}
