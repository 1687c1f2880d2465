package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.KafkaFiles;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.text.shell.RemedyScript;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Remedies are run as printed, or are not printed. */
@Execution(ExecutionMode.CONCURRENT)
final class RemedyTest {
  private static final String STRAY = "orders-0.0123456789abcdef0123456789abcdef-stray";

  @TempDir private Path folder;
  private StoppedDisk broker;
  private Partitions orders;
  private DiskFolder.Log log;

  /** Broker 3 was last in sync, and has 20 records more than broker 2. */
  @BeforeEach
  void stop() throws IOException {
    broker = new StoppedDisk(folder);
    orders = partition("orders", 0).alive(2, "0:130").dead(3).isr(3);
    log = broker.put(orders).fill(0, 150);
  }

  private Path corruptCheckpoint() throws IOException {
    return Files.write(broker.file("replication-offset-checkpoint"), new byte[40]);
  }

  private void repair(String... options) throws Exception {
    JsonNode advice = broker.advice(options);
    assertThat(advice.get("verdict").asText()).isEqualTo("KEEP_DOWN");
    assertThat(broker.apply(advice)).isZero();
    assertThat(broker.verdict(options)).isEqualTo("SAFE");
  }

  private void assertNoCommand(String... options) {
    JsonNode advice = broker.advice(options);
    assertThat(advice.has("remedy")).as(advice.toString()).isFalse();
    assertThat(advice.get("verdict").asText()).isEqualTo("KEEP_DOWN");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void all_faults_are_repaired_at_once_and_can_be_undone(boolean shell) throws Exception {
    String[] options = shell ? new String[] {"--broker-shell=3=env"} : new String[0];
    Path foreign = Files.createDirectory(broker.file("$(old) copy"));
    Path checkpoint = corruptCheckpoint();
    Files.write(log.folder.resolve("leader-epoch-checkpoint"), new byte[40]);
    String undo =
        broker
            .repair("check", "--log-dirs=3=" + broker.disk.directory)
            .out()
            .lines()
            .filter(line -> line.startsWith(AdviceLine.COMMAND + "# "))
            .map(line -> line.strip().substring(2).replaceAll("set-aside-\\w+", "set-aside-*"))
            .collect(Collectors.joining("\n"));

    repair(options);

    assertThat(List.of(Files.exists(foreign), Files.exists(checkpoint)))
        .containsExactly(false, false);
    assertThat(log.folder.toFile().list()).noneMatch(name -> name.endsWith(".index"));
    assertThat(broker.sh(undo.replace("set-aside-*", suffix()))).isZero();
    assertThat(List.of(Files.exists(foreign), Files.exists(checkpoint)))
        .containsExactly(true, true);
  }

  private String suffix() {
    return Stream.of(broker.disk.directory.toFile().list())
        .filter(name -> name.contains("set-aside"))
        .findFirst()
        .orElseThrow()
        .replaceFirst(".*\\.", "");
  }

  @Test
  void script_refuses_a_file_that_has_changed_and_then_changes_nothing() throws Exception {
    Path foreign = Files.createDirectory(broker.file("old"));
    Path checkpoint = corruptCheckpoint();
    JsonNode advice = broker.advice();
    Files.writeString(checkpoint, "0\n0\n");

    assertThat(broker.apply(advice)).isEqualTo(1);
    assertThat(List.of(Files.exists(foreign), Files.exists(checkpoint)))
        .containsExactly(true, true);
  }

  @Test
  void script_refuses_while_the_directory_is_locked() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/locks")));
    Path checkpoint = corruptCheckpoint();
    JsonNode advice = broker.advice();
    try (FileChannel file =
            FileChannel.open(
                broker.file(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var lock = file.lock()) {
      assertThat(lock.isValid()).isTrue();
      assertThat(broker.apply(advice)).isEqualTo(1);
    }
    assertThat(checkpoint).exists();
  }

  @Test
  void folded_script_does_the_same_and_its_end_alone_does_nothing() throws Exception {
    Path checkpoint = corruptCheckpoint();
    List<String> lines = broker.advice().at("/remedy/script").asText().lines().toList();

    assertThat(broker.sh(String.join("\n", lines.subList(lines.size() - 3, lines.size() - 1))))
        .isNotZero();
    assertThat(checkpoint).exists();

    // A selection with the mouse can have blanks at the ends of its lines.
    String folded =
        RemedyScript.forSelection(lines).stream()
            .flatMap(line -> ShellWord.fold(line, 40).stream())
            .collect(Collectors.joining("   \n"));
    assertThat(broker.sh(folded)).as(folded).isZero();
    assertThat(checkpoint).doesNotExist();
  }

  @Test
  void selection_without_its_first_and_last_line_changes_nothing() throws Exception {
    Path checkpoint = corruptCheckpoint();
    List<String> shown =
        RemedyScript.forSelection(broker.advice().at("/remedy/script").asText().lines().toList());

    assertThat(broker.sh(String.join("   \n", shown.subList(1, shown.size() - 1)))).isEqualTo(1);
    assertThat(checkpoint).exists();
  }

  @Test
  void link_to_the_directory_is_the_same_directory() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("host/link"), broker.disk.directory);

    assertThat(broker.verdict("--log-dirs=3=" + link)).isEqualTo("SAFE");
  }

