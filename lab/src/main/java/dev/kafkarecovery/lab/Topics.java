package dev.kafkarecovery.lab;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** What the incidents ask of a lab's cluster, each call waiting until it is done. */
public final class Topics {

  private static final Duration LIMIT = Duration.ofSeconds(90);

  private final Admin admin;

  public Topics(Admin admin) {
    this.admin = admin;
  }

  /** Creates a topic with these replicas for its partitions, in order. */
  public void create(String topic, List<List<Integer>> assignment, Map<String, String> config) {
    Map<Integer, List<Integer>> replicas = new TreeMap<>();
    for (int partition = 0; partition < assignment.size(); partition++) {
      replicas.put(partition, assignment.get(partition));
    }
    get(
        "create topic " + topic,
        admin.createTopics(List.of(new NewTopic(topic, replicas).configs(config))).all());
  }

  /** Creates a topic of Kafka's own, before Kafka does so with other replicas. */
  public void createInternal(String topic, List<List<Integer>> assignment) {
    create(topic, assignment, Map.of("cleanup.policy", "compact", "compression.type", "producer"));
  }

  /** The unfenced brokers as the answering one knows them; empty when none answers. */
  Optional<Set<Integer>> living() {
    return ask(admin.describeCluster().nodes())
        .map(nodes -> nodes.stream().map(Node::id).collect(Collectors.toSet()));
  }

