package dev.kafkarecovery.node.log;

import java.util.List;
import java.util.Optional;

/**
 * What running nodes log in an incident. None keeps a node from starting; each has a next step.
 * Those without keywords are found by {@link TrafficErrors}.
 */
enum OrdinaryEvent {
  OFFLINE(
      "partitions without a leader",
      "Its log tells of partitions that had no leader. Run kafka-recovery check with --bootstrap-server: it shows which are still offline, and which broker to bring back.",
      "Failed to elect leader for partition",
      "from OfflinePartition to OnlinePartition",
      "NoReplicaOnlineException",
      "No broker in ISR",
      "LeaderNotAvailableException",
      "LeadersNotAvailableException",
      "LEADER_NOT_AVAILABLE",
      "new leader -1",
      "-> -1, leaderEpoch"),
  TOO_FEW_IN_SYNC(
      "too few replicas in sync",
      "Its log tells of replicas that were out of sync. Run kafka-recovery check with --bootstrap-server: it shows which partitions refuse writes, and why.",
      "NotEnoughReplicas",
      "NOT_ENOUGH_REPLICAS",
      "Shrinking ISR"),
  TRUNCATION(
      "a truncation",
      "Its log tells of a truncation, which is usual after a change of leader, but removes acknowledged records after an unclean election. Before you start a stopped broker, run kafka-recovery check with --bootstrap-server and this log: it looks for such elections.",
      "Truncating to ",
      "Truncating partition",
      "Truncating log",
      "below high watermark",
      "Truncate and start at offset"),
  OTHER_BROKER(
      "the connection to a leader",
      "Its log tells of a leader that it could not fetch from. Run kafka-recovery check with --bootstrap-server: it shows which brokers are down.",
      "Error in response for fetch request",
      "Error sending fetch request",
      "NotLeaderOrFollowerException",
      "NotLeaderForPartitionException"),
  LOST_CONNECTION(
      "a lost connection",
      "Its log tells of a connection that ended or failed, which is usual when a client or another node stops. Run kafka-recovery check with --bootstrap-server: it shows which brokers are down."),
  LEADER_CHANGE(
      "a change of leader",
      "Its log tells of a request that met a change of leader or topic. Kafka repeats such a request. Run kafka-recovery check with --bootstrap-server: it shows the replicas that stay behind.",
      "from OnlinePartition to OnlinePartition"),
  REFUSED_WRITE(
      "a producer's refused write",
      "Its log tells of a write that it refused, such as one out of sequence or from a fenced producer. That does not stop a broker. If producers keep failing, run kafka-recovery check with --bootstrap-server."),
  CONTROLLER_CHANGE(
      "a request to an inactive controller",
      "Its log tells of a request that reached a controller which was not the active one. That is usual for a moment. If it lasts, run kafka-recovery quorum.",
      "NotControllerException",
      "ControllerMovedException"),
  STALE_EPOCH(
      "a request from before its registration",
      "Its log tells of a request with an earlier broker epoch, which it repeats. That is usual during a start. If it lasts, run kafka-recovery check with --bootstrap-server.",
      "STALE_BROKER_EPOCH. Retrying"),
  WRONG_PROTOCOL(
      "a client with another protocol",
      "Its log tells of a client that spoke TLS or HTTP to a plaintext listener, sent too large a request, or failed its TLS handshake. That does not stop a broker. Compare that client's security.protocol and certificates with the listener's.",
      "InvalidReceiveException",
      "(SSL handshake failed)"),
  NO_LOGIN(
      "a client without a login",
      "Its log tells of a client that did not log in. If this tool gets no answer, give it the login with --command-config.",
      "during SASL handshake"),
  SHUTDOWN(
      "a shutdown",
      "Its log tells of a broker that was shutting down. The lines before it, or its service manager, say why. Before you start it, run kafka-recovery check with --bootstrap-server and its disk.",
      "controlled shutdown",
      "Controlled shutdown",
      "besides shutting down brokers",
      "] shutting down",
      "], shutting down",
      "to SHUTTING_DOWN",
      "shut down completed");

  private static final List<OrdinaryEvent> ALL = List.of(values());

  private final String subject;
  private final String step;

  @SuppressWarnings("ImmutableEnumChecker") // It is made by List.of.
  private final List<String> keywords;

  OrdinaryEvent(String subject, String step, String... keywords) {
    this.subject = subject;
    this.step = step;
    this.keywords = List.of(keywords);
  }

  static Optional<OrdinaryEvent> in(LogLine line) {
    // A leader that shuts down without a successor is reported in the words of a failed election.
    if (line.contains("ControlledShutdownPartitionLeaderElectionStrategy")) {
      return Optional.of(SHUTDOWN);
    }
    for (OrdinaryEvent event : ALL) {
      if (line.containsAny(event.keywords)) {
        return Optional.of(event);
      }
    }
    return Optional.empty();
  }

  /** The event that an error tells of. Its innermost exception may be empty. */
  static Optional<OrdinaryEvent> ofError(String firstLine, String rootCause) {
    LogLine line = new LogLine(firstLine);
    LogLine cause = new LogLine(rootCause);
    return in(cause).or(() -> in(line)).or(() -> TrafficErrors.of(line, cause));
  }

  String subject() {
    return subject;
  }

  String step() {
    return step;
  }
}
