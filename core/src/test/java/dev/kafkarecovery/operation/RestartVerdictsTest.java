package dev.kafkarecovery.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 is live, and the directory with its log has failed. */
final class RestartVerdictsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "true, , UNKNOWN",
    "true, 0:10, SAFE",
    "true, 0:12, SAVE_FIRST",
    "false, 0:5, KEEP_DOWN"
  })
  void a_restart_is_safe_only_if_the_directory_was_read_and_costs_nothing(
      boolean led, String log, StartVerdict.Kind kind) throws Exception {
    Partitions pay =
        Partitions.partition("pay", 0)
            .alive(1, "0:10")
            .replica(
                3,
                Replica.State.LOG_DIR_OFFLINE,
                log == null
                    ? Observed.unknown(Reason.NOT_LIVE, "")
                    : Observed.known(Partitions.log(0, log)));
    FakeCluster cluster =
        new FakeCluster(Clock.systemUTC())
            .put(
                led ? pay.leader(1).isr(1) : pay.isr(3),
                Partitions.partition("other", 0).alive(3, "0:1").leader(3).isr(3));
    BrokerDisks disks = BrokerDisks.none();
    disks.add(new DiskFolder(folder, 3, FakeCluster.ID).directory.toString(), FakeCluster.ID);
    Duration limit = Duration.ofSeconds(5);

    assertThat(
            new RestartVerdicts(cluster, disks, limit)
                .read(cluster.repairs().health(limit))
                .get(3)
                .kind())
        .isEqualTo(kind);
  }
}
