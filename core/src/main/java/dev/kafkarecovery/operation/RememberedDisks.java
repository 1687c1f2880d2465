package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.node.disk.BrokerDisks;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The local log directories that earlier runs were given, opened again for this one.
 *
 * @param opened the brokers whose disks are read again
 * @param failed why the other directories could not be opened
 */
public record RememberedDisks(Set<Integer> opened, Map<Declarations.Disk, String> failed) {

  /** Leaves out the brokers for which this run has directories of its own. Blocks. */
  public static RememberedDisks open(
      List<Declarations.Disk> journalled, BrokerDisks disks, String clusterId) {
    Set<Integer> given = disks.brokers();
    given.addAll(disks.withDirectories());
    Set<Integer> opened = new TreeSet<>();
    Map<Declarations.Disk, String> failed = new LinkedHashMap<>();
    for (Declarations.Disk disk : journalled) {
      // With the ID of a broker that has a shell, the path would be looked for on its host.
      String owner = disks.hasShell(disk.broker()) ? "" : disk.broker() + "=";
      try {
        if (!given.contains(disk.broker())) {
          opened.add(disks.add(owner + disk.directory(), clusterId));
        }
      } catch (ClusterException | InvalidPathException | UncheckedIOException e) {
        failed.put(disk, String.valueOf(e.getMessage()));
      }
    }
    return new RememberedDisks(opened, failed);
  }
}
