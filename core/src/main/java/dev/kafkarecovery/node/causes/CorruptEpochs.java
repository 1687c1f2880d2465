package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A partition's {@code leader-epoch-checkpoint} is not whole. */
record CorruptEpochs(LogFolder folder) implements DiskFault {
  static final Cause CAUSE =
      new Cause("epoch-checkpoint", "a leader epoch checkpoint is corrupt")
          .withPath("%s is corrupt")
          .sign(
              "checkpoint file",
              CorruptCheckpoint.SIGN + "(/.*?/leader-epoch-checkpoint)(?![\\w/-])")
          .traits(Trait.BLAMES_FILE)
          .advice("Kafka rebuilds the file if it is set aside together with the offset indexes.")
          .warning(
              "Do not remove the file alone: without its epochs this replica can diverge from the others.")
          .onDisk(
              CorruptEpochs::find,
              "Sets the file aside with the offset indexes, unless the log may begin in tiered storage.");

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    for (StorageDirectory directory : evidence.directories()) {
      for (LogFolder folder : directory.folders()) {
        if (folder.corruptEpochs()) {
          faults.add(new CorruptEpochs(folder));
        }
      }
    }
    return faults;
  }

  @Override
  public Path path() {
    return folder.path().resolve(LogFolder.EPOCH_FILE);
  }

  /**
   * The files stay in their folder: in one that root has made, Kafka could not delete them with the
   * partition, and would fail the log directory. The checkpoint goes last, and so never alone.
   */
  @Override
  public Fix fix(ProbeInput evidence) {
    if (mayBeTiered(evidence)) {
      return Fix.unclear(
          "This log may begin in tiered storage. A file that Kafka rebuilds lacks those epochs, and a leader without them deletes the remote segments. Restore the file from a backup or from another replica with the same log, or elect another replica and move this folder out of the log directory.");
    }
    List<FileOperation> operations = new ArrayList<>();
    for (String name : folder.files().keySet()) {
      if (name.endsWith(".index")) {
        operations.add(evidence.setAside(folder.path().resolve(name)));
      }
    }
    operations.add(evidence.setAside(path()));
    return new Fix(
        operations,
        List.of(
            "Set the file aside together with the offset indexes. Kafka then reads the partition's segments, and rebuilds both."),
        "The start scans each partition whose epochs are rebuilt.");
  }

  private boolean mayBeTiered(ProbeInput evidence) {
    if (folder.partition().isEmpty()
        || folder.segments().isEmpty()
        || folder.segments().firstKey() == 0) {
      return false;
    }
    StorageDirectory directory = evidence.disk().directoryOf(folder.path()).orElseThrow();
    // The scan reports it as damage if the cluster says that the topic is tiered.
    return directory.beginsBeforeSegments(folder.partition().get(), folder)
        || folder.log().isEmpty()
        || folder.damaged()
        || evidence.directories().stream().anyMatch(StorageDirectory::usesTieredStorage);
  }
}
