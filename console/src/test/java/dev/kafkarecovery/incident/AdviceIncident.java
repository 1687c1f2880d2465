package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDraw.Condition;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/** Brings about what was drawn: writes records, stops the node, and damages its disks. */
final class AdviceIncident {
  private static final int LAGGING = 1;
  private static final int STEADY = 2;
  private static final int CLOCK_MINUTES = 7;
  private static final int SMALL = 100;
  private static final int LARGE = 100_000;

  private final AdviceDraw draw;
  private final AdviceCluster cluster;
  private final AdviceJudge judge;
  private final AdviceTranscript transcript;
  private final List<TopicPartition> shared = new ArrayList<>();
  private final List<TopicPartition> lastInSync = new ArrayList<>();
  private final List<TopicPartition> onlyReplica = new ArrayList<>();

  AdviceIncident(
      AdviceDraw draw, AdviceCluster cluster, AdviceJudge judge, AdviceTranscript transcript) {
    this.draw = draw;
    this.cluster = cluster;
    this.judge = judge;
    this.transcript = transcript;
  }

  List<TopicPartition> partitions() {
    List<TopicPartition> all = new ArrayList<>(onlyReplica);
    all.addAll(lastInSync);
    all.addAll(shared);
    return all;
  }

  /**
   * @param foreign the files of {@link ForeignCluster}
   * @return what an operator knows, by the names of the variables in the remedies of 0.4.0
   */
  Map<String, String> bringAbout(Path foreign) throws Exception {
    createTopics();
    writeAndStop();
    String user = draw.has(Condition.SERVICE_USER) ? AdviceHost.SERVICE_USER : AdviceHost.ROOT;
    TopicPartition target = partitions().get(0);
    Path damaged = damage(target, user, foreign);
    if (draw.triesToStart()) {
      tryToStart();
    }
    cluster.awaitFenced();
    cluster.lab.awaitServing(LAGGING);
    transcript.note("The node is fenced.");
    goOnWithoutTheNode();
    if (draw.has(Condition.RESTARTS_BY_ITSELF)) {
      cluster.node.supervise();
    }
    Map<String, String> known = new HashMap<>();
    known.put("SERVER_PROPERTIES", cluster.disks.settingsFile().toString());
    known.put("LOG_DIRS", AdviceDisks.join(" ", cluster.disks.configured()));
    known.put("LOG_DIR", damaged.toString());
    known.put("METADATA_DIR", cluster.disks.metadataDir().toString());
    known.put("CLUSTER_ID", cluster.admin().describeCluster().clusterId().get());
    known.put("TOPIC_ID", topicId(target.topic()));
    known.put("KAFKA_USER", user);
    return known;
  }

  private String topicId(String topic) throws Exception {
    return cluster
        .admin()
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .topicId()
        .toString();
  }

  private void createTopics() throws Exception {
    int node = cluster.id;
    shared.addAll(createShared());
    if (draw.has(Condition.LAST_IN_SYNC)) {
      lastInSync.addAll(create("payments", List.of(node, LAGGING), List.of(node, LAGGING)));
    }
    if (draw.has(Condition.ONLY_REPLICA)) {
      onlyReplica.addAll(create("labels", List.of(node), List.of(node)));
    }
    cluster.await(
        "the new topics",
        () -> cluster.all(partitions(), info -> info.isr().size() == info.replicas().size()));
  }

  private List<TopicPartition> createShared() {
    return create(
        "orders", List.of(STEADY, cluster.id, LAGGING), List.of(cluster.id, STEADY, LAGGING));
  }

  private List<TopicPartition> create(String name, List<Integer> first, List<Integer> second) {
    String topic = name + ".s" + draw.seed();
    boolean minIsr2 = draw.has(Condition.MIN_ISR_2) && first.size() > 1;
    new Topics(cluster.admin())
        .create(topic, List.of(first, second), Map.of("min.insync.replicas", minIsr2 ? "2" : "1"));
    return List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
  }

