package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EmptiedOffsetsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"true, their commits are lost", "false, commits may be lost"})
  void commits_are_called_lost_only_if_a_log_had_some(boolean read, String effect)
      throws IOException {
    OperationRig rig = new OperationRig(folder);
    Partitions offsets = Partitions.partition("__consumer_offsets", 0).alive(2, "");
    rig.cluster.put((read ? offsets.onDisk(3, "0:2") : offsets.dead(3)).isr(3));
    rig.recover("--lost-brokers=3");

    assertThat(rig.tools.run(RepairCommand::new, "check").out()).contains(effect);
  }

  @Test
  void partition_that_is_empty_on_every_disk_is_no_finding() throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(
        Partitions.partition("__consumer_offsets", 0).alive(2, "").onDisk(3, "").isr(3));
    assertThat(rig.recover("--lost-brokers=3").status()).isZero();

    assertThat(rig.tools.run(RepairCommand::new, "check", "--output=json").out())
        .contains("REPLICAS_OFFLINE")
        .doesNotContain("COMMITS_DESTROYED");
  }
}
