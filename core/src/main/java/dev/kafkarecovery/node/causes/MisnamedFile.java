package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A file in a partition's folder that ends like a segment's, such as {@code dump.log}. */
record MisnamedFile(LogFolder folder, String name) implements DiskFault {
  static final Cause CAUSE =
      new Cause("misnamed-file", "a partition has a foreign file")
          .withPath("%s is not a file of a segment")
          .advice("Kafka expects an offset in the name of each file that ends like a segment's.")
          .onDisk(
              MisnamedFile::find,
              "Gives the file an ending that Kafka ignores, unless it has records that the log lacks.");

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    for (StorageDirectory directory : evidence.directories()) {
      for (LogFolder folder : directory.folders()) {
        folder.misnamed().forEach(name -> faults.add(new MisnamedFile(folder, name)));
      }
    }
    return faults;
  }

  @Override
  public Path path() {
    return folder.path().resolve(name);
  }

  @Override
  public String finding() {
    return "Kafka expects an offset in the name of such a file.";
  }

  @Override
  public Fix fix(ProbeInput evidence) throws IOException {
    Optional<NodeDisk.Offsets> records =
        name.endsWith(".log") ? evidence.disk().recordsIn(path()) : Optional.empty();
    if (records.isPresent() && !logHas(records.get())) {
      return Fix.unclear(
          "It holds offsets %d to %d, which the log may lack. If it is a segment that was renamed, give it its name back: its base offset in 20 digits, then .log."
              .formatted(records.get().from(), records.get().to() - 1));
    }
    return Fix.of(evidence.setAside(path()), "Give the file an ending that Kafka ignores.", "");
  }

  private boolean logHas(NodeDisk.Offsets offsets) {
    Optional<ReplicaLog> log = folder.log();
    return log.isPresent()
        && !folder.damaged()
        && folder.segments().getOrDefault(offsets.from(), 0L) > 0
        && offsets.to() <= log.get().endOffset();
  }
}
