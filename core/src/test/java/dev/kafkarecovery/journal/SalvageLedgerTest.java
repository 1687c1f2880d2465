package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Partitions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void a_tail_counts_as_served_only_under_the_leader_that_was_shown_to_have_it(@TempDir Path folder)
      throws InterruptedException {
    RepairRig rig = new RepairRig(folder);
    Partitions logs =
        Partitions.partition("orders", 0).alive(1, "0:100").alive(2, "0:120 1:130").dead(3).isr(3);
    PartitionState longer = Partitions.partition("orders", 0).onDisk(3, "0:150").build();
    LogTail tail = LogTail.of(longer, longer.replica(3).orElseThrow(), 100);
    rig.cluster.put(logs);
    rig.elect();
    int leaderEpoch = rig.cluster.state(tail.id()).leaderEpoch();

    SalvageLedger ledger = rig.context().log().history().salvage();

    assertThat(ledger.servedUntil(tail, leaderEpoch)).isEqualTo(120);
    assertThat(ledger.servedUntil(tail, leaderEpoch + 1)).isEqualTo(100);
  }
}
