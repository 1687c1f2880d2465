package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.log.ElectionTraceReader;
import dev.kafkarecovery.node.log.ServerLogSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MetadataElectionsTest {

  @TempDir private Path directory;

  private ElectionTraces read(String topic) {
    return read(topic, 99);
  }

  private ElectionTraces read(String topic, int leaderEpoch) {
    Path folder = MetadataElections.folder(Host.local(), directory).orElseThrow();
    return MetadataElections.read(Host.local(), folder, 1, List.of(health(topic, leaderEpoch)));
  }

  private static PartitionHealth health(String topic, int leaderEpoch) {
    return new PartitionHealth(
        new TopicPartition(topic, 0),
        MetadataLogWriter.id(topic).toString(),
        2,
        leaderEpoch,
        List.of(2),
        List.of(2),
        List.of(),
        Reassignment.NONE,
        OptionalInt.of(1),
        true,
        PartitionHealth.Service.READABLE,
        "");
  }

  private static long second(Optional<ElectionTraces.Time> time) {
    return Duration.between(MetadataLogWriter.START, time.orElseThrow().instant()).toSeconds();
  }

  private List<String> elections() {
    return read("orders").elections().stream()
        .map(one ->
            one.returned()
                ? "%d>%d returns".formatted(one.epoch(), one.leader())
                : "%d>%d of %s back %s"
                    .formatted(one.epoch(), one.leader(), one.lastInSync(), one.rejoined()))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          isr=3; leader=-1; isr=2 leader=2 recovering=1                                    | 1>2 of [3] back []
          isr=3; isr=2 leader=2 recovering=1; recovering=0; isr=2,3                        | 0>2 of [3] back [3]
          isr=3; isr=2 leader=2 recovering=1; leader=-1; isr=1 leader=1                    | 0>2 of [3] back [], 2>1 of [2] back []
          isr=3 elr=1; isr= elr=1,3 leader=-1 last=3; isr=2 leader=2 recovering=1 elr= last= | 1>2 of [1, 3] back []
          isr=3; isr=2 leader=2 recovering=1; recovering=0; isr=3 leader=3 recovering=1    | 0>2 of [3] back [], 1>3 of [2] back []
          isr=1,2 leader=2                                                                 |
          isr=3; leader=-1; leader=3                                                       |
          isr=3 elr=2; isr= elr=2,3 leader=-1; isr=2 elr=3 leader=2                        |
          isr= elr=3 leader=-1 last=3; elr=; isr=3 leader=3 recovering=1 last=             | 1>3 returns
          isr=3; isr=4 leader=4                                                            |
          isr=3; isr=2 leader=2 recovering=1; leader=-1; leader=2                          | 0>2 of [3] back []
          """)
  void only_a_replica_that_was_not_in_sync_is_elected_uncleanly(
      String changes, @Nullable String expected) throws IOException {
    try (MetadataLogWriter log = new MetadataLogWriter(directory)) {
      log.create("orders", 1);
      for (String change : changes.split("; ", -1)) {
        log.change("orders", 0, change);
      }
    }

    assertThat(String.join(", ", elections())).isEqualTo(expected == null ? "" : expected);
  }

  @Test
  void it_reaches_back_to_the_oldest_snapshot_that_the_log_continues() throws IOException {
    try (MetadataLogWriter log = new MetadataLogWriter(directory)) {
      log.create("orders", 1);
      log.snapshot(
          MetadataLogWriter.topic("orders"),
          MetadataLogWriter.partition("orders", 0, 3, 7, List.of(3), List.of(1)));
      log.change("orders", 0, "leader=-1");
      log.change("orders", 0, "isr=2 leader=2 recovering=1");
      log.snapshot(
          MetadataLogWriter.topic("orders"),
          MetadataLogWriter.partition("orders", 0, 2, 9, List.of(2), List.of()));
      log.idle();
    }
    Files.delete(directory.resolve("__cluster_metadata-0/00000000000000000000.log"));

    ElectionTraces found = read("orders");

    assertThat(elections()).containsExactly("8>2 of [1, 3] back []");
    ElectionTraces.Elected election = found.elections().get(0);
    assertThat(election.offlineSince()).contains(MetadataLogWriter.START.plusSeconds(2));
    assertThat(
            List.of(
                second(election.at()),
                second(found.searched().get(0).since()),
                second(found.searched().get(0).until())))
        .containsExactly(3L, 2L, 4L);
  }

  @Test
  void damage_ends_the_search_and_keeps_what_came_before() throws IOException {
    Path segment = directory.resolve("__cluster_metadata-0/00000000000000000000.log");
    try (MetadataLogWriter log = new MetadataLogWriter(directory)) {
      log.create("orders", 1);
      log.change("orders", 0, "isr=3");
      log.change("orders", 0, "isr=2 leader=2 recovering=1");
      for (int n = 0; n < 10; n++) {
        log.idle();
      }
    }
    byte[] bytes = Files.readAllBytes(segment);
    bytes[bytes.length - 250] ^= 1;
    Files.write(segment, bytes);

    assertThat(elections()).hasSize(1);
    assertThat(read("orders").searched().get(0).problem()).isNotEmpty();
  }

  @Test
  void the_log_of_another_cluster_counts_as_not_searched() throws IOException {
    try (MetadataLogWriter log = new MetadataLogWriter(directory)) {
      log.create("orders", 1);
    }

    assertThat(read("other").searched().get(0).problem()).isNotEmpty();
    assertThat(read("orders").searched().get(0).problem()).isEmpty();
  }

  @Test
  void a_copy_is_current_until_a_leader_changes() throws IOException {
    try (MetadataLogWriter log = new MetadataLogWriter(directory)) {
      log.create("orders", 1);
      log.change("orders", 0, "leader=2");
    }

    assertThat(read("orders", 1).searched().get(0).current()).isTrue();
    assertThat(read("orders", 2).searched().get(0).current()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"2, 1, 0, true", "2, 1, 5, false", "2, 3, 0, false", "3, 1, 0, false"})
  void last_known_leader_returns_when_the_last_elr_member_registers(
      int leader, int registers, int secondsLater, boolean returned) throws IOException {
    try (MetadataLogWriter log = new MetadataLogWriter(directory)) {
      log.create("orders", 1);
      log.change("orders", 0, "isr= elr=1 leader=-1 last=2");
      log.change("orders", 0, "isr=%d leader=%d recovering=1 elr= last=".formatted(leader, leader));
      for (int n = 0; n < secondsLater; n++) {
        log.idle();
      }
      log.register(registers, "disk");
    }

    assertThat(read("orders").elections())
        .map(ElectionTraces.Elected::returned)
        .containsExactly(returned);
  }

  @Test
  void a_failed_search_is_repeated_although_no_leader_has_changed() throws Exception {
    PartitionHealth orders = health("orders", 0);
    ClusterHealth health =
        new ClusterHealth(
            Snapshots.of("cluster", Instant.EPOCH, List.of(), 1, List.of(), List.of()),
            Map.of(orders.id(), orders),
            /* reassignmentsKnown= */ true,
            Set.of(),
            List.of(),
            Set.of(),
            Set.of());
    ElectionTraceReader reader =
        new ElectionTraceReader(
            () -> ServerLogSources.NONE, BrokerDisks.none(), List.of(directory));
    try (MetadataLogWriter log = new MetadataLogWriter(directory)) {
      log.create("other", 1);
      assertThat(reader.read(health).searched()).map(Searched::current).containsExactly(false);
      log.create("orders", 1);
    }

    assertThat(reader.read(health).searched()).map(Searched::current).containsExactly(true);
  }
}
