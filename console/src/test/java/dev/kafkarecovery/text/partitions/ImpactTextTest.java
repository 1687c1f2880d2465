package dev.kafkarecovery.text.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.plan.DataLoss;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ImpactTextTest {
  private static final DataLoss COUNTED =
      new DataLoss(OptionalLong.of(28), 0, 0, 90, List.of(), List.of());

  @Test
  void the_count_of_revived_records_is_open_beside_an_unread_log_or_an_uncounted_election() {
    assertThat(ImpactText.revived(COUNTED).orElseThrow()).contains("90").doesNotContain("more");
    for (DataLoss open :
        List.of(COUNTED.withUnseen(4), DataLoss.sum(List.of(COUNTED, DataLoss.UNKNOWN)))) {
      assertThat(ImpactText.revived(open).orElseThrow()).contains("90", "more");
    }
  }
}