  /** The names of all topics, internal ones too; empty when no broker can say. */
  Optional<Set<String>> names() {
    return ask(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
  }

  /** All partitions of all topics as some live broker knows them; empty when it cannot say. */
  public Optional<Map<TopicPartition, TopicPartitionInfo>> describe() {
    Map<TopicPartition, TopicPartitionInfo> found = new HashMap<>();
    return names()
        .flatMap(names -> ask(admin.describeTopics(names).allTopicNames()))
        .map(topics -> {
          topics.forEach((topic, description) ->
              description
                  .partitions()
                  .forEach(info -> found.put(new TopicPartition(topic, info.partition()), info)));
          return found;
        });
  }

  /** An answer, or empty for one that may be there when asked again. */
  private static <T> Optional<T> ask(KafkaFuture<T> future) {
    try {
      return Optional.of(future.get(30, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    }
  }

  /** Waits until every one of the partitions is as wanted. */
  public void await(
      String what, Collection<TopicPartition> partitions, Predicate<TopicPartitionInfo> wanted) {
    awaitAll(
        what,
        all -> partitions.stream().allMatch(tp -> all.containsKey(tp) && wanted.test(all.get(tp))));
  }

  private void awaitAll(String what, Predicate<Map<TopicPartition, TopicPartitionInfo>> wanted) {
    Await.until(what, LIMIT, () -> describe().filter(wanted).isPresent());
  }

  /**
   * Waits until every partition that one of the living brokers can lead without a loss has a
   * leader, and all of them in sync.
   */
  public void awaitSettled(Collection<Integer> living) {
    awaitAll(
        "the living brokers to be in sync",
        all -> all.values().stream().allMatch(info -> isSettled(info, living)));
  }

  private static boolean isSettled(TopicPartitionInfo info, Collection<Integer> living) {
    return info.leader() == null
        ? Collections.disjoint(living, inSync(info))
        : ids(info.replicas()).stream()
            .filter(living::contains)
            .allMatch(ids(info.isr())::contains);
  }

  /** Who can lead a partition without a loss: its in-sync and eligible leader replicas. */
  public static Set<Integer> inSync(TopicPartitionInfo info) {
    Set<Integer> inSync = new HashSet<>(ids(info.isr()));
    inSync.addAll(ids(info.elr()));
    return inSync;
  }

  /** A name that Kafka keeps in this one of an internal topic's partitions. */
  public static String nameIn(int partition, int partitions, String name) {
    int n = 1;
    while (Utils.abs((name + "-" + n).hashCode()) % partitions != partition) {
      n++;
    }
    return name + "-" + n;
  }

  /** Elects a leader, at a loss, for those of the partitions that have none. */
  public void electUnclean(Set<TopicPartition> partitions) {
    if (!partitions.isEmpty()) {
      get("elect leaders", admin.electLeaders(ElectionType.UNCLEAN, partitions).partitions());
      await("the unclean leaders", partitions, info -> info.leader() != null);
    }
  }

  /** Makes the first replica of each partition its leader. */
  public void electPreferred(Set<TopicPartition> partitions) {
    get(
        "elect preferred leaders",
        admin.electLeaders(ElectionType.PREFERRED, partitions).partitions());
    await(
        "the preferred leaders",
        partitions,
        info -> info.leader() != null && info.leader().id() == info.replicas().get(0).id());
  }

  /** Moves partitions, once they have a leader, and waits until all new replicas are in sync. */
  public void reassign(Map<TopicPartition, List<Integer>> targets) {
    await("leaders of the partitions to move", targets.keySet(), info -> info.leader() != null);
    Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
    targets.forEach((tp, to) -> moves.put(tp, Optional.of(new NewPartitionReassignment(to))));
    get("reassign partitions", admin.alterPartitionReassignments(moves).all());
    targets.forEach((tp, to) ->
        await(
            tp + " to move to " + to,
            List.of(tp),
            info -> ids(info.replicas()).equals(to) && ids(info.isr()).containsAll(to)));
  }

  /** Deletes the records of partitions before these offsets. */
  public void deleteBefore(Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, RecordsToDelete> wanted = new HashMap<>();
    offsets.forEach((tp, offset) -> wanted.put(tp, RecordsToDelete.beforeOffset(offset)));
    get("delete records", admin.deleteRecords(wanted).all());
  }

  /** Changes one setting of a topic. */
  public void configure(String topic, String name, String value) {
    set(new ConfigResource(ConfigResource.Type.TOPIC, topic), name, value);
  }

  /** Changes the cluster-wide default of one broker setting. */
  public void configureCluster(String name, String value) {
    set(new ConfigResource(ConfigResource.Type.BROKER, ""), name, value);
  }

  /** Changes one setting of one broker. */
  public void configureBroker(int id, String name, String value) {
    set(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)), name, value);
  }

  private void set(ConfigResource resource, String name, String value) {
    get(
        "set " + name + " of " + (resource.isDefault() ? "the cluster" : resource.name()),
        admin
            .incrementalAlterConfigs(
                Map.of(
                    resource,
                    List.of(
                        new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
            .all());
  }

  /** What a group has committed. */
  public Map<TopicPartition, Long> committed(String group) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    get(
            "read the commits of " + group,
            admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
        .forEach((tp, position) -> offsets.put(tp, position.offset()));
    return offsets;
  }

  /** The first offsets of transactions without an end in one replica's log, ascending. */
  public List<Long> openTransactions(TopicPartition partition, int broker) {
    PartitionProducerState state =
        get(
            "read the producers of " + partition,
            admin
                .describeProducers(
                    List.of(partition), new DescribeProducersOptions().brokerId(broker))
                .partitionResult(partition));
    return state.activeProducers().stream()
        .flatMapToLong(producer -> producer.currentTransactionStartOffset().stream())
        .sorted()
        .boxed()
        .toList();
  }

  /** The node ids; none where a release does not tell. */
  public static List<Integer> ids(@Nullable List<Node> nodes) {
    return nodes == null ? List.of() : nodes.stream().map(Node::id).toList();
  }

  static <T> T get(String what, KafkaFuture<T> future) {
    try {
      return future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("Interrupted: cannot " + what + ".", e);
    } catch (ExecutionException e) {
      throw new LabException("Cannot " + what + ": " + e.getCause() + ".", e);
    } catch (TimeoutException e) {
      throw new LabException("Cannot " + what + " within " + LIMIT.toSeconds() + " s.", e);
    }
  }
}
