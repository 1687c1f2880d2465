package dev.kafkarecovery.host.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.node.StartInspector;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.store.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first advice on the pod of broker 3, whose previous run failed after 20 seconds. */
final class CrashLoopTest {
  private static final String PODS =
      """
      {'items':[{'metadata':{'name':'k-3'},'spec':{'nodeName':'n','containers':[{'name':'kafka','image':'i:1'}]},
       'status':{'containerStatuses':[{'name':'kafka','ready':true,'restartCount':%d,'state':{'%s':{'startedAt':'%s'}},
        'lastState':{'terminated':{'exitCode':%d,'startedAt':'2026-03-02T04:11:00Z','finishedAt':'2026-03-02T04:11:20Z'}}}]}}]}\
      """;
  private static final String KUBECTL =
      "case \"$*\" in get*pods*) cat \"$0/pods\";; *--previous) cat \"$0/previous\";; logs*) cat \"$0/current\";; *) exit 1;; esac";
  private static final String LOADING =
      "[%1$s] INFO Registered signal handlers for TERM\n[%1$s] INFO Loading logs from log dirs [/data/1]\n";

  @TempDir private Path folder;

  private KubernetesCluster pods(int restarts, String state, int seconds, int exit)
      throws IOException {
    Files.writeString(
        folder.resolve("pods"),
        PODS.formatted(restarts, state, Instant.now().minusSeconds(seconds), exit)
            .replace('\'', '"'));
    Files.writeString(
        folder.resolve("previous"),
        LOADING.formatted("2026-03-02 04:11:05,000")
            + Files.readString(Path.of("src/test/resources/causes/checkpoint.log")));
    Files.writeString(folder.resolve("current"), LOADING.formatted(Instant.now()));
    KubernetesCluster pods =
        new KubernetesCluster(
            new Kubectl(List.of("sh", "-c", KUBECTL, folder.toString())),
            "ns",
            new Distribution.Selected("", "a=b", Map.of()),
            List.of());
    pods.refresh();
    return pods;
  }

  @ParameterizedTest
  @CsvSource({
    "2, running, 5, 1, ADD_READER FIX DECLARE_LOST",
    "1, waiting, 0, 1, ADD_READER FIX DECLARE_LOST",
    "1, running, 5, 1, WAIT",
    "2, running, 60, 1, WAIT",
    "2, running, 5, 143, WAIT"
  })
  void the_restarts_decide_and_not_the_moment(
      int restarts, String state, int seconds, int exit, String steps) throws Exception {
    BrokerDisks disks =
        new BrokerDisks(
            List.of(),
            BrokerDisks.WrongIdentity.DIAGNOSED,
            new BrokerShells(),
            List.of(),
            Optional.of(pods(restarts, state, seconds, exit)));
    Collector collector = new Collector(disks);
    collector.take(
        new FakeCluster(Clock.systemUTC())
            .put(Partitions.partition("orders", 0).alive(1, "0:10").dead(3).isr(3))
            .snapshot(Targets.ALL_OFFLINE, Duration.ZERO));
    StartInspector inspector =
        new StartInspector(ServerLogSources.NONE, disks, StartInspector.Clusters.NONE);
    try (RecoveryWatch watch =
        new RecoveryWatch(
            List.of(), inspector, Duration.ofSeconds(1), Duration.ofSeconds(5), known -> {})) {
      collector.readNodes(watch, Collector.Patience.VERDICTS);
    }

    assertThat(Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of())).steps())
        .filteredOn(step -> step.nodes().contains(3))
        .map(step -> step.action().name())
        .containsExactly(steps.split(" ", -1));
  }

  @Test
  void a_looping_pod_that_passes_its_probe_needs_a_reader_unless_kafka_says_that_it_serves()
      throws IOException {
    KubernetesCluster pods = pods(2, "running", 5, 1);
    assertThat(pods.of(3).orElseThrow().needsReader()).isTrue();

    pods.serving(Optional.of(Set.of(3)));
    assertThat(pods.of(3).orElseThrow().needsReader()).isFalse();
  }

  @Test
  void a_saved_history_may_lack_the_current_run() throws IOException {
    NodePod.History history = pods(2, "waiting", 0, 1).of(3).orElseThrow().history();
    ObjectNode saved = Json.tree(history);
    saved.remove("thisRun");
    assertThat(Json.value(saved, NodePod.History.class)).isEqualTo(history);
  }
}
