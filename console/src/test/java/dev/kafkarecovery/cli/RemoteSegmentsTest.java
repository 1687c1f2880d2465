package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.marker;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static dev.kafkarecovery.cli.TieredRig.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.TieredRig.Upload;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.salvage.RemoteMetadata;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that only remote storage has, from naming their segments to restoring them. */
final class RemoteSegmentsTest {
  private RestoreRig incident;
  private TieredRig tiered;

  @BeforeEach
  void rig(@TempDir Path folder) throws IOException {
    incident = new RestoreRig(folder);
    tiered = new TieredRig(incident);
  }

  private Rig.Run salvage(String... arguments) {
    return incident.rig.tools.run(SalvageCommand::new, arguments);
  }

  private Rig.Run collect() {
    return salvage("collect", "@saved", "--segments", "@copies");
  }

  private Rig.Run elect() {
    Rig.Run run = incident.rig.recover("--salvage-dir", "@saved");
    assertThat(run.status()).as("%s", run).isZero();
    return run;
  }

  private String restore() {
    Rig.Run run =
        incident.produce("--skip-open-transactions", "--skip-abandoned", "--skip-possibly-resent");
    assertThat(run.status()).as("%s", run).isZero();
    return incident.restored();
  }

  @Test
  void overlapping_segments_and_the_disk_give_each_record_once_in_order() throws IOException {
    tiered.offline("0:13 1:16", 14, plain(1, 14, "e f"));
    Upload kept = tiered.upload(plain(0, 0, "0 1 2 3 4 5 6 7"));
    Upload first = tiered.upload(plain(0, 8, "8 9 a"), plain(0, 11, "b c"));
    Upload second = tiered.upload(plain(0, 11, "b c"), plain(1, 13, "d"), plain(1, 14, "e f"));
    assertThat(salvage("segments").out())
        .contains(first.id(), second.id(), "10-13")
        .doesNotContain(kept.id());
    List.of(kept, first, second).forEach(tiered::copy);
    tiered.copy("copies/" + first.id() + ".index", new byte[80]);

    assertThat(collect().status()).isZero();
    assertThat(elect().err()).doesNotContain("remote segments");

    assertThat(restore()).isEqualTo("a b c d e f");
    assertThat(incident.report())
        .contains("6 put back")
        .doesNotContain("remote storage", "remote segments");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void only_a_tiered_topic_is_warned_of_reads_across_its_truncation(boolean remote) {
    tiered.offline("0:14", 12, plain(0, 12, "c d"));
    incident
        .rig
        .cluster
        .topicPolicies()
        .put(
            "pay",
            new TopicPolicy(
                /* compacted= */ false,
                /* tiered= */ remote,
                false,
                OptionalLong.empty(),
                OptionalLong.empty()));

    assertThat(elect().err().contains("truncation offset of pay-0")).isEqualTo(remote);
  }

  @Test
  void a_tail_waits_for_its_segments_in_another_directory() {
    tiered.offline("0:14", 12, plain(0, 12, "c d"));
    tiered.copy(tiered.upload(plain(0, 10, "a b")));
    salvage("collect", "@z-copied", "--segments", "@copies");
    elect();

    assertThat(incident.produce().status()).isEqualTo(2);
    JsonNode check = incident.rig.tools.run(RepairCommand::new, "check", "--output=json").tree();
    assertThat(check.findValuesAsText("command"))
        .filteredOn(command -> command.contains("produce"))
        .singleElement()
        .asString()
        .contains("z-copied");
    salvage("produce", "@z-copied", "--into-source-topic", "--yes");

    assertThat(restore()).isEqualTo("a b c d");
  }

  @Test
  void transactions_get_their_outcomes_from_the_tail_that_the_election_saved() {
    tiered.offline(
        "0:15",
        12,
        marker(0, 12, 1, ControlRecordType.ABORT),
        marker(0, 13, 2, ControlRecordType.COMMIT),
        plain(0, 14, "tail"));
    tiered.copy(
        tiered.upload(transactional(0, 10, 1, "aborted"), transactional(0, 11, 2, "committed")));
    assertThat(elect().err()).contains("kafka-recovery save segments");
    incident.rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));

    assertThat(collect().status()).isZero();

