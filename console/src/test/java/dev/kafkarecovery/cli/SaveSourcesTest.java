package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.host.Shells;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A save reads what was named, and claims no more than it has read. */
final class SaveSourcesTest {
  @TempDir private Path folder;
  private Rig rig;
  private DiskFolder disk;

  @BeforeEach
  void stop_broker_3() throws IOException {
    rig = new OperationRig(folder).tools;
    disk = new DiskFolder(folder.resolve("old/data"), 3, FakeCluster.ID);
    rig.fake.put(pay());
    disk.log(pay().build()).fill(0, 20);
  }

  private static Partitions pay() {
    return partition("pay", 0).alive(1, "0:10").onDisk(3, "0:20").leader(1).isr(1);
  }

  private JsonNode save(String... options) {
    Rig.Run run = rig.verb("save @saved --log-dirs 3=@old/data --output json", options);
    assertThat(run.out()).as(run.err()).isNotEmpty();
    return run.tree();
  }

  private String volume() {
    return save().at("/result/volumes/0/state").asText();
  }

  private void configureAnotherDirectory() throws IOException {
    new DiskFolder(folder.resolve("new"), 3, FakeCluster.ID).log(pay().build()).fill(0, 10);
    rig.file("old/server.properties", "node.id=3\nprocess.roles=broker\nlog.dirs=@new\n");
  }

  private void declareLost(int broker) {
    new IncidentLog(Journals.store(null, rig.environment()), FakeCluster.ID)
        .record(IncidentEvent.Declared.lost(Set.of(broker)));
  }

  @ParameterizedTest
  @CsvSource({"--whole-logs, 30", "--differences, 10"})
  void a_configuration_does_not_redirect_a_save(String form, int records) throws IOException {
    new DiskFolder(folder.resolve("peer"), 2, FakeCluster.ID).log(pay().build()).fill(0, 10);
    configureAnotherDirectory();
    rig.variables.put("BARE", "");

    JsonNode run = save(form, "--log-dirs=@peer");

    assertThat(run.at("/result/contents/records").asInt()).isEqualTo(records);
    assertThat(run.get("steps")).isNotEmpty();
  }

  @Test
  void a_save_of_differences_lists_a_lost_segment() throws IOException {
    DiskFolder.Log log =
        new DiskFolder(folder.resolve("peer"), 2, FakeCluster.ID).log(pay().build());
    Path lost = log.fill(0, 30).roll().fill(0, 40).segment();
    log.roll().fill(0, 50);
    Files.delete(lost);
    rig.variables.put("BARE", "");

    JsonNode run = save("--differences", "--log-dirs=@peer");

    assertThat(SalvageContents.read(folder.resolve(run.at("/result/directory").asText())).ranges())
        .flatMap(SavedRange::deleted)
        .containsExactly(new SavedRange.Offsets(30, 40));
  }

  @Test
  void a_disk_is_saved_again_only_if_it_has_a_segment_that_was_missing() throws IOException {
    DiskFolder.Log log =
        new DiskFolder(folder.resolve("peer"), 2, FakeCluster.ID).log(pay().build());
    Path lost = log.fill(0, 30).roll().fill(0, 40).segment();
    Path gone = log.roll().fill(0, 50).segment();
    log.roll().fill(0, 60);
    Files.delete(gone);
    Path aside = Files.move(lost, folder.resolve("aside"));
    rig.variables.put("BARE", "");
    assertThat(save("--differences", "--log-dirs=@peer").at("/result/problems")).hasSize(1);
    assertThat(save("--differences", "--log-dirs=@peer").at("/result/problems")).isEmpty();

    Files.move(aside, lost);

    assertThat(save("--differences", "--log-dirs=@peer").at("/result/contents/records").asInt())
        .isEqualTo(30);
  }

  @Test
  void a_copy_beside_the_configured_directory_releases_no_volume() throws IOException {
    assertThat(volume()).isEqualTo("RELEASABLE");
    configureAnotherDirectory();
    assertThat(volume()).isEqualTo("UNVERIFIED");
  }

