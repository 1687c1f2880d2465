package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.CoordinatorFault;
import java.util.Optional;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** What Kafka's error codes say about a change. */
final class ErrorCodes {
  private ErrorCodes() {}

  /** For elections and reassignments. */
  static Answer ofController(Errors error, @Nullable String message) {
    Status status =
        switch (error) {
          case NONE -> Status.DONE;
          case ELECTION_NOT_NEEDED -> Status.NOT_NEEDED;
          case NOT_CONTROLLER, THROTTLING_QUOTA_EXCEEDED, BROKER_NOT_AVAILABLE -> Status.NOT_TAKEN;
          case POLICY_VIOLATION -> Status.TOO_LARGE;
          // Whoever stopped waiting may have gone on with it.
          case REQUEST_TIMED_OUT, UNKNOWN_SERVER_ERROR, NETWORK_EXCEPTION -> Status.UNKNOWN;
          default -> Status.REFUSED;
        };
    return new Answer(status, error.name(), Optional.ofNullable(message).orElse(""));
  }

  /** For records, markers, commits and settings. */
  static Answer ofBroker(Errors error, String message) {
    Status status =
        switch (error) {
          case NONE -> Status.DONE;
          case NOT_ENOUGH_REPLICAS, UNKNOWN_TOPIC_OR_PARTITION -> Status.NOT_TAKEN;
          // A coordinator answers the latter once it has begun to abort.
          case UNKNOWN_SERVER_ERROR, CONCURRENT_TRANSACTIONS -> Status.UNKNOWN;
          // Even NOT_LEADER_OR_FOLLOWER can come after the append.
          default ->
              error.exception() instanceof RetriableException ? Status.UNKNOWN : Status.REFUSED;
        };
    return new Answer(status, error.name(), message);
  }

  /** What this error of a coordinator says about it. */
  static CoordinatorFault coordinatorFault(short errorCode) {
    return switch (Errors.forCode(errorCode)) {
      case COORDINATOR_LOAD_IN_PROGRESS -> CoordinatorFault.LOADING;
      case NOT_COORDINATOR -> CoordinatorFault.NOT_LOADED;
      default -> CoordinatorFault.NO_ANSWER;
    };
  }
}
