package dev.kafkarecovery.plan;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.plan.Decision.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What is decided about a partition, and what it says of the loss. */
final class RecoveryPlannerTest {
  private static Partitions foo() {
    return partition("foo", 0);
  }

  private static Decision decide(Partitions partition) {
    return RecoveryPlanner.SNAPSHOT_ONLY.decide(partition.build());
  }

  private static void assertElects(Decision decision, Kind kind, int leader) {
    assertThat(decision.kind()).isEqualTo(kind);
    assertThat(decision.leader()).hasValue(leader);
  }

  private static DataLoss loss(Partitions partition, int leader) {
    return DataLoss.of(partition.build(), leader, Set.of());
  }

  private static DataLoss lost(long offsets, Integer... unseen) {
    return new DataLoss(OptionalLong.of(offsets), 0, 0, 0, List.of(unseen), List.of());
  }

  // Which log is the best.

  @Test
  void longest_log_of_the_newest_epoch_wins_whatever_the_assignment() {
    Partitions partition = foo().dead(1).alive(2, "4:100").alive(3, "4:5000").isr(1);
    assertElects(decide(partition), Kind.ELECT_NEWEST, 3);
    assertThat(loss(partition, 2)).isEqualTo(lost(4900, 1));
  }

  @Test
  void newest_log_wins_although_an_older_one_is_longer() {
    Partitions partition = foo().alive(1, "5:900").alive(2, "5:800 7:850").dead(3).isr(3);
    assertElects(decide(partition), Kind.ELECT_NEWEST, 2);
    assertThat(loss(partition, 2))
        .isEqualTo(new DataLoss(OptionalLong.of(0), 0, 100, 0, List.of(3), List.of()));
    assertThat(loss(partition, 1))
        .isEqualTo(new DataLoss(OptionalLong.of(50), 0, 0, 100, List.of(3), List.of()));
  }

  @Test
  void log_on_a_disk_is_counted_and_never_elected() {
    Partitions more = foo().onDisk(1, "4:120").alive(2, "4:100").alive(3, "4:90").isr(1);
    assertElects(decide(more), Kind.ELECT_NEWEST, 2);
    assertThat(decide(more).loss()).isEqualTo(lost(20));
    assertThat(new RecoveryPlanner(Set.of(1), Map.of(), Map.of()).decide(more.build()).loss())
        .as("declared lost, and known all the same")
        .isEqualTo(lost(20));
    Partitions same = foo().onDisk(1, "4:100").alive(2, "4:100").isr(1);
    assertThat(decide(same).loss().none()).isTrue();
    assertThat(decide(foo().onDisk(1, "4:100").isr(1)).kind()).isEqualTo(Kind.NO_REPLICA);
  }

  @Test
  void damaged_log_on_a_disk_may_have_held_more_than_is_left_of_it() {
    DataLoss loss = decide(foo().damagedDisk(1, "4:100").alive(2, "4:100").isr(1)).loss();
    assertThat(loss.none()).isFalse();
    assertThat(loss.unseen()).containsExactly(1);
  }

  @Test
  void disk_that_was_in_sync_and_has_less_than_a_replica_that_was_not_has_lost_records() {
    DataLoss loss = decide(foo().onDisk(1, "4:90").alive(2, "4:100").isr(1)).loss();
    assertThat(loss.none()).isFalse();
    assertThat(loss.unseen()).containsExactly(1);
  }

  @Test
  void of_equal_logs_one_that_was_in_sync_wins_and_then_the_assignment_decides() {
    assertElects(
        decide(foo().dead(1).alive(4, "2:9").alive(3, "2:9").isr(1)), Kind.ELECT_NEWEST, 4);
    Partitions member = foo().dead(1).alive(4, "2:9").alive(3, "2:9").elr(1).lastKnownElr(3);
    assertElects(decide(member), Kind.ELECT_NEWEST, 4);
    assertThat(ReplicaRanking.rank(foo().alive(4, "2:9").alive(3, "2:9").isr(3).build()))
        .extracting(Replica::broker)
        .containsExactly(3, 4);
  }

