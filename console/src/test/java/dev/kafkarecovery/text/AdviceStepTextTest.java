package dev.kafkarecovery.text;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.text.steps.AdviceStepText;
import dev.kafkarecovery.text.steps.StepCommands;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AdviceStepTextTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_wait_names_the_quorum_if_a_stop_would_end_it(boolean secondVotes) {
    FakeCluster cluster = new FakeCluster(Clock.systemUTC());
    cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).isr(3));
    List<Controllers.Member> voters =
        Stream.of(1, 2, 3)
            .map(id -> new Controllers.Member(id, "", "", 0, id != 2 || secondVotes))
            .toList();
    Controllers quorum = new Controllers(/* zooKeeper= */ false, 1, 1, voters, List.of());
    BrokerRecovery loading =
        Advised.node(
            3, BrokerRecovery.State.RECOVERING, StartVerdict.of(StartRisk.Kind.DISK_NOT_READ, ""));
    Advice advice =
        Advised.advice(
            cluster
                .snapshot(Targets.ALL_OFFLINE, Duration.ZERO)
                .withControllers(Optional.of(quorum)),
            Map.of(3, loading),
            UnsavedRecords.NONE,
            Set.of());

    Step first = advice.steps().get(0);
    String caveat = new AdviceStepText(advice, first).caveat();

    assertThat(first.action()).isEqualTo(Action.WAIT);
    assertThat(caveat).isNotEmpty();
    assertThat(caveat.contains(Verb.QUORUM.command())).isNotEqualTo(secondVotes);
  }

  @Test
  void the_command_for_a_missing_reader_has_the_connection() {
    BrokerRecovery unread =
        Advised.node(
            3, BrokerRecovery.State.UNKNOWN, StartVerdict.of(StartRisk.Kind.DISK_NOT_READ, ""));
    BrokerRecovery inPod =
        unread.with(
            unread.start().in(PodTextTest.pod(NodePod.State.HELD, ""), /* hasItsFiles= */ true));
    FakeCluster cluster = new FakeCluster(Clock.systemUTC());
    cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).isr(3));
    Advice advice =
        Advised.advice(
            cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO),
            Map.of(3, inPod),
            UnsavedRecords.NONE,
            Set.of());
    Step step =
        advice.steps().stream()
            .filter(one -> one.action() == Action.READ_SOURCES)
            .findFirst()
            .orElseThrow();

    assertThat(new StepCommands(advice, step, "--kubernetes kafka").lines())
        .contains("  Run: bin/kafka-recovery brokers readers --kubernetes kafka");
  }
}
