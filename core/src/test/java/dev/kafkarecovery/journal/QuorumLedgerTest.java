package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class QuorumLedgerTest {
  private final QuorumLedger ledger = new QuorumLedger();

  private void see(boolean active, int second) {
    ledger.news(active).forEach(event -> ledger.take(event, Instant.ofEpochSecond(second)));
  }

  @Test
  void an_outage_lasts_from_its_first_sighting_to_the_first_of_a_leader() {
    see(/* active= */ true, 1);
    see(/* active= */ false, 2);
    see(/* active= */ false, 3);
    see(/* active= */ true, 4);
    see(/* active= */ true, 5);
    assertThat(ledger.summary().outages())
        .containsExactly(
            new QuorumLedger.Outage(
                Instant.ofEpochSecond(2), Optional.of(Instant.ofEpochSecond(4))));
  }

  @Test
  void a_lost_topic_is_remembered_after_its_logs_were_moved_aside() {
    ledger.take(new IncidentEvent.QuorumRebuilt(1, 3, 90, Set.of("late"), Set.of()), Instant.EPOCH);
    var later = new IncidentEvent.QuorumRebuilt(2, 3, 90, Set.of(), Set.of());
    assertThat(ledger.news(later)).isEmpty();
    ledger.take(later, Instant.EPOCH);
    assertThat(ledger.summary().rebuilt())
        .contains(new IncidentEvent.QuorumRebuilt(1, 3, 90, Set.of("late"), Set.of()));
  }
}
