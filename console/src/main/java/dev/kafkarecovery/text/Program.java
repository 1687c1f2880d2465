package dev.kafkarecovery.text;

import java.nio.file.Path;

/** The commands of this product, as the user must type them in the current directory. */
public enum Program {
  CONSOLE("kafka-recovery-console"),
  UNCLEAN_RECOVERY("kafka-unclean-recovery.sh"),
  ELECT_LEADERS("kafka-elect-leaders.sh"),
  SALVAGE("kafka-salvage"),
  REPAIR("kafka-repair");

  /** The launcher sets it to the commands' directory, or to nothing if they are on the PATH. */
  public static final String DIRECTORY_PROPERTY = "recovery.bin";

  private final String fileName;

  Program(String fileName) {
    this.fileName = fileName;
  }

  public String fileName() {
    return fileName;
  }

  /** A command line that runs this program. The arguments must be quoted already. */
  public String command(String arguments) {
    return prefix() + fileName + " " + arguments;
  }

  /** What precedes a program's name, quoted for a shell: empty, or a directory with its slash. */
  public static String prefix() {
    String directory = System.getProperty(DIRECTORY_PROPERTY, "bin");
    return directory.isEmpty() ? "" : Words.path(Path.of(directory)) + "/";
  }
}
