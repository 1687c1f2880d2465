package dev.kafkarecovery.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * The folder of one node: its settings, its logs and what it prints.
 *
 * @param path the folder, such as {@code DIR/broker-1}
 */
record NodeFolder(Path path) {

  private static final String METADATA = "metadata";
  private static final String META_PROPERTIES = "meta.properties";
  private static final Duration FORMAT_TO_START = Duration.ofSeconds(2);

  /** The metadata lie apart from the logs, whose loss would take the broker down else. */
  private static final String COMMON =
      """
      node.id=%d
      log.dirs=%s
      metadata.log.dir=%s
      listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
      """;

  private static final String KRAFT =
      """
      process.roles=%s
      controller.quorum.voters=%d@%s
      controller.listener.names=CONTROLLER
      """;

  private static final String CONTROLLER =
      """
      listeners=CONTROLLER://%s
      # Short, so that a killed broker is fenced soon; long enough for a busy machine.
      broker.session.timeout.ms=5000
      """;

  /** A session can end after two ticks. */
  private static final String ZOOKEEPER =
      """
      dataDir=%s
      clientPortAddress=127.0.0.1
      clientPort=%d
      admin.enableServer=false
      tickTime=1000
      """;

  private static final String OF_ZOOKEEPER =
      """
      zookeeper.connect=%s
      zookeeper.session.timeout.ms=5000
      zookeeper.connection.timeout.ms=60000
      controlled.shutdown.retry.backoff.ms=100
      """;

  private static final String BROKER =
      """
      listeners=PLAINTEXT://%s
      inter.broker.listener.name=PLAINTEXT
      broker.heartbeat.interval.ms=200
      group.initial.rebalance.delay.ms=0
      offsets.topic.num.partitions=4
      offsets.topic.replication.factor=3
      # An incident must stay as it was made.
      unclean.leader.election.enable=false
      auto.leader.rebalance.enable=false
      auto.create.topics.enable=false
      log.retention.ms=-1
      # Thousands of partitions in a small JVM.
      log.cleaner.dedupe.buffer.size=16777216
      log.index.size.max.bytes=4096
      num.network.threads=2
      num.io.threads=4
      num.recovery.threads.per.data.dir=2
      """;

  static NodeFolder of(Path labDir, int id) {
    return new NodeFolder(
        labDir.resolve((id == Lab.CONTROLLER_ID ? "controller-" : "broker-") + id));
  }

  Path serverProperties() {
    return path.resolve("server.properties");
  }

  /** A value in server.properties, which the user may have edited; empty if it is not set. */
  String setting(String key) {
    Properties settings = new Properties();
    try (InputStream in = Files.newInputStream(serverProperties())) {
      settings.load(in);
    } catch (IOException e) {
      throw new LabException("Cannot read " + serverProperties() + ": " + e + ".", e);
    }
    return settings.getProperty(key, "").strip();
  }

  Path serverLog() {
    return path.resolve("server.log");
  }

  Path output() {
    return path.resolve("output.log");
  }

  /** Where the reason of a failure stands. */
  Path lastWords() {
    return Files.exists(serverLog()) ? serverLog() : output();
  }

  Path metadataLog() {
    return path.resolve(METADATA).resolve("__cluster_metadata-0");
  }

  /** This many log directories, as Kafka's settings name them. */
  String logDirs(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(n -> path.resolve("logs-" + n).toString())
        .collect(Collectors.joining(","));
  }

  void writeController(LabFile lab, boolean tieredStorage) {
    LabNode node = lab.controller();
    write(
        lab.zooKeeper()
            ? ZOOKEEPER.formatted(node.logDirs().get(0), node.port())
            : common(node)
                + KRAFT.formatted("controller", node.id(), node.address())
                + CONTROLLER.formatted(node.address())
                + (tieredStorage ? TieredStorage.ENABLE + "=true\n" : "")
                + (lab.securedServers().isEmpty() ? "" : Secured.RIGHTS));
  }

  /** Of settings that are there twice the last ones count. */
  void writeBroker(LabNode node, LabFile lab, Map<String, String> overrides) {
    LabNode controller = lab.controller();
    write(
        common(node)
            + (lab.zooKeeper()
                ? OF_ZOOKEEPER.formatted(controller.address())
                : lab.combined()
                    ? ""
                    : KRAFT.formatted("broker", controller.id(), controller.address()))
            + BROKER.formatted(node.address())
            + (node.securedPort() == 0
                ? ""
                : Secured.broker(node, path.resolveSibling(Secured.FOLDER)))
            + overrides.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                .collect(Collectors.joining()));
  }

  private String common(LabNode node) {
    return COMMON.formatted(
        node.id(),
        node.logDirs().stream().map(Path::toString).collect(Collectors.joining(",")),
        path.resolve(METADATA));
  }

  private void write(String settings) {
    try {
      Files.createDirectories(path);
      Files.writeString(serverProperties(), settings);
    } catch (IOException e) {
      throw new LabException("Cannot write " + serverProperties() + ": " + e + ".", e);
    }
  }

  /** Makes the disks of a broker part of a cluster, as {@code kafka-storage format} does. */
  void format(LabNode broker, String clusterId, String kafkaVersion) {
    boolean hasDirectoryIds = !kafkaVersion.matches("3\\.[0-6]\\..*");
    try {
      for (Path disk : disks(broker)) {
        String text = "version=1\ncluster.id=%s\nnode.id=%d\n".formatted(clusterId, broker.id());
        if (hasDirectoryIds) {
          // A broker that finds no ID writes the file again, just before it takes its lock.
          text += "directory.id=" + Uuid.randomUuid() + "\n";
        }
        Files.writeString(Files.createDirectories(disk).resolve(META_PROPERTIES), text);
      }
    } catch (IOException e) {
      throw new LabException("Cannot format the disks in " + path + ": " + e + ".", e);
    }
  }

  /**
   * A lab's broker locks its disks sooner after their format than one that Kafka's scripts start.
   * Without that interval, a disk cannot be told from a fresh copy.
   */
  void dateFormatBack(LabNode broker) {
    FileTime formatted = FileTime.from(Instant.now().minus(FORMAT_TO_START));
    try {
      for (Path disk : disks(broker)) {
        Files.setLastModifiedTime(disk.resolve(META_PROPERTIES), formatted);
      }
    } catch (IOException e) {
      throw new LabException("Cannot date the disks in " + path + ": " + e + ".", e);
    }
  }

  private List<Path> disks(LabNode broker) {
    List<Path> disks = new ArrayList<>(broker.logDirs());
    disks.add(path.resolve(METADATA));
    return disks;
  }
}
