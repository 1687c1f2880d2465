package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.EpochEnd;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EpochBisectionTest {
  /** Batches of three records from offset 6, one for each of these epochs. */
  private static EpochEnd checked(EpochEnd claimed, int... epochs) {
    EpochBisection check = new EpochBisection(claimed);
    while (!check.done()) {
      long base = check.next() / 3 * 3;
      check.answer(6, base, base + 2, epochs[(int) base / 3 - 2]);
    }
    return check.result();
  }

  @Test
  void true_end_stays() {
    assertThat(checked(new EpochEnd(1, 12), 0, 1, 2)).isEqualTo(new EpochEnd(1, 12));
  }

  @Test
  void false_end_gives_way_to_the_last_epoch_that_is_not_newer() {
    assertThat(checked(new EpochEnd(3, 26), 0, 1, 1, 4, 4, 5, 5)).isEqualTo(new EpochEnd(1, 15));
  }

  @Test
  void epoch_that_the_log_never_had_ends_at_its_start() {
    assertThat(checked(new EpochEnd(1, 14), 2, 2, 2)).isEqualTo(new EpochEnd(1, 6));
  }

  @ParameterizedTest
  @CsvSource({"1, 12", "2, 6"})
  void the_last_batch_before_a_compacted_end_decides(int itsEpoch, long end) {
    EpochBisection check = new EpochBisection(new EpochEnd(1, 12));
    while (!check.done()) {
      if (check.next() < 6) {
        check.answer(0, 0, 5, 1);
      } else if (check.next() < 9) {
        check.answer(0, 6, 8, itsEpoch);
      } else {
        check.answer(0, 15, 17, 3);
      }
    }

    assertThat(check.result()).isEqualTo(new EpochEnd(1, end));
  }

  @Test
  void epoch_without_records_gives_way_to_the_one_that_ends_there() {
    assertThat(checked(new EpochEnd(3, 12), 0, 2, 4)).isEqualTo(new EpochEnd(2, 12));
  }
}
