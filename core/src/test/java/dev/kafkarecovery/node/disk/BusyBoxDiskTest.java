package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Shells;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The same disks behind a shell with BusyBox alone. */
final class BusyBoxDiskTest extends CrashedDiskTest {
  private BrokerShells shells;

  @BeforeEach
  void link(@TempDir Path links) throws IOException {
    shells = Shells.of(Shells.busyBox(links));
  }

  @AfterEach
  void close() {
    if (shells != null) {
      shells.close();
    }
  }

  @Override
  BrokerDisks open(String directory) throws InterruptedException {
    BrokerDisks disks =
        new BrokerDisks(
            List.of(directory),
            BrokerDisks.WrongIdentity.REFUSED,
            shells,
            List.of(),
            Optional.empty());
    disks.locate(
        List.of(new Broker(3, "b3", 9092, "", Broker.State.FENCED)),
        DiskWait.of(Duration.ofSeconds(30)));
    return disks;
  }

  @Override
  int mutations() {
    return 25;
  }
}
