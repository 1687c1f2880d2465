package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.MetadataLogWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict on broker 3 under controllers that know pay-0 up to leader epoch 2. */
final class OldMetadataTest {
  private StoppedDisk node;
  private DiskFolder.Log log;

  @BeforeEach
  void stopBroker(@TempDir Path folder) throws IOException {
    node = new StoppedDisk(folder);
    log = node.put(Partitions.partition("pay", 0).onDisk(3, "0:10").isr(3)).fill(0, 10);
    node.rig.fake.change(RestoreRig.PAY, state -> ScenarioState.inEpoch(state, 2));
  }

  @Test
  void a_leader_epoch_that_the_controllers_lack_keeps_it_down() throws IOException {
    log.fill(2, 20);
    assertThat(node.verdict()).isEqualTo("SAFE");
    log.fill(3, 30);
    assertThat(node.verdict()).isEqualTo("KEEP_DOWN");
  }

  @Test
  void a_partition_that_the_controllers_lack_keeps_it_down() throws IOException {
    node.disk.log(Partitions.partition("deleted", 1).build()).fill(9, 10);
    assertThat(node.verdict()).isEqualTo("SAFE");
    node.disk.log(Partitions.partition("pay", 1).build()).fill(0, 10);
    assertThat(node.verdict()).isEqualTo("KEEP_DOWN");
  }

  @ParameterizedTest
  @CsvSource({"2, KEEP_DOWN", "3, SAFE"})
  void its_metadata_log_must_not_end_after_the_leaders(long leaderEnd, String verdict)
      throws IOException {
    try (MetadataLogWriter metadata = new MetadataLogWriter(node.disk.directory)) {
      metadata.create("pay", 1);
      metadata.idle();
    }
    node.rig.fake.controllers(
        new Controllers(
            /* zooKeeper= */ false,
            100,
            2,
            List.of(new Controllers.Member(100, "", "", leaderEnd, /* following= */ true)),
            List.of()));
    assertThat(node.verdict()).isEqualTo(verdict);
  }
}
