package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report when no election or repair was made. */
final class ReportOfChecksTest {
  private StoppedDisk broker;

  @BeforeEach
  void stop(@TempDir Path folder) throws IOException {
    broker = new StoppedDisk(folder);
  }

  private void checkWith50Unsaved() throws IOException {
    broker
        .put(partition("orders", 0).alive(2, "0:100 2:200").dead(3).leader(2).isr(2))
        .fill(0, 150);
    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
  }

  /** The only topic, on which the journals alone and a new check agree. */
  private JsonNode topic() {
    Rig.Run stored = broker.repair("report", "--from-journals", "--output=json");
    assertThat(stored.status()).as(stored.err()).isZero();
    JsonNode topics = stored.tree().get("topics");
    assertThat(topics)
        .hasSize(1)
        .isEqualTo(broker.repair("report", "--output=json").tree().get("topics"));
    return topics.get(0);
  }

  private void assertNoIncident() {
    assertThat(broker.repair("report", "--from-journals").status()).isEqualTo(2);
    assertThat(broker.repair("report").status()).isEqualTo(1);
  }

  @Test
  void unsaved_records_stay_missing_after_a_start_and_a_dismissal() throws IOException {
    checkWith50Unsaved();
    JsonNode gone = topic().at("/balances/0/gone");
    assertThat(gone.findValuesAsText("fromOffset")).containsExactly("100");
    assertThat(gone.findValuesAsText("offsets")).containsExactly("50");
    assertThat(broker.repair("report").out()).contains("50 at risk").doesNotContain("50 lost");

    broker.rig.fake.put(
        partition("orders", 0).alive(2, "0:100 2:200").alive(3, "0:100 2:200").leader(2).isr(2, 3));
    assertThat(topic().at("/balances/0/gone")).isEqualTo(gone);

    assertThat(broker.repair("report").out()).contains("50 lost").doesNotContain("at risk");
    assertThat(broker.repair("dismiss", "unsaved", "--yes").status()).isZero();
    assertThat(topic().at("/balances/0/gone")).isEqualTo(gone);
  }

  @Test
  void records_that_the_leader_has_after_all_are_no_incident() throws IOException {
    checkWith50Unsaved();
    broker.rig.fake.put(partition("orders", 0).alive(2, "0:150 2:200").dead(3).leader(2).isr(2));
    broker.check();

    assertNoIncident();
  }

  @Test
  void outage_lasts_from_one_check_to_another_and_its_differences_are_not_lost_meanwhile()
      throws IOException {
    broker
        .put(partition("orders", 0).alive(2, "0:150").dead(3).isr(3).passedOn(2))
        .fill(0, 100)
        .fill(2, 120);
    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
    assertThat(topic().findValuesAsText("state")).containsExactly("OFFLINE");
    assertThat(topic().get("balances")).isEmpty();

    broker.rig.fake.put(partition("orders", 0).alive(2, "0:150").dead(3).leader(2).isr(2));
    broker.check();
    assertThat(topic().findValuesAsText("state")).containsExactly("RETURNED");
    assertThat(topic().get("balances").findValuesAsText("offsets")).contains("20");
  }

  @Test
  void rolling_restart_is_no_incident() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2)).fill(0, 150);
    assertThat(broker.verdict()).isEqualTo("SAFE");

    assertNoIncident();
  }

  @Test
  void collected_records_are_counted_once(@TempDir Path other) throws IOException {
    OperationRig rig = new OperationRig(other);
    ScenarioState state = new ScenarioState(rig, other);
    state.apply("partition orders-0 2=0:100,2:200 3=disk/0:150 leader=2 isr=2");
    state.apply("disk orders-0 broker=3 end=150");
    rig.tools.run(RepairCommand::new, "check", "--log-dirs=3=@disk");
    assertThat(rig.tools.run(SalvageCommand::new, "collect", "@saved", "--log-dirs=@disk").status())
        .isZero();

    JsonNode balance = rig.report().at("/topics/0/balances/0");
    assertThat(balance.get("fates").findValuesAsText("records")).containsExactly("50");
    assertThat(balance.get("gone").findValuesAsText("offsets")).isEmpty();
  }
}
