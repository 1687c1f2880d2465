package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.WRITTEN_MS;
import static dev.kafkarecovery.cli.RestoreRig.marker;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.cli.RestoreRig.records;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static org.apache.kafka.common.record.internal.ControlRecordType.ABORT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicClient.Failure;
import dev.kafkarecovery.salvage.restore.RestoreLock;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore writes a prefix, once, in a form that the topic accepts. */
final class RestoreDeliveryTest extends RestoreFixture {

  private void oneRecordPerBatch() {
    leader.config.put("max.message.bytes", "400");
  }

  private void failSecondRequest(RuntimeException failure) {
    oneRecordPerBatch();
    leader.script.add(leader::write);
    leader.script.add((id, batch) -> {
      throw failure;
    });
  }

  private static Failure timeout() {
    return new Failure(Answer.Status.UNKNOWN, "NETWORK_EXCEPTION", "no response");
  }

  @Test
  void records_keep_their_content_and_name_their_origin() throws Exception {
    Header[] own = {new RecordHeader("own", Utils.utf8("1"))};
    incident.lose(
        MemoryRecords.withRecords(
            10L, Compression.NONE, 0, new SimpleRecord(5_000, null, Utils.utf8("a"), own)));

    assertThat(incident.produce().status()).isZero();
    Record record = leader.produced(PAY).get(0);
    assertThat(record.timestamp()).isEqualTo(5_000);
    assertThat(record.hasKey()).isFalse();
    assertThat(record.headers())
        .extracting(header -> header.key() + "=" + Utils.utf8(header.value()))
        .containsExactly(
            "own=1",
            "salvage.position=pay-0@0:10",
            "salvage.broker=3",
            "salvage.topic=pay",
            "salvage.partition=0",
            "salvage.offset=10",
            "salvage.epoch=0",
            "salvage.source=fake-cluster/cGF5AAAAAAAAAAAAAAAAAA",
            "salvage.producer=1000");
  }

  @Test
  void first_failure_stops_the_partition_and_is_named() throws Exception {
    incident.lose(plain(0, 10, "a b c"));
    failSecondRequest(new Failure(Answer.Status.REFUSED, "TOPIC_AUTHORIZATION_FAILED", "denied"));

    Rig.Run run = incident.produce();
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("WRITE").doesNotContain("in-sync");
    assertThat(incident.restored()).isEqualTo("a");
    assertThat(incident.tables()).contains("| 11-12 | 2 | can be restored");
    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("a b c");
  }

  @Test
  void run_that_dies_is_in_the_report() throws Exception {
    incident.lose(plain(0, 10, "a b c"));
    failSecondRequest(new IllegalStateException("killed"));
    incident.produce();

    assertThat(incident.rig.console("--read-only").press("l"))
        .contains("up to 2 saved, at least 1 put back");
    incident.produce();
    assertThat(incident.report()).contains("3 put back.");
  }

  @Test
  void lost_response_causes_no_duplicate_even_if_the_broker_forgot_the_producer() throws Exception {
    incident.lose(plain(0, 10, "a b"));
    leader.properties.clear();
    leader.remembersProducers = false;
    leader.script.add((id, batch) -> {
      leader.write(id, batch);
      throw timeout();
    });

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("a b");
  }

  @ParameterizedTest
  @CsvSource({"400, --verbose, a b c", "9000, --verbose, a b c", "400, --with-aborted, a x b c"})
  void late_request_of_an_earlier_run_is_neither_repeated_nor_mistaken(
      String size, String option, String expected) {
    incident.lose(transactional(0, 10, 7, "x"), marker(0, 11, 7, ABORT), plain(0, 12, "a b c"));
    oneRecordPerBatch();
    leader.script.add((id, late) -> {
      leader.script.add((same, batch) -> {
        leader.write(id, late);
        return leader.write(id, batch);
      });
      throw timeout();
    });
    assertThat(incident.produce().status()).isEqualTo(1);

    leader.config.put("max.message.bytes", size);
    assertThat(incident.produce(option).status()).isZero();
    assertThat(incident.restored()).isEqualTo(expected);
  }

  @Test
  void second_restore_of_a_directory_is_refused() throws Exception {
    incident.lose(plain(0, 10, "a"));
    RestoreLock first = RestoreLock.acquire(List.of(folder.resolve("saved")), folder);
    assertThat(incident.produce().err()).contains("another restore of saved is running");
    first.close();

    assertThat(incident.produce().out()).contains("Produced 1 of 1");
  }

