package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JSON's {@code command} leaves out what only the operator can confirm or decide. */
final class UnattendedCommandTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "MOVE, REPLICAS_OFFLINE, replicas --lost-brokers 3 --lower-replication-factor",
    "ADVANCE, HIGH_WATERMARK_BEHIND, min-isr --advance-only",
    "RESTORE_SETTINGS, TEMPORARY_SETTINGS, min-isr --restore",
    "REFRESH, COORDINATOR_UNAVAILABLE, offsets --refresh-coordinators",
    "REWIND, GROUPS_WILL_SKIP, offsets",
    "ABORT, HANGING_TRANSACTIONS, transactions"
  })
  void script_gets_the_repair(OperationCase offlineCase, String kind, String repair)
      throws IOException {
    assertCommand(offlineCase.prepare(folder).rig, kind, repair);
  }

  @ParameterizedTest
  @CsvSource({
    "FENCE, OPEN_TRANSACTIONS, transactions --fence=payouts, transactions",
    "ABANDON, STUCK_TRANSACTIONAL_IDS, transactions --abandon=payouts, check",
    "RAISE_EPOCHS, PRODUCER_EPOCHS_SET_BACK, transactions --raise-epochs, check",
    "SKIP_CORRUPT, GROUPS_AT_CORRUPT_BATCH, offsets --skip-corrupt --group=billing, check",
    "RECREATE_FOLLOWER, REPLICAS_OUT_OF_SYNC, replicas --recreate 2, check"
  })
  void only_the_operator_gets_a_repair_with_a_condition(
      OperationCase offlineCase, String kind, String printed, String unattended)
      throws IOException {
    OperationRig rig = offlineCase.prepare(folder).rig;
    assertPrinted(rig, printed);
    assertCommand(rig, kind, unattended);
  }

  @Test
  void script_does_not_decide_an_uncertain_commit() throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(partition("orders", 0).dead(3).alive(1, "0:100").isr(3));
    rig.cluster.repairs().committed("late", ORDERS, 120);
    rig.cluster.repairs().active.add("late");
    // Producers resume before the first check.
    rig.cluster.before(FakeCluster.Call.SERVED, () -> rig.cluster.repairs().grow(ORDERS, 130));
    rig.recover();
    assertPrinted(rig, "offsets --uncertain rewind");
    assertCommand(rig, "GROUPS_UNCERTAIN", "check");
  }

  @Test
  void script_does_not_accept_an_unchecked_group() throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(partition("orders", 0).dead(3).alive(1, "0:100").isr(3));
    rig.cluster.repairs().unchecked.put("queue", "share");
    rig.recover();
    assertPrinted(rig, "offsets --uncertain keep --group=queue");
    assertCommand(rig, "GROUPS_UNCHECKED", "check");
  }

  @Test
  void script_lowers_a_minimum_that_cannot_be_met_but_does_not_dismiss_it() throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(partition("orders", 0).alive(1, "0:100").leader(1).isr(1));
    FakeRepairs kafka = rig.cluster.repairs();
    kafka.capped = false;
    kafka.defaultMinIsr = OptionalInt.of(2);
    assertCommand(rig, "BELOW_MIN_ISR", "min-isr");
    rig.tools.run(RepairCommand::new, "min-isr", "--yes");
    assertPrinted(rig, "dismiss settings --only=orders");
    assertCommand(rig, "TEMPORARY_SETTINGS", "check");
  }

  private static void assertPrinted(OperationRig rig, String arguments) {
    assertThat(rig.tools.run(RepairCommand::new, "check").out())
        .contains(": bin/kafka-recovery repair " + arguments + " --bootstrap-server b:9092");
  }

  private static void assertCommand(OperationRig rig, String kind, String arguments) {
    JsonNode findings =
        rig.tools.run(RepairCommand::new, "check", "--output=json").tree().get("findings");
    assertThat(findings)
        .filteredOn(finding -> finding.get("kind").asText().equals(kind))
        .extracting(finding -> finding.get("command").asText())
        .containsExactly(command(arguments));
  }

  private static String command(String arguments) {
    return "bin/kafka-repair " + arguments + " --bootstrap-server b:9092";
  }
}
