package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.ToolResult;
import dev.kafkarecovery.lab.Topics;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A cluster with three voters and acknowledged records, whose nodes can lose their disks. */
final class QuorumLab implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int RECORDS = 50;

  final Lab lab;
  private final Map<TopicPartition, List<Integer>> written = new HashMap<>();

  /**
   * @param dedicated nodes 1 to 3 are controllers only, and 4 and 5 the brokers. Else the three are
   *     both
   */
  QuorumLab(String release, boolean dedicated, boolean dynamic) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "process.roles",
                dedicated ? "controller" : "broker,controller",
                "broker.session.timeout.ms",
                "5000",
                "offsets.topic.replication.factor",
                "2"));
    if (dynamic) {
      settings.put("controller.quorum.voters", "");
    }
    lab =
        Lab.start(
            LabSpec.defaults()
                .withKafkaVersion(release)
                .withBrokers(dedicated ? 5 : 3)
                .withBrokerConfig(settings),
            Progress.silent());
  }

  List<Integer> brokers() {
    return lab.brokerIds().size() > 3 ? List.of(4, 5) : lab.brokerIds();
  }

  /** Creates a topic that each of these brokers leads a partition of, and writes to it. */
  void write(String topic, List<Integer> brokers) throws Exception {
    List<List<Integer>> assignments = new ArrayList<>();
    List<TopicPartition> ids = new ArrayList<>();
    for (int partition = 0; partition < brokers.size(); partition++) {
      List<Integer> replicas = new ArrayList<>(brokers);
      Collections.rotate(replicas, partition);
      assignments.add(replicas);
      ids.add(new TopicPartition(topic, partition));
    }
    new Topics(lab.admin()).create(topic, assignments, Map.of());
    var unused = new StockClients(lab, brokers, LIMIT).write(ids, RECORDS);
    ids.forEach(id -> written.put(id, brokers));
  }

  /** Ends these nodes, and takes their metadata and their logs away. */
  void destroy(List<Integer> nodes) throws IOException {
    nodes.stream().filter(lab::isRunning).forEach(lab::killBroker);
    for (int node : nodes) {
      lose(node, "metadata");
      lose(node, "logs-1");
    }
    written.values().removeIf(nodes::containsAll);
  }

  void lose(int node, String name) throws IOException {
    lose(lab, node, name);
  }

  static void lose(Lab lab, int node, String name) throws IOException {
    Files.move(
        lab.serverLog(node).resolveSibling(name),
        Files.createTempDirectory(lab.dir(), "lost").resolve(name));
  }

  /** Formats a node as a container image does at every start. */
  void format(int node, String clusterId, String... options) {
    format(lab, node, clusterId, options);
  }

  static void format(Lab lab, int node, String clusterId, String... options) {
    Path home = lab.serverLog(node).getParent();
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "format",
                "--ignore-formatted",
                "--cluster-id=" + clusterId,
                "--config",
                home.resolve("server.properties").toString()));
    arguments.addAll(List.of(options));
    ToolResult result =
        lab.runKafkaTool("kafka.tools.StorageTool", arguments.toArray(String[]::new));
    assertThat(home.resolve("metadata/meta.properties")).as("%s", result).exists();
  }

  void start(int node) {
    start(lab, node);
  }

  /** Returns once the node has opened its metadata log, or has ended. */
  static void start(Lab lab, int node) {
    int before = Tool.text(lab.serverLog(node)).length();
    lab.startBroker(node);
    Await.until(
        "node " + node + " to open its metadata log",
        Duration.ofMinutes(2),
        () ->
            !lab.isRunning(node)
                || Tool.text(lab.serverLog(node)).indexOf("[RaftManager", before) >= 0);
  }

  /**
   * Waits until every running broker has fetched the metadata that are committed now, since brokers
   * learn of a change one after another. It also waits until the leader misses each stopped voter.
   * Returns at once if no KRaft controller runs.
   */
  static void awaitMetadata(Lab lab) throws Exception {
    boolean controllerStopped =
        Files.exists(lab.serverLog(Lab.CONTROLLER_ID).resolveSibling("server.properties"))
            && !lab.isRunning(Lab.CONTROLLER_ID);
    if (controllerStopped || lab.kafkaVersion().endsWith("zookeeper")) {
      return;
    }
    long committed = lab.admin().describeMetadataQuorum().quorumInfo().get().highWatermark();
    ClusterContract.soon(() -> {
      QuorumInfo quorum = lab.admin().describeMetadataQuorum().quorumInfo().get();
      assertThat(Stream.concat(quorum.voters().stream(), quorum.observers().stream()))
          .filteredOn(node -> node.logEndOffset() >= committed)
          .map(QuorumInfo.ReplicaState::replicaId)
          .containsAll(lab.brokerIds().stream().filter(lab::isRunning).toList());
      long fetchTimeout = System.currentTimeMillis() - 5_000;
      assertThat(quorum.voters())
          .filteredOn(voter -> !lab.isRunning(voter.replicaId()))
          .allMatch(voter -> voter.lastFetchTimestamp().orElse(0) < fetchTimeout);
    });
  }

  /** The epoch of the last batch in the first segment of a node's metadata log. */
  int lastEpoch(int node) {
    Path segment =
        lab.dir().resolve("broker-%d/metadata/__cluster_metadata-0/%020d.log".formatted(node, 0));
    int epoch = -1;
    try {
      for (RecordBatch batch :
          MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment))).batches()) {
        epoch = batch.partitionLeaderEpoch();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return epoch;
  }

  /** Overwrites the middle of a stopped node's metadata log, and empties its quorum-state. */
  void damage(int node) throws IOException {
    Path log = lab.metadataLog(node);
    try (Stream<Path> files = Files.list(log);
        RandomAccessFile segment =
            new RandomAccessFile(
                files
                    .filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .findFirst()
                    .orElseThrow()
                    .toFile(),
                "rw")) {
      segment.seek(segment.length() / 2);
      segment.write(new byte[400]);
    }
    Files.writeString(log.resolve("quorum-state"), "");
  }

  String clusterId() throws Exception {
    return lab.admin().describeCluster().clusterId().get();
  }

  /**
   * A stock client reads every acknowledged record that had a surviving replica, and a new topic
   * works.
   */
  void assertWorks(String newTopic) throws Exception {
    Map<TopicPartition, Long> starts = new HashMap<>();
    written.keySet().forEach(id -> starts.put(id, 0L));
    new StockClients(lab, brokers(), LIMIT)
        .read(starts)
        .forEach((id, records) -> assertThat(records).as("%s", id).hasSize(RECORDS));
    write(newTopic, brokers());
    new Topics(lab.admin())
        .await("full ISRs", written.keySet(), info -> info.isr().size() == info.replicas().size());
  }

  @Override
  public void close() {
    lab.close();
  }
}
