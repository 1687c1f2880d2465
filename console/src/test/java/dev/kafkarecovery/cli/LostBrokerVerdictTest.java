package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 3 is declared lost, and its disk shows that it could start. */
final class LostBrokerVerdictTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void it_needs_a_new_verdict_if_an_election_is_still_to_come(boolean offline) throws IOException {
    OperationRig rig = new OperationRig(folder);
    Partitions pay = partition("pay", 0).alive(1, "0:10").onDisk(3, "0:10");
    rig.cluster.put(offline ? pay.isr(3) : pay.leader(1).isr(1));
    new DiskFolder(folder.resolve("data"), 3, FakeCluster.ID).log(pay.build()).fill(0, 10);
    rig.tools.checkDisks();

    String said = rig.tools.verb("partitions --lost-brokers 3 --log-dirs 3=@data").out();

    assertThat(said).contains("safe to start");
    assertThat(said.contains("new verdict")).isEqualTo(offline);
  }
}
