package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.node.disk.BrokerDisks;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The local log directories that earlier runs were given, opened again for this one.
 *
 * @param opened the brokers whose disks are read again
 * @param failed why the other directories could not be opened
 */
public record RememberedDisks(Set<Integer> opened, Map<Declarations.Disk, String> failed) {
  public static final RememberedDisks NONE = new RememberedDisks(Set.of(), Map.of());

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

  /**
   * Returns the events that journal this run's directories. Those that it was given for a broker
   * replace the earlier ones, which may have been a wrong copy.
   *
   * @param directories the broker of each local directory
   */
  public List<IncidentEvent> news(
      Map<String, Integer> directories, List<Declarations.Disk> journalled) {
    List<IncidentEvent> events = new ArrayList<>();
    for (int broker : new TreeSet<>(directories.values())) {
      List<String> now =
          directories.keySet().stream()
              .filter(path -> Objects.equals(directories.get(path), broker))
              .sorted()
              .toList();
      List<String> before =
          journalled.stream()
              .filter(disk -> disk.broker() == broker)
              .map(Declarations.Disk::directory)
              .sorted()
              .toList();
      if (opened.contains(broker) || now.equals(before)) {
        continue;
      }
      for (String directory : now) {
        boolean replaces = !before.isEmpty() && directory.equals(now.get(0));
        events.add(
            new IncidentEvent.DiskSupplied(
                broker, directory, replaces ? Optional.of(true) : Optional.empty()));
      }
    }
    return events;
  }
}
