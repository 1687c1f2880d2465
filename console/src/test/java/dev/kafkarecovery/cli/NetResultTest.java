package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.marker;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the report says first, of the incident and of each topic. */
final class NetResultTest {
  private RestoreRig incident;
  private WorkflowRig rig;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    incident = new RestoreRig(folder);
    rig = incident.rig;
  }

  private Rig.Run repair(String... arguments) {
    return rig.tools.run(RepairCommand::new, arguments);
  }

  private static String firstFact(String report, String topic) {
    return report
        .lines()
        .dropWhile(line -> !line.equals("## " + topic))
        .filter(line -> line.startsWith("- "))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void restored_records_are_not_called_lost_and_markers_explain_the_gap() throws IOException {
    rig.cluster.put(partition("__consumer_offsets", 0).alive(1, "0:10").dead(3).isr(3));
    incident.lose(transactional(0, 10, 7, "a b"), marker(0, 12, 7, ControlRecordType.COMMIT));
    incident.produce();

    String report = incident.report();
    assertThat(report.lines().toList().get(2))
        .contains("2 records were truncated and all were restored.");
    assertThat(firstFact(report, "pay"))
        .isEqualTo("- 2 records were truncated and all were restored.");
    assertThat(report)
        .containsSubsequence(
            "## pay", "3 records", "1 of them held no record", "consumer_offsets", "## Details");
  }

  @Test
  void one_topic_can_be_printed_alone() {
    rig.cluster.put(partition("other", 0).alive(1, "0:10").dead(3).isr(3));
    incident.lose(plain(0, 10, "a b"));
    String summary = repair("report", "--topic", "pay", "--output", "markdown").out();
    assertThat(firstFact(summary, "pay")).contains("2 can be restored");
    assertThat(summary).doesNotContain("other", "Journal");
    assertThat(repair("report", "--topic", "pay", "--output", "json").tree().get("topics"))
        .hasSize(1);
    assertThat(repair("report", "--topic", "none").status()).isEqualTo(2);
  }

  @Test
  void every_remote_range_is_named_in_the_review_and_the_report() throws IOException {
    rig.cluster.put(
        pay()
            .alive(1, "0:10")
            .onDisk(3, "0:900")
            .with(one -> one.withLog(one.log().map(log -> log.offloadedBefore(860))))
            .isr(3));
    assertThat(rig.recover().err()).contains("pay-0 10-859");
    String report = incident.report();
    assertThat(firstFact(report, "pay"))
        .containsSubsequence("40 offsets were lost", "850 offsets", "remote storage");
    assertThat(report).contains("pay-0 10-859");
  }

  @Test
  void every_declared_broker_is_listed() throws IOException {
    rig.cluster.put(pay().alive(1, "0:10").dead(3).dead(4).onDisk(5, "0:10").isr(5));
    rig.recover("--lost-brokers", "3,5");
    rig.cluster.repairs().copies = true;
    repair("replicas", "--lost-brokers", "4", "--lower-replication-factor", "--yes");
    assertThat(incident.report()).contains("Declared lost: brokers 3, 4 and 5.");
  }

  @Test
  void a_group_that_is_created_after_the_recovery_was_not_set_back() {
    rig.cluster.put(
        pay().alive(1, "0:10").leader(1).isr(1),
        partition("__consumer_offsets", 0).alive(1, "0:10").dead(3).isr(3));
    rig.cluster.repairs().committed("old", RestoreRig.PAY, 5);
    rig.recover();
    rig.cluster.repairs().committed("new", RestoreRig.PAY, 5);
    assertThat(
            repair("check", "--output", "json")
                .tree()
                .get("findings")
                .valueStream()
                .filter(one -> one.get("kind").asText().equals("GROUPS_SET_BACK"))
                .map(one -> one.get("subjects").toString()))
        .containsExactly("[\"old\"]");
  }
}
