package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the verbs say of a quorum of the brokers 1 to 3. */
final class QuorumAdviceTest {
  private Rig rig;

  @BeforeEach
  void start(@TempDir Path folder) {
    rig = new Rig(folder);
  }

  private void voting(Integer... following) {
    rig.fake.controllers(
        new Controllers(
            /* zooKeeper= */ false,
            1,
            1,
            Stream.of(1, 2, 3)
                .map(id -> new Controllers.Member(id, "", "", 0, List.of(following).contains(id)))
                .toList(),
            List.of()));
  }

  @Test
  void advice_to_restart_a_voter_says_what_the_quorum_can_spare() {
    rig.fake.put(
        Partitions.partition("pay", 0).alive(1, "0:10").alive(2, "0:10").leader(1).isr(1, 2));
    rig.fake.repairs().hosts.putAll(Map.of(1, "same", 2, "same"));
    voting(1, 2, 3);
    assertThat(rig.verb("check").out())
        .containsIgnoringWhitespaces("at most 1 of the voters 1 and 2");
    voting(1, 3);
    assertThat(rig.verb("check").out())
        .containsIgnoringWhitespaces(
            "While broker 1 is down, the controller quorum has no majority");
    rig.fake.controllers(Controllers.ZOOKEEPER);
    assertThat(rig.verb("check").out()).doesNotContain("majority");
  }

  @Test
  void a_whole_quorum_ends_with_the_advisors_next_step() {
    rig.fake.put(Partitions.partition("pay", 0).alive(1, "0:10").dead(4).isr(4));
    voting(1, 2, 3);
    String next = rig.verb("check --output=json").tree().at("/steps/0/text").asText();
    Rig.Run quorum = rig.verb("quorum");
    assertThat(next).contains("broker 4");
    assertThat(quorum.out()).containsIgnoringCase("Next: " + next);
    assertThat(quorum.status()).isZero();
  }

  @Test
  void a_stop_that_prevents_harm_comes_before_the_step_for_a_voter() {
    rig.fake.put(
        Partitions.partition("pay", 0)
            .alive(1, "0:10")
            .alive(4, "")
            .dead(5)
            .elr(5)
            .lastKnownElr(4));
    voting(1, 2);
    assertThat(rig.verb("check --output=json").tree().at("/steps/0/action").asText())
        .isEqualTo("STOP_EMPTY_LEADER");
    assertThat(rig.verb("quorum").out())
        .containsSubsequence("First, stop broker 4", "has to read node 3");
  }

  @Test
  void a_configuration_does_not_replace_a_named_directory(@TempDir Path host) throws IOException {
    rig.fake.put(Partitions.partition("pay", 0).alive(1, "0:10").dead(3).leader(1).isr(1));
    voting(1, 2);
    Path copy = new DiskFolder(host.resolve("backup/data"), 3, FakeCluster.ID).directory;
    Path own = new DiskFolder(host.resolve("own/data"), 3, FakeCluster.ID).directory;
    Path config =
        Files.writeString(
            host.resolve("3.properties"),
            "node.id=3\nprocess.roles=broker,controller\nlog.dirs=" + own);

    Rig.Run run =
        rig.verb("quorum --output json", "--log-dirs=" + copy, "--node-config=3=" + config);

    assertThat(run.tree().at("/result/step").asText()).isEqualTo("READ");
    assertThat(run.tree().at("/result/text").toString()).contains("does not list", "backup/data");
  }

  @Test
  void a_process_that_runs_no_broker_is_not_stopped_for_its_records(@TempDir Path host)
      throws IOException {
    StoppedDisk node = new StoppedDisk(host);
    rig = node.rig;
    node.put(Partitions.partition("pay", 0).alive(2, "0:100 2:200").dead(3).leader(2).isr(2))
        .fill(0, 150);
    node.disk.log(Partitions.partition("__cluster_metadata", 0).dead(3).build()).fill(1, 10);
    voting(1, 2, 3);
    String disk = "--log-dirs=3=" + node.disk.directory;
    try (FileChannel file =
        FileChannel.open(node.file(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      var unused = file.lock();
      node.configure("broker,controller", node.disk.directory);
      assertThat(rig.verb("check --output=json", disk).tree().findValuesAsText("action"))
          .startsWith("STOP_STARTING", "SAVE");

      node.configure("controller", node.disk.directory);
      Rig.Run check = rig.verb("check --output=json", disk);
      assertThat(check.tree().findValuesAsText("action")).as(check.out()).startsWith("SAVE");
      assertThat(check.tree().at("/stoppedNodes/0/verdict").asText()).isEqualTo("SAVE_FIRST");
      assertThat(check.out()).doesNotContainIgnoringCase("stop it now");

      Path named =
          Files.move(
              node.disk.directory.resolveSibling("server.properties"), host.resolve("3.conf"));
      voting(1, 3);
      assertThat(rig.verb("quorum", disk).out()).contains("stop broker 3");
      assertThat(rig.verb("quorum", disk, "--node-config=3=" + named).out())
          .doesNotContain("stop broker 3");
    }
  }

  @Test
  void the_ranking_of_metadata_logs_leads_to_the_guide() {
    rig.file("disk/meta.properties", "node.id=7");
    rig.file("disk/__cluster_metadata-0/00000000000000000040.log", "");

    Rig.Run verb = rig.verb("quorum logs", "--log-dirs=@disk");

    assertThat(verb.err())
        .containsSubsequence(
            "Next: ", "kafka-recovery quorum --bootstrap-server", "--log-dirs disk");
    assertThat(verb.out()).doesNotContain("Next");
    assertThat(rig.recovery("--show-metadata-logs", "--log-dirs=@disk").err()).isEmpty();
  }
}
