package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ClusterPaths;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.HostProcess;
import dev.kafkarecovery.host.ShellHost;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A Kafka node that runs on a host. Its command line and its configuration hold secrets, so only
 * IDs, ports and paths are kept.
 *
 * @param clusterId by its {@code meta.properties}; empty if that has none
 */
record KafkaProcess(String clusterId, ClusterPaths.Node paths) {
  private static final String MAIN_CLASS = "kafka.Kafka";
  private static final String OVERRIDE = "--override";
  private static final String LOG_FOLDER = "-Dkafka.logs.dir=";
  private static final String SERVER_LOG = "server.log";

  /** With one of these overridden, the configuration file does not say where the node's data is. */
  private static final Set<String> LAYOUT_SETTINGS =
      Set.of("node.id", "broker.id", "process.roles", "log.dirs", "log.dir", "metadata.log.dir");

  /**
   * The nodes whose configuration and {@code meta.properties} can be read. Blocks.
   *
   * @param ports a node counts if it listens on one of these, since the host may run other clusters
   *     too; empty for any
   */
  static List<KafkaProcess> on(ShellHost host, Set<Integer> ports) {
    // A wrapper such as sudo has the same arguments as the process that it started.
    Map<List<String>, KafkaProcess> byDirectories = new LinkedHashMap<>();
    for (HostProcess process : host.processes(MAIN_CLASS)) {
      try {
        Optional<KafkaProcess> read = read(host, process, ports);
        if (read.isPresent()) {
          byDirectories.merge(
              read.get().paths().directories(),
              read.get(),
              (first, second) -> first.paths().serverLog().isPresent() ? first : second);
        }
      } catch (IOException | InvalidPathException e) {
        // The message could quote an argument.
        DebugLog.log("the files of %s cannot be read", process);
      }
    }
    return List.copyOf(byDirectories.values());
  }

  private static Optional<KafkaProcess> read(
      ShellHost host, HostProcess process, Set<Integer> ports) throws IOException {
    List<String> all = process.arguments();
    List<String> arguments = all.subList(all.indexOf(MAIN_CLASS) + 1, all.size());
    if (arguments.isEmpty()) {
      return Optional.empty();
    }
    Path file = absolute(host, process, arguments.get(0));
    Map<String, String> overrides = overrides(arguments);
    Optional<NodeConfig> config = NodeConfig.read(host, file, overrides);
    if (config.isEmpty()
        || (!ports.isEmpty() && Collections.disjoint(ports, config.get().ports()))) {
      return Optional.empty();
    }
    for (Path directory : config.get().directories()) {
      MetaProperties meta = MetaProperties.read(new DiskFile(host, directory));
      Optional<Integer> id = meta.nodeId();
      // With ZooKeeper the ID may be generated, and is then in no configuration.
      if (id.isPresent() && config.get().nodeId().orElse(id.get()).equals(id.get())) {
        return Optional.of(
            new KafkaProcess(
                meta.clusterId(),
                new ClusterPaths.Node(
                    id.get(),
                    config.get().directories().stream().map(Path::toString).toList(),
                    Optional.of(file.toString()),
                    !Collections.disjoint(LAYOUT_SETTINGS, overrides.keySet()),
                    serverLog(host, process).map(Path::toString))));
      }
    }
    return Optional.empty();
  }

  /** Kafka takes {@code --override KEY=VALUE} and {@code --override=KEY=VALUE}. */
  private static Map<String, String> overrides(List<String> arguments) {
    Map<String, String> overrides = new HashMap<>();
    for (int i = 1; i < arguments.size(); i++) {
      String setting = "";
      if (arguments.get(i - 1).equals(OVERRIDE)) {
        setting = arguments.get(i);
      } else if (arguments.get(i).startsWith(OVERRIDE + "=")) {
        setting = arguments.get(i).substring(OVERRIDE.length() + 1);
      }
      int equals = setting.indexOf('=');
      if (equals > 0) {
        overrides.put(setting.substring(0, equals), setting.substring(equals + 1));
      }
    }
    return overrides;
  }

  /** Where Kafka's scripts put it, or else where the process has it open. */
  private static Optional<Path> serverLog(ShellHost host, HostProcess process) throws IOException {
    Optional<String> folder =
        process.arguments().stream()
            .filter(argument -> argument.startsWith(LOG_FOLDER))
            .reduce((earlier, later) -> later);
    if (folder.isPresent()) {
      Path file =
          absolute(host, process, folder.get().substring(LOG_FOLDER.length())).resolve(SERVER_LOG);
      if (!host.existing(List.of(file.toString())).isEmpty()) {
        return Optional.of(file);
      }
    }
    return host.openFiles(process, SERVER_LOG).stream().findFirst();
  }

  private static Path absolute(Host host, HostProcess process, String name) throws IOException {
    Path path = Path.of(name);
    if (path.isAbsolute()) {
      return path.normalize();
    }
    Optional<Host.Location> current = host.locate(process.folder().resolve("cwd"));
    if (current.isEmpty()) {
      throw new NoSuchFileException(process.toString());
    }
    return current.get().path().resolve(path).normalize();
  }
}