  @Test
  void replica_that_a_reassignment_adds_is_passed_over_while_it_is_incomplete() {
    Partitions partition =
        foo()
            .alive(4, "")
            .dead(5)
            .dead(1)
            .alive(2, "3:9000")
            .isr(1)
            .reassigning(List.of(4, 5), List.of(1, 2));
    assertElects(decide(partition), Kind.ELECT_NEWEST, 2);
    assertThat(ControllerRule.choice(partition.build())).hasValue(4);
  }

  @Test
  void log_that_was_emptied_is_no_best_log_although_it_ends_last() {
    Partitions partition = foo().alive(1, 5000, "").alive(2, "3:100").dead(3).isr(3);
    assertElects(decide(partition), Kind.ELECT_NEWEST, 2);
    assertThat(loss(partition, 1)).isEqualTo(lost(100, 3));
  }

  @Test
  void log_that_starts_later_removes_the_older_records_of_the_others() {
    Partitions partition = foo().alive(1, 60, "3:100").alive(2, "3:100").dead(3).isr(3);
    assertElects(decide(partition), Kind.ELECT_NEWEST, 2);
    assertThat(loss(partition, 1))
        .isEqualTo(new DataLoss(OptionalLong.of(60), 60, 0, 0, List.of(3), List.of()));
  }

  // What is unknown is never 0.

  @Test
  void what_only_a_dead_in_sync_replica_has_is_unknown_and_known_once_it_can_be_read() {
    Partitions dead = foo().dead(1).alive(2, "0:5").alive(3, "0:2").isr(1);
    assertThat(loss(dead, 2)).isEqualTo(lost(0, 1));
    assertThat(loss(dead, 2).none()).isFalse();
    assertThat(loss(dead, 3)).isEqualTo(lost(3, 1));

    Partitions starting = foo().starting(1, "0:10").alive(2, "0:5").alive(3, "0:2").isr(1);
    assertThat(loss(starting, 2)).isEqualTo(lost(5));
    assertThat(loss(starting, 3)).isEqualTo(lost(8));
  }

  @Test
  void live_broker_that_does_not_answer_is_unseen_evidence() {
    Partitions partition = foo().alive(1, "0:10").frozen(2).dead(3).isr(3);
    assertElects(decide(partition), Kind.ELECT_NEWEST, 1);
    assertThat(decide(partition).loss()).isEqualTo(lost(0, 2, 3));
  }

  @Test
  void nothing_is_decided_where_no_live_broker_tells_what_its_log_holds() {
    Decision decision = decide(foo().frozen(1).frozen(2).dead(3).isr(3));
    assertThat(decision.kind()).isEqualTo(Kind.UNDECIDED);
    assertThat(decision.leader()).isEmpty();
  }

  @Test
  void divergence_that_could_not_be_found_out_makes_the_loss_unknown() {
    PartitionState searched = foo().alive(1, "2:50").alive(2, "3:40").dead(3).isr(3).build();
    PartitionState partition =
        searched.withReplicas(
            searched.replicas().stream()
                .map(one ->
                    one.withLog(one.log().map(log -> log.withEpochs(log.epochs().subList(0, 1)))))
                .toList());
    assertThat(DataLoss.of(partition, 1, Set.of()).lost()).isEmpty();
    assertThat(DataLoss.of(partition, 2, Set.of()).lost()).isEmpty();
  }

  // In-sync replicas.

  @Test
  void in_sync_replica_is_elected_and_loses_what_a_longer_log_has() {
    Partitions partition = foo().alive(1, "4:100").dead(2).alive(3, "4:120").elr(1);
    Decision decision = decide(partition);
    assertElects(decision, Kind.ELECT_IN_SYNC, 1);
    assertThat(decision.loss()).isEqualTo(lost(20, 2));
    assertThat(
            Truncation.offset(decision.partition().log(1).get(), decision.partition().log(3).get()))
        .hasValue(100);
  }

