package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.plain;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.fake.FakeCluster;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a restore and its report give to scripts and readers. */
final class RestoreOutputTest extends RestoreFixture {
  private Rig.Run verb(String words) {
    return incident.rig.tools.verb(words);
  }

  @Test
  void the_result_counts_the_records() {
    incident.lose(plain(0, 10, "a b"));
    JsonNode dry = verb("restore @saved --dry-run --output json").tree();
    assertThat(dry.at("/result/planned").asInt()).isEqualTo(2);
    assertThat(dry.at("/result/restored")).hasToString("0");

    JsonNode run = verb("restore @saved --yes --output json").tree();
    assertThat(run.at("/result/restored").asInt()).isEqualTo(2);
    assertThat(run.at("/result/complete").asBoolean()).isTrue();
    assertThat(run.has("steps")).isTrue();
    assertThat(incident.produce("--output=json").status()).isEqualTo(2);
  }

  @Test
  void naming_a_topic_with_state_gives_a_warning() {
    leader.config.put("cleanup.policy", "compact");
    incident.lose(plain(0, 10, "[\"pg\",{\"db\":1}]={\"lsn\":7}"));
    String harm = "pay holds an application's state";
    assertThat(verb("restore @saved --dry-run").err()).doesNotContain(harm);
    assertThat(verb("restore @saved --topic pay --yes").err()).contains(harm);
  }

  @Test
  void the_files_hold_the_whole_report() throws IOException {
    incident.lose(plain(0, 10, "a b"));
    incident.produce();
    assertThat(incident.rig.report().at("/netResult/putBack").asInt()).isEqualTo(2);
    assertThat(incident.rig.report().at("/netResult/lostForGood")).hasToString("0");
    assertThat(incident.report()).contains("| original offsets |");
  }

  @Test
  void an_unknown_loss_is_no_zero_in_the_file() throws IOException {
    incident.elect(RestoreRig.pay().alive(1, "0:10").dead(3).isr(3));
    assertThat(incident.rig.report().at("/netResult/allCounted")).hasToString("false");
    assertThat(incident.rig.report().get("netResult").has("lostForGood")).isFalse();
  }

  @Test
  void the_named_cluster_chooses_among_the_journals() {
    incident.lose(plain(0, 10, "a"));
    incident.rig.tools.variables.put("BARE", "");
    incident.rig.tools.file(
        "config/kafka-recovery-console/config.properties",
        """
        cluster.ours.theme=light
        cluster.%s.name=ours
        cluster.other.theme=light
        cluster.another-id.name=other
        cluster.unknown.theme=light
        """
            .formatted(FakeCluster.ID));
    assertThat(
            Stream.of("ours", "other", "unknown")
                .map(name -> verb("report --from-journals --cluster " + name).status()))
        .containsExactly(0, 1, 2);
    assertThat(verb("report --cluster other --from-journals=" + FakeCluster.ID).status())
        .isEqualTo(2);
  }
}
