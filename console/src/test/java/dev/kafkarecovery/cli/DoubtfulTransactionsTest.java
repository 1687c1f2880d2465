package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.marker;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Committed transactions that an abort can hide, although none of their records is truncated. */
final class DoubtfulTransactionsTest extends RestoreFixture {
  /** A TransactionLogValue of each version, with "pay" 0 and "audit" 1, and %s for its state. */
  private static final List<String> STATES =
      List.of(
          "0000 0000000000000007 0001 0000ea60 %s 00000002"
              + " 0003 706179 00000001 00000000 0005 6175646974 00000001 00000001",
          "0001 0000000000000007 0001 0000ea60 %s 03"
              + " 04 706179 02 00000000 01 09 02 abcd 06 6175646974 02 00000001 00");

  private Rig.Run verb(String command) {
    return incident.rig.tools.verb(command);
  }

  private List<String> topicsInDoubt() {
    return JsonDocument.unknownTopics(verb("check --output json").tree(), "TRANSACTION_CUT");
  }

  /** Producer 7 has a transaction of epoch 3 open since offset 8. */
  private void hang(String state, int epoch, long startedMs) {
    hang(coordinated(state, epoch, startedMs), 8, 3, 1, 1_000);
  }

  private void hang(Coordinated last, long offset, int epoch, int sequence, long lastWriteMs) {
    OpenTransaction open =
        new OpenTransaction(
            PAY, 7, epoch, 0, offset, sequence, lastWriteMs, Observed.known(Optional.of(last)));
    incident.rig.cluster.repairs().open.add(open);
  }

  private static Coordinated coordinated(String state, int epoch, long startedMs) {
    Set<TopicPartition> partitions = state.equals("Ongoing") ? Set.of(PAY) : Set.of();
    return new Coordinated("app", state, epoch, startedMs, 60_000, partitions, /* stuck= */ false);
  }

  private void returnWithoutLoss() {
    incident.rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:10").isr(3));
    verb("check");
    incident.rig.cluster.put(
        pay().alive(1, "0:10").alive(3, "0:10").leader(3).isr(1, 3).passedOn(2));
  }

  @ParameterizedTest
  @CsvSource({
    "CompleteCommit, 4, 900",
    "CompleteAbort, 4, 900",
    "CompleteAbort, 3, 900",
    "CompleteAbort, 4, 1100",
    "CompleteAbort, 5, 900"
  })
  void a_hanging_transaction_stays_in_doubt_whatever_its_timestamps_and_whoever_ends_it(
      String state, int epoch, long startedMs) {
    returnWithoutLoss();
    hang(state, epoch, startedMs);
    verb("check");
    incident.rig.cluster.repairs().open.clear();

    assertThat(topicsInDoubt()).containsExactly("pay");
  }

