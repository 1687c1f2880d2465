package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.ShellHost;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Where log directories and configuration files are looked for on a host. Each call blocks. */
final class HostSearch {
  /** Of Kafka's defaults, its images, Strimzi, Bitnami and Confluent. */
  static final List<String> USUAL =
      List.of(
          "/var/lib/kafka/data*",
          "/var/lib/kafka/data*/kafka-log*",
          "/var/lib/kafka",
          "/bitnami/kafka/data",
          "/mnt/data/data*/logs",
          "/kafka/kafka-logs*",
          "/data*/kafka*",
          "/tmp/kafka-logs",
          "/tmp/kraft-*-logs");

  /**
   * Their {@code log.dirs} are looked at too. The last is where a pod's reader has single files.
   */
  private static final List<String> CONFIGURATIONS =
      List.of(
          "/etc/kafka/server.properties",
          "/etc/kafka/kraft/*.properties",
          "/opt/kafka*/config/server.properties",
          "/opt/kafka*/config/kraft/*.properties",
          "/usr/local/kafka*/config/server.properties",
          "/opt/bitnami/kafka/config/server.properties",
          "/opt/kafka/custom-config/server.config",
          "/opt/confluentinc/etc/kafka/kafka.properties",
          "/recovery/*/server.properties");

  private final KnownPaths known;

  HostSearch(KnownPaths known) {
    this.known = known;
  }

  /** Whether the paths that processes have shown are not those of these directories' cluster. */
  boolean ofAnotherCluster(ShellHost host, List<Path> directories) {
    String shown = known.paths().clusterId();
    if (shown.isEmpty()) {
      return false;
    }
    Set<String> clusters = new HashSet<>();
    try {
      for (Path directory : directories) {
        clusters.add(MetaProperties.read(new DiskFile(host, directory)).clusterId());
      }
    } catch (IOException e) {
      // Reading the directory reports it.
      return false;
    }
    clusters.remove("");
    return !clusters.isEmpty() && !clusters.contains(shown);
  }

  /** Adds the configuration files in the usual places, and beside the directories to look for. */
  static BrokerSite.Hints withConfigFiles(
      BrokerSite.Hints hints, ShellHost host, List<String> patterns) {
    Set<String> places = new LinkedHashSet<>(CONFIGURATIONS);
    hints.configFiles().forEach(file -> places.add(file.toString()));
    for (String pattern : patterns) {
      if (!USUAL.contains(pattern)) {
        places.add(Path.of(pattern).resolveSibling("server.properties").toString());
      }
    }
    try {
      return new BrokerSite.Hints(
          host.existing(places), hints.overridden(), hints.logFiles(), /* running= */ false);
    } catch (IOException e) {
      return hints;
    }
  }

  /** The log directories that these configuration files name, as far as they can be read. */
  static List<String> configured(ShellHost host, List<String> files) throws IOException {
    List<String> directories = new ArrayList<>();
    for (Path file : host.existing(files)) {
      NodeConfig.read(host, file)
          .ifPresent(
              config -> config.directories().forEach(path -> directories.add(path.toString())));
    }
    return directories;
  }

  /**
   * The node ID in each of these directories that has one; unless they were named, in the known
   * ones too.
   */
  Map<Path, Integer> nodeIds(ShellHost host, List<String> patterns) {
    Map<Path, Integer> found = new TreeMap<>();
    try {
      Stream<String> configured = Stream.empty();
      if (patterns.containsAll(USUAL)) {
        configured = configured(host, CONFIGURATIONS).stream();
        found.putAll(known.directories(host));
      }
      for (Path meta :
          host.existing(
              Stream.concat(patterns.stream(), configured)
                  .map(path -> path + "/" + MetaProperties.FILE)
                  .toList())) {
        Path directory = Objects.requireNonNullElse(meta.getParent(), Path.of("."));
        MetaProperties.read(new DiskFile(host, directory))
            .nodeId()
            .ifPresent(id -> found.put(directory, id));
      }
      return found;
    } catch (IOException e) {
      throw new HostException(
          DiskFile.reason(e)
              + (e instanceof AccessDeniedException
                  ? ": log in as the broker's user, or add sudo -n -u kafka"
                  : ""));
    }
  }

  /**
   * Leaves out the configurations that name no directory on these volumes of a pod. An image may
   * bring a sample that claims to be the node's.
   */
  static BrokerSite.Hints onVolumes(BrokerSite.Hints hints, ShellHost host, Set<Path> volumes) {
    List<Path> kept = new ArrayList<>();
    try {
      for (Path file : hints.configFiles()) {
        for (Path directory :
            NodeConfig.read(host, file).map(NodeConfig::directories).orElse(List.of())) {
          Path real = host.locate(directory).map(Host.Location::path).orElse(directory);
          if (volumes.stream()
              .anyMatch(volume -> real.startsWith(volume) || directory.startsWith(volume))) {
            kept.add(file);
            break;
          }
        }
      }
    } catch (IOException e) {
      throw new HostException(DiskFile.reason(e));
    }
    return new BrokerSite.Hints(kept, hints.overridden(), hints.logFiles(), hints.running());
  }
}
