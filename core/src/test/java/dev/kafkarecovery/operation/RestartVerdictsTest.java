package dev.kafkarecovery.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 is live, and the directory with its log has failed. */
final class RestartVerdictsTest {
  @TempDir private Path folder;
  private final Map<String, TopicPolicy> policies = new HashMap<>();

  @ParameterizedTest
  @CsvSource({
    "true, , UNKNOWN",
    "true, 0:10, SAFE",
    "true, 0:12, SAVE_FIRST",
    "false, 0:5, KEEP_DOWN"
  })
  void a_restart_is_safe_only_if_the_directory_was_read_and_costs_nothing(
      boolean led, String log, StartVerdict.Kind kind) throws Exception {
    Partitions pay = failed("pay", log);

    assertThat(advise(led ? pay.leader(1).isr(1) : pay.isr(3)).restart(3))
        .map(StartVerdict::kind)
        .contains(kind);
  }

  @ParameterizedTest
  @CsvSource({"0:10, REPAIR_DIRS", "0:12, FINDING"})
  void the_restart_is_a_step_once_it_is_safe(String log, Action first) throws Exception {
    Advice advice = advise(failed("pay", log).leader(1).isr(1));

    assertThat(advice.steps().get(0).action()).isEqualTo(first);
    assertThat(advice.steps().get(1).movesFrom()).containsExactly(3);
  }

  @Test
  void only_what_the_restart_would_truncate_is_elected_before_it() throws Exception {
    Advice advice = advise(failed("short", "0:5").isr(3), failed("whole", "0:15").isr(3));

    assertThat(advice.steps()).map(Step::action).startsWith(Action.ELECT, Action.REPAIR_DIRS);
    assertThat(advice.steps().get(0).partitions()).hasToString("[short-0]");
    assertThat(advice.mayElectAll()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true, SAFE", "false, UNKNOWN"})
  void a_folder_that_was_moved_out_is_harmless_only_for_a_follower(
      boolean led, StartVerdict.Kind kind) throws Exception {
    Files.writeString(
        Files.createDirectory(folder.resolve("disk")).resolve("recovery-point-offset-checkpoint"),
        "0\n1\npay 0 0\n");
    Partitions pay = failed("pay", null);

    assertThat(advise(led ? pay.leader(1).isr(1) : pay.isr(3)).restart(3))
        .map(StartVerdict::kind)
        .contains(kind);
  }

  @ParameterizedTest
  @CsvSource({"true, KEEP_DOWN", "false, SAFE"})
  void a_restart_waits_while_kafka_would_replace_the_only_replica_in_sync(
      boolean unclean, StartVerdict.Kind kind) throws Exception {
    policies.put(
        "lagging",
        new TopicPolicy(false, false, unclean, OptionalLong.empty(), OptionalLong.empty()));

    Advice advice =
        advise(
            failed("pay", "0:10").leader(1).isr(1),
            Partitions.partition("lagging", 0).alive(3, "0:9").alive(1, "0:5").leader(3).isr(3));

    assertThat(advice.restart(3)).map(StartVerdict::kind).contains(kind);
  }

  private static Partitions failed(String topic, String log) {
    return Partitions.partition(topic, 0)
        .alive(1, "0:10")
        .replica(
            3,
            Replica.State.LOG_DIR_OFFLINE,
            log == null
                ? Observed.unknown(Reason.NOT_LIVE, "")
                : Observed.known(Partitions.log(0, log)));
  }

  private Advice advise(Partitions... partitions) throws Exception {
    RepairRig rig = new RepairRig(folder);
    rig.cluster.policies.putAll(policies);
    rig.cluster
        .put(partitions)
        .put(Partitions.partition("other", 0).alive(3, "0:1").leader(3).isr(3));
    BrokerDisks disks = BrokerDisks.none();
    disks.add(
        new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).directory.toString(),
        FakeCluster.ID);
    Collector collector = new Collector(disks);
    collector.connect(rig.context(), ErrorLog.NONE);
    collector.readAll(null, Collector.Scope.ONCE);
    return Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));
  }
}
