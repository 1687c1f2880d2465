package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cluster.DiskProof;
import dev.kafkarecovery.cluster.DiskProofs;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.store.PlanFile;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A verb goes by what earlier ones were told, and by the settings. */
final class RememberedChoicesTest {
  @TempDir private Path folder;
  private OperationRig rig;
  private DiskFolder disk;

  @BeforeEach
  void start() throws IOException {
    rig = new OperationRig(folder);
    rig.tools.checkDisks();
    Partitions orders = partition("orders", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3);
    rig.cluster.put(orders);
    disk = new DiskFolder(folder.resolve("host/disk"), 3, FakeCluster.ID);
    disk.log(orders.build()).fill(0, 20);
  }

  private JsonNode ask(String verb) {
    return rig.tools.verb(verb + " --output json").tree();
  }

  private String firstCommand(String verb) {
    return ask(verb).at("/steps/0/instructions/0/command").asText();
  }

  @ParameterizedTest
  @CsvSource({
    "partitions, true",
    "partitions --read-only, false",
    "plan @plan.json --all-offline-partitions, true"
  })
  void a_declaration_holds_for_later_verbs(String verb, boolean holds) {
    ask(verb + " --lost-brokers 3");

    assertThat(ask("check").at("/stoppedNodes/0/declaredLost").asBoolean()).isEqualTo(holds);
    ask("plan @later.json --all-offline-partitions");
    assertThat(PlanFile.read(folder.resolve("later.json")).declaredLost().contains(3))
        .isEqualTo(holds);
  }

  @Test
  void empty_replicas_need_their_brokers_named_again() {
    rig.cluster.put(partition("alone", 0).dead(3).isr(3));
    ask("partitions --lost-brokers 3");

    ask("elect --all-offline-partitions --create-empty-replicas --lost-brokers 4 --yes");

    assertThat(rig.tools.nothingSent()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "brokers", "repair offsets --dry-run", "save segments"})
  void a_disk_is_read_by_later_verbs(String verb) {
    assertThat(ask(verb).at("/stoppedNodes/0/verdict").asText()).isEqualTo("UNKNOWN");
    ask("partitions --log-dirs @host/disk");

    assertThat(ask(verb).at("/stoppedNodes/0/verdict").asText()).isEqualTo("SAFE");
  }

  @Test
  void a_printed_election_saves_to_the_configured_directory() {
    rig.tools.file("config/kafka-recovery-console/config.properties", "salvage-dir=@large\n");

    assertThat(firstCommand("partitions --lost-brokers 3"))
        .contains("--salvage-dir large/20261129T120431Z-0 ");
  }

  @Test
  void a_printed_election_saves_to_the_directory_that_was_used_last() {
    rig.cluster.put(partition("other", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3));
    ask("elect --topic other --partition 0 --lost-brokers 3 --salvage-dir @mine --yes");

    assertThat(firstCommand("check")).contains("--salvage-dir mine/20261129T120431Z-0 ");
  }

  @ParameterizedTest
  @CsvSource({"true, 2", "false, 0"})
  void a_locked_directory_is_saved_unless_its_broker_serves_and_holds_up_no_repair(
      boolean serves, int status) throws IOException {
    if (serves) {
      rig.cluster.put(partition("orders", 0).alive(1, "0:20").alive(3, "0:20").leader(3).isr(1, 3));
    }
    try (FileChannel lock =
        FileChannel.open(
            disk.directory.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(lock.lock().isValid()).isTrue();

      assertThat(rig.tools.verb("repair offsets --yes --log-dirs @host/disk").status()).isZero();
      assertThat(rig.tools.verb("save @saved --log-dirs @host/disk").status()).isEqualTo(status);
    }
  }

  @Test
  void a_save_needs_no_disk_named_again() {
    rig.cluster.lead(new TopicPartition("orders", 0), OptionalInt.of(1));
    ask("check --log-dirs @host/disk");

    assertThat(ask("save @saved").at("/result/contents/records").asInt()).isEqualTo(10);
  }

  @Test
  void other_directories_of_a_broker_replace_the_remembered_ones() throws IOException {
    new DiskFolder(folder.resolve("backup/disk"), 3, FakeCluster.ID)
        .log(rig.cluster.state(new TopicPartition("orders", 0)))
        .fill(0, 10);
    ask("check --log-dirs @backup/disk");
    ask("check --log-dirs @host/disk");

    assertThat(rig.tools.verb("check").err()).contains("host/disk").doesNotContain("backup/disk");
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "check --read-only", "elect --all-offline-partitions --dry-run"})
  void nothing_is_remembered_of_a_broker_that_was_in_sync_since(String verb) {
    ask("partitions --lost-brokers 3 --log-dirs @host/disk");
    TopicPartition orders = new TopicPartition("orders", 0);
    rig.cluster.lead(orders, OptionalInt.of(3));
    rig.cluster.lead(orders, OptionalInt.empty());

    for (JsonNode node :
        List.of(ask(verb).at("/stoppedNodes/0"), ask("brokers").at("/stoppedNodes/0"))) {
      assertThat(node.get("declaredLost").asBoolean()).isFalse();
      assertThat(node.get("verdict").asText()).isEqualTo("UNKNOWN");
    }
  }

