package dev.kafkarecovery.text;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.text.steps.StepCommands;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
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

  private static List<String> firstCommandsInOutage(
      Map<Integer, BrokerRecovery> nodes, Set<Integer> lost) {
    Collector collector = new Collector(BrokerDisks.none());
    collector.takeNodes(nodes);
    Advice advice = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(lost));
    return new StepCommands(advice, advice.steps().get(0), "").lines();
  }

  @Test
  void an_outage_without_any_known_node_asks_for_the_disks() {
    assertThat(firstCommandsInOutage(Map.of(), Set.of()))
        .anyMatch(line -> line.contains("--log-dirs"));
  }

  @Test
  void the_command_after_a_start_in_an_outage_keeps_the_lost_brokers() {
    BrokerRecovery stopped =
        Advised.node(
            2, BrokerRecovery.State.UNKNOWN, StartVerdict.of(StartRisk.Kind.NO_CLUSTER, ""));
    assertThat(firstCommandsInOutage(Map.of(2, stopped), Set.of(3)))
        .singleElement()
        .asString()
        .contains("--lost-brokers 3");
  }

  private static List<StepCommands.Instruction> withoutAccess(
      Set<Integer> electedWithout, boolean hasPlan) {
    FakeCluster cluster = new FakeCluster(Clock.systemUTC());
    cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).isr(3));
    Advice advice =
        Advised.advice(
            cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO),
            Map.of(),
            UnsavedRecords.NONE.withUnread(electedWithout, Map.of()),
            Set.of());
    Step read =
        advice.steps().stream()
            .filter(step -> advice.lacksAccess(step) && step.partitionCount() > 0)
            .findFirst()
            .orElseThrow();
    return new StepCommands(advice, read, "", hasPlan).instructions();
  }

  @Test
  void a_provider_is_asked_for_a_copy_only_after_an_election() {
    assertThat(withoutAccess(Set.of(3), /* hasPlan= */ false))
        .filteredOn(line -> line.text().contains("provider"))
        .singleElement()
        .matches(line -> line.text().contains("copy"));
    assertThat(withoutAccess(Set.of(), /* hasPlan= */ false))
        .filteredOn(line -> line.text().contains("provider"))
        .singleElement()
        .matches(line -> !line.text().contains("copy"));
  }

  @Test
  void no_other_election_is_offered_beside_a_plan() {
    assertThat(withoutAccess(Set.of(), /* hasPlan= */ false))
        .anyMatch(line -> line.command().orElse("").contains(" elect "));
    assertThat(withoutAccess(Set.of(), /* hasPlan= */ true))
        .noneMatch(line -> line.command().orElse("").contains(" elect "));
  }
}
