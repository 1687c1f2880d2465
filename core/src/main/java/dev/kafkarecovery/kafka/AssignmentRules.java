package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Reassignment.Completion;
import dev.kafkarecovery.cluster.Replica.Restriction;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.jspecify.annotations.Nullable;

/**
 * How this cluster's controller treats reassignments.
 *
 * @param completion empty if unknown
 * @param restricted brokers that are down and that an assignment may not be able to name
 * @param cordonBlocks false if the controller is known to accept assignments on cordoned brokers
 */
record AssignmentRules(
    Optional<Completion> completion, Map<Integer, Restriction> restricted, boolean cordonBlocks) {
  private static final String METADATA_VERSION = "metadata.version";
  private static final int KAFKA_3_8 = 20;
  private static final int KAFKA_4_3 = 30;
  private static final String PROBE = "kafka-recovery-console.check-broker-";

  /** What the metadata alone tells. */
  static AssignmentRules of(Collection<Broker> brokers) {
    Map<Integer, Restriction> restricted = new HashMap<>();
    for (Broker broker : brokers) {
      if (broker.state() == Broker.State.NOT_REGISTERED) {
        restricted.put(broker.id(), Restriction.UNREGISTERED);
      } else if (broker.state() == Broker.State.NOT_LIVE) {
        restricted.put(broker.id(), Restriction.POSSIBLY_UNREGISTERED);
      }
    }
    return new AssignmentRules(Optional.empty(), restricted, /* cordonBlocks= */ true);
  }

  /** Asks through a broker that reaches the controller. */
  static AssignmentRules read(
      BrokerConnection broker, Collection<Broker> brokers, Deadline deadline)
      throws BrokerException, InterruptedException {
    ApiVersionsResponseData versions = broker.requestVersions(deadline).data();
    Completion completion = completion(versions);
    if (completion == Completion.ZOOKEEPER) {
      // It knows neither unregistered nor cordoned brokers.
      return new AssignmentRules(Optional.of(completion), Map.of(), /* cordonBlocks= */ false);
    }
    Map<Integer, Restriction> restricted = new HashMap<>(of(brokers).restricted);
    List<Integer> down = brokers.stream().filter(listed -> !listed.live()).map(Broker::id).toList();
    // Checked first, so that the probe leaves no denials in the authorizer's log.
    if (!down.isEmpty() && new PermissionReader(broker, deadline).permits(AclOperation.CREATE)) {
      probe(broker, down, restricted, deadline);
    }
    var supported = versions.supportedFeatures().find(METADATA_VERSION);
    return new AssignmentRules(
        Optional.of(completion),
        restricted,
        supported == null || supported.maxVersion() > KAFKA_4_3);
  }

  /**
   * The controller's release is taken to lie between the finalized metadata version and the
   * broker's release. If those differ in their rule, the one that removes replicas sooner counts.
   */
  static Completion completion(ApiVersionsResponseData versions) {
    var finalized = versions.finalizedFeatures().find(METADATA_VERSION);
    var supported = versions.supportedFeatures().find(METADATA_VERSION);
    if (versions.apiKeys().find(ApiKeys.LEADER_AND_ISR.id) != null) {
      return Completion.ZOOKEEPER;
    }
    if (finalized == null || supported == null || finalized.maxVersionLevel() < KAFKA_3_8) {
      return Completion.ADDED;
    }
    return supported.maxVersion() < KAFKA_4_3
        ? Completion.ALL_TARGETS
        : Completion.ADDED_UNLESS_SHRINKING;
  }

  /**
   * Has the controller validate an assignment on each broker. Nothing can be created: the request
   * is validate-only, and each assignment is invalid because it names its broker twice.
   */
  private static void probe(
      BrokerConnection broker,
      List<Integer> down,
      Map<Integer, Restriction> restricted,
      Deadline deadline)
      throws BrokerException, InterruptedException {
    CreateTopicsRequestData request =
        new CreateTopicsRequestData()
            .setValidateOnly(true)
            .setTimeoutMs((int) deadline.remainingMs());
    for (int id : down) {
      CreatableTopic topic =
          new CreatableTopic()
              .setName(PROBE + id)
              .setNumPartitions(-1)
              .setReplicationFactor((short) -1);
      topic.assignments().add(new CreatableReplicaAssignment().setBrokerIds(List.of(id, id)));
      request.topics().add(topic);
    }
    var results =
        broker
            .send(new CreateTopicsRequest.Builder(request), CreateTopicsResponse.class, deadline)
            .data()
            .topics();
    for (int id : down) {
      var result = results.find(PROBE + id);
      if (result != null && result.errorCode() == Errors.INVALID_REPLICA_ASSIGNMENT.code()) {
        restricted.remove(id, Restriction.POSSIBLY_UNREGISTERED);
        ErrorCodes.ofController(Errors.INVALID_REPLICA_ASSIGNMENT, result.errorMessage())
            .refusedBroker()
            .ifPresent(refused -> restricted.put(id, refused.getValue()));
      }
    }
  }

  /** The partition with its reassignment and these rules. */
  PartitionState describe(
      PartitionState partition, Observed<Map<TopicPartition, Reassignment>> inFlight) {
    if (completion.isEmpty()
        && partition.offline()
        && inFlight.asOptional().filter(all -> all.containsKey(partition.id())).isPresent()) {
      // What a reorder does to it depends on the controller.
      return describe(
          partition,
          Observed.unknown(Reason.NOT_RESPONDING, "the controller's release is unknown"));
    }
    PartitionState moving =
        partition.withReassignment(inFlight.map(all -> withCompletion(all.get(partition.id()))));
    return restricted.isEmpty() && cordonBlocks
        ? moving
        : moving.mapReplicas(replica ->
            replica.withRestriction(
                Optional.ofNullable(restricted.get(replica.broker()))
                    .or(replica::restriction)
                    .filter(kind -> cordonBlocks || kind != Restriction.CORDONED)));
  }

  private Reassignment withCompletion(@Nullable Reassignment listed) {
    return listed == null
        ? Reassignment.NONE
        : new Reassignment(listed.adding(), listed.removing(), completion);
  }
}
