package dev.kafkarecovery.plan;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.DiskHints;
import dev.kafkarecovery.node.disk.DiskWait;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExpiryTest {
  private static final TopicPolicy ONE_MINUTE =
      new TopicPolicy(false, false, false, OptionalLong.of(60_000), OptionalLong.empty());

  @ParameterizedTest
  @CsvSource({"61, 100", "59, 0"})
  void records_that_retention_took_from_a_live_replica_are_no_difference(
      int ageSeconds, long from) {
    PartitionState partition =
        partition("t", 0).alive(1, 100, "").onDisk(3, "0:120").isr(3).build();
    Instant written =
        Instant.ofEpochMilli(partition.log(3).orElseThrow().lastTimestampMs().orElseThrow());

    List<LogTail> tails =
        ReplicaDifferences.of(
                partition, new Expiry(Optional.of(ONE_MINUTE), written.plusSeconds(ageSeconds)))
            .tails();

    assertThat(tails).extracting(LogTail::from).containsExactly(from);
  }

  /** The disk has one segment, whose record at offset n has the timestamp 1,000 + n. */
  @ParameterizedTest
  @CsvSource({"61040, 0:100, 20", "61039, 0:100, 60", "61040, 0:40 2:100, 40"})
  void an_election_does_not_lose_what_has_expired_inside_a_segment(
      long now, String live, long lost, @TempDir Path folder) throws Exception {
    PartitionState offline = partition("t", 0).alive(1, 40, live).dead(3).isr(3).build();
    new DiskFolder(folder, 3, "cluster").log(offline).fill(0, 120);
    BrokerDisks disks = BrokerDisks.none();
    disks.add(folder.toString(), "cluster");
    PartitionState read =
        disks
            .addLogs(
                List.of(offline),
                Set.of(1),
                DiskHints.NONE,
                new ArrayList<>(),
                DiskWait.of(Duration.ofSeconds(30)))
            .get(0);

    PartitionState left =
        new Expiry(Optional.of(ONE_MINUTE), Instant.ofEpochMilli(now)).applyToDisks(read);

    assertThat(DataLoss.of(left, 1, Set.of()).lost()).hasValue(lost);
  }
}