  @Test
  void dry_run_writes_no_file() throws Exception {
    incident.lose(plain(0, 10, "a"));
    List<String> before = incident.rig.tools.files();
    String journal = incident.rig.state(".jsonl");

    assertThat(incident.produce("--dry-run").status()).isZero();
    assertThat(incident.rig.tools.files()).isEqualTo(before);
    assertThat(incident.rig.state(".jsonl")).isEqualTo(journal);
  }

  @Test
  void compression_is_kept_and_a_record_that_cannot_fit_ends_the_prefix() throws Exception {
    leader.config.putAll(Map.of("max.message.bytes", "2000", "compression.type", "uncompressed"));
    incident.lose(
        MemoryRecords.withRecords(
            10L, Compression.lz4().build(), 0, records("a " + "x".repeat(50_000) + " b")));

    assertThat(incident.produce("--dry-run").err())
        .contains("2 records of 1 partition", "max.message.bytes is 2000");
    incident.produce();
    assertThat(incident.restored()).isEqualTo("a");
    leader.config.put("compression.type", "producer");
    assertThat(incident.produce().status()).isZero();
    assertThat(leader.batches(PAY).get(1).compressionType()).isEqualTo(CompressionType.LZ4);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "retention.ms",
        "message.timestamp.before.max.ms",
        "message.timestamp.difference.max.ms"
      })
  void old_timestamps_are_found_before_the_question_and_can_be_replaced(String setting) {
    incident.lose(plain(0, 10, "a"));
    leader.config.put(setting, "20000");
    Rig.Run refused = incident.produce();
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).contains(setting + "=20000", "--new-timestamps");

    incident.rig.tools.terminal = true;
    incident.rig.tools.input = "y\ny\n";
    incident.rig.tools.run(SalvageCommand::new, "produce", "@saved", "--into-source-topic");
    Record record = leader.produced(PAY).get(0);
    assertThat(record.timestamp()).isEqualTo(WRITTEN_MS + 3_600_000);
    assertThat(record.headers())
        .contains(new RecordHeader("salvage.timestamp", Utils.utf8("" + WRITTEN_MS)));
  }

  @Test
  void minimum_isr_is_capped_by_the_replica_count() throws Exception {
    incident.lose(plain(0, 10, "a"));
    leader.config.put("min.insync.replicas", "2");
    leader.inSync = 1;
    assertThat(incident.produce().err())
        .contains(
            "1 of 2 required in-sync replicas", "kafka-recovery check --bootstrap-server b:9092");

    leader.replicas = 1;
    assertThat(incident.produce().out()).contains("Produced 1 of 1");
  }

  @Test
  void missing_permission_is_found_before_the_question() throws Exception {
    incident.lose(plain(0, 10, "a"));
    leader.denied.add("WRITE");

    assertThat(incident.produce("--dry-run").err())
        .contains("missing WRITE permission on topic pay");
  }

  @Test
  void plain_run_adds_no_headers_and_says_where_to_resume() throws Exception {
    incident.lose(plain(0, 10, "a b c"));
    failSecondRequest(timeout());

    assertThat(incident.produce("--plain").err()).contains("--resume-after pay-0@0:10");
    incident.produce("--plain", "--resume-after", "pay-0@0:10");
    assertThat(incident.restored()).isEqualTo("a b c");
    assertThat(leader.produced(PAY)).allMatch(record -> record.headers().length == 0);
  }

  @Test
  void minimum_isr_is_not_capped_before_kafka_3_7() throws Exception {
    incident.lose(plain(0, 10, "a"));
    leader.config.put("min.insync.replicas", "2");
    leader.inSync = 1;
    leader.replicas = 1;
    leader.capsMinIsr = false;
    assertThat(incident.produce("--dry-run").status()).isEqualTo(1);
  }

  @Test
  void a_topic_that_stamps_records_gets_the_original_time_in_a_header() {
    incident.lose(plain(0, 10, "a"));
    leader.config.put("message.timestamp.type", "LogAppendTime");
    incident.produce();
    assertThat(leader.produced(PAY).get(0).headers())
        .contains(new RecordHeader("salvage.timestamp", Utils.utf8("" + WRITTEN_MS)));
  }
}
