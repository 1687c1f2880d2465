package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.salvage.KnownRecords;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.restore.PartitionReview;
import dev.kafkarecovery.salvage.restore.PartitionReviewer;
import dev.kafkarecovery.salvage.restore.RestoreOptions;
import dev.kafkarecovery.salvage.restore.RestoreTask;
import dev.kafkarecovery.salvage.restore.RetryingClient;
import dev.kafkarecovery.salvage.restore.TargetScans;
import dev.kafkarecovery.salvage.topics.Recognition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which history a restore takes a record to be of, and where it journals the record's copy. */
final class RestoreOriginsTest extends RestoreFixture {
  private static final RestoreOptions OPTIONS =
      RestoreOptions.intoSource(Set.of(), RestoreOptions.Timestamps.RENEW);

  private Set<RestoredCopy> journalledCopies() throws IOException {
    ObjectMapper json = new ObjectMapper();
    Set<RestoredCopy> copies = new HashSet<>();
    for (String file : incident.rig.tools.files()) {
      if (file.startsWith("state/") && file.endsWith(".jsonl")) {
        for (String line : incident.rig.tools.read(file).lines().toList()) {
          for (JsonNode list : json.readTree(line).findValues("copies")) {
            copies.addAll(List.of(json.treeToValue(list, RestoredCopy[].class)));
          }
        }
      }
    }
    return copies;
  }

  private static RestoredCopy copy(int epoch, long from, int copyEpoch, long copyFrom, int size) {
    return new RestoredCopy(
        new EpochRange(epoch, from, from + size),
        new EpochRange(copyEpoch, copyFrom, copyFrom + size),
        /* exact= */ true);
  }

  /** Returns a batch of one record whose headers are written as {@code position=pay-0@0:10}. */
  private static MemoryRecords restored(int epoch, long offset, String... headers) {
    Header[] all =
        Stream.of(headers)
            .map(text -> text.split("=", 2))
            .map(parts -> new RecordHeader("salvage." + parts[0], Utils.utf8(parts[1])))
            .toArray(Header[]::new);
    return MemoryRecords.withRecords(
        offset,
        Compression.NONE,
        epoch,
        new SimpleRecord(RestoreRig.WRITTEN_MS, null, Utils.utf8("r"), all));
  }

  @Test
  void copies_have_the_epoch_of_the_log_even_if_it_rose_unnoticed() throws Exception {
    incident.lose(plain(0, 10, "a b c"));
    incident.leaderGets(plain(9, 10, "x"));
    leader.config.put("max.message.bytes", "450");
    leader.script.add(leader::write);
    leader.script.add(leader::write);
    leader.script.add((id, batch) -> {
      leader.leaderEpoch = 11;
      return new TopicClient.Appended(leader.write(id, batch).baseOffset(), 9, Duration.ZERO);
    });
    incident.produce();

    assertThat(journalledCopies())
        .containsExactlyInAnyOrder(copy(0, 10, 9, 11, 2), copy(0, 12, 11, 13, 1));
  }

  @Test
  void review_finds_a_copy_for_each_origin_in_this_partition() throws Exception {
    incident.lose(plain(0, 10, "r"));
    incident.leaderGets(
        restored(7, 10, "position=other-0@1:1", "position=pay-0@0:10", "position=pay-0@3:15"));
    incident.produce();

    assertThat(journalledCopies())
        .containsExactlyInAnyOrder(copy(0, 10, 7, 10, 1), copy(3, 15, 7, 10, 1));
  }

  @Test
  void scattered_copies_are_bounded_by_widening() throws Exception {
    incident.lose(plain(0, 10, "r"));
    for (int n = 0; n < 300; n++) {
      incident.leaderGets(restored(7, 10 + n, "position=pay-0@0:" + (10 + 2 * n)));
    }
    incident.produce();

    assertThat(journalledCopies())
        .hasSize(256)
        .contains(
            new RestoredCopy(
                new EpochRange(0, 520, 609), new EpochRange(7, 265, 310), /* exact= */ false));
  }

