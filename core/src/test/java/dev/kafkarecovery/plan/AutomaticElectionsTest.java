package dev.kafkarecovery.plan;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AutomaticElectionsTest {
  @Test
  void stale_brokers_are_named_only_where_kafka_elects_by_itself() {
    List<PartitionState> partitions =
        List.of(
            partition("a", 0).dead(1).dead(3).isr(3).build(),
            partition("b", 0).dead(2).dead(3).isr(3).build());

    assertThat(AutomaticElections.gaps(partitions, Set.of("a")))
        .extracting(MissingEvidence::subject)
        .containsExactly("1");
  }
}
