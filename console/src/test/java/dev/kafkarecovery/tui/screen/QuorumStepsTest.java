package dev.kafkarecovery.tui.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumPlanner;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.fake.FakeQuorum;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.text.PodTextTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QuorumStepsTest {
  private final FakeQuorum nodes = new FakeQuorum();
  private final List<NodePod> pods = new ArrayList<>();
  private ConsoleRig console;

  @BeforeEach
  void loseTwoVoters(@TempDir Path folder) {
    console = new ConsoleRig(folder, /* live= */ true, "", /* ascii= */ false).window(120, 35);
    nodes.controller(1).log(3, 90, "orders").runs();
    nodes.controller(2);
    nodes.controller(3);
    var place =
        new QuorumAdvice.Place(
            Optional.empty(),
            List.of(Path.of("/data")),
            Optional.of(Path.of("/data")),
            Optional.empty());
    console.quorumGuide =
        (choices, verdicts, warning) ->
            new QuorumAdvice(
                nodes.evidence(),
                choices,
                QuorumPlanner.plan(nodes.evidence(), choices),
                Optional.empty(),
                Map.of(1, place, 2, place, 3, place),
                UnsavedRecords.NONE,
                Path.of("/state"),
                pods);
    console.refresh();
  }

  @Test
  void the_copy_is_offered_only_after_the_nodes_are_declared_lost() {
    assertThat(console.press("Q").text()).contains("nodes 2 and 3").doesNotContain("tar ");

    console.press("b", "enter", "y");

    assertThat(console.clipboard.lines().toList())
        .hasSize(3)
        .first()
        .isEqualTo("mkdir /data/__cluster_metadata-0 </dev/null &&");
  }

  @Test
  void verifying_shows_the_step_for_the_state_that_is_found_then() {
    console.press("Q");
    nodes.controller(2).log(3, 90, "orders");

    assertThat(console.press("r").text()).contains("Start node 2").doesNotContain("Confirm");
  }

  @Test
  void an_unread_pod_is_held_before_the_start_that_lets_it_register() {
    nodes.controller(2).log(3, 90, "orders");
    nodes.combined(3).unread();
    pods.add(PodTextTest.pod(NodePod.State.RESTARTING, "reader"));

    console.press("Q", "y");

    assertThat(console.clipboard).contains("k-3", "i:1+held");
  }
}