  @Test
  void in_sync_replica_that_lost_its_log_is_an_alarm() {
    Partitions emptied = foo().alive(1, "").alive(2, "3:100").elr(1);
    assertElects(decide(emptied), Kind.ELECT_IN_SYNC, 1);
    assertThat(decide(emptied).loss()).isEqualTo(lost(100, 1));
    assertThat(decide(foo().alive(1, 100, "").alive(2, "3:100").elr(1)).loss())
        .isEqualTo(lost(100));
    Partitions shorter = foo().alive(1, "3:60").alive(2, "3:100").highWatermark(2, 90).elr(1);
    assertThat(decide(shorter).loss()).isEqualTo(lost(40, 1));
  }

  @Test
  void member_of_the_isr_that_came_back_with_less_loses_what_the_others_have_more() {
    Decision decision = decide(foo().alive(1, "4:100").alive(2, "4:80").isr(2));
    assertElects(decision, Kind.ELECT_IN_SYNC, 2);
    assertThat(decision.loss()).isEqualTo(lost(20));
  }

  @Test
  void in_sync_replica_without_a_log_is_not_elected_and_nobody_else_instead() {
    Decision decision = decide(foo().missing(1).alive(2, "4:100").isr(1));
    assertThat(decision.kind()).isEqualTo(Kind.UNDECIDED);
    assertThat(decision.leader()).isEmpty();
  }

  @Test
  void former_eligible_leader_is_not_safe_and_still_the_one_whom_the_controller_takes() {
    Partitions former = foo().alive(1, "4:90").alive(2, "4:100").lastKnownElr(1);
    assertElects(decide(former), Kind.ELECT_IN_SYNC, 1);
    assertThat(decide(former).loss()).isEqualTo(lost(10, 1));
  }

  @Test
  void without_isr_and_elr_nobody_knows_whom_the_controller_takes() {
    assertThat(decide(foo().alive(1, "4:9").alive(2, "4:9").noElr()).kind())
        .isEqualTo(Kind.UNDECIDED);
  }

  // Waiting.

  private static final Duration MINUTES = Duration.ofMinutes(3);

  private static BrokerRecovery starting(int broker) {
    return new BrokerRecovery(
        broker,
        BrokerRecovery.State.RECOVERING,
        OptionalInt.of(20),
        OptionalInt.of(100),
        Observed.known(MINUTES.multipliedBy(broker)),
        0,
        "");
  }

  private static Decision decide(Partitions partition, int... starting) {
    Map<Integer, BrokerRecovery> recovery = new HashMap<>();
    for (int broker : starting) {
      recovery.put(broker, starting(broker));
    }
    return new RecoveryPlanner(Set.of(), recovery, Map.of()).decide(partition.build());
  }

  @Test
  void in_sync_broker_that_starts_is_awaited_and_the_price_of_electing_now_is_told() {
    Decision decision = decide(foo().alive(2, "1:50").starting(3, "1:2050").isr(3), 3);
    assertElects(decision, Kind.AWAIT_BROKER, 2);
    assertThat(decision.loss()).isEqualTo(lost(2000));
    assertThat(decision.brokers()).containsExactly(3);
    assertThat(decision.timeLeft()).isEqualTo(Observed.known(MINUTES.multipliedBy(3)));
  }

  @Test
  void all_that_were_in_sync_are_awaited_for_the_last_of_them() {
    Partitions partition = foo().alive(1, "1:50").dead(2).dead(3).elr(2, 3);
    Decision decision = decide(partition, 2, 3);
    assertThat(decision.kind()).isEqualTo(Kind.AWAIT_BROKER);
    assertThat(decision.brokers()).containsExactly(2, 3);
    assertThat(decision.timeLeft()).isEqualTo(Observed.known(MINUTES.multipliedBy(3)));
    assertThat(decide(partition, 2).kind()).isEqualTo(Kind.ELECT_NEWEST);
  }

