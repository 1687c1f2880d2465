package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.NodeConfig;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A directory's {@code meta.properties} names another node than the one that is to run on it. */
record WrongNodeId(StorageDirectory directory, int stored) implements DiskFault {
  static final Cause CAUSE =
      new Cause("node-id", "its node ID differs from the disk's")
          .withPath("%s has another node ID")
          .sign("Stored node id", "doesn't match previous node id \\d+ in (.*?)/meta\\.properties")
          .sign("doesn't match stored", "()doesn't match stored (?:broker|node)\\.id")
          .advice(
              "Either another broker's volume is mounted, or the process was given the wrong ID. Correct the mount, or set node.id (broker.id with ZooKeeper) to the stored ID that the log names.")
          .warning(
              "Kafka's message suggests removing the data: do not. Do not guess the ID in meta.properties either: Kafka then deletes the logs that are not assigned to it.")
          .onDisk(
              new Finder(),
              "Corrects the file, if the directory ID or the replicas in that directory prove the node. Names the setting to change if the configuration is wrong.");

  private static final class Finder implements Probe {
    @Override
    public List<DiskFault> find(ProbeInput evidence) {
      List<DiskFault> faults = new ArrayList<>();
      for (StorageDirectory directory : evidence.directories()) {
        int stored = directory.meta().nodeId().orElse(evidence.node());
        if (stored != evidence.node()) {
          faults.add(new WrongNodeId(directory, stored));
        }
      }
      // The command line can override the file, so its ID is blamed only after a failed start.
      Optional<NodeConfig> config = evidence.disk().layout().config();
      int configured = config.flatMap(NodeConfig::nodeId).orElse(evidence.node());
      if (faults.isEmpty() && configured != evidence.node() && evidence.logged().contains(CAUSE)) {
        faults.add(new InConfiguration(config.orElseThrow(), configured));
      }
      return faults;
    }

    @Override
    public boolean conclusive(ProbeInput evidence) {
      return evidence.disk().layout().config().flatMap(NodeConfig::nodeId).isPresent();
    }
  }

  private record InConfiguration(NodeConfig config, int configured) implements DiskFault {
    @Override
    public Path path() {
      return config.file();
    }

    @Override
    public String finding() {
      return "The configuration is that of node %d.".formatted(configured);
    }

    @Override
    public Fix fix(ProbeInput evidence) {
      boolean otherBroker =
          evidence.cluster().flatMap(view -> view.snapshot().broker(configured)).isPresent();
      if (otherBroker || evidence.cluster().isEmpty()) {
        return Fix.unclear(
            "The disk is that of broker %d. If this is its host, correct the ID in the configuration. If it is the host of broker %d, mount that broker's volume."
                .formatted(evidence.node(), configured));
      }
      return Fix.unclear(
          "The disk is that of broker %d, and the cluster has no broker %d."
              .formatted(evidence.node(), configured),
          "Set %s=%d in %s".formatted(config.idSetting(), evidence.node(), config.file()));
    }
  }

  @Override
  public Path path() {
    return directory.path();
  }

  @Override
  public String finding() {
    return "Its meta.properties names node %d.".formatted(stored);
  }

  @Override
  public Fix fix(ProbeInput evidence) throws IOException {
    Ownership data = new Ownership(evidence, directory);
    MetaProperties meta = directory.meta();
    boolean assignedToNode = data.directoryId().equals(Optional.of(meta.directoryId()));
    // Without directory IDs, the volume of a broker that this one has replaced looks the same.
    boolean byReplicas =
        data.directoryId().isEmpty() && data.ofNode() && data.isRecent() && !isBroker(evidence);
    if (data.clusterId().isEmpty() || !(assignedToNode || byReplicas)) {
      return Fix.unclear(
          "Nothing proves that this is the data of broker %d. Mount the volume of broker %d, or run this host as node %d."
              .formatted(evidence.node(), evidence.node(), stored));
    }
    return Fix.of(
        data.write(
            new MetaProperties(
                meta.kraft(), Optional.of(evidence.node()), meta.clusterId(), meta.directoryId())),
        "The data in this directory is that of broker %d, so only meta.properties is wrong. Correct it."
            .formatted(evidence.node()),
        "");
  }

  private boolean isBroker(ProbeInput evidence) {
    return evidence.cluster().flatMap(view -> view.snapshot().broker(stored)).isPresent()
        || evidence.controllers().filter(known -> known.voters().containsKey(stored)).isPresent();
  }
}
