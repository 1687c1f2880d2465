package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.store.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values of JSON version 1 that none of the released documents shows. */
final class JsonVersionOneTest {
  private static final TopicPartition ID = new TopicPartition("t", 0);
  private static final String PLAN = "--topic t --partition 0 --designated-leader 1 ";

  @TempDir private Path folder;
  private Rig rig;

  @BeforeEach
  void create() {
    rig = new Rig(folder);
  }

  private JsonNode run(Function<Environment, Callable<Integer>> command, String arguments)
      throws IOException {
    return new ObjectMapper()
        .readTree(
            rig.run(command, (arguments + " --output json --json-version 1").split(" ", -1)).out());
  }

  private static String result(JsonNode document) {
    return Stream.of("outcome", "code", "designatedLeader", "unclean")
        .map(field -> document.at("/results/0/" + field).asText())
        .collect(Collectors.joining(" "));
  }

  private String elect(Partitions partition, String options) throws IOException {
    rig.fake.put(partition);
    return result(run(ElectLeadersCommand::new, PLAN + options));
  }

  private static Partitions offline() {
    return partition("t", 0).alive(1, "0:9").alive(2, "0:5").dead(3).isr(3);
  }

  @Test
  void a_planned_partition_that_has_a_leader_has_the_code_none() throws IOException {
    assertThat(elect(offline().leader(2), "--yes")).isEqualTo("NOT_NEEDED NONE 1 false");
    assertThat(elect(offline().leader(2), "--dry-run")).isEqualTo("NOT_NEEDED NONE 1 false");
  }

  @Test
  void an_unplanned_one_has_the_code_election_not_needed() throws IOException {
    rig.fake.put(offline().leader(2));
    assertThat(
            result(
                run(
                    UncleanRecoveryCommand::new,
                    "--topic t --partition 0 --automated-recovery --yes")))
        .isEqualTo("NOT_NEEDED ELECTION_NOT_NEEDED null false");
  }

  @Test
  void only_a_partition_that_was_waited_for_comes_back() throws IOException {
    rig.fake.put(partition("t", 0).alive(1, "0:9").alive(2, "0:9").isr(1, 2));
    rig.fake.before(FakeCluster.Call.LEADERS, () -> rig.fake.lead(ID, OptionalInt.of(2)));
    JsonNode document = run(ElectLeadersCommand::new, PLAN + "--yes");
    assertThat(result(document)).isEqualTo("NOT_NEEDED NONE 1 false");
    assertThat(document.at("/summary/cameBack").asInt(-1)).isZero();
  }

  @Test
  void an_election_that_is_not_attempted_is_not_unclean() throws IOException {
    assertThat(elect(partition("t", 0).alive(1, "0:5").alive(2, "0:9").isr(2), "--yes"))
        .isEqualTo("SKIPPED CLEAN_LEADER_AVAILABLE 1 false");
    rig.terminal = true;
    rig.input = "no\n";
    assertThat(elect(offline(), "--verbose")).isEqualTo("SKIPPED NOT_CONFIRMED 1 false");
  }

  @Test
  void the_code_says_why_the_controller_would_elect_another() throws IOException {
    assertThat(elect(partition("t", 0).alive(1, "0:9").alive(2, "0:5").lastKnownElr(2), "--yes"))
        .isEqualTo("SKIPPED LAST_KNOWN_LEADER 1 false");
    assertThat(elect(partition("t", 0).alive(1, "0:9").missing(2).isr(2), "--yes"))
        .isEqualTo("SKIPPED IN_SYNC_WITHOUT_COPY 1 false");
  }

  @Test
  void the_loss_is_not_exact_if_an_in_sync_disk_has_lost_records() throws IOException {
    rig.fake.put(partition("t", 0).alive(1, "0:9").damagedDisk(3, "0:5").isr(3));
    JsonNode loss =
        run(ElectLeadersCommand::new, PLAN + "--dry-run").at("/partitions/0/recommendation/loss");
    assertThat(loss.get("atLeast").isNull()).isTrue();
    assertThat(loss.get("unknownAbove")).hasToString("[3]");
  }

  @Test
  void a_snapshot_of_version_one_can_be_saved_again_without_losing_values() {
    ClusterSnapshot old =
        SnapshotFile.read(Path.of("src/test/resources/releases/d4ff8ef/snapshot-with-gaps.json"));
    SnapshotFile.write(folder.resolve("new.json"), old, /* overwrite= */ false);
    assertThat(SnapshotFile.read(folder.resolve("new.json"))).isEqualTo(old);
  }
}
