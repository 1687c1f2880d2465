package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Replication;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.kafka.EpochLookups;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskHints;
import dev.kafkarecovery.node.disk.DiskWait;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Shows a {@link SimulatedPartition} to the product as a real cluster would. A {@link FakeCluster}
 * answers all requests that do not depend on the logs' records or epochs.
 */
final class SimulatedCluster {
  /** A topic on broker 4, which never stops, so that the cluster always answers. */
  static final String BYSTANDER = "other";

  private static final TopicPartition ID = SimulatedPartition.ID;
  private static final long RETENTION_MS = Duration.ofDays(7).toMillis();

  private final SimulatedPartition partition;
  private final FakeCluster fake;

  SimulatedCluster(SimulatedPartition partition, FakeCluster fake) {
    this.partition = partition;
    this.fake = fake;
    fake.put(
        Partitions.partition(BYSTANDER, 0).alive(4, "0:1").leader(4).isr(4),
        Partitions.partition(ID.topic(), 0).dead(1).dead(2).dead(3));
    fake.policies.put(
        ID.topic(),
        new TopicPolicy(
            /* compacted= */ false,
            /* tiered= */ false,
            /* uncleanElections= */ false,
            OptionalLong.of(RETENTION_MS),
            OptionalLong.empty()));
  }

  /** Opens the cluster with these disks, which the product's own readers read. */
  Cluster open(BrokerDisks disks) {
    publish();
    return proxy(
        Cluster.class,
        (self, method, arguments) ->
            switch (method.getName()) {
              case "snapshot" -> snapshot(disks, (Targets) arguments[0], (Duration) arguments[1]);
              case "readLog" ->
                  readLog(
                      disks,
                      (int) arguments[2],
                      (long) arguments[3],
                      (int) arguments[4],
                      (Duration) arguments[5]);
              case "electUnclean" -> elect();
              case "topicClient" -> new Leader();
              case "repairs" -> repairs();
              default -> method.invoke(fake, arguments);
            });
  }

