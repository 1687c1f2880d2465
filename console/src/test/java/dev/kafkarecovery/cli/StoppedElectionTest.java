package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoppedElectionTest {
  @TempDir private Path folder;

  @Test
  void records_saved_for_an_election_that_was_not_sent_are_not_truncated() throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(Partitions.partition("first", 0).alive(1, "0:10").onDisk(3, "0:12").isr(3));
    rig.recover("--salvage-dir", "@saved");
    rig.cluster.put(
        Partitions.partition("second", 0)
            .alive(2, "0:5")
            .alive(1, "0:10")
            .onDisk(3, "0:17")
            .isr(3));
    rig.cluster.before(Call.ORDER, () -> rig.tools.stop.received("INT", 2));
    Rig.Run run = rig.recover("--salvage-dir", "@saved");

    assertThat(rig.cluster.elections()).hasSize(1);
    assertThat(run.out()).contains("2 records were truncated: 2 saved");
  }
}
