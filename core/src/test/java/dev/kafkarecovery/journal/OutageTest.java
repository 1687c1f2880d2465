package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.ledger.RecordLedger;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OutageTest {
  @ParameterizedTest
  @CsvSource({"0, 4", "4, 0"})
  void a_return_counts_once_what_its_followers_were_seen_to_truncate(long lost, long abandoned) {
    DataLoss seen = new DataLoss(OptionalLong.of(0), 0, 4, 0, List.of(), List.of());
    Outage returned =
        new Outage(
            0,
            1,
            Outage.State.RETURNED,
            Instant.EPOCH,
            Optional.empty(),
            OptionalInt.of(1),
            Optional.empty(),
            Optional.empty(),
            "",
            Optional.of(Impact.of(seen)),
            Optional.empty());
    RecordLedger.Cut cut =
        new RecordLedger.Cut(
            /* read= */ true,
            /* compared= */ true,
            OffsetSet.of(0, 10, 10 + lost),
            0,
            Map.of(),
            Set.of(),
            /* sparse= */ false);

    DataLoss loss = returned.judgedBy(cut).impact().orElseThrow().loss();

    assertThat(List.of(loss.lost().orElseThrow(), loss.abandoned()))
        .containsExactly(lost, abandoned);
  }
}
