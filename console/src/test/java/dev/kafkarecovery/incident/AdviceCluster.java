package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.incident.AdviceDraw.Condition;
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
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * A lab that many incidents share. Its last broker is the one that is stopped and damaged. Broker 1
 * is its peer, broker 2 always runs, and broker 3 of four falls behind in some incidents.
 */
final class AdviceCluster {
  static final int STEADY = 2;
  static final int BEHIND = 3;
  static final Duration LIMIT = Duration.ofSeconds(60);

  private static final Duration START_LIMIT = Duration.ofSeconds(40);
  static final Duration SYNC_LIMIT = Duration.ofSeconds(15);

  final Quorum quorum;
  final Lab lab;
  final int id;
  final AdviceHost host;
  final AdviceNode node;
  final AdviceDisks disks;
  final AdvicePeer peer;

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
    peer = new AdvicePeer(lab);
    disks = new AdviceDisks(host, home, id, quorum.kraft());
  }

  private static LabSpec spec(Quorum quorum) {
    Map<String, String> settings = new HashMap<>();
    settings.put("log.segment.delete.delay.ms", "100");
    settings.put("log.initial.task.delay.ms", "100");
    settings.put("replica.high.watermark.checkpoint.interval.ms", "500");
    settings.put("replica.fetch.wait.max.ms", "250");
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
    return new StockClients(lab, List.of(STEADY), Duration.ofSeconds(30));
  }

  /** The nodes that were not damaged, and whose processes have ended. */
  List<Integer> deadBystanders() {
    List<Integer> nodes = new ArrayList<>(healthyBrokers());
    if (!quorum.combined()) {
      // The peer may be down on purpose. If it dies, so does the JVM of the others.
      nodes.remove(Integer.valueOf(AdvicePeer.ID));
      nodes.add(Lab.CONTROLLER_ID);
    }
    nodes.removeIf(lab::isRunning);
    return nodes;
  }

  boolean runs(int broker) {
    return broker == id ? node.isAlive() : lab.isRunning(broker);
  }

  /** Leaves no topic, and a node that serves with the drawn layout and has an empty server.log. */
  void prepare(AdviceDraw draw, boolean nodeIsIntact) throws Exception {
    Layout layout = draw.layout();
    host.attach(AdvicePeer.ID, false);
    peer.reset();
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
    awaitListed(AdvicePeer.ID, true);
    if (quorum.kraft()) {
      EligibleLeaders.set(admin(), !draw.has(Condition.WITHOUT_ELR));
    }
  }

  /** Elects as somebody else would, with Kafka's own client. */
  void electUncleanly(List<TopicPartition> offline) throws Exception {
    await(
        "somebody else's election",
        () -> {
          // With ZooKeeper, an older client would keep asking a broker that was the controller.
          try (Admin admin = Admin.create(Map.of("bootstrap.servers", lab.address(STEADY)))) {
            admin.electLeaders(ElectionType.UNCLEAN, Set.copyOf(offline)).partitions().get();
          }
          return all(offline, info -> info.leader() != null);
        });
  }

  void awaitListed(int broker, boolean listed) throws Exception {
    await(
        "broker " + broker + (listed ? " to serve" : " to be fenced"), () -> lists(broker, listed));
  }

  private boolean lists(int broker, boolean listed) throws Exception {
    return ask(admin().describeCluster().nodes())
        .filter(nodes -> Topics.ids(List.copyOf(nodes)).contains(broker) == listed)
        .isPresent();
  }

  /** Waits until the cluster knows that the node is down, unless it has been started again. */
  void awaitFenced() throws Exception {
    await("the node to be fenced", () -> node.isAlive() || lists(id, false));
  }

  /** Waits until the node, which was fenced, serves or has ended. One that hangs is killed. */
  boolean awaitStart() throws Exception {
    if (!holdsWithin(START_LIMIT, () -> !node.isAlive() || lists(id, true))) {
      node.kill();
    }
    return node.isAlive();
  }

  /** A node can be listed for a moment before it notices that its last directory has failed. */
  boolean keepsRunning() throws Exception {
    return !holdsWithin(Duration.ofSeconds(2), () -> !node.isAlive());
  }

  /** Waits for the running replicas to lead or follow where they can, and tells if they do. */
  boolean settles(Collection<TopicPartition> partitions, Duration limit) throws Exception {
    return holdsWithin(
        limit,
        () -> {
          List<Integer> running = running();
          return all(
              partitions,
              info ->
                  (info.leader() == null || running.containsAll(Topics.ids(info.isr())))
                      && running.stream().allMatch(broker -> takesPart(broker, info, running)));
        });
  }

  /** Whether a broker is in sync wherever it can be, and for the metadata if it is a voter. */
  boolean isBack(int broker, Collection<TopicPartition> partitions) throws Exception {
    List<Integer> running = running();
    return running.contains(broker)
        && holdsWithin(
            Duration.ofSeconds(3), () -> all(partitions, info -> takesPart(broker, info, running)))
        && (!quorum.combined() || votes());
  }

  /** What a step can change in the cluster: the leader and the ISR of each partition. */
  Map<TopicPartition, String> leadership(Collection<TopicPartition> partitions) throws Exception {
    Map<TopicPartition, String> states = new HashMap<>();
    await(
        "the partitions' states",
        () -> {
          describe(partitions)
              .forEach((partition, info) ->
                  states.put(
                      partition, info.leader() + " of " + new TreeSet<>(Topics.ids(info.isr()))));
          return !states.isEmpty();
        });
    return states;
  }

  private List<Integer> running() {
    return lab.brokerIds().stream().filter(this::runs).toList();
  }

  /** A partition without a leader may wait for another replica, which is down. */
  private static boolean takesPart(int broker, TopicPartitionInfo info, List<Integer> running) {
    List<Integer> replicas = Topics.ids(info.replicas());
    if (!replicas.contains(broker)) {
      return true;
    }
    if (info.leader() == null) {
      return !running.containsAll(replicas) && !Topics.inSync(info).contains(broker);
    }
    return Topics.ids(info.isr()).contains(broker);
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
      Thread.sleep(200);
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