  @Test
  void a_move_gives_up_only_the_declared_broker() {
    rig.cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).dead(4).leader(1).isr(1));
    ask("partitions --lost-brokers 3");

    assertThat(ask("check").at("/result/findings/0/command").asText())
        .contains(" --lost-brokers 3 ");
  }

  @Test
  void yes_skips_no_warning() {
    String elect = "elect --all-offline-partitions --log-dirs @host/disk";
    JsonNode reviewed = ask(elect + " --dry-run").at("/result/warnings");
    assertThat(reviewed).isNotEmpty();

    assertThat(ask(elect + " --yes").at("/result/warnings")).containsAll(reviewed);
  }

  @ParameterizedTest
  @CsvSource({"'', false", "--read-only, true"})
  void printed_commands_leave_out_an_old_copy_that_the_journal_keeps(String option, boolean named)
      throws IOException {
    Files.createFile(disk.directory.resolve(".kafka_cleanshutdown"));
    IncidentLog log =
        new IncidentLog(Journals.store(null, rig.tools.environment()), FakeCluster.ID);
    DiskProofs proofs = new DiskProofs();
    proofs
        .directories()
        .add(
            new DiskProof(
                3,
                disk.directory.toString(),
                0,
                /* current= */ false,
                /* onlySuspect= */ false,
                List.of()));
    log.lastSeen().share(proofs, ElectionSources.NONE);
    log.record(List.of(), log.lastSeen().takeNews().memory());

    List<String> commands =
        ask(("check --log-dirs @host/disk " + option).strip())
            .get("steps")
            .findValuesAsText("command");

    assertThat(commands).isNotEmpty().allMatch(command -> command.contains("host/disk") == named);
  }

  @Test
  void an_earlier_declaration_yields_to_a_start() {
    ask("partitions --lost-brokers 3");
    String log = rig.tools.logOfStarting(3);
    String elect = "elect --all-offline-partitions --dry-run --yes ";

    assertThat(ask(elect + log).at("/steps/0/action").asText()).isEqualTo("WAIT");
    HeadlessConsole console = rig.console(log);
    assertThat(console.advice().lost()).isEmpty();
    console.stopWatching();
    assertThat(ask(elect + "--lost-brokers 3 " + log).at("/steps/0/action").asText())
        .isEqualTo("ELECT");
  }

  @Test
  void none_takes_a_declaration_back() {
    ask("partitions --lost-brokers 3");
    ask("partitions --lost-brokers none");

    assertThat(ask("check").at("/stoppedNodes/0/declaredLost")).hasToString("false");
    assertThat(rig.tools.verb("repair replicas --lost-brokers none --dry-run").status())
        .isEqualTo(2);
  }

  @Test
  void a_printed_command_declares_no_broker_lost_that_serves() {
    assertThat(firstCommand("partitions --lost-brokers 1,3")).contains(" --lost-brokers 3 ");
  }

  @Test
  void a_directory_that_got_no_record_is_still_the_last_one_used() {
    rig.cluster.put(partition("other", 0).alive(1, "0:10").onDisk(3, "0:10").isr(3));
    ask("elect --topic other --partition 0 --lost-brokers 3 --salvage-dir @mine --yes");

    assertThat(firstCommand("check")).contains("--salvage-dir mine/20261129T120431Z-0 ");
  }

  @Test
  void an_open_console_follows_the_verbs() {
    HeadlessConsole console = rig.console();
    assertThat(console.advice().lost()).isEmpty();

    ask("partitions --lost-brokers 3 --log-dirs @host/disk");
    Await.until(
        "the console to read the disk",
        Duration.ofSeconds(60),
        () -> {
          console.refresh();
          return console.advice().start(3).diskChecked();
        });
    assertThat(console.advice().lost()).containsExactly(3);
    console.stopWatching();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "wide | [wide-1, wide-2, wide-3]",
        "wide --partition 1,3 | [wide-1, wide-3]",
        "wide --partition , | []",
        "wid | []"
      })
  void a_topic_stands_for_its_offline_partitions_or_the_listed_ones(String topic, String elected) {
    rig.cluster.put(
        partition("wide", 1).alive(1, "0:10").dead(3).isr(3),
        partition("wide", 2).alive(1, "0:10").dead(3).isr(3),
        partition("wide", 3).alive(1, "0:10").dead(3).isr(3));

    assertThat(rig.tools.verb("elect --yes --topic " + topic).status())
        .isEqualTo(elected.equals("[]") ? 2 : 0);

    assertThat(rig.cluster.elections().stream().flatMap(Set::stream).sorted().toList())
        .hasToString(elected);
  }
}