  @Test
  void starting_broker_that_was_not_in_sync_is_not_awaited() {
    assertElects(decide(foo().alive(1, "1:50").dead(2).dead(3).isr(3), 2), Kind.ELECT_NEWEST, 1);
  }

  @Test
  void broker_that_starts_without_its_records_is_not_waited_for_and_they_may_be_lost() {
    Observed<ReplicaLog> none = Observed.unknown(Reason.NO_REPLICA, "");
    Partitions emptied = foo().alive(1, "1:50").replica(3, Replica.State.FENCED, none).isr(3);
    Partitions less = foo().alive(1, "1:50").highWatermark(1, 50).starting(3, "1:20").isr(3);
    for (Partitions partition : List.of(emptied, less)) {
      Decision decision = decide(partition, 3);
      assertElects(decision, Kind.ELECT_NEWEST, 1);
      assertThat(decision.brokers()).isEmpty();
      assertThat(decision.loss()).isEqualTo(lost(0, 3));
    }
  }

  @Test
  void once_the_in_sync_log_is_gone_a_log_that_is_still_loading_may_have_what_nobody_else_has() {
    Partitions partition =
        foo()
            .alive(1, "1:50")
            .replica(2, Replica.State.FENCED, Observed.unknown(Reason.RECOVERING, ""))
            .replica(3, Replica.State.FENCED, Observed.unknown(Reason.NO_REPLICA, ""))
            .isr(3);
    assertThat(decide(partition, 2, 3).loss()).isEqualTo(lost(0, 2, 3));
  }

  /** Leader 2 died with records that nobody had committed; 3 led after it, and died too. */
  @Test
  void in_sync_broker_that_lacks_only_uncommitted_records_is_waited_for() {
    Partitions partition = foo().alive(2, "1:60").highWatermark(2, 50).starting(3, "1:50").isr(3);
    assertThat(decide(partition, 3).kind()).isEqualTo(Kind.AWAIT_BROKER);
    Partitions newer = foo().alive(2, "1:60").highWatermark(2, 60).starting(3, "1:40 2:50").isr(3);
    assertThat(decide(newer, 3).kind()).isEqualTo(Kind.AWAIT_BROKER);
    Partitions torn = foo().alive(1, "1:50").damagedDisk(3, "1:1050").isr(3);
    assertThat(decide(torn).brokers()).containsExactly(3);
  }

  @Test
  void with_no_replica_up_a_broker_that_lost_its_log_is_not_the_one_to_start() {
    Observed<ReplicaLog> none = Observed.unknown(Reason.NO_REPLICA, "");
    Partitions partition = foo().dead(1).dead(2).replica(3, Replica.State.FENCED, none).isr(3);
    assertThat(decide(partition).brokers()).containsExactly(1, 2);
  }

  @Test
  void broker_whose_log_was_emptied_by_retention_is_waited_for() {
    ReplicaLog emptied = new ReplicaLog(50, 50, List.of(), 50, OptionalLong.empty());
    Partitions partition =
        foo().alive(1, "1:50").replica(3, Replica.State.FENCED, Observed.known(emptied)).isr(3);
    assertThat(decide(partition, 3).kind()).isEqualTo(Kind.AWAIT_BROKER);
  }

  @Test
  void broker_that_was_killed_and_left_the_elr_is_awaited_as_the_last_known_leader() {
    Decision decision = decide(foo().alive(1, "1:50").dead(3).lastKnownElr(3), 3);
    assertThat(decision.kind()).isEqualTo(Kind.AWAIT_BROKER);
    assertThat(decision.brokers()).containsExactly(3);
    assertThat(decision.loss()).isEqualTo(lost(0, 3));
  }

  // Nobody to elect.

  @Test
  void without_an_online_replica_the_brokers_to_start_are_named() {
    Decision decision = decide(foo().dead(5).gone(6).isr(5));
    assertThat(decision.kind()).isEqualTo(Kind.NO_REPLICA);
    assertThat(decision.brokers()).containsExactly(5);
    assertThat(decide(foo().gone(100).isr(100)).brokers()).containsExactly(100);
  }

