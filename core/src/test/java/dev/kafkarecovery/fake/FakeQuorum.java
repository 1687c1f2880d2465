package dev.kafkarecovery.fake;

import dev.kafkarecovery.check.quorum.MetadataCopy;
import dev.kafkarecovery.check.quorum.NodeFiles;
import dev.kafkarecovery.check.quorum.QuorumEvidence;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.DiskDifferences;
import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataTraces;
import dev.kafkarecovery.node.disk.NodeConfig;
import dev.kafkarecovery.node.disk.QuorumSettings;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds the evidence about nodes whose static quorum has the voters 1 to 3. A topic's ID is its
 * name.
 */
public final class FakeQuorum {
  public static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  public static final int LEADER_EPOCH = 5;
  public static final long NEXT_PRODUCER_ID = 1_000;
  public static final Instant LOG_END = Instant.parse("2026-01-01T12:00:00Z");
  private static final Map<Integer, String> VOTERS = Map.of(1, "", 2, "", 3, "");

  /** A node as its files show it. */
  public static final class Node {
    private final int id;
    private final String roles;
    private Optional<MetadataCopy> log = Optional.empty();
    private Optional<MetadataFolder.Election> election = Optional.empty();
    private final Map<TopicPartition, String> replicas = new HashMap<>();
    private final List<MetadataTraces.Log> traces = new ArrayList<>();
    private boolean running;
    private boolean starting;
    private boolean roleRemoved;
    private boolean read = true;
    private StartVerdict verdict = new StartVerdict(List.of(), List.of(), Set.of(), Set.of());
    private long snapshotOffset;
    private int metadataVersion = 30;

    private Node(int id, String roles) {
      this.id = id;
      this.roles = roles;
    }

    /** A metadata log whose topics have one partition each, on the brokers 1 to 4. */
    public Node log(int epoch, long end, String... topics) {
      Map<TopicPartition, List<Integer>> assignments = new HashMap<>();
      Map<TopicPartition, Integer> epochs = new HashMap<>();
      for (String topic : topics) {
        epochs.put(new TopicPartition(topic, 0), LEADER_EPOCH);
        assignments.put(new TopicPartition(topic, 0), List.of(1, 2, 3, 4));
      }
      log =
          Optional.of(
              new MetadataCopy(
                  id,
                  FakeCluster.ID,
                  epoch,
                  snapshotOffset,
                  end,
                  metadataVersion,
                  Set.of(topics),
                  Set.of(topics),
                  assignments,
                  epochs,
                  NEXT_PRODUCER_ID,
                  Optional.of(LOG_END),
                  VOTERS));
      election = Optional.of(new MetadataFolder.Election(epoch, /* hasLeader= */ true));
      return this;
    }

    public Node snapshotAt(long offset) {
      snapshotOffset = offset;
      return this;
    }

    public Node metadataVersion(int level) {
      metadataVersion = level;
      return this;
    }

    public Node holds(String topic, String topicId) {
      return holds(
          new MetadataTraces.Log(
              new TopicPartition(topic, 0), topicId, LEADER_EPOCH, NEXT_PRODUCER_ID - 1, LOG_END));
    }

    public Node holds(MetadataTraces.Log trace) {
      replicas.put(trace.id(), trace.topicId());
      traces.add(trace);
      return this;
    }

    public Node holds(String topic) {
      return holds(topic, topic);
    }

    public Node runs() {
      running = true;
      return this;
    }

    public Node starts() {
      starting = true;
      return runs();
    }

    public Node unread() {
      read = false;
      return this;
    }

    public Node controllerOnly() {
      roleRemoved = true;
      return this;
    }

    public Node risks(StartRisk.Kind kind) {
      verdict = verdict.with(List.of(new StartRisk(kind, List.of(ORDERS), List.of(), "")));
      return this;
    }

    public Node truncates() {
      verdict = verdict.withUnsaved(List.of(new LogTail(ORDERS, "orders", id, 10, 20)));
      return this;
    }

