package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.store.PlanFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the remote segments are a step before an election, and what ends it. */
final class SegmentStepTest {
  private OperationRig rig;
  private TieredRig tiered;

  @BeforeEach
  void rig(@TempDir Path folder) throws IOException {
    rig = new OperationRig(folder);
    tiered = new TieredRig(new RestoreRig(rig));
    rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3));
    configure(/* remote= */ true);
  }

  private void configure(boolean remote) {
    rig.cluster.policies.put(
        "pay",
        new TopicPolicy(
            /* compacted= */ false,
            remote,
            /* uncleanElections= */ false,
            OptionalLong.empty(),
            OptionalLong.empty()));
  }

  private boolean asked() {
    return rig.tools
        .verb("partitions --lost-brokers 3 --output json")
        .tree()
        .get("steps")
        .findValuesAsText("action")
        .contains("COPY_SEGMENTS");
  }

  @Test
  void a_list_without_lost_segments_ends_the_step_for_this_outage() {
    tiered.showMetadata(0);
    assertThat(asked()).isTrue();
    assertThat(rig.tools.verb("save segments").status()).isZero();
    assertThat(asked()).isFalse();

    rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3).passedOn(2));
    assertThat(asked()).isTrue();
    assertThat(rig.console("--lost-brokers", "3").settled()).doesNotContain("remote segments");
    assertThat(asked()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"save segments --dismiss", "save @saved --segments @copies"})
  void listed_segments_stay_a_step_until_they_are_saved_or_dismissed(String command) {
    tiered.copy(tiered.upload(plain(0, 10, "a b")));
    rig.tools.verb("save segments");
    assertThat(asked()).isTrue();
    assertThat(rig.tools.verb(command).status()).isZero();
    assertThat(asked()).isFalse();
  }

  @Test
  void unreadable_metadata_end_the_step_only_when_dismissed() {
    assertThat(rig.tools.verb("save segments").status()).isEqualTo(1);
    assertThat(asked()).isTrue();
    rig.tools.verb("save segments --dismiss");
    rig.tools.verb("save segments");
    assertThat(asked()).isFalse();
  }

  @Test
  void a_topic_with_unknown_settings_counts_as_tiered_only_in_a_tiered_cluster() {
    rig.cluster.policies.clear();
    assertThat(asked()).isFalse();
    tiered.showMetadata(0);
    assertThat(asked()).isTrue();
    configure(/* remote= */ false);
    assertThat(asked()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void a_list_holds_only_for_the_leader_that_it_was_made_for(String leader, boolean askedAgain) {
    rig.cluster.repairs().tieredTopics = Set.of("pay");
    rig.cluster.put(pay().alive(1, "0:10").alive(2, "0:10").dead(3).isr(3));
    tiered.showMetadata(0);
    rig.tools.verb("save segments");
    assertThat(
            rig.tools
                .verb("apply --yes --topic pay --partition 0 --designated-leader", leader)
                .status())
        .isZero();
    assertThat(asked()).isEqualTo(askedAgain);
    rig.tools.verb("save segments");
    assertThat(asked()).isFalse();
  }

  @Test
  void an_unattended_election_warns_of_the_step() {
    assertThat(rig.recover("--lost-brokers", "3").err())
        .contains("Before this change, copy and save the remote segments");
  }

  @ParameterizedTest
  @CsvSource({"11, false, 0", "12, false, 1", "2, true, 1"})
  void the_limit_counts_what_the_leader_has_only_in_unverified_segments(
      String limit, boolean listed, int elections) {
    tiered.offline("0:12", 10, plain(0, 10, "a b"));
    rig.cluster.change(
        PAY,
        state ->
            state.mapReplicas(one -> one.withLog(one.log().map(log -> log.offloadedBefore(10)))));
    tiered.upload(plain(0, 0, "0 1 2 3 4 5 6 7 8 9"));
    if (listed) {
      rig.tools.verb("save segments");
    }
    rig.tools.verb("plan @plan.json --all-offline-partitions --max-loss", limit);
    assertThat(PlanFile.read(rig.folder().resolve("plan.json")).elections()).hasSize(elections);
    rig.recover("--max-loss", limit);
    assertThat(rig.cluster.elections()).hasSize(elections);
  }
}
