package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.plan.DataLoss;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({"0:50 6:105, 0, 28", "0:50, 28, 0"})
  void beside_an_unread_log_only_records_of_the_newest_history_are_at_risk(
      String leader, long atRisk, long abandoned, @TempDir Path folder)
      throws InterruptedException {
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(Partitions.partition("orders", 0).alive(1, "0:50").dead(4).dead(3).isr(3));
    rig.elect();
    PartitionState again =
        Partitions.partition("orders", 0)
            .alive(1, leader)
            .alive(4, "0:78")
            .dead(3)
            .isr(3)
            .passedOn(9)
            .build();

    RecordsAtRisk risk =
        rig.context()
            .log()
            .history()
            .salvage()
            .ifElected(again, 1, DataLoss.of(again, 1, Set.of()));

    assertThat(List.of(risk.unsaved(), risk.abandoned())).containsExactly(atRisk, abandoned);
  }

  @Test
  void records_that_an_earlier_run_read_stay_at_risk_while_their_disk_is_unread(
      @TempDir Path folder) throws InterruptedException {
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(Partitions.partition("orders", 0).alive(1, "0:50").dead(4).dead(3).isr(3));
    rig.elect();
    Partitions again = Partitions.partition("orders", 0).alive(1, "0:50 6:60").isr(3).passedOn(9);
    PartitionReading read =
        PartitionReading.ofOffline(again.onDisk(3, "0:50 6:120").build(), ElectionSources.NONE)
            .orElseThrow();
    rig.context().log().record(List.of(new IncidentEvent.Read(read)));
    PartitionState unread =
        Partitions.partition("orders", 0).alive(1, "0:50 6:60").dead(3).isr(3).passedOn(9).build();

    RecordsAtRisk risk =
        rig.context()
            .log()
            .history()
            .salvage()
            .ifElected(unread, 1, DataLoss.of(unread, 1, Set.of()));

    assertThat(List.of(risk.unsaved(), risk.abandoned())).containsExactly(60L, 0L);
  }
}
