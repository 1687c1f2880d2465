package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.StartFault;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lines that accompany a failed start on real brokers, and are not its cause. */
final class FailedStartTest {
  private static final String REFUSED =
      "INFO Unable to register broker 2 because the controller returned error DUPLICATE_BROKER_REGISTRATION";
  private static final String DIRECTORY_FAILED =
      "ERROR Shutdown broker because the metadata log dir /data has failed";

  private static List<StartFault> faults(String... lines) {
    ServerLog log = Logs.only(lines);
    return log.runs().get(log.runs().size() - 1).faults();
  }

  @Test
  void bad_file_beside_the_metadata_log_is_the_only_cause() {
    assertThat(
            faults(
                REFUSED,
                "ERROR Error while reading checkpoint file /data/replication-offset-checkpoint",
                DIRECTORY_FAILED))
        .extracting(StartFault::cause)
        .containsExactly("checkpoint");
  }

  @Test
  void directory_that_fails_for_no_known_reason_is_not_guessed_at() {
    assertThat(faults(REFUSED, DIRECTORY_FAILED))
        .extracting(StartFault::cause)
        .containsExactly("unknown");
  }

  @Test
  void refused_registration_counts_once_the_broker_gives_up_on_it() {
    assertThat(
            faults(
                REFUSED,
                "ERROR Shutting down because we were unable to register with the controller quorum."))
        .extracting(StartFault::cause)
        .containsExactly("id-in-use");
  }

  @Test
  void a_controller_that_fails_is_the_cause_only_if_the_broker_gives_up() {
    String failed =
        "INFO Unable to register broker 2 because the controller returned error UNKNOWN_SERVER_ERROR";
    assertThat(
            faults(
                REFUSED,
                failed,
                "ERROR Shutting down because we were unable to register with the controller quorum."))
        .extracting(StartFault::cause)
        .containsExactly("registration");
    assertThat(faults(failed, DIRECTORY_FAILED))
        .extracting(StartFault::cause)
        .containsExactly("unknown");
  }

  @Test
  void java_that_is_too_old_replaces_the_cause_of_the_start_before() {
    assertThat(
            faults(
                "INFO Registered kafka:type=kafka.Log4jController MBean",
                "ERROR Error while reading checkpoint file /data/replication-offset-checkpoint",
                DIRECTORY_FAILED,
                "Error: LinkageError occurred while loading main class kafka.Kafka",
                "\tjava.lang.UnsupportedClassVersionError: kafka/Kafka has been compiled by a more recent version"))
        .extracting(StartFault::cause)
        .containsExactly("release");
  }

  @Test
  void every_way_to_give_up_is_a_fault() {
    for (String line :
        List.of(
            "Error: Could not create the Java Virtual Machine.",
            "ERROR Shutting down because couldn't communicate offline log dir x with controllers",
            "ERROR Stopped due to fatal error with exit code 1")) {
      assertThat(faults(line)).as(line).extracting(StartFault::cause).containsExactly("unknown");
    }
  }

  @Test
  void only_a_lack_of_memory_is_blamed_on_the_heap() {
    assertThat(faults("Picked up JAVA_TOOL_OPTIONS: -XX:+ExitOnOutOfMemoryError")).isEmpty();
    assertThat(
            faults(
                "ERROR Exiting Kafka due to fatal exception",
                "java.lang.OutOfMemoryError: unable to create native thread"))
        .extracting(StartFault::cause)
        .containsExactly("threads");
    assertThat(faults("java.lang.OutOfMemoryError: Java heap space"))
        .extracting(StartFault::cause)
        .containsExactly("heap");
  }

