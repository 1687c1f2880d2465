package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.text.nodes.StartRiskText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an election says and does where its evidence is incomplete. */
final class ElectionEvidenceTest {
  private RestoreRig incident;
  private Rig tools;
  private FakeCluster cluster;

  @BeforeEach
  void rig(@TempDir Path folder) throws IOException {
    incident = new RestoreRig(folder);
    tools = incident.rig.tools;
    cluster = incident.rig.cluster;
  }

  private Rig.Run elect(String... options) {
    return tools.verb("elect --all-offline-partitions --yes", options);
  }

  private JsonNode loss() {
    return tools.verb("partitions --output json").tree().at("/result/partitions/0/loss");
  }

  /** The search for the epoch that both logs share was broken off. */
  private void putIncomparableLogs() {
    incident.holds(2, plain(0, 8, "a b c"));
    cluster.put(pay().alive(1, "2:10").alive(2, 8, "0:11").isr(1));
    cluster.change(
        PAY,
        state ->
            state.mapReplicas(one ->
                one.withLog(one.log().map(log -> log.withEpochs(log.epochs().subList(0, 1))))));
  }

  @Test
  void a_log_that_cannot_be_compared_is_an_unknown_loss_and_is_saved_whole() {
    putIncomparableLogs();
    assertThat(loss().get("lost").asText()).isEqualTo("unknown");
    assertThat(elect("--max-loss", "100").status()).isEqualTo(1);
    assertThat(cluster.elections()).isEmpty();

    assertThat(elect("--salvage-dir", "@saved").status()).isZero();
    SavedRange saved = SalvageContents.read(incident.rig.folder().resolve("saved")).ranges().get(0);
    assertThat(List.of(saved.range().from(), saved.range().to())).containsExactly(8L, 11L);
    assertThat(saved.election().orElseThrow().abandonedFrom()).isEqualTo(8);
    assertThat(incident.produce("--skip-abandoned").status()).isZero();
    assertThat(incident.restored()).isEmpty();
  }

  /** The broker's log arrives late, as it does over SSH. */
  @ParameterizedTest
  @CsvSource({"Loading logs from log dirs [/d], 0", "[BrokerServer id=3] shut down completed, 1"})
  void a_lossless_election_waits_to_learn_whether_an_emptied_log_is_being_loaded(
      String lastLine, int elections) {
    cluster.put(pay().alive(1, "0:10").onDisk(3, 10, "").isr(3));
    tools.file(
        "log.sh", "sleep 1; date '+[%%F %%T,000] INFO %s'; exec sleep 60".formatted(lastLine));

    Rig.Run run =
        elect(
            "--max-loss",
            "0",
            "--salvage-dir",
            "none",
            "--broker-log-command",
            "3=sh " + incident.rig.folder().resolve("log.sh"));

    assertThat(cluster.elections()).as(run.err()).hasSize(elections);
  }

  @Test
  void abandoned_records_are_never_shown_as_no_loss() {
    cluster.put(pay().alive(1, "0:5 2:10").alive(2, "0:55").isr(1));
    assertThat(tools.verb("partitions --details").out())
        .contains("50 abandoned")
        .doesNotContain(" none ", "loses nothing");
  }

