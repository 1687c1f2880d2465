package dev.kafkarecovery.node.causes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slip in the file of causes fails the build, and never drops a cause or a sign. */
final class CauseFileTest {
  @Test
  void sign_keeps_its_spaces_and_quotes_and_may_continue_on_the_next_line() {
    String text =
        """
        cause: a
        clause: b
        retried sign: " "x" is "
          path "in (/\\S+)"
        """;
    Cause cause = CauseFile.parse(text.replace("\n", "\r\n"), List.of()).get(0);
    String line = "the \"x\" is in /data";
    assertThat(cause.keywords()).containsExactly(" \"x\" is ");
    assertThat(cause.in(line, line::contains, shown -> shown))
        .contains(new LoggedFault(cause, "/data", line, Cause.Weight.RETRIED));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sing: \"x\"",
        "sign: x",
        "sign: \"x\" matches \"y\"",
        "no key",
        "traits: NONE",
        "shared warning: NONE",
        "disk cause: none",
        "cause: without-clause",
        "cause: a\nclause: again"
      })
  void slip_is_refused(String slip) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CauseFile.parse("cause: a\nclause: b\n" + slip, List.of()));
  }

  @Test
  void disk_cause_needs_its_place() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CauseFile.parse("", List.of(FullVolume.CAUSE)))
        .withMessageContaining("full-volume");
  }

  @Test
  void sign_without_a_path_has_none_whichever_alternative_matches() {
    Cause cause =
        CauseFile.parse("cause: a\nclause: b\nsign: \"x\" matching \"one|two\"", List.of()).get(0);
    assertThat(cause.in("x two", "x two"::contains, shown -> shown))
        .map(LoggedFault::path)
        .contains("");
  }
}
