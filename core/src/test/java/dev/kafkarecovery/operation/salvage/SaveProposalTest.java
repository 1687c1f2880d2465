package dev.kafkarecovery.operation.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.fake.Snapshots;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SaveProposalTest {
  @ParameterizedTest
  @CsvSource({"4, true, true", "3, true, false", "4, false, false"})
  void only_the_disk_of_another_broker_that_serves_may_stay_unread(
      String broker, boolean live, boolean whole) {
    MissingEvidence unread =
        new MissingEvidence(
            MissingEvidence.Kind.LOG_DIRS,
            broker,
            live ? MissingEvidence.LIVE : "it is not responding");
    ClusterSnapshot snapshot =
        Snapshots.of("c", Instant.EPOCH, List.of(), 1, List.of(), List.of(unread));

    SaveProposal ofBroker3 =
        new SaveProposal(
            snapshot, Set.of(3), List.of(), List.of(), 0, List.of(), Map.of(), Map.of(), Set.of(),
            List.of(), 0, false);

    assertThat(ofBroker3.whole()).isEqualTo(whole);
  }
}