  @Test
  void a_log_in_no_named_directory_keeps_the_volume() {
    rig.fake.put(partition("elsewhere", 0).alive(1, "0:5").dead(3).leader(1).isr(1));
    assertThat(volume()).isEqualTo("UNVERIFIED");
  }

  @Test
  void an_unread_replica_keeps_the_volume_until_it_is_given_up() {
    rig.fake.put(pay().dead(4));
    assertThat(volume()).isEqualTo("UNVERIFIED");
    declareLost(4);
    assertThat(volume()).isEqualTo("RELEASABLE");
    assertThat(save(rig.logOfStarting(4)).at("/result/volumes/0/state").asText())
        .isEqualTo("UNVERIFIED");
  }

  @Test
  void an_unreachable_disk_fails_the_save_unless_it_is_given_up_and_not_named() {
    rig.fake.put(pay().dead(4));
    assertThat(save("--broker-shell=4=false").get("exitStatus").asInt()).isEqualTo(1);
    declareLost(4);
    assertThat(save("--broker-shell=4=false").get("exitStatus").asInt()).isEqualTo(1);
    rig.clusters =
        (client, addOns, disks, clock) -> {
          // A real cluster opens the disks behind shells when it is read.
          var unused = disks.site(Broker.unknown(3)).join();
          return rig.fake;
        };
    assertThat(
            save("--broker-shell=false", "--broker-shell=3=" + Shells.PLAIN)
                .get("exitStatus")
                .asInt())
        .isZero();
  }

  @Test
  void a_read_only_save_saves_and_journals() {
    rig.file("config/kafka-recovery-console/config.properties", "read-only=true");
    assertThat(save("--read-only").at("/result/contents/records").asInt()).isEqualTo(10);
    assertThat(rig.findings()).contains("NOT_RESTORED");
  }

  @ParameterizedTest
  @ValueSource(strings = {"save @saved", "save segments", "restore @saved --yes"})
  void there_is_a_step_while_no_broker_answers(String verb) {
    rig.verb("save @saved --log-dirs @old/data");
    rig.clusters =
        (client, addOns, disks, clock) -> {
          throw new ClusterException(ClusterException.Kind.CONNECTION, "no broker answers");
        };

    Rig.Run run = rig.verb(verb + " --log-dirs @old/data --output json");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.tree().get("steps"))
        .isEqualTo(
            rig.verb("save @whole --whole-logs --log-dirs @old/data --output json")
                .tree()
                .get("steps"))
        .isNotEmpty();
  }

  @Test
  void segments_are_listed_as_json() {
    assertThat(rig.verb("save segments --output json").tree().at("/result/partitions"))
        .hasToString("[]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_check_lists_an_unsaved_folder_until_it_is_saved_or_dismissed(boolean dismissed)
      throws IOException {
    Path topicId = disk.directory.resolve("pay-0/partition.metadata");
    Path aside = Files.move(topicId, folder.resolve("aside"));
    save("--whole-logs", "--dry-run");
    assertThat(rig.findings()).doesNotContain("UNSAVED_FOLDERS");
    assertThat(save("--whole-logs").get("exitStatus").asInt()).isEqualTo(1);
    assertThat(rig.findings()).contains("UNSAVED_FOLDERS");
    assertThat(rig.verb("check").out()).contains("old/data/pay-0 on broker 3");

    if (dismissed) {
      rig.verb("repair dismiss folders --yes");
    } else {
      Files.move(aside, topicId);
      save("--whole-logs");
    }

    assertThat(rig.findings()).doesNotContain("UNSAVED_FOLDERS", "NOT_RESTORED");
  }

  @Test
  void no_start_is_advised_after_a_save_of_whole_logs_has_left_a_folder() throws IOException {
    Files.delete(disk.directory.resolve("pay-0/partition.metadata"));
    rig.variables.put("BARE", "");
    assertThat(save("--whole-logs").get("steps").findValuesAsText("action"))
        .containsExactly("CHECK");
  }
}
