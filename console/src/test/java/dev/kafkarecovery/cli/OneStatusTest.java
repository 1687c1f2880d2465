package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ReplacedLeader;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever keeps a check from its all-clear is a step, in every verb and in the console. */
final class OneStatusTest {
  @TempDir private Path folder;
  private OperationRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new OperationRig(folder);
    rig.cluster.put(partition("orders", 0).alive(1, "0:10").leader(1).isr(1));
  }

  private JsonNode ask(String verb) {
    return rig.tools.verb(verb + " --output json").tree();
  }

  private static List<String> actions(JsonNode document) {
    return document.get("steps").findValuesAsText("action");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "check",
        "partitions",
        "repair offsets --yes",
        "elect --all-offline-partitions --yes"
      })
  void a_named_log_that_cannot_be_read_is_a_step(String verb) {
    assertThat(ask(verb).get("status").asText()).isEqualTo("DONE");

    JsonNode document = ask(verb + " --broker-log=1=@missing.log");

    assertThat(document.get("status").asText()).isEqualTo("INCOMPLETE");
    assertThat(document.get("steps").findValuesAsText("before")).containsExactly("READ_SOURCES");
  }

  @Test
  void the_console_is_not_done_either() {
    HeadlessConsole console = rig.console("--broker-log=1=@missing.log");

    assertThat(console.advice().status()).isEqualTo(Advice.Status.INCOMPLETE);
    assertThat(console.currentStep().map(Step::action)).hasValue(Action.READ_SOURCES);
    console.stopWatching();
  }

  @Test
  void an_unread_replica_that_was_moved_away_has_to_be_given_up_by_name() {
    rig.cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).isr(3));
    assertThat(rig.recover().status()).isZero();
    rig.cluster.change(
        new TopicPartition("orders", 0),
        state -> state.withReplicas(state.replicas().subList(0, 1)));

    JsonNode document = ask("check");

    assertThat(document.get("exitStatus").asInt()).isEqualTo(1);
    assertThat(actions(document)).containsExactly("READ_DISK", "DECLARE_LOST");
    assertThat(actions(ask("partitions --lost-brokers 3"))).isEmpty();
  }

  @Test
  void a_save_of_an_earlier_outage_does_not_cover_the_next() throws IOException {
    TopicPartition id = new TopicPartition("orders", 0);
    Partitions orders = partition("orders", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3);
    rig.cluster.put(orders);
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).log(orders.build()).fill(0, 20);
    assertThat(rig.recover().status()).isZero();
    assertThat(rig.tools.program("kafka-salvage", "collect", "@saved", "--log-dirs=@disk").status())
        .isZero();
    rig.cluster.change(
        id,
        any ->
            ScenarioState.inEpoch(
                partition("orders", 0).alive(1, "0:10 1:30").dead(3).isr(3).build(), 9));
    assertThat(rig.recover().status()).isZero();
    rig.cluster.change(id, state -> state.withReplicas(state.replicas().subList(0, 1)));

    assertThat(actions(ask("check"))).contains("READ_DISK");
  }

  @Test
  void a_new_volume_does_not_settle_an_unread_replica() throws IOException {
    TopicPartition id = new TopicPartition("orders", 0);
    rig.cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).isr(3));
    assertThat(rig.recover().status()).isZero();
    rig.cluster.change(id, state -> state.withReplicas(state.replicas().subList(0, 1)));
    var unused = new DiskFolder(folder.resolve("host/disk"), 3, FakeCluster.ID);
    rig.tools.file(
        "host/server.properties", "node.id=3\nprocess.roles=broker\nlog.dirs=@host/disk\n");

    assertThat(actions(ask("check --log-dirs @host/disk")))
        .containsExactly("READ_DISK", "DECLARE_LOST");
  }

  @Test
  void an_election_journals_the_leader_that_it_replaces_unread() throws InterruptedException {
    TopicPartition id = new TopicPartition("orders", 0);
    rig.cluster.put(partition("orders", 0).alive(1, "4:10").dead(3).isr(3));
    assertThat(rig.recover().status()).isZero();

    IncidentLog log =
        new IncidentLog(Journals.store(null, rig.tools.environment()), FakeCluster.ID);
    PartitionHealth now = rig.cluster.repairs().health(Duration.ZERO).partition(id).orElseThrow();
    assertThat(log.history().replacedUnread(now).map(ReplacedLeader::led))
        .hasValue(new ElectionTraces.Leadership(3, 4));
  }
}
