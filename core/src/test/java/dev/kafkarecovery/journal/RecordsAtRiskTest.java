package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.plan.DataLoss;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RecordsAtRiskTest {
  @Test
  void records_that_an_earlier_run_read_stay_current_while_their_disk_is_unread() {
    RecordTotals after =
        new RecordTotals(
            Map.of(), Map.of(RecordTotals.Term.ON_DISKS, 60L), List.of(), List.of(), Set.of());

    RecordsAtRisk risk =
        RecordsAtRisk.between(RecordTotals.NONE, after, DataLoss.NONE.withUnseen(3));

    assertThat(List.of(risk.unsaved(), risk.abandoned())).containsExactly(60L, 0L);
  }
}
