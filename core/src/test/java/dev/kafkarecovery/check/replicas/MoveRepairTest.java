package dev.kafkarecovery.check.replicas;

import static dev.kafkarecovery.check.RepairRig.ORDERS;
import static dev.kafkarecovery.check.RepairRig.apply;
import static dev.kafkarecovery.fake.Partitions.directory;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers 3 and 4 are lost; 1, 2, 5 and 6 are live. */
final class MoveRepairTest {
  private static final OptionalLong UNTHROTTLED = OptionalLong.empty();
  private RepairRig rig;

  @BeforeEach
  void lose_two(@TempDir Path folder) {
    rig = new RepairRig(folder);
    rig.cluster.put(
        partition("orders", 0).dead(3).dead(4).alive(1, "0:100").isr(1).leader(1),
        partition("healthy", 0)
            .alive(2, "0:1")
            .alive(5, "0:1")
            .alive(6, "0:1")
            .isr(2, 5, 6)
            .leader(2));
  }

  private List<String> plan(boolean lower) throws InterruptedException {
    return RepairRig.lines(rig.move(lower, UNTHROTTLED).changes());
  }

  @Test
  void spreads_over_racks_and_counts_each_copy() throws InterruptedException {
    rig.kafka.racks.putAll(Map.of(1, "a", 2, "a", 5, "b", 6, "c"));
    assertThat(plan(false)).containsExactly("PLANNED orders-0 3,4,1 -> 1,5,6");
    assertThat(ReplicaMove.bytes(rig.move(false, UNTHROTTLED).plan().moves()))
        .hasValue(2 * 100 * 1024);
  }

  @Test
  void full_brokers_get_nothing_and_never_lower_the_factor() throws InterruptedException {
    rig.cluster.put(partition("orders", 1).dead(3).dead(4).alive(1, "0:100").isr(1).leader(1));
    rig.kafka.freeBytes.putAll(Map.of(2, 1_000L, 5, 150_000L));
    assertThat(plan(true).toString())
        .contains("PLANNED orders-0 3,4,1 -> 1,5,6", "SKIPPED orders-1  it may not fit");
  }

  @Test
  void a_broker_that_is_refilling_its_disk_keeps_the_room_for_that() throws InterruptedException {
    rig.cluster.put(partition("large", 0).alive(1, "0:1000").alive(2, "0:1").isr(1).leader(1));
    rig.kafka.freeBytes.put(2, 1_200_000L);
    rig.cluster.fence(6);
    assertThat(plan(false)).singleElement().asString().contains("SKIPPED orders-0", "may not fit");
    rig.kafka.freeBytes.put(2, 1_300_000L);
    assertThat(plan(false)).singleElement().asString().startsWith("PLANNED");
  }

  @Test
  void a_lower_factor_needs_its_own_consent() throws InterruptedException {
    rig.cluster.fence(5);
    rig.cluster.fence(6);
    assertThat(plan(false)).singleElement().asString().startsWith("SKIPPED");
    assertThat(rig.move(false, UNTHROTTLED).plan().tooFewBrokers()).isTrue();
    assertThat(plan(true)).containsExactly("PLANNED orders-0 3,4,1 -> 1,2");
    assertThat(rig.move(true, UNTHROTTLED).consent().words()).contains("lower 1");
  }

  @Test
  void sends_internal_then_blocked_partitions_and_leaves_those_of_others()
      throws InterruptedException {
    rig.cluster.put(
        partition("Audit", 0).dead(3).alive(1, "0:1").alive(2, "0:1").isr(1, 2).leader(1),
        partition("__consumer_offsets", 0).dead(3).alive(1, "0:1").isr(1).leader(1),
        partition("offline", 0).dead(3).alive(1, "0:1").isr(3),
        partition("theirs", 0)
            .dead(3)
            .alive(1, "0:1")
            .alive(2, "")
            .isr(1)
            .leader(1)
            .reassigning(List.of(2), List.of(3)));
    MoveRepair move = rig.move(false, UNTHROTTLED);
    rig.kafka.copies = true;
    assertThat(apply(move).toString())
        .contains("DONE orders-0", "SKIPPED offline-0", "SKIPPED theirs-0");
    assertThat(rig.cluster.orders())
        .extracting(sent -> sent.keySet().toString())
        .containsExactly("[__consumer_offsets-0]", "[orders-0]", "[orders-0]", "[Audit-0]");
  }

