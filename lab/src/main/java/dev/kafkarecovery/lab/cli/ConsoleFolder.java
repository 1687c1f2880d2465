package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The folder of the lab that opens the console. It has a fixed name, so that a command in another
 * terminal finds it. A second such lab gets a temporary folder.
 */
final class ConsoleFolder implements AutoCloseable {
  private final Optional<LabLock> lock = tryLock();

  static Path path() {
    return DirOption.temporary("kafka-recovery-lab-console");
  }

  /** The folder's own lock stays free for the commands that change the lab. */
  private static Optional<LabLock> tryLock() {
    try {
      return Optional.of(LabLock.take(DirOption.temporary(path().getFileName() + "-session")));
    } catch (LabException e) {
      return Optional.empty();
    }
  }

  /** Returns the spec with this folder, unless another console has it. */
  LabSpec place(LabSpec spec) {
    if (lock.isEmpty()) {
      return spec;
    }
    Leftovers.clear(path());
    return spec.withDir(path());
  }

  @Override
  public void close() {
    lock.ifPresent(LabLock::close);
  }
}