  @Test
  void replica_on_an_offline_disk_cannot_be_elected() {
    Observed<ReplicaLog> offline = Observed.unknown(Reason.LOG_DIR_OFFLINE, "");
    Partitions partition = foo().replica(1, Replica.State.LOG_DIR_OFFLINE, offline).dead(2).isr(1);
    assertThat(decide(partition).kind()).isEqualTo(Kind.NO_REPLICA);
  }

  @Test
  void partition_whose_leader_is_hidden_on_our_listener_needs_nothing() {
    assertThat(decide(foo().alive(1, "1:5").isr(1).leaderHidden()).kind())
        .isEqualTo(Kind.HAS_LEADER);
  }

  // Brokers that were declared lost.

  @Test
  void what_only_a_lost_broker_had_is_lost_and_it_is_not_awaited() {
    PartitionState partition = foo().alive(1, "1:50").alive(2, "1:40").dead(3).isr(3).build();
    Decision decision =
        new RecoveryPlanner(Set.of(3), Map.of(3, starting(3)), Map.of()).decide(partition);
    assertElects(decision, Kind.ELECT_NEWEST, 1);
    assertThat(decision.brokers()).isEmpty();
    assertThat(decision.loss())
        .isEqualTo(new DataLoss(OptionalLong.of(0), 0, 0, 0, List.of(), List.of(3)));
    assertThat(decision.loss().none()).isFalse();
  }

  @Test
  void once_the_in_sync_brokers_are_lost_a_dead_follower_may_have_what_nobody_else_has() {
    PartitionState partition = foo().alive(1, "1:50").dead(2).dead(3).isr(3).build();
    assertThat(DataLoss.of(partition, 1, Set.of()).unseen()).containsExactly(3);
    DataLoss loss = DataLoss.of(partition, 1, Set.of(3));
    assertThat(loss.gone()).containsExactly(3);
    assertThat(loss.unseen()).containsExactly(2);
  }

  @Test
  void an_earlier_decision_saves_work_and_changes_nothing() {
    List<PartitionState> partitions =
        List.of(
            foo().dead(1).alive(2, "4:100").isr(1).build(),
            foo().dead(1).alive(2, "4:90").isr(1).build(),
            foo().dead(1).dead(2).isr(1).build(),
            foo().dead(1).alive(2, "4:100").isr(2).build(),
            foo().dead(1).alive(2, "4:100").isr(2).leader(2).build());
    List<RecoveryPlanner> planners =
        List.of(
            RecoveryPlanner.SNAPSHOT_ONLY,
            new RecoveryPlanner(Set.of(1), Map.of(), Map.of()),
            new RecoveryPlanner(Set.of(), Map.of(1, starting(20)), Map.of()),
            new RecoveryPlanner(Set.of(), Map.of(1, starting(10)), Map.of()));
    for (PartitionState before : partitions) {
      for (RecoveryPlanner by : planners) {
        Decision last = by.decide(before);
        assertThat(by.decide(before, last, by)).isSameAs(last);
        for (PartitionState now : partitions) {
          for (RecoveryPlanner planner : planners) {
            assertThat(planner.decide(now, last, by)).isEqualTo(planner.decide(now));
          }
        }
      }
    }
  }

  @Test
  void live_in_sync_replica_on_an_empty_disk_has_an_unknown_loss() {
    assertThat(loss(foo().alive(3, "").isr(3), 3)).isEqualTo(lost(0, 3));
    assertThat(loss(foo().alive(3, "").lastKnownElr(3), 3)).isEqualTo(lost(0, 3));
    assertThat(loss(foo().alive(3, "").alive(2, "0:100").isr(3), 3)).isEqualTo(lost(100, 3));
  }

