package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.TopicPartition;

/**
 * A total outage after which the metadata logs do not tell all that the data, or the controllers,
 * know.
 */
final class MetadataIncident {
  private static final int RECORDS = 50;

  /** What the metadata logs lack. */
  enum Gap {
    TOPIC,
    PARTITION,
    ASSIGNMENT,
    LEADER_EPOCH,
    PRODUCER_IDS,
    UNCLEAN_IN_FILE
  }

  private final QuorumLab cluster;
  private final Lab lab;
  private final QuorumOperator operator;
  private final TopicPartition id;
  private final Topics topics;
  private final StockClients clients;
  private final int first;
  private final int second;

  MetadataIncident(QuorumLab cluster, QuorumOperator operator, String topic) {
    this.cluster = cluster;
    this.operator = operator;
    lab = cluster.lab;
    id = new TopicPartition(topic, 0);
    topics = new Topics(lab.admin());
    clients = new StockClients(lab, cluster.brokers(), Duration.ofSeconds(60));
    first = cluster.brokers().get(0);
    second = cluster.brokers().get(1);
  }

  /**
   * Ends with a working cluster, since the true metadata logs turn up after the refusal.
   *
   * @param everyNode whether all nodes have an old copy. Otherwise one has, and the others none
   */
  void play(Gap gap, boolean everyNode) throws Exception {
    if (gap == Gap.UNCLEAN_IN_FILE) {
      cutPowerOfLastLeader();
      return;
    }
    TopicPartition written = leaveOldCopies(gap, everyNode);
    String step = operator.followUntil(printed -> printed.contains("\nStart node"));
    assertThat(step).doesNotContain("\nStart node").contains(written + " on node", "--whole-logs");

    onEachNode("rm -rf metadata && mv true-metadata metadata");
    operator.finish();
    assertThat(clients.read(Map.of(written, 0L)).get(written)).hasSize(RECORDS);
  }

  /** Gives the partition that was written after the copies were taken. All nodes are down then. */
  TopicPartition leaveOldCopies(Gap gap, boolean everyNode) throws Exception {
    if (gap == Gap.PRODUCER_IDS) {
      // A broker takes a new block for its first producer after a start.
      for (int broker : cluster.brokers()) {
        lab.stopBroker(broker);
        lab.startBroker(broker);
        lab.awaitServing(broker);
      }
    }
    topics.create(
        id.topic(),
        List.of(gap == Gap.ASSIGNMENT ? List.of(first) : List.of(first, second)),
        Map.of());
    onEachNode("rm -rf old-metadata && cp -a metadata old-metadata");
    TopicPartition written = change(gap);
    var unused = clients.write(List.of(written), RECORDS);
    lab.brokerIds().forEach(lab::killBroker);
    onEachNode("mv metadata true-metadata && mv old-metadata metadata");
    for (int node : lab.brokerIds()) {
      if (!everyNode && node != 3) {
        cluster.lose(node, "metadata");
      }
    }
    return written;
  }

  private TopicPartition change(Gap gap) throws Exception {
    switch (gap) {
      case TOPIC -> {
        topics.create(id.topic() + "-new", List.of(List.of(first, second)), Map.of());
        return new TopicPartition(id.topic() + "-new", 0);
      }
      case PARTITION -> {
        lab.admin().createPartitions(Map.of(id.topic(), NewPartitions.increaseTo(2))).all().get();
        return new TopicPartition(id.topic(), 1);
      }
      case ASSIGNMENT -> moveTo(List.of(second));
      case LEADER_EPOCH -> {
        moveTo(List.of(second, first));
        topics.electPreferred(Set.of(id));
      }
      case PRODUCER_IDS, UNCLEAN_IN_FILE -> {}
    }
    return id;
  }

  private void moveTo(List<Integer> replicas) {
    topics.reassign(Map.of(id, replicas));
    topics.await(
        "the reassignment", Set.of(id), info -> Topics.ids(info.replicas()).equals(replicas));
  }

  /** Only a replica outside the ISR keeps all records, and the controllers may elect any. */
  private void cutPowerOfLastLeader() throws Exception {
    topics.create(id.topic(), List.of(List.of(first, second)), Map.of());
    TopicPartition kept = new TopicPartition(id.topic() + "-kept", 0);
    topics.create(kept.topic(), List.of(List.of(first, second)), Map.of());
    Path segment = lab.serverLog(first).resolveSibling("logs-1/%s/%020d.log".formatted(id, 0));
    var unused = clients.write(List.of(id), RECORDS);
    byte[] flushed = Files.readAllBytes(segment);
    unused = clients.write(List.of(id), RECORDS);
    lab.stopBroker(second);
    unused = clients.write(List.of(kept), RECORDS);
    lab.brokerIds().stream().filter(lab::isRunning).forEach(lab::killBroker);
    Files.write(segment, flushed);
    onEachNode(
        "! grep -q '^process.roles=.*controller' server.properties || printf '\\nunclean.leader.election.enable=true\\n' >>server.properties");

    operator.finish();
    assertThat(
            operator
                .shell("bin/kafka-recovery check --bootstrap-server " + lab.bootstrapServers())
                .out())
        .contains("kafka-recovery restore");
    operator.restoreSaved();
    assertThat(clients.read(Map.of(id, 0L)).get(id)).hasSize(2 * RECORDS);
    assertThat(clients.read(Map.of(kept, 0L)).get(kept))
        .as("saved records that the leader may have kept")
        .hasSize(RECORDS);
  }

  private void onEachNode(String command) throws Exception {
    for (int node : lab.brokerIds()) {
      Tool.Run run =
          operator.shell("cd '%s' && { %s; }".formatted(lab.serverLog(node).getParent(), command));
      assertThat(run.status()).as(run.err()).isZero();
    }
  }
}
