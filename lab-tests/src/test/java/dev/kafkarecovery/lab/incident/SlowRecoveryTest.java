package dev.kafkarecovery.lab.incident;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlowRecoveryTest {

  @ParameterizedTest
  @ValueSource(ints = {24, 100, 3_000})
  void as_many_partitions_go_offline_as_were_asked_for(int count) {
    assertThat(SlowRecovery.plans(count)).hasSize(count);
  }

  @Test
  void every_kind_is_there_also_in_the_smallest_incident() {
    assertThat(SlowRecovery.plans(Scenario.SLOW_RECOVERY.fewestPartitions()))
        .extracting(Plan::kind)
        .contains(
            "waiting_keeps_what_electing_now_loses",
            "only_the_recovering_broker_has_a_replica",
            "waiting_and_electing_now_keep_the_same",
            "last_in_sync_replica_stays_dead",
            "recovering_replica_was_not_in_sync_and_is_longer",
            "recovering_replica_was_not_in_sync_and_is_shorter",
            "recovering_replica_was_not_in_sync_and_is_alone",
            "single_replica_is_dead");
  }

  @ParameterizedTest
  @ValueSource(ints = {24, 100})
  void broker_3_has_thousands_of_segments_to_recover_however_many_partitions(int count) {
    int own =
        SlowRecovery.plans(count).stream()
            .mapToInt(plan -> plan.written().getOrDefault(Phase.ONLY3, 0))
            .sum();
    assertThat(own).isBetween(3_000, 3_200);
  }
}
