package dev.kafkarecovery.lab.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.lab.LabException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogHistoryTest {

  private final LogHistory history = new LogHistory(List.of(4, 1, 2));

  @Test
  void live_replicas_have_what_the_leader_wrote_and_dead_ones_what_they_had() {
    history.wrote(10);
    history.enter(Set.of(1, 4), false);
    history.wrote(5);

    assertThat(history.ends()).isEqualTo(Map.of(1, 15L, 2, 10L, 4, 15L));
  }

  @Test
  void another_leader_begins_another_generation_and_the_same_one_does_not() {
    history.wrote(10);
    history.enter(Set.of(1, 4), false);
    history.wrote(5);
    assertThat(history.generations(1)).hasSize(1);

    history.enter(Set.of(1), false);
    history.wrote(1);
    assertThat(history.leader()).contains(1);
    assertThat(history.generations(1)).hasSize(2);
  }

  @Test
  void nobody_leads_while_only_replicas_that_fell_behind_are_up() {
    history.enter(Set.of(1, 4), false);
    history.enter(Set.of(2), false);

    assertThat(history.leader()).isEmpty();
    assertThatThrownBy(() -> history.wrote(1)).isInstanceOf(LabException.class);
  }

  @Test
  void replica_that_was_in_sync_leads_when_it_is_back_and_the_others_follow_it() {
    history.wrote(10);
    history.enter(Set.of(1), false);
    history.wrote(5);
    history.enter(Set.of(2), false);
    history.enter(Set.of(1, 2), true);

    assertThat(history.leader()).contains(1);
    assertThat(history.generations(2)).isEqualTo(history.generations(1));
    assertThat(history.ends()).containsEntry(2, 15L);
  }

  @Test
  void equal_offsets_of_different_leaders_are_not_the_same() {
    history.wrote(10);
    history.enter(Set.of(1), false);
    history.wrote(5);
    history.enter(Set.of(2), true);
    history.wrote(5);

    assertThat(history.generationAt(1, 9)).isEqualTo(history.generationAt(2, 9));
    assertThat(history.generationAt(1, 10)).isNotEqualTo(history.generationAt(2, 10));
    assertThat(history.generationAt(4, 10)).as("beyond its end").isEqualTo(-1);
  }
}
