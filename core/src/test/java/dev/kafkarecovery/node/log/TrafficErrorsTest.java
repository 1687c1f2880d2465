package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BrokerRecovery;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrafficErrorsTest {
  private static final String STARTED = "INFO Kafka Server started";
  private static final String APPEND = "ERROR Error processing append operation on partition a-0";
  private static final String TOO_FEW = "org.apache.kafka.common.errors.NotEnoughReplicasException";
  private static final String FAULT = "java.lang.IllegalStateException: odd";

  private static BrokerRecovery afterStart(String... lines) {
    return Logs.verdict(3, Logs.read(STARTED + "\n" + String.join("\n", lines)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          WARN Error in response for fetch request | java.io.IOException: Connection to 2 was disconnected before the response was read | about a lost connection
          INFO Error sending fetch request to node 2: | java.io.IOException: Connection to b2:9092 (id: 2 rack: null) failed. | about a lost connection
          WARN Error when sending leader epoch request | java.net.SocketTimeoutException: Failed to connect within 30000 ms | about a lost connection
          ERROR Closing socket for 1-2-3 because of error | java.io.IOException: Broken pipe | about a lost connection
          ERROR Error for partition a-0 at offset 7 | org.apache.kafka.common.errors.UnknownTopicOrPartitionException | about a change of leader
          ERROR Error processing append operation | org.apache.kafka.common.errors.OutOfOrderSequenceException: Out of order | about a producer's refused write
          ERROR Error processing append operation | org.apache.kafka.common.errors.InvalidProducerEpochException: Epoch | about a producer's refused write
          ERROR Error processing append operation | org.apache.kafka.common.errors.NotEnoughReplicasException | about too few replicas in sync
          ERROR Error processing append operation | java.lang.IllegalStateException: odd | that were not understood
          WARN Error in response for fetch request | java.lang.IllegalStateException: odd | that were not understood
          ERROR Unexpected error occurred while processing data for partition a-0 | org.apache.kafka.common.errors.InvalidProducerEpochException | that were not understood
          ERROR Error while flushing log for a-0 | java.io.IOException: Connection reset by peer | that were not understood
          """)
  void an_exception_is_ordinary_only_under_its_usual_message(
      String message, String exception, String errors) {
    assertThat(afterStart(message, exception).detail()).isEqualTo("its log shows errors " + errors);
  }

  @Test
  void later_traffic_does_not_hide_a_fault() {
    BrokerRecovery verdict = afterStart("ERROR In a task", FAULT, APPEND, TOO_FEW, APPEND, TOO_FEW);

    assertThat(verdict.detail()).isEqualTo("its log shows errors that were not understood");
    assertThat(verdict.start().notes()).singleElement().asString().contains(FAULT);
  }

  @Test
  void traffic_is_not_blamed_for_an_exit_after_a_fault() {
    BrokerRecovery verdict =
        afterStart("ERROR In a task", FAULT, APPEND, TOO_FEW, "ERROR Exiting Kafka");

    assertThat(verdict.start().faults().get(0).logLine()).startsWith(FAULT);
  }

  @Test
  void a_request_before_the_registration_is_ordinary() {
    ServerLog log =
        Logs.only(
            "ERROR [AssignmentsManager id=3] handleResponse: 1 assignments failed; global error: Response-level error: STALE_BROKER_EPOCH. Retrying.");

    assertThat(log.runs().get(0).errors().ordinaryEvent()).isPresent();
  }
}
