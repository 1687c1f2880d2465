package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo.PartitionLog;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import dev.kafkarecovery.node.progress.RecoveryGauges;
import dev.kafkarecovery.node.progress.RecoveryGauges.LogDir;
import dev.kafkarecovery.node.progress.RecoverySource;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Asks the brokers' add-ons how far their logs are loaded, and what those hold that are. */
public final class AddOnClient implements RecoverySource {
  private final AddOns addOns;
  private final ClientSettings settings;
  private final short logInfoKey;
  private final short recoveryKey;

  /**
   * Connects to nothing yet.
   *
   * @throws dev.kafkarecovery.cluster.ClusterException for client properties that cannot be used
   */
  public AddOnClient(AddOns addOns) {
    this.addOns = addOns;
    settings = new ClientSettings(addOns.client());
    logInfoKey = addOns.logInfoKey();
    recoveryKey = addOns.recoveryKey();
  }

  private interface Question<T> {
    T ask(RawChannel channel) throws BrokerException, InterruptedException;
  }

  private <T> Observed<T> ask(Broker broker, Deadline deadline, Question<T> question)
      throws InterruptedException {
    Observed<InetSocketAddress> address = addOns.addresses().of(broker);
    if (address instanceof Observed.Unknown<InetSocketAddress> none) {
      return Observed.unknown(none.reason(), none.detail());
    }
    InetSocketAddress at = address.asOptional().orElseThrow();
    String name = "the add-on at %s:%d".formatted(at.getHostString(), at.getPort());
    RawChannel.Place place = new RawChannel.Place(name, at.getHostString(), at.getPort());
    try (RawChannel channel = RawChannel.connect(settings, place, deadline)) {
      return Observed.known(question.ask(channel));
    } catch (BrokerException e) {
      return e.unknown();
    }
  }

  @Override
  public Observed<RecoveryGauges> read(Broker broker, Duration timeLimit)
      throws InterruptedException {
    return ask(broker, Deadline.after(timeLimit), channel -> gauges(recovery(channel, broker)));
  }

  private DescribeLogRecovery.Response recovery(RawChannel channel, Broker broker)
      throws BrokerException, InterruptedException {
    DescribeLogRecovery.Response response =
        channel.ask(
            recoveryKey,
            new DescribeLogRecovery.Request()::write,
            DescribeLogRecovery.Response::read);
    if (response.errorCode() != 0) {
      boolean refused = response.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code();
      throw channel.failed(
          refused ? Reason.NOT_AUTHORIZED : Reason.FAILED,
          refused
              ? "denies this user read access (addon.read.principals)"
              : "returned error " + response.errorCode());
    }
    // Several brokers on one host are easily mixed up.
    if (response.brokerId() >= 0 && response.brokerId() != broker.id()) {
      throw channel.failed(
          Reason.FAILED, "belongs to broker %d: correct --addon".formatted(response.brokerId()));
    }
    return response;
  }

  private static RecoveryGauges gauges(DescribeLogRecovery.Response response) {
    int loaded =
        response.dirs().stream()
            .filter(dir -> dir.totalLogs() >= 0 && dir.remainingLogs() >= 0)
            .mapToInt(dir -> dir.totalLogs() - dir.remainingLogs())
            .sum();
    boolean counted = response.dirs().stream().anyMatch(dir -> dir.totalLogs() >= 0);
    return new RecoveryGauges(
        known(response.brokerState()),
        response.jvmStartMs() < 0
            ? Optional.empty()
            : Optional.of(Instant.ofEpochMilli(response.jvmStartMs())),
        counted ? OptionalInt.of(loaded) : OptionalInt.empty(),
        response.dirs().stream().map(AddOnClient::dir).toList());
  }

  private static OptionalInt known(int number) {
    return number < 0 ? OptionalInt.empty() : OptionalInt.of(number);
  }

  private static LogDir dir(DescribeLogRecovery.Dir dir) {
    IntStream segments =
        dir.threads().stream().mapToInt(thread -> thread.remainingSegments()).filter(n -> n >= 0);
    return new LogDir(
        dir.path(),
        dir.offline(),
        known(dir.remainingLogs()),
        segments.reduce(Integer::sum),
        dir.remainingBytes() < 0 ? OptionalLong.empty() : OptionalLong.of(dir.remainingBytes()));
  }

