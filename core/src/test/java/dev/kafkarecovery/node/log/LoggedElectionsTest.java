package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ElectionTraces;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoggedElectionsTest {

  private static final String CHANGE =
      "[2026-11-29 12:00:00,000] INFO [QuorumController id=100] UNCLEAN partition change for a.b-c-0 with topic ID AAAAAAAAAAAAAAAAAAAAAQ: ";

  private static ElectionTraces read(String... lines) {
    ServerLog log = Logs.only(lines);
    return log.elections(3);
  }

  private static String truncating(int second, int offset, int epoch) {
    return "[2026-11-29 12:00:%02d,000] INFO [ReplicaFetcher replicaId=3, leaderId=2, fetcherId=0] Truncating partition t-0 with TruncationState(offset=%d, completed=true) due to leader epoch and offset EpochEndOffset(errorCode=0, partition=0, leaderEpoch=%d, endOffset=%d)"
        .formatted(second, offset, epoch, offset);
  }

  private static String loaded(String folder, int end) {
    return "[2026-11-29 12:00:00,000] INFO Completed load of Log(dir=/d/%s, topicId=AAAAAAAAAAAAAAAAAAAAAQ, topic=t, partition=0, highWatermark=0, lastStableOffset=0, logStartOffset=0, logEndOffset=%d) with 1 segments"
        .formatted(folder, end);
  }

  private static List<String> truncations(String... lines) {
    return read(lines).truncations().stream()
        .map(one ->
            "epoch %d: %d-%d, committed %d"
                .formatted(one.epoch(), one.from(), one.to(), one.committed()))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          isr: [3] -> [2], leader: -1 -> 2, leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 4 -> 5                        | 4>2 of [3]
          isr: [] -> [2], leader: -1 -> 2, leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 4 -> 5, elr: [3, 4] -> []      | 4>2 of [3, 4]
          isr: [] -> [3], leader: -1 -> 3, leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 4 -> 5, lastKnownElr: [3] -> [] |
          replicas: [4, 3] -> [4], isr: [3] -> [4], leader: 3 -> 4, leaderEpoch: 4 -> 5                                              |
          isr: [2] -> [1], leader: 2 -> 1, leaderEpoch: 4 -> 5                                                                       | 4>1 of [2]
          leader: -1 -> 2, leaderEpoch: 6 -> 7                                                                                       |
          leader: 2 -> -1, leaderEpoch: 5 -> 6                                                                                       |
          """)
  void a_change_that_kafka_calls_unclean_is_judged_by_its_differences(
      String changes, @Nullable String expected) {
    assertThat(read(CHANGE + changes).elections())
        .map(one ->
            "%s %d>%d of %s".formatted(one.id(), one.epoch(), one.leader(), one.lastInSync()))
        .isEqualTo(expected == null ? List.of() : List.of("a.b-c-0 " + expected));
  }

  @Test
  void a_time_without_a_zone_is_not_taken_for_utc() {
    String change =
        "isr: [3] -> [2], leader: -1 -> 2, leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 4 -> 5";
    ElectionTraces found = read(CHANGE + change, CHANGE.replace(",000]", ",000+01:00]") + change);

    assertThat(found.elections())
        .map(one -> one.at().orElseThrow())
        .containsExactly(
            new ElectionTraces.Time(Instant.parse("2026-11-29T12:00:00Z"), false),
            new ElectionTraces.Time(Instant.parse("2026-11-29T11:00:00Z"), true));
  }

  @Test
  void the_steps_of_one_truncation_are_joined_and_bounded_by_the_loaded_end() {
    assertThat(
            truncations(
                loaded("t-0", 150),
                loaded("t-0.0123-stray", 900),
                truncating(1, 120, 4),
                "[2026-11-29 12:00:01,000] WARN Truncating t-0 to offset 120 below high watermark 140",
                truncating(2, 100, 2),
                truncating(40, 300, 6),
                "[2026-11-29 12:00:40,000] WARN Truncating t-0 to offset 300 below high watermark 310"))
        .containsExactly("epoch 4: 100-150, committed 140", "epoch 6: 300-310, committed 310");
  }

  @Test
  void a_truncation_that_removes_nothing_known_is_none() {
    assertThat(
            truncations(
                loaded("t-0", 100),
                truncating(1, 100, 0),
                "WARN Truncating future t-0 to offset 5 below high watermark 100"))
        .isEmpty();
  }

  @Test
  void truncations_in_a_log_of_several_nodes_are_left_out() {
    ElectionTraces found =
        read("INFO [BrokerServer id=4] Starting broker", loaded("t-0", 150), truncating(1, 100, 0));

    assertThat(found.truncations()).isEmpty();
    assertThat(found.searched().get(0).problem()).isNotEmpty();
  }

  @Test
  void with_zookeeper_a_restart_of_the_elected_leader_is_no_second_election() {
    String line =
        "INFO Changed partition t-0 from OfflinePartition to OnlinePartition with state LeaderAndIsr(leader=%d, leaderEpoch=%d, isrWithBrokerEpoch=List(), leaderRecoveryState=%s, partitionEpoch=9)";

    ElectionTraces found =
        read(
            line.formatted(3, 1, "RECOVERED"),
            line.formatted(2, 3, "RECOVERING"),
            line.formatted(2, 5, "RECOVERING"),
            line.formatted(1, 7, "RECOVERING"));

    assertThat(found.elections())
        .map(one -> "%d>%d of %s".formatted(one.epoch(), one.leader(), one.lastInSync()))
        .containsExactly("2>2 of []", "6>1 of [2]");
    assertThat(
            read(
                    line.formatted(2, 3, "RECOVERING"),
                    line.replace("Offline", "New").formatted(2, 0, "RECOVERED"))
                .elections())
        .isEmpty();
  }

  @Test
  void last_known_leader_returns_when_the_last_elr_member_registers() {
    String change =
        CHANGE
            + "isr: [] -> [2], leader: -1 -> 2, leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 2 -> 3, elr: [1] -> [], lastKnownElr: [2] -> []";
    String start =
        "[2026-11-29 12:00:00,001] INFO [QuorumController id=100] Replayed RegisterBrokerRecord establishing a new incarnation of broker 1: RegisterBrokerRecord(brokerId=1)";

    assertThat(read(change).elections().get(0).returned()).isFalse();
    assertThat(read(change, start).elections().get(0).returned()).isTrue();
  }
}
