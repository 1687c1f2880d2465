package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A file or directory on a broker's host. It prints as its path there. */
record DiskFile(Host host, Path path) {
  DiskFile resolve(String name) {
    return new DiskFile(host, path.resolve(name));
  }

  DiskFile sibling(String name) {
    return new DiskFile(host, path.resolveSibling(name));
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

  @Override
  public String toString() {
    return path.toString();
  }
}