  @Test
  void directories_that_were_only_found_get_no_command() throws Exception {
    corruptCheckpoint();
    String[] found = {"--broker-shell=3=env", "--log-dirs=3=" + folder + "/host/it*"};

    assertThat(broker.adviceWithout(found).has("remedy")).isFalse();
    broker.configure("broker", broker.disk.directory);
    assertThat(broker.adviceWithout(found).has("remedy")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders-0.bak", "backup/orders-0"})
  void misplaced_log_is_put_back(String place) throws Exception {
    Files.createDirectories(broker.file(place).getParent());
    Files.move(log.folder, broker.file(place));

    repair();

    assertThat(log.segment()).exists();
  }

  @ParameterizedTest
  @CsvSource({
    "stray, 10485760",
    "stray, 48",
    "beside an empty log, 12000",
    "renamed by hand, 12000"
  })
  void stray_log_returns_without_its_padded_indexes(String state, int reserved) throws Exception {
    Path times = log.folder.resolve("00000000000000000000.timeindex");
    Files.write(times, new byte[reserved / 12 * 12]);
    Files.write(log.folder.resolve("00000000000000000000.index"), new byte[reserved]);
    Files.writeString(broker.file(".kafka_cleanshutdown"), "");
    long size = Files.size(log.segment());
    if (!state.equals("renamed by hand")) {
      Files.move(log.folder, broker.file(STRAY));
    }
    if (state.equals("beside an empty log")) {
      broker.put(orders);
    }

    repair();

    assertThat(log.segment()).hasSize(size);
    assertThat(times).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"1234, true", "0, false"})
  void directory_of_root_goes_to_the_user_that_last_wrote_another(int writer, boolean repaired)
      throws Exception {
    assumeTrue(broker.sh("[ $(id -u) = 0 ]") == 0);
    DiskFolder other =
        new DiskFolder(broker.disk.directory.resolveSibling("other"), 3, FakeCluster.ID);
    Partitions pay = partition("pay", 0).alive(2, "0:130").dead(3).isr(3);
    broker.rig.fake.put(pay);
    other.log(pay.build()).fill(0, 150);
    String checkpoint = "host/other/" + KafkaFiles.HIGH_WATERMARKS;
    assertThat(
            broker.sh(
                "printf '0\\n0\\n' >%s; chown -R 1234 host/other; chown %d %1$s"
                    .formatted(checkpoint, writer)))
        .isZero();

    JsonNode advice = broker.advice("--log-dirs=3=" + other.directory);

    assertThat(advice.at("/remedy/script").asText().contains("chown -hR 1234 "))
        .isEqualTo(repaired);
  }

  @Test
  void stray_log_is_not_to_be_fixed_by_hand_while_its_script_waits_for_an_election()
      throws Exception {
    Files.move(log.folder, broker.file(STRAY));
    broker.rig.fake.put(partition("orders", 0).alive(2, "0:130").stray(3, "0:150").isr(3));
    broker.put(partition("short", 0).alive(2, "0:150").onDisk(3, "0:100").isr(3)).fill(0, 100);

    JsonNode check =
        broker.rig.verb("check", "--output=json", "--log-dirs=3=" + broker.disk.directory).tree();

    assertThat(check.get("steps").findValuesAsText("action"))
        .startsWith("ELECT")
        .doesNotContain("FIX_LOG");
  }

  @Test
  void old_stray_log_does_not_stand_in_for_one_on_another_volume() throws Exception {
    Files.move(log.folder, broker.file(STRAY));
    DiskFolder second = new DiskFolder(folder.resolve("host/second"), 3, FakeCluster.ID);
    broker.configure("broker", broker.disk.directory, second.directory);
    broker.rig.fake.put(partition("orders", 0).alive(2, "0:150 5:160").dead(3).isr(3));

    assertThat(broker.repair("check", "--log-dirs=3=" + broker.disk.directory).out())
        .contains("--whole-logs")
        .doesNotContain("mv -n");
  }

  @Test
  void stray_log_stays_if_its_topic_was_recreated_or_another_broker_leads() throws Exception {
    Files.move(log.folder, broker.file(STRAY));
    assertThat(broker.advice().has("remedy")).isTrue();
    broker.rig.fake.put(orders.topicId("recreated"));
    assertThat(broker.repair("check", "--log-dirs=3=" + broker.disk.directory).out())
        .doesNotContain("must not start");
    broker.rig.fake.put(partition("orders", 0).alive(2, "0:150").dead(3).leader(2).isr(2));
    assertThat(broker.advice().has("remedy")).isFalse();
  }

  @Test
  void volume_that_is_mounted_one_level_off_gets_no_command() throws Exception {
    Path inner = Files.createDirectory(broker.file("data"));
    Files.move(log.folder, inner.resolve("orders-0"));
    Files.copy(broker.file("meta.properties"), inner.resolve("meta.properties"));
    broker.configure("broker", broker.disk.directory);

    assertNoCommand();
    String printed = broker.repair("check", "--log-dirs=3=" + broker.disk.directory).out();
    assertThat(printed)
        .contains("log.dirs=host/it's a disk/data ")
        .doesNotContain("kafka-recovery elect");
  }

  @ParameterizedTest
  @CsvSource({"100, true", "160, false"})
  void backup_is_moved_out_only_if_it_has_no_record_of_its_own(int end, boolean moved)
      throws Exception {
    new DiskFolder(broker.file("backup"), 3, FakeCluster.ID).log(orders.build()).fill(0, end);

    assertThat(broker.advice().has("remedy")).isEqualTo(moved);
  }

  @Test
  void older_copy_is_set_aside_only_where_both_directories_are_configured() throws Exception {
    DiskFolder second = new DiskFolder(folder.resolve("host/second"), 3, FakeCluster.ID);
    Path older = second.log(orders.build()).fill(0, 100).folder;
    String both = "--log-dirs=3=" + second.directory;
    assertNoCommand(both);

    broker.configure("broker", broker.disk.directory, second.directory);
    repair(both);

    assertThat(List.of(Files.exists(log.folder), Files.exists(older))).containsExactly(true, false);
  }

  @Test
  void cluster_id_is_corrected_only_over_this_clusters_topics() throws Exception {
    String other = "version=1\ncluster.id=other\nnode.id=3\n";
    String noLog = "--broker-log=3=" + Files.createFile(folder.resolve("server.log"));
    Files.writeString(broker.file("meta.properties"), other);
    repair(noLog);
    assertThat(Files.readAllLines(broker.file("meta.properties")))
        .contains("cluster.id=" + FakeCluster.ID);

    Files.writeString(broker.file("meta.properties"), other);
    broker.rig.fake.put(orders.topicId("another topic"));
    assertNoCommand(noLog);
  }

  @Test
  void node_id_is_written_only_if_no_other_node_can_own_the_logs() throws Exception {
    Files.delete(broker.file("meta.properties"));
    repair();
    assertThat(Files.readAllLines(broker.file("meta.properties"))).contains("node.id=3");

    Files.delete(broker.file("meta.properties"));
    broker.rig.fake.put(partition("orders", 0).alive(2, "0:150").dead(3).isr(3));
    assertNoCommand();
  }

  @Test
  void topic_id_is_written_only_for_a_log_that_is_known_to_have_it() throws Exception {
    broker.rig.fake.logs((id, node, offset, most) -> Observed.unknown(Observed.Reason.FAILED, ""));
    Path file = log.folder.resolve("partition.metadata");
    String before = Files.readString(file);
    Files.write(file, new byte[43]);
    repair();
    assertThat(file).hasContent(before);

    Files.write(file, new byte[44]);
    broker.rig.fake.put(
        partition("orders", 0).topicId("recreated").alive(2, "0:500").dead(3).leader(2).isr(2));
    assertNoCommand();
  }

  @Test
  void segment_under_another_name_is_not_set_aside() throws Exception {
    Files.writeString(log.folder.resolve("dump.log"), "text");
    repair();

    Files.move(log.segment(), log.folder.resolve("old.log"));
    assertNoCommand();
  }

  @Test
  void partial_copy_with_the_same_end_is_the_one_that_is_set_aside() throws Exception {
    Path oldest = log.segment();
    log.roll().fill(0, 200);
    DiskFolder second = new DiskFolder(folder.resolve("host/second"), 3, FakeCluster.ID);
    Path whole = second.log(orders.build()).fill(0, 150).roll().fill(0, 200).folder;
    Files.delete(oldest);
    Files.delete(oldest.resolveSibling("00000000000000000000.index"));
    broker.configure("broker", broker.disk.directory, second.directory);

    repair("--log-dirs=3=" + second.directory);

    assertThat(List.of(Files.exists(log.folder), Files.exists(whole))).containsExactly(false, true);
  }

  @Test
  void script_refuses_once_the_copy_that_was_to_stay_is_gone() throws Exception {
    DiskFolder second = new DiskFolder(folder.resolve("host/second"), 3, FakeCluster.ID);
    Path older = second.log(orders.build()).fill(0, 140).folder;
    broker.configure("broker", broker.disk.directory, second.directory);
    JsonNode advice = broker.advice("--log-dirs=3=" + second.directory);
    Files.move(log.folder, folder.resolve("elsewhere"));

    assertThat(broker.apply(advice)).isEqualTo(1);
    assertThat(older).isDirectory();
  }

  @Test
  void start_that_retries_a_wrong_cluster_id_gets_its_remedy() throws Exception {
    Files.writeString(broker.file("meta.properties"), "version=1\ncluster.id=other\nnode.id=3\n");
    String launch =
        "[2026-03-02 04:11:07,412] INFO Registered kafka:type=kafka.Log4jController MBean\n"
            + "[2026-03-02 04:11:08,412] INFO [BrokerServer id=3] Transition from SHUTDOWN to STARTING\n";
    Path serverLog = Files.writeString(folder.resolve("server.log"), launch);
    String option = "--broker-log=3=" + serverLog;
    assertThat(broker.advice(option).has("remedy")).isFalse();

    Files.writeString(
        serverLog,
        launch
            + "[2026-03-02 04:11:09,412] ERROR [RaftManager id=3] Unexpected error INCONSISTENT_CLUSTER_ID in FETCH response\n");

    assertThat(broker.apply(broker.advice(option))).isZero();
    assertThat(Files.readAllLines(broker.file("meta.properties")))
        .contains("cluster.id=" + FakeCluster.ID);
  }

  @Test
  void cached_remote_indexes_are_no_fault() throws Exception {
    Path cache = Files.createDirectory(broker.file("remote-log-index-cache"));
    Files.createFile(cache.resolve("0_hxM4pqcmRkC1VSvvHQbmHA.index"));

    assertThat(broker.verdict()).isEqualTo("SAFE");
  }

  @Test
  void voter_that_no_controller_could_fence_gets_its_remedy() throws Exception {
    corruptCheckpoint();
    broker.configure("broker", broker.disk.directory);
    broker.rig.fake.put(partition("orders", 0).alive(2, "0:130").frozen(3).leader(3).isr(3));
    broker.rig.fake.loseQuorumWith(3);

    JsonNode advice = broker.advice();

    assertThat(advice.at("/remedy/verdict").asText()).as(advice.toString()).isEqualTo("UNKNOWN");
    assertThat(broker.apply(advice)).isZero();
    assertThat(broker.verdict()).isEqualTo("UNKNOWN");
  }

  @Test
  void epochs_of_a_log_that_begins_in_tiered_storage_are_not_rebuilt() throws Exception {
    Path oldest = log.segment();
    log.roll().fill(0, 200);
    Files.delete(oldest);
    Files.writeString(broker.file("log-start-offset-checkpoint"), "0\n1\norders 0 0\n");
    Files.write(log.folder.resolve("leader-epoch-checkpoint"), new byte[40]);

    assertNoCommand();
  }
}
