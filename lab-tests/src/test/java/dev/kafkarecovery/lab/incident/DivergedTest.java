package dev.kafkarecovery.lab.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DivergedTest {

  private static final List<Integer> SURVIVORS = List.of(1, 2, 3);

  /** Who is up when, in the order of the incident. */
  private static final List<Map.Entry<Phase, Set<Integer>>> PHASES =
      List.of(
          Map.entry(Phase.ALL, Set.of(1, 2, 3, 4)),
          Map.entry(Phase.NO4, Set.of(1, 2, 3)),
          Map.entry(Phase.NO34, Set.of(1, 2)),
          Map.entry(Phase.ONLY1, Set.of(1)),
          Map.entry(Phase.ONLY2, Set.of(2)),
          Map.entry(Phase.ONLY3, Set.of(3)),
          Map.entry(Phase.AGAIN1, Set.of(1)),
          Map.entry(Phase.NO14, Set.of(2, 3)),
          Map.entry(Phase.AGAIN3, Set.of(3)),
          Map.entry(Phase.ONLY4, Set.of(4)));

  private final List<Plan> plans = Diverged.plans(Scenario.DIVERGED.fewestPartitions());

  /** Those of internal topics go offline besides. */
  @Test
  void as_many_partitions_go_offline_as_were_asked_for() {
    assertThat(plans).hasSize(13 * 3);
    assertThat(Diverged.plans(100)).hasSize(100 - 3);
  }

  @Test
  void every_kind_is_there_for_each_of_three_candidates() {
    assertThat(plans.stream().collect(Collectors.groupingBy(Plan::kind)).values())
        .hasSize(13)
        .allMatch(same -> same.size() == 3);
  }

  @Test
  void at_the_end_only_4_is_in_sync() {
    for (Plan plan : plans) {
      LogHistory history = played(plan);
      history.enter(Set.copyOf(SURVIVORS), false);
      assertThat(history.leader()).as("%s", plan.partition()).isEmpty();
    }
  }

  @Test
  void no_log_of_the_diverged_ones_is_the_beginning_of_another() {
    plans.stream()
        .filter(plan ->
            Set.of(
                    "epochs_that_only_one_side_knows",
                    "common_epochs_then_different_tails",
                    "leader_moved_with_every_loss",
                    "compacted_with_gaps")
                .contains(plan.kind()))
        .map(DivergedTest::played)
        .forEach(history -> {
          for (int one : SURVIVORS) {
            for (int other : SURVIVORS) {
              if (one != other) {
                long last = history.ends().get(one) - 1;
                assertThat(history.generationAt(one, last))
                    .isNotEqualTo(history.generationAt(other, last));
              }
            }
          }
        });
  }

  @Test
  void some_followers_know_epochs_that_lie_between_those_of_their_leader() {
    LogHistory history =
        plans.stream()
            .filter(plan -> plan.kind().equals("epochs_that_only_one_side_knows"))
            .map(DivergedTest::played)
            .findFirst()
            .orElseThrow();
    assertThat(own(history, 1)).hasSize(2);
    assertThat(own(history, 3)).hasSize(2);
    assertThat(own(history, 1).get(0)).isLessThan(own(history, 3).get(0));
    assertThat(own(history, 3).get(0)).isLessThan(own(history, 1).get(1));
    assertThat(own(history, 1).get(1)).isLessThan(own(history, 3).get(1));
  }

  /** The generations after the one that all have. */
  private static List<Integer> own(LogHistory history, int replica) {
    return history.generations(replica).stream().filter(generation -> generation > 0).toList();
  }

  private static LogHistory played(Plan plan) {
    LogHistory history = new LogHistory(plan.replicas());
    PHASES.forEach(phase -> {
      history.enter(phase.getValue(), Diverged.elects(plan, phase.getKey()));
      Integer written = plan.written().get(phase.getKey());
      if (written != null) {
        history.wrote(written);
      }
    });
    return history;
  }
}