  /** The partitions with the logs of replicas whose brokers do not serve yet, where they tell. */
  List<PartitionState> addLogs(
      List<PartitionState> partitions,
      Map<Integer, Broker> brokers,
      List<MissingEvidence> gaps,
      Duration timeLimit)
      throws InterruptedException {
    Map<Integer, List<PartitionState>> byBroker = new TreeMap<>();
    for (PartitionState partition : partitions) {
      for (Replica replica : partition.replicas()) {
        if (partition.offline() && replica.log().isUnknown(Reason.NOT_LIVE)) {
          byBroker.computeIfAbsent(replica.broker(), id -> new ArrayList<>()).add(partition);
        }
      }
    }
    Map<Integer, CompletableFuture<Observed<Map<TopicPartition, Observed<ReplicaLog>>>>> asked =
        new TreeMap<>();
    for (var entry : byBroker.entrySet()) {
      Broker broker = brokers.get(entry.getKey());
      if (broker != null) {
        asked.put(
            entry.getKey(),
            CompletableFuture.supplyAsync(
                () -> logs(broker, entry.getValue(), Deadline.after(timeLimit)),
                AddOnClient::start));
      }
    }
    Map<Integer, Map<TopicPartition, Observed<ReplicaLog>>> logs = new HashMap<>();
    Deadline deadline = Deadline.after(timeLimit);
    for (var entry : asked.entrySet()) {
      Observed<Map<TopicPartition, Observed<ReplicaLog>>> answer =
          BrokerClient.await(entry.getValue(), deadline);
      answer.asOptional().ifPresent(known -> logs.put(entry.getKey(), known));
      // That nobody answers for a broker that is down is no news.
      if (answer.isUnknown(Reason.NOT_AUTHORIZED) || answer.isUnknown(Reason.FAILED)) {
        String detail = answer.why().orElseThrow().detail();
        gaps.add(new MissingEvidence(MissingEvidence.Kind.PROGRESS, "" + entry.getKey(), detail));
      }
    }
    return partitions.stream().map(partition -> withLogs(partition, logs)).toList();
  }

  /** Each has a thread of its own: in a common pool silent ones would hold up the others. */
  private static void start(Runnable question) {
    Thread thread = new Thread(question, "add-on");
    thread.setDaemon(true);
    thread.start();
  }

  private static PartitionState withLogs(
      PartitionState partition, Map<Integer, Map<TopicPartition, Observed<ReplicaLog>>> logs) {
    List<Replica> replicas = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      Observed<ReplicaLog> log = logs.getOrDefault(replica.broker(), Map.of()).get(partition.id());
      replicas.add(log == null ? replica : replica.withLog(log));
    }
    return partition.withReplicas(List.copyOf(replicas));
  }

  private Observed<Map<TopicPartition, Observed<ReplicaLog>>> logs(
      Broker broker, List<PartitionState> partitions, Deadline deadline) {
    try {
      return ask(
          broker,
          deadline,
          channel -> {
            var unused = recovery(channel, broker);
            Map<TopicPartition, Observed<ReplicaLog>> logs = new HashMap<>();
            for (List<PartitionState> chunk : Chunks.of(partitions, RpcCodes.PARTITION_LIMIT)) {
              logs.putAll(logs(channel, chunk));
            }
            return logs;
          });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Observed.unknown(Reason.NOT_REQUESTED, "");
    }
  }

  private Map<TopicPartition, Observed<ReplicaLog>> logs(
      RawChannel channel, List<PartitionState> partitions)
      throws BrokerException, InterruptedException {
    Map<Uuid, List<Integer>> topics = new LinkedHashMap<>();
    Map<Uuid, Map<Integer, PartitionState>> states = new HashMap<>();
    for (PartitionState partition : partitions) {
      Uuid topic = Uuid.fromString(partition.topicId());
      int number = partition.id().partition();
      topics.computeIfAbsent(topic, id -> new ArrayList<>()).add(number);
      states.computeIfAbsent(topic, id -> new HashMap<>()).put(number, partition);
    }
    GetReplicaLogInfo.Request request =
        new GetReplicaLogInfo.Request(
            topics.entrySet().stream()
                .map(topic -> new GetReplicaLogInfo.Topic(topic.getKey(), topic.getValue()))
                .toList());
    GetReplicaLogInfo.Response response =
        channel.ask(logInfoKey, request::write, GetReplicaLogInfo.Response::read);
    Map<TopicPartition, Observed<ReplicaLog>> logs = new HashMap<>();
    for (var topic : response.topics()) {
      for (PartitionLog log : topic.partitions()) {
        Optional.ofNullable(states.getOrDefault(topic.topicId(), Map.of()).get(log.partition()))
            .ifPresent(partition -> logs.put(partition.id(), log(partition, log)));
      }
    }
    return logs;
  }

  private static Observed<ReplicaLog> log(PartitionState partition, PartitionLog log) {
    if (log.errorCode() == RpcCodes.LOG_NOT_LOADED) {
      return Observed.unknown(Reason.RECOVERING, "");
    }
    if (log.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
      // It looked into all its log directories.
      return Observed.unknown(Reason.NO_REPLICA, "");
    }
    if (log.errorCode() != 0) {
      return ReadErrors.unknown(
          Errors.forCode(log.errorCode()), "DESCRIBE", partition.id().topic());
    }
    long end = log.logEndOffset();
    if (end < 0 || (end > 0 && log.lastWrittenLeaderEpoch() < 0)) {
      return Observed.unknown(Reason.FAILED, "the add-on does not know its log end offset");
    }
    // The request does not tell the start. The other replicas begin at about the same offset.
    long start =
        partition.replicas().stream()
            .map(Replica::log)
            .flatMap(other -> other.asOptional().stream())
            .mapToLong(ReplicaLog::startOffset)
            .min()
            .orElse(0);
    List<EpochEnd> epochs =
        end == 0 ? List.of() : List.of(new EpochEnd(log.lastWrittenLeaderEpoch(), end));
    // Nor what is committed: it may be all.
    return Observed.known(
        new ReplicaLog(Math.min(start, end), end, epochs, end, OptionalLong.empty()));
  }
}
