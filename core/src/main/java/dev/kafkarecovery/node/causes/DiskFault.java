package dev.kafkarecovery.node.causes;

import java.io.IOException;
import java.nio.file.Path;

/** A fault on a disk. Each cause has a record with the facts that its remedy needs. */
public interface DiskFault {
  Path path();

  /** What the disk shows besides, as a sentence; may be empty. */
  default String finding() {
    return "";
  }

  Fix fix(ProbeInput evidence) throws IOException;
}
