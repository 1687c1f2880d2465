package dev.kafkarecovery.operation;

import java.time.Duration;

/**
 * How a plan is carried out.
 *
 * @param retries how often a request is sent again that no controller took
 * @param readTimeout for what is read right before an election
 * @param verifyTimeout how long a new leader may take to answer as such
 * @param chunk partitions in one request; the controller's limit is 10,000 records for one
 *     operation
 */
public record ExecutionSettings(
    int retries, Duration readTimeout, Duration verifyTimeout, int chunk) {
  public static final ExecutionSettings DEFAULT =
      new ExecutionSettings(3, Duration.ofSeconds(5), Duration.ofSeconds(20), 9_900);

  public ExecutionSettings withRetries(int number) {
    return new ExecutionSettings(number, readTimeout, verifyTimeout, chunk);
  }

  /** For one question about all partitions or groups. */
  public Duration checkTimeout() {
    return readTimeout.multipliedBy(2);
  }
}
