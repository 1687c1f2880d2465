package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.Lab;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a lab is. */
final class DirOption {

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "The lab's folder. Default: kafka-recovery-lab in the temporary folder.")
  private @Nullable Path dir;

  static Path temporary(String name) {
    return Path.of(System.getProperty("java.io.tmpdir"), name).toAbsolutePath().normalize();
  }

  Path dir() {
    return dir == null ? temporary("kafka-recovery-lab") : dir.toAbsolutePath().normalize();
  }

  /** The same, or without the option and a lab there, that of an open console. */
  Path existing() {
    boolean ofConsole = dir == null && !Lab.existsIn(dir()) && Lab.existsIn(ConsoleFolder.path());
    return ofConsole ? ConsoleFolder.path() : dir();
  }
}
