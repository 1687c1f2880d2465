package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.WRITTEN_MS;
import static dev.kafkarecovery.cli.RestoreRig.idempotent;
import static dev.kafkarecovery.cli.RestoreRig.marker;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static org.apache.kafka.common.record.internal.ControlRecordType.ABORT;
import static org.apache.kafka.common.record.internal.ControlRecordType.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.salvage.Unrestored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which salvaged records a restore writes, and what it says about the others. */
final class RestoreChoiceTest extends RestoreFixture {

  private IncidentLog log() {
    return new IncidentLog(
        new JournalStore(
            Optional.empty(),
            folder.resolve("state/kafka-recovery-console"),
            folder,
            Clock.fixed(Instant.ofEpochMilli(WRITTEN_MS), ZoneOffset.UTC)),
        FakeCluster.ID);
  }

  private long unrestored() {
    return log().history().unrestored().stream().mapToLong(Unrestored::records).sum();
  }

  @Test
  void resent_batches_are_matched_by_sequence_even_if_split() throws Exception {
    incident.lose(idempotent(0, 10, 7, 0, "b"), idempotent(0, 11, 7, 1, "b c"));
    incident.leaderGets(idempotent(9, 10, 7, 1, "b"), idempotent(9, 11, 7, 2, "c"));

    assertThat(incident.produce("--skip-possibly-resent").out())
        .contains("2 resent by their producer");
    assertThat(incident.restored()).isEqualTo("b");
    assertThat(incident.tables())
        .contains(
            "3 records were truncated: 1 put back, 2 left out.",
            "| 11-12 | 2 | resent by their producer");
  }

  @Test
  void equal_content_from_another_session_is_possibly_resent() throws Exception {
    incident.lose(plain(0, 10, "a b"), idempotent(0, 12, 7, 0, "c d"));
    incident.leaderGets(plain(9, 10, "b"), idempotent(9, 11, 8, 0, "d"));

    assertThat(incident.produce("--dry-run").out())
        .contains("Dry run: 4 records", "Put back: 2 that", "2 possibly resent");
    assertThat(unrestored()).isEqualTo(4);
    incident.produce("--skip-possibly-resent");
    assertThat(incident.restored()).isEqualTo("a c");
    assertThat(unrestored()).isZero();
  }

  @Test
  void records_that_the_leader_kept_after_all_are_not_restored() throws Exception {
    incident.lose(plain(0, 10, "a"), plain(0, 11, "b"));
    incident.leaderGets(plain(0, 10, "a"));

    assertThat(incident.produce().out()).contains("1 not truncated on the leader");
    assertThat(incident.restored()).isEqualTo("b");
  }

  @Test
  void records_in_a_hole_of_the_leaders_log_are_restored() throws Exception {
    incident.lose(plain(0, 10, "a"), plain(0, 11, "b"), plain(0, 12, "c"));
    incident.leaderGets(plain(0, 10, "a"));
    incident.leaderGets(plain(0, 12, "c"));

    incident.produce();
    assertThat(incident.restored()).isEqualTo("b");
  }

  @Test
  void records_in_whose_place_the_leader_has_kept_older_ones_are_restored() throws Exception {
    incident.lose(plain(2, 10, "a"), plain(2, 11, "b"));
    incident.leaderGets(plain(0, 10, "older"));
    incident.leaderGets(plain(2, 11, "b"));

    incident.produce();
    assertThat(incident.restored()).isEqualTo("a");
  }

  @Test
  void records_before_the_leaders_start_can_be_restored() throws Exception {
    incident.lose(plain(0, 10, "a"), plain(0, 11, "b"));
    incident.leaderGets(plain(0, 11, "b"));
    leader.logStart = 11;

    incident.produce();
    assertThat(incident.restored()).isEqualTo("a");
  }

