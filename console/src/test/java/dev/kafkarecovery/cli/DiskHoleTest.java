package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A hole that was seen on a disk is remembered after its broker has started. */
final class DiskHoleTest {
  @TempDir private Path folder;
  private OperationRig operations;
  private Rig rig;

  @BeforeEach
  void open() throws IOException {
    operations = new OperationRig(folder);
    rig = operations.tools;
  }

  /** Broker 2 lacks the offsets from 30 to 59, which broker 1 has. */
  private void writeDisks() throws IOException {
    PartitionState pay = partition("pay", 0).dead(1).dead(2).isr(1).build();
    new DiskFolder(folder.resolve("1"), 1, FakeCluster.ID).log(pay).fill(0, 90);
    DiskFolder.Log holed = new DiskFolder(folder.resolve("2"), 2, FakeCluster.ID).log(pay);
    Path lost = holed.fill(0, 30).roll().fill(0, 60).segment();
    holed.roll().fill(0, 90);
    Files.delete(lost);
  }

  private void seeHoleWithoutCluster() throws IOException {
    writeDisks();
    rig.variables.put("BARE", "");
    rig.verb("check --log-dirs=1=@1,2=@2");
    rig.variables.remove("BARE");
  }

  @Test
  void electing_a_replica_whose_hole_was_seen_without_a_cluster_is_not_lossless()
      throws IOException {
    seeHoleWithoutCluster();
    rig.fake.put(partition("pay", 0).alive(2, "0:90").onDisk(1, "0:90").isr(1));

    assertThat(rig.verb("elect --all-offline-partitions --yes --max-loss 0").status()).isEqualTo(1);
    assertThat(rig.fake.elections()).isEmpty();
  }

  /** The first batch that these brokers serve from offset 30 on is at 60. */
  private void serveHole(Integer... brokers) {
    rig.fake.logs((id, broker, offset, bytes) -> {
      long first = List.of(brokers).contains(broker) && offset == 30 ? 60 : offset;
      return Observed.known(new LogChunk(RestoreRig.plain(0, first, "a").buffer(), 0, 90));
    });
  }

  private List<String> findingsOfSteps() {
    return rig.verb("check --output json").tree().get("steps").findValuesAsText("finding");
  }

  @ParameterizedTest
  @CsvSource({"2, true", "1, false"})
  void a_start_that_may_let_a_last_leader_with_a_hole_lead_names_the_partition(
      int lastLeader, boolean warns) throws IOException {
    seeHoleWithoutCluster();
    rig.checkDisks();
    rig.fake.put(
        partition("pay", 0).alive(2, "0:90").dead(1).isr().elr(1).lastKnownElr(lastLeader));

    JsonNode step = rig.verb("check --output json --log-dirs=1=@1").tree().at("/steps/0");

    assertThat(step.get("action").asText()).isEqualTo(warns ? "START_AT_RISK" : "START");
    assertThat(step.toString().contains("hole in pay-0")).as("%s", step).isEqualTo(warns);
  }

  @Test
  void a_hole_is_looked_for_in_the_other_replicas_while_its_own_broker_is_down()
      throws IOException {
    seeHoleWithoutCluster();
    rig.fake.put(partition("pay", 0).alive(1, "0:90").dead(2).alive(3, "0:90").leader(1).isr(1, 3));
    serveHole(3);

    assertThat(findingsOfSteps()).contains("REPLICAS_FLAWED");
  }

  /**
   * Broker 2's disk lacks the offsets from 30 to 59, and broker 1 is live with this log, which has
   * transaction markers.
   */
  private void seeHoleBeside(String other, boolean compacted) {
    LogFlaw hole = new LogFlaw(LogFlaw.Kind.HOLE, 30, 60, "");
    rig.fake.put(
        partition("pay", 0)
            .alive(1, other)
            .with(live ->
                live.withLog(live.log().map(log -> log.sparseIf(true).cleanableIf(compacted, 90))))
            .onDisk(2, "0:90")
            .with(disk -> disk.withFlaw(hole))
            .isr(2));
    rig.verb("check");
  }

  private boolean countsAsFlawed() {
    return rig.verb("check --output json")
        .tree()
        .findValuesAsText("cause")
        .contains("REPLICA_FLAWED");
  }

  @ParameterizedTest
  @CsvSource({"0:90, false", "0:90, true", "0:50, false"})
  void a_hole_that_was_seen_beside_a_cluster_is_found_after_its_broker_has_started_anyway(
      String other, boolean compacted) {
    seeHoleBeside(other, compacted);
    serveHole(2);
    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(2).isr(1, 2));

    assertThat(findingsOfSteps()).contains("REPLICAS_FLAWED");
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void offsets_that_every_replica_lacks_are_no_flaw_if_they_are_compacted(
      boolean compacted, boolean flawed) {
    seeHoleBeside("0:90", compacted);
    serveHole(1, 2);
    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(2).isr(1, 2));

