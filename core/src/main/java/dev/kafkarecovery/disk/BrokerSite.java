package dev.kafkarecovery.disk;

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
 * @param configFiles where its {@code server.properties} may be, besides next to the directories
 */
public record BrokerSite(
    Host host, List<Path> directories, String problem, boolean named, List<Path> configFiles) {
  public static final BrokerSite HERE = named(Host.local(), List.of());

  public BrokerSite {
    directories = List.copyOf(directories);
    configFiles = List.copyOf(configFiles);
  }

  public static BrokerSite named(Host host, List<Path> directories) {
    return new BrokerSite(host, directories, "", /* named= */ true, List.of());
  }

  BrokerSite with(Path directory) {
    return new BrokerSite(
        host,
        Stream.concat(directories.stream(), Stream.of(directory)).distinct().toList(),
        problem,
        named,
        configFiles);
  }
}
