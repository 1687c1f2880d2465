package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The file in which a KRaft node keeps its epoch, its leader and its last vote is not whole. */
record CorruptQuorumState(Path path) implements DiskFault {
  static final Cause CAUSE =
      new Cause("quorum-state", "its quorum-state is corrupt")
          .withPath("%s is corrupt")
          .sign("Error while reading the Quorum status", "file (/.*?/quorum-state)")
          .traits(Trait.BLAMES_FILE)
          .advice("Kafka writes the file anew, but a voter then forgets its last vote.")
          .warning("Do not remove the metadata log beside it from a voter.")
          .onDisk(
              CorruptQuorumState::find,
              "Sets the file aside, on a plain broker or on one of three voters whose other two have a leader.");

  /** With more, a second voter may be down, as a candidate for whom this one has voted. */
  private static final int MOST_VOTERS = 3;

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    for (StorageDirectory directory : evidence.directories()) {
      if (directory.metadata().filter(MetadataFolder::corruptQuorumState).isPresent()) {
        Path folder = directory.path().resolve(MetadataFolder.NAME);
        faults.add(new CorruptQuorumState(folder.resolve(MetadataFolder.QUORUM_STATE)));
      }
    }
    return faults;
  }

  @Override
  public Fix fix(ProbeInput evidence) {
    boolean plainBroker = !evidence.voter().orElse(true);
    boolean othersAgree =
        evidence.controllers().filter(known -> known.voters().size() <= MOST_VOTERS).isPresent();
    if (!plainBroker && !othersAgree) {
      return Fix.unclear(
          "This node may be a voter, and would forget its last vote. Move the file away only while all other voters are up and follow one leader: see kafka-metadata-quorum.sh describe --replication.");
    }
    return Fix.of(
        evidence.setAside(path),
        "Set only quorum-state aside: the node learns the leader from the quorum.",
        "");
  }
}
