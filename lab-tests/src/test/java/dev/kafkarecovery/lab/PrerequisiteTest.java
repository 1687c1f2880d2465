package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class PrerequisiteTest {
  @Test
  void a_missing_tool_skips_a_test_and_fails_it_in_ci() {
    Prerequisite missing = new Prerequisite("the tool that PrerequisiteTest invents", "false");
    assertThatThrownBy(() -> missing.require(/* inCi= */ false))
        .isInstanceOf(TestAbortedException.class);
    assertThatThrownBy(() -> missing.require(/* inCi= */ true)).isInstanceOf(AssertionError.class);
  }

  @Test
  void a_present_tool_lets_a_test_run() {
    Prerequisite present = new Prerequisite("a shell", "command -v sh");
    assertThatCode(() -> present.require(/* inCi= */ true)).doesNotThrowAnyException();
  }
}
