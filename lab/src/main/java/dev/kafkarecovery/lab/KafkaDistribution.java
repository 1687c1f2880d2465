package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The jars of Kafka releases, which run in other processes and never in this one. */
public final class KafkaDistribution {

  /** What follows a release in which ZooKeeper is in the controller's place. */
  static final String ZOOKEEPER = "-zookeeper";

  private KafkaDistribution() {}

  /** The folder of the project, from the system property {@code recovery.home}. */
  public static Path home() {
    String home = System.getProperty("recovery.home");
    if (home == null) {
      throw new LabException("The system property recovery.home must name the project's folder.");
    }
    return Path.of(home).toAbsolutePath().normalize();
  }

  /**
   * Returns the folder with the jars of a release, asking Maven for them the first time.
   *
   * @throws LabException when Maven cannot find the release
   */
  public static Path resolve(String wanted, Progress progress) {
    String version = wanted.replace(ZOOKEEPER, "");
    Path jars = home().resolve("lab/target/kafka-dist").resolve(version);
    MadeOnce.ensure(
        jars,
        false,
        beside -> {
          progress.say("Fetching the jars of Kafka " + version + " with Maven (once) ...");
          fetch("pom.xml", version, List.of(), beside);
        });
    MadeOnce.ensure(
        logging(jars),
        false,
        beside -> fetch("logging.xml", version, loggingOptions(jars), beside));
    MadeOnce.ensure(ClassArchive.of(jars), false, beside -> ClassArchive.make(jars, beside));
    return jars;
  }

  /**
   * The logging library that the release ships, with its SLF4J. It must come first on the class
   * path: the release's own folder has Logback, for tools that are run by hand.
   */
  static Path logging(Path jars) {
    return jars.resolve("logging");
  }

  /** The folder with the file connectors of a release, which Maven fetches the first time. */
  public static Path connectors(String version) {
    Path jars = home().resolve("lab/target/connectors").resolve(version);
    MadeOnce.ensure(jars, false, beside -> fetch("connectors.xml", version, List.of(), beside));
    return jars;
  }

  static boolean usesLog4j2(Path jars) {
    String version = String.valueOf(jars.getFileName());
    return !version.startsWith("2.") && !version.startsWith("3.");
  }

  /** Kafka's POMs name its logging library in full before 4.0, and since then at most its core. */
  private static List<String> loggingOptions(Path jars) throws IOException {
    List<String> options = new ArrayList<>();
    if (usesLog4j2(jars)) {
      options.add("-Plog4j2");
      try (DirectoryStream<Path> cores = Files.newDirectoryStream(jars, "log4j-core-*.jar")) {
        for (Path core : cores) {
          String name = String.valueOf(core.getFileName());
          options.add("-Dlog4j2.version=" + name.replace("log4j-core-", "").replace(".jar", ""));
        }
      }
    }
    return options;
  }

  private static void fetch(String pom, String version, List<String> options, Path folder)
      throws IOException {
    Files.createDirectories(folder);
    ProcessBuilder maven =
        new ProcessBuilder(
            "mvn",
            "-B",
            "-q",
            "-ntp",
            "-f",
            home().resolve("lab/kafka-dist").resolve(pom).toString(),
            "-Dkafka.version=" + version,
            "dependency:copy-dependencies",
            "-DoutputDirectory=" + folder);
    maven.command().addAll(options);
    ToolResult result = Command.run(maven, folder, Duration.ofMinutes(10));
    if (result.status() != 0) {
      String why =
          result
              .stdout()
              .lines()
              .filter(line -> line.startsWith("[ERROR]"))
              .findFirst()
              .orElse("it did not say why");
      throw new LabException("Maven cannot fetch Kafka " + version + ": " + why);
    }
  }
}