    private NodeFiles files() {
      Properties settings = new Properties();
      settings.putAll(
          Map.of(
              "controller.quorum.voters",
              "1@a:9093,2@b:9093,3@c:9093",
              "controller.listener.names",
              "C",
              "listeners",
              "C://:9093"));
      NodeConfig config =
          new NodeConfig(
              Path.of("/etc/kafka/server.properties"),
              Optional.of(id),
              "node.id",
              roleRemoved ? "controller" : roles,
              List.of(Path.of("/data")),
              "/data",
              /* complete= */ true,
              Set.of(),
              Optional.empty(),
              QuorumSettings.of(settings));
      MetaProperties identity =
          log.isPresent()
              ? new MetaProperties(/* kraft= */ true, Optional.of(id), FakeCluster.ID, "")
              : new MetaProperties(/* kraft= */ false, Optional.empty(), "", "");
      Map<String, String> topics = new HashMap<>();
      replicas.forEach((partition, topicId) -> topics.put(topicId, partition.topic()));
      return new NodeFiles(
          Optional.of(config),
          log,
          log.isPresent(),
          /* hasDirectories= */ true,
          election,
          List.of(identity),
          replicas,
          topics,
          new MetadataTraces(
              traces, traces.stream().map(MetadataTraces.Log::lastWrite).max(Instant::compareTo)),
          roleRemoved);
    }
  }

  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Map<Integer, Set<String>> saved = new HashMap<>();
  private final Map<String, String> served = new HashMap<>();
  private int leader = -1;
  private DiskDifferences differences = DiskDifferences.NONE;

  public Node controller(int id) {
    return put(id, "controller");
  }

  public Node broker(int id) {
    return put(id, "broker");
  }

  public Node combined(int id) {
    return put(id, "broker,controller");
  }

  private Node put(int id, String roles) {
    Node node = new Node(id, roles);
    nodes.put(id, node);
    return node;
  }

  public void unsavedDifferences(LogTail... tails) {
    differences = differences.withTails(List.of(tails));
  }

  public void ledBy(int node) {
    leader = node;
  }

  public void brokersList(String topic) {
    served.put(topic, topic);
  }

  public void saved(int node, String topicId) {
    saved.put(node, Set.of(topicId));
  }

  public QuorumEvidence evidence() {
    SortedMap<Integer, Observed<NodeFiles>> files = new TreeMap<>();
    Map<Integer, StartVerdict> verdicts = new HashMap<>();
    Set<Integer> running = new HashSet<>();
    List<Broker> brokers = new ArrayList<>();
    for (Node node : nodes.values()) {
      files.put(
          node.id,
          node.read
              ? Observed.known(node.files())
              : Observed.unknown(Observed.Reason.NOT_SUPPLIED, "no shell"));
      verdicts.put(node.id, node.verdict);
      if (node.running) {
        running.add(node.id);
      }
      if (node.roles.contains("broker")) {
        boolean serves = node.running && !node.roleRemoved && !node.starting;
        brokers.add(
            new Broker(
                node.id,
                "b" + node.id,
                9092,
                "",
                serves ? Broker.State.LIVE : Broker.State.FENCED,
                Optional.of(List.of(Partitions.LOG_DIR)).filter(any -> serves),
                Optional.empty(),
                Optional.empty()));
      }
    }
    List<Controllers.Member> members = new ArrayList<>();
    new TreeSet<>(VOTERS.keySet())
        .forEach(id -> members.add(new Controllers.Member(id, "", "", 0, running.contains(id))));
    ClusterSnapshot cluster =
        Snapshots.of(FakeCluster.ID, Instant.EPOCH, brokers, 0, List.of(), List.of())
            .withControllers(
                leader < 0
                    ? Optional.empty()
                    : Optional.of(
                        new Controllers(/* zooKeeper= */ false, leader, 1, members, List.of())));
    return new QuorumEvidence(
        Optional.of(cluster), served, files, running, verdicts, saved, differences);
  }
}