  @SuppressWarnings("unchecked")
  private ClusterRepairs repairs() {
    return proxy(
        ClusterRepairs.class,
        (self, method, arguments) ->
            method.getName().equals("logs")
                ? leaderLogs(
                    (ClusterHealth) arguments[0],
                    (Map<TopicPartition, Set<Integer>>) arguments[1],
                    (Duration) arguments[2])
                : method.invoke(fake.repairs(), arguments));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              try {
                return handler.invoke(self, method, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  /** Gives the fake cluster the partition's present state, in the order of replicas that it has. */
  private synchronized void publish() {
    PartitionState state =
        new PartitionState(
            ID,
            SimulatedPartition.TOPIC_ID,
            leader(),
            /* leaderHidden= */ false,
            partition.epoch,
            fake.state(ID).assignment().stream().map(this::replica).toList(),
            List.copyOf(partition.isr),
            Observed.known(List.of()),
            List.of(),
            Observed.known(Reassignment.NONE));
    fake.change(ID, before -> state);
  }

  private OptionalInt leader() {
    return partition.offline() ? OptionalInt.empty() : OptionalInt.of(partition.leader);
  }

  /** A live replica shows only the epoch of its last batch, until others are looked up. */
  private Replica replica(int broker) {
    if (!partition.live.contains(broker)) {
      return new Replica(
          broker, Replica.State.FENCED, Observed.unknown(Observed.Reason.NOT_LIVE, ""));
    }
    Replication.Log log = partition.log(broker);
    Optional<RecordBatch> last =
        partition.records(broker).stream()
            .reduce((earlier, later) -> later)
            .map(record -> record.batch().firstBatch());
    ReplicaLog shown =
        new ReplicaLog(
            log.start(),
            log.end(),
            last.stream()
                .map(batch -> new EpochEnd(batch.partitionLeaderEpoch(), log.end()))
                .toList(),
            partition.highWatermark(broker),
            last.stream().mapToLong(RecordBatch::maxTimestamp).findFirst());
    return new Replica(broker, Replica.State.ONLINE, Observed.known(shown))
        .withStorage(
            Optional.of(
                new Replica.Storage(
                    Partitions.LOG_DIR.path(), partition.bytes(broker, log.start()).remaining())));
  }

  private ClusterSnapshot snapshot(BrokerDisks disks, Targets targets, Duration limit)
      throws InterruptedException {
    disks.check(FakeCluster.ID);
    ClusterSnapshot seen = fake.snapshot(targets, limit);
    var wait = DiskWait.of(limit, targets.disks(), seen.partitions());
    disks.locate(seen.brokers(), wait);
    List<MissingEvidence> gaps = new ArrayList<>();
    DiskHints hints = new DiskHints(Map.of(ID.topic(), false), 1);
    List<PartitionState> states =
        disks.addLogs(seen.partitions(), seen.liveIds(), hints, gaps, wait).stream()
            .map(this::withEpochs)
            .toList();
    return Snapshots.of(
            seen.clusterId(), seen.takenAt(), seen.brokers(), seen.totalPartitions(), states, gaps)
        .withControllers(seen.controllers());
  }

  private synchronized PartitionState withEpochs(PartitionState state) {
    return state.id().equals(ID) ? EpochLookups.complete(state, partition::log) : state;
  }

  private Observed<LogChunk> readLog(
      BrokerDisks disks, int broker, long offset, int maxBytes, Duration limit)
      throws InterruptedException {
    Replication.Log log = partition.log(broker);
    return partition.live.contains(broker)
        ? Observed.known(new LogChunk(partition.bytes(broker, offset), log.start(), log.end()))
        : disks.readLog(ID, SimulatedPartition.TOPIC_ID, broker, offset, maxBytes, limit);
  }

  private synchronized Map<TopicPartition, Answer> elect() throws InterruptedException {
    Map<TopicPartition, Answer> answers = fake.electUnclean(Set.of(ID));
    if (partition.offline()) {
      partition.now = partition.now.plusSeconds(1);
      fake.state(ID).leader().ifPresent(partition::elect);
      publish();
    }
    return answers;
  }

  private synchronized Map<TopicPartition, LeaderLog> leaderLogs(
      ClusterHealth health, Map<TopicPartition, Set<Integer>> epochs, Duration limit) {
    Map<TopicPartition, LeaderLog> logs = new HashMap<>(fake.repairs().logs(health, epochs, limit));
    if (logs.containsKey(ID)) {
      Replication.Log log = partition.log(partition.leader);
      Map<Integer, EpochEnd> ends = new HashMap<>();
      epochs.get(ID).stream()
          .filter(epoch -> epoch >= 0)
          .forEach(epoch -> log.lookup(epoch).ifPresent(end -> ends.put(epoch, end)));
      logs.put(ID, new LeaderLog(log.start(), log.end(), ends));
    }
    return logs;
  }

  /** The partition's leader, as a restore sees it. */
  private final class Leader implements TopicClient {
    private int broker() {
      if (partition.offline()) {
        throw new Failure(Answer.Status.REFUSED, "LEADER_NOT_AVAILABLE", "it has no leader");
      }
      return partition.leader;
    }

    @Override
    public Optional<String> property(String name) {
      return fake.topicClient().property(name);
    }

    @Override
    public Map<String, TopicInfo> describe(Set<String> topics) {
      return Map.of(
          ID.topic(),
          new TopicInfo(
              SimulatedPartition.TOPIC_ID,
              List.of(
                  new PartitionInfo(
                      leader(), SimulatedPartition.BROKERS.size(), partition.isr.size())),
              Map.of(
                  "max.message.bytes",
                  "1048588",
                  "cleanup.policy",
                  "delete",
                  "min.insync.replicas",
                  "1",
                  "retention.ms",
                  String.valueOf(RETENTION_MS)),
              List.of(),
              /* capsMinIsr= */ true));
    }

    @Override
    public long logStart(TopicPartition id) {
      return partition.log(broker()).start();
    }

    @Override
    public long logEnd(TopicPartition id) {
      return partition.log(broker()).end();
    }

    @Override
    public OptionalLong epochEnd(TopicPartition id, int epoch) {
      return partition.log(broker()).lookup(epoch).filter(end -> epoch >= 0).stream()
          .mapToLong(EpochEnd::endOffset)
          .findFirst();
    }

    @Override
    public Fetched fetch(TopicPartition id, long offset) {
      return new Fetched(partition.bytes(broker(), offset), logStart(id), logEnd(id));
    }

    @Override
    public Map<Long, Long> abortedAt(TopicPartition id, long offset) {
      return Map.of();
    }

    @Override
    public Optional<StableBatch> stableBatch(TopicPartition id, long offset) {
      return Optional.empty();
    }

    @Override
    public Set<Long> inTransaction(TopicPartition id, Set<Long> producers) {
      return Set.of();
    }

    @Override
    public Map<Long, ProducerState> producers(TopicPartition id) {
      Map<Long, ProducerState> states = new HashMap<>();
      for (SimulatedPartition.Written record : partition.records(broker())) {
        RecordBatch batch = record.batch().firstBatch();
        if (batch.hasProducerId()) {
          states.put(
              batch.producerId(), new ProducerState(batch.lastSequence(), OptionalLong.empty()));
        }
      }
      return states;
    }

    @Override
    public long newProducerId() {
      return fake.topicClient().newProducerId();
    }

    @Override
    public Appended append(TopicPartition id, ByteBuffer bytes) {
      RecordBatch batch = MemoryRecords.readableRecords(bytes.duplicate()).firstBatch();
      synchronized (SimulatedCluster.this) {
        ProducerState state = producers(id).get(batch.producerId());
        if (state != null && state.lastSequence() + 1 != batch.baseSequence()) {
          throw new Failure(Answer.Status.REFUSED, "OUT_OF_ORDER_SEQUENCE_NUMBER", "out of order");
        }
        long offset = partition.restore(batch);
        publish();
        return new Appended(offset, partition.epoch, Duration.ZERO);
      }
    }

    @Override
    public void close() {}
  }
}
