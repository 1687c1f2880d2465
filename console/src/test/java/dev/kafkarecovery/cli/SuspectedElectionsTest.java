package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 leads one partition alone, and is too stale to lead another that waits for broker 3. */
final class SuspectedElectionsTest {
  @TempDir private Path folder;
  private OperationRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new OperationRig(folder);
    rig.cluster.put(
        partition("pay", 0).alive(1, "0:10").dead(3).isr(3),
        partition("suspect", 0).alive(1, "0:10").dead(3).leader(1).isr(1));
  }

  private boolean suspected(String... options) {
    return rig.tools
        .verb("check --output json", options)
        .tree()
        .path("netResult")
        .findValuesAsText("cause")
        .contains("LAST_LEADER_UNKNOWN");
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void only_the_disk_that_the_broker_runs_on_settles_it(boolean configured, boolean remains)
      throws IOException {
    assertThat(suspected()).isTrue();
    rig.tools.checkDisks();
    Partitions pay = partition("pay", 0).alive(1, "0:10").onDisk(3, "0:10").isr(3);
    Partitions suspect =
        partition("suspect", 0).alive(1, "0:10").onDisk(3, "0:10").leader(1).isr(1);
    rig.cluster.put(pay, suspect);
    DiskFolder disk = new DiskFolder(folder.resolve("host/disk"), 3, FakeCluster.ID);
    disk.log(pay.build()).fill(0, 10);
    disk.log(suspect.build()).fill(0, 10);
    if (configured) {
      rig.tools.file(
          "host/server.properties", "node.id=3\nprocess.roles=broker\nlog.dirs=@host/disk\n");
    }

    assertThat(suspected("--log-dirs=3=@host/disk")).isEqualTo(remains);
    assertThat(rig.tools.verb("check --log-dirs=3=@host/disk").out().contains("suspect-0"))
        .isEqualTo(remains);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_metadata_log_settles_it_only_if_it_begins_before_the_broker_left(boolean beginsLate)
      throws IOException {
    assertThat(suspected()).isTrue();
    rig.cluster.remove(new TopicPartition("pay", 0));
    rig.cluster.change(new TopicPartition("suspect", 0), state -> ScenarioState.inEpoch(state, 1));
    try (MetadataLogWriter log = new MetadataLogWriter(folder.resolve("metadata"))) {
      log.create("suspect", 1);
      log.change("suspect", 0, "isr=1 leader=1");
      if (beginsLate) {
        log.keepOnlySnapshot("suspect", 1, 1);
      }
    }

    assertThat(suspected("--metadata-log=@metadata")).isEqualTo(beginsLate);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, true"})
  void a_broker_that_led_last_and_crashed_is_not_stale(int lastLeader, boolean expected) {
    rig.cluster.put(
        partition("pay", 0).alive(1, "0:10").dead(3).isr().elr(3).lastKnownElr(lastLeader));

    assertThat(suspected()).isEqualTo(expected);
  }

  @Test
  void an_outage_before_the_broker_was_last_back_explains_nothing() {
    rig.cluster.put(partition("suspect", 0).alive(1, "0:10").dead(3).isr(3));
    assertThat(rig.tools.verb("elect --topic suspect --yes").status()).isZero();
    assertThat(suspected()).isFalse();
    rig.now = rig.now.plusSeconds(60);
    for (String topic : List.of("pay", "suspect")) {
      rig.cluster.put(partition(topic, 0).alive(1, "0:10").alive(3, "0:10").leader(3).isr(1, 3));
    }
    assertThat(suspected()).isFalse();

    rig.cluster.put(
        partition("pay", 0).alive(1, "0:10").dead(3).isr(3),
        partition("suspect", 0).alive(1, "0:10").dead(3).leader(1).isr(1));

    assertThat(suspected()).isTrue();
  }
}
