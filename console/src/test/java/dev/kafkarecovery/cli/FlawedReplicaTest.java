package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.salvage.SalvageContents;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A verification has found that follower 2 lacks offset 4, which its leader 1 has. */
final class FlawedReplicaTest {
  @TempDir private Path folder;
  private OperationRig rig;
  private final Set<Integer> withHole = new HashSet<>(Set.of(2));

  private static Partitions pay() {
    return partition("pay", 0).alive(2, "0:10").alive(1, "0:10").onDisk(3, "0:10");
  }

  @BeforeEach
  void verify() throws IOException {
    rig = new OperationRig(folder);
    rig.cluster.put(pay().leader(1).isr(1, 2));
    new DiskFolder(folder.resolve("data"), 3, FakeCluster.ID).log(pay().build()).fill(0, 10);
    rig.cluster.logs((id, broker, offset, bytes) -> {
      long first = withHole.contains(broker) && offset == 4 ? 5 : offset;
      return Observed.known(new LogChunk(RestoreRig.plain(0, first, "a").buffer(), 0, 10));
    });
    assertThat(volume("--verify-leaders")).isEqualTo("UNVERIFIED");
  }

  private String volume(String... options) {
    return rig.tools
        .verb("save @saved --log-dirs 3=@data --output json", options)
        .tree()
        .at("/result/volumes/0/state")
        .asText();
  }

  private String verdict(String verb) {
    return rig.tools
        .verb(verb + " --output json")
        .tree()
        .at("/stoppedNodes/0/explanation")
        .asText();
  }

  private List<String> steps() {
    return rig.tools.verb("check --output json").tree().get("steps").findValuesAsText("finding");
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2"})
  void of_equal_logs_an_election_takes_an_intact_one(boolean replaced, int leader) {
    if (replaced) {
      withHole.clear();
    }
    assertThat(steps().contains("REPLICAS_FLAWED")).isEqualTo(!replaced);
    rig.cluster.put(pay().isr(3));

    assertThat(rig.tools.verb("elect --all-offline-partitions --yes --max-loss 0").status())
        .isZero();

    assertThat(rig.cluster.state(RestoreRig.PAY).leader()).hasValue(leader);
  }

  @Test
  void electing_it_is_not_lossless() {
    rig.cluster.put(partition("pay", 0).alive(2, "0:10").onDisk(3, "0:10").isr(3));

    assertThat(rig.tools.verb("elect --all-offline-partitions --yes --max-loss 0").status())
        .isEqualTo(1);
    assertThat(rig.tools.verb("elect --all-offline-partitions --dry-run").err())
        .contains("a hole or a corrupt batch: pay-0");
  }

  @Test
  void it_is_replaced_before_a_move_can_copy_its_hole() {
    assertThat(steps()).containsSubsequence("REPLICAS_FLAWED", "REPLICAS_OFFLINE");
  }

  @Test
  void a_replica_that_has_copied_the_hole_is_found_too() {
    rig.cluster.put(pay().alive(4, "0:10").leader(1).isr(1, 2, 4));
    withHole.clear();
    withHole.add(4);

    assertThat(steps()).contains("REPLICAS_FLAWED");
    assertThat(rig.tools.verb("check").out())
        .contains("broker 4 has A HOLE")
        .doesNotContain("broker 2 has A HOLE");
  }

  @Test
  void once_every_replica_has_the_hole_the_volume_stays_until_the_records_are_saved() {
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").onDisk(3, "0:10").leader(1).isr(1));
    withHole.add(1);

    assertThat(
            rig.tools
                .verb("check --output json")
                .tree()
                .path("netResult")
                .findValuesAsText("cause"))
        .contains("REPLICA_FLAWED");
    assertThat(steps()).containsSubsequence("HOLES_UNSAVED", "REPLICAS_OFFLINE");
    assertThat(verdict("check")).contains("pay-0", "--verify-leaders");
    assertThat(volume()).isEqualTo("UNVERIFIED");
    assertThat(volume("--verify-leaders")).isEqualTo("RELEASABLE");
    assertThat(SalvageContents.read(folder.resolve("saved")).ranges().get(0).range().from())
        .isEqualTo(4);
    assertThat(verdict("check")).doesNotContain("--verify-leaders");
    assertThat(steps()).doesNotContain("HOLES_UNSAVED");
  }

  @ParameterizedTest
  @ValueSource(strings = {"brokers", "partitions", "check"})
  void each_verb_names_the_last_copy_in_its_verdict(String verb) {
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").onDisk(3, "0:10").leader(1).isr(1));
    withHole.add(1);

    assertThat(verdict(verb)).contains("pay-0", "--verify-leaders");
  }

  @Test
  void a_verdict_without_a_check_takes_a_journalled_flaw_to_be_in_every_live_replica() {
    assertThat(verdict("brokers")).doesNotContain("--verify-leaders");

    rig.cluster.repairs().step =
        () -> {
          throw new ClusterException(ClusterException.Kind.CONNECTION, "no answer");
        };

    assertThat(verdict("brokers")).contains("pay-0", "--verify-leaders");
  }

  @Test
  void a_log_that_was_created_again_has_no_hole() {
    rig.cluster.put(partition("pay", 0).alive(1, "").onDisk(3, "0:10").leader(1).isr(1));
    rig.cluster.logs(
        (id, broker, offset, bytes) -> Observed.known(new LogChunk(ByteBuffer.allocate(0), 0, 0)));

    assertThat(steps()).doesNotContain("HOLES_UNSAVED", "REPLICAS_FLAWED");
  }

  @Test
  void a_log_start_inside_the_hole_does_not_end_it() {
    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(
            new LogChunk(
                RestoreRig.plain(0, broker == 2 && offset >= 4 ? Math.max(8, offset) : offset, "a")
                    .buffer(),
                0,
                10)));
    assertThat(volume("--verify-leaders")).isEqualTo("UNVERIFIED");

    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(
            new LogChunk(RestoreRig.plain(0, broker == 2 ? 8 : 6, "a").buffer(), 6, 10)));

    assertThat(steps()).contains("REPLICAS_FLAWED");
    assertThat(rig.tools.verb("check").out())
        .contains("offsets 6 to 7")
        .doesNotContain("offsets 4 to");
  }

  @Test
  void a_flawed_replica_that_does_not_answer_stays_a_finding() {
    rig.cluster.logs(
        (id, broker, offset, bytes) -> Observed.unknown(Observed.Reason.NOT_RESPONDING, ""));
    assertThat(steps()).contains("REPLICAS_FLAWED");
  }
}
