package dev.kafkarecovery.node.log;

import java.util.List;
import java.util.Optional;

/**
 * Recognizes the exceptions that clients and peers cause in any busy broker. An exception counts
 * only under the message that Kafka logs for a single request or connection: under another, such as
 * a follower's failure to append, the same one is a fault.
 */
final class TrafficErrors {
  private record Rule(OrdinaryEvent event, List<String> messages, List<String> exceptions) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              OrdinaryEvent.REFUSED_WRITE,
              List.of("Error processing append operation"),
              List.of(
                  "OutOfOrderSequenceException",
                  "DuplicateSequenceException",
                  "UnknownProducerIdException",
                  "InvalidProducerEpochException",
                  "ProducerFencedException",
                  "InvalidPidMappingException",
                  "InvalidTxnStateException",
                  "ConcurrentTransactionsException",
                  "TransactionCoordinatorFencedException",
                  "InvalidRecordException",
                  "InvalidTimestampException")),
          new Rule(
              OrdinaryEvent.LEADER_CHANGE,
              List.of("Error for partition", "Error getting offset for partition"),
              List.of(
                  "FencedLeaderEpochException",
                  "UnknownLeaderEpochException",
                  "UnknownTopicOrPartitionException",
                  "UnknownTopicIdException",
                  "OffsetNotAvailableException")),
          new Rule(
              OrdinaryEvent.LOST_CONNECTION,
              List.of("Closing socket for", "Error getting offset for partition"),
              List.of(
                  "IOException: Connection to ",
                  "was disconnected before the response was read",
                  "Client was shutdown before response was read",
                  "SocketTimeoutException: Failed to connect within",
                  "errors.DisconnectException",
                  "Exception: Connection reset",
                  "Exception: Broken pipe")));

  private TrafficErrors() {}

  /**
   * The event that a message tells of.
   *
   * @param line the first line that reports the error: below the level ERROR, that of its exception
   * @param rootCause the innermost exception
   */
  static Optional<OrdinaryEvent> of(LogLine line, LogLine rootCause) {
    boolean bareException = line.text().endsWith(rootCause.text()) && !line.contains("ERROR");
    for (Rule rule : RULES) {
      if (rootCause.containsAny(rule.exceptions())
          && (bareException || line.containsAny(rule.messages()))) {
        return Optional.of(rule.event());
      }
    }
    return Optional.empty();
  }
}
