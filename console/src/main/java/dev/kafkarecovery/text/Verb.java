package dev.kafkarecovery.text;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The verbs of {@code kafka-recovery}, in the order of an incident. */
public enum Verb {
  CONSOLE("console"),
  CHECK("check"),
  PARTITIONS("partitions"),
  BROKERS("brokers"),
  READERS("brokers readers"),
  QUORUM("quorum"),
  QUORUM_LOGS("quorum logs"),
  PLAN("plan"),
  APPLY("apply"),
  ELECT("elect"),
  SAVE("save"),
  SEGMENTS("save segments"),
  SAVED_LIST("saved list"),
  SAVED_PRINT("saved print"),
  REPLICAS("repair replicas"),
  OFFSETS("repair offsets"),
  TRANSACTIONS("repair transactions"),
  MIN_ISR("repair min-isr"),
  DISMISS("repair dismiss"),
  ORDER("repair order"),
  RESTORE("restore"),
  REPORT("report"),
  CLUSTERS("clusters"),
  PREPARE("prepare");

  public static final String PROGRAM = "kafka-recovery";

  /** The launcher sets it to the program's directory, or to nothing if that is on the PATH. */
  public static final String DIRECTORY_PROPERTY = "recovery.bin";

  private final String words;

  Verb(String words) {
    this.words = words;
  }

  /** One word, or two. */
  public String words() {
    return words;
  }

  public static Optional<Verb> named(String words) {
    return Stream.of(values()).filter(verb -> verb.words.equals(words)).findFirst();
  }

  /** The verbs of two words that begin with this one. */
  public static List<Verb> below(String word) {
    return Stream.of(values()).filter(verb -> verb.words.startsWith(word + " ")).toList();
  }

  /** As the user must type it in the current directory. */
  public String command() {
    return prefix() + PROGRAM + " " + words;
  }

  /** The same with arguments, which must be quoted already. */
  public String command(String arguments) {
    return command() + " " + arguments;
  }

  /** For arguments that begin with the name of a repair. */
  public static String repair(String arguments) {
    return prefix() + PROGRAM + " repair " + arguments;
  }

  /** What precedes the program's name, quoted for a shell: empty, or a directory with its slash. */
  public static String prefix() {
    String directory = System.getProperty(DIRECTORY_PROPERTY, "bin");
    return directory.isEmpty() ? "" : Words.path(Path.of(directory)) + "/";
  }
}
