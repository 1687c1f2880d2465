package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The indexes of a log's active segment still have the size that Kafka reserves while it runs, and
 * the next start would trust them. Kafka does not trim those of a stray log.
 */
record PaddedIndex(Path path, Path offsetIndex) implements DiskFault {
  static final Cause CAUSE =
      new Cause(StartFault.PADDED_INDEX, "a time index is padded with zeros")
          .withPath("%s is padded with zeros")
          .warning("Retention would take the segment for one of 1970, and delete it.")
          .onDisk(
              PaddedIndex::find,
              "Sets both indexes of that segment aside, so that Kafka rebuilds them.");

  private static List<DiskFault> find(ProbeInput evidence) throws IOException {
    List<DiskFault> faults = new ArrayList<>();
    for (StorageDirectory directory : evidence.directories()) {
      for (LogFolder log : directory.folders()) {
        boolean mayLead = log.partition().filter(id -> !evidence.ledByAnother(id)).isPresent();
        if (directory.closedCleanly()
            && mayLead
            && log.hasRecords()
            && evidence.disk().hasPaddedIndex(log)) {
          String base = "%020d".formatted(log.segments().lastKey());
          faults.add(
              new PaddedIndex(
                  log.path().resolve(base + ".timeindex"), log.path().resolve(base + ".index")));
        }
      }
    }
    return faults;
  }

  @Override
  public Fix fix(ProbeInput evidence) {
    return new Fix(
        List.of(evidence.setAside(offsetIndex), evidence.setAside(path)),
        List.of("Set the segment's indexes aside, so that Kafka rebuilds them."),
        "");
  }
}