  @Test
  void torn_end_of_the_metadata_log_is_healed() {
    String segment = "/data/__cluster_metadata-0/00000000000000000000.log";
    assertThat(
            faults(
                "WARN Found invalid messages in log segment " + segment + " at byte offset 190162.",
                "org.apache.kafka.common.errors.CorruptRecordException: Found record size 0 smaller than minimum record overhead (14) in file "
                    + segment,
                "ERROR Error while reading checkpoint file /data/replication-offset-checkpoint",
                DIRECTORY_FAILED))
        .extracting(StartFault::cause)
        .containsExactly("checkpoint");
  }

  @Test
  void empty_partition_metadata_is_told_from_the_frames() {
    assertThat(
            faults(
                "INFO Error while loading logs in /data/orders-0 in 3ms (1/2 completed in /data)",
                "ERROR Encountered fatal fault: Error starting LogManager",
                "java.lang.NullPointerException: Cannot invoke \"java.lang.CharSequence.length()\"",
                "\tat java.base/java.util.regex.Pattern.split(Pattern.java:1265)",
                "\tat org.apache.kafka.storage.internals.checkpoint.PartitionMetadataReadBuffer.read(PartitionMetadataReadBuffer.java:47)"))
        .extracting(StartFault::cause, StartFault::path)
        .containsExactly(tuple("partition-metadata", "/data/orders-0/partition.metadata"));
  }

  @Test
  void retry_hides_no_fatal_error_when_its_line_is_shortened_or_withheld() {
    for (String prefix : List.of("x".repeat(500), "pod=token-service-0")) {
      assertThat(faults(prefix + " " + REFUSED, DIRECTORY_FAILED))
          .extracting(StartFault::cause)
          .containsExactly("unknown");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "WARN Found a corrupted index file due to requirement failed: /data/replica.events-0/0.index",
        "ERROR requirement failed: negative size (kafka.log.Log)",
        "WARN Reporter is off\norg.apache.kafka.common.config.ConfigException: no URL\nINFO Completed load of log a-0",
        "WARN Reporter is off: java.net.BindException\nINFO Loaded 3 logs in 5ms",
        "ERROR Reporter is off: java.net.BindException\nINFO Kafka Server started",
        "[2025-01-10 08:00:00,000] WARN Reporter is off: java.net.BindException"
      })
  void line_after_which_kafka_carries_on_is_no_cause(String lines) {
    assertThat(
            faults(
                lines.startsWith("[") ? lines : "[2025-01-10 08:01:59,000] " + lines,
                "[2025-01-10 08:02:00,000] " + DIRECTORY_FAILED))
        .extracting(StartFault::cause)
        .containsExactly("unknown");
  }

  @Test
  void failed_directory_stays_the_cause_after_the_start_is_finished() {
    assertThat(
            faults(
                "ERROR Error while reading checkpoint file /data/replication-offset-checkpoint",
                "INFO Completed load of log a-0",
                "INFO Kafka Server started",
                DIRECTORY_FAILED))
        .extracting(StartFault::cause)
        .containsExactly("checkpoint");
  }

  @ParameterizedTest
  @CsvSource({
    "OFFLINE, ERROR Controller 1 failed to change state for partition a-0 from OfflinePartition to OnlinePartition",
    "TOO_FEW_IN_SYNC, org.apache.kafka.common.errors.NotEnoughReplicasException: The size of the current ISR",
    "TRUNCATION, WARN Truncating a-0 to offset 100 below high watermark 150",
    "TRUNCATION, INFO [UnifiedLog partition=a-0] Truncating to offset 100",
    "OTHER_BROKER, WARN Error in response for fetch request",
    "SHUTDOWN, INFO [KafkaServer id=3] Starting controlled shutdown"
  })
  void ordinary_line_leads_to_its_step(OrdinaryEvent event, String line) {
    BrokerRecovery verdict = Logs.verdict(3, Logs.read(line));

    assertThat(verdict.start().faults()).isEmpty();
    assertThat(verdict.start().notes()).containsOnlyOnce(event.step());
    assertThat(verdict.detail()).doesNotContain("not understood", "not a Kafka log");
  }
}
