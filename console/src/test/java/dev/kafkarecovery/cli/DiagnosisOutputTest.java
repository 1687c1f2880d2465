package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Quorum.Contact;
import dev.kafkarecovery.files.SnapshotFile;
import dev.kafkarecovery.screen.DiagnosisScenes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tools' diagnosis, after a round trip through a snapshot file. */
final class DiagnosisOutputTest {
  @TempDir private Path folder;

  private Rig.Run show(ClusterSnapshot snapshot, String format) {
    Path file = folder.resolve("snapshot.json");
    SnapshotFile.write(file, snapshot, /* overwrite= */ true);
    assertThat(SnapshotFile.read(file)).isEqualTo(snapshot);
    Rig.Run run =
        new Rig(folder).recovery("--snapshot=" + file, "--show-replica-info", "--output=" + format);
    assertThat(run.status()).isOne();
    return run;
  }

  @Test
  void lost_quorum_is_not_reported_as_zero_offline() {
    Rig.Run run = show(DiagnosisScenes.lostQuorum(), "table");
    assertThat(run.out())
        .startsWith("KRaft quorum lost")
        .contains("no reachable leader for 2 of 6");
    assertThat(run.err())
        .contains("1 more must return", "stale", "empty disks", "foo-2", "Check before copying")
        .doesNotContain("has the newest");
  }

  @Test
  void json_has_the_diagnosis_and_fits_the_released_schema() throws IOException {
    Rig.Run run = show(DiagnosisScenes.lostQuorum(), "json");
    ReleasedJson.assertValid(
        Path.of("src/test/resources/releases/0f21550/report.schema.json"), run.out());
    assertThat(run.json().get("warnings").toString()).contains("quorum is lost", "voter 3");
  }

  @ParameterizedTest
  @CsvSource({"NO_RESPONSE, behind a firewall", "ANSWERS, which is a majority"})
  void quorum_is_not_called_lost_without_evidence(Contact contact, String words) {
    Rig.Run run =
        show(DiagnosisScenes.withoutController(contact, contact, Contact.NO_RESPONSE), "table");
    assertThat(run.err()).contains(words).doesNotContain("quorum is lost");
  }

  @Test
  void port_forward_does_not_blame_the_controllers() {
    assertThat(show(DiagnosisScenes.portForward(), "table").err())
        .contains("kafka-1:9092", "port-forward")
        .doesNotContain("controller");
  }

  @Test
  void metadata_logs_need_no_broker() {
    Rig rig = new Rig(folder);
    rig.variables.put("BARE", "");
    assertThat(rig.recovery("--show-metadata-logs").err()).contains("needs --log-dirs");
    rig.file("disk/meta.properties", "node.id=7");
    rig.file("disk/__cluster_metadata-0/00000000000000000040.log", "");
    List<String> before = rig.files();
    Rig.Run run = rig.recovery("--show-metadata-logs", "--log-dirs=@disk");
    assertThat(run.status()).isOne();
    assertThat(run.out())
        .contains("node 7: unknown, offsets 0 to 39", "None of these logs can be used");
    assertThat(rig.files()).isEqualTo(before);
  }
}
