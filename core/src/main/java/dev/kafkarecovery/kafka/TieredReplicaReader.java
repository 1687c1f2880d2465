package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.cluster.TieredReplicas.Affected;
import dev.kafkarecovery.cluster.TieredReplicas.Undecided;
import dev.kafkarecovery.cluster.TieredReplicas.Unread;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/** Reads the {@link UploadOffsets} of the live replicas of tiered partitions that have a leader. */
record TieredReplicaReader(Leaders leaders, Duration timeLimit) {
  private static final int PER_REQUEST = 5_000;

  /** The ListOffsets version of Kafka 3.9, the first that defines the latest tiered offset. */
  private static final short WITH_LATEST_TIERED = 9;

  /** A leader notes an upload a moment after publishing it, and a new one has to look it up. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  TieredReplicas read() throws InterruptedException {
    ClusterHealth health = leaders.health();
    if (health.uploadingTopics().isEmpty()) {
      return TieredReplicas.NONE;
    }
    List<PartitionHealth> tiered =
        health.where(partition ->
            partition.leader() >= 0 && health.uploadingTopics().contains(partition.id().topic()));
    Map<TopicPartition, TieredReplicas> results = judge(tiered);
    List<PartitionHealth> suspects =
        tiered.stream()
            .filter(partition ->
                !results.getOrDefault(partition.id(), TieredReplicas.NONE).affected().isEmpty())
            .toList();
    if (!suspects.isEmpty()) {
      Thread.sleep(SETTLING.toMillis());
      results.putAll(judge(suspects));
    }
    List<Affected> affected = new ArrayList<>();
    List<Undecided> undecided = new ArrayList<>();
    List<Unread> unread = new ArrayList<>();
    for (TieredReplicas result : results.values()) {
      affected.addAll(result.affected());
      undecided.addAll(result.undecided());
      unread.addAll(result.unread());
    }
    return new TieredReplicas(affected, undecided, unread);
  }

  private Map<TopicPartition, TieredReplicas> judge(List<PartitionHealth> partitions)
      throws InterruptedException {
    Map<Integer, List<TopicPartition>> followed = new HashMap<>();
    Map<Integer, List<TopicPartition>> led = new HashMap<>();
    for (PartitionHealth partition : partitions) {
      for (int broker : partition.replicas()) {
        if (broker == partition.leader()) {
          led.computeIfAbsent(broker, any -> new ArrayList<>()).add(partition.id());
        } else if (!partition.down().contains(broker)) {
          followed.computeIfAbsent(broker, any -> new ArrayList<>()).add(partition.id());
        }
      }
    }
    Map<TopicPartition, Map<Integer, Observed<UploadOffsets>>> offsets = new HashMap<>();
    // The leaders last, so that an upload in between cannot put a follower ahead.
    ask(followed, /* leading= */ false, offsets);
    ask(led, /* leading= */ true, offsets);
    Map<TopicPartition, TieredReplicas> results = new TreeMap<>();
    for (PartitionHealth partition : partitions) {
      results.put(
          partition.id(),
          UploadOffsets.judge(
              partition.id(), partition.leader(), offsets.getOrDefault(partition.id(), Map.of())));
    }
    return results;
  }

  private void ask(
      Map<Integer, List<TopicPartition>> replicas,
      boolean leading,
      Map<TopicPartition, Map<Integer, Observed<UploadOffsets>>> offsets)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Map<Integer, Node> nodes = leaders.nodes();
    nodes.keySet().retainAll(replicas.keySet());
    Map<Integer, Observed<Map<TopicPartition, Observed<UploadOffsets>>>> answers =
        leaders
            .brokers()
            .askAll(
                nodes,
                id ->
                    broker ->
                        offsets(broker, replicas.getOrDefault(id, List.of()), leading, deadline),
                deadline);
    for (var held : replicas.entrySet()) {
      var answer =
          answers.getOrDefault(
              held.getKey(),
              Observed.unknown(Reason.NOT_RESPONDING, "the broker does not respond"));
      for (TopicPartition id : held.getValue()) {
        offsets
            .computeIfAbsent(id, any -> new HashMap<>())
            .put(held.getKey(), answer.flatMap(all -> all.getOrDefault(id, missing())));
      }
    }
  }

  private static Map<TopicPartition, Observed<UploadOffsets>> offsets(
      BrokerConnection broker, List<TopicPartition> ids, boolean leading, Deadline deadline)
      throws BrokerException, InterruptedException {
    var versions = broker.requestVersions(deadline).apiVersion(ApiKeys.LIST_OFFSETS.id);
    if (versions == null || versions.maxVersion() < WITH_LATEST_TIERED) {
      throw new BrokerException(
          Reason.UNSUPPORTED, "brokers before Kafka 3.9 do not report what they have uploaded");
    }
    LeaderReader reader = new LeaderReader(broker, deadline);
    // A broker that has stopped leading refuses a consumer.
    int asker = leading ? ListOffsetsRequest.CONSUMER_REPLICA_ID : RawRequests.DEBUGGING_REPLICA;
    Map<TopicPartition, Observed<UploadOffsets>> found = new HashMap<>();
    for (List<TopicPartition> chunk : Chunks.of(ids, PER_REQUEST)) {
      var localStarts =
          reader.offsets(
              chunk, RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP);
      var uploads =
          reader.offsets(
              chunk, RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.LATEST_TIERED_TIMESTAMP);
      var logStarts = reader.offsets(chunk, asker, ListOffsetsRequest.EARLIEST_TIMESTAMP);
      for (TopicPartition id : chunk) {
        found.put(
            id,
            combine(
                offset(id, logStarts.get(id)),
                offset(id, localStarts.get(id)),
                offset(id, uploads.get(id))));
      }
    }
    return found;
  }

  private static Observed<UploadOffsets> combine(
      Observed<Long> logStart, Observed<Long> localStart, Observed<Long> uploaded) {
    Observed<OptionalLong> last =
        uploaded.map(offset -> offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset));
    return logStart.flatMap(start ->
        localStart.flatMap(local -> last.map(upload -> new UploadOffsets(start, local, upload))));
  }

  private static Observed<Long> offset(
      TopicPartition id, @Nullable ListOffsetsPartitionResponse answer) {
    if (answer == null) {
      return missing();
    }
    Errors error = Errors.forCode(answer.errorCode());
    return error == Errors.NONE
        ? Observed.known(answer.offset())
        : ReadErrors.unknown(error, "DESCRIBE", id.topic());
  }

  private static <T> Observed<T> missing() {
    return Observed.unknown(Reason.FAILED, "it is missing from the response");
  }
}