  @Test
  void a_broker_that_returns_after_the_review_keeps_its_replica() throws InterruptedException {
    MoveRepair move = rig.move(false, UNTHROTTLED);
    rig.cluster.put(
        partition("orders", 0).alive(3, "0:100").dead(4).alive(1, "0:100").isr(1).leader(1));
    assertThat(apply(move)).singleElement().asString().contains("is back");
    assertThat(rig.cluster.orders()).isEmpty();
  }

  @Test
  void a_disk_that_cannot_be_salvaged_stops_the_move() throws InterruptedException {
    rig.cluster.put(partition("orders", 0).onDisk(3, "0:130").alive(1, "0:100").isr(1).leader(1));
    assertThat(
            apply(
                RepairRig.proposeMove(
                    rig.context(),
                    rig.check(),
                    new MoveRequest(Set.of(3), false, false, UNTHROTTLED),
                    Set.of(ORDERS))))
        .singleElement()
        .asString()
        .contains("not salvaged");
    assertThat(rig.cluster.orders()).isEmpty();
  }

  @Test
  void a_throttle_outlasts_a_stalled_copy_and_spares_entries_of_others()
      throws InterruptedException {
    SettingKey list =
        new SettingKey(SettingKey.Scope.TOPIC, "orders", "follower.replication.throttled.replicas");
    SettingKey rate =
        new SettingKey(SettingKey.Scope.BROKER, "1", "leader.replication.throttled.rate");
    rig.kafka.settings.putAll(Map.of(list, "7:2", rate, "999"));
    assertThat(apply(rig.move(false, OptionalLong.of(4096))).get(0))
        .startsWith("UNVERIFIED orders-0");
    assertThat(rig.kafka.settings).containsEntry(list, "7:2,0:2,0:5").containsEntry(rate, "4096");
    assertThat(rig.kinds()).contains(TemporarySettings.IN_FORCE);
    rig.kafka.settings.merge(list, ",8:6", String::concat);
    rig.kafka.copies = true;
    apply(rig.move(false, UNTHROTTLED));
    assertThat(rig.kafka.settings).isEqualTo(Map.of(list, "7:2,8:6", rate, "999"));
    assertThat(sent()).hasSize(2);
    assertThat(rig.check().finished()).isTrue();
  }

  @Test
  void min_isr_is_restored_only_once_replicas_have_caught_up() throws InterruptedException {
    apply(rig.minIsr());
    assertThat(rig.check().applicationsWork()).isTrue();
    assertThat(rig.check().finished()).isFalse();
    assertThat(apply(rig.restore())).singleElement().asString().contains("too few in-sync");
    assertThat(rig.kafka.settings).isEqualTo(Map.of(SettingKey.minIsr("orders"), "1"));
    rig.kafka.copies = true;
    apply(rig.move(false, UNTHROTTLED));
    assertThat(rig.kafka.settings).isEmpty();
  }

  @Test
  void min_isr_is_never_changed_on_a_topic_with_an_offline_partition() throws InterruptedException {
    Partitions offline = partition("orders", 1).dead(3).dead(4).isr(3, 4);
    MinIsrRepair reviewed = rig.minIsr();
    rig.cluster.put(offline);
    assertThat(apply(reviewed)).singleElement().asString().contains("erase its ELR");
    assertThat(rig.kafka.sent).isEmpty();
    rig.cluster.remove(offline.build().id());
    apply(rig.minIsr());
    rig.cluster.put(offline);
    rig.kafka.copies = true;
    apply(rig.move(false, UNTHROTTLED));
    assertThat(rig.kafka.sent).hasSize(1);
  }

  @Test
  void an_unreadable_minimum_is_no_all_clear() throws InterruptedException {
    rig.kafka.defaultMinIsr = OptionalInt.empty();
    assertThat(rig.check().applicationsWork()).isFalse();
    assertThat(rig.check().unread(UnreadSource.Source.CHECK))
        .singleElement()
        .asString()
        .contains("DESCRIBE_CONFIGS", "orders-0.");
  }

