package dev.kafkarecovery.tui.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.text.PodTextTest;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BrokersPaneTest {
  @Test
  void the_hold_of_a_lost_broker_is_on_the_main_screen(@TempDir Path folder) {
    ConsoleRig console =
        new ConsoleRig(folder, /* live= */ true, "", /* ascii= */ false).window(80, 24);
    console.cluster.put(Partitions.partition("pay", 0).alive(1, "0:100").dead(3).isr(3));
    console.recovery.putAll(
        PodTextTest.down(PodTextTest.pod(NodePod.State.HELD, ""), Optional.empty()));
    console.refresh();
    console.session.state().choices().toggleLost(3);

    assertThat(console.text()).contains("declared lost", "pod of 3 held; 1 of 2 serving");
  }
}
