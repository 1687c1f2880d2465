package dev.kafkarecovery.text;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class StepCommandsTest {
  private static String lostBrokersInCommand(Set<Integer> declared) {
    FakeCluster cluster = new FakeCluster(Clock.systemUTC());
    cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).dead(4).dead(5).isr(3, 4, 5));
    Advice advice =
        Advised.advice(
            cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO),
            Map.of(),
            UnsavedRecords.NONE,
            declared);
    Step declare =
        advice.steps().stream()
            .filter(step -> step.action() == Action.DECLARE_LOST)
            .findFirst()
            .orElseThrow();
    String command = new StepCommands(advice, declare, "").lines().get(0);
    return command.replaceFirst(".* --lost-brokers ", "").strip();
  }

  @Test
  void the_operator_has_to_say_which_of_several_brokers_are_lost() {
    assertThat(lostBrokersInCommand(Set.of())).isEqualTo("\"${LOST:?}\"");
    assertThat(lostBrokersInCommand(Set.of(3))).isEqualTo("3,\"${LOST:?}\"");
    assertThat(lostBrokersInCommand(Set.of(3, 4))).isEqualTo("3,4,5");
  }
}
