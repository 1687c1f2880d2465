package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent.LeaderVerified;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LossHintsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private static LeaderVerified verifiedIn(int leaderEpoch) {
    return new LeaderVerified(ORDERS, "id", leaderEpoch, List.of(1, 3), 100, List.of(), List.of());
  }

  @Test
  void a_new_incident_keeps_only_the_verifications_since_the_one_before() {
    LossHints hints = new LossHints();
    hints.take(verifiedIn(2), Instant.ofEpochSecond(10));
    hints.take(verifiedIn(5), Instant.ofEpochSecond(30));

    hints.forget(Instant.ofEpochSecond(20));

    assertThat(hints.verified(ORDERS)).containsExactly(verifiedIn(5));
  }
}
