package dev.kafkarecovery.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.DecidedRecords;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.FlawedReplica.Batches;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.salvage.KnownRecords;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RecordLedgerTest {
  private final List<Observation> seen = new ArrayList<>();
  private final List<LeaderChange> changes = new ArrayList<>();

  private static Partitions pay() {
    return Partitions.partition("pay", 0);
  }

  private void elect(PartitionState offline, int leader) {
    seen.add(PartitionReading.ofOffline(offline, ElectionSources.NONE).orElseThrow());
    changes.add(
        new LeaderChange(
            offline.leaderEpoch(),
            LeaderChange.Kind.ELECTED,
            OptionalInt.of(leader),
            DataLoss.of(offline, leader, Set.of()).unreadBrokers(),
            Optional.of(Instant.MAX),
            List.of()));
  }

  private void answer(int leaderEpoch, long start, Map<Integer, EpochEnd> ends) {
    answerOf(3, leaderEpoch, start, ends);
  }

  private void answerOf(int leader, int leaderEpoch, long start, Map<Integer, EpochEnd> ends) {
    seen.add(
        new LeaderAnswer(
            seen.get(0).id(),
            seen.get(0).topicId(),
            leaderEpoch,
            leader,
            start,
            ends,
            List.of(1, 3),
            /* electionsListed= */ false));
  }

  private RecordLedger ledger() {
    return new RecordLedger(seen, changes, List.of(), OffsetSet.EMPTY);
  }

  @ParameterizedTest
  @CsvSource({"15, '', true", "0, 0:10 2:15, false", "0, 0:10, false"})
  void an_elected_log_that_begins_later_in_the_next_outage_may_have_been_skipped(
      long start, String log, boolean unknown) {
    elect(pay().alive(1, "0:10").onDisk(3, 20, "").isr(3).build(), 1);
    PartitionState again = pay().onDisk(1, start, log).onDisk(3, 15, "").isr(3).passedOn(5).build();
    seen.add(PartitionReading.ofOffline(again, ElectionSources.NONE).orElseThrow());

    assertThat(ledger().cut(changes.get(0)).unread())
        .isEqualTo(unknown ? Map.of(1, UnknownLoss.Cause.NOT_COUNTED) : Map.of());
  }

  /** Broker 3 leads with records of epoch 0 at offsets 10 to 19, where the disk has epoch 2. */
  private void verifyLeaderThatFailedToTruncate() {
    elect(pay().alive(1, "0:10").onDisk(3, 20, "").isr(3).build(), 1);
    PartitionState led =
        pay().alive(3, "0:20 2:40").onDisk(1, "0:10 2:40").leader(3).isr(3).passedOn(2).build();
    answer(led.leaderEpoch(), 0, Map.of(0, new EpochEnd(0, 20), 2, new EpochEnd(2, 40)));
    seen.add(
        PartitionReading.besideLeader(led, ElectionSources.NONE)
            .withLeaderLacking(List.of(new Offsets(10, 20))));
  }

  @Test
  void a_leader_that_failed_to_truncate_lacks_the_records_of_the_disk_and_not_its_own() {
    verifyLeaderThatFailedToTruncate();

    assertThat(ledger().dropped().ranges()).containsExactly(new EpochRange(2, 10, 20));
  }

  @Test
  void a_replica_is_not_wrong_for_having_the_records_that_a_full_read_missed_in_its_leader() {
    verifyLeaderThatFailedToTruncate();
    Batches leader = new Batches(3, List.of(new EpochRange(0, 10, 11)));
    Batches intact = new Batches(1, List.of(new EpochRange(2, 10, 11)));

    DecidedRecords decided =
        ledger().question(Set.of(), /* mayBeUnclean= */ false).orElseThrow().decided();

    assertThat(decided.wrong(leader, intact)).contains(leader);
    assertThat(decided.wrong(intact, leader)).contains(leader);
  }

  @Test
  void a_hole_counts_also_where_it_goes_on_behind_the_end_of_the_disk() {
    PartitionState led = pay().alive(3, "0:40").onDisk(1, "0:15").leader(3).isr(3).build();
    seen.add(
        PartitionReading.besideLeader(led, ElectionSources.NONE)
            .withLeaderLacking(List.of(new Offsets(10, 20))));

    assertThat(ledger().dropped().ranges()).containsExactly(new EpochRange(0, 10, 20));
  }

  @Test
  void a_leader_that_has_copied_a_compacted_log_changes_nothing() {
    elect(
        pay()
            .alive(1, "0:90 1:100")
            .onDisk(3, "0:90 1:150")
            .with(disk -> disk.withLog(disk.log().map(log -> log.sparseIf(true))))
            .isr(3)
            .build(),
        1);

    answer(5, 0, Map.of(1, new EpochEnd(1, 160)));
    assertThat(ledger().dropped()).isEqualTo(OffsetSet.of(1, 100, 150));
    answer(6, 0, Map.of(1, new EpochEnd(0, 160)));
    assertThat(ledger().dropped()).isEqualTo(OffsetSet.of(1, 100, 150));
  }

  @Test
  void an_answer_does_not_overrule_the_batches_of_the_same_leader() {
    elect(pay().alive(1, "0:50").dead(3).isr(3).build(), 1);
    PartitionState led = pay().alive(1, "0:50 2:150").onDisk(3, "0:120").leader(1).isr(1).build();
    seen.add(PartitionReading.besideLeader(led, ElectionSources.NONE));
    answer(led.leaderEpoch(), 0, Map.of(0, new EpochEnd(0, 150)));
    assertThat(ledger().dropped()).isEqualTo(OffsetSet.of(0, 50, 120));
  }

  @Test
  void a_live_replica_has_its_dropped_records_while_it_has_no_leader() {
    PartitionState led = pay().alive(1, "0:50 2:90").onDisk(3, "0:60").leader(1).isr(1).build();
    seen.add(PartitionReading.besideLeader(led, ElectionSources.NONE));
    PartitionState offline =
        pay().dead(1).alive(3, "0:60").alive(2, "0:50 2:90").isr(1).passedOn(3).build();
    seen.add(PartitionReading.ofOffline(offline, ElectionSources.NONE).orElseThrow());

    assertThat(ledger().onDisks().from(50).inEpochs(epoch -> epoch == 0))
        .isEqualTo(OffsetSet.of(0, 50, 60));
  }

  @ParameterizedTest
  @CsvSource({"0:150, 0", "0:90, 110"})
  void a_newer_log_that_has_the_records_rules_out_their_purge(String other, long doubtful) {
    ReplicaLog log = Partitions.log(0, "0:120").possiblyPurgedBefore(OptionalLong.of(110));

    elect(
        pay()
            .alive(1, "0:50")
            .replica(2, Replica.State.ON_DISK, Observed.known(log))
            .onDisk(3, other)
            .isr(3)
            .build(),
        1);

    assertThat(ledger().mayBePurged().size()).isEqualTo(doubtful);
  }

  @ParameterizedTest
  @CsvSource({"3, 70", "4, 0"})
  void after_an_unseen_election_the_disk_of_the_last_in_sync_broker_shows_a_purge(
      int lastInSync, long purged) {
    PartitionState led =
        pay()
            .alive(2, "0:100 2:110")
            .onDisk(4, "0:150")
            .onDisk(3, 170, "0:200")
            .leader(2)
            .isr(2)
            .build();
    seen.add(PartitionReading.besideLeader(led, ElectionSources.NONE));
    changes.add(
        new LeaderChange(
            1,
            LeaderChange.Kind.ELECTED_BY_OTHERS,
            OptionalInt.of(2),
            List.of(),
            Optional.of(Instant.MAX),
            List.of(lastInSync)));

    assertThat(ledger().mayBePurged().from(100).size()).isEqualTo(purged);
  }

  @Test
  void a_purge_covers_the_epochs_that_it_has_removed_from_the_log() {
    OffsetSet none = OffsetSet.EMPTY;
    KnownRecords known =
        new KnownRecords(
            none, none, none, none, none, OffsetSet.of(2, 0, 30), Set.of(), Map.of(), List.of());

    assertThat(
            List.of(known.mayBePurged(1, 29), known.mayBePurged(1, 30), known.mayBePurged(3, 29)))
        .containsExactly(true, false, false);
  }

  @Test
  void an_answer_at_the_log_start_proves_nothing() {
    elect(pay().alive(1, "0:100").onDisk(3, "0:150").isr(3).build(), 1);
    answer(5, 200, Map.of(0, new EpochEnd(0, 200)));

    assertThat(ledger().dropped()).isEqualTo(OffsetSet.of(0, 100, 150));
    assertThat(ledger().holders()).isEmpty();
  }

  @Test
  void a_second_reading_of_a_shrunk_log_settles_nothing() {
    Partitions logs =
        pay().alive(1, "0:100").highWatermark(1, 100).onDisk(3, "0:50").isr(3).passedOn(4);
    elect(logs.build(), 1);
    seen.add(PartitionReading.besideLeader(logs.build().ledBy(1), ElectionSources.NONE));

    assertThat(ledger().cut(changes.get(0)).unread())
        .isEqualTo(Map.of(3, UnknownLoss.Cause.LOG_DAMAGED));
  }

  @Test
  void a_log_that_lost_its_end_stays_in_doubt_beside_the_new_leader() {
    LogFlaw cut = LogFlaw.onwards(130, LogFlaw.Kind.DAMAGE, "a checkpoint has 150");
    elect(pay().alive(1, "0:100").damagedDisk(3, "0:130").isr(3).build(), 1);
    PartitionState led =
        pay()
            .alive(1, "0:100")
            .killed(3, "0:130")
            .with(disk -> disk.withFlaw(cut))
            .isr(3)
            .build()
            .ledBy(1);
    seen.add(PartitionReading.besideLeader(led, ElectionSources.NONE));

    assertThat(ledger().cut(changes.get(0)).unread())
        .isEqualTo(Map.of(3, UnknownLoss.Cause.LOG_DAMAGED));
  }

  @Test
  void dropped_records_that_return_without_an_outage_leave_the_loss_unknown() {
    elect(pay().alive(1, "0:100").onDisk(3, "0:150").isr(3).build(), 1);
    answer(2, 0, Map.of(0, new EpochEnd(0, 100), 1, new EpochEnd(0, 100)));
    assertThat(ledger().notCompared(OffsetSet.EMPTY)).isEmpty();

    answer(5, 0, Map.of(0, new EpochEnd(0, 150), 1, new EpochEnd(0, 150)));

    assertThat(ledger().notCompared(OffsetSet.EMPTY)).hasValue(UnknownLoss.Cause.NOT_COUNTED);
  }

  @Test
  void a_reading_does_not_stand_for_a_later_outage() {
    seen.add(
        PartitionReading.ofOffline(
                pay().alive(1, "0:6").onDisk(3, "0:12").isr(3).build(), ElectionSources.NONE)
            .orElseThrow());
    elect(pay().alive(1, "0:12").dead(3).isr(3).passedOn(2).build(), 1);

    assertThat(ledger().cut(changes.get(0)).unread()).containsOnlyKeys(3);
  }

  @Test
  void what_the_first_of_two_elections_cut_is_not_abandoned() {
    elect(pay().alive(1, "0:100").dead(3).isr(3).build(), 1);
    elect(
        pay().onDisk(1, "0:100 2:120").alive(2, "0:100 2:110").alive(3, "0:150").isr(1).build(), 2);

    assertThat(ledger().dropped())
        .isEqualTo(OffsetSet.of(0, 100, 150).union(OffsetSet.of(2, 110, 120)));
    assertThat(ledger().abandoned()).isEqualTo(OffsetSet.EMPTY);
    assertThat(ledger().cut(changes.get(0)).unread()).isEmpty();
  }

  @Test
  void what_the_in_sync_replica_had_deleted_is_no_loss() {
    PartitionState offline =
        pay()
            .alive(1, 60, "0:100")
            .alive(2, "0:80")
            .replica(3, Replica.State.ON_DISK, Observed.known(Partitions.log(50, "0:100")))
            .isr(3)
            .build();
    elect(offline, 1);

    assertThat(ledger().dropped()).isEqualTo(OffsetSet.of(0, 50, 60));
    assertThat(DataLoss.of(offline, 1, Set.of()).lost()).hasValue(10);
  }

  @ParameterizedTest
  @CsvSource({"__consumer_offsets, true, 3", "__consumer_offsets, false, 0", "pay, true, 0"})
  void a_coordinator_acknowledges_only_what_every_in_sync_replica_has(
      String topic, boolean onlyKilled, int unacknowledged) {
    Partitions live = Partitions.partition(topic, 0).alive(1, "0:50").highWatermark(1, 47);
    PartitionState offline =
        (onlyKilled ? live.killed(3, "0:47") : live.onDisk(3, "0:47")).isr(3).build();
    seen.add(PartitionReading.ofOffline(offline, ElectionSources.NONE).orElseThrow());
    answer(offline.leaderEpoch() + 1, 0, Map.of(0, new EpochEnd(0, 47)));

    assertThat(ledger().dropped()).isEqualTo(OffsetSet.of(0, 47, 50));
    assertThat(ledger().unacknowledged().size()).isEqualTo(unacknowledged);
  }

  @Test
  void a_stale_leader_that_others_elect_cuts_what_lies_before_its_log() {
    PartitionState offline = pay().alive(3, 60, "0:100").onDisk(1, "0:150").isr(1).build();
    seen.add(PartitionReading.ofOffline(offline, ElectionSources.NONE).orElseThrow());
    answer(offline.leaderEpoch() + 1, 60, Map.of(0, new EpochEnd(0, 100)));

    assertThat(ledger().dropped().size()).isEqualTo(110);
  }

  @Test
  void what_an_election_has_revived_is_current_in_the_next_outage() {
    elect(pay().onDisk(1, "0:7 1:9").alive(3, "0:8").isr(1).build(), 3);
    elect(pay().alive(1, "0:7 1:9").dead(3).isr(3).passedOn(2).build(), 1);

    assertThat(ledger().current().from(7))
        .isEqualTo(OffsetSet.of(0, 7, 8).union(OffsetSet.of(1, 7, 9)));
  }

  @ParameterizedTest
  @CsvSource({"true, true, 100", "false, true, 0", "true, false, 0"})
  void a_stale_log_needs_no_restore_if_the_last_leader_had_purged_it(
      boolean trimmed, boolean listed, int purged) {
    PartitionState offline =
        pay()
            .alive(1, "0:100")
            .replica(3, Replica.State.ON_DISK, Observed.known(Partitions.log(120, "2:150")))
            .with(disk ->
                disk.withStorage(disk.storage().map(place -> trimmed ? place.asTrimmed() : place)))
            .isr(3)
            .build();
    seen.add(PartitionReading.ofOffline(offline, ElectionSources.NONE).orElseThrow());

    seen.add(
        new LeaderAnswer(offline.id(), offline.topicId(), 4, 3, 120, Map.of(), List.of(3), listed));

    assertThat(ledger().served().before(120).size()).isEqualTo(purged);
  }

  @ParameterizedTest
  @CsvSource({"50, 3", "55, 0"})
  void a_disk_rules_out_a_power_cut_until_a_log_grows(int laterEnd, int unacknowledged) {
    seen.add(
        PartitionReading.withoutCluster(
            Partitions.partition("__consumer_offsets", 0)
                .killed(1, "0:50")
                .killed(3, "0:47")
                .build()));
    PartitionState offline =
        Partitions.partition("__consumer_offsets", 0)
            .killed(1, "0:" + laterEnd)
            .alive(3, "0:47")
            .isr(1, 3)
            .build();
    seen.add(PartitionReading.ofOffline(offline, ElectionSources.NONE).orElseThrow());
    answer(offline.leaderEpoch() + 1, 0, Map.of(0, new EpochEnd(0, 47)));

    assertThat(ledger().unacknowledged().size()).isEqualTo(unacknowledged);
  }

  /** Broker 3's log ends at 90, and is the only one with a flaw. */
  private void readWithoutCluster(LogFlaw.Kind kind, long from, String other) {
    LogFlaw flaw = new LogFlaw(kind, from, kind == LogFlaw.Kind.HOLE ? 60 : Long.MAX_VALUE, "");
    seen.add(
        PartitionReading.withoutCluster(
            pay().onDisk(1, other).onDisk(3, "0:90").with(disk -> disk.withFlaw(flaw)).build()));
  }

  private void ledBy(int broker) {
    answerOf(broker, 2, 0, Map.of(0, new EpochEnd(0, 90)));
  }

  @ParameterizedTest
  @CsvSource({
    "DAMAGE, 90, 0:90, 3, true",
    "DAMAGE, 90, 0:95, 1, true",
    "DAMAGE, 30, 0:90, 1, false",
    "DAMAGE, 30, 0:90, 3, true",
    "HOLE, 30, 0:50, 1, true",
    "HOLE, 30, 0:90, 3, false",
    "FOLDER, 30, 0:20, 3, false"
  })
  void a_flaw_that_was_seen_without_a_cluster_counts_unless_another_disk_makes_up_for_it(
      LogFlaw.Kind kind, long from, String other, int leader, boolean unknown) {
    readWithoutCluster(kind, from, other);
    ledBy(leader);

    assertThat(ledger().otherCuts().get(0).unread())
        .isEqualTo(unknown ? Map.of(3, UnknownLoss.Cause.LOG_DAMAGED) : Map.of());
  }

  @Test
  void records_that_were_written_since_do_not_settle_a_hole() {
    readWithoutCluster(LogFlaw.Kind.HOLE, 30, "0:20");
    ledBy(1);
    seen.add(PartitionReading.withoutCluster(pay().onDisk(1, "0:20 2:150").build()));

    assertThat(ledger().otherCuts().get(0).unread())
        .isEqualTo(Map.of(3, UnknownLoss.Cause.LOG_DAMAGED));
  }

  private OffsetSet servedAfter(LogFlaw flaw, Partitions readAgain) {
    seen.clear();
    for (Partitions logs :
        List.of(pay().onDisk(3, "0:40").with(disk -> disk.withFlaw(flaw)), readAgain)) {
      seen.add(
          PartitionReading.ofOffline(logs.isr(3).passedOn(2).build(), ElectionSources.NONE)
              .orElseThrow());
    }
    answer(9, 0, Map.of(0, new EpochEnd(0, 40)));
    return ledger().served();
  }

  @Test
  void only_a_repair_that_was_read_shows_that_the_records_are_served() {
    LogFlaw stray = LogFlaw.onwards(0, LogFlaw.Kind.FOLDER, "it is stray");
    LogFlaw badBytes = LogFlaw.onwards(0, LogFlaw.Kind.DAMAGE, "it is damaged");
    LogFlaw padded = LogFlaw.paddedIndex(0, "0.timeindex");

    assertThat(servedAfter(stray, pay().onDisk(3, "0:40"))).isEqualTo(OffsetSet.of(0, 0, 40));
    assertThat(servedAfter(padded, pay().onDisk(3, "0:40"))).isEqualTo(OffsetSet.of(0, 0, 40));
    assertThat(servedAfter(badBytes, pay().onDisk(3, "0:40"))).isEqualTo(OffsetSet.EMPTY);
    assertThat(servedAfter(stray, pay().onDisk(3, "0:30"))).isEqualTo(OffsetSet.EMPTY);
    assertThat(servedAfter(stray, pay().onDisk(3, "0:40").with(disk -> disk.withFlaw(padded))))
        .isEqualTo(OffsetSet.EMPTY);
  }
}
