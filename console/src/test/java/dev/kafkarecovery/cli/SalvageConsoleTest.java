package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.tui.screen.Golden;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Collecting and restoring from the console's main screen. */
final class SalvageConsoleTest {
  @TempDir private Path folder;
  private RestoreRig incident;

  @BeforeEach
  void start() throws IOException {
    incident = new RestoreRig(folder);
  }

  @Test
  void disk_is_collected_released_previewed_and_restored() throws Exception {
    incident.leaveRecordsOnDisk();
    HeadlessConsole console = incident.rig.console("--log-dirs", "@disk");
    assertThat(console.select("Save up to")).doesNotContain("can be released");
    assertThat(console.press("c")).containsPattern("pay-0 +3 +10 +12");
    console.press("y");

    assertThat(console.select("2 saved records")).contains("▒ 2 saved");
    assertThat(console.press("c", "enter"))
        .containsPattern("pay-0 +10 +11:04:31 +restore +k +first")
        .contains("0x1b5b324a");
    assertThat(incident.restored()).isEmpty();
    console.press("restore 2", "enter");
    assertThat(incident.restored()).startsWith("first ");
    assertThat(console.settled()).doesNotContain("saved records");
    assertThat(incident.report()).contains("2 put back, none lost");
  }

  @Test
  void the_step_of_a_save_counts_what_its_review_copies() throws Exception {
    incident.rig.tools.checkDisks();
    Partitions led = pay().alive(1, "0:10").onDisk(3, "0:12").leader(1).isr(1);
    Partitions offline = Partitions.partition("other", 0).alive(1, "0:5").onDisk(3, "0:45").isr(3);
    incident.rig.cluster.put(led, offline);
    DiskFolder disk = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID);
    disk.log(led.build()).fill(0, 12);
    disk.log(offline.build()).fill(0, 45);
    HeadlessConsole console = incident.rig.console("--log-dirs", "@disk");

