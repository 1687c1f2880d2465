package dev.kafkarecovery.tui.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.text.results.RecordTotalsText;
import dev.kafkarecovery.tui.presenter.RecordSum;
import dev.kafkarecovery.tui.terminal.Canvas;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RecordBarTest {
  private static final RecordTotals LEDGER =
      new RecordTotals(
          Map.of(
              RecordStatus.RESTORED,
              3_000_000_000_000L,
              RecordStatus.PENDING,
              1_000_000_000_000L,
              RecordStatus.ABANDONED,
              25L),
          Map.of(RecordTotals.Term.UNSAVED, 3L),
          List.of(),
          List.of(),
          Set.of());

  private static String draw(RecordsAtRisk offline, int width) {
    RecordBar bar =
        new RecordBar(
            new RecordSum(
                new RecordTotalsText(LEDGER).terms(RecordTotals.NONE, offline),
                offline.unknown(),
                ""));
    Canvas canvas = new Canvas(width, bar.height(width), /* ascii= */ true);
    var unused = bar.draw(canvas);
    return String.join("\n", canvas.lines());
  }

  @Test
  void shares_follow_the_counts_and_three_lost_records_among_trillions_stay_visible() {
    assertThat(draw(RecordsAtRisk.of(DataLoss.NONE), 196))
        .contains(" " + "=".repeat(10) + "#".repeat(28) + "_x ");
  }

  @Test
  void a_narrow_window_cuts_no_count_and_hides_no_unknown_part() {
    assertThat(draw(new RecordsAtRisk(7, 0, 0, 0, 0, false, true), 76))
        .contains(
            " .=##_x?????? ",
            ". 7 ",
            "= 1,000,000,000,000 ",
            "# 3,000,000,000,000 ",
            "_ 25 ",
            "x 3 ");
  }

  @Test
  void saved_records_of_internal_topics_are_named_apart() {
    assertThat(
            new RecordTotalsText(RecordTotals.NONE)
                .terms(RecordTotals.NONE, new RecordsAtRisk(50, 43, 0, 632, 0, false, false)))
        .map(RecordTotalsText.Part::count)
        .containsExactly(7L, 43L, 632L);
  }
}
