package dev.kafkarecovery.plan;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PossibleCopyTest {
  private static PartitionState onDisk(int number, int inSync, Optional<Boolean> closedCleanly) {
    Replica.Storage storage =
        new Replica.Storage(
            "/d",
            1,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            closedCleanly,
            OptionalLong.empty(),
            Optional.empty(),
            Optional.of(new Replica.Dated(0, 1_000L * number)));
    return partition("pay", number)
        .dead(4)
        .onDisk(3, "0:10")
        .with(disk -> disk.withStorage(Optional.of(storage)))
        .isr(inSync)
        .build();
  }

  @Test
  void an_in_sync_log_is_in_doubt_unless_its_disk_is_shown_to_be_current() {
    List<PartitionState> all =
        List.of(
            onDisk(1, 3, Optional.empty()),
            onDisk(2, 3, Optional.of(true)),
            onDisk(3, 4, Optional.empty()));
    assertThat(PossibleCopy.in(all, Set.of()))
        .containsExactly(
            new PossibleCopy(
                3, List.of(all.get(0).id(), all.get(1).id()), Instant.ofEpochSecond(2)));
    assertThat(PossibleCopy.in(all, Set.of(3))).isEmpty();
  }
}
