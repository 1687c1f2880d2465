package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.Controllers.Member;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Reassignment.Completion;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeQuorumResponse;

/**
 * Asks for positive evidence that a controller is active. Only the leader of a quorum answers
 * DescribeQuorum. Other reads prove nothing: since Kafka 4.0, a controller that has lost its
 * majority goes on answering them.
 */
record QuorumLeader(BrokerClient brokers) {
  /** A few times the voters' fetch timeout, so that a pause for garbage collection is no fault. */
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);

  private static final Backoff DURING_ELECTION = new Backoff(100, 500);

  /**
   * Waits for an election, if one is under way.
   *
   * @return unknown with {@link Reason#NOT_RESPONDING} if no controller is active
   */
  Observed<Controllers> read(Node source, Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    Observed<Controllers> answer = ask(source, deadline);
    for (int attempt = 0; answer.isUnknown(Reason.NOT_RESPONDING); attempt++) {
      Duration pause = DURING_ELECTION.after(attempt);
      if (deadline.remaining().compareTo(pause.multipliedBy(2)) < 0) {
        break;
      }
      Thread.sleep(pause.toMillis());
      answer = ask(source, deadline);
    }
    return answer;
  }

  boolean zooKeeper(Node source, Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return BrokerClient.await(
            brokers.ask(source, broker -> zooKeeper(broker.requestVersions(deadline).data())),
            deadline)
        .asOptional()
        .orElse(false);
  }

  private static boolean zooKeeper(ApiVersionsResponseData versions) {
    return AssignmentRules.completion(versions) == Completion.ZOOKEEPER;
  }

  private Observed<Controllers> ask(Node source, Deadline deadline) throws InterruptedException {
    return BrokerClient.await(brokers.ask(source, broker -> describe(broker, deadline)), deadline)
        .flatMap(answer -> answer);
  }

  private static Observed<Controllers> describe(BrokerConnection broker, Deadline deadline)
      throws BrokerException, InterruptedException {
    ApiVersionsResponseData versions = broker.requestVersions(deadline).data();
    if (zooKeeper(versions)) {
      return Observed.known(Controllers.ZOOKEEPER);
    }
    if (versions.apiKeys().find(ApiKeys.DESCRIBE_QUORUM.id) == null) {
      return Observed.unknown(Reason.UNSUPPORTED, "the broker does not offer DescribeQuorum");
    }
    DescribeQuorumRequest.Builder request =
        new DescribeQuorumRequest.Builder(
            DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION));
    DescribeQuorumResponseData answer =
        broker.send(request, DescribeQuorumResponse.class, deadline).data();
    if (answer.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
      return Observed.unknown(Reason.NOT_AUTHORIZED, "missing DESCRIBE permission on the cluster");
    }
    for (DescribeQuorumResponseData.TopicData topic : answer.topics()) {
      for (DescribeQuorumResponseData.PartitionData quorum : topic.partitions()) {
        if (quorum.errorCode() == Errors.NONE.code() && !quorum.currentVoters().isEmpty()) {
          return controllers(quorum, answer.nodes());
        }
      }
    }
    return Observed.unknown(Reason.NOT_RESPONDING, "the quorum has no leader");
  }

  static Observed<Controllers> controllers(
      DescribeQuorumResponseData.PartitionData quorum,
      DescribeQuorumResponseData.NodeCollection nodes) {
    // The leader reports the current time as its own last fetch.
    long now =
        quorum.currentVoters().stream()
            .mapToLong(DescribeQuorumResponseData.ReplicaState::lastFetchTimestamp)
            .max()
            .orElse(-1);
    List<Member> voters = members(quorum.currentVoters(), nodes, now);
    long following = voters.stream().filter(Member::following).count();
    boolean uncommitted =
        quorum.highWatermark() >= 0
            && voters.stream().anyMatch(voter -> voter.endOffset() > quorum.highWatermark());
    if (following <= voters.size() / 2 && uncommitted) {
      // Before Kafka 3.7 such a leader does not resign.
      return Observed.unknown(Reason.NOT_RESPONDING, "the quorum's leader has no majority");
    }
    return Observed.known(
        new Controllers(
            /* zooKeeper= */ false,
            quorum.leaderId(),
            quorum.leaderEpoch(),
            voters,
            members(quorum.observers(), nodes, now)));
  }

  private static List<Member> members(
      List<DescribeQuorumResponseData.ReplicaState> replicas,
      DescribeQuorumResponseData.NodeCollection nodes,
      long now) {
    List<Member> members = new ArrayList<>();
    for (DescribeQuorumResponseData.ReplicaState replica : replicas) {
      Uuid directory = replica.replicaDirectoryId();
      DescribeQuorumResponseData.Node node = nodes.find(replica.replicaId());
      String address = "";
      if (node != null && !node.listeners().isEmpty()) {
        DescribeQuorumResponseData.Listener listener = node.listeners().iterator().next();
        address = BrokerClient.address(new Node(node.nodeId(), listener.host(), listener.port()));
      }
      members.add(
          new Member(
              replica.replicaId(),
              directory.equals(Uuid.ZERO_UUID) ? "" : directory.toString(),
              address,
              replica.logEndOffset(),
              now - replica.lastFetchTimestamp() < FETCH_TIMEOUT.toMillis()));
    }
    members.sort(Comparator.comparingInt(Member::id));
    return members;
  }
}