    assertThat(restore()).isEqualTo("committed tail");
  }

  @Test
  void a_marker_behind_a_missing_segment_does_not_end_an_earlier_transaction() {
    tiered.offline("0:15", 14, marker(0, 14, 1, ControlRecordType.COMMIT));
    tiered.copy(tiered.upload(plain(0, 10, "a"), transactional(0, 11, 1, "aborted")));
    Upload middle =
        tiered.upload(
            marker(0, 12, 1, ControlRecordType.ABORT), transactional(0, 13, 1, "committed"));
    elect();

    Rig.Run partial = collect();
    assertThat(partial.status()).isEqualTo(1);
    assertThat(partial.out()).contains("11-13", middle.id());
    assertThat(restore()).isEqualTo("a");

    tiered.copy(middle);
    assertThat(collect().status()).isZero();
    assertThat(restore()).isEqualTo("a committed");
  }

  @Test
  void segments_of_other_partitions_topics_and_histories_are_never_taken() {
    tiered.offline("0:10 2:12", 12);
    Upload own = tiered.upload(plain(2, 10, "a b"));
    Upload neighbour = tiered.upload(new TopicPartition("pay", 1), TOPIC_ID, plain(2, 10, "x x"));
    Upload recreated = tiered.upload(PAY, new Uuid(1, 1).toString(), plain(2, 10, "y y"));
    Upload abandoned = tiered.upload(plain(1, 10, "z z z"));
    List.of(neighbour, recreated, abandoned).forEach(tiered::copy);
    tiered.copy("copies/nameless", neighbour.bytes());
    elect();

    Rig.Run run = collect();
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("nameless", "another partition");
    assertThat(salvage("print", "@saved").out()).isEmpty();

    tiered.copy(own);
    assertThat(collect().status()).isZero();
    assertThat(restore()).isEqualTo("a b");
  }

  @ParameterizedTest
  @CsvSource({
    "cut, of the segment's",
    "flipped, checksum",
    "encrypted, encrypts",
    "other, not those of the segment"
  })
  void an_unusable_copy_is_named_and_its_offsets_stay_missing(String fault, String cause) {
    tiered.offline("0:13", 13);
    tiered.copy(tiered.upload(plain(0, 10, "a")));
    Upload upload = tiered.upload(plain(0, 11, "b"), plain(0, 12, "c"));
    byte[] bytes = upload.bytes().clone();
    switch (fault) {
      case "cut" -> bytes = Arrays.copyOf(bytes, bytes.length - 1);
      case "flipped" -> bytes[bytes.length - 2] ^= 1;
      case "encrypted" -> Arrays.fill(bytes, (byte) 0x5a);
      default -> bytes = TieredRig.bytes(plain(1, 11, "b"), plain(1, 12, "c"));
    }
    tiered.copy(new Upload(upload.id(), bytes));
    elect();

    Rig.Run run = collect();

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains(upload.id(), cause);
    assertThat(run.out()).contains("11-12");
    assertThat(restore()).isEqualTo("a");
  }

  @Test
  void a_folder_without_segments_is_refused_before_anything_is_written() throws IOException {
    tiered.offline("0:12", 12);
    assertThat(collect().err()).contains("not a folder");
    Files.createDirectories(incident.rig.folder().resolve("copies"));
    assertThat(collect().err()).contains("is empty");
    tiered.copy("copies/0.index", new byte[100]);
    assertThat(collect().err()).contains("indexes");
    assertThat(collect().status()).isEqualTo(2);
    assertThat(incident.rig.folder().resolve("saved")).doesNotExist();
  }

  @Test
  void without_metadata_the_path_and_the_disk_must_vouch_for_a_copy() {
    tiered.offline("0:12", 12);
    elect();
    Rig.Run listing = salvage("segments");
    assertThat(listing.status()).isEqualTo(1);
    assertThat(listing.out()).contains("10-11", TOPIC_ID + "/0", RemoteMetadata.TOPIC);

    tiered.copy("copies/pay-0/10.log", TieredRig.bytes(plain(0, 10, "x x")));
    tiered.copy("copies/" + TOPIC_ID + "/1/10.log", TieredRig.bytes(plain(0, 10, "y y")));
    tiered.copy("copies/" + TOPIC_ID + "/0/10.log", TieredRig.bytes(plain(1, 10, "z z")));
    assertThat(collect().status()).isEqualTo(1);
    tiered.copy("copies/pay-" + TOPIC_ID + "/0/10.log", TieredRig.bytes(plain(0, 10, "a b")));
    assertThat(collect().status()).isZero();
    assertThat(restore()).isEqualTo("a b");
  }

  @Test
  void segments_that_were_seen_are_known_after_their_metadata_is_gone() {
    tiered.offline("0:12", 12);
    Upload upload = tiered.upload(plain(0, 10, "a b"));
    tiered.update(PAY, TOPIC_ID, upload, 2);
    assertThat(incident.rig.recover("--dry-run").err()).contains("kafka-recovery save segments");
    assertThat(salvage("segments").out()).contains(upload.id(), "being deleted");
    tiered.showMetadata(0);
    incident.rig.cluster.put(pay().alive(1, "0:10").leader(1).isr(1));

    assertThat(salvage("segments").out()).contains(upload.id(), "being deleted");
  }

  @Test
  void nothing_is_asked_for_once_the_old_leader_is_back_with_its_log() {
    tiered.offline("0:12", 12);
    Upload upload = tiered.upload(plain(0, 10, "a b"));
    assertThat(salvage("segments").out()).contains(upload.id());
    incident.rig.cluster.put(pay().alive(1, "0:12").alive(3, "0:12").leader(3).isr(3, 1));

    assertThat(salvage("segments").out()).doesNotContain(upload.id(), "10-11");
    assertThat(incident.rig.tools.run(RepairCommand::new, "report").out())
        .doesNotContain("opy the remote");
  }

  @Test
  void listing_the_segments_does_not_end_the_warning_of_the_election() {
    tiered.offline("0:12", 12);
    incident.rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    incident.rig.cluster.change(
        PAY,
        state ->
            state.mapReplicas(one -> one.withLog(one.log().map(log -> log.offloadedBefore(10)))));
    tiered.upload(plain(0, 0, "0 1 2 3 4 5 6 7 8 9"));
    Upload lost = tiered.upload(plain(0, 10, "a b"));

    assertThat(salvage("segments").out()).contains(lost.id());

    assertThat(incident.rig.recover("--dry-run").err()).contains("kafka-recovery save segments");
  }

  @Test
  void a_record_of_an_unknown_version_is_no_all_clear() {
    tiered.list(ByteBuffer.allocate(3).put(new byte[] {1, 0, 1}));

    Rig.Run run = salvage("segments");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.out()).contains("unknown whether", "unknown format");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void an_operator_who_cannot_copy_ends_the_reminder(boolean inConsole) {
    tiered.offline("0:12", 12);
    tiered.upload(plain(0, 10, "a b"));
    assertThat(incident.rig.recover().out()).contains("To do: copy the remote segments of pay ");
    assertThat(incident.rig.tools.run(RepairCommand::new, "check").out())
        .contains("kafka-recovery save segments");

    if (inConsole) {
      HeadlessConsole console = incident.rig.console();
      console.select("remote segments");
      console.press("c", "^n", "y");
      assertThat(console.settled()).doesNotContain("remote segments");
    } else {
      assertThat(salvage("segments", "--dismiss").status()).isZero();
    }

    assertThat(incident.rig.tools.run(RepairCommand::new, "report").out())
        .contains("2 lost")
        .doesNotContain("opy the remote");
  }

  @ParameterizedTest
  @CsvSource({"0 1 2 3 4 5 6 7 8 9, false", "0 1 2 3 4 5 6 7 8 9 a b, true"})
  void the_leaders_own_remote_offsets_are_at_risk_only_in_a_segment_beyond_its_log(
      String values, boolean atRisk) {
    tiered.offline("0:12", 10, plain(0, 10, "a b"));
    incident.rig.cluster.change(
        PAY,
        state ->
            state.mapReplicas(one -> one.withLog(one.log().map(log -> log.offloadedBefore(10)))));
    tiered.upload(plain(0, 0, values));

    assertThat(salvage("segments").out().contains("0-9")).isEqualTo(atRisk);

    Rig.Run run = elect();
    assertThat(run.err().contains("More may be lost")).isEqualTo(atRisk);
    assertThat(run.out().contains("Not verified: 10")).isEqualTo(atRisk);
  }

  @Test
  void segments_that_are_given_up_before_the_election_count_in_its_loss() {
    tiered.offline("0:12", 12);
    tiered.upload(plain(0, 10, "a b"));
    HeadlessConsole console = incident.rig.console("--lost-brokers", "3");
    console.select("remote segments");

    console.press("c", "^n", "y");
    console.settled();

    assertThat(console.press("c")).contains("Lost for good: 2 records");
  }

  @Test
  void segments_count_in_the_sum_although_no_disk_was_read() {
    tiered.offline("0:12", 12);
    tiered.upload(plain(0, 10, "a b"));
    incident.rig.cluster.put(RestoreRig.pay().alive(1, "0:10").dead(3).isr(3));
    incident.rig.recover();

    salvage("segments", "--dismiss");

    assertThat(incident.tables()).contains("2 lost");
  }

  @Test
  void saved_segments_do_not_count_as_a_save_of_their_brokers_disk() {
    tiered.offline("0:12", 12);
    tiered.copy(tiered.upload(plain(0, 10, "a b")));
    incident.rig.cluster.put(RestoreRig.pay().alive(1, "0:10").dead(3).isr(3));

    assertThat(collect().status()).isZero();

    HeadlessConsole console = incident.rig.console();
    StartVerdict verdict = console.advice().nodes().get(3).verdict();
    console.stopWatching();
    assertThat(verdict.risks()).map(StartRisk::kind).doesNotContain(StartRisk.Kind.SAVED_EARLIER);
  }

  @Test
  void the_console_asks_for_segments_that_no_readable_log_shows_before_the_election() {
    tiered.offline("0:12", 12);
    Upload upload = tiered.upload(plain(0, 10, "a b"));
    incident.rig.cluster.put(RestoreRig.pay().alive(1, "0:10").dead(3).isr(3));
    HeadlessConsole console = incident.rig.console("--lost-brokers", "3");
    console.advice();

    assertThat(console.press("c")).contains(upload.id());
  }
}
