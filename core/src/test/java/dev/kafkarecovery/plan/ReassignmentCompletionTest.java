package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.fake.Partitions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 is dead and alone in the ISR, and a reassignment removes the live broker 4. */
final class ReassignmentCompletionTest {
  @ParameterizedTest
  @CsvSource({
    "ADDED, true, true",
    "ADDED_UNLESS_SHRINKING, false, true",
    "ALL_TARGETS, false, false",
    "ZOOKEEPER, false, false",
    ", true, true"
  })
  void election_removes_the_replica_only_where_the_release_completes_the_reassignment(
      Reassignment.Completion rule, boolean whenShrinking, boolean whenMoving) {
    assertThat(removes(rule, List.of())).isEqualTo(whenShrinking);
    assertThat(removes(rule, List.of(3))).isEqualTo(whenMoving);
  }

  private static boolean removes(Reassignment.Completion rule, List<Integer> adding) {
    return ControllerRule.removes(
        Partitions.partition("t", 0)
            .dead(3)
            .dead(2)
            .alive(4, "0:100")
            .isr(3)
            .build()
            .withReassignment(
                Observed.known(new Reassignment(adding, List.of(4), Optional.ofNullable(rule)))),
        4);
  }
}
