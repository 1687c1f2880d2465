package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which errors leave it open whether a change was made. */
final class ErrorCodesTest {
  @ParameterizedTest
  @CsvSource({
    "UNKNOWN_SERVER_ERROR,UNKNOWN",
    "REQUEST_TIMED_OUT,UNKNOWN",
    "NOT_ENOUGH_REPLICAS_AFTER_APPEND,UNKNOWN",
    "NOT_LEADER_OR_FOLLOWER,UNKNOWN",
    "NOT_ENOUGH_REPLICAS,NOT_TAKEN",
    "POLICY_VIOLATION,REFUSED",
    "GROUP_AUTHORIZATION_FAILED,REFUSED"
  })
  void a_failure_of_the_admin_client_is_classified_by_its_code(Errors error, Answer.Status expected)
      throws InterruptedException {
    KafkaFutureImpl<Void> change = new KafkaFutureImpl<>();
    change.completeExceptionally(error.exception());
    assertThat(AdminCalls.answer(KafkaFuture.allOf(change), "", Deadline.after(Duration.ZERO)))
        .extracting(Answer::status, Answer::error)
        .containsExactly(expected, error.name());
  }

  @Test
  void no_reply_is_unknown() throws InterruptedException {
    assertThat(
            AdminCalls.answer(new KafkaFutureImpl<>(), "", Deadline.after(Duration.ZERO)).status())
        .isEqualTo(Answer.Status.UNKNOWN);
  }
}
