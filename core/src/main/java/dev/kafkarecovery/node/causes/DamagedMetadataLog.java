package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The node cannot load its copy of the KRaft metadata log.
 *
 * @param damage empty if only the node's log shows it
 */
record DamagedMetadataLog(Path path, Optional<String> damage) implements DiskFault {
  private static final String FOLDER = "(/[^\\n]*?" + MetadataFolder.NAME + ")";

  // "The metadata log dir has failed" is no sign: any bad file in that directory leads to it.
  static final Cause CAUSE =
      new Cause("metadata-log", "its metadata log is damaged")
          .withPath("%s is damaged")
          .sign("Inconsistent snapshot state")
          .sign("CorruptRecordException", "(/[^ ]*" + MetadataFolder.NAME + ")")
          .sign("Error loading metadata log record")
          .sign("Error loading metadata snapshot")
          .sign("partition metadata file", "partition metadata file [\\[(]?" + FOLDER)
          .traits(Trait.BLAMES_FILE)
          .advice("A plain broker fetches the metadata log again if it is set aside.")
          .warning(
              "Never remove it from a voter: two empty voters can elect each other, and the brokers then delete all topics.")
          .onDisk(
              DamagedMetadataLog::find,
              "Moves it out, if the node is known not to be a voter and a controller responds.");

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    for (StorageDirectory directory : evidence.directories()) {
      if (directory.metadataFiles().isEmpty()) {
        continue;
      }
      LogFolder files = directory.metadataFiles().get();
      Optional<String> damage = directory.metadata().flatMap(MetadataFolder::damage);
      if (files.corruptTopicFile()) {
        damage = Optional.of(LogFolder.TOPIC_FILE + " is corrupt");
      }
      if (damage.isPresent() || evidence.logged().contains(CAUSE)) {
        faults.add(new DamagedMetadataLog(files.path(), damage));
      }
    }
    return faults;
  }

  @Override
  public String finding() {
    return damage.map("On the disk, %s."::formatted).orElse("");
  }

  @Override
  public Fix fix(ProbeInput evidence) {
    if (evidence.voter().isEmpty()) {
      return Fix.unclear(
          "It is not known whether this node is a controller: see process.roles in its configuration. Only on a plain broker can the folder be moved out of its directory.");
    }
    if (evidence.voter().get()) {
      return Fix.unclear(
          "This node is a controller. kafka-recovery quorum gives the steps that replace its log with the newest copy (docs/incident/lost-quorum.md).");
    }
    if (evidence
        .cluster()
        .filter(view -> !view.snapshot().has(MissingEvidence.Kind.CONTROLLER))
        .isEmpty()) {
      return Fix.unclear(
          "No controller is known to respond, so this copy may be needed to rebuild the quorum. Bring the controllers back first.");
    }
    return Fix.of(
        evidence.moveOut(path),
        "This is a plain broker, which fetches the metadata log again. Move the folder out.",
        "The start takes longer, by the size of the metadata.");
  }
}
