package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk of broker 3 has what controllers from a backup lack. */
final class OlderMetadataTest {
  @TempDir private Path folder;
  private OperationRig rig;
  private DiskFolder disk;

  @BeforeEach
  void stop_broker_3() throws IOException {
    rig = new OperationRig(folder);
    rig.tools.checkDisks();
    Partitions pay = partition("pay", 0).onDisk(3, "0:10").isr(3);
    rig.cluster.put(pay, partition("other", 0).alive(1, "0:10").leader(1).isr(1));
    disk = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID);
    disk.log(pay.build()).fill(0, 10);
  }

  @Test
  void the_step_names_a_log_whose_topic_the_cluster_lacks() throws IOException {
    disk.log(partition("late", 0).onDisk(3, "0:10").build()).fill(0, 10);

    assertThat(
            rig.tools
                .verb("check --log-dirs 3=@disk --output json")
                .tree()
                .at("/steps/0/text")
                .asText())
        .contains("late-0");
  }

  @Test
  void the_step_has_a_command_that_saves_the_records() throws IOException {
    disk.log(partition("pay", 1).onDisk(3, "0:10").build()).fill(0, 10);

    assertThat(
            rig.tools.verb("check --log-dirs 3=@disk --output json").tree().get("steps").toString())
        .contains("save whole-logs --whole-logs --log-dirs");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_start_does_not_settle_what_the_controllers_lack(boolean repaired) throws IOException {
    Partitions added = partition("pay", 1).onDisk(3, "0:10").isr(3);
    disk.log(added.build()).fill(0, 10);
    rig.tools.verb("check --log-dirs 3=@disk");
    if (repaired) {
      rig.cluster.put(added);
      rig.tools.verb("check --log-dirs 3=@disk");
    }
    rig.cluster.put(partition("pay", 0).alive(3, "0:10").leader(3).isr(3));

    List<String> causes =
        rig.tools.verb("check --output json").tree().get("netResult").findValuesAsText("cause");

    assertThat(causes.contains("METADATA_OLDER")).isEqualTo(!repaired);
  }

  @Test
  void a_topic_that_the_start_has_discarded_stays_in_the_result() throws IOException {
    disk.log(partition("pay", 1).onDisk(3, "0:10").build()).fill(0, 10);
    disk.log(partition("late", 0).onDisk(3, "0:10").build()).fill(0, 10);
    rig.tools.verb("check --log-dirs 3=@disk");
    rig.cluster.put(partition("pay", 0).alive(3, "0:10").leader(3).isr(3));

    assertThat(
            rig.tools
                .verb("check --output json")
                .tree()
                .at("/netResult/unknown")
                .findValues("topics"))
        .anyMatch(topics -> topics.toString().contains("late"));
  }

  @Test
  void the_verdict_names_those_logs_if_no_step_needs_their_broker() throws IOException {
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").leader(1).isr(1));
    disk.log(partition("late", 0).onDisk(3, "0:10").build()).fill(0, 10);
    assertThat(rig.tools.verb("check --log-dirs 3=@disk").out()).contains("late-0");
  }
}
