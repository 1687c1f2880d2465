package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A save without a cluster names whatever it leaves out. */
final class WholeLogsTest {
  @TempDir private Path folder;
  private Rig rig;
  private DiskFolder disk;
  private DiskFolder.Log faulty;

  @BeforeEach
  void write_two_logs() throws IOException {
    rig = new Rig(folder);
    rig.variables.put("BARE", "");
    disk = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID);
    disk.log(partition("sound", 0).onDisk(3, "0:20").build()).fill(0, 20);
    faulty = disk.log(partition("faulty", 0).onDisk(3, "0:20").build()).fill(0, 10);
  }

  private Rig.Run save() {
    return rig.verb("save @saved --whole-logs --log-dirs @disk");
  }

  private List<SavedRange> saved() {
    return SalvageContents.read(folder.resolve("saved")).ranges();
  }

  @Test
  void a_log_without_a_topic_id_fails_the_save() throws IOException {
    Files.delete(faulty.folder.resolve("partition.metadata"));

    Rig.Run run = save();

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("faulty-0");
    assertThat(saved()).extracting(one -> one.range().partition().topic()).containsExactly("sound");
  }

  @Test
  void a_lost_segment_is_listed_as_missing() throws IOException {
    Path lost = faulty.roll().fill(0, 20).segment();
    faulty.roll().fill(0, 30);
    try (Stream<Path> files = Files.list(faulty.folder)) {
      for (Path file : files.toList()) {
        if (file.toString().startsWith(lost.toString().replace(".log", "."))) {
          Files.delete(file);
        }
      }
    }

    assertThat(save().err()).contains("faulty-0");
    assertThat(saved())
        .flatExtracting(SavedRange::deleted)
        .containsExactly(new SavedRange.Offsets(10, 20));
  }

  @Test
  void damaged_batches_are_named() throws IOException {
    faulty.damage(Files.size(faulty.segment()) - 2);
    faulty.roll().fill(0, 20);

    Rig.Run run = save();

    assertThat(saved()).flatExtracting(SavedRange::deleted).hasSize(1);
    assertThat(run.err()).contains("faulty-0").doesNotContain("sound-0");
  }

  @ParameterizedTest
  @CsvSource({"stray, 1", "future, 0"})
  void an_older_folder_of_a_partition_does_not_pass_for_saved(String role, int status)
      throws IOException {
    String name = "faulty-0." + "a".repeat(32) + "-" + role;
    Files.move(faulty.folder, faulty.folder.resolveSibling(name));
    disk.log(partition("faulty", 0).onDisk(3, "3:20").build()).fill(3, 20);

    Rig.Run run = save();

    assertThat(run.status()).isEqualTo(status);
    assertThat(run.err()).contains(name);
    assertThat(
            run.err().lines().filter(line -> line.startsWith("Not saved") && line.contains(name)))
        .hasSize(role.equals("stray") ? 1 : 0);
    assertThat(saved()).extracting(one -> one.range().to()).containsExactly(20L, 20L);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_broker_that_cannot_be_read_does_not_stop_the_save_of_another() {
    Rig.Run run =
        rig.verb(
            "save @saved --whole-logs --broker-shell=env --broker-shell=3=env --broker-log=4=@server.log --log-dirs",
            folder + "/dis*");

    assertThat(run.status()).as(run.err()).isEqualTo(1);
    assertThat(run.err()).contains("broker 4");
    assertThat(saved()).extracting(one -> one.range().to()).containsExactlyInAnyOrder(10L, 20L);
  }
}