  private void writeAndStop() throws Exception {
    judge.write(partitions(), draw.has(AdviceDamage.FULL_VOLUME) ? LARGE : SMALL);
    cluster.disks.copyWhileRunning(draw.seed());
    judge.write(partitions(), SMALL);
    if (!lastInSync.isEmpty()) {
      cluster.lab.stopBroker(LAGGING);
      cluster.await(
          "the ISR to shrink", () -> cluster.all(lastInSync, info -> info.isr().size() == 1));
      if (!draw.has(Condition.MIN_ISR_2)) {
        judge.write(lastInSync, SMALL);
      }
    }
    transcript.note("The records are written.");
    if (draw.has(Condition.KILLED)) {
      cluster.node.kill();
    } else {
      cluster.node.stop();
    }
    transcript.note("The node is stopped.");
    if (!lastInSync.isEmpty()) {
      cluster.lab.startBroker(LAGGING);
    }
  }

  private Path damage(TopicPartition target, String user, Path foreign) throws Exception {
    int clockMinutes = 0;
    if (draw.has(Condition.CLOCK_AHEAD)) {
      clockMinutes = CLOCK_MINUTES;
    } else if (draw.has(Condition.CLOCK_BEHIND)) {
      clockMinutes = -CLOCK_MINUTES;
    }
    cluster.node.configure(user, clockMinutes);
    cluster.disks.arrange(draw, user);
    Path peer = cluster.lab.dir().resolve("peer");
    if (draw.has(AdviceDamage.OTHER_BROKERS_DISK)) {
      // A checkpoint file can be renamed during the copy, which is then like a crashed disk.
      String copy = "rm -rf \"$1\"; cp -a \"$0\" \"$1\"; chown -R \"$2:\" \"$1\"";
      String source = cluster.lab.logDirs(STEADY).get(0).toString();
      AdviceTranscript.runUnrecorded(
          List.of("sh", "-c", copy, source, peer.toString(), user), Map.of());
    }
    Path damaged =
        cluster.disks.damage(
            draw,
            target,
            Map.of("KAFKA_USER", user, "FOREIGN", foreign.toString(), "PEER", peer.toString()));
    if (clockMinutes != 0) {
      cluster.disks.shiftTimes(clockMinutes);
    }
    transcript.note("The damage is done, around %s in %s.".formatted(target, damaged));
    return damaged;
  }

  /** Kafka can serve despite some damage, as with one failed directory of two. */
  private void tryToStart() throws Exception {
    cluster.awaitFenced();
    cluster.node.launch();
    if (cluster.awaitStart() && cluster.keepsRunning()) {
      transcript.note("The node serves despite the damage, and is stopped again.");
      cluster.node.stop();
    } else {
      transcript.note("The node has failed to start.");
    }
  }

  private void goOnWithoutTheNode() throws Exception {
    if (draw.has(Condition.FOREIGN_ELECTION)) {
      cluster.await(
          "somebody else's election",
          () -> {
            // With ZooKeeper, a client that was created earlier would keep asking a broker that was
            // the controller.
            try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", cluster.lab.address(STEADY)))) {
              admin.electLeaders(ElectionType.UNCLEAN, Set.copyOf(lastInSync)).partitions().get();
            }
            return cluster.all(lastInSync, info -> info.leader() != null);
          });
      judge.write(lastInSync, SMALL);
    }
    if (draw.has(Condition.RECREATED_TOPIC)) {
      cluster.admin().deleteTopics(List.of(shared.get(0).topic())).all().get();
      judge.forget(shared);
      createShared();
    }
    cluster.await(
        "the other brokers to be in sync",
        () ->
            cluster.all(
                shared, info -> Topics.ids(info.isr()).containsAll(List.of(LAGGING, STEADY))));
    judge.write(shared, SMALL);
  }
}