  @Test
  void its_own_move_to_a_broker_that_is_lost_since_is_cancelled_first()
      throws InterruptedException {
    apply(rig.move(false, UNTHROTTLED));
    rig.cluster.fence(5);
    rig.cluster.fence(6);
    var request = new MoveRequest(Set.of(3, 4, 5), false, true, UNTHROTTLED);
    for (boolean taken : List.of(false, true)) {
      rig.kafka.answer =
          taken ? Answer.DONE : new Answer(Answer.Status.NOT_TAKEN, "NOT_CONTROLLER", "");
      rig.kafka.applies = taken;
      apply(RepairRig.proposeMove(rig.context(), rig.check(), request, Set.of()));
    }
    assertThat(rig.cluster.state(ORDERS).reassignment().asOptional())
        .contains(new Reassignment(List.of(2), List.of(5, 3, 4)));
  }

  @Test
  void a_reassignment_that_targets_a_lost_broker_keeps_its_live_targets()
      throws InterruptedException {
    rig.cluster.put(
        partition("orders", 0)
            .dead(4)
            .alive(1, "0:100")
            .dead(3)
            .isr(1)
            .leader(1)
            .reassigning(List.of(1), List.of(3)));
    assertThat(plan(false)).containsExactly("PLANNED orders-0 4,1 -> 1,2");
  }

  private List<List<Integer>> sent() {
    return rig.cluster.orders().stream().map(request -> request.get(ORDERS)).toList();
  }

  @Test
  void a_blocked_partition_first_gets_only_what_min_isr_needs() throws InterruptedException {
    MoveRepair move = rig.move(false, UNTHROTTLED);
    rig.kafka.copies = true;
    assertThat(apply(move)).containsExactly("DONE orders-0 3,4,1 -> 1,2,5");
    assertThat(sent()).containsExactly(List.of(1, 5, 3), List.of(1, 2, 5));
  }

  @Test
  void an_unregistered_lost_broker_makes_it_one_step() throws InterruptedException {
    rig.cluster.unregister(3);
    rig.kafka.copies = true;
    assertThat(apply(rig.move(false, UNTHROTTLED))).containsExactly("DONE orders-0 3,4,1 -> 1,2,5");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_move_stopped_after_its_first_step_is_continued_as_reviewed(boolean copied)
      throws InterruptedException {
    assertThat(
            rig.move(false, UNTHROTTLED)
                .apply(any -> {}, () -> !sent().isEmpty())
                .results()
                .get(0)
                .detail())
        .contains("run it again for the rest");
    rig.kafka.copies = copied;
    assertThat(rig.check().health().partitions().get(ORDERS).target()).hasSize(3);
    assertThat(rig.check().finished()).isFalse();

    var nobodyNamed = new MoveRequest(Set.of(), false, false, UNTHROTTLED);
    MoveRepair rest = RepairRig.proposeMove(rig.context(), rig.check(), nobodyNamed, Set.of());
    assertThat(ReplicaMove.bytes(rest.plan().moves())).hasValue((copied ? 1 : 2) * 100 * 1024L);
    rig.kafka.copies = true;
    assertThat(apply(rest)).containsExactly("DONE orders-0 3,4,1 -> 1,2,5");
    assertThat(rig.check().history().results()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"3,is back", "6,assignment changed"})
  void the_second_step_respects_what_happened_since_the_first(int third, String reason)
      throws InterruptedException {
    rig.kafka.step =
        () -> {
          if (sent().size() == 1) {
            rig.cluster.put(
                partition("orders", 0)
                    .alive(1, "0:100")
                    .alive(5, "0:100")
                    .alive(third, "")
                    .isr(1, 5)
                    .leader(1));
          }
        };
    assertThat(apply(rig.move(false, UNTHROTTLED))).singleElement().asString().contains(reason);
    assertThat(sent()).hasSize(1);
  }

  @Test
  void a_target_that_copies_nothing_is_not_hidden_by_one_that_does() throws InterruptedException {

    rig.cluster.fence(6);
    rig.cluster.put(partition("orders", 1).dead(3).dead(4).alive(1, "0:100").isr(1).leader(1));
    AtomicInteger polls = new AtomicInteger();
    rig.patience = Duration.ofMillis(300);
    // The ISR of the other partition keeps changing, which counts as progress of the move.
    rig.kafka.step =
        () -> {
          if (sent().size() == 1) {
            Partitions state =
                partition("orders", 1).alive(1, "0:100").alive(2, "").dead(3).leader(1);
            rig.cluster.put(polls.incrementAndGet() % 2 == 0 ? state.isr(1) : state.isr(1, 2));
          }
        };
    rig.move(false, UNTHROTTLED).apply(any -> {}, () -> polls.get() > 7 || sent().size() > 1);
    assertThat(sent()).endsWith(List.of(1, 2, 5));
  }

  private void stopAfterFirstStep(OptionalLong throttle) throws InterruptedException {
    rig.kafka.copies = true;
    rig.move(false, throttle).apply(any -> {}, () -> !sent().isEmpty());
  }

  private List<String> planWithoutLostBrokers() throws InterruptedException {
    var request = new MoveRequest(Set.of(), false, false, UNTHROTTLED);
    return RepairRig.lines(
        RepairRig.proposeMove(rig.context(), rig.check(), request, Set.of()).changes());
  }

  @Test
  void the_throttle_stays_between_the_steps() throws InterruptedException {
    stopAfterFirstStep(OptionalLong.of(4096));
    assertThat(rig.kafka.settings).containsValue("4096");
  }

  @Test
  void a_broker_that_was_seen_back_is_no_longer_taken_for_lost() throws InterruptedException {
    stopAfterFirstStep(UNTHROTTLED);
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(5, "0:100")
            .alive(3, "")
            .isr(1, 5)
            .leader(1));
    rig.check();
    rig.cluster.fence(3);
    assertThat(planWithoutLostBrokers()).isEmpty();
  }

