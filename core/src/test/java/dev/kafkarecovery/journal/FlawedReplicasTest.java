package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Brokers 1 and 2 have different records from offset 100 on. */
final class FlawedReplicasTest {
  private static final FlawedReplica ASSUMED = flawOf(1, Optional.of(true));
  private static final FlawedReplica SHOWN = flawOf(2, Optional.empty());

  private static FlawedReplica flawOf(int broker, Optional<Boolean> assumed) {
    return new FlawedReplica(
        new TopicPartition("orders", 0),
        "id",
        broker,
        6,
        /* compacted= */ false,
        100,
        120,
        OptionalInt.of(broker),
        assumed);
  }

  @Test
  void a_flaw_that_is_shown_replaces_the_one_that_was_assumed() {
    FlawedReplicas flaws = new FlawedReplicas();
    flaws.take(new IncidentEvent.ReplicaFlawed(ASSUMED, /* ended= */ false));
    assertThat(flaws.bestKnown(SHOWN)).isEqualTo(SHOWN);

    flaws.take(new IncidentEvent.ReplicaFlawed(SHOWN, /* ended= */ false));

    assertThat(flaws.all()).containsExactly(SHOWN);
    assertThat(flaws.bestKnown(ASSUMED)).isEqualTo(SHOWN);
  }
}
