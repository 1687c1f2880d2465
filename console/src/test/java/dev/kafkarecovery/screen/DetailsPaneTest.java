package dev.kafkarecovery.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DetailsPaneTest {
  @TempDir private Path folder;

  @Test
  void where_not_all_replicas_fit_those_with_a_known_log_stay() {
    ConsoleRig console =
        new ConsoleRig(folder, /* live= */ true, "", /* ascii= */ false).window(80, 24);
    List<PartitionState> partitions =
        IntStream.range(0, 40)
            .mapToObj(
                n -> partition("bar", n).dead(4).alive(2, "1:520").alive(1, "1:410").isr(4).build())
            .toList();
    console.session.see(
        new Watcher.Look(
            new ClusterSnapshot("c", console.now, List.of(), 40, partitions, List.of()), Map.of()));
    String screen = console.press("j").text();
    assertThat(screen.substring(screen.indexOf("AFTER ELECTION"))).contains("520", "410");
  }
}
