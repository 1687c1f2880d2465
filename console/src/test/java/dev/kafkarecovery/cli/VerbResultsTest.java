package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the verbs differ from the released programs: defaults, exit statuses and JSON. */
final class VerbResultsTest {
  private static final String ELECT = "elect --all-offline-partitions --lost-brokers 3 --yes";
  private static final PublishedSchema SCHEMA = PublishedSchema.inDocs("output.schema.json");

  private final Path folder;
  private final RestoreRig incident;
  private final Rig rig;

  VerbResultsTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    incident = new RestoreRig(folder);
    rig = incident.rig.tools;
    incident.holds(3, plain(0, 10, "a b"), transactional(0, 12, 7, "open"));
    rig.fake.put(pay().alive(1, "0:10").onDisk(3, "0:13").isr(3));
  }

  private JsonNode json(String words) {
    return valid(rig.verb(words, "--output=json"));
  }

  private static JsonNode valid(Rig.Run run) {
    assertThat(SCHEMA.validate(run.tree())).as("%s", run).isEmpty();
    assertThat(run.tree().get("exitStatus").asInt()).isEqualTo(run.status());
    return run.tree();
  }

  private void restore(String... options) {
    Rig.Run run =
        rig.verb("restore --yes @state/kafka-recovery-console/salvage/" + FakeCluster.ID, options);
    assertThat(run.status()).as("%s", run).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {ELECT, "apply --topic pay --partition 0 --designated-leader 1 --yes"})
  void an_election_saves_and_a_restore_leaves_doubtful_records_out(String election) {
    rig.verb(election);
    restore();
    assertThat(incident.restored()).isEqualTo("a b");
    restore("--with-open-transactions");
    assertThat(incident.restored()).isEqualTo("a b open");
  }

  @Test
  void the_released_tool_saves_nothing_unasked() {
    assertThat(incident.rig.recover().status()).isZero();
    assertThat(rig.files()).noneMatch(name -> name.contains("salvage"));
  }

  @Test
  void recreating_elects_no_existing_replica() {
    assertThat(rig.verb(ELECT, "--create-empty-replicas").status()).isZero();
    assertThat(rig.nothingSent()).isTrue();
  }

  @Test
  void check_goes_from_1_over_3_to_0_with_the_net_result() {
    assertThat(json("check").get("exitStatus").asInt()).isEqualTo(1);
    rig.verb(ELECT);
    rig.verb("repair replicas --lost-brokers 3 --lower-replication-factor --yes");

    JsonNode saved = json("check");
    assertThat(saved.get("exitStatus").asInt()).isEqualTo(3);
    assertThat(saved.get("steps").findValuesAsText("finding")).containsExactly("NOT_RESTORED");
    assertThat(rig.run(RepairCommand::new, "check").status()).isZero();

    restore();
    JsonNode done = json("check");
    assertThat(done.get("exitStatus").asInt()).isZero();
    assertThat(done.get("steps")).isEmpty();
    assertThat(done.at("/netResult/complete").asBoolean()).isTrue();
    assertThat(
            Stream.of("saved", "putBack", "leftOut", "lost")
                .map(term -> done.at("/netResult/counted/" + term).asInt(-1)))
        .containsExactly(0, 2, 1, 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--broker-log=1=@none.log",
        "--broker-log=1=@junk.log",
        "--broker-shell=false",
        "--journal=@none.jsonl"
      })
  void a_named_source_that_cannot_be_read_fails_the_check(String source) {
    rig.fake.put(pay().alive(1, "0:10").leader(1).isr(1));
    assertThat(rig.verb("check").status()).isZero();
    rig.file("junk.log", "pod not found\n");
    JsonNode check = json("check " + source);
    assertThat(check.get("exitStatus").asInt()).isEqualTo(1);
    assertThat(check.at("/result/finished").asBoolean(true)).isFalse();
  }

  @Test
  void the_shell_of_a_lost_broker_counts_only_if_it_names_that_broker() {
    rig.verb(ELECT);
    rig.file("login", "[ $1 != 3 ] && shift && exec $*");
    assertThat(rig.verb("check", "--broker-shell=sh @login {id}").status()).isEqualTo(3);
    assertThat(rig.verb("check", "--broker-shell=3=false").status()).isEqualTo(1);
  }

  @Test
  void next_save_continues_in_the_unfinished_directory_that_the_operator_named()
      throws IOException {
    StoppedDisk node = new StoppedDisk(folder);
    String disk = "--log-dirs=3=" + node.disk.directory;
    Path named = folder.resolve("named");
    node.put(pay().alive(1, "0:10 2:20").onDisk(3, "0:15").leader(1).isr(1)).fill(0, 15);
    assertThat(node.rig.verb("save", named.toString(), disk).status())
        .as("before any log is saved")
        .isEqualTo(1);

    JsonNode step = valid(node.rig.verb("check --output=json", disk)).at("/steps/0");

    assertThat(step.findValuesAsText("command").get(0)).containsPattern("save \\S*named ");
  }

  @Test
  void an_election_by_others_is_unknown_until_the_rest_were_searched_for() throws IOException {
    StoppedDisk node = new StoppedDisk(folder);
    node.put(pay().alive(1, "0:10 2:20").onDisk(3, "0:15").leader(1).isr(1)).fill(0, 15);
    Files.writeString(node.file("replication-offset-checkpoint"), "0\n1\npay 0 15\n");
    node.rig.fake.change(RestoreRig.PAY, state -> ScenarioState.inEpoch(state, 2));
    JsonNode check =
        valid(node.rig.verb("check --output=json", "--log-dirs=3=" + node.disk.directory));
    assertThat(check.get("exitStatus").asInt()).isEqualTo(1);
    assertThat(check.at("/netResult/complete").asBoolean(true)).isFalse();
    assertThat(node.check().get("exitStatus").asInt()).as("no finding blocks").isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "partitions",
        "brokers",
        "quorum",
        "report",
        "plan @plan --all-offline-partitions",
        "elect --all-offline-partitions --dry-run",
        "repair offsets --dry-run"
      })
  void every_verb_has_the_steps_and_nodes_of_the_check(String verb) {
    JsonNode check = json("check");
    JsonNode other = json(verb);
    assertThat(other.get("steps").findValues("action"))
        .isNotEmpty()
        .isEqualTo(check.get("steps").findValues("action"));
    assertThat(other.get("stoppedNodes")).isEqualTo(check.get("stoppedNodes"));
    assertThat(other.get("result")).isNotEmpty();
  }

  @Test
  void an_unread_disk_gives_no_cause_and_an_incomplete_count() {
    rig.fake.put(pay().alive(1, "0:10").dead(3).isr(3));
    JsonNode elected = json(ELECT);
    assertThat(elected.at("/netResult/complete").asBoolean(true)).isFalse();
    assertThat(elected.at("/netResult/counted").fieldNames())
        .toIterable()
        .contains("saved")
        .doesNotContain("lost");
    assertThat(elected.at("/stoppedNodes/0/verdict").asText()).isEqualTo("UNKNOWN");
    assertThat(elected.at("/stoppedNodes/0").has("causes")).isFalse();
  }

  @Test
  void a_stopped_node_has_its_cause() throws IOException {
    StoppedDisk node = new StoppedDisk(folder);
    node.put(pay().alive(1, "0:10").onDisk(3, "0:10").isr(3)).fill(0, 10);
    Files.createDirectory(node.file("lost+found"));
    JsonNode brokers =
        valid(node.rig.verb("brokers --output=json", "--log-dirs=3=" + node.disk.directory));
    assertThat(brokers.get("stoppedNodes").findValuesAsText("code"))
        .containsExactly("foreign-folder");
  }

  @Test
  void steps_from_before_an_interrupted_change_are_left_out() {
    rig.fake.before(FakeCluster.Call.SERVED, () -> rig.stop.received("INT", 2));
    JsonNode stopped = json(ELECT);
    assertThat(stopped.get("exitStatus").asInt()).isEqualTo(130);
    assertThat(stopped.fieldNames())
        .toIterable()
        .contains("result")
        .doesNotContain("steps", "stoppedNodes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "report", "partitions"})
  void a_failure_has_a_document_without_steps(String verb) {
    rig.clusters =
        (client, addOns, disks, clock) -> {
          throw new ClusterException(ClusterException.Kind.CONNECTION, "silence");
        };
    JsonNode failed = json(verb);
    assertThat(failed.get("error").asText()).contains("silence");
    assertThat(failed.has("steps")).isFalse();
  }

  @Test
  void the_schema_has_every_action() {
    Set<Action> published = EnumSet.allOf(Action.class);
    // These appear as a CHECK with the field "before".
    published.removeAll(Set.of(Action.END_HOLD, Action.READ_SOURCES, Action.SEARCH_ELECTIONS));

    assertThat(SCHEMA.strings("/properties/steps/items/properties/action/enum"))
        .map(Action::valueOf)
        .containsExactlyElementsOf(published);
  }

  @Test
  void a_partition_without_a_live_replica_leaves_the_count_open() {
    rig.verb(ELECT);
    rig.fake.put(Partitions.partition("alone", 0).onDisk(4, "0:150").isr(4));
    assertThat(json("check").at("/netResult/complete").asBoolean(true)).isFalse();
  }

  @Test
  void the_shell_of_a_lost_broker_counts_while_its_disk_may_have_lost_records() {
    rig.fake.put(pay().alive(1, "0:10").dead(3).isr(3));
    rig.verb(ELECT);
    rig.file("login", "[ $1 != 3 ] && shift && exec $*");
    assertThat(rig.verb("check", "--broker-shell=sh @login {id}").status()).isEqualTo(1);
    assertThat(rig.verb("check").status()).isEqualTo(3);
  }

  @Test
  void records_that_a_disk_still_has_are_at_risk_in_the_first_check_that_reads_it()
      throws IOException {
    StoppedDisk node = new StoppedDisk(folder);
    node.put(pay().alive(1, "0:10").onDisk(3, "0:20").isr(3)).fill(0, 20);
    node.rig.verb(ELECT, "--salvage-dir=none");
    JsonNode counted =
        valid(node.rig.verb("check --output=json", "--log-dirs=3=" + node.disk.directory))
            .at("/netResult/counted");
    assertThat(List.of(counted.path("atRisk").asInt(), counted.path("lost").asInt()))
        .containsExactly(10, 0);
  }
}
