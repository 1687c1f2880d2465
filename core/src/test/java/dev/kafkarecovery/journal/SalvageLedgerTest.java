package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RecordSpan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SalvageLedgerTest {
  @Test
  void a_finished_save_counts_until_the_next_election_in_any_partition() {
    SalvageLedger ledger = new SalvageLedger();
    ledger.take(new IncidentEvent.Collected(3, /* running= */ true, List.of()));
    assertThat(ledger.collectedSinceElection(3)).isFalse();

    ledger.take(new IncidentEvent.Collected(3, /* running= */ false, List.of()));
    assertThat(ledger.collectedSinceElection(3)).isTrue();
    assertThat(ledger.collectedSinceElection(2)).isFalse();

    ledger.electedByOthers(new TopicPartition("orders", 0), /* later= */ false);
    assertThat(ledger.collectedSinceElection(3)).isFalse();
  }

  @Test
  void a_save_counts_only_for_its_replica_and_its_outage() {
    TopicPartition id = new TopicPartition("orders", 0);
    SalvageLedger ledger = new SalvageLedger();
    ledger.take(
        new IncidentEvent.Saved(
            new RecordSpan(id, 3, 10, 20, 10, Optional.empty(), Optional.empty()), "/saved"));
    assertThat(ledger.savedInOutage(id, 3)).isTrue();
    assertThat(ledger.savedInOutage(id, 2)).isFalse();

    ledger.wentOffline(id);
    assertThat(ledger.savedInOutage(id, 3)).isFalse();
  }
}