  @Test
  void journal_overrules_the_manifest_on_what_was_abandoned() {
    incident.holds(2, plain(0, 10, "a b"));
    incident.holds(3, plain(1, 10, "c d"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:12").onDisk(3, "0:10 1:12").isr(3));

    assertThat(review(OffsetSet.of(0, 10, 11), OffsetSet.of(1, 11, 12)).samples())
        .filteredOn(PartitionReview.Sample::sent)
        .extracting(sample -> sample.position().toString())
        .containsExactly("pay-0@0:10", "pay-0@1:10");
  }

  private PartitionReview review(OffsetSet current, OffsetSet abandoned) {
    RestoreTask.Source source =
        new RestoreTask.Source(
            PAY,
            SalvageContents.readAll(incident.rig.folder().resolve("saved")),
            Set.of(),
            new KnownRecords(
                current,
                abandoned,
                OffsetSet.EMPTY,
                OffsetSet.EMPTY,
                OffsetSet.EMPTY,
                OffsetSet.EMPTY,
                Set.of(),
                Map.of(),
                List.of()),
            List.of(),
            List.of(),
            /* dismissed= */ false);
    RestoreTask task =
        new RestoreTask(
            PAY,
            Optional.ofNullable(leader.describe(Set.of("pay")).get("pay")),
            List.of(source),
            OPTIONS,
            Optional.empty(),
            Recognition.ordinary("pay"));

    try (TargetScans scans = new TargetScans()) {
      return PartitionReviewer.review(
          new RetryingClient(leader, Ticker.SYSTEM, () -> false),
          task,
          scans,
          Optional.empty(),
          Clock.systemUTC());
    }
  }

  @ParameterizedTest
  @CsvSource({"1, a", "0, ''"})
  void equal_records_of_an_older_history_are_first_attempts_only_with_the_same_time(
      int earlierMs, String restored) {
    incident.holds(3, plain(2, 10, "a b"));
    incident.elect(pay().alive(1, "0:13").onDisk(3, "0:10 2:12").isr(3));
    SimpleRecord first = new SimpleRecord(RestoreRig.WRITTEN_MS - earlierMs, Utils.utf8("a"));
    incident.leaderGets(
        MemoryRecords.withRecords(10, Compression.NONE, 0, first),
        plain(0, 11, "b c"),
        plain(9, 13, "b"));
    incident.produce("--skip-possibly-resent");

    assertThat(incident.restored()).isEqualTo(restored);
  }

  @ParameterizedTest
  @CsvSource({"10, a b", "11, ''"})
  void only_deletions_beyond_the_divergence_can_hide_a_retry(long logStart, String expected)
      throws Exception {
    incident.lose(plain(0, 10, "a b"));
    Path manifest = folder.resolve("saved/manifest.jsonl");
    Files.writeString(
        manifest, Files.readString(manifest).replace("\"leaderEnd\":10", "\"leaderEnd\":0"));
    incident.leaderGets(plain(9, 10, "x"));
    leader.logStart = logStart;
    incident.produce("--skip-possibly-resent");

    assertThat(incident.restored()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "source=fake-cluster/cGF5AAAAAAAAAAAAAAAAAA, b",
    "source=/cGF5AAAAAAAAAAAAAAAAAA, b",
    "broker=3, b",
    "producer=5, a b",
    "source=other/cGF5AAAAAAAAAAAAAAAAAA, a b",
    "source=fake-cluster/other, a b"
  })
  void record_of_a_namesake_or_an_application_is_not_taken_for_the_saved_one(
      String header, String expected) {
    incident.lose(plain(0, 10, "a b"));
    incident.leaderGets(
        restored(
            9,
            10,
            "position=pay-0@0:10",
            header,
            "topic=pay",
            "partition=0",
            "epoch=0",
            "offset=10"));
    incident.produce();

    assertThat(incident.restored()).isEqualTo(expected);
  }

  @Test
  void a_retry_is_left_out_if_a_second_election_brought_its_first_attempt_back() {
    incident.lose(plain(0, 10, "a"));
    incident.holds(
        1,
        MemoryRecords.withRecords(
            10, Compression.NONE, 2, new SimpleRecord(RestoreRig.WRITTEN_MS + 1, Utils.utf8("a"))),
        plain(2, 11, "b"));
    incident.elect(pay().onDisk(1, "0:10 2:12").alive(3, "0:11").isr(1));
    incident.leaderGets(plain(0, 10, "a"));

    incident.produce("--skip-possibly-resent");

    assertThat(incident.restored()).isEqualTo("b");
  }

  @Test
  void the_review_names_abandoned_records_that_count_as_lost() {
    incident.elect(pay().alive(1, "0:10").dead(3).isr(3));
    incident.holds(3, plain(0, 10, "a"));
    incident.leaderGets(plain(2, 10, "x y"));
    incident.elect(pay().alive(1, "0:10 2:12").alive(3, "0:11").dead(2).isr(2));

    Rig.Run restore = incident.rig.tools.verb("restore @saved --yes");

    assertThat(incident.restored()).isEqualTo("a");
    assertThat(restore.out() + restore.err()).contains("records of pay-0");
  }

  @Test
  void a_transaction_that_was_cut_inside_the_saved_range_is_restored_whole() {
    MemoryRecords[] kept = {
      RestoreRig.transactional(0, 10, 7, "earlier"),
      RestoreRig.marker(0, 11, 7, ControlRecordType.COMMIT),
      RestoreRig.transactional(0, 12, 7, "first")
    };
    incident.lose(
        kept[0],
        kept[1],
        kept[2],
        RestoreRig.transactional(0, 13, 7, "second"),
        RestoreRig.marker(0, 14, 7, ControlRecordType.COMMIT));
    incident.leaderGets(kept);
    incident.leaderGets(RestoreRig.marker(9, 13, 7, ControlRecordType.ABORT));
    leader.aborted.put(7L, 12L);

    incident.produce();

    assertThat(incident.restored()).isEqualTo("first second");
  }

  @Test
  void transactions_that_two_elections_cut_are_restored_in_order() {
    incident.leaderGets(RestoreRig.transactional(0, 8, 7, "a"), plain(0, 9, "kept"));
    incident.lose(plain(0, 10, "b"), RestoreRig.marker(0, 11, 7, ControlRecordType.COMMIT));
    incident.leaderGets(
        RestoreRig.marker(2, 10, 7, ControlRecordType.ABORT),
        plain(2, 11, "x y"),
        RestoreRig.transactional(2, 13, 8, "c"));
    incident.holds(2, plain(2, 14, "d"), RestoreRig.marker(2, 15, 8, ControlRecordType.COMMIT));
    incident.elect(pay().alive(1, "0:10 2:14").onDisk(2, "0:10 2:16").isr(2));
    incident.leaderGets(RestoreRig.marker(9, 14, 8, ControlRecordType.ABORT));
    leader.aborted.putAll(Map.of(7L, 8L, 8L, 13L));

    incident.produce();

    assertThat(incident.restored()).isEqualTo("a b c d");
  }

  @Test
  void a_transaction_that_its_coordinator_has_not_decided_is_not_left_out() {
    incident.lose(RestoreRig.transactional(0, 10, 7, "a"));
    leader.running.add(7L);
    assertThat(incident.rig.tools.verb("restore @saved --yes").status()).isEqualTo(1);
    assertThat(incident.restored()).isEmpty();

    incident.leaderGets(RestoreRig.marker(9, 10, 7, ControlRecordType.COMMIT));
    incident.rig.tools.verb("restore @saved --yes");

    assertThat(incident.restored()).isEqualTo("a");
  }

  @Test
  void a_commit_marker_counts_also_if_a_second_election_has_cut_it() {
    incident.lose(RestoreRig.transactional(0, 10, 7, "a"));
    incident.holds(
        2,
        RestoreRig.marker(2, 10, 7, ControlRecordType.COMMIT),
        RestoreRig.transactional(2, 11, 7, "undecided"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:10 2:12").isr(2));

    incident.rig.tools.verb("restore @saved --yes");

    assertThat(incident.restored()).isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_copy_is_left_out_if_a_second_election_brought_its_original_back(boolean transactional) {
    leader.config.put("cleanup.policy", "compact");
    incident.lose(
        transactional ? RestoreRig.transactional(0, 10, 7, "k=old") : plain(0, 10, "k=old"),
        plain(0, 11, "k=new"));
    Header[] origin = {new RecordHeader("salvage.position", Utils.utf8("pay-0@0:10"))};
    incident.holds(
        1,
        MemoryRecords.withRecords(
            10,
            Compression.NONE,
            2,
            new SimpleRecord(RestoreRig.WRITTEN_MS, Utils.utf8("k"), Utils.utf8("old"), origin)),
        plain(2, 11, "other=b"));
    incident.elect(pay().onDisk(1, "0:10 2:12").alive(3, "0:12").isr(1));
    incident.leaderGets(plain(0, 11, "k=new"));

    incident.produce();
    assertThat(incident.restored()).isEqualTo("b");
  }

  @Test
  void the_copies_of_first_records_are_left_out_once_their_commit_is_back() {
    MemoryRecords head = RestoreRig.transactional(0, 9, 7, "r");
    MemoryRecords commit = RestoreRig.marker(0, 10, 7, ControlRecordType.COMMIT);
    incident.lose(head, commit);
    incident.holds(
        1,
        RestoreRig.marker(2, 10, 7, ControlRecordType.ABORT),
        restored(2, 11, "position=pay-0@0:9"),
        plain(2, 12, "new"));
    incident.elect(pay().onDisk(1, "0:10 2:13").alive(3, "0:11").isr(1));
    incident.leaderGets(head, commit);

    incident.produce();
    assertThat(incident.restored()).isEqualTo("new");
  }

  @ParameterizedTest
  @CsvSource({"ABORT, a b, 0", "COMMIT, '', 0", ", '', 1"})
  void a_committed_transaction_that_a_later_election_brought_back_is_restored_if_aborted_since(
      ControlRecordType sinceThen, String restored, int status) {
    MemoryRecords[] revived = {plain(0, 10, "x"), RestoreRig.transactional(0, 11, 7, "a b")};
    incident.lose(revived);
    incident.holds(1, RestoreRig.marker(2, 10, 7, ControlRecordType.COMMIT));
    incident.elect(pay().onDisk(1, "0:10 2:11").alive(3, "0:13").isr(1));
    incident.leaderGets(revived);
    if (sinceThen != null) {
      incident.leaderGets(RestoreRig.marker(9, 13, 7, sinceThen));
    }
    assertThat(incident.rig.tools.findings()).contains("NOT_RESTORED");

    assertThat(incident.produce().status()).isEqualTo(status);

    assertThat(incident.restored()).isEqualTo(restored);
    assertThat(incident.rig.tools.findings().contains("NOT_RESTORED")).isEqualTo(sinceThen == null);
  }

  @Test
  void such_a_transaction_is_restored_in_order_if_it_began_before_the_first_election() {
    MemoryRecords revived = RestoreRig.transactional(0, 10, 7, "second");
    incident.leaderGets(RestoreRig.transactional(0, 9, 7, "first"));
    incident.lose(revived);
    incident.holds(1, RestoreRig.marker(2, 10, 7, ControlRecordType.COMMIT));
    incident.elect(pay().onDisk(1, "0:10 2:11").alive(3, "0:11").isr(1));
    incident.leaderGets(revived, RestoreRig.marker(9, 11, 7, ControlRecordType.ABORT));
    leader.aborted.put(7L, 9L);

    incident.produce();

    assertThat(incident.restored()).isEqualTo("first second");
  }

  @ParameterizedTest
  @CsvSource({"ABORT, a b, 0", "COMMIT, '', 0", ", '', 1"})
  void a_truncated_commit_marker_brings_the_unsaved_records_of_its_transaction_into_the_save(
      ControlRecordType sinceThen, String restored, int status) {
    MemoryRecords[] revived = {
      plain(0, 10, "x"),
      RestoreRig.transactional(0, 11, 8, "open"),
      RestoreRig.transactional(0, 12, 7, "a b")
    };
    incident.holds(1, revived);
    incident.holds(3, RestoreRig.marker(2, 10, 7, ControlRecordType.COMMIT));
    incident.elect(pay().alive(1, "0:14").onDisk(3, "0:10 2:11").isr(3));
    incident.leaderGets(revived);
    incident.leaderGets(RestoreRig.marker(9, 14, 8, ControlRecordType.ABORT));
    if (sinceThen != null) {
      incident.leaderGets(RestoreRig.marker(9, 15, 7, sinceThen));
    }
    assertThat(incident.rig.tools.findings()).contains("NOT_RESTORED");

    assertThat(incident.produce("--skip-abandoned").status()).isEqualTo(status);

    assertThat(incident.restored()).isEqualTo(restored);
    assertThat(incident.rig.tools.findings().contains("NOT_RESTORED")).isEqualTo(sinceThen == null);
  }

  @ParameterizedTest
  @CsvSource({"COMMIT, ABORT, a b", "ABORT, COMMIT, ''"})
  void a_transaction_ended_as_its_earliest_marker_says_whichever_log_has_that(
      ControlRecordType own, ControlRecordType later, String restored) {
    MemoryRecords ended = RestoreRig.marker(2, 10, 7, own);
    incident.holds(
        3, RestoreRig.transactional(0, 10, 7, "a b"), RestoreRig.marker(4, 12, 7, later));
    incident.elect(pay().alive(1, "0:10 2:11").onDisk(3, "0:12 4:13").isr(3));
    incident.leaderGets(ended);

    incident.produce();

    assertThat(incident.restored()).isEqualTo(restored);
  }

  @ParameterizedTest
  @CsvSource({"--skip-possibly-resent, c", "--skip-abandoned, a b c"})
  void records_that_a_disk_may_have_purged_are_saved_and_restored_only_on_request(
      String option, String restored) {
    incident.holds(3, plain(0, 10, "a b"), plain(0, 12, "c"));
    ReplicaLog log = Partitions.log(0, "0:13").possiblyPurgedBefore(OptionalLong.of(12));
    incident.elect(
        pay().alive(1, "0:10").replica(3, Replica.State.ON_DISK, Observed.known(log)).isr(3));

    incident.produce(option);

    assertThat(incident.restored()).isEqualTo(restored);
  }

  @ParameterizedTest
  @CsvSource({"20, a b", "21, ''"})
  void records_that_were_written_before_the_end_of_an_emptied_log_were_not_purged(
      long leaderStart, String restored) throws IOException {
    incident.elect(pay().alive(3, "0:10").onDisk(1, 20, "").dead(2).isr(1));
    incident.holds(3, plain(2, 10, "a b"));
    Partitions led = pay().alive(1, 20, "4:22").dead(2).onDisk(3, 10, "2:12").leader(1).isr(1);
    incident.rig.cluster.put(led);
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).log(led.build()).fill(2, 12);
    assertThat(incident.rig.tools.verb("save @late --log-dirs @disk").status()).isZero();
    incident.leaderGets(plain(4, 20, "x"), plain(4, 21, "y"));
    leader.logStart = leaderStart;

    assertThat(incident.rig.tools.verb("restore @late --yes").status()).isZero();

    assertThat(incident.restored()).isEqualTo(restored);
  }

  @Test
  void a_stale_disks_records_that_the_in_sync_replica_had_deleted_are_left_out() {
    incident.holds(2, plain(0, 10, "a b"));
    incident.holds(3, plain(0, 12, "c"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:12").onDisk(3, 12, "0:13").isr(3));

    incident.produce("--skip-possibly-resent");

    assertThat(incident.restored()).isEqualTo("c");
  }

  @ParameterizedTest
  @CsvSource({"0, ''", "9, a b"})
  void the_first_records_stay_aborted_if_the_leaders_marker_is_older_than_the_saved_commit(
      int abortedIn, String restored) {
    MemoryRecords first = RestoreRig.transactional(0, 8, 7, "a b");
    incident.holds(3, first, RestoreRig.marker(2, 10, 7, ControlRecordType.COMMIT));
    incident.elect(pay().alive(1, abortedIn == 0 ? "0:11" : "0:10").onDisk(3, "0:10 2:11").isr(3));
    incident.leaderGets(first, RestoreRig.marker(abortedIn, 10, 7, ControlRecordType.ABORT));
    leader.aborted.put(7L, 8L);

    incident.produce();

    assertThat(incident.restored()).isEqualTo(restored);
  }

  @Test
  void saved_records_stay_aborted_if_the_leader_has_their_marker_in_the_same_epoch() {
    MemoryRecords records = RestoreRig.transactional(0, 10, 7, "a b");
    incident.lose(records);
    incident.holds(1, records, RestoreRig.marker(2, 12, 7, ControlRecordType.COMMIT));
    incident.elect(pay().onDisk(1, "0:12 2:13").alive(3, "0:10").isr(1));
    incident.leaderGets(records, RestoreRig.marker(0, 12, 7, ControlRecordType.ABORT));

    incident.produce();

    assertThat(incident.restored()).isEmpty();
  }

  @Test
  void a_commit_after_an_unsaved_second_loss_does_not_end_a_saved_transaction() {
    incident.lose(RestoreRig.transactional(0, 10, 7, "a b"));
    incident.elect(pay().alive(1, "0:10").dead(2).isr(2).passedOn(2));
    incident.leaderGets(RestoreRig.marker(9, 10, 7, ControlRecordType.COMMIT));

    incident.rig.tools.verb("restore @saved --yes");

    assertThat(incident.restored()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2, ''", "3, a b"})
  void a_commit_ends_a_transaction_that_was_saved_late_only_if_its_replica_was_in_sync(
      int inSync, String expected) throws IOException {
    incident.holds(3, RestoreRig.transactional(0, 10, 7, "a b"));
    incident.elect(pay().alive(1, "0:10").dead(2).dead(3).isr(inSync));

    assertThat(restoredAfterLateSaveAndCommit()).isEqualTo(expected);
  }

  @Test
  void a_commit_does_not_end_a_transaction_whose_abort_was_saved_elsewhere() throws IOException {
    MemoryRecords open = RestoreRig.transactional(0, 10, 7, "a b");
    incident.holds(2, open, RestoreRig.marker(0, 12, 7, ControlRecordType.ABORT));
    incident.holds(3, open);
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:13").dead(3).isr(2));

    assertThat(restoredAfterLateSaveAndCommit()).isEmpty();
  }

  @Test
  void an_earlier_election_without_loss_does_not_show_that_a_late_save_was_in_sync()
      throws IOException {
    incident.holds(3, RestoreRig.transactional(0, 10, 7, "a b"));
    incident.elect(pay().alive(1, "0:10").alive(2, "0:12").onDisk(3, "0:12").isr(3));
    incident.elect(pay().alive(1, "0:10").dead(2).dead(3).isr(2).passedOn(2));

    assertThat(restoredAfterLateSaveAndCommit()).isEmpty();
  }

  @Test
  void without_the_journals_nothing_shows_that_a_late_save_was_in_sync() throws IOException {
    incident.holds(3, RestoreRig.transactional(0, 10, 7, "a b"));
    incident.elect(pay().alive(1, "0:10").dead(2).dead(3).isr(2));
    saveLateAndCommit();
    Files.move(folder.resolve("state"), folder.resolve("elsewhere"));

    assertThat(incident.rig.tools.verb("restore @late --yes").status()).isZero();

    assertThat(incident.restored()).isEmpty();
  }

  private String restoredAfterLateSaveAndCommit() throws IOException {
    saveLateAndCommit();
    assertThat(incident.rig.tools.verb("restore @late --yes").status()).isZero();
    return incident.restored();
  }

  private void saveLateAndCommit() throws IOException {
    Partitions led = pay().alive(1, "0:10").dead(2).onDisk(3, "0:12").leader(1).isr(1).passedOn(4);
    incident.rig.cluster.put(led);
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).log(led.build()).fill(0, 12);
    assertThat(incident.rig.tools.verb("save @late --log-dirs @disk").status()).isZero();
    incident.leaderGets(RestoreRig.marker(9, 10, 7, ControlRecordType.COMMIT));
  }

  @Test
  void a_marker_behind_deleted_offsets_does_not_end_a_saved_transaction() {
    incident.lose(RestoreRig.transactional(0, 10, 7, "a b"));
    incident.leaderGets(RestoreRig.marker(0, 20, 7, ControlRecordType.ABORT));
    leader.logStart = 20;

    incident.produce();

    assertThat(incident.restored()).isEqualTo("a b");
  }
}
