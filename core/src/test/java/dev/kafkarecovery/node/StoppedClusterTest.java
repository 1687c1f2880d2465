package dev.kafkarecovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.host.Shells;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.DiskWait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoppedClusterTest {
  @Test
  void includes_a_broker_whose_host_only_the_cluster_has_named(@TempDir Path folder)
      throws Exception {
    Path directory = new DiskFolder(folder.resolve("logs"), 3, "c").directory;
    DiskWait wait = DiskWait.of(Duration.ofSeconds(30));
    try (BrokerShells shells = new BrokerShells()) {
      shells.use(PerBroker.parse(List.of("env BROKER={host} " + Shells.PLAIN)));
      BrokerDisks disks =
          new BrokerDisks(
              List.of(directory.toString()),
              BrokerDisks.WrongIdentity.REFUSED,
              shells,
              /* bootstrapHosts= */ List.of(),
              Optional.empty());
      disks.locate(List.of(new Broker(3, "localhost", 0, "", Broker.State.FENCED)), wait);

      assertThat(StoppedCluster.find(Set.of(), disks, wait).brokers())
          .extracting(Broker::id)
          .containsExactly(3);
    }
  }
}
