package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeRepairs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After an election, the groups of an unavailable coordinator may need a rewind too. */
final class UnreadCommitsTest {
  private static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 0);

  private RestoreRig incident;
  private OperationRig rig;
  private FakeRepairs kafka;

  @BeforeEach
  void elect(@TempDir Path folder) throws IOException {
    incident = new RestoreRig(folder);
    rig = incident.rig;
    kafka = rig.cluster.repairs();
    rig.cluster.put(
        partition(OFFSETS.topic(), 0).alive(1, "0:10").alive(2, "0:10").leader(1).isr(1, 2),
        partition(OFFSETS.topic(), 1).alive(1, "0:10").alive(2, "0:10").leader(1).isr(1, 2));
    incident.lose(RestoreRig.plain(0, 10, "a b"));
    kafka.defaultMinIsr = OptionalInt.of(2);
  }

  @ParameterizedTest
  @EnumSource(CoordinatorFault.class)
  void the_coordinator_is_the_first_step(CoordinatorFault fault) {
    kafka.committed("billing", RestoreRig.PAY, 12);
    kafka.coordinatorFaults.put(OFFSETS, fault);

    assertThat(rig.console().settled().lines().filter(line -> line.contains("▶")))
        .singleElement()
        .asString()
        .contains("coordinator");
    assertThat(
            rig.tools
                .run(RepairCommand::new, "check")
                .out()
                .lines()
                .filter(line -> line.startsWith("Next")))
        .first()
        .asString()
        .contains("1 coordinator");
  }

  @ParameterizedTest
  @ValueSource(strings = {"offsets", "min-isr", "replicas --lost-brokers=3"})
  void a_review_names_the_commits_that_it_could_not_read(String command) {
    kafka.committed("billing", RestoreRig.PAY, 12);
    assertThat(warnings(command)).doesNotContain(OFFSETS.toString());

    kafka.coordinatorFaults.put(OFFSETS, CoordinatorFault.BEHIND);
    assertThat(warnings(command)).contains(OFFSETS.toString());
  }

  @Test
  void the_restore_waits_for_the_coordinator() {
    kafka.defaultMinIsr = OptionalInt.of(1);
    assertThat(restoreStep()).isEqualTo("restore");

    kafka.coordinatorFaults.put(OFFSETS, CoordinatorFault.LOADING);
    assertThat(restoreStep()).startsWith("restore, after");
  }

  private String warnings(String command) {
    String[] arguments = OperationRig.with(command.split(" ", -1), "--dry-run", "--output=json");
    return rig.tools.run(RepairCommand::new, arguments).tree().get("warnings").toString();
  }

  private String restoreStep() {
    for (var finding :
        rig.tools.run(RepairCommand::new, "check", "--output=json").tree().get("findings")) {
      if (finding.get("kind").asText().endsWith("NOT_RESTORED")) {
        return finding.get("next").asText();
      }
    }
    return "";
  }
}
