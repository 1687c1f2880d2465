package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One of the checkpoints at the top of a log directory is not whole, as after a power cut. */
record CorruptCheckpoint(Path path) implements DiskFault {
  static final String SIGN =
      "(?:Error while reading|Malformed line in|entries in|expected version: \\d+ in) checkpoint file (?:at: |\\[|\\()?";

  static final Cause CAUSE =
      new Cause("checkpoint", "a checkpoint is corrupt")
          .withPath("%s is corrupt")
          .sign("checkpoint file", SIGN + "(/.*?-checkpoint)(?![\\w/-])")
          .traits(Trait.BLAMES_FILE)
          .advice("The file can be set aside: Kafka writes a new one.")
          .warning(Warnings.KEEP_LOGS)
          .onDisk(CorruptCheckpoint::find, "Sets the file aside.");

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    for (StorageDirectory directory : evidence.directories()) {
      for (String name : directory.corruptCheckpoints()) {
        faults.add(new CorruptCheckpoint(directory.path().resolve(name)));
      }
    }
    return faults;
  }

  @Override
  public Fix fix(ProbeInput evidence) {
    String cost =
        switch (String.valueOf(path.getFileName())) {
          case "recovery-point-offset-checkpoint" ->
              "After an unclean stop or a failed start, Kafka scans every segment in this directory, which can take hours.";
          case "log-start-offset-checkpoint" ->
              "Records that DeleteRecords removed can be read again until their segments expire.";
          case "cleaner-offset-checkpoint" ->
              "Compacted logs are compacted again from their start.";
          default ->
              "Consumers may see no records of the partitions that it leads until the followers have fetched.";
        };
    return Fix.of(evidence.setAside(path), "Set the file aside: Kafka writes a new one.", cost);
  }
}
