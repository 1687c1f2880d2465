package dev.kafkarecovery.node.disk;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The identity of a directory, as its {@code meta.properties} gives it. What the file lacks is
 * empty.
 *
 * @param kraft the file has version 1
 */
public record MetaProperties(
    boolean kraft, Optional<Integer> nodeId, String clusterId, String directoryId) {
  public static final String FILE = "meta.properties";

  static MetaProperties read(DiskFile directory) throws IOException {
    Properties meta = load(directory);
    return new MetaProperties(
        meta.getProperty("version", "").strip().equals("1"),
        nodeIdIn(meta),
        meta.getProperty("cluster.id", "").strip(),
        meta.getProperty("directory.id", "").strip());
  }

  /** Empty if the file is missing or corrupt. */
  private static Properties load(DiskFile directory) throws IOException {
    Properties meta = new Properties();
    try {
      meta.load(new StringReader(directory.resolve(FILE).text(64 * 1024)));
      return meta;
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return new Properties();
    }
  }

  /** With ZooKeeper it is broker.id. */
  static Optional<Integer> nodeIdIn(Properties meta) {
    return Optional.ofNullable(meta.getProperty("node.id", meta.getProperty("broker.id")))
        .map(String::strip)
        .filter(id -> id.matches("\\d{1,9}"))
        .map(Integer::valueOf);
  }

  /** The lines of such a file. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(kraft ? "version=1" : "version=0"));
    if (!clusterId.isEmpty()) {
      lines.add("cluster.id=" + clusterId);
    }
    nodeId.ifPresent(id -> lines.add((kraft ? "node.id=" : "broker.id=") + id));
    if (!directoryId.isEmpty()) {
      lines.add("directory.id=" + directoryId);
    }
    return lines;
  }
}
