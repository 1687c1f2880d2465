package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataLogWriter;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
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

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a sole voter from a backup, 1, 15, 1 0;2 650, KEEP_DOWN",
    "a sole voter that lost its last append, 1, 15, 1 0;2 699, SAFE",
    "a failover, 3, 15, 1 0;2 693, SAFE",
    "three voters from an old backup, 3, 15, 1 0;2 50, KEEP_DOWN",
    "a leader before 3.7 that went on alone, 3, 14, 1 0;2 50, SAFE",
    "a live log whose start was deleted, 1, 15, 2 900, SAFE",
    "a live log that lags, 1, 15, 0 0, SAFE"
  })
  void only_committed_records_count(
      String state, int voters, int version, String live, String verdict) throws IOException {
    writeMetadata(version, 700);
    lead(voters, 5000);
    assertThat(node.verdict(running(live))).isEqualTo(verdict);
  }

  @Test
  void a_missing_block_of_producer_ids_counts_once_the_data_use_it() throws IOException {
    writeMetadata(15, 700);
    lead(3, 5000);
    assertThat(node.verdict(running("1 0;2 693"))).isEqualTo("SAFE");
    MemoryRecords batch =
        MemoryRecords.withIdempotentRecords(
            10, Compression.NONE, 7, (short) 0, 0, 0, new SimpleRecord(2000, new byte[1]));
    Files.write(log.segment(), Utils.toArray(batch.buffer()), StandardOpenOption.APPEND);
    assertThat(node.verdict(running("1 0;2 693"))).isEqualTo("KEEP_DOWN");
  }

  @Test
  void an_epoch_that_began_twice_keeps_it_down() throws IOException {
    writeMetadata(15, 700);
    lead(3, 5000);
    writeEpochs(node.disk.directory, "0 0;1 40");
    assertThat(node.verdict(running("1 60;2 800"))).isEqualTo("SAFE");
    assertThat(node.verdict(running("0 0;1 20;2 800"))).isEqualTo("KEEP_DOWN");
  }

  @ParameterizedTest
  @CsvSource({"1, KEEP_DOWN", "3, SAFE"})
  void what_was_seen_holds_until_a_live_log_settles_it(int voters, String withoutTail)
      throws IOException {
    writeMetadata(15, 700);
    lead(voters, 698);
    assertThat(node.verdict()).isEqualTo("SAFE");
    lead(voters, 660);
    assertThat(node.verdict()).isEqualTo("KEEP_DOWN");
    lead(voters, 5000);
    assertThat(node.verdict()).isEqualTo("KEEP_DOWN");
    assertThat(node.repair("check", "--log-dirs=3=" + node.disk.directory).toString())
        .contains("For the steps that bring back the newest metadata")
        .doesNotContain("Repeat it");
    assertThat(node.verdict(running("1 0;2 650"))).isEqualTo(withoutTail);
    assertThat(node.verdict(running("1 0;2 700"))).isEqualTo("SAFE");
    assertThat(node.verdict()).isEqualTo("SAFE");
  }

  @Test
  void what_was_seen_ends_with_a_change_of_its_metadata_log() throws IOException {
    writeMetadata(15, 700);
    lead(1, 660);
    assertThat(node.verdict()).isEqualTo("KEEP_DOWN");
    writeMetadata(15, 600);
    assertThat(node.verdict()).isEqualTo("SAFE");
  }

  @Test
  void the_quorum_guide_remembers_it_and_asks_for_the_leaders_log() throws IOException {
    writeMetadata(15, 700);
    for (int end : List.of(660, 5000)) {
      lead(1, end);
      assertThat(node.rig.run(QuorumCommand::new, "--log-dirs=3=" + node.disk.directory).toString())
          .contains("its metadata may be older than the disk of node 3");
    }
  }

  @Test
  void what_was_seen_keeps_all_down_while_no_broker_answers() throws IOException {
    writeMetadata(15, 700);
    lead(1, 660);
    assertThat(node.verdict()).isEqualTo("KEEP_DOWN");
    stopAllBrokers();
    assertThat(node.repair("check", "--log-dirs=3=" + node.disk.directory).toString())
        .contains("Next: keep all brokers down");
  }

  @ParameterizedTest
  @CsvSource({"1 0;2 650, KEEP_ALL_DOWN", "1 0;2 698, START_UNCOMPARED"})
  void a_running_controller_is_compared_while_no_broker_answers(String epochs, String step)
      throws IOException {
    writeMetadata(15, 700);
    String controller = running(epochs);
    Path directory = node.disk.directory.resolveSibling("leader");
    Files.writeString(
        Files.createDirectories(directory.resolveSibling("config")).resolve("server.properties"),
        "node.id=100\nprocess.roles=controller\nlog.dirs=" + directory);
    try (MetadataLogWriter metadata = new MetadataLogWriter(directory)) {
      metadata.version(15);
    }
    stopAllBrokers();
    try (FileChannel lock =
        FileChannel.open(
            directory.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(lock.lock().isValid()).isTrue();
      Rig.Run check =
          node.rig.verb("check --output json", "--log-dirs=3=" + node.disk.directory, controller);

      assertThat(check.tree().get("steps").findValuesAsText("action"))
          .as("%s", check)
          .containsExactly(step);
    }
  }

  private void stopAllBrokers() {
    InvocationHandler unreachable =
        (proxy, method, arguments) -> {
          if (method.getName().equals("close")) {
            return method.invoke(node.rig.fake);
          }
          throw new ClusterException(ClusterException.Kind.CONNECTION, "no broker answers");
        };
    node.rig.clusters =
        (properties, addOns, disks, clock) ->
            (Cluster)
                Proxy.newProxyInstance(
                    Cluster.class.getClassLoader(), new Class<?>[] {Cluster.class}, unreachable);
  }

  /** Writes broker 3's metadata log in epoch 1. Its last record gives out producer IDs. */
  private void writeMetadata(int version, int end) throws IOException {
    try (MetadataLogWriter metadata = new MetadataLogWriter(node.disk.directory)) {
      metadata.version(version);
      metadata.create("pay", 1);
      for (int offset = 3; offset < end - 1; offset++) {
        metadata.idle();
      }
      metadata.producerIds(1000);
    }
  }

  /** Has controller 100 lead in epoch 2. */
  private void lead(int voters, long end) {
    List<Controllers.Member> members =
        IntStream.range(100, 100 + voters)
            .mapToObj(id -> new Controllers.Member(id, "", "", end, /* following= */ true))
            .toList();
    node.rig.fake.controllers(new Controllers(/* zooKeeper= */ false, 100, 2, members, List.of()));
  }

  /** The option that names the leader's directory, whose metadata log has these epochs. */
  private String running(String epochs) throws IOException {
    Path directory =
        new DiskFolder(node.disk.directory.resolveSibling("leader"), 100, FakeCluster.ID).directory;
    writeEpochs(directory, epochs);
    return "--log-dirs=100=" + directory;
  }

  private static void writeEpochs(Path directory, String epochs) throws IOException {
    Files.writeString(
        Files.createDirectories(directory.resolve(MetadataFolder.NAME))
            .resolve("leader-epoch-checkpoint"),
        "0\n%d\n%s\n".formatted(epochs.split(";", -1).length, epochs.replace(';', '\n')));
  }
}
