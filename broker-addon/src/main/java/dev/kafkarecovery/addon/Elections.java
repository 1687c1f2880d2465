package dev.kafkarecovery.addon;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.kafka.rpc.ElectLeadersV3.Request;
import dev.kafkarecovery.kafka.rpc.ElectLeadersV3.Topic;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.election.ExecutionListener;
import dev.kafkarecovery.operation.election.PlanExecutor;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.store.FileException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * {@code ElectLeaders} version 3: elections of designated leaders, by the console's own engine and
 * the client properties of the settings.
 */
final class Elections {
  private static final byte UNCLEAN = 1;

  private final Settings settings;
  private final LogRecovery broker;

  /**
   * Without a journal, every change of the cluster goes into the broker's log, before and after.
   */
  private static final Journal LOG = (event, fields) -> BrokerLog.say(event + " " + fields);

  Elections(Settings settings, LogRecovery broker) {
    this.settings = settings;
    this.broker = broker;
  }

  /**
   * Blocks until each partition has a result.
   *
   * @param stop once true no new election starts
   */
  ElectLeadersResponseData elect(Request request, BooleanSupplier stop) {
    List<PlannedElection> elections;
    try {
      elections = plan(request);
    } catch (IllegalArgumentException e) {
      return failed(request, Errors.INVALID_REQUEST, e);
    }
    Map<TopicPartition, ElectionResult> results = new HashMap<>();
    try (@Nullable FileJournal journal =
            settings.journal().map(file -> FileJournal.open(file, Clock.systemUTC())).orElse(null);
        KafkaCluster cluster =
            KafkaCluster.open(settings.clientProperties(), Optional.empty(), Clock.systemUTC())) {
      String clusterId =
          broker
              .clusterId()
              .orElseThrow(() -> new AddOnException("no meta.properties is readable"));
      new PlanExecutor(
              cluster,
              Clock.systemUTC(),
              journal == null ? LOG : journal,
              ExecutionSettings.DEFAULT,
              Optional.empty(),
              new RecoveryPlan(Optional.of(clusterId), Optional.empty(), Set.of(), elections),
              ExecutionListener.NONE,
              stop)
          .run(Optional.empty())
          .results()
          .forEach(result -> results.put(result.id(), result));
    } catch (ClusterException | AddOnException | FileException e) {
      return failed(request, Errors.INVALID_CONFIG, e);
    }
    return answer(
        request,
        (topic, partition) ->
            result(Optional.ofNullable(results.get(new TopicPartition(topic, partition)))));
  }

  /** The elections that are asked for, of which only the first 1,000 are served. */
  static List<PlannedElection> plan(Request request) {
    if (request.electionType() != UNCLEAN || request.topics().isEmpty()) {
      throw new IllegalArgumentException(
          "leaders are designated for unclean elections (type 1) of named partitions");
    }
    Map<TopicPartition, PlannedElection> elections = new LinkedHashMap<>();
    for (Topic topic : request.topics().get()) {
      List<Integer> leaders = topic.designatedLeaders().orElse(List.of());
      if (leaders.size() != topic.partitions().size()) {
        throw new IllegalArgumentException(
            "%s: %d partitions and %d designated leaders"
                .formatted(topic.name(), topic.partitions().size(), leaders.size()));
      }
      for (int index = 0; index < leaders.size(); index++) {
        TopicPartition id = new TopicPartition(topic.name(), topic.partitions().get(index));
        PlannedElection election =
            new PlannedElection(id, leaders.get(index), Optional.empty(), /* note= */ "");
        if (elections.put(id, election) != null) {
          throw new IllegalArgumentException(id + " is named twice");
        }
      }
    }
    return elections.values().stream().limit(RpcCodes.PARTITION_LIMIT).toList();
  }

  /** Refuses a request as a whole. */
  private static ElectLeadersResponseData failed(Request request, Errors error, Exception why) {
    PartitionResult result =
        new PartitionResult().setErrorCode(error.code()).setErrorMessage(why.getMessage());
    return answer(request, (topic, partition) -> result.duplicate()).setErrorCode(error.code());
  }

  private static ElectLeadersResponseData answer(
      Request request, BiFunction<String, Integer, PartitionResult> results) {
    List<ReplicaElectionResult> topics = new ArrayList<>();
    for (Topic topic : request.topics().orElse(List.of())) {
      topics.add(
          new ReplicaElectionResult()
              .setTopic(topic.name())
              .setPartitionResult(
                  topic.partitions().stream()
                      .map(partition ->
                          results.apply(topic.name(), partition).setPartitionId(partition))
                      .toList()));
    }
    return new ElectLeadersResponseData().setReplicaElectionResults(topics);
  }

  private static PartitionResult result(Optional<ElectionResult> result) {
    if (result.isEmpty()) {
      return new PartitionResult().setErrorCode(RpcCodes.REQUEST_LIMIT_REACHED);
    }
    ResultCode code = result.get().code();
    Errors error = error(code);
    return new PartitionResult()
        .setErrorCode(error.code())
        .setErrorMessage(error == Errors.NONE ? null : code + " " + result.get().detail());
  }

  /** Kafka has no errors for most of these. The message names the rule. */
  static Errors error(ResultCode code) {
    return switch (code) {
      case ELECTED -> Errors.NONE;
      case HAS_LEADER, CAME_BACK -> Errors.ELECTION_NOT_NEEDED;
      case OTHER_CLUSTER -> Errors.INVALID_CONFIG;
      case UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
      case NOT_A_REPLICA, CORDONED -> Errors.INVALID_REPLICA_ASSIGNMENT;
      case NOT_ONLINE, LOG_UNKNOWN, OTHER_LEADER -> Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE;
      case REASSIGNMENT, REASSIGNMENT_UNKNOWN -> Errors.REASSIGNMENT_IN_PROGRESS;
      // It may have happened, or was not begun: the caller has to look again.
      case NO_CONTROLLER, NOT_SERVING, NO_LEADER_YET, NOT_STARTED -> Errors.REQUEST_TIMED_OUT;
      default -> Errors.POLICY_VIOLATION;
    };
  }
}
