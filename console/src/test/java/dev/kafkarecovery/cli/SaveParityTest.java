package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.operation.salvage.SaveProposal;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.text.records.SaveText;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command and the console's step save the same ranges from the disk of stopped broker 3. */
final class SaveParityTest {
  private interface Situation {
    void prepare(OperationRig rig, DiskFolder disk) throws IOException;
  }

  /** The folder that the console chooses. */
  private static final String RUN = "saved/20261129T120431Z-0";

  private static final String LED = "led-0 on 3 from 10";

  @TempDir private Path folder;

  @Test
  void configured_directory_that_was_not_named() throws IOException {
    assertBothSave(
        (rig, disk) -> {
          DiskFolder second = new DiskFolder(rig.folder().resolve("second"), 3, FakeCluster.ID);
          put(
              rig,
              second,
              partition("more", 0).alive(1, "0:15").onDisk(3, "0:20").leader(1).isr(1));
          rig.tools.file("second/recovery-point-offset-checkpoint", "");
          rig.tools.file(
              "server.properties", "node.id=3\nprocess.roles=broker\nlog.dirs=@disk,@second\n");
        },
        LED,
        "more-0 on 3 from 15");
  }

  @Test
  void damaged_log_without_a_live_replica() throws IOException {
    assertBothSave(
        (rig, disk) -> {
          put(rig, disk, partition("alone", 0).onDisk(3, "0:20").isr(3));
          rig.cluster.damage(new TopicPartition("alone", 0), 3, 5);
          rig.cluster.logs((id, broker, offset, bytes) -> {
            long intact = offset == 5 ? 6 : offset;
            return Observed.known(
                new LogChunk(
                    RestoreRig.plain(0, intact, "a").buffer(), offset == 5 ? intact : 0, 20));
          });
        },
        LED,
        "alone-0 on 3 from 5");
  }

  @Test
  void log_that_an_election_would_truncate() throws IOException {
    assertBothSave(
        (rig, disk) ->
            put(rig, disk, partition("waits", 0).alive(1, "0:10").onDisk(3, "0:10 1:20").isr(3)),
        LED,
        "waits-0 on 3 from 10");
  }

  @Test
  void wrong_cluster_id_with_the_topic_ids_of_this_cluster() throws IOException {
    assertBothSave(
        (rig, disk) -> {
          rig.tools.file("disk/meta.properties", "version=1\ncluster.id=mistyped\nnode.id=3\n");
          rig.tools.checkDisks();
        },
        LED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void only_a_save_without_failures_lets_a_start_go_on(boolean fails) throws IOException {
    OperationRig rig = prepare("tool", (any, disk) -> {});
    if (fails) {
      rig.cluster.logs(
          (id, broker, offset, bytes) -> Observed.unknown(Observed.Reason.FAILED, "I/O error"));
    }

    Rig.Run run = rig.tools.run(SalvageCommand::new, "collect", "@" + RUN, "--log-dirs", "@disk");

    assertThat(run.status()).as("%s", run).isEqualTo(fails ? 1 : 0);
    assertThat(countsAsSaved(rig)).isNotEqualTo(fails);
  }

  @Test
  void a_save_that_lacks_an_elected_log_lets_no_start_go_on() throws IOException {
    OperationRig rig =
        prepare(
            "tool",
            (incident, disk) -> {
              incident.cluster.put(partition("elsewhere", 0).alive(1, "0:5").dead(3).isr(3));
              assertThat(incident.recover().status()).isZero();
            });

    Rig.Run run = rig.tools.run(SalvageCommand::new, "collect", "@" + RUN, "--log-dirs", "@disk");

    assertThat(run.status()).isEqualTo(1);
    assertThat(saved(rig)).containsExactly(LED);
    assertThat(run.out() + run.err()).contains("elsewhere-0");
    assertThat(countsAsSaved(rig)).isFalse();
  }

  @Test
  void the_volume_of_a_voter_is_kept_after_its_save() throws IOException {
    OperationRig rig = prepare("tool", (any, disk) -> {});
    List<Controllers.Member> voters =
        Stream.of(1, 2, 3).map(id -> new Controllers.Member(id, "", "", 0, id != 3)).toList();
    rig.cluster.controllers(new Controllers(/* zooKeeper= */ false, 1, 1, voters, List.of()));

    Rig.Run run = rig.tools.verb("save @saved --log-dirs @disk");

    assertThat(run.out()).contains(SaveText.volume(SaveProposal.Volume.VOTER));
  }

  @Test
  void a_dry_run_journals_nothing() throws IOException {
    OperationRig rig = prepare("tool", (any, disk) -> {});
    String before = rig.state(".jsonl");

    Rig.Run run = rig.tools.verb("save @saved --log-dirs @disk --dry-run");

    assertThat(run.status()).as("%s", run).isZero();
    assertThat(rig.state(".jsonl")).isEqualTo(before);
  }

  private static boolean countsAsSaved(OperationRig rig) {
    IncidentLog journals =
        new IncidentLog(Journals.store(null, rig.tools.environment()), FakeCluster.ID);
    return journals.history().salvage().collectedSinceElection(3);
  }

  private void assertBothSave(Situation offlineCase, String... ranges) throws IOException {
    OperationRig tool = prepare("tool", offlineCase);
    Rig.Run run = tool.tools.run(SalvageCommand::new, "collect", "@" + RUN, "--log-dirs", "@disk");
    assertThat(saved(tool)).as("%s", run).containsExactlyInAnyOrder(ranges);

    OperationRig console = prepare("console", offlineCase);
    HeadlessConsole screen = console.console("--log-dirs", "@disk", "--salvage-dir", "@saved");
    screen.select("Save up to");
    screen.press("c", "y");
    assertThat(saved(console)).containsExactlyInAnyOrder(ranges);
  }

  private OperationRig prepare(String name, Situation offlineCase) throws IOException {
    OperationRig rig = new OperationRig(folder.resolve(name));
    rig.cluster.put(partition("elected", 0).alive(1, "0:5").dead(4).isr(4));
    assertThat(rig.recover().status()).isZero();
    DiskFolder disk = new DiskFolder(rig.folder().resolve("disk"), 3, FakeCluster.ID);
    put(rig, disk, partition("led", 0).alive(1, "0:10").onDisk(3, "0:20").leader(1).isr(1));
    offlineCase.prepare(rig, disk);
    return rig;
  }

  private static void put(OperationRig rig, DiskFolder disk, Partitions partition)
      throws IOException {
    rig.cluster.put(partition);
    disk.log(partition.build()).fill(0, 20);
  }

  private static List<String> saved(OperationRig rig) {
    return SalvageContents.read(rig.folder().resolve(RUN)).ranges().stream()
        .map(SavedRange::range)
        .map(range -> "%s on %d from %d".formatted(range.partition(), range.broker(), range.from()))
        .toList();
  }
}
