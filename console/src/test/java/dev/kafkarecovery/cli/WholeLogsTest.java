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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A save without a cluster names whatever it leaves out. */
final class WholeLogsTest {
  @TempDir private Path folder;
  private Rig rig;
  private DiskFolder.Log faulty;

  @BeforeEach
  void write_two_logs() throws IOException {
    rig = new Rig(folder);
    rig.variables.put("BARE", "");
    DiskFolder disk = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID);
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
  void damaged_batches_are_named() throws IOException {
    faulty.damage(Files.size(faulty.segment()) - 2);
    faulty.roll().fill(0, 20);

    Rig.Run run = save();

    assertThat(saved()).flatExtracting(SavedRange::deleted).hasSize(1);
    assertThat(run.err()).contains("faulty-0").doesNotContain("sound-0");
  }
}
