package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The log directories that nobody named, and whether their brokers last ran on them. */
final class GuessedDirectories {
  /** By {@link DirectoryLogs#key}. */
  private final Map<String, LastUse> lastUses = new ConcurrentHashMap<>();

  void found(DirectoryLogs disk, boolean named) {
    if (named) {
      lastUses.remove(disk.key());
    } else {
      lastUses.putIfAbsent(disk.key(), LastUse.UNKNOWN);
    }
  }

  void forget(int broker) {
    lastUses.keySet().removeIf(key -> key.startsWith(broker + "="));
  }

  boolean contains(DirectoryLogs disk) {
    return lastUses.containsKey(disk.key());
  }

  /** The evidence ends with an election, so what it has shown is kept. */
  void update(DirectoryLogs disk, List<PartitionState> partitions) {
    lastUses.computeIfPresent(
        disk.key(),
        (key, before) -> {
          LastUse now = LastUse.of(disk, partitions);
          return now == LastUse.UNKNOWN ? before : now;
        });
  }

  List<DirectoryLogs> with(LastUse use, StoppedBroker broker) {
    return broker.disks().stream().filter(disk -> lastUses.get(disk.key()) == use).toList();
  }
}
