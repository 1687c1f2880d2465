package dev.kafkarecovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.node.log.Logs;
import dev.kafkarecovery.node.log.NodeLogs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log that shows a recovery, beside what Kubernetes knows. */
final class PodEvidenceTest {
  @ParameterizedTest
  @CsvSource({
    "RUNNING, OOMKilled, '', '', '', true, true",
    "RESTARTING, Error, '', '', '', false, true",
    "WAITING, '', '', '', '', false, true",
    "RESTARTING, OOMKilled, '', '', oom-killed, false, true",
    "RESTARTING, Error, failed liveness probe, '', probe, false, true",
    "WAITING, '', '', unbound claim, pod-waiting, false, true",
    "HELD, OOMKilled, '', '', '', false, false"
  })
  void only_a_running_container_recovers(
      NodePod.State state,
      String lastReason,
      String probe,
      String blocker,
      String cause,
      boolean recovers,
      boolean worthWaiting) {
    BrokerRecovery byLog = Logs.verdict(3, Logs.read("INFO Loading logs from log dirs [/d]"));
    NodePod pod = pod(state, lastReason, probe, blocker);

    BrokerRecovery found = PodEvidence.add(byLog, pod, /* endsAtFormat= */ false);

    assertThat(String.join(",", Logs.causes(found))).isEqualTo(cause);
    assertThat(found.comingBack()).isEqualTo(recovers);
    assertThat(found.mayComeBack()).isEqualTo(worthWaiting);
  }

  private static NodePod pod(NodePod.State state, String lastReason, String probe, String blocker) {
    NodePod.History history =
        new NodePod.History(
            1,
            OptionalInt.of(lastReason.equals("Error") ? 1 : 137),
            lastReason,
            Optional.of(Duration.ofSeconds(5)),
            Optional.empty(),
            Optional.of(Duration.ofMinutes(1)),
            probe,
            blocker);
    return new NodePod(
        3,
        "k-3",
        List.of(),
        NodePod.Role.BROKER,
        "kafka",
        "i",
        state,
        history,
        Map.of(),
        "",
        new NodePod.Helper("", "", "", ""),
        state == NodePod.State.HELD ? NodePod.Hold.SET : NodePod.Hold.NONE,
        List.of(),
        /* othersHeld= */ false);
  }

  @ParameterizedTest
  @CsvSource({
    "RESTARTING, '', silent-format",
    "RESTARTING, ** Starting Kafka **, ''",
    "RUNNING, '', ''",
    "HELD, '', ''"
  })
  void a_run_that_ends_at_the_format_step_has_failed_there(
      NodePod.State state, String after, String cause) {
    NodeLogs logs =
        Logs.read(
            "Welcome to the Bitnami kafka container\nINFO ==> Formatting storage directories\n"
                + after);
    boolean endsAtFormat = logs.of(3).asOptional().orElseThrow().endsAtFormat();
    BrokerRecovery found =
        PodEvidence.add(Logs.verdict(3, logs), pod(state, "Error", "", ""), endsAtFormat);
    assertThat(String.join(",", Logs.causes(found))).isEqualTo(cause);
  }
}
