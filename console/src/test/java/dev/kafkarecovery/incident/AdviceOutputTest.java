package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** {@link RandomAdviceIT} recognises advice that leads nowhere. */
final class AdviceOutputTest {
  @Test
  void brokers_are_kept_down_for_each_other_only_if_both_wait() {
    String first = "Keep broker 1 down: Kafka could elect it. Bring broker 4 back first.\n";
    String waits = "Keep broker 4 down: a log is short.\n  Bring brokers 1 and 3 back first.\n";
    String elects = "Keep broker 4 down: Kafka could elect it. Elect another replica first.\n";
    assertThat(new AdviceOutput(first + waits).keepsDownForEachOther(1, 4)).isTrue();
    assertThat(new AdviceOutput(first + elects).keepsDownForEachOther(1, 4)).isFalse();
  }

  @Test
  void an_unread_broker_waits_only_for_its_own_disk() {
    String text =
        """
        Keep broker 4 down: Kafka could elect it. Bring broker 1 back first.
          Keep broker 1 down until its own verdict.
        It is unknown whether broker 1 is safe to start: its disk was not compared.
        """;
    assertThat(new AdviceOutput(text).keepsDownForEachOther(1, 4)).isFalse();
  }

  @Test
  void a_wait_needs_something_that_is_under_way() {
    assertThat(onlyChecksAgain("Next: wait for the verdict on broker 4.")).isTrue();
    assertThat(onlyChecksAgain("its disk is still being compared.\nNext: fix broker 4.")).isTrue();
    assertThat(onlyChecksAgain("Its start is stuck on this.\nNext: wait for broker 3.")).isTrue();
    assertThat(onlyChecksAgain("Next: wait for broker 3.")).isFalse();
    assertThat(onlyChecksAgain("Next: wait for the elections that are under way.")).isFalse();
  }

  @Test
  void an_unknown_verdict_has_to_ask_for_a_change() {
    String step = "Next: check what the verdict on broker 4 leaves unknown.\n  Broker 4: ";
    assertThat(onlyChecksAgain(step + "its logs were not verified.")).isTrue();
    assertThat(onlyChecksAgain(step + "broker 1 may have them. Add that disk.")).isFalse();
  }

  @Test
  void an_offer_to_verify_is_for_one_broker() {
    String command = "bin/kafka-recovery check --verify-disks 41 --log-dirs 41=logs";
    AdviceOutput output = new AdviceOutput("  To verify first: " + command + "\n");
    assertThat(output.verification(41)).contains(command);
    assertThat(output.verification(4)).isEmpty();
  }

  private static boolean onlyChecksAgain(String text) {
    return new AdviceOutput(text).onlyChecksAgain();
  }
}
