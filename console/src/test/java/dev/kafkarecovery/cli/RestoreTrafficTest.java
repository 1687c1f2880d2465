package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.marker;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore into a compacted topic whose producers keep running. */
final class RestoreTrafficTest extends RestoreFixture {
  @BeforeEach
  void compact() {
    leader.config.put("cleanup.policy", "compact");
  }

  private void write(String records) {
    incident.leaderGets(plain(9, leader.end(PAY), records));
  }

  private void beforeNextBatch(Runnable race) {
    leader.script.add((id, batch) -> {
      race.run();
      return leader.write(id, batch);
    });
  }

  /** The restore dies when its next batch has landed just after these records. */
  private void killAfterRaceWith(String records) {
    leader.script.add((id, batch) -> {
      write(records);
      leader.write(id, batch);
      throw new IllegalStateException("killed");
    });
    assertThat(incident.produce().status()).isNotZero();
  }

  /** The restore dies with its next batch on the way. The result delivers that batch. */
  private Runnable killInFlight() {
    List<ByteBuffer> sent = new ArrayList<>();
    leader.script.add((id, batch) -> {
      sent.add(batch);
      throw new IllegalStateException("killed");
    });
    assertThat(incident.produce().status()).isNotZero();
    return () -> leader.write(PAY, sent.get(0));
  }

  private static MemoryRecords withHeaders(
      int epoch, long offset, String key, String value, Header... headers) {
    return MemoryRecords.withRecords(
        offset,
        Compression.NONE,
        epoch,
        new SimpleRecord(RestoreRig.WRITTEN_MS, Utils.utf8(key), Utils.utf8(value), headers));
  }

  private static Header header(String name, String value) {
    return new RecordHeader(name, Utils.utf8(value));
  }

  /** Opens a transaction, which ends only once the restore is waiting for it. */
  private void transaction(String records, ControlRecordType outcome) {
    incident.leaderGets(transactional(9, leader.end(PAY), 7, records));
    AtomicInteger asked = new AtomicInteger();
    leader.beforeLogEnd =
        () -> {
          if (asked.incrementAndGet() == 30) {
            incident.leaderGets(marker(9, leader.end(PAY), 7, outcome));
          }
        };
  }

  private JsonNode finding() {
    for (JsonNode finding :
        incident
            .rig
            .tools
            .run(RepairCommand::new, "check", "--output=json")
            .tree()
            .get("findings")) {
      if (finding.get("kind").asText().equals("KEYS_REPLACED")) {
        return finding;
      }
    }
    return MissingNode.getInstance();
  }

  private String named() {
    return finding().path("subjects").path(0).asText();
  }

  @Test
  void replaced_values_and_tombstones_are_written_again() throws Exception {
    incident.lose(plain(0, 10, "x=x1 y=y1 z="));
    beforeNextBatch(() -> write("x=x2 x=x3 other=o y= z=z2"));

    Rig.Run run = incident.produce();
    assertThat(incident.restored()).isEqualTo("x1 y1 null x3 null z2");
    assertThat(run.status()).isZero();
    assertThat(run.out()).contains("Produced 3 of 3", "Wrote 3 newer values again");
    Record copy = leader.produced(PAY).get(3);
    assertThat(copy.timestamp()).isEqualTo(RestoreRig.WRITTEN_MS);
    assertThat(copy.headers())
        .containsExactly(
            header("salvage.rewrite", "pay-0@9:11"), header("salvage.producer", "1000"));
    assertThat(named()).isEmpty();
    assertThat(incident.report()).contains("3 put back.");
  }

  @Test
  void rewrite_that_loses_its_own_race_is_repeated_before_the_next_batch() {
    leader.config.put("max.message.bytes", "400");
    incident.lose(plain(0, 10, "x=x1 y=y1 z=z1"));
    beforeNextBatch(() -> write("x=x2"));
    beforeNextBatch(() -> write("x=x3 y=y2"));

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("x1 x2 x3 z1");
  }