  @Test
  void a_transaction_that_no_coordinator_lists_stays_in_doubt_after_its_abort() {
    incident.rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));
    OpenTransaction unlisted =
        new OpenTransaction(PAY, 7, 3, 0, 8, 1, 1_000, Observed.known(Optional.empty()));
    incident.rig.cluster.repairs().open.add(unlisted);
    verb("check");
    incident.rig.cluster.repairs().open.clear();

    assertThat(topicsInDoubt()).containsExactly("pay");
  }

  @ParameterizedTest
  @CsvSource({"3, 900, 10, false", "4, 900, 10, true", "3, 1100, 10, true", "3, 900, 12, true"})
  void an_ongoing_transaction_is_in_doubt_if_it_may_be_a_later_one_or_the_coordinator_is_set_back(
      int epoch, long startedMs, int endOfStates, boolean inDoubt) {
    electCoordinator(endOfStates);
    hang("Ongoing", epoch, startedMs);

    assertThat(topicsInDoubt()).isEqualTo(inDoubt ? List.of("pay") : List.of());
  }

  @Test
  void an_ongoing_transaction_is_in_doubt_if_an_election_has_truncated_its_partition() {
    incident.rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:11").isr(3));
    verb("elect --all-offline-partitions --yes --salvage-dir none");
    hang("Ongoing", 3, 900);

    assertThat(topicsInDoubt()).containsExactly("pay");
  }

  private void electCoordinator(int endOfStates) {
    incident.rig.cluster.put(
        pay().alive(1, "0:10").onDisk(3, "0:10").isr(3),
        partition(ClusterHealth.TRANSACTIONS, 0)
            .alive(1, "0:10")
            .onDisk(3, "0:" + endOfStates)
            .isr(3));
    verb("elect --all-offline-partitions --yes --salvage-dir none");
  }

  @ParameterizedTest
  @CsvSource({
    "120, -1, false, true",
    "120, 60000, true, true",
    "120, 60000, false, false",
    "5, -1, true, false"
  })
  void a_transaction_that_lingers_after_an_outage_is_in_doubt_if_it_may_be_a_later_one(
      int ageSeconds, long aheadMs, boolean skipsMarkers, boolean inDoubt) {
    incident.rig.cluster.repairs().skipsMarkers = skipsMarkers;
    incident.rig.cluster.repairs().transactional.add(PAY);
    returnWithoutLoss();
    long now = RestoreRig.WRITTEN_MS + Duration.ofHours(1).toMillis();
    long startedMs = now - Duration.ofSeconds(ageSeconds).toMillis();
    hang(coordinated("Ongoing", 3, startedMs), 8, 3, 1, startedMs + aheadMs);

    assertThat(topicsInDoubt()).isEqualTo(inDoubt ? List.of("pay") : List.of());
  }

  @ParameterizedTest
  @CsvSource({"CompleteCommit, true", "CompleteAbort, false"})
  void the_review_of_an_abort_offers_another_way_only_after_a_commit(String state, boolean offers) {
    returnWithoutLoss();
    hang(state, 4, 900);

    Rig.Run review = verb("repair transactions --dry-run");

    assertThat((review.out() + review.err()).contains("do not abort")).isEqualTo(offers);
  }

  @ParameterizedTest
  @CsvSource({"10, true", "12, false"})
  void the_review_offers_no_further_commit_while_the_coordinator_is_set_back(
      int endOfStates, boolean offers) {
    electCoordinator(endOfStates);
    hang("CompleteCommit", 4, 900);

    Rig.Run review = verb("repair transactions --dry-run");

    assertThat(review.out() + review.err()).contains("read_uncommitted");
    assertThat((review.out() + review.err()).contains("do not abort")).isEqualTo(offers);
  }

  @ParameterizedTest
  @CsvSource({"CompleteCommit, true", "CompleteAbort, false"})
  void a_commit_that_a_check_has_seen_is_remembered_after_its_producer_restarts(
      String first, boolean remembered) {
    returnWithoutLoss();
    hang(first, 4, 900);
    verb("check");
    incident.rig.cluster.repairs().open.clear();
    hang("Empty", 5, -1);

    Rig.Run review = verb("repair transactions --dry-run");
    String step = verb("check --output json").tree().at("/steps/0/text").asText();
    incident.rig.cluster.repairs().open.clear();
    String report = verb("report").out();

    assertThat((review.out() + review.err()).contains("do not abort")).isEqualTo(remembered);
    assertThat(step).startsWith(remembered ? "keep" : "abort");
    assertThat(report).contains("app with producer ID 7");
    assertThat(report.contains("COMMITTED")).isEqualTo(remembered);
  }

  @Test
  void the_review_offers_no_restart_that_would_abort_a_commit_with_the_next_transaction() {
    doubtAndEnd();
    hang("Ongoing", 5, 1_100);

    Rig.Run review = verb("repair transactions --fence app --dry-run");

    assertThat(review.out() + review.err()).contains("COMMITTED").doesNotContain("Restart");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_check_asks_to_stop_transactional_producers_during_an_outage_only_if_there_are_any(
      boolean used) {
    incident.rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:10").isr(3));
    if (used) {
      incident.rig.cluster.put(
          partition(ClusterHealth.TRANSACTIONS, 0).alive(1, "0:10").leader(1).isr(1));
    }

    assertThat(verb("check").out().contains("transactional producers")).isEqualTo(used);
  }

  @ParameterizedTest
  @CsvSource({"10, false", "15, true"})
  void the_review_puts_a_rewind_before_a_further_commit(long groupOffset, boolean waits) {
    incident.rig.cluster.repairs().committed("billing", PAY, groupOffset);
    incident.elect(pay().alive(1, "0:10").onDisk(3, "0:10").isr(3));
    hang("CompleteCommit", 4, 900);

    Rig.Run review = verb("repair transactions --dry-run");

    assertThat((review.out() + review.err()).contains("earlier steps")).isEqualTo(waits);
  }

  @ParameterizedTest
  @CsvSource({
    "8, 7, 0, false, false",
    "8, 7, 0, true, true",
    "9, 7, 0, false, true",
    "8, 6, 0, false, true",
    "8, 7, 9, false, true"
  })
  void a_later_commit_ends_the_doubt_if_consumers_get_the_very_batch_that_began_it(
      long offset, long producer, int leaderEpoch, boolean aborted, boolean inDoubt) {
    returnWithoutLoss();
    hang("CompleteCommit", 4, 900);
    incident.leaderGets(transactional(leaderEpoch, offset, producer, "a"));
    assertThat(topicsInDoubt()).containsExactly("pay");

    incident.rig.cluster.repairs().open.clear();
    if (aborted) {
      leader.aborted.put(producer, offset);
    }

    assertThat(topicsInDoubt()).isEqualTo(inDoubt ? List.of("pay") : List.of());
    assertThat(verb("report").out().contains("ID 7 in partition 0 from offset 8"))
        .isEqualTo(inDoubt);
  }

  @ParameterizedTest
  @ValueSource(longs = {8, 9})
  void a_leader_is_asked_only_once_about_a_first_batch_that_is_aborted_or_gone(long firstOffset) {
    returnWithoutLoss();
    hang("CompleteCommit", 4, 900);
    incident.leaderGets(transactional(0, firstOffset, 7, "a"));
    verb("check");
    incident.rig.cluster.repairs().open.clear();
    leader.aborted.put(7L, 8L);
    List<Long> fetched = new ArrayList<>();
    leader.beforeFetch = fetched::add;

    verb("check");
    verb("check");

    assertThat(fetched).containsExactly(8L);
  }

  @ParameterizedTest
  @CsvSource({"@saved, 0, false", "@saved, 1, true", "none, 0, true"})
  void a_check_names_the_truncated_transaction_states_that_it_could_not_read(
      String directory, int bytesCut, boolean named) throws IOException {
    serveStates(1, "02 04");
    electWithStates(directory);
    if (bytesCut > 0) {
      try (Stream<Path> files = Files.walk(folder.resolve("saved"))) {
        Path log = files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
        byte[] bytes = Files.readAllBytes(log);
        Files.write(log, Arrays.copyOf(bytes, bytes.length - bytesCut));
      }
    }

    assertThat(verb("check").out().contains("truncated commit")).isEqualTo(named);
  }

  @ParameterizedTest
  @ValueSource(strings = {"COMMIT", "ABORT"})
  void an_earlier_marker_that_is_saved_later_ends_the_doubt(ControlRecordType type) {
    incident.rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    verb("elect --all-offline-partitions --yes");
    hang("CompleteCommit", 4, 900);
    verb("repair transactions --yes");
    assertThat(topicsInDoubt()).containsExactly("pay");

    incident.leaveRecordsOnDisk();
    incident.rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:11").leader(1).isr(1));
    serve(marker(0, 10, 7, type), 11);
    verb("save @saved --log-dirs @disk");

    assertThat(topicsInDoubt()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "COMMIT, true, false",
    "COMMIT, false, true",
    "ABORT, true, true",
    "ABORT, false, true"
  })
  void a_later_marker_that_a_second_election_saves_ends_the_doubt_only_if_it_had_revealed_it(
      ControlRecordType type, boolean openAgain, boolean inDoubt) {
    doubtAndEnd();

    serve(marker(3, 10, 7, type), 11);
    incident.elect(pay().alive(1, "0:10").onDisk(3, "0:10 3:11").isr(3));
    if (openAgain) {
      hang("CompleteCommit", 4, 900);
    }

    assertThat(topicsInDoubt()).isEqualTo(inDoubt ? List.of("pay") : List.of());
  }

  private void doubtAndEnd() {
    returnWithoutLoss();
    hang("CompleteCommit", 4, 900);
    verb("check");
    incident.rig.cluster.repairs().open.clear();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_truncated_abort_is_no_outcome_but_has_let_consumers_pass(boolean abortChecked) {
    doubtAndEnd();
    incident.leaderGets(transactional(0, 8, 7, "a b"));
    leader.aborted.put(7L, 8L);
    if (abortChecked) {
      verb("check");
    }
    leader.aborted.clear();
    hang("CompleteCommit", 4, 900);
    serve(marker(3, 10, 7, ControlRecordType.ABORT), 11);
    incident.elect(pay().alive(1, "0:10").onDisk(3, "0:10 3:11").isr(3));

    assertThat(verb("check").out()).contains("COMMITTED").doesNotContain("salvaged marker");

    incident.rig.cluster.repairs().open.clear();
    assertThat(topicsInDoubt()).as("after the producer's next commit").containsExactly("pay");
  }

  @Test
  void a_later_commit_does_not_end_the_doubt_of_a_transaction_whose_last_records_are_truncated() {
    incident.lose(transactional(0, 10, 7, "b"));
    incident.leaderGets(transactional(0, 8, 7, "a"));
    hang("CompleteCommit", 4, 900);
    verb("check");

    incident.rig.cluster.repairs().open.clear();

    assertThat(topicsInDoubt()).containsExactly("pay");
  }

  @Test
  void a_doubt_begins_an_incident_that_a_later_outage_continues() {
    incident.rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));
    hang("CompleteCommit", 4, 900);
    verb("check");
    incident.rig.cluster.repairs().open.clear();
    assertThat(topicsInDoubt()).containsExactly("pay");

    returnWithoutLoss();

    assertThat(topicsInDoubt()).containsExactly("pay");
  }

  @ParameterizedTest
  @CsvSource({
    "3, 1, 1000, a",
    "3, 2, 1000, a b",
    "3, 2, 999, a b",
    "4, 1, 1000, a b",
    "3, 0, 1000, a b"
  })
  void a_doubt_covers_the_log_as_it_was_when_a_check_saw_the_newest_record(
      int laterEpoch, int laterSequence, long laterWriteMs, String restored) {
    // One epoch less than after an outage: the leader is still in epoch 0.
    incident.rig.cluster.put(pay().alive(3, "0:11").dead(1).leader(3).isr(3).passedOn(-1));
    hang("CompleteCommit", 4, 900);
    verb("check");
    incident.rig.cluster.repairs().open.clear();
    incident.rig.cluster.put(pay().alive(3, "0:13").dead(1).leader(3).isr(3).passedOn(-1));
    hang(coordinated("CompleteCommit", 5, 900), 8, laterEpoch, laterSequence, laterWriteMs);
    verb("check");
    incident.rig.cluster.repairs().open.clear();
    incident.lose(
        transactional(0, 10, 7, "a"),
        marker(0, 11, 7, ControlRecordType.ABORT),
        transactional(0, 12, 7, "b"),
        marker(0, 13, 7, ControlRecordType.ABORT));

    verb("restore @saved --with-open-transactions --yes");

    assertThat(incident.restored()).isEqualTo(restored);
  }

  @Test
  void a_marker_between_aborted_and_doubtful_records_counts_as_no_record() {
    returnWithoutLoss();
    hang(coordinated("CompleteCommit", 4, 900), 12, 3, 1, 1_000);
    verb("check");
    incident.rig.cluster.repairs().open.clear();
    incident.holds(
        3,
        transactional(0, 10, 7, "a"),
        marker(0, 11, 7, ControlRecordType.ABORT),
        transactional(0, 12, 7, "b"),
        marker(3, 13, 7, ControlRecordType.ABORT));
    incident.elect(pay().alive(1, "0:10").onDisk(3, "0:13 3:14").isr(3));

    verb("restore @saved --with-open-transactions --yes");

    JsonNode counted = verb("check --output json").tree().at("/netResult/counted");
    assertThat(counted.get("putBack").asLong()).isEqualTo(1);
    assertThat(counted.get("leftOut").asLong()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"10, 1, false", "10, 0, true", "9, 1, false", "9, 0, true"})
  void a_saved_commit_is_not_that_of_an_open_transaction_if_another_began_between_them(
      long offset, int sequence, boolean inDoubt) {
    incident.lose(
        MemoryRecords.withTransactionalRecords(
            offset, Compression.NONE, 7, (short) 0, sequence, 0, RestoreRig.records("b")),
        marker(0, offset + 1, 7, ControlRecordType.COMMIT));
    hang("CompleteCommit", 4, 900);

    assertThat(topicsInDoubt()).isEqualTo(inDoubt ? List.of("pay") : List.of());
  }

  @Test
  void a_doubtful_transaction_that_is_saved_with_its_abort_counts_as_open() {
    doubtAndEnd();
    incident.holds(
        3,
        transactional(0, 10, 7, "a"),
        marker(3, 11, 7, ControlRecordType.ABORT),
        transactional(3, 12, 7, "b"),
        marker(3, 13, 7, ControlRecordType.ABORT));
    incident.elect(pay().alive(1, "0:10").onDisk(3, "0:11 3:14").isr(3));

    JsonNode counted = verb("check --output json").tree().at("/netResult/counted");
    assertThat(counted.get("saved").asLong()).as("left to a restore").isEqualTo(1);
    assertThat(counted.get("leftOut").asLong()).as("aborted").isEqualTo(1);

    verb("restore @saved --with-open-transactions --yes");

    assertThat(incident.restored()).isEqualTo("a");
  }

  @ParameterizedTest
  @CsvSource({"LOG_APPEND_TIME, a", "CREATE_TIME, ''"})
  void equal_events_of_a_reused_epoch_are_only_possibly_resent_without_their_own_timestamps(
      TimestampType timestamps, String restored) {
    incident.lose(stamped(0, timestamps), marker(0, 11, 7, ControlRecordType.COMMIT));
    incident.leaderGets(stamped(9, timestamps), marker(9, 11, 7, ControlRecordType.COMMIT));

    verb("restore @saved --with-possibly-resent --yes");

    assertThat(incident.restored()).isEqualTo(restored);
  }

  private static MemoryRecords stamped(int epoch, TimestampType timestamps) {
    MemoryRecords records = transactional(epoch, 10, 7, "a");
    records.batches().forEach(batch -> batch.setMaxTimestamp(timestamps, RestoreRig.WRITTEN_MS));
    return records;
  }

  @Test
  void an_earlier_save_does_not_cover_the_transaction_states_that_a_second_election_truncates() {
    serveStates(1, "02 04");
    electWithStates("@saved");
    incident.rig.cluster.put(
        partition(ClusterHealth.TRANSACTIONS, 0).alive(2, "0:10").onDisk(1, "0:10 3:15").isr(1));
    verb("elect --all-offline-partitions --yes --salvage-dir none");

    assertThat(verb("check").out()).contains("truncated commit");
  }

  private void serve(MemoryRecords batch, long end) {
    incident.rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(
            new LogChunk(offset < end ? batch.buffer() : ByteBuffer.allocate(0), 0, end)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"CompleteCommit", "CompleteAbort"})
  void the_abort_of_a_doubtful_transaction_does_not_decide_its_saved_records(String state) {
    incident.lose(transactional(0, 10, 7, "a"));
    hang(state, 4, 900);
    verb("repair transactions --yes");
    incident.leaderGets(marker(9, 10, 7, ControlRecordType.ABORT));

    verb("restore @saved --with-open-transactions --yes");

    assertThat(incident.restored()).isEqualTo("a");
  }

  @ParameterizedTest
  @CsvSource({"0, 01 02, true", "1, 01 02, true", "1, 02 04, false", "0, 01 03, false"})
  void a_truncated_commit_is_in_doubt_until_its_markers_were_written(
      int version, String states, boolean inDoubt) {
    serveStates(version, states);
    electWithStates("@saved");

    assertThat(topicsInDoubt()).isEqualTo(inDoubt ? List.of("audit", "pay") : List.of());
  }

  private void serveStates(int version, String states) {
    List<SimpleRecord> records = new ArrayList<>();
    for (String state : states.split(" ", -1)) {
      String value = STATES.get(version).formatted(state).replace(" ", "");
      records.add(new SimpleRecord(new byte[] {0, 0, 0, 1, 'a'}, HexFormat.of().parseHex(value)));
    }
    serve(
        MemoryRecords.withRecords(10L, Compression.NONE, 0, records.toArray(SimpleRecord[]::new)),
        12);
  }

  private void electWithStates(String directory) {
    incident.rig.cluster.put(
        partition(ClusterHealth.TRANSACTIONS, 0).alive(1, "0:10").onDisk(3, "0:12").isr(3));
    verb("elect --all-offline-partitions --yes --salvage-dir " + directory);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 12})
  void the_review_asks_to_stop_producers_only_if_a_coordinator_is_set_back(int end) {
    incident.rig.cluster.put(
        partition(ClusterHealth.TRANSACTIONS, 0).alive(1, "0:10").onDisk(3, "0:" + end).isr(3));

    Rig.Run review = verb("elect --all-offline-partitions --dry-run");

    assertThat((review.out() + review.err()).contains("transactional producers"))
        .isEqualTo(end > 10);
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
  void a_check_says_that_markers_may_be_skipped_only_after_an_outage_on_such_a_release(
      boolean outage, boolean skips, boolean said) {
    incident.rig.cluster.repairs().skipsMarkers = skips;
    incident.rig.cluster.repairs().transactional.add(PAY);
    incident.rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));
    if (outage) {
      returnWithoutLoss();
    }

    assertThat(verb("check").out().contains("marker")).isEqualTo(said);
    assertThat(verb("report").out().contains("marker")).isEqualTo(said);
  }

  @ParameterizedTest
  @CsvSource({"1, a", "0, ''"})
  void a_commit_of_another_session_with_the_same_epoch_does_not_end_a_saved_transaction(
      int sequence, String restored) {
    incident.lose(transactional(0, 10, 7, "a"));
    incident.leaderGets(
        MemoryRecords.withTransactionalRecords(
            10L, Compression.NONE, 7, (short) 0, sequence, 9, RestoreRig.records("b")),
        marker(9, 11, 7, ControlRecordType.COMMIT));

    verb("restore @saved --yes");

    assertThat(incident.restored()).isEqualTo(restored);
  }
}
