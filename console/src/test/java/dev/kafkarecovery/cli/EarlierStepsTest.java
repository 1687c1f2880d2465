package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands remember of earlier runs, and what their reviews warn of. */
final class EarlierStepsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir private Path folder;
  private OperationRig rig;

  @BeforeEach
  void electWithout50Records() throws IOException {
    rig = new OperationRig(folder);
    rig.tools.checkDisks();
    Partitions orders =
        partition("orders", 0).alive(2, "0:100").onDisk(3, "0:150").leader(2).isr(2);
    rig.cluster.put(orders);
    rig.cluster.topicClient().create(ORDERS, orders.build().topicId(), 100);
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).log(orders.build()).fill(0, 150);
    rig.tools.run(RepairCommand::new, "check", "--log-dirs=@disk");
  }

  private static List<String> warnings(Rig.Run run) {
    return run.err().lines().filter(line -> line.startsWith("Before this change")).toList();
  }

  @Test
  void an_election_with_yes_warns_of_the_records_that_only_the_journal_knows() {
    rig.cluster.put(partition("idle", 0).alive(2, "0:10").dead(3).isr(3));
    assertThat(
            warnings(
                rig.tools.elect("--topic=idle", "--partition=0", "--designated-leader=2", "--yes")))
        .singleElement()
        .asString()
        .contains("50 records", "broker 3");
  }

  @Test
  void a_restore_warns_of_a_rewind_until_it_is_made() {
    rig.cluster.repairs().committed("billing", ORDERS, 140);
    rig.tools.run(SalvageCommand::new, "collect", "@saved", "--log-dirs=@disk");
    String[] restore = {"produce", "@saved", "--into-source-topic", "--dry-run"};
    assertThat(warnings(rig.tools.run(SalvageCommand::new, restore)))
        .anyMatch(line -> line.contains("1 group"));

    rig.tools.run(RepairCommand::new, "offsets", "--uncertain=rewind", "--yes");
    assertThat(warnings(rig.tools.run(SalvageCommand::new, restore)))
        .noneMatch(line -> line.contains("1 group"));
  }

  @Test
  void without_the_disk_the_saving_is_remembered_and_no_start_is_called_safe()
      throws InterruptedException {
    rig.tools.run(SalvageCommand::new, "collect", "@saved", "--log-dirs=@disk");
    HeadlessConsole console = rig.console();
    StartVerdict verdict = console.advice().nodes().get(3).verdict();
    console.stopWatching();
    assertThat(verdict.risks())
        .map(StartRisk::kind)
        .containsExactly(StartRisk.Kind.SAVED_EARLIER, StartRisk.Kind.DISK_NOT_READ);
    assertThat(verdict.unsaved()).isEmpty();
  }

  @Test
  void a_restore_does_not_ask_for_a_wait_that_the_steps_put_behind_it() {
    rig.tools.run(SalvageCommand::new, "collect", "@saved", "--log-dirs=@disk");
    rig.cluster.put(partition("orders", 0).alive(2, "0:100").alive(3, "0:100").leader(2).isr(2));
    Advice advice = rig.console().advice();

    assertThat(advice.steps()).map(Step::stage).containsExactly(Stage.RESTORE, Stage.FOLLOWERS);
    assertThat(advice.before(Stage.RESTORE)).isEmpty();
  }

  @Test
  void the_election_that_a_verdict_asks_for_does_not_wait_for_that_verdict() {
    rig.cluster.put(
        partition("orders", 0).alive(2, "0:100").onDisk(3, "0:100").leader(2).isr(2),
        partition("shrunk", 0).alive(2, "0:100").onDisk(4, "0:50").isr(4).highWatermark(2, 100),
        partition("longer", 0).alive(2, "0:100").onDisk(4, "0:150").isr(4));

    assertThat(
            warnings(
                rig.tools.elect(
                    "--topic=longer", "--partition=0", "--designated-leader=2", "--dry-run")))
        .anyMatch(warning -> warning.contains("broker 4 down"));
    assertThat(
            warnings(
                rig.tools.elect(
                    "--topic=shrunk", "--partition=0", "--designated-leader=2", "--dry-run")))
        .noneMatch(warning -> warning.contains("broker 4"));
  }
}