  @Test
  void key_that_wins_every_race_stays_named() {
    incident.lose(plain(0, 10, "x=x1"));
    for (int race = 0; race <= 50; race++) {
      beforeNextBatch(() -> write("x=new"));
    }

    assertThat(incident.produce().status()).isEqualTo(1);
    assertThat(named()).isEqualTo("pay-0: 'x'");
  }

  @ParameterizedTest
  @CsvSource({"COMMIT, x1 x2", "ABORT, x1"})
  void racing_transaction_is_written_again_only_if_it_commits(
      ControlRecordType outcome, String expected) {
    leader.properties.clear();
    incident.lose(plain(0, 10, "x=x1"));
    beforeNextBatch(() -> transaction("x=x2", outcome));

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"COMMIT, x1 z1", "ABORT, x1 y1 z1"})
  void transaction_that_has_a_saved_key_is_awaited(ControlRecordType outcome, String expected) {
    leader.properties.clear();
    incident.lose(plain(0, 10, "x=x1 y=y1 z=z1"));
    transaction("y=y2", outcome);

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo(expected);
  }

  @Test
  void values_too_large_for_memory_are_fetched_again() {
    incident.lose(plain(0, 10, "x=x1"));
    beforeNextBatch(() ->
        incident.leaderGets(
            transactional(9, 10, 7, "big=" + "b".repeat(17 << 20) + " x=x2"),
            marker(9, 12, 7, ControlRecordType.COMMIT)));

    incident.produce();
    assertThat(incident.restored()).isEqualTo("x1 x2");
  }

  @Test
  void after_a_kill_the_keys_are_named_until_the_next_restore_has_written_them() {
    incident.lose(plain(0, 10, "x=x1 y=y1 z=z1"));
    killAfterRaceWith("x=x2 y=y2");
    assertThat(named()).isEqualTo("pay-0: 'x', 'y'");
    assertThat(finding().get("command").asText()).contains("produce saved --into-source-topic");
    write("y=y3");
    assertThat(named()).isEqualTo("pay-0: 'x'");

    killAfterRaceWith("x=x3");
    assertThat(named()).isEqualTo("pay-0: 'x'");
    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("x1 y1 z1 x2 x3");
    assertThat(named()).isEmpty();
  }

  @Test
  void console_finishes_a_restore_that_died_in_its_rewrite() throws Exception {
    incident.lose(plain(0, 10, "x=x1"));
    beforeNextBatch(() -> write("x=x2"));
    killAfterRaceWith("x=x3");
    HeadlessConsole console = incident.rig.console();
    console.select("keys in doubt");

    assertThat(console.press("c")).contains("may have left 1 key");
    console.press("restore keys", "enter");
    assertThat(incident.restored()).isEqualTo("x1 x2 x3");
    assertThat(console.settled()).doesNotContain("keys in doubt");
  }

  @Test
  void keys_whose_values_the_cleaner_may_have_removed_stay_named_as_text() throws Exception {
    incident.lose(plain(0, 10, "<b>=1 \u001b[2J=1 z=z1"));
    killAfterRaceWith("<b>=2");
    write("z=z2");
    leader.clean(PAY, 10);

    assertThat(incident.produce().status()).isEqualTo(1);
    assertThat(named()).isEqualTo("pay-0: '<b>', 0x1b5b324a");
    assertThat(incident.report()).contains("0x1b5b324a").doesNotContain("'<b>'");
    incident.rig.tools.run(RepairCommand::new, "dismiss", "keys", "--yes");
    assertThat(named()).isEmpty();
  }

  @Test
  void cleaned_tombstone_is_no_all_clear() {
    incident.lose(plain(0, 10, "x="));
    killAfterRaceWith("x=x2");
    leader.clean(PAY);

    incident.produce();
    assertThat(named()).isEqualTo("pay-0: any key of a saved tombstone");
  }

  @Test
  void late_batch_of_an_earlier_run_is_put_right() {
    incident.lose(plain(0, 10, "x=x1 y=y1"));
    beforeNextBatch(killInFlight());
    write("x=x2");

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("x1 y1 x2");
  }

  @Test
  void batch_that_lands_after_a_run_that_sent_nothing_is_named() {
    incident.lose(plain(0, 10, "x=x1"));
    Runnable arrival = killInFlight();
    write("x=x2");
    assertThat(incident.produce().status()).isZero();
    assertThat(named()).isEmpty();

    arrival.run();
    incident.rig.now = incident.rig.now.plus(Duration.ofHours(1));
    assertThat(named()).isEqualTo("pay-0: 'x'");
    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("x1 x2");
    assertThat(named()).isEmpty();
  }

  @Test
  void batch_that_never_lands_is_not_awaited_for_ever() {
    incident.lose(plain(0, 10, "x=x1"));
    killInFlight();
    write("x=x2");
    incident.produce();
    assertThat(incident.produce("--dry-run").out()).contains("interrupted restore");

    incident.rig.now = incident.rig.now.plus(Duration.ofHours(1));
    assertThat(named()).isEmpty();
    assertThat(incident.produce("--dry-run").out()).doesNotContain("interrupted restore");
  }

  @Test
  void late_batch_loses_its_sequence_to_a_run_with_another_lock_file() throws Exception {
    incident.lose(plain(0, 10, "x=x1 y=y1"));
    Runnable arrival = killInFlight();
    Files.delete(folder.resolve("saved/restore.lock"));
    write("x=x2");

    assertThat(incident.produce().status()).isZero();
    assertThatThrownBy(arrival::run).hasMessageContaining("out of order");
    assertThat(incident.restored()).isEqualTo("y1");
  }

  @Test
  void value_with_copied_headers_is_newer_than_every_saved_one() {
    leader.config.put("max.message.bytes", "400");
    incident.lose(plain(0, 10, "x=x1 y=y1 x=x2"));
    leader.script.add(leader::write);
    beforeNextBatch(() ->
        incident.leaderGets(withHeaders(9, 11, "x", "x3", leader.produced(PAY).get(0).headers())));

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("x1 y1");
  }

  @ParameterizedTest
  @CsvSource({"other, x2", "salvage.inherited, ''"})
  void a_copy_of_a_copy_is_as_old_as_its_original_unless_an_application_wrote_it(
      String between, String restored) {
    incident.lose(plain(0, 10, "x=x1 x=x2"));
    incident.leaderGets(
        withHeaders(
            9,
            10,
            "x",
            "x1",
            header("salvage.position", "pay-0@0:10"),
            header(between, "true"),
            header("salvage.position", "pay-0@5:10")));

    assertThat(incident.produce().status()).isZero();

    assertThat(incident.restored()).isEqualTo(restored);
  }

  @Test
  void saved_value_with_copied_headers_is_no_duplicate() {
    leader.config.put("max.message.bytes", "500");
    incident.lose(
        plain(0, 10, "x=x1"),
        withHeaders(
            0,
            11,
            "x",
            "x2",
            header("salvage.position", "pay-0@0:10"),
            header("salvage.producer", "5")));

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("x1 x2");
    assertThat(leader.produced(PAY).get(1).headers())
        .containsSequence(
            header("salvage.inherited", "true"), header("salvage.position", "pay-0@0:11"));
  }

  @Test
  void saved_record_with_a_rewrite_header_is_no_rewrite() {
    incident.lose(withHeaders(0, 10, "x", "x1", header("salvage.rewrite", "other-0@0:99")));
    killAfterRaceWith("x=x2");

    assertThat(named()).isEqualTo("pay-0: 'x'");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void finishing_the_keys_restores_no_dismissed_record(boolean inConsole) throws Exception {
    leader.config.put("max.message.bytes", "400");
    incident.lose(plain(0, 10, "x=x1 y=y1"));
    killAfterRaceWith("x=x2");
    incident.rig.tools.run(RepairCommand::new, "dismiss", "records", "--yes");

    if (inConsole) {
      HeadlessConsole console = incident.rig.console();
      console.select("keys in doubt");
      assertThat(console.press("c")).contains("Dismissed records");
      console.press("restore keys", "enter");
    } else {
      assertThat(incident.produce().out()).contains("Dismissed records");
    }
    assertThat(incident.restored()).isEqualTo("x1 x2");
    assertThat(named()).isEmpty();

    incident.produce();
    assertThat(incident.restored()).isEqualTo("x1 x2 y1");
  }

  @Test
  void keys_of_a_deleted_topic_do_not_keep_dismissed_records_out() {
    incident.lose(plain(0, 10, "x=x1"));
    killAfterRaceWith("x=x2");
    incident.rig.tools.run(RepairCommand::new, "dismiss", "records", "--yes");
    leader.create(PAY, "recreated", 0);
    incident.rig.cluster.put(
        RestoreRig.pay().topicId("recreated").alive(1, "0:10").leader(1).isr(1));

    assertThat(named()).isEmpty();
    incident.produce();
    assertThat(incident.restored()).isEqualTo("x1");
  }

  @Test
  void recent_records_from_before_the_election_are_no_traffic() {
    incident.rig.now = Instant.ofEpochMilli(RestoreRig.WRITTEN_MS);
    incident.lose(plain(0, 10, "x=x1"), plain(0, 11, "y=y1"));
    incident.leaderGets(plain(0, 10, "x=x1"));
    assertThat(incident.produce("--dry-run").err()).doesNotContain("Being written");

    write("other=now");
    assertThat(incident.produce("--dry-run").err()).contains("Being written: pay-0");
  }

  @Test
  void batch_that_is_outdated_at_its_retry_is_not_sent() {
    leader.properties.clear();
    leader.config.put("max.message.bytes", "400");
    incident.lose(plain(0, 10, "x=x1 y=y1 z=z1"));
    leader.script.add(leader::write);
    leader.script.add((id, batch) -> {
      write("y=y2");
      throw new TopicClient.Failure(Answer.Status.UNKNOWN, "NETWORK_EXCEPTION", "no response");
    });

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("x1 z1");
  }

  @Test
  void review_names_a_target_that_is_being_written_and_the_restore_ends() throws Exception {
    incident.lose(plain(0, 10, "x=x1"));
    write("other=an-hour-ago");
    assertThat(incident.produce("--dry-run").err()).doesNotContain("Being written");

    leader.beforeLogEnd = () -> write("other=now");
    HeadlessConsole console = incident.rig.console("--read-only");
    console.select("1 saved record");
    assertThat(console.press("c")).contains("Being written: pay-0");
    assertThat(incident.produce().err()).contains("Being written: pay-0");
    assertThat(incident.restored()).isEqualTo("x1");
  }

  @Test
  void new_records_are_read_once() {
    incident.lose(plain(0, 10, "x=x1 y=y1 z=z1"));
    incident.leaderGets(
        plain(9, 10, "x=x2"),
        transactional(9, 11, 7, "y=y2"),
        marker(9, 12, 7, ControlRecordType.COMMIT));
    List<Long> fetches = new ArrayList<>();
    leader.beforeFetch = fetches::add;

    incident.produce();
    assertThat(incident.restored()).isEqualTo("z1");
    assertThat(fetches).containsExactly(10L, 11L, 12L);
  }

  @Test
  void reading_reports_how_far_it_is() {
    incident.lose(plain(0, 10, "x=x1"));
    write("a=1 b=2");
    write("c=3");
    List<String> seen = new ArrayList<>();
    leader.beforeFetch =
        offset -> {
          Activity.Progress now = Activity.current().progress();
          now.share()
              .ifPresent(share -> seen.add(now.title() + " " + share.done() + "/" + share.total()));
        };

    incident.produce();
    assertThat(seen)
        .containsExactly(
            "Reading the new records of pay-0 0/3", "Reading the new records of pay-0 2/3");
  }

  @Test
  void log_that_was_truncated_after_the_review_is_read_again() throws Exception {
    incident.lose(plain(0, 10, "x=x1 y=y1"));
    write("x=x2");
    HeadlessConsole console = incident.rig.console();
    console.select("2 saved records");
    console.press("c");
    leader.clean(PAY);
    leader.leaderEpoch = 10;
    incident.leaderGets(plain(10, 10, "y=y2"));

    console.press("restore 1", "enter");
    assertThat(incident.restored()).isEqualTo("x1");
  }
}
