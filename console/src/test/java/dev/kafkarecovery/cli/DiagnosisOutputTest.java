package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Quorum.Contact;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.tui.screen.DiagnosisScenes;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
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

  @Test
  void silent_dedicated_voters_make_the_loss_only_probable() {
    ClusterSnapshot five =
        DiagnosisScenes.withoutController(
            Contact.NO_RESPONSE,
            Contact.ANSWERS,
            Contact.ANSWERS,
            Contact.NO_RESPONSE,
            Contact.NO_RESPONSE);
    assertThat(show(five, "table").err()).contains("probably lost", "2 of 5 voters");
  }

  @Test
  void election_waits_for_brokers_that_are_slow_to_connect() {
    Rig rig = new Rig(folder);
    rig.fake.put(Partitions.partition("foo", 0).alive(1, "5:90").dead(3).isr(3));
    AtomicInteger snapshots = new AtomicInteger();
    InvocationHandler slow =
        (proxy, method, arguments) -> {
          if (method.getName().equals("snapshot") && snapshots.incrementAndGet() <= 2) {
            return DiagnosisScenes.portForward();
          }
          return method.getName().equals("notResponding")
              ? Set.of("kafka-1:9092")
              : method.invoke(rig.fake, arguments);
        };
    rig.clusters =
        (client, addOns, disks, clock) ->
            (Cluster)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Cluster.class}, slow);
    assertThat(rig.recovery("--all-offline-partitions", "--automated-recovery", "--yes").err())
        .contains("has answered yet: kafka-1:9092");
    assertThat(rig.fake.elections()).hasSize(1);
  }
}
