package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A directory of a KRaft node has no {@code meta.properties}, or one without its IDs. */
record MissingMetaProperties(StorageDirectory directory) implements DiskFault {
  static final Cause CAUSE =
      new Cause("meta-properties", "meta.properties is missing or corrupt")
          .withPath("%s has no usable meta.properties")
          .sign("No readable meta.properties")
          .sign("No `meta.properties` found in", "found in (.*?) \\(have you")
          .sign(
              "was not specified in",
              "\\.id was not specified in (?:the v1 file: )?(/.*?)(?:/meta\\.properties|[\"\\n]|\\s*$)")
          .sign("Error while reading meta.properties", "file (/.*?)/meta\\.properties")
          .traits(Trait.BLAMES_FILE)
          .advice("If the directory is empty, its volume is not mounted: mount it.")
          .warning(
              "Do not format an empty directory and start on it: the broker could lead with empty logs.")
          .onDisk(
              MissingMetaProperties::find,
              "Writes the file, if the data in that directory proves the cluster and matches the node. The directory ID comes from the metadata log. With ZooKeeper, Kafka writes the file itself.");

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    if (evidence.zooKeeper().orElse(false)) {
      return faults;
    }
    for (StorageDirectory directory : evidence.directories()) {
      MetaProperties meta = directory.meta();
      if (meta.nodeId().isEmpty() || (meta.kraft() && meta.clusterId().isEmpty())) {
        faults.add(new MissingMetaProperties(directory));
      }
    }
    return faults;
  }

  @Override
  public Path path() {
    return directory.path();
  }

  @Override
  public Fix fix(ProbeInput evidence) throws IOException {
    Ownership data = new Ownership(evidence, directory);
    MetaProperties left = directory.meta();
    Optional<String> clusterId = data.clusterId();
    if (clusterId.isEmpty()) {
      return Fix.unclear(data.whyNotThisCluster());
    }
    if (evidence.zooKeeper().isEmpty()) {
      return Fix.unclear(
          "It is not known whether this broker uses ZooKeeper. If it does, it writes the file itself.");
    }
    Optional<String> foundId =
        left.directoryId().isEmpty() ? data.directoryId() : Optional.of(left.directoryId());
    Optional<String> directoryId = foundId.filter(id -> !data.takenElsewhere(id));
    if (left.nodeId().isEmpty() && !data.ofNode()) {
      return Fix.unclear(
          "The data is this cluster's, but it could be that of another node, or a copy of it. If you know that it is the volume of node %d, restore the file from a backup."
              .formatted(evidence.node()));
    }
    boolean votesFromHere =
        directory.metadataFiles().isPresent() && evidence.voterDirectoryId().isPresent();
    if (votesFromHere && !directoryId.equals(evidence.voterDirectoryId())) {
      return Fix.unclear(
          "The quorum knows this voter by the directory ID %s, and nothing here proves that this is that directory. Restore the file from a backup."
              .formatted(evidence.voterDirectoryId().orElseThrow()));
    }
    return Fix.of(
        data.write(
            new MetaProperties(
                /* kraft= */ true,
                Optional.of(evidence.node()),
                clusterId.get(),
                directoryId.orElse(""))),
        "The data in this directory is that of broker %d of this cluster. Write the file again."
            .formatted(evidence.node()),
        directoryId.isEmpty() && !directory.logs().isEmpty() ? Warnings.NEW_DIRECTORY_ID : "");
  }
}
