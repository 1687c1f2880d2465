package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Observed;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each operation when the reply to its write never arrives.
 *
 * <p>A write that was made counts as done and is not made twice. One that cannot be seen is neither
 * a success nor a refusal.
 */
final class LostReplyTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"ABANDON", "DISMISS", "COLLECT", "SEGMENTS"})
  void a_write_that_was_made_is_read_back_and_not_sent_again(OperationCase one) throws IOException {
    RestoreRig answered = one.prepare(folder.resolve("a"));
    RestoreRig lost = one.prepare(folder.resolve("b"));
    one.inTool(answered);
    lost.leader.properties.put("delivery.timeout.ms", "1000");
    one.loseReply(lost, /* applied= */ true);

    Rig.Run run = one.inTool(lost);
    assertThat(run.status()).as("%s", run).isZero();
    assertThat(OperationCase.writes(lost)).isEqualTo(OperationCase.writes(answered));
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"ABANDON", "DISMISS", "COLLECT", "SEGMENTS"})
  void a_write_that_is_not_seen_is_no_success_and_no_refusal(OperationCase one) throws IOException {
    RestoreRig incident = one.prepare(folder);
    one.loseReply(incident, /* applied= */ false);

    Rig.Run run = one.inTool(incident);
    assertThat(run.status()).as("%s", run).isEqualTo(1);
    assertThat(incident.rig.state(".jsonl")).doesNotContain("\"FAILED\"", "REFUSED");
  }

  /** It writes nothing to the cluster, but reads from it. */
  @Test
  void a_collect_whose_read_gets_no_reply_is_incomplete_and_can_be_repeated() throws IOException {
    RestoreRig incident = OperationCase.COLLECT.prepare(folder);
    incident.rig.cluster.logs(
        (id, broker, offset, bytes) -> Observed.unknown(Observed.Reason.NOT_RESPONDING, ""));
    assertThat(OperationCase.COLLECT.inTool(incident).status()).isEqualTo(1);

    incident.serveLogs();
    assertThat(OperationCase.COLLECT.inTool(incident).status()).isZero();
    assertThat(incident.rig.report().findValue("span").get("records").asInt()).isEqualTo(2);
  }
}
