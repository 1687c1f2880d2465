package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link RandomAdviceIT} recognises a wrong sum. */
final class AdviceCountTest {
  private static final AdviceCount COUNT =
      new AdviceCount(
          /* putBack= */ 80,
          /* elsewhere= */ 20,
          /* lost= */ 50,
          /* destroyed= */ 5,
          /* undecided= */ 0);

  @ParameterizedTest
  @CsvSource({
    "complete, 80, 20, 55, EXACT, ''",
    "complete, 80, 26, 49, COMPLETE, the sum shows less loss than there is",
    "complete, 80, 0, 55, COMPLETE, the sum shows less loss than there is",
    "complete, 80, 20, 50, COMPLETE, the sum leaves out records that the damage destroyed",
    "complete unflushed, 80, 20, 50, COMPLETE, ''",
    "'', 80, 0, 0, INCOMPLETE, ''",
    "'', 81, 20, 55, INCOMPLETE, the sum shows more put back than is there",
    "'', 80, 20, 56, INCOMPLETE, the sum shows an exact loss that did not happen",
    "complete bound, 80, 20, 56, COMPLETE, ''"
  })
  void judges_a_sum(
      String flags, long putBack, long saved, long lost, AdviceCount.Grade grade, String fault) {
    NetSum sum =
        new NetSum(
            "",
            flags.contains("complete"),
            flags.contains("bound"),
            flags.contains("unflushed"),
            OptionalLong.of(0),
            saved,
            putBack,
            0,
            OptionalLong.of(lost),
            OptionalLong.of(0));

    assertThat(String.join("; ", COUNT.refute(sum))).isEqualTo(fault);
    assertThat(COUNT.grade(sum)).isEqualTo(grade);
  }
}
