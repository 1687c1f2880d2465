package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the sum leaves unknown, and what settles it. */
final class UnknownLossTest extends RestoreFixture {
  private OperationRig rig;

  @BeforeEach
  void takeRig() {
    rig = incident.rig;
  }

  private JsonNode sum(String verb) {
    return rig.tools.verb(verb + " --output json").tree().get("netResult");
  }

  private static String causes(JsonNode sum) {
    return String.join(" ", sum.get("unknown").findValuesAsText("cause"));
  }

  @Test
  void offsets_that_a_save_could_not_read_are_not_truncated_before_an_election()
      throws IOException {
    Partitions offline = partition("pay", 0).alive(1, "0:10").onDisk(3, "0:50").dead(4).isr(4);
    rig.cluster.put(offline);
    new DiskFolder(rig.folder().resolve("data"), 3, FakeCluster.ID)
        .log(offline.build())
        .fill(0, 50);
    rig.cluster.logs((id, broker, offset, bytes) -> {
      long first = offset == 20 ? 30 : offset;
      return Observed.known(
          new LogChunk(RestoreRig.plain(0, first, "a").buffer(), offset == 20 ? first : 0, 50));
    });

    JsonNode sum = sum("save @saved --log-dirs 3=@data");

    assertThat(SalvageContents.read(rig.folder().resolve("saved")).ranges())
        .flatMap(SavedRange::deleted)
        .containsExactly(new SavedRange.Offsets(20, 30));
    assertThat(sum.at("/counted/saved").asLong()).isEqualTo(30);
    assertThat(rig.tools.verb("report").out()).doesNotContain("10 saved");
  }

  @ParameterizedTest
  @CsvSource({"-60, ''", "60, READ_TOO_LATE", "-900, READ_TOO_LATE"})
  void a_disk_without_a_tail_settles_only_the_elections_after_its_last_write(
      int writtenAfterSeconds, String cause) throws IOException {
    rig.now =
        Instant.ofEpochMilli(Partitions.log(0, "0:10").lastTimestampMs().orElseThrow())
            .plusSeconds(600);
    rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    assertThat(sum("elect --all-offline-partitions --yes").get("unknown"))
        .hasToString("[{\"cause\":\"DISK_NOT_READ\",\"topics\":[\"pay\"],\"brokers\":[3]}]");

    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:10").leader(1).isr(1).passedOn(1));
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID)
        .log(rig.cluster.state(RestoreRig.PAY))
        .fill(0, 10);
    rig.tools.file("disk/replication-offset-checkpoint", "0\n1\npay 0 10\n");
    Files.setLastModifiedTime(
        folder.resolve("disk/replication-offset-checkpoint"),
        FileTime.from(rig.now.plusSeconds(writtenAfterSeconds)));
    JsonNode saved = sum("save @saved --log-dirs @disk");

    assertThat(causes(saved)).isEqualTo(cause);
    assertThat(saved.get("counted").has("lost")).isEqualTo(cause.isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_lossless_start_is_complete_as_far_as_a_power_cut_allows(boolean onlyKilled) {
    Partitions live = pay().alive(1, "0:10");
    rig.cluster.put((onlyKilled ? live.killed(3, "0:12") : live.dead(3)).isr(3));
    sum("check");
    rig.cluster.put(pay().alive(1, "0:12").alive(3, "0:12").leader(3).isr(1, 3).passedOn(1));
    JsonNode started = sum("check");

    assertThat(started.get("complete").asBoolean()).isTrue();
    assertThat(started.at("/counted/lost")).hasToString("0");
    assertThat(started.get("unflushedUnknown").asBoolean()).isEqualTo(!onlyKilled);
  }

  @Test
  void records_are_saved_only_while_their_files_are_there() throws IOException {
    incident.lose(plain(0, 10, "a b"));
    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3).passedOn(1));

    Files.move(folder.resolve("saved"), folder.resolve("elsewhere"));
    JsonNode gone = sum("check");
    assertThat(causes(gone)).isEqualTo("FILES_MISSING");
    assertThat(gone.at("/counted/lost").asInt()).isEqualTo(2);

