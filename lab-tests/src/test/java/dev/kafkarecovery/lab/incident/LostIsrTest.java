package dev.kafkarecovery.lab.incident;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LostIsrTest {

  /** The internal topic's partitions go offline besides. */
  @ParameterizedTest
  @ValueSource(ints = {40, 48, 500})
  void as_many_partitions_go_offline_as_were_asked_for(int count) {
    assertThat(LostIsr.plans(count)).hasSize(count - 4);
  }

  @Test
  void every_kind_is_there_also_in_the_smallest_incident() {
    assertThat(LostIsr.plans(Scenario.LOST_ISR.fewestPartitions()))
        .extracting(Plan::kind)
        .contains(
            "longest_log_wins",
            "stock_election_would_pick_the_shorter_log",
            "higher_epoch_beats_longer_log",
            "higher_epoch_and_longer_log",
            "equal_logs_keep_the_assignment_order",
            "empty_logs_keep_the_assignment_order",
            "only_one_live_replica",
            "no_live_replica",
            "single_replica_is_dead");
  }

  @Test
  void where_the_stock_election_is_wrong_another_replica_comes_first() {
    assertThat(LostIsr.plans(48))
        .filteredOn(plan -> plan.kind().equals(Plan.STOCK_IS_WRONG))
        .isNotEmpty()
        .allSatisfy(plan -> assertThat(plan.replicas().get(1)).isNotEqualTo(plan.leader()));
  }
}
