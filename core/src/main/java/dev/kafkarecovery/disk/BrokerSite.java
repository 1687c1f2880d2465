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
 */
public record BrokerSite(Host host, List<Path> directories, String problem) {
  public static final BrokerSite HERE = new BrokerSite(Host.local(), List.of(), "");

  public BrokerSite {
    directories = List.copyOf(directories);
  }

  BrokerSite with(Path directory) {
    return new BrokerSite(
        host,
        Stream.concat(directories.stream(), Stream.of(directory)).distinct().toList(),
        problem);
  }
}
