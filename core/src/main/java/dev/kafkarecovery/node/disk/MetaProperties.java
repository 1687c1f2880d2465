package dev.kafkarecovery.node.disk;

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
  public static final String FILE = BrokerDisk.META;

  static MetaProperties of(Properties meta) {
    return new MetaProperties(
        meta.getProperty("version", "").strip().equals("1"),
        BrokerDisk.nodeId(meta),
        meta.getProperty("cluster.id", "").strip(),
        meta.getProperty("directory.id", "").strip());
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