  @Test
  void no_election_is_without_loss_beside_a_log_that_cannot_be_trusted() {
    assertThat(loss(foo().alive(2, "0:9").dead(4).isr(2), 2)).isEqualTo(lost(0, 4));
    assertThat(loss(caughtUp().dead(4), 2)).isEqualTo(lost(0, 4));
    assertThat(loss(caughtUp().damagedDisk(4, "0:5"), 2)).isEqualTo(lost(0, 4));
    assertThat(loss(caughtUp().with(Replica::asGuessed), 2)).isEqualTo(lost(0, 3));
    LogFlaw stray = new LogFlaw(LogFlaw.Kind.FOLDER, 0, 9, "it is stray");
    assertThat(loss(caughtUp().with(replica -> replica.withFlaw(stray)), 2)).isEqualTo(lost(0, 3));

    assertThat(loss(caughtUp().onDisk(4, "0:5"), 2)).isEqualTo(DataLoss.NONE);
    assertThat(DataLoss.of(caughtUp().dead(4).build(), 2, Set.of(4))).isEqualTo(DataLoss.NONE);
  }

  private static Partitions caughtUp() {
    return foo().alive(2, "0:9").onDisk(3, "0:9").isr(3);
  }

  @Test
  void live_replica_is_preferred_to_a_damaged_log_that_adds_nothing() {
    OfflineCase same = OfflineCase.of(decide(foo().alive(2, "0:9").damagedDisk(3, "0:9").isr(3)));
    OfflineCase more = OfflineCase.of(decide(foo().alive(2, "0:5").damagedDisk(3, "0:9").isr(3)));

    assertThat(same.step()).isEqualTo(OfflineCase.Recommendation.KEEP_DOWN_AND_ELECT);
    assertThat(more.step()).isEqualTo(OfflineCase.Recommendation.SAVE_FIRST);
    assertThat(more.returnsWhole()).isFalse();
  }

  @Test
  void return_of_an_elr_member_is_not_called_whole_beside_a_restarted_last_leader() {
    Partitions orders = Partitions.partition("orders", 0).alive(3, "0:100").dead(2).elr(2);

    assertThat(
            OfflineCase.of(RecoveryPlanner.SNAPSHOT_ONLY.decide(orders.lastKnownElr(2).build()))
                .returnsWhole())
        .isTrue();
    assertThat(
            OfflineCase.of(RecoveryPlanner.SNAPSHOT_ONLY.decide(orders.lastKnownElr(3).build()))
                .returnsWhole())
        .isFalse();
  }

  @Test
  void partition_does_not_wait_for_a_broker_that_is_kept_down_for_its_sake() {
    PartitionState orders =
        Partitions.partition("orders", 0).alive(2, "0:130").onDisk(3, "0:100").isr(3).build();
    RecoveryPlanner planner =
        new RecoveryPlanner(Set.of(), Map.of(), Map.of(3, StartAdvice.Need.KEEP_DOWN));

    assertThat(OfflineCase.of(planner.decide(orders)).step())
        .isEqualTo(OfflineCase.Recommendation.KEEP_DOWN_AND_ELECT);
  }

  @Test
  void step_before_a_start_depends_on_what_the_disk_lacks_and_who_else_has_it() {
    assertThat(beforeStart(foo().onDisk(3, "0:9").alive(1, "0:5")))
        .isEqualTo(OfflineCase.Recommendation.NONE);
    assertThat(beforeStart(foo().notOnDisk(3, Reason.NOT_SUPPLIED).alive(1, "0:5")))
        .isEqualTo(OfflineCase.Recommendation.SUPPLY_DIRS);
    assertThat(beforeStart(foo().notOnDisk(3, Reason.NO_REPLICA).alive(1, "0:5")))
        .isEqualTo(OfflineCase.Recommendation.KEEP_DOWN_AND_ELECT);
    assertThat(beforeStart(foo().notOnDisk(3, Reason.NO_REPLICA)))
        .isEqualTo(OfflineCase.Recommendation.INSPECT);
  }

  private static OfflineCase.Recommendation beforeStart(Partitions partition) {
    Decision decision = decide(partition.isr(3));
    return decision.beforeStart(decision.partition().replica(3).orElseThrow());
  }
}
