package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A directory's {@code meta.properties} names another cluster. */
record WrongClusterId(StorageDirectory directory) implements DiskFault {
  private static final String ZOOKEEPER =
      "With ZooKeeper, a new cluster ID usually means that ZooKeeper has lost its data, and with it all topics. Restore ZooKeeper's data first, or correct the path in zookeeper.connect. ";

  static final Cause CAUSE =
      new Cause("cluster-id", "its cluster ID differs from the cluster's")
          .withPath("%s has another cluster ID")
          .sign("Invalid cluster.id", "cluster\\.id in: (.*?)/meta\\.properties\\. Expected")
          .sign("doesn't match stored clusterId")
          .sign("INCONSISTENT_CLUSTER_ID")
          .advice(
              ZOOKEEPER
                  + "Check that the right volume is mounted, and that the broker is pointed at the controllers or the ZooKeeper that it had.")
          .warning(Warnings.KEEP_META)
          .onDisk(
              new Finder(),
              "Corrects the ID, if the data in that directory has the cluster's topic IDs.");

  private static final class Finder implements Probe {
    @Override
    public List<DiskFault> find(ProbeInput evidence) {
      Set<String> ids = new HashSet<>();
      evidence.directories().forEach(directory -> ids.add(directory.meta().clusterId()));
      ids.remove("");
      Optional<String> right = evidence.cluster().map(view -> view.snapshot().clusterId());
      List<DiskFault> faults = new ArrayList<>();
      for (StorageDirectory directory : evidence.directories()) {
        String stored = directory.meta().clusterId();
        boolean wrong = right.isPresent() ? !stored.equals(right.get()) : ids.size() > 1;
        if (!stored.isEmpty() && wrong) {
          faults.add(new WrongClusterId(directory));
        }
      }
      return faults;
    }

    @Override
    public boolean conclusive(ProbeInput evidence) {
      return evidence.cluster().isPresent();
    }
  }

  @Override
  public Path path() {
    return directory.path();
  }

  @Override
  public String finding() {
    return "The ID in its meta.properties is %s.".formatted(directory.meta().clusterId());
  }

  @Override
  public Fix fix(ProbeInput evidence) throws IOException {
    Ownership data = new Ownership(evidence, directory);
    Optional<String> right = data.clusterId();
    if (right.isEmpty()) {
      boolean zooKeeper = evidence.zooKeeper().orElse(false) && !directory.folders().isEmpty();
      return Fix.unclear((zooKeeper ? ZOOKEEPER : "") + data.whyNotThisCluster());
    }
    MetaProperties meta = directory.meta();
    return Fix.of(
        data.write(
            new MetaProperties(meta.kraft(), meta.nodeId(), right.get(), meta.directoryId())),
        "The data in this directory has this cluster's topic IDs, so only meta.properties is wrong. Correct it.",
        "");
  }
}