  @Test
  void abandoned_records_are_counted_and_a_copy_in_both_histories_comes_once() throws Exception {
    incident.holds(2, plain(0, 10, "dropped"), idempotent(0, 11, 7, 0, "retried"));
    incident.holds(3, idempotent(1, 10, 7, 0, "retried"), plain(1, 11, "lost"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:12").onDisk(3, "0:10 1:12").isr(3));

    assertThat(unrestored()).isEqualTo(2);
    assertThat(incident.produce("--dry-run").out())
        .contains("Dry run: 3 records", "2 abandoned", "--skip-abandoned");
    forget("election");
    incident.produce("--skip-abandoned");
    assertThat(incident.restored()).isEqualTo("retried lost");
    incident.produce();
    assertThat(incident.restored()).isEqualTo("retried lost dropped");
  }

  @Test
  void an_abandoned_record_with_a_newer_value_is_not_left_to_decide() throws Exception {
    incident.leader.config.put("cleanup.policy", "compact");
    incident.holds(2, plain(0, 10, "k=dropped"));
    incident.holds(3, plain(1, 10, "j=lost"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:11").onDisk(3, "0:10 1:11").isr(3));
    incident.leaderGets(plain(99, 10, "k=new"));

    assertThat(incident.rig.tools.verb("restore @saved --yes").status()).isZero();
    assertThat(incident.rig.report().toString())
        .contains("NEWER_VALUE")
        .doesNotContain("ABANDONED");
  }

  @Test
  void a_transaction_whose_marker_is_damaged_is_not_decided_by_the_next_one() throws Exception {
    incident.rig.cluster.logs((id, broker, offset, bytes) -> {
      MemoryRecords batch =
          switch ((int) offset) {
            case 10 -> transactional(0, 10, 7, "undecided");
            case 11 -> MemoryRecords.EMPTY;
            case 12 -> transactional(0, 12, 7, "committed");
            default -> marker(0, 13, 7, COMMIT);
          };
      return Observed.known(new LogChunk(batch.buffer(), offset == 11 ? 12 : 0, 14));
    });
    incident.elect(pay().alive(1, "0:10").onDisk(3, "0:14").isr(3));

    incident.rig.tools.verb("restore @saved --yes");
    assertThat(incident.restored()).isEqualTo("committed");
  }

  /** Makes the manifest like that of an earlier release. */
  private void forget(String field) throws IOException {
    Path manifest = folder.resolve("saved/manifest.jsonl");
    assertThat(manifest).content().contains(field);
    Files.writeString(manifest, Files.readString(manifest).replace(field, "no" + field));
  }

  @Test
  void replicas_count_once_and_any_of_them_can_end_a_transaction() throws Exception {
    MemoryRecords[] shared = {plain(0, 10, "a"), transactional(0, 11, 7, "aborted")};
    incident.holds(2, shared);
    incident.holds(3, shared[0], shared[1], marker(0, 12, 7, ABORT), plain(0, 13, "b"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:12").onDisk(3, "0:14").isr(3));

    assertThat(unrestored()).isEqualTo(2);
    incident.produce("--broker", "2");
    assertThat(incident.restored()).isEqualTo("a");
    assertThat(unrestored()).isEqualTo(1);
  }

  @Test
  void markers_on_the_new_leader_end_salvaged_transactions() throws Exception {
    incident.lose(
        transactional(0, 10, 7, "aborted"),
        transactional(0, 11, 8, "committed"),
        transactional(0, 12, 9, "open"));
    incident.leaderGets(marker(9, 10, 7, ABORT), marker(9, 11, 8, COMMIT));

    incident.produce("--skip-open-transactions");
    assertThat(incident.restored()).isEqualTo("committed");
    incident.produce();
    assertThat(incident.restored()).isEqualTo("committed open");
    assertThat(leader.produced(PAY).get(1).headers())
        .contains(new RecordHeader("salvage.transaction", Utils.utf8("open")));
  }

  @Test
  void committed_transaction_that_the_election_cut_is_restored_whole() throws Exception {
    incident.leaderGets(transactional(0, 8, 7, "first"), plain(0, 9, "kept"));
    incident.lose(transactional(0, 10, 7, "second"), marker(0, 11, 7, COMMIT));
    leader.hanging.put(7L, 8L);
    assertThat(incident.produce().err()).contains("open since offset 8", "kafka-recovery check");

    leader.hanging.clear();
    leader.aborted.put(7L, 8L);
    incident.leaderGets(marker(9, 10, 7, ABORT));
    incident.produce();
    incident.produce();
    assertThat(incident.restored()).isEqualTo("first second");
  }

  @Test
  void only_a_committed_write_is_a_newer_value() throws Exception {
    leader.config.put("cleanup.policy", "compact");
    incident.lose(plain(0, 10, "x=x1 y=y1 z=z1 z= w=w1 v=v1"));
    incident.leaderGets(
        transactional(9, 10, 7, "x=no"),
        transactional(9, 11, 8, "y=y2"),
        marker(9, 12, 7, ABORT),
        marker(9, 13, 8, COMMIT),
        transactional(9, 14, 7, "w=open"));

    assertThat(incident.produce().err())
        .contains("an open transaction has written the key of pay-0@0:14");
    assertThat(incident.restored()).isEqualTo("x1 z1 null");
  }

  @Test
  void key_whose_tombstone_may_be_cleaned_is_left_out() throws Exception {
    leader.config.putAll(Map.of("cleanup.policy", "compact", "delete.retention.ms", "86400000"));
    incident.leaderGets(plain(0, 9, "alive=0"));
    incident.lose(plain(0, 10, "deleted=1 alive=2"));
    forget("election");
    incident.leaderGets(plain(9, 11, "other=3"));
    assertThat(incident.produce("--dry-run").out()).contains("Dry run: 2 records");

    leader.config.put("delete.retention.ms", "1000");
    assertThat(incident.produce().out())
        .contains("1 of keys that may have been deleted", "tombstone");
    assertThat(incident.restored()).isEqualTo("2");
  }

  @Test
  void without_the_leaders_end_in_the_manifest_epochs_tell_newer_values() throws Exception {
    leader.config.put("cleanup.policy", "compact");
    incident.leaderGets(plain(0, 4, "x=older"));
    incident.holds(3, plain(0, 20, "x=x1 y=y1"));
    incident.elect(
        pay()
            .alive(1, "0:5")
            .replica(3, Replica.State.ON_DISK, Observed.known(Partitions.log(20, "0:22")))
            .isr(3));
    forget("election");
    forget("leaderEnd");
    incident.leaderGets(plain(9, 5, "y=newer"));

    assertThat(incident.produce().out()).contains("1 of keys with a newer value");
    assertThat(incident.restored()).isEqualTo("x1");
  }

  @Test
  void records_that_retention_deleted_after_their_restore_stay_restored() throws Exception {
    incident.lose(plain(0, 10, "a b"));
    incident.produce();
    leader.logStart = 12;

    assertThat(incident.produce().out()).contains("2 restored earlier and since deleted");
    assertThat(incident.produce("--again").out()).contains("Produced 2 of 2");
  }

  @Test
  void headers_of_the_first_release_are_recognized() throws Exception {
    incident.lose(plain(0, 10, "a b"));
    Header[] headers =
        Map.of("topic", "pay", "partition", "0", "epoch", "0", "offset", "10").entrySet().stream()
            .map(one -> new RecordHeader("salvage." + one.getKey(), Utils.utf8(one.getValue())))
            .toArray(Header[]::new);
    incident.leaderGets(
        MemoryRecords.withRecords(
            10L, Compression.NONE, 9, new SimpleRecord(1, null, Utils.utf8("a"), headers)));

    incident.produce();
    assertThat(incident.restored()).isEqualTo("b");
  }

  @Test
  void loss_on_an_unread_broker_stays_unknown() throws Exception {
    incident.holds(2, plain(0, 10, "a b"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:12").dead(3).isr(3));
    incident.produce();

    assertThat(incident.tables())
        .contains("more were lost is unknown", "broker 3", "| from 12 | unknown |")
        .doesNotContain("none lost", "disk was lost");
  }

  @Test
  void many_keys_and_alternating_fates_are_counted_exactly() throws Exception {
    leader.config.put("cleanup.policy", "compact");
    incident.lose(
        plain(
            0,
            10,
            IntStream.range(0, 60_000)
                .mapToObj(key -> key + "=old")
                .collect(Collectors.joining(" "))));
    incident.leaderGets(
        plain(
            9,
            10,
            IntStream.range(0, 30_000)
                .mapToObj(key -> 2 * key + "=new")
                .collect(Collectors.joining(" "))));
    incident.produce();

    assertThat(leader.produced(PAY))
        .hasSize(30_000)
        .allMatch(record -> Integer.parseInt(Utils.utf8(record.key())) % 2 == 1);
    assertThat(incident.tables())
        .contains("60,000 records were truncated: 30,000 put back, 30,000 left out", "within ");
    assertThat(unrestored()).isZero();
  }

  @Test
  void retry_in_a_new_producer_epoch_stands_for_one_equal_record() throws Exception {
    incident.lose(idempotent(0, 10, 7, 100, "+1 +1 +1"));
    incident.leaderGets(
        MemoryRecords.withIdempotentRecords(
            10L, Compression.NONE, 7, (short) 1, 0, 9, RestoreRig.records("+1")));

    assertThat(incident.produce("--skip-possibly-resent").out())
        .contains("Produced 2 of 2", "1 resent by their producer");
  }

  @ParameterizedTest
  @CsvSource({"1, first, ''", "1, second, +1", "0, first, ''", "0, second, +1"})
  void a_record_with_other_headers_is_no_certain_retry(
      int producerEpoch, String eventId, String restored) {
    incident.lose(vote(0, 0, "first"));
    incident.leaderGets(vote(9, producerEpoch, eventId));

    incident.rig.tools.verb("restore @saved --with-possibly-resent --yes");

    assertThat(incident.restored()).isEqualTo(restored);
  }

  private static MemoryRecords vote(int leaderEpoch, int producerEpoch, String eventId) {
    Header[] headers = {new RecordHeader("id", Utils.utf8(eventId))};
    SimpleRecord vote =
        new SimpleRecord(RestoreRig.WRITTEN_MS, Utils.utf8("k"), Utils.utf8("+1"), headers);
    return MemoryRecords.withIdempotentRecords(
        10L, Compression.NONE, 7, (short) producerEpoch, 0, leaderEpoch, vote);
  }

  @Test
  void transaction_that_lost_only_its_marker_is_saved_before_the_abort() throws Exception {
    incident.leaderGets(transactional(0, 8, 7, "a b"));
    incident.lose(
        transactional(0, 6, 7, "earlier"),
        marker(0, 7, 7, COMMIT),
        transactional(0, 8, 7, "a b"),
        marker(0, 10, 7, COMMIT));
    assertThat(unrestored()).isEqualTo(2);

    leader.clean(PAY);
    incident.produce();
    assertThat(incident.restored()).isEqualTo("a b");
    assertThat(unrestored()).isZero();
  }

  @Test
  void transaction_that_is_still_running_is_waited_for() throws Exception {
    incident.lose(transactional(0, 10, 7, "a"));
    incident.leaderGets(
        MemoryRecords.withTransactionalRecords(
            10L, Compression.NONE, 7, (short) 0, 1, 9, RestoreRig.records("b")));

    assertThat(incident.produce().err()).contains("is still running");
    assertThat(incident.restored()).isEmpty();
  }

  @Test
  void retry_does_not_overwrite_a_value_that_arrived_meanwhile() throws Exception {
    leader.config.put("cleanup.policy", "compact");
    leader.properties.clear();
    incident.lose(plain(0, 10, "x=x1 y=y1"));
    leader.script.add((id, batch) -> {
      incident.leaderGets(plain(9, 10, "y=y2"));
      throw new TopicClient.Failure(Answer.Status.UNKNOWN, "NOT_LEADER_OR_FOLLOWER", "moved");
    });

    assertThat(incident.produce().status()).isZero();
    assertThat(incident.restored()).isEqualTo("x1");
  }

  @Test
  void a_cleaned_tail_warns_once_its_tombstones_can_be_gone() {
    leader.config.putAll(Map.of("cleanup.policy", "compact", "delete.retention.ms", "86400000"));
    incident.leaderGets(plain(0, 9, "deleted=0"));
    incident.lose(plain(0, 10, "a=1"), plain(0, 12, "b=2"));
    assertThat(incident.produce("--dry-run").err()).doesNotContain("delete.retention.ms");

    leader.config.put("delete.retention.ms", "1000");
    assertThat(incident.produce("--dry-run").err()).contains("pay-0", "delete.retention.ms");
  }

  @Test
  void the_added_headers_count_towards_the_size_limit() {
    incident.lose(plain(0, 10, "a b c d"));
    leader.config.put("retention.bytes", "1000000000");
    assertThat(incident.produce("--dry-run").err()).doesNotContain("retention.bytes");

    leader.config.put("retention.bytes", "50000");
    assertThat(incident.produce("--dry-run").err()).contains("retention.bytes");
  }
}
