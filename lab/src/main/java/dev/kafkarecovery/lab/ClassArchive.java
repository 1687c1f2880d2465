package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The classes of a Kafka release as Java keeps them (class data sharing): with them a node starts
 * in half the time. Java leaves aside an archive that does not fit.
 */
final class ClassArchive {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String STARTED = "Kafka Server started";
  private static final String SETTINGS =
      """
      process.roles=broker,controller
      node.id=1
      controller.quorum.voters=1@127.0.0.1:%1$d
      controller.listener.names=CONTROLLER
      listeners=CONTROLLER://127.0.0.1:%1$d,PLAINTEXT://127.0.0.1:%2$d
      listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
      log.dirs=%3$s
      """;

  private ClassArchive() {}

  /** Where the archive for these jars and this Java is. */
  static Path of(Path jars) {
    return jars.resolveSibling(jars.getFileName() + "-log4j-java-" + Runtime.version() + ".jsa");
  }

  /** Runs a node once and keeps the classes that it loads; nothing when it does not start. */
  static void make(Path jars, Path archive) throws IOException {
    Path dir = archive.resolveSibling(archive.getFileName() + ".node");
    // A command that was killed may have left it.
    Folders.delete(dir);
    Files.createDirectories(dir);
    Path log = dir.resolve("server.log");
    List<Integer> ports = Ports.free(2, dir);
    Path settings =
        Files.writeString(
            dir.resolve("server.properties"),
            SETTINGS.formatted(ports.get(0), ports.get(1), dir.resolve("logs")));
    Command.succeed(Jvm.format(jars, log, Uuid.randomUuid().toString(), settings), dir, LIMIT);
    List<String> keep = List.of("-XX:ArchiveClassesAtExit=" + archive);
    Process node =
        Command.start(
            Jvm.kafka(jars, log, "INFO", keep, "kafka.Kafka", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
    try {
      Await.until(
          "a node to start",
          LIMIT,
          () -> !node.isAlive() || Folders.textFrom(log, 0).contains(STARTED));
      boolean started = node.isAlive();
      node.destroy();
      Await.until("a node to end", LIMIT, () -> !node.isAlive());
      if (started && !Files.exists(archive)) {
        // A Java that cannot do it is not asked again.
        Files.createFile(archive);
      }
    } finally {
      node.destroyForcibly();
      Folders.delete(dir);
    }
  }
}