  @Test
  void a_second_step_to_a_full_broker_says_how_to_go_on() throws InterruptedException {
    stopAfterFirstStep(UNTHROTTLED);
    rig.kafka.freeBytes.put(2, 1L);
    assertThat(planWithoutLostBrokers()).singleElement().asString().contains("--lost-brokers");
    assertThat(plan(false)).containsExactly("PLANNED orders-0 1,5,3 -> 1,5,6");
  }

  @Test
  void lagging_metadata_never_changes_the_replication_factor() throws InterruptedException {
    apply(rig.move(false, UNTHROTTLED));
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(2, "")
            .alive(5, "")
            .dead(3)
            .isr(1, 5)
            .leader(1));
    assertThat(plan(false)).containsExactly("PLANNED orders-0 3,4,1 -> 1,2,5");
    rig.cluster.put(
        partition("orders", 0)
            .dead(3)
            .dead(4)
            .alive(1, "0:100")
            .isr(1)
            .leader(1)
            .reassigning(List.of(5), List.of(4)));
    assertThat(plan(false)).singleElement().asString().startsWith("SKIPPED");
  }

  @Test
  void a_move_that_kafka_completes_without_a_new_replica_is_not_done() throws InterruptedException {
    apply(rig.move(false, UNTHROTTLED));
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:100").alive(2, "0:100").dead(5).isr(1, 2).leader(1));
    assertThat(apply(rig.move(false, UNTHROTTLED)))
        .singleElement()
        .asString()
        .contains("UNVERIFIED", "broker 5");
  }

  /** Broker 2 has caught up, broker 4 was lost while it was being added, and no other is live. */
  private MoveRepair replaceWaitingMove(Reassignment.Completion controller)
      throws InterruptedException {
    rig.cluster.fence(5);
    rig.cluster.fence(6);
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(2, "0:100")
            .dead(4)
            .dead(3)
            .isr(1, 2)
            .leader(1));
    rig.cluster.reassign(
        ORDERS, new Reassignment(List.of(2, 4), List.of(3), Optional.of(controller)));
    return rig.move(true, UNTHROTTLED);
  }

  @Test
  void with_zookeeper_a_move_is_replaced_without_cancelling_it() throws InterruptedException {
    apply(replaceWaitingMove(Reassignment.Completion.ZOOKEEPER));
    assertThat(rig.kafka.sent).isEmpty();
    assertThat(sent()).containsExactly(List.of(1, 2));
  }

  @Test
  void deleting_an_in_sync_replica_needs_consent() throws InterruptedException {
    assertThat(replaceWaitingMove(Reassignment.Completion.ADDED).consent().words())
        .contains("cancel 1");
  }

  @Test
  void a_cancellation_needs_an_original_replica_that_responds() throws InterruptedException {
    MoveRepair move = replaceWaitingMove(Reassignment.Completion.ADDED);
    rig.kafka.silent.add(1);
    assertThat(apply(move)).singleElement().asString().contains("SKIPPED", "the last copy");
    assertThat(rig.kafka.sent).isEmpty();
  }

  @Test
  void a_kept_replica_that_never_catches_up_is_named_and_outlives_the_move()
      throws InterruptedException {
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:100").alive(2, "0:7").dead(3).isr(1).leader(1));
    assertThat(apply(rig.move(false, UNTHROTTLED)))
        .singleElement()
        .asString()
        .contains("UNVERIFIED", "broker 2 is live");
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(2, "0:7")
            .alive(5, "0:100")
            .isr(1, 5)
            .leader(1));
    assertThat(apply(rig.move(false, UNTHROTTLED))).containsExactly("DONE orders-0 1,2,3 -> 1,2,5");
    assertThat(rig.kinds()).containsExactly(ReplicaCheck.REPLICAS_OUT_OF_SYNC);
    assertThat(rig.check().applicationsWork()).isTrue();
    assertThat(rig.check().finished()).isFalse();
  }

  @Test
  void the_gauge_tells_the_time_until_writes_work_from_that_of_the_whole_move()
      throws InterruptedException {
    List<ReplicaMove> moves = rig.move(false, UNTHROTTLED).plan().moves();
    ClusterHealth health = rig.check().health();
    MoveGauge gauge = new MoveGauge(moves);
    gauge.sizes(Map.of(), 0);
    assertThat(gauge.measure(health, moves, 0).timeBlocked()).isEmpty();
    // 20 of the first replica's 100 KiB in 20 s.
    gauge.sizes(
        Map.of(5, new DiskUsage(List.of(), Map.of(ORDERS, 20 * 1024L), Map.of(), Map.of())),
        Duration.ofSeconds(20).toNanos());
    MoveProgress progress = gauge.measure(health, moves, 0);
    assertThat(progress.timeBlocked()).contains(Duration.ofSeconds(80));
    assertThat(progress.timeLeft()).contains(Duration.ofSeconds(180));
  }

  @Test
  void a_replica_that_catches_up_after_the_review_is_not_deleted() throws InterruptedException {
    rig.cluster.fence(5);
    rig.cluster.fence(6);
    Partitions moving =
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(2, "0:100")
            .dead(4)
            .dead(3)
            .leader(1)
            .reassigning(List.of(2, 4), List.of(3));
    rig.cluster.put(moving.isr(1));
    MoveRepair move = rig.move(true, UNTHROTTLED);
    rig.cluster.put(moving.isr(1, 2));
    assertThat(apply(move)).singleElement().asString().contains("SKIPPED", "has caught up");
    assertThat(rig.kafka.sent).isEmpty();
  }

  @Test
  void the_gauge_does_not_count_a_failed_move_as_copied() throws InterruptedException {
    MoveGauge gauge = new MoveGauge(rig.move(false, UNTHROTTLED).plan().moves());
    assertThat(gauge.measure(rig.check().health(), List.of(), 0))
        .extracting(MoveProgress::total, MoveProgress::fraction)
        .containsExactly(1, 0.0);
  }

  @Test
  void a_move_follows_a_cancellation_whose_reply_was_lost_once_that_is_seen()
      throws InterruptedException {
    MoveRepair move = replaceWaitingMove(Reassignment.Completion.ADDED);
    rig.kafka.answer = Answer.lost("");
    apply(move);
    assertThat(rig.kafka.sent).containsExactly("cancel orders-0");
    assertThat(sent()).containsExactly(List.of(1, 2));
  }

  @Test
  void no_move_follows_a_cancellation_that_was_accepted_and_is_not_seen()
      throws InterruptedException {
    MoveRepair move = replaceWaitingMove(Reassignment.Completion.ADDED);
    rig.kafka.applies = false;
    assertThat(apply(move)).singleElement().asString().startsWith("UNVERIFIED");
    assertThat(rig.kafka.sent).containsExactly("cancel orders-0");
    assertThat(sent()).isEmpty();
  }

  /** Each of eight logs needs 110 KiB with its growth, and each volume has room for three. */
  @ParameterizedTest
  @CsvSource({"1, 3", "12, 8"})
  void replicas_are_counted_in_the_directory_with_the_fewest_logs(int logsOnFirst, long planned)
      throws InterruptedException {
    Stream.of(5, 6).forEach(rig.cluster::fence);
    rig.cluster.remove(ORDERS);
    IntStream.range(0, 8)
        .forEach(
            n -> rig.cluster.put(partition("big", n).dead(3).alive(1, "0:100").isr(1).leader(1)));
    rig.kafka.directories.put(
        2,
        Map.of(
            directory("/a", 400_000, 380_000),
            logsOnFirst,
            directory("/b", 500_000, 390_000),
            12,
            directory("/c", 600_000, 400_000),
            12));
    assertThat(rig.move(false, UNTHROTTLED).plan().moves()).hasSize((int) planned);
  }

  @Test
  void a_copy_that_would_fill_its_volume_is_cancelled() throws InterruptedException {
    rig.patience = Duration.ofSeconds(5);
    MoveRepair move = rig.move(false, UNTHROTTLED);
    Stream.of(2, 5, 6).forEach(broker -> rig.kafka.freeBytes.put(broker, 1_000L));
    assertThat(apply(move)).singleElement().asString().startsWith("FAILED");
    assertThat(rig.kafka.sent).containsExactly("cancel orders-0");
    assertThat(rig.cluster.state(ORDERS).assignment()).isSubsetOf(1, 3, 4);
  }

  @Test
  void a_broker_with_a_failed_directory_still_takes_replicas() throws InterruptedException {
    Stream.of(5, 6).forEach(rig.cluster::fence);
    rig.cluster.put(
        partition("orders", 0)
            .replica(
                7,
                Replica.State.LOG_DIR_OFFLINE,
                Observed.unknown(Observed.Reason.LOG_DIR_OFFLINE, ""))
            .alive(1, "0:100")
            .isr(1)
            .leader(1),
        partition("healthy", 0).dead(4).alive(1, "0:1").alive(2, "0:1").isr(1, 2).leader(1),
        partition("other", 0).alive(7, "0:1").isr(7).leader(7));
    rig.kafka.directories.put(
        7,
        Map.of(
            directory("/good", 1 << 30, 1 << 29),
            0,
            new LogDirectory(
                "/bad",
                /* offline= */ true,
                /* cordoned= */ false,
                OptionalLong.empty(),
                OptionalLong.empty()),
            0));
    assertThat(rig.check().offline().failedDirs()).isEqualTo(Map.of(7, List.of("/bad")));
    assertThat(RepairRig.lines(rig.step(ReplicaCheck.REPLICAS_OFFLINE).changes()))
        .containsExactlyInAnyOrder(
            "PLANNED orders-0 7,1 -> 1,2", "PLANNED healthy-0 4,1,2 -> 1,2,7");
  }

  @Test
  void a_first_step_is_followed_to_its_end_when_the_broker_that_held_a_place_returns()
      throws InterruptedException {
    rig.context()
        .log()
        .record(
            IncidentEvent.Repairs.of(
                List.of(new RepairEvent.Moving(ORDERS, List.of(3, 4, 1), List.of(1, 2, 5)))));
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(2, "0:5")
            .alive(3, "0:100")
            .dead(4)
            .isr(1, 3)
            .leader(1)
            .reassigning(List.of(2), List.of(4)));
    Repair next = rig.step(ReplicaCheck.REPLICAS_OFFLINE);
    rig.kafka.copies = true;
    assertThat(apply(next)).containsExactly("DONE orders-0 3,4,1 -> 1,2,3");
    assertThat(rig.check().finished()).isTrue();
  }

  @Test
  void a_copy_that_cannot_be_cancelled_is_reported_when_its_volume_fills()
      throws InterruptedException {
    rig.patience = Duration.ofSeconds(5);
    stopAfterFirstStep(UNTHROTTLED);
    rig.kafka.copies = false;
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:100").alive(5, "0:1").dead(3).isr(1).leader(1));
    MoveRepair rest = rig.move(false, UNTHROTTLED);
    rig.kafka.freeBytes.put(5, 1_000L);
    assertThat(apply(rest))
        .singleElement()
        .asString()
        .startsWith("UNVERIFIED")
        .contains("/logs", "broker 5");
    assertThat(rig.kafka.sent).isEmpty();
  }

  private List<String> journalled() {
    return RepairRig.lines(
        rig.context().history().repairs().results().stream()
            .map(RepairHistory.Entry::result)
            .toList());
  }

  @Test
  void a_check_records_the_move_that_completed_while_nothing_followed_it()
      throws InterruptedException {
    apply(rig.move(false, UNTHROTTLED));
    rig.check();
    assertThat(journalled()).singleElement().asString().startsWith("UNVERIFIED");
    rig.kafka.copies = true;
    rig.check();
    assertThat(journalled()).containsExactly("DONE orders-0 3,4,1 -> 1,2,5");
  }

  /** Broker 2 holds up a move, and its new copy outlasts the run that recreates it. */
  private void recreateFollowerOfMove() throws InterruptedException {
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:100").alive(2, "0:10").dead(4).isr(1).leader(1),
        partition("other", 0).alive(1, "0:1").alive(2, "0:1").isr(1, 2).leader(1));
    apply(rig.move(false, UNTHROTTLED));
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(2, "0:10")
            .alive(5, "0:100")
            .dead(4)
            .isr(1, 5)
            .leader(1)
            .reassigning(List.of(), List.of(4)));
    assertThat(apply(rig.step(ReplicaCheck.REPLICAS_OUT_OF_SYNC)))
        .singleElement()
        .asString()
        .startsWith("UNVERIFIED");
  }

  @Test
  void a_move_that_a_follower_held_up_is_done_once_that_is_recreated() throws InterruptedException {
    recreateFollowerOfMove();
    PartitionState readded = rig.cluster.state(ORDERS);
    // Metadata from between the two steps.
    rig.cluster.put(partition("orders", 0).alive(1, "0:100").alive(5, "0:100").isr(1, 5).leader(1));
    rig.check();
    rig.cluster.change(ORDERS, any -> readded);
    rig.kafka.copies = true;
    rig.check();
    assertThat(journalled()).contains("DONE orders-0 1,2,4 -> 1,2,5");
  }

  @Test
  void a_recreated_follower_that_stands_still_again_is_a_finding() throws InterruptedException {
    recreateFollowerOfMove();
    rig.kafka.defaultMinIsr = OptionalInt.of(3);
    Findings found = rig.watched();
    assertThat(List.of(ReplicaCheck.REASSIGNMENTS_STALLED, ReplicaCheck.BELOW_MIN_ISR))
        .extracting(kind -> RepairRig.step(found, kind).action())
        .containsOnly(FindingAction.FIX_FOLLOWERS);
  }

  @Test
  void a_check_records_the_setting_that_a_killed_run_had_restored() throws InterruptedException {
    apply(rig.minIsr());
    rig.cluster.put(partition("orders", 0).alive(1, "0:100").alive(2, "0:100").isr(1, 2).leader(1));
    SettingsRepair restore = rig.restore();
    rig.kafka.step =
        () -> {
          if (rig.kafka.settings.isEmpty()) {
            throw new FakeRepairs.Killed();
          }
        };
    assertThatThrownBy(() -> apply(restore)).isInstanceOf(FakeRepairs.Killed.class);
    rig.kafka.step = () -> {};
    assertThat(journalled()).last().asString().startsWith("UNVERIFIED");
    rig.check();
    assertThat(journalled()).hasSize(2).allMatch(line -> line.startsWith("DONE"));
    assertThat(rig.context().history().repairs().settings()).isEmpty();
  }
}
