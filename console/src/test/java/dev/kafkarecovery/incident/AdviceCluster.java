package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.incident.AdviceDraw.Layout;
import dev.kafkarecovery.incident.AdviceDraw.Quorum;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * A lab that many incidents share. Its last broker is the one that is stopped and damaged. Broker 1
 * falls behind in some incidents, and broker 2 always runs.
 */
final class AdviceCluster {
  static final Duration LIMIT = Duration.ofSeconds(60);

  private static final Duration START_LIMIT = Duration.ofSeconds(40);
  private static final Duration SYNC_LIMIT = Duration.ofSeconds(15);

  final Quorum quorum;
  final Lab lab;
  final int id;
  final AdviceHost host;
  final AdviceNode node;
  final AdviceDisks disks;

  static AdviceCluster start(Quorum quorum) throws Exception {
    Lab lab = Lab.start(spec(quorum), Progress.silent());
    try {
      return new AdviceCluster(quorum, lab);
    } catch (Exception | AssertionError e) {
      lab.close();
      throw e;
    }
  }

  private AdviceCluster(Quorum quorum, Lab lab) throws Exception {
    this.quorum = quorum;
    this.lab = lab;
    id = lab.brokerIds().size();
    Path home = lab.serverLog(id).getParent();
    host = new AdviceHost(home);
    node = new AdviceNode(lab, id, host);
    disks = new AdviceDisks(host, home, id, quorum.kraft());
  }

  private static LabSpec spec(Quorum quorum) {
    Map<String, String> settings = new HashMap<>();
    settings.put("log.segment.delete.delay.ms", "100");
    settings.put("log.initial.task.delay.ms", "100");
    settings.put("replica.high.watermark.checkpoint.interval.ms", "200");
    settings.put("replica.fetch.wait.max.ms", "100");
    settings.put("replica.fetch.backoff.ms", "100");
    if (!quorum.combined()) {
      String release = quorum.kraft() ? LabSpec.DEFAULT_KAFKA_VERSION : "3.9.2-zookeeper";
      return LabSpec.defaults()
          .withKafkaVersion(release)
          .withBrokerConfig(settings)
          .withOneJvm(true);
    }
    settings.put("process.roles", "broker,controller");
    settings.put("broker.session.timeout.ms", "4000");
    if (quorum == Quorum.DYNAMIC_VOTERS) {
      settings.put("controller.quorum.voters", "");
    }
    return LabSpec.defaults().withBrokers(3).withBrokerConfig(settings);
  }

  Admin admin() {
    return lab.admin();
  }

  List<Integer> healthyBrokers() {
    return lab.brokerIds().subList(0, id - 1);
  }

  StockClients clients() {
    return new StockClients(lab, healthyBrokers(), Duration.ofSeconds(30));
  }

  /** The nodes that were not damaged, and whose processes have ended. */
  List<Integer> deadBystanders() {
    List<Integer> nodes = new ArrayList<>(healthyBrokers());
    if (!quorum.combined()) {
      nodes.add(Lab.CONTROLLER_ID);
    }
    nodes.removeIf(lab::isRunning);
    return nodes;
  }

  /** Leaves no topic, and a node that serves with this layout and has an empty server.log. */
  void prepare(Layout layout, boolean nodeIsIntact) throws Exception {
    Set<String> topics = admin().listTopics().names().get();
    KafkaFuture<Void> deleted = admin().deleteTopics(topics).all();
    if (!nodeIsIntact || !node.isAlive() || !disks.layout().equals(layout)) {
      node.stop();
      awaitFenced();
      disks.format(layout);
      node.configure(AdviceHost.ROOT, 0);
      node.launch();
      assertThat(awaitStart()).as("the node starts on new disks").isTrue();
    }
    deleted.get();
    Files.writeString(node.log(), "");
    await(
        "the topics to go", () -> ask(admin().listTopics().names()).equals(Optional.of(Set.of())));
  }

  private boolean lists(boolean listed) throws Exception {
    return ask(admin().describeCluster().nodes())
        .filter(nodes -> Topics.ids(List.copyOf(nodes)).contains(id) == listed)
        .isPresent();
  }

  /** Waits until the cluster knows that the node is down, unless it has been started again. */
  void awaitFenced() throws Exception {
    await("the node to be fenced", () -> node.isAlive() || lists(false));
  }

  /** Waits until the node, which was fenced, serves or has ended. One that hangs is killed. */
  boolean awaitStart() throws Exception {
    if (!holdsWithin(START_LIMIT, () -> !node.isAlive() || lists(true))) {
      node.kill();
    }
    return node.isAlive();
  }

  /** A node can be listed for a moment before it notices that its last directory has failed. */
  boolean keepsRunning() throws Exception {
    return !holdsWithin(Duration.ofSeconds(2), () -> !node.isAlive());
  }

  /** Whether the node gets in sync for these partitions, and for the metadata if it is a voter. */
  boolean getsInSync(Collection<TopicPartition> partitions) throws Exception {
    Predicate<TopicPartitionInfo> inSync =
        info -> info.leader() != null && Topics.ids(info.isr()).contains(id);
    boolean replicates = holdsWithin(SYNC_LIMIT, () -> !node.isAlive() || all(partitions, inSync));
    return replicates && node.isAlive() && (!quorum.combined() || votes());
  }

  /** A voter with another directory ID only observes, and its entry stays behind. */
  private boolean votes() throws Exception {
    long committed = admin().describeMetadataQuorum().quorumInfo().get().highWatermark();
    return holdsWithin(
        SYNC_LIMIT,
        () -> {
          for (QuorumInfo.ReplicaState voter :
              admin().describeMetadataQuorum().quorumInfo().get().voters()) {
            if (voter.replicaId() == id && voter.logEndOffset() >= committed) {
              return true;
            }
          }
          return false;
        });
  }

  /** The states of these partitions; none while the cluster cannot tell. */
  Map<TopicPartition, TopicPartitionInfo> describe(Collection<TopicPartition> partitions)
      throws InterruptedException {
    List<String> names = partitions.stream().map(TopicPartition::topic).distinct().toList();
    Map<TopicPartition, TopicPartitionInfo> states = new HashMap<>();
    for (TopicDescription topic :
        ask(admin().describeTopics(names).allTopicNames()).orElse(Map.of()).values()) {
      for (TopicPartitionInfo info : topic.partitions()) {
        states.put(new TopicPartition(topic.name(), info.partition()), info);
      }
    }
    return states;
  }

  boolean all(Collection<TopicPartition> partitions, Predicate<TopicPartitionInfo> wanted)
      throws InterruptedException {
    Map<TopicPartition, TopicPartitionInfo> states = describe(partitions);
    return partitions.stream()
        .allMatch(one -> states.containsKey(one) && wanted.test(states.get(one)));
  }

  void await(String what, Callable<Boolean> condition) throws Exception {
    boolean holds = holdsWithin(LIMIT, () -> !anyHealthyBrokerRuns() || condition.call());
    assertThat(holds && anyHealthyBrokerRuns()).as("waited for %s", what).isTrue();
  }

  private boolean anyHealthyBrokerRuns() {
    return healthyBrokers().stream().anyMatch(lab::isRunning);
  }

  private static boolean holdsWithin(Duration limit, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      Thread.sleep(100);
    }
    return true;
  }

  private static <T> Optional<T> ask(KafkaFuture<T> answer) throws InterruptedException {
    try {
      return Optional.of(answer.get(3, TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    }
  }

  void close() throws Exception {
    try (lab;
        host) {
      node.close();
    }
  }
}
