package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SalvageLedgerTest {
  @Test
  void a_finished_save_counts_until_the_next_election_in_any_partition() {
    SalvageLedger ledger =
        IncidentHistory.of("", List.of(), List.of(), Instant.EPOCH, any -> false).salvage();
    ledger.take(new IncidentEvent.Collected(3, /* running= */ true, List.of()));
    assertThat(ledger.collectedSinceElection(3)).isFalse();

    ledger.take(new IncidentEvent.Collected(3, /* running= */ false, List.of()));
    assertThat(ledger.collectedSinceElection(3)).isTrue();
    assertThat(ledger.collectedSinceElection(2)).isFalse();

    ledger.electedByOthers();
    assertThat(ledger.collectedSinceElection(3)).isFalse();
  }
}
