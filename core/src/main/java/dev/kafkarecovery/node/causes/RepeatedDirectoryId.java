package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Two directories have one ID, since {@code meta.properties} was copied from one to the other. */
record RepeatedDirectoryId(StorageDirectory copy, StorageDirectory original) implements DiskFault {
  static final Cause CAUSE =
      new Cause("directory-id", "two log directories have one ID")
          .withPath("%s repeats a directory ID")
          .sign("Duplicate directory ID", "but also of (/[^\"\\n]*?)(?:[\"\\n]|\\.?\\s*$)")
          .advice("One meta.properties is a copy of the other. Only its directory.id is wrong.")
          .warning(Warnings.KEEP_META)
          .onDisk(
              RepeatedDirectoryId::find,
              "Gives the copy the ID that the metadata log has for its replicas, or none.");

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    if (evidence.directories().size() < 2 || !evidence.disk().layout().uncertainty().isEmpty()) {
      return faults;
    }
    Map<String, StorageDirectory> byId = new HashMap<>();
    for (StorageDirectory directory : evidence.directories()) {
      String id = directory.meta().directoryId();
      StorageDirectory first = id.isEmpty() ? null : byId.putIfAbsent(id, directory);
      if (first != null && claim(evidence, directory) > claim(evidence, first)) {
        byId.put(id, directory);
        faults.add(new RepeatedDirectoryId(first, directory));
      } else if (first != null) {
        faults.add(new RepeatedDirectoryId(directory, first));
      }
    }
    return faults;
  }

  /** How well a directory is shown to own its ID. */
  private static int claim(ProbeInput evidence, StorageDirectory directory) {
    Optional<String> id = Optional.of(directory.meta().directoryId());
    if (directory.metadataFiles().isPresent() && evidence.voterDirectoryId().isPresent()) {
      return id.equals(evidence.voterDirectoryId()) ? Integer.MAX_VALUE : -1;
    }
    Optional<String> assigned = new Ownership(evidence, directory).directoryId();
    if (assigned.isPresent()) {
      return assigned.equals(id) ? Integer.MAX_VALUE - 1 : -1;
    }
    return directory.logs().size();
  }

  @Override
  public Path path() {
    return copy.path();
  }

  @Override
  public String finding() {
    return "%s has the same ID.".formatted(original.path());
  }

  @Override
  public Fix fix(ProbeInput evidence) throws IOException {
    if (!evidence.disk().layout().configured() && !evidence.logged().contains(CAUSE)) {
      return Fix.unclear(
          "One of the two directories may be a backup that the broker does not use. Name only those in its log.dirs, and add --broker-log.");
    }
    Ownership data = new Ownership(evidence, copy);
    // The copied file says nothing about whose data lies beside it.
    if (!copy.folders().isEmpty() && data.clusterId().isEmpty()) {
      return Fix.unclear(data.whyNotThisCluster());
    }
    Optional<String> own = data.directoryId().filter(id -> !data.takenElsewhere(id));
    MetaProperties meta = copy.meta();
    return Fix.of(
        data.write(
            new MetaProperties(meta.kraft(), meta.nodeId(), meta.clusterId(), own.orElse(""))),
        own.isPresent()
            ? "Give the directory its own ID back, which the metadata log has."
            : "Remove only the directory ID from its meta.properties.",
        own.isEmpty() && !copy.logs().isEmpty() ? Warnings.NEW_DIRECTORY_ID : "");
  }
}
