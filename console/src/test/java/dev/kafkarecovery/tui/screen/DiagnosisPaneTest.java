package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.fake.Snapshots;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiagnosisPaneTest {
  @TempDir private Path folder;

  private ConsoleRig show(ClusterSnapshot snapshot) {
    ConsoleRig console =
        new ConsoleRig(folder, /* live= */ true, "", /* ascii= */ false).window(80, 24);
    console.now = snapshot.takenAt();
    console.session.see(new Watcher.Refresh(snapshot, Map.of(), Optional.empty()));
    return console;
  }

  @Test
  void lost_quorum_takes_the_place_of_the_empty_table() {
    assertThat(show(DiagnosisScenes.lostQuorum()).text())
        .contains("▲ quorum lost", "1 of 3 serving", "empty disks")
        .doesNotContain("Partitions");
    assertThat(show(DiagnosisScenes.lostQuorum()).press("d").text())
        .contains("voter 1 at kafka-1:9093 answers", "foo-3");
  }

  @Test
  void offline_partitions_stay_visible_below_the_diagnosis() {
    ConsoleRig console =
        show(
            DiagnosisScenes.lostQuorum()
                .with(List.of(partition("bar", 0).alive(1, "1:5").dead(4).isr(4).build())));
    assertThat(console.text()).contains("quorum is lost", "press d", "4 was last in sync");
    assertThat(console.press("d").text()).contains("Metadata logs");
  }

  @Test
  void the_controllers_are_shown_only_while_one_is_in_trouble() {
    ClusterSnapshot snapshot = Snapshots.of("c", Instant.EPOCH, List.of(), 0, List.of(), List.of());
    for (boolean thirdFollows : List.of(true, false)) {
      List<Controllers.Member> voters =
          Stream.of(1, 2, 3)
              .map(id -> new Controllers.Member(id, "", "", 0, id < 3 || thirdFollows))
              .toList();
      Controllers quorum = new Controllers(/* zooKeeper= */ false, 2, 1, voters, List.of());
      assertThat(
              show(snapshot.withControllers(Optional.of(quorum)))
                  .text()
                  .contains("2 leads; 1 and 2 can vote, 3 cannot"))
          .isEqualTo(!thirdFollows);
    }
  }

  @Test
  void port_forward_gives_no_all_clear() {
    assertThat(show(DiagnosisScenes.portForward()).text())
        .contains("0 of 1 serving", "kafka-1:9092", "port-forward")
        .doesNotContain("Every partition", "controller");
  }
}