    Files.move(folder.resolve("elsewhere"), folder.resolve("saved"));
    assertThat(sum("check").at("/counted/saved").asInt()).isEqualTo(2);
  }

  @Test
  void a_missing_file_holds_up_no_other_partition() throws IOException {
    OperationRig two = new OperationRig(folder.resolve("two"));
    for (String topic : List.of("pay", "ship")) {
      Partitions offline = Partitions.partition(topic, 0).alive(1, "0:10").onDisk(3, "0:12").isr(3);
      two.cluster.put(offline);
      two.cluster.topicClient().create(offline.build().id(), offline.build().topicId(), 10);
    }
    two.recover("--salvage-dir", "@saved");
    Files.delete(two.folder().resolve("saved/broker-3/ship-0/00000000000000000010.log"));

    assertThat(two.tools.verb("restore @saved --yes --new-timestamps").status()).isEqualTo(1);
    assertThat(two.cluster.topicClient().produced(RestoreRig.PAY)).hasSize(2);
  }

  @Test
  void abandoned_records_are_not_at_risk() {
    rig.cluster.put(
        pay().alive(1, "0:200").alive(2, "0:100 2:120").onDisk(3, "0:100 2:125").isr(3));
    JsonNode counted = sum("check").get("counted");

    assertThat(counted.get("atRisk").asInt()).isEqualTo(5);
    assertThat(counted.get("abandonedAtRisk").asInt()).isEqualTo(100);
  }

  @ParameterizedTest
  @CsvSource({"@saved, false", "none, true"})
  void only_unsaved_records_of_a_recreated_partition_are_called_lost(String directory, boolean lost)
      throws IOException {
    incident.holds(3, plain(0, 0, "a b"));
    rig.cluster.put(
        pay().onDisk(3, "0:2").isr(3),
        Partitions.partition("other", 0).alive(1, "0:1").leader(1).isr(1));
    JsonNode sum =
        sum(
            "elect --all-offline-partitions --create-empty-replicas --lost-brokers 3 --yes --salvage-dir "
                + directory);

    assertThat(sum.at("/counted/saved").asInt()).isEqualTo(lost ? 0 : 2);
    assertThat(incident.report().contains("ALL their")).isEqualTo(lost);
  }

  @Test
  void a_recreated_topic_has_an_account_of_its_own() {
    incident.lose(plain(0, 10, "a b"));
    incident.produce();
    rig.cluster.put(pay().topicId("again").alive(1, "0:10").onDisk(3, "0:12").isr(3));
    JsonNode counted =
        sum("elect --all-offline-partitions --yes --salvage-dir @second").get("counted");

    assertThat(counted.get("putBack").asInt()).isEqualTo(2);
    assertThat(counted.get("saved").asInt()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "' --lost-brokers 2,3', 12"})
  void at_risk_without_a_candidate(String options, String atRisk) {
    rig.cluster.put(
        pay().onDisk(2, "0:10").onDisk(3, "0:12").isr(3),
        Partitions.partition("other", 0).alive(1, "0:1").leader(1).isr(1));

    sum("partitions" + options);

    assertThat(sum("check").at("/counted/atRisk").asText()).isEqualTo(atRisk);
  }

  @ParameterizedTest
  @CsvSource({"@saved, ''", "none, TRANSACTION_CUT"})
  void an_unsaved_marker_may_take_a_whole_transaction_with_it(String directory, String cause) {
    incident.holds(
        3,
        RestoreRig.transactional(0, 8, 7, "a b"),
        RestoreRig.marker(0, 10, 7, ControlRecordType.COMMIT));
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:11").isr(3));
    rig.cluster.commit(
        new AffectedClients(
            Map.of(), Map.of(RestoreRig.PAY, Map.of(1, 1)), /* complete= */ true, Map.of()));
    sum("elect --all-offline-partitions --yes --salvage-dir " + directory);
    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3).passedOn(1));

    assertThat(causes(sum("check"))).isEqualTo(cause);
  }

  @ParameterizedTest
  @CsvSource({"0:11, true", "0:10, false"})
  void the_report_warns_of_an_abort_marker_only_if_the_election_truncated_something(
      String disk, boolean warns) {
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, disk).isr(3));
    rig.cluster.commit(
        new AffectedClients(
            Map.of(), Map.of(RestoreRig.PAY, Map.of(1, 1)), /* complete= */ true, Map.of()));
    sum("elect --all-offline-partitions --yes --salvage-dir none");
    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3).passedOn(1));
    sum("check");

    assertThat(incident.tables().contains("abort marker")).isEqualTo(warns);
  }

  @ParameterizedTest
  @CsvSource({"ABORT, true", "COMMIT, false"})
  void a_saved_marker_tells_whether_aborted_records_may_have_become_readable(
      ControlRecordType marker, boolean warns) {
    incident.holds(
        3, RestoreRig.transactional(0, 8, 7, "a b"), RestoreRig.marker(0, 10, 7, marker));

    incident.elect(pay().alive(1, "0:10").onDisk(3, "0:11").isr(3));

    assertThat(incident.tables().contains("abort marker")).isEqualTo(warns);
  }

  @Test
  void a_tail_alone_does_not_show_all_that_the_last_leader_had() throws IOException {
    rig.cluster.put(
        pay().alive(1, "0:10 4:15").onDisk(3, "0:12").highWatermark(3, 12).leader(1).isr(1));
    rig.tools.checkDisks();
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID)
        .log(rig.cluster.state(RestoreRig.PAY))
        .fill(0, 12);
    rig.tools.file("disk/replication-offset-checkpoint", "0\n1\npay 0 12\n");

    JsonNode sum = sum("check --log-dirs @disk");

    assertThat(sum.at("/counted/atRisk").asInt()).isEqualTo(2);
    assertThat(causes(sum)).isEqualTo("LAST_LEADER_UNKNOWN");
    assertThat(sum.get("complete").asBoolean()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0:12", "0:10"})
  void one_watched_outage_says_nothing_of_elections_in_other_partitions(String log) {
    rig.cluster.put(
        pay().alive(1, "0:10").killed(3, "0:12").isr(3),
        Partitions.partition("other", 0).alive(1, "0:10").dead(3).leader(1).isr(1).passedOn(2));
    sum("check");
    rig.cluster.put(pay().alive(1, log).alive(3, log).leader(3).isr(1, 3).passedOn(1));

    assertThat(sum("check").get("complete").asBoolean()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0:10 2:30, 10", "0:12 2:30, 12"})
  void a_group_is_rewound_if_the_leader_returned_without_what_it_read(String log, long commit) {
    rig.cluster.put(pay().alive(1, "0:10").killed(3, "0:12").isr(3));
    rig.cluster.repairs().committed("billing", RestoreRig.PAY, 12, OptionalInt.empty());
    sum("check");
    rig.cluster.put(pay().alive(1, log).alive(3, log).leader(3).isr(1, 3));

    rig.tools.verb("repair offsets --yes");

    assertThat(rig.cluster.repairs().commits.get("billing").get(RestoreRig.PAY).offset())
        .isEqualTo(commit);
  }

  @Test
  void a_row_shows_the_loss_once_another_run_has_read_the_disk() throws Exception {
    rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    sum("elect --all-offline-partitions --yes");
    incident.leaveRecordsOnDisk();
    sum("save @saved --log-dirs @disk");
    HeadlessConsole console = rig.console();
    assertThat(console.select("Back online")).containsPattern("pay-0 .*up to 2 records");
  }

  @Test
  void a_transaction_that_a_repair_aborts_may_have_lost_its_marker() {
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:11").isr(3));
    sum("elect --all-offline-partitions --yes --salvage-dir none");
    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3).passedOn(1));
    assertThat(causes(sum("check"))).isEmpty();

    rig.cluster
        .repairs()
        .open
        .add(
            new OpenTransaction(
                RestoreRig.PAY, 7, 3, 0, 8, 0, 1, Observed.known(Optional.empty())));
    sum("repair transactions --yes");

    assertThat(causes(sum("check"))).isEqualTo("TRANSACTION_CUT");
  }

  @ParameterizedTest
  @CsvSource({"true, TRANSACTION_CUT", "false, ''"})
  void a_return_that_truncates_a_transactional_log_unsaved_may_have_cut_a_marker(
      boolean transactional, String cause) {
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:11").isr(3));
    if (transactional) {
      rig.cluster.repairs().transactional.add(RestoreRig.PAY);
    }
    sum("check");
    rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3).passedOn(2));

    JsonNode sum = sum("check");

    assertThat(sum.at("/counted/lost").asInt()).isEqualTo(1);
    assertThat(causes(sum)).isEqualTo(cause);
  }

  @Test
  void a_group_is_rewound_if_others_elect_an_older_and_longer_history() {
    rig.cluster.put(pay().alive(1, "0:15").killed(3, "0:10 2:13").isr(3));
    rig.cluster.repairs().committed("billing", RestoreRig.PAY, 13, OptionalInt.empty());
    sum("check");
    rig.cluster.put(pay().alive(1, "0:15 4:30").alive(3, "0:15 4:30").leader(1).isr(1, 3));

    rig.tools.verb("repair offsets --yes");

    assertThat(rig.cluster.repairs().commits.get("billing").get(RestoreRig.PAY).offset())
        .isEqualTo(10);
  }

  @Test
  void a_second_outage_does_not_hide_a_short_return() {
    rig.cluster.put(
        pay()
            .alive(1, "0:10")
            .replica(3, Replica.State.ON_DISK_DAMAGED, Observed.known(Partitions.log(0, "0:10")))
            .isr(3));
    rig.cluster.repairs().committed("billing", RestoreRig.PAY, 15, OptionalInt.empty());
    sum("check");
    rig.cluster.put(pay().alive(1, "0:10 2:17").killed(3, "0:10 2:17").isr(3));
    assertThat(causes(sum("check"))).isEqualTo("LOG_DAMAGED");
    sum("elect --all-offline-partitions --yes");

    rig.tools.verb("repair offsets --yes");

    assertThat(rig.cluster.repairs().commits.get("billing").get(RestoreRig.PAY).offset())
        .isEqualTo(10);
  }

  @Test
  void a_rewind_is_offered_again_if_an_election_may_have_cut_it() {
    rig.cluster.repairs().committed("billing", RestoreRig.PAY, 12, OptionalInt.empty());
    incident.lose(plain(0, 10, "a b"));
    rig.tools.verb("repair offsets --yes");
    rig.cluster.repairs().grow(RestoreRig.PAY, 30);
    rig.cluster.repairs().committed("billing", RestoreRig.PAY, 12, OptionalInt.empty());
    assertThat(findings()).doesNotContain("GROUPS_UNCERTAIN");

    rig.cluster.put(Partitions.partition(ClusterHealth.OFFSETS, 0).alive(1, "0:1").dead(3).isr(3));
    sum("elect --all-offline-partitions --yes");

    assertThat(findings()).contains("GROUPS_UNCERTAIN");
  }

  private List<String> findings() {
    return rig.tools.verb("check --output json").tree().findValuesAsText("kind");
  }

  @Test
  void a_stale_log_before_the_leaders_log_start_is_neither_restored_nor_called_lost() {
    incident.holds(3, plain(0, 0, "a b"));
    incident.leader.logStart = 5;
    incident.elect(
        pay()
            .alive(1, 5, "2:10")
            .onDisk(3, "0:2")
            .replica(4, Replica.State.ON_DISK, Observed.known(Partitions.log(5, "2:10")))
            .isr(4));

    JsonNode sum = sum("check");
    rig.tools.verb("restore @saved --into-source-topic --yes");

    assertThat(incident.restored()).isEmpty();
    assertThat(sum.at("/counted/leftOut").asInt()).isEqualTo(2);
    assertThat(sum.at("/upperBound").asBoolean()).isTrue();

    rig.tools.verb("restore @saved --into-source-topic --with-possibly-resent --yes");
    assertThat(incident.restored()).isEqualTo("a b");
  }

  @Test
  void a_save_whose_only_cut_offset_is_a_marker_is_still_to_be_restored() {
    incident.holds(
        3,
        RestoreRig.transactional(0, 8, 7, "a b"),
        RestoreRig.marker(0, 10, 7, ControlRecordType.COMMIT));
    rig.tools.file("disk/meta.properties", "node.id=3");
    rig.tools.file("disk/pay-0/partition.metadata", "");
    rig.cluster.put(pay().alive(1, "0:8").dead(2).onDisk(3, "0:11").isr(3));
    sum("save @saved --log-dirs @disk");
    rig.cluster.put(pay().alive(1, "0:8").alive(2, "0:10").onDisk(3, "0:11").isr(3));

    assertThat(
            sum("elect --all-offline-partitions --yes --salvage-dir none")
                .at("/counted/saved")
                .asInt())
        .isEqualTo(2);
  }

  @Test
  void a_failed_directory_is_to_be_saved_before_its_broker_restarts() {
    incident.leaveRecordsOnDisk();
    rig.cluster.put(
        pay()
            .alive(1, "0:10")
            .replica(3, Replica.State.LOG_DIR_OFFLINE, Observed.known(Partitions.log(0, "0:12")))
            .leader(1)
            .isr(1),
        Partitions.partition("other", 0).alive(3, "0:1").leader(3).isr(3));

    JsonNode step = rig.tools.verb("check --log-dirs @disk --output json").tree().at("/steps/0");

    assertThat(step.path("finding").asText()).as("%s", step).isEqualTo("UNSAVED_RECORDS");
    assertThat(sum("check --log-dirs @disk").at("/counted/atRisk").asInt()).isEqualTo(2);
    assertThat(step.findValuesAsText("command")).singleElement().asString().contains(" save ");
    assertThat(sum("save @saved --log-dirs @disk").at("/counted/saved").asInt()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"4, 0", "0, 4"})
  void what_expires_during_the_outage_is_not_lost_unless_retention_is_raised(
      int lastStart, int atRisk) {
    incident.holds(3, plain(0, 10, "a b"));
    rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").isr(3));
    sum("check");
    for (int start : List.of(4, lastStart)) {
      rig.cluster.put(
          pay()
              .alive(1, 4, "0:10")
              .replica(3, Replica.State.ON_DISK, Observed.known(Partitions.log(start, "0:12")))
              .isr(3));
      sum("check");
    }

    JsonNode counted =
        sum("elect --all-offline-partitions --yes --salvage-dir @saved").get("counted");

    assertThat(counted.get("saved").asInt()).isEqualTo(2);
    assertThat(counted.get("lost").asInt(-1)).as("%s", counted).isZero();
    assertThat(counted.get("atRisk").asInt(-1)).isEqualTo(atRisk);
  }

  @Test
  void a_check_counts_the_unsaved_records_that_it_finds_and_the_return_of_their_broker() {
    incident.holds(3, plain(0, 10, "a b"));
    rig.cluster.put(
        pay()
            .alive(1, 10, "")
            .replica(3, Replica.State.ON_DISK, Observed.known(Partitions.log(10, "0:12")))
            .isr(3));
    sum("elect --all-offline-partitions --yes --salvage-dir @saved");
    rig.cluster.put(pay().alive(1, 10, "0:10 2:11").onDisk(3, "0:12").leader(1).isr(1).passedOn(1));
    PartitionState led = rig.cluster.state(RestoreRig.PAY);
    LogTail whole = LogTail.of(led, led.replica(3).orElseThrow(), 0);
    new IncidentLog(Journals.store(null, rig.tools.environment()), FakeCluster.ID)
        .record(List.of(new IncidentEvent.Unsaved(List.of(whole), List.of())));
    JsonNode found = sum("check");
    rig.cluster.put(
        pay().alive(1, 10, "0:10 2:11").alive(3, 10, "0:10 2:11").leader(1).isr(1, 3).passedOn(1));

    JsonNode returned = sum("check");

    assertThat(List.of(found, returned))
        .map(sum -> sum.at("/counted/atRisk").asInt(-1))
        .as("%s %s", found, returned)
        .containsExactly(10, 0);
    assertThat(returned.at("/counted/lost").asInt()).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"false, 5 records", "true, up to 5 records"})
  void what_a_return_cuts_from_a_compacted_log_is_an_upper_bound(boolean compacted, String cell) {
    rig.cluster.put(
        pay()
            .alive(1, "0:15")
            .with(live -> live.withLog(live.log().map(log -> log.sparseIf(compacted))))
            .dead(3)
            .isr(3));
    sum("partitions");
    rig.cluster.put(pay().alive(3, "0:10").alive(1, "0:10").leader(3).isr(1, 3).passedOn(3));
    sum("check");

    assertThat(
            rig.tools
                .run(RepairCommand::new, "report", "--from-journals", "--output=markdown")
                .out())
        .contains("| " + cell + " + unknown");
  }

  @ParameterizedTest
  @CsvSource({"1, true", "0, false"})
  void an_unread_log_may_have_the_marker_of_a_transaction_that_is_open_at_the_election(
      int open, boolean mayBeCut) {
    rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    rig.cluster.commit(
        new AffectedClients(
            Map.of(), Map.of(RestoreRig.PAY, Map.of(1, open)), /* complete= */ true, Map.of()));
    sum("elect --all-offline-partitions --yes");

    assertThat(causes(sum("check")).contains("TRANSACTION_CUT")).isEqualTo(mayBeCut);
    assertThat(rig.tools.verb("check").out().contains("abort marker")).isEqualTo(mayBeCut);
  }
}
