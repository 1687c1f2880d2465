package dev.kafkarecovery.plan;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Partitions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Whether a planned election may be sent, and which order of replicas it needs. */
final class PreconditionsTest {
  private static final Set<Integer> NOBODY = Set.of();

  private static Partitions foo() {
    return partition("foo", 0).dead(1).alive(2, "4:100").alive(3, "4:5000").isr(1);
  }

  /** What becomes of the plan to elect this broker when the partition is found changed. */
  private static Optional<ResultCode> planned(int leader, Partitions before, Partitions now) {
    return check(PlannedElection.of(before.build(), leader, NOBODY, ""), now.build(), NOBODY);
  }

  private static Optional<ResultCode> byHand(int leader, Partitions now) {
    PlannedElection election = new PlannedElection(now.build().id(), leader, Optional.empty(), "");
    return check(election, now.build(), NOBODY);
  }

  @Test
  void plan_that_still_fits_may_be_sent_with_or_without_a_basis() {
    assertThat(planned(3, foo(), foo())).isEmpty();
    assertThat(planned(2, foo(), foo())).as("a person's choice").isEmpty();
    assertThat(byHand(3, foo())).isEmpty();
  }

  @Test
  void partition_with_a_leader_is_left_alone() {
    assertThat(planned(3, foo(), foo().leader(1))).hasValue(ResultCode.HAS_LEADER);
    assertThat(planned(3, foo(), foo().leaderHidden())).hasValue(ResultCode.HAS_LEADER);
  }

  @Test
  void plan_for_an_earlier_state_of_the_partition_is_stale() {
    assertThat(planned(3, foo(), foo().topicId("another"))).hasValue(ResultCode.TOPIC_RECREATED);
    assertThat(planned(3, foo(), foo().dead(4))).hasValue(ResultCode.REPLICAS_CHANGED);
    Partitions led = partition("foo", 0).dead(1).alive(2, "4:100").alive(3, "4:5000 6:5001").isr(1);
    assertThat(planned(3, foo(), led)).hasValue(ResultCode.LEADER_EPOCH_CHANGED);
  }

  @Test
  void only_an_online_replica_with_a_known_log_can_be_elected() {
    assertThat(byHand(7, foo())).hasValue(ResultCode.NOT_A_REPLICA);
    assertThat(byHand(1, foo())).hasValue(ResultCode.NOT_ONLINE);
    assertThat(byHand(4, foo().frozen(4))).hasValue(ResultCode.LOG_UNKNOWN);
  }

  /** Seen on a real cluster: the election deleted the log of the only live replica. */
  @Test
  void leader_that_the_end_of_a_reassignment_removes_is_not_elected() {
    Partitions moving = partition("foo", 0).dead(1).dead(2).alive(3, "4:10").isr(2);
    assertThat(byHand(3, moving.reassigning(List.of(2), List.of(3))))
        .hasValue(ResultCode.REASSIGNMENT);
    assertThat(byHand(3, moving.reassigning(List.of(1, 2), List.of(3)))).isEmpty();
    assertThat(byHand(3, moving.reassigning(List.of(2), List.of(1)))).isEmpty();
  }

  @Test
  void nobody_is_elected_where_the_controller_would_take_another() {
    Partitions alive = partition("foo", 0).alive(1, "4:200").alive(3, "4:5000");
    assertThat(byHand(3, alive.isr(1))).hasValue(ResultCode.IN_SYNC_ONLINE);
    assertThat(byHand(3, alive.isr().elr(1))).hasValue(ResultCode.IN_SYNC_ONLINE);
    assertThat(byHand(3, alive.elr().lastKnownElr(1))).hasValue(ResultCode.IN_SYNC_ONLINE);
    assertThat(byHand(3, alive.lastKnownElr().noElr())).hasValue(ResultCode.ELR_UNKNOWN);
  }

  @Test
  void log_that_holds_less_than_planned_is_not_elected() {
    Partitions shorter = partition("foo", 0).dead(1).alive(2, "4:100").alive(3, "4:4000").isr(1);
    assertThat(planned(3, foo(), shorter)).hasValue(ResultCode.LOG_SHORTER);
    Partitions older = partition("foo", 0).dead(1).alive(2, "4:100").alive(3, "3:5000").isr(1);
    assertThat(planned(3, foo(), older)).hasValue(ResultCode.LOG_SHORTER);
  }

  @Test
  void loss_that_has_grown_since_it_was_accepted_stops_the_election() {
    Partitions before = partition("foo", 0).dead(1).alive(2, "4:100").frozen(3).isr(1);
    assertThat(planned(2, before, foo())).as("3 answers now").hasValue(ResultCode.LOSS_GREW);
    assertThat(planned(2, foo(), before)).as("3 answers no more").hasValue(ResultCode.LOSS_GREW);
    assertThat(planned(2, before, before)).isEmpty();
  }

  @Test
  void accepted_loss_covers_each_broker_that_was_unseen_or_declared_lost() {
    Partitions partition = partition("foo", 0).dead(1).dead(2).alive(3, "4:10").isr(1, 2);
    PlannedElection election = PlannedElection.of(partition.build(), 3, Set.of(2), "");
    assertThat(check(election, partition.build(), Set.of(2))).isEmpty();
    assertThat(check(election, partition.build(), NOBODY)).isEmpty();
  }

  @Test
  void designated_leader_is_put_first_and_the_next_best_behind_it() {
    Partitions partition =
        partition("foo", 0).dead(1).alive(2, "1:10").alive(4, "1:70").alive(3, "1:90").isr(1);
    assertThat(ControllerRule.orderFor(partition.build(), 3)).hasValue(List.of(3, 4, 2, 1));
  }

  @Test
  void order_stays_where_the_controller_takes_the_designated_leader_anyway() {
    assertThat(ControllerRule.orderFor(foo().build(), 2)).as("only the ISR is before it").isEmpty();
    Partitions clean = partition("foo", 0).dead(2).alive(3, "1:9").alive(1, "1:5").elr(1);
    assertThat(ControllerRule.orderFor(clean.build(), 1)).isEmpty();
  }

  @Test
  void order_changes_where_a_dead_replica_before_it_could_come_back_in_between() {
    Partitions partition = partition("foo", 0).dead(4).alive(2, "4:100").dead(1).isr(1);
    assertThat(ControllerRule.orderFor(partition.build(), 2)).hasValue(List.of(2, 1, 4));
  }

  private static Optional<ResultCode> check(
      PlannedElection election, PartitionState now, Set<Integer> lost) {
    return Preconditions.violated(election, now, DataLoss.of(now, election.leader(), lost));
  }
}
