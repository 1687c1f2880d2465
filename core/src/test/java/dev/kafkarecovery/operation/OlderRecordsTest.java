package dev.kafkarecovery.operation;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.operation.salvage.SaveProposal;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OlderRecordsTest {
  @ParameterizedTest
  @CsvSource({"0, 0", "100, 1"})
  void records_before_the_log_start_are_named_unless_the_save_has_them(long from, int named)
      throws InterruptedException {
    PartitionState partition =
        partition("t", 0).alive(1, 40, "0:100").onDisk(3, "0:120").leader(1).isr(1).build();
    ClusterSnapshot snapshot =
        new FakeCluster(Clock.systemUTC())
            .snapshot(Targets.ALL_OFFLINE, Duration.ofSeconds(1))
            .with(List.of(partition));
    Removal removal =
        new Removal(
            partition,
            new PlannedElection(partition.id(), 1, Optional.empty(), ""),
            Map.of(3, from));

    SaveProposal proposal =
        new SaveProposal(
            snapshot,
            Set.of(3),
            List.of(removal),
            List.of(),
            0,
            List.of(),
            Map.of(),
            Map.of(),
            Set.of(),
            List.of(),
            0,
            false);

    assertThat(proposal.olderRecords(3)).hasSize(named);
  }
}