    assertThat(console.select("Save up to")).contains("Save up to 42 records");
    assertThat(console.press("c")).contains("Save up to 42 records");
  }

  @Test
  void an_election_that_includes_the_save_stays_the_current_step_during_a_comparison()
      throws Exception {
    incident.rig.tools.checkDisks();
    Partitions offline = pay().alive(1, "0:5").onDisk(3, "0:45").dead(4).isr(4);
    incident.rig.cluster.put(offline);
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).log(offline.build()).fill(0, 45);
    HeadlessConsole console = incident.rig.console("--log-dirs", "@disk", "--lost-brokers", "3,4");
    assertThat(console.advice().steps())
        .map(Step::action)
        .containsSubsequence(Action.ELECT, Action.SAVE);

    // Another partition outdates the comparison.
    console.holdJobs();
    incident.rig.cluster.put(Partitions.partition("other", 0).alive(1, "0:5").dead(4).isr(4));
    console.refresh();

    assertThat(console.currentStep().map(Step::action)).contains(Action.ELECT);
  }

  @Test
  void a_comparison_with_the_leaders_offers_no_save_while_no_broker_answers() {
    incident.leaveRecordsOnDisk();
    HeadlessConsole console = incident.rig.console("--log-dirs", "@disk");
    console.select("Save up to");

    assertThat(console.stepsWithoutCluster())
        .noneMatch(title -> title.toLowerCase(Locale.ROOT).contains("save"));
  }

  @Test
  void a_log_of_a_partition_that_waits_for_its_broker_is_not_said_to_be_truncated()
      throws Exception {
    incident.leaveRecordsOnDisk();
    incident.rig.cluster.put(Partitions.partition("other", 0).alive(1, "0:5").dead(4).isr(4));
    assertThat(incident.rig.recover().status()).isZero();
    incident.rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:10 1:12").isr(3));
    HeadlessConsole console = incident.rig.console("--log-dirs", "@disk");
    assertThat(console.settled()).doesNotContain("Save up to");
    assertThat(console.press("f")).contains("Broker 3: keep the volume");
  }

  @Test
  void doubtful_records_are_left_out_unless_chosen() throws Exception {
    incident.holds(2, plain(0, 10, "abandoned"));
    incident.holds(3, plain(1, 10, "lost resent"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:11").onDisk(3, "0:10 1:12").isr(3));
    incident.leaderGets(plain(99, 10, "resent"));
    HeadlessConsole console = incident.rig.console();
    console.select("2 saved records");

    assertThat(console.press("c"))
        .contains("Restore 1 record", "Leave out: 1 abandoned", "Leave out: 1 possibly resent");
    console.press("^a");
    console.press("restore 2", "enter");
    assertThat(incident.restored()).isEqualTo("abandoned lost");
    assertThat(console.settled()).containsPattern("1 doubtful record");
  }

  @Test
  void a_review_of_doubtful_records_needs_a_choice() throws Exception {
    incident.holds(2, plain(0, 10, "abandoned"));
    incident.holds(3, plain(1, 10, "lost"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:11").onDisk(3, "0:10 1:11").isr(3));
    incident.produce("--skip-abandoned");
    HeadlessConsole console = incident.rig.console();
    console.select("1 doubtful record");
    console.press("c");

    assertThat(console.press("y")).contains("Leave out: 1 abandoned").doesNotContain("the report");
    console.press("^a");
    console.press("restore 1", "enter");
    assertThat(incident.restored()).isEqualTo("lost abandoned");
  }

  @Test
  void read_only_console_shows_the_records_and_writes_none() throws Exception {
    incident.lose(plain(0, 10, "a"));
    HeadlessConsole console = incident.rig.console("--read-only");
    console.select("1 saved record");

    console.press("c");
    assertThat(console.press("restore 1", "enter")).contains("Restore 1 record");
    assertThat(incident.restored()).isEmpty();
  }

  @Test
  void failed_restore_stays_on_the_screen_and_in_the_exit_status() throws Exception {
    incident.lose(plain(0, 10, "a"));
    incident.leader.script.add((id, batch) -> {
      throw new TopicClient.Failure(Answer.Status.REFUSED, "INVALID_RECORD", "refused");
    });
    HeadlessConsole console = incident.rig.console();
    console.select("1 saved record");

    console.press("c");
    assertThat(console.press("restore 1", "enter")).contains("✖", "pay-0: refused.");
    assertThat(console.status()).isEqualTo(1);
  }

  @Test
  void volume_with_a_folder_that_was_not_compared_is_kept() throws Exception {
    incident.leaveRecordsOnDisk();
    incident.rig.tools.file("disk/pay-0." + "0".repeat(32) + "-stray/partition.metadata", "");

    assertThat(
            incident
                .rig
                .tools
                .run(SalvageCommand::new, "collect", "@saved", "--log-dirs", "@disk")
                .out())
        .contains("Broker 3: keep the volume");
  }

  @Test
  void collect_review_is_as_it_was_looked_at() throws Exception {
    incident.leaveRecordsOnDisk();
    HeadlessConsole console =
        incident.rig.console("--log-dirs", "@disk", "--salvage-dir", "/var/lib/salvage");
    console.select("Save up to");
    console.press("c");
    Golden.screen("collect-review", console.inWindow(100, 30) + console.inWindow(80, 24));
  }

  @Test
  void restore_review_is_as_it_was_looked_at() throws Exception {
    incident.holds(2, plain(0, 10, "abandoned"));
    incident.holds(3, plain(1, 10, "k=lost k=resent"));
    incident.elect(pay().alive(1, "0:10").onDisk(2, "0:11").onDisk(3, "0:10 1:12").isr(3));
    incident.leaderGets(plain(99, 10, "k=resent"));
    HeadlessConsole console = incident.rig.console();
    console.awaitFirstReadings();
    console.select("2 saved records");
    console.press("c");
    Golden.screen("restore-review", console.inWindow(100, 30) + console.inWindow(80, 24));
  }

  @Test
  void the_sum_does_not_pass_for_safe_once_the_salvage_folder_is_gone() throws IOException {
    incident.lose(plain(0, 10, "a"));
    HeadlessConsole console = incident.rig.console();
    assertThat(console.settled()).contains("1 saved from truncation ─");

    Files.move(folder.resolve("saved"), folder.resolve("elsewhere"));

    assertThat(console.settled()).contains("1 at risk ");
  }

  @Test
  void a_save_is_offered_neither_beside_nor_after_the_election_that_makes_it() {
    incident.leaveRecordsOnDisk();
    incident.rig.cluster.put(Partitions.partition("other", 0).alive(1, "0:5").dead(4).isr(4));
    assertThat(incident.rig.recover().status()).isZero();
    incident.rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").isr(3));
    HeadlessConsole console = incident.rig.console("--log-dirs", "@disk", "--lost-brokers", "3");
    assertThat(console.awaitFirstReadings()).contains("2 at risk").doesNotContain("Save up to");

    assertThat(console.press("c", "elect 1", "enter"))
        .contains("1 elected", "keep the volume")
        .doesNotContain("Save up to");
  }

  @Test
  void the_records_of_a_stale_starting_broker_are_left_to_their_election() throws Exception {
    incident.rig.tools.checkDisks();
    incident.holds(3, plain(0, 10, "a b c d e f g h i j"));
    Partitions offline = pay().alive(1, "0:10").onDisk(3, "0:20").dead(4).isr(4);
    incident.rig.cluster.put(offline);
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).log(offline.build()).fill(0, 20);
    // The verdict on a broker that is starting leaves out the partitions that stay offline.
    try (FileChannel lock =
        FileChannel.open(
            folder.resolve("disk/.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(lock.lock().isValid()).isTrue();
      HeadlessConsole console = incident.rig.console("--log-dirs", "@disk");
      console.awaitFirstReadings();

      assertThat(console.currentStep().flatMap(Step::finding)).isEmpty();
      assertThat(console.advice().unsaved().open()).hasSize(1);

      console.press("a", "c", "elect 1", "enter");

      assertThat(console.advice().unsaved().open()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_configured_directory_that_was_not_named_is_read_before_the_election(boolean typed)
      throws Exception {
    Partitions offline = pay().alive(1, "0:10").dead(3).isr(3);
    incident.rig.cluster.put(offline);
    new DiskFolder(folder.resolve("host/first"), 3, FakeCluster.ID)
        .log(Partitions.partition("other", 0).dead(3).isr(3).build())
        .fill(0, 1);
    new DiskFolder(folder.resolve("host/second"), 3, FakeCluster.ID)
        .log(offline.build())
        .fill(0, 12);
    incident.rig.tools.file("host/second/recovery-point-offset-checkpoint", "0\n0\n");
    incident.rig.tools.file(
        "host/server.properties",
        "node.id=3\nprocess.roles=broker\nlog.dirs=@host/first,@host/second\n");

    List<BrokerDisks> opened = new ArrayList<>();
    incident.rig.tools.clusters =
        (properties, addOns, disks, time) -> {
          opened.add(disks);
          return incident.rig.cluster;
        };

    if (typed) {
      HeadlessConsole console = incident.rig.console();
      String first = folder.resolve("host/first").toString();
      assertThat(console.press("r", first, "enter")).contains("host/second");
    } else {
      incident.rig.console("--log-dirs", "@host/first").settled();
    }

    assertThat(opened.get(0).listing().contents().get(3).folders())
        .containsKey(offline.build().id());
  }
}
