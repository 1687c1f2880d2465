package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The few settings of a node's {@code server.properties} that advice depends on. The file holds
 * secrets, so nothing else is kept.
 *
 * @param idSetting {@code node.id} or {@code broker.id}, whichever gives the ID
 * @param roles {@code process.roles}; empty with ZooKeeper
 * @param directories {@code log.dirs}, then {@code metadata.log.dir}
 * @param logDirs the value of {@code log.dirs}
 * @param complete false if it also has a variable or a relative path, which only the node can
 *     resolve
 * @param ports of its listeners, bound and advertised
 */
public record NodeConfig(
    Path file,
    Optional<Integer> nodeId,
    String idSetting,
    String roles,
    List<Path> directories,
    String logDirs,
    boolean complete,
    Set<Integer> ports,
    Optional<Path> metadataLogDir,
    QuorumSettings quorum) {
  private static final Pattern PORT = Pattern.compile(":(\\d{1,5})\\s*(?:,|$)");
  private static final String DEFAULT_LISTENER = "PLAINTEXT://:9092";

  /** Empty if the file cannot be read, as is common, or names no absolute directory. */
  public static Optional<NodeConfig> read(Host host, Path file) {
    return read(host, file, Map.of());
  }

  /** The same with the settings of {@code --override}. */
  static Optional<NodeConfig> read(Host host, Path file, Map<String, String> overrides) {
    Properties settings = new Properties();
    try {
      settings.load(new StringReader(new DiskFile(host, file).text(1 << 20)));
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
    settings.putAll(overrides);
    String roles = settings.getProperty("process.roles", "").strip();
    String logDirs = settings.getProperty("log.dirs", settings.getProperty("log.dir", ""));
    String named = logDirs;
    // With ZooKeeper, Kafka ignores it.
    if (!roles.isEmpty()) {
      named += "," + settings.getProperty("metadata.log.dir", "");
    }
    boolean complete = true;
    Set<Path> directories = new LinkedHashSet<>();
    for (String entry : named.split(",", -1)) {
      if (entry.isBlank()) {
        continue;
      }
      if (entry.strip().matches("/[ -~]*")) {
        directories.add(Path.of(entry.strip()));
      } else {
        complete = false;
      }
    }
    if (directories.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new NodeConfig(
            file,
            MetaProperties.nodeIdIn(settings),
            settings.containsKey("node.id") ? "node.id" : "broker.id",
            roles,
            List.copyOf(directories),
            logDirs,
            complete,
            ports(settings),
            Optional.of(settings.getProperty("metadata.log.dir", "").strip())
                .filter(path -> path.matches("/[ -~]*"))
                .map(Path::of),
            QuorumSettings.of(settings)));
  }

  private static Set<Integer> ports(Properties settings) {
    String listeners =
        settings.getProperty("listeners", DEFAULT_LISTENER)
            + ","
            + settings.getProperty("advertised.listeners", "");
    return PORT.matcher(listeners)
        .results()
        .map(port -> Integer.valueOf(port.group(1)))
        .collect(Collectors.toUnmodifiableSet());
  }

  public boolean zooKeeper() {
    return roles.isEmpty();
  }

  public boolean broker() {
    return zooKeeper() || roles.contains("broker");
  }

  /** Its {@code metadata.log.dir}, which is the first of {@code log.dirs} unless it is set. */
  public Path metadataDirectory() {
    return metadataLogDir.orElse(directories.get(0));
  }

  /** Where the file of a node that is set up like this one would be. */
  public Path fileOf(int other) {
    return Path.of(
        KnownPaths.replaceId(file.toString(), nodeId.orElse(other), Integer.toString(other)));
  }

  public boolean controller() {
    return roles.contains("controller");
  }
}
