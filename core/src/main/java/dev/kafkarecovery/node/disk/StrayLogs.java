package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.StorageTraces;
import dev.kafkarecovery.cluster.StorageTraces.Stray;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;

/** Finds the logs that a live broker has and does not serve. It reads no records. */
public final class StrayLogs {
  private StrayLogs() {}

  /** Lists the broker's directories. Blocks while the disk hangs. */
  public static StorageTraces find(BrokerSite site, int broker, ClusterHealth health) {
    List<Stray> strays = new ArrayList<>();
    boolean complete = !site.directories().isEmpty();
    for (Path path : site.directories()) {
      DiskFile directory = new DiskFile(site.host(), path);
      try {
        List<String> names = new ArrayList<>(directory.names());
        names.removeIf(name -> !unserved(name, broker, health));
        strays.addAll(read(directory, names, broker));
      } catch (IOException | UncheckedIOException e) {
        complete = false;
      }
    }
    return StorageTraces.ofDirectories(strays, complete ? Set.of(broker) : Set.of());
  }

  /** With ZooKeeper such a folder keeps its name, and matters if its partition is offline. */
  private static boolean unserved(String name, int broker, ClusterHealth health) {
    return name.endsWith("-stray")
        || TopicPartition.parse(name)
            .flatMap(health::partition)
            .filter(partition -> partition.offline() && !partition.replicas().contains(broker))
            .isPresent();
  }

  private static Collection<Stray> read(DiskFile directory, List<String> names, int broker)
      throws IOException {
    if (names.isEmpty()) {
      return List.of();
    }
    DiskFile tree = directory.tree();
    Map<String, Stray> strays = new ConcurrentSkipListMap<>();
    tree.host()
        .batch(
            names,
            name ->
                withRecords(tree.resolve(name), broker)
                    .ifPresent(stray -> strays.put(name, stray)));
    return strays.values();
  }

  private static Optional<Stray> withRecords(DiskFile folder, int broker) {
    try {
      Matcher name = KafkaFiles.PARTITION_FOLDER.matcher(folder.name());
      Map<String, Host.Stat> files = folder.list();
      boolean hasRecords =
          files.entrySet().stream()
              .anyMatch(file -> file.getKey().endsWith(".log") && file.getValue().size() > 0);
      if (!name.matches() || !hasRecords) {
        return Optional.empty();
      }
      String topicId =
          files.containsKey(LogFolder.TOPIC_FILE)
              ? KafkaFiles.topicId(folder.resolve(LogFolder.TOPIC_FILE).text(256)).orElse("")
              : "";
      TopicPartition id = new TopicPartition(name.group(1), Integer.parseInt(name.group(2)));
      return Optional.of(new Stray(id, topicId, broker, folder.path()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
