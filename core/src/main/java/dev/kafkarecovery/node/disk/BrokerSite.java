package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ClusterPaths;
import dev.kafkarecovery.host.Host;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where a broker's files are.
 *
 * @param directories its log directories and its metadata log directory, as far as they are known
 * @param problem why some or all of them are not read; empty if there is none
 * @param named the operator named the directories. Otherwise they were found by their node ID
 */
public record BrokerSite(
    Host host, List<Path> directories, String problem, boolean named, Hints hints) {
  public static final BrokerSite HERE = named(Host.local(), List.of());

  /**
   * Where its other files may be, besides next to the directories.
   *
   * @param overridden its command line replaces settings of its configuration file, which therefore
   *     confirms nothing
   * @param running these are the files of its running process
   */
  public record Hints(
      List<Path> configFiles, boolean overridden, List<Path> logFiles, boolean running) {
    static final Hints NONE = new Hints(List.of(), false, List.of(), false);

    public Hints {
      configFiles = List.copyOf(configFiles);
      logFiles = List.copyOf(logFiles);
    }

    static Hints ofRunning(ClusterPaths.Node node) {
      return new Hints(
          node.configFile().map(Path::of).stream().toList(),
          node.overridden(),
          node.serverLog().map(Path::of).stream().toList(),
          /* running= */ true);
    }
  }

  public BrokerSite {
    directories = List.copyOf(directories);
  }

  public static BrokerSite named(Host host, List<Path> directories) {
    return new BrokerSite(host, directories, "", /* named= */ true, Hints.NONE);
  }

  BrokerSite with(Path directory) {
    return new BrokerSite(
        host,
        Stream.concat(directories.stream(), Stream.of(directory)).distinct().toList(),
        problem,
        named,
        hints);
  }
}