    assertThat(countsAsFlawed()).isEqualTo(flawed);
  }

  @ParameterizedTest
  @CsvSource({"1, 2, false", "2, 1, true"})
  void a_lone_leader_that_lacks_compacted_offsets_is_flawed_only_if_its_own_disk_had_the_hole(
      int leader, int down, boolean flawed) {
    seeHoleBeside("0:90", /* compacted= */ true);
    serveHole(1, 2);
    rig.fake.put(partition("pay", 0).alive(leader, "0:90").dead(down).leader(leader).isr(leader));

    assertThat(countsAsFlawed()).isEqualTo(flawed);
  }

  @ParameterizedTest
  @CsvSource({"pay, false", "other, true"})
  void without_a_cluster_a_cleaner_checkpoint_shows_that_a_gap_may_be_copied(
      String cleaned, boolean flawed) throws IOException {
    Files.writeString(
        Files.createDirectories(folder.resolve("1")).resolve("cleaner-offset-checkpoint"),
        "0\n1\n" + cleaned + " 0 60\n");
    seeHoleWithoutCluster();
    serveHole(1, 2);
    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(1).isr(1, 2));

    assertThat(countsAsFlawed()).isEqualTo(flawed);
  }

  @Test
  void a_follower_that_was_cleaned_first_is_not_blamed_for_the_hole_of_a_stopped_broker() {
    seeHoleBeside("0:90", /* compacted= */ true);
    serveHole(3);
    rig.fake.put(partition("pay", 0).alive(1, "0:90").dead(2).alive(3, "0:90").leader(1).isr(1, 3));

    assertThat(countsAsFlawed()).isFalse();
  }

  @Test
  void a_hole_of_a_transactional_log_is_found_in_a_replica_that_has_copied_it() {
    seeHoleBeside("0:90", /* compacted= */ false);
    serveHole(3);
    rig.fake.put(
        partition("pay", 0)
            .alive(1, "0:90")
            .alive(2, "0:90")
            .alive(3, "0:90")
            .leader(1)
            .isr(1, 2, 3));

    assertThat(countsAsFlawed()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void a_named_hole_that_all_replicas_lack_later_ends_only_if_the_leader_had_its_records(
      int leader, boolean stays) {
    seeHoleBeside("0:90", /* compacted= */ true);
    serveHole(2);
    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(leader).isr(1, 2));
    assertThat(countsAsFlawed()).isTrue();

    serveHole(1, 2);

    assertThat(countsAsFlawed()).isEqualTo(stays);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void a_corrupt_batch_is_not_taken_for_the_work_of_the_cleaner(boolean named, boolean refused) {
    seeHoleBeside("0:90", /* compacted= */ true);
    serveHole(2);
    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(1).isr(1, 2));
    if (named) {
      rig.verb("check");
    }

    rig.fake.logs((id, broker, offset, bytes) ->
        refused ? LogChunk.CORRUPT : Observed.known(new LogChunk(ByteBuffer.allocate(1), 0, 90)));

    assertThat(countsAsFlawed()).isTrue();
  }

  @Test
  void a_named_hole_ends_if_a_later_leader_that_had_its_records_cleans_them() {
    seeHoleBeside("0:90", /* compacted= */ true);
    serveHole(2);
    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(2).isr(1, 2));
    assertThat(countsAsFlawed()).isTrue();
    rig.fake.lead(new TopicPartition("pay", 0), OptionalInt.of(1));
    assertThat(countsAsFlawed()).isTrue();

    serveHole(1, 2);

    assertThat(countsAsFlawed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_hole_that_was_seen_beside_a_leader_is_named_if_its_broker_starts_without_the_remedy(
      boolean stillThere) throws IOException {
    writeDisks();
    rig.checkDisks();
    rig.fake.put(
        partition("pay", 0)
            .alive(1, "0:90")
            .onDisk(2, "0:90")
            .with(disk -> disk.withFlaw(new LogFlaw(LogFlaw.Kind.HOLE, 30, 60, "")))
            .leader(1)
            .isr(1));
    serveHole(stillThere ? 2 : -1);
    rig.verb("check --log-dirs=2=@2");

    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(1).isr(1, 2));

    assertThat(rig.findings()).isEqualTo(stillThere ? List.of("REPLICAS_FLAWED") : List.of());
  }

  @Test
  void a_hole_that_was_never_looked_for_outlasts_its_incident() throws IOException {
    seeHoleWithoutCluster();
    rig.fake.put(partition("pay", 0).alive(1, "0:90").dead(2).leader(1).isr(1));
    serveHole(2);
    rig.verb("check");
    // Incidents of this size get the first journals replaced by a digest.
    for (String topic : List.of("second", "third")) {
      operations.now = operations.now.plus(Duration.ofDays(100));
      for (int number = 0; number < 300; number++) {
        rig.fake.put(partition(topic, number).alive(1, "0:5").elr(1));
      }
      assertThat(operations.recover().status()).isZero();
      rig.verb("check");
    }
    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(1).isr(1, 2));

    assertThat(findingsOfSteps()).contains("REPLICAS_FLAWED");
  }

  @ParameterizedTest
  @CsvSource({"true, REPLICA_FLAWED", "false, ''"})
  void a_hole_that_was_seen_without_a_cluster_is_looked_for_once_its_broker_is_in_sync(
      boolean stillThere, String cause) throws IOException {
    seeHoleWithoutCluster();
    rig.fake.put(partition("pay", 0).alive(1, "0:90").alive(2, "0:90").leader(1).isr(1, 2));
    serveHole(stillThere ? 2 : -1);

    JsonNode json = rig.verb("check --output json").tree();

    assertThat(String.join(" ", json.findValuesAsText("cause"))).isEqualTo(cause);
    assertThat(json.get("steps").findValuesAsText("finding").contains("REPLICAS_FLAWED"))
        .isEqualTo(stillThere);
  }
}