  @Test
  void json_names_the_figures_that_were_not_counted() {
    cluster.put(pay().alive(1, "0:10").isr(1));
    assertThat(loss().has("unknownFields")).isFalse();
    putIncomparableLogs();
    assertThat(loss().path("unknownFields"))
        .extracting(JsonNode::asText)
        .containsExactly("older", "abandoned", "revived");
    assertThat(loss().get("abandoned").isNumber()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ELECTED", "TOPIC_RECREATED", "LEADER_EPOCH_CHANGED", "REPLICAS_CHANGED"})
  void a_plan_entry_with_an_edited_leader_is_still_compared(String code) {
    Partitions partition = pay().alive(1, "0:10").alive(2, "0:5").dead(3).isr(3);
    cluster.put(partition);
    tools.verb("plan @plan.json --all-offline-partitions");
    tools.file("plan.json", tools.read("plan.json").replaceAll("(designatedLeader\\W+)1", "$12"));
    cluster.put(
        switch (code) {
          case "TOPIC_RECREATED" -> partition.topicId("other");
          case "LEADER_EPOCH_CHANGED" -> partition.passedOn(2);
          case "REPLICAS_CHANGED" -> partition.dead(4);
          default -> partition;
        });
    JsonNode result = incident.rig.elect("--output=json").json().at("/results/0");
    assertThat(result.get("designatedLeader").asInt()).isEqualTo(2);
    assertThat(result.get("code").asText()).isEqualTo(code);
  }

  @Test
  void an_election_without_a_silent_replica_says_so() {
    cluster.put(pay().alive(1, "0:10").frozen(2).dead(3).isr(3));
    assertThat(elect().err())
        .contains("Broker 2 does not answer, so the election of pay-0 goes ahead without it");
    assertThat(cluster.elections()).containsExactly(Set.of(PAY));
  }

  @Test
  void the_disk_of_a_live_replica_is_no_missing_reading() {
    incident.holds(3, plain(0, 10, "a b"));
    cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").isr(3));
    cluster.missingWhenReadAgain.add(
        new MissingEvidence(MissingEvidence.Kind.LOG_DIRS, "1", MissingEvidence.LIVE));

    Rig.Run run = elect();

    assertThat(cluster.elections()).containsExactly(Set.of(PAY));
    assertThat(run.out() + run.err()).doesNotContain(MissingEvidence.LIVE);
  }

  @Test
  void an_election_says_that_the_second_reading_of_a_disk_failed() {
    incident.holds(3, plain(0, 10, "a b"));
    cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").isr(3));
    for (String broker : List.of("3", "4")) {
      cluster.missingWhenReadAgain.add(
          new MissingEvidence(MissingEvidence.Kind.LOG_DIRS, broker, "an earlier reading stands"));
    }
    Rig.Run run = elect();
    assertThat(run.status()).isZero();
    assertThat(run.err())
        .containsOnlyOnce("an earlier reading stands")
        .contains("disk of broker 3");
  }

  @Test
  void the_review_has_the_size_of_a_log_that_cannot_be_compared() {
    putIncomparableLogs();
    Replica.Storage storage = new Replica.Storage("/d", 3 << 20);
    cluster.change(PAY, state -> state.mapReplicas(one -> one.withStorage(Optional.of(storage))));
    Rig.Run run = elect("--salvage-dir", "@saved");
    assertThat(run.out() + run.err()).contains("(3.0 MiB): pay-0");
  }

  @Test
  void the_report_has_the_offset_at_which_the_logs_parted() {
    cluster.put(pay().alive(1, "0:5 2:10").alive(2, "0:55").isr(1));
    assertThat(elect("--salvage-dir", "none").status()).isZero();
    assertThat(tools.verb("report --topic pay").out()).contains("offset 5 in partition 0");
  }

  @Test
  void a_step_names_the_partitions_that_a_stale_broker_leads() {
    cluster.put(
        pay().alive(1, "0:10").dead(3).isr(3),
        Partitions.partition("suspect", 0).alive(1, "0:10").dead(3).leader(1).isr(1),
        Partitions.partition("sound", 0).alive(2, "0:10").dead(3).leader(2).isr(2));
    assertThat(tools.verb("check --output json").tree().get("steps").toString())
        .contains("suspect-0", "copy the volume")
        .doesNotContain("sound-0", StartRiskText.WITHOUT_DISKS);
    assertThat(tools.verb("check").out()).doesNotContain(StartRiskText.WITHOUT_DISKS);
  }

  @Test
  void a_step_names_the_replicas_that_a_restart_could_truncate() {
    cluster.put(
        pay().alive(1, "0:10").dead(3).isr(3),
        Partitions.partition("down", 0).dead(2).dead(3).isr(3),
        Partitions.partition("alone", 0).dead(3).isr(3));
    assertThat(
            tools.verb("check").out().lines().filter(line -> line.contains("automatic restarts")))
        .singleElement()
        .asString()
        .contains("pay-0", "down-0")
        .doesNotContain("alone-0");
  }

  @Test
  void a_suspected_election_outlasts_the_outage() {
    cluster.put(
        pay().alive(1, "0:10").dead(3).isr(3),
        Partitions.partition("suspect", 0).alive(1, "0:10").dead(3).leader(1).isr(1));
    tools.verb("check");
    assertThat(elect().status()).isZero();

    assertThat(tools.verb("brokers").out()).contains("suspect-0");
    assertThat(tools.verb("check --output json").tree().at("/netResult/unknown").toString())
        .contains("suspect");
    assertThat(tools.verb("report").out()).contains("suspect-0");
  }

  @Test
  void a_verdict_names_a_partition_that_was_elected_between_two_checks() {
    cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    tools.verb("check");
    cluster.lead(PAY, OptionalInt.of(1));

    assertThat(tools.verb("brokers").out()).contains(StartRiskText.suspected(List.of(PAY)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void the_report_bounds_the_lost_writes_as_the_review_did(int laterLeaders) {
    cluster.put(pay().alive(1, "0:10").writtenAt(1_000).dead(3).isr(3));
    cluster.change(PAY, state -> ScenarioState.inEpoch(state, 1 + laterLeaders));
    assertThat(elect().status()).isZero();

    String report = tools.verb("report --output markdown").out();

    assertThat(report).contains("written after");
    assertThat(report.contains("or earlier if diverged")).isEqualTo(laterLeaders > 0);
  }

  @Test
  void saved_abandoned_records_do_not_make_an_unknown_loss_certain() {
    incident.holds(2, plain(0, 5, "a b"));
    cluster.put(pay().alive(1, "0:5 2:10").alive(2, "0:7").dead(3).isr(3));
    assertThat(elect("--salvage-dir", "@saved").status()).isZero();

    assertThat(tools.verb("report").out()).contains("2 left out", "Perhaps not in the topic");
  }

  @Test
  void a_late_save_of_a_newer_and_shorter_log_shows_where_the_logs_parted() throws IOException {
    cluster.put(pay().alive(1, "0:10").dead(3).isr(3).passedOn(3));
    cluster.repairs().committed("billing", PAY, 7);
    cluster.repairs().committed("behind", PAY, 4);
    assertThat(elect().status()).isZero();
    int epoch = cluster.state(PAY).leaderEpoch();
    incident.holds(3, plain(2, 5, "a b"));
    Partitions led = pay().alive(1, "0:10").onDisk(3, "0:5 2:7").leader(1).isr(1);
    cluster.put(led);
    cluster.change(PAY, state -> ScenarioState.inEpoch(state, epoch));
    new DiskFolder(incident.rig.folder().resolve("data"), 3, FakeCluster.ID)
        .log(led.build())
        .fill(0, 7);

    assertThat(tools.verb("save @saved --log-dirs 3=@data").status()).isZero();
    assertThat(tools.verb("check --output json").tree().at("/result/findings"))
        .filteredOn(finding -> finding.get("kind").asText().equals("GROUPS_UNCERTAIN"))
        .extracting(finding -> finding.get("subjects").toString())
        .containsExactly("[\"billing\"]");

    assertThat(tools.verb("report --topic pay").out()).contains("offset 5 in partition 0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_clean_shutdown_on_a_possible_copy_rules_out_no_power_cut(boolean copy) {
    Replica.Storage clean =
        new Replica.Storage("/d", 100)
            .onDisk(OptionalLong.empty(), new Replica.Dated(0, 0), true, OptionalLong.empty());
    cluster.put(
        pay()
            .alive(1, "0:10")
            .onDisk(3, "0:10")
            .with(disk -> disk.withStorage(Optional.of(clean)))
            .with(disk -> copy ? disk.asGuessed() : disk)
            .isr(3));
    tools.verb("check");
    cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(3).isr(1, 3));

    assertThat(
            tools.verb("check --output json").tree().at("/netResult/unflushedUnknown").asBoolean())
        .isEqualTo(copy);
  }
}
