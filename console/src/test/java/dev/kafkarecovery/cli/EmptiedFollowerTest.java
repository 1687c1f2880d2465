package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 2 is live, and has deleted all its records up to offset 20. Its log has no epoch. */
final class EmptiedFollowerTest {
  @TempDir private Path folder;
  private OperationRig rig;
  private long followerStart = 20;
  private int fetchesFromFollower;

  @BeforeEach
  void serve_batches() throws IOException {
    rig = new OperationRig(folder);
    rig.cluster.logs((id, broker, offset, bytes) -> {
      fetchesFromFollower += broker == 2 ? 1 : 0;
      long start = broker == 2 ? followerStart : 0;
      ByteBuffer batches =
          offset < start ? ByteBuffer.allocate(0) : RestoreRig.plain(2, offset, "a").buffer();
      return Observed.known(new LogChunk(batches, start, 40));
    });
  }

  private static Partitions pay(long leaderStart, String log) {
    return partition("pay", 0).alive(1, leaderStart, log).alive(2, 20, "").dead(3).isr(3);
  }

  private void elect(Partitions offline) {
    rig.cluster.put(offline);
    assertThat(rig.tools.verb("elect --all-offline-partitions --yes --salvage-dir none").status())
        .isZero();
    rig.cluster.put(offline.leader(1).isr(1, 2).passedOn(1));
  }

  /** Makes broker 2 an in-sync follower of broker 1, with a log that begins at this offset. */
  private void follow(long start, int idleEpochs) {
    followerStart = start;
    rig.cluster.put(
        partition("pay", 0)
            .alive(1, "0:10 2:40")
            .alive(2, start, "2:40")
            .leader(1)
            .isr(1, 2)
            .passedOn(idleEpochs));
  }

  @Test
  void a_check_names_it_after_an_election_until_it_is_replaced() {
    elect(pay(0, "0:10 2:40"));
    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");

    followerStart = 0;

    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
  }

  @Test
  void it_is_named_only_once_it_has_followed_a_shorter_leader() {
    elect(pay(0, "0:10 2:15"));
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");

    followerStart = 15;

    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");
  }

  @ParameterizedTest
  @CsvSource({"0, false", "20, true", "30, false"})
  void after_a_return_it_is_named_if_it_still_begins_where_it_was_empty(long start, boolean named) {
    rig.cluster.put(partition("pay", 0).dead(1).alive(2, 20, "").isr(1));
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");

    follow(start, 1);

    assertThat(rig.tools.findings().contains("REPLICAS_FLAWED")).isEqualTo(named);
  }

  @ParameterizedTest
  @CsvSource({
    "2, 1, 0, false",
    "2, 1, 20, true",
    "2, 1, 30, false",
    "1, 1, 20, false",
    "1, 2, 20, true"
  })
  void the_loss_is_unknown_if_it_may_have_led_without_the_first_records_of_the_elected_log(
      int leader, int changes, long start, boolean unknown) {
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").alive(2, 20, "").onDisk(3, "0:10").isr(3));
    assertThat(rig.tools.verb("elect --all-offline-partitions --yes --salvage-dir none").status())
        .isZero();
    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(
            new LogChunk(RestoreRig.plain(2, Math.max(start, offset), "a").buffer(), start, 40)));
    rig.cluster.put(
        partition("pay", 0)
            .alive(1, start, "0:10 2:40")
            .alive(2, start, "0:10 2:40")
            .dead(3)
            .leader(leader)
            .isr(1, 2)
            .passedOn(changes - 1));

    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
    assertThat(rig.tools.verb("report --output json").tree().toString().contains("REPLICA_FLAWED"))
        .isEqualTo(unknown);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 2, 0, false",
    "0, 2, 1, true",
    "20, 2, 1, false",
    "0, 1, 1, false",
    "0, 1, 2, true"
  })
  void the_loss_is_unknown_if_it_was_in_sync_and_may_have_followed_a_stale_leader(
      long staleStart, int leader, int changes, boolean unknown) {
    checkBesideItsDisk(partition("pay", 0).alive(1, staleStart, staleStart == 0 ? "0:10" : ""));
    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(new LogChunk(RestoreRig.plain(3, 20, "a").buffer(), 20, 40)));
    rig.cluster.put(
        partition("pay", 0)
            .alive(1, 20, "3:40")
            .alive(2, 20, "3:40")
            .leader(leader)
            .isr(1, 2)
            .passedOn(changes - 1));

    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
    assertThat(unknownCauses()).isEqualTo(unknown ? List.of("EMPTIED_LOG_LED") : List.of());
  }

  @Test
  void the_loss_is_unknown_if_the_stale_replica_was_replaced_before_a_second_outage() {
    checkBesideItsDisk(partition("pay", 0).alive(1, "0:10"));
    Partitions second = partition("pay", 0).alive(2, 20, "3:40").onDisk(3, 20, "3:40");
    rig.cluster.put(second.isr(3).passedOn(3));
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");

    rig.cluster.put(
        partition("pay", 0)
            .alive(2, 20, "3:40")
            .alive(3, 20, "3:40")
            .leader(3)
            .isr(2, 3)
            .passedOn(4));

    assertThat(unknownCauses()).contains("EMPTIED_LOG_LED");
  }

  /** Runs a check while broker 2 is down as the last in-sync replica. */
  private void checkBesideItsDisk(Partitions stale) {
    rig.cluster.put(stale.onDisk(2, 20, "").isr(2).passedOn(1));
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
  }

  private List<String> unknownCauses() {
    return rig.tools
        .verb("check --output json")
        .tree()
        .at("/netResult/unknown")
        .findValuesAsText("cause");
  }

  /** Makes broker 1 the only in-sync replica, with a log that begins at this offset. */
  private void leadAlone(long start, int idleEpochs, boolean assigned) {
    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(new LogChunk(RestoreRig.plain(2, start, "a").buffer(), start, 40)));
    Partitions led =
        partition("pay", 0)
            .alive(1, start, start < 10 ? "0:10 2:40" : "2:40")
            .leader(1)
            .isr(1)
            .passedOn(idleEpochs);
    rig.cluster.put(assigned ? led.dead(2) : led);
  }

  private void electBesideItsDisk() {
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").onDisk(2, 20, "").isr(2));
    assertThat(rig.tools.verb("elect --all-offline-partitions --yes --salvage-dir none").status())
        .isZero();
  }

  @ParameterizedTest
  @CsvSource({"true, 15, 0", "true, 20, 0", "false, 20, 0", "false, 15, 2"})
  void the_loss_is_unknown_if_it_may_have_led_before_it_died_or_was_replaced(
      boolean assigned, long start, int daysLater) {
    electBesideItsDisk();
    leadAlone(start, 2, assigned);
    rig.now = rig.now.plus(Duration.ofDays(daysLater));

    assertThat(unknownCauses()).containsExactly("REPLICA_FLAWED");
  }

  @Test
  void a_purge_is_no_skip_once_a_check_has_seen_it_replaced() {
    electBesideItsDisk();
    leadAlone(0, 2, /* assigned= */ false);
    assertThat(unknownCauses()).isEmpty();

    leadAlone(15, 4, /* assigned= */ false);

    assertThat(unknownCauses()).isEmpty();
  }

  @Test
  void the_election_of_a_second_outage_counts_although_the_first_had_none() {
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").onDisk(2, 12, "").isr(2).passedOn(-1));
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
    electBesideItsDisk();

    leadAlone(15, 2, /* assigned= */ true);

    assertThat(unknownCauses()).contains("REPLICA_FLAWED");
  }

  @ParameterizedTest
  @CsvSource({"20, true, true", "15, true, true", "20, false, true", "0, true, false"})
  void days_later_a_check_names_it_unless_it_was_copied_again(
      long start, boolean newOutage, boolean named) {
    Partitions offline = partition("pay", 0).alive(1, "0:10").onDisk(2, 20, "").isr(2);
    rig.cluster.put(offline);
    assertThat(rig.recover().status()).isZero();
    follow(start, -1);

    rig.now = rig.now.plus(Duration.ofDays(2));
    if (newOutage) {
      rig.cluster.put(partition("later", 0).alive(1, "0:1").dead(3).isr(3));
    }
    rig.tools.verb("partitions --all-offline-partitions");

    assertThat(rig.tools.findings().contains("REPLICAS_FLAWED")).isEqualTo(named);
  }

  @Test
  void a_digest_of_old_journals_keeps_it() throws IOException {
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").onDisk(2, 20, "").isr(2));
    for (String topic : List.of("first", "second")) {
      for (int number = 0; number < 300; number++) {
        rig.cluster.put(partition(topic, number).alive(1, "0:5").elr(1));
      }
      assertThat(rig.recover().status()).isZero();
      rig.now = rig.now.plus(Duration.ofDays(100));
    }
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(files).anyMatch(file -> file.getFileName().toString().startsWith(".digest-"));
    }

    follow(20, -1);

    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");
  }

  /** Makes broker 2 begin at offset 0 again, with batches of epoch 0 up to this offset. */
  private void serveOldRecordsUntil(long end) {
    rig.cluster.logs((id, broker, offset, bytes) -> {
      int epoch = offset < (broker == 2 ? end : 10) ? 0 : 2;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, offset, "a").buffer(), 0, 40));
    });
  }

  /** Makes every replica serve epoch 0 up to this offset, and a newer epoch from there on. */
  private void serveEpochsAround(long oldEnd, int newer) {
    rig.cluster.logs((id, broker, offset, bytes) -> {
      int epoch = offset < oldEnd ? 0 : newer;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, offset, "a").buffer(), 0, 40));
    });
  }

  private void rejoin(int leader, long oldEnd) {
    serveOldRecordsUntil(oldEnd);
    rig.cluster.put(
        partition("pay", 0)
            .alive(1, "0:10 2:40")
            .alive(2, "0:%d 2:40".formatted(oldEnd))
            .leader(leader)
            .isr(1, 2)
            .passedOn(leader));
  }

  @ParameterizedTest
  @CsvSource({"1, 20, true", "2, 20, true", "1, 15, true", "1, 10, false", "2, 10, false"})
  void it_is_named_if_a_kill_undid_the_purge_and_it_kept_those_records(
      int leader, long oldEnd, boolean named) {
    electBesideItsDisk();

    rejoin(leader, oldEnd);

    assertThat(rig.tools.findings().contains("REPLICAS_FLAWED")).isEqualTo(named);
  }

  @ParameterizedTest
  @CsvSource({"15, true", "21, false"})
  void it_is_named_until_the_last_of_the_purged_records_is_deleted(long start, boolean named) {
    electBesideItsDisk();
    rejoin(1, 20);
    rig.tools.verb("check");

    rig.cluster.logs((id, broker, offset, bytes) -> {
      long first = Math.max(start, offset);
      int epoch = broker == 2 && first < 20 ? 0 : 2;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, first, "a").buffer(), start, 40));
    });

    assertThat(rig.tools.findings().contains("REPLICAS_FLAWED")).isEqualTo(named);
  }

  private void rejoinAndLeadAlone(long oldEnd, int idleEpochs) {
    serveOldRecordsUntil(oldEnd);
    rig.cluster.put(
        partition("pay", 0)
            .dead(1)
            .alive(2, "0:%d 2:40".formatted(oldEnd))
            .leader(2)
            .isr(2)
            .passedOn(idleEpochs));
  }

  @Test
  void a_leader_that_kept_purged_records_is_compared_once_the_other_replica_returns() {
    checkBesideItsDisk(partition("pay", 0).alive(1, "0:10"));
    rejoinAndLeadAlone(20, 2);
    rig.tools.verb("check");

    rejoin(2, 20);

    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");
  }

  @ParameterizedTest
  @CsvSource({"20, false, true", "20, true, true", "10, false, false", "10, true, false"})
  void the_loss_is_unknown_if_it_leads_alone_with_records_that_an_election_had_dropped(
      long oldEnd, boolean secondOutage, boolean unknown) {
    electBesideItsDisk();
    if (secondOutage) {
      String log = "0:%d 2:40".formatted(oldEnd);
      rig.cluster.put(partition("pay", 0).onDisk(1, "0:10 2:40").alive(2, log).isr(1).passedOn(1));
      rig.tools.verb("check");
    }

    rejoinAndLeadAlone(oldEnd, 3);

    assertThat(unknownCauses().contains("REPLICA_FLAWED")).isEqualTo(unknown);
  }

  @ParameterizedTest
  @CsvSource({"20, true", "10, false"})
  void the_loss_is_unknown_if_a_replica_leads_that_has_copied_its_purged_records(
      long oldEnd, boolean unknown) {
    electBesideItsDisk();
    serveEpochsAround(oldEnd, 2);
    String log = "0:%d 2:40".formatted(oldEnd);
    rig.cluster.put(
        partition("pay", 0).alive(2, log).alive(3, log).leader(3).isr(2, 3).passedOn(3));

    assertThat(unknownCauses().contains("REPLICA_FLAWED")).isEqualTo(unknown);
  }

  @ParameterizedTest
  @CsvSource({"20, true", "10, false"})
  void the_loss_is_unknown_if_it_leads_with_more_old_records_than_the_leader_before_it(
      long oldEnd, boolean unknown) {
    checkBesideItsDisk(partition("pay", 0).alive(1, "0:10"));
    rig.cluster.put(partition("pay", 0).alive(1, "0:10 3:40").dead(2).leader(1).isr(1).passedOn(1));
    rig.tools.verb("check");

    serveEpochsAround(oldEnd, 3);
    String log = "0:%d 3:40".formatted(oldEnd);
    rig.cluster.put(partition("pay", 0).dead(1).alive(2, log).leader(2).isr(2).passedOn(3));

    assertThat(unknownCauses().contains("REPLICA_FLAWED")).isEqualTo(unknown);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void a_leader_whose_batch_could_not_be_read_is_asked_again(int onlyReplica) {
    electBesideItsDisk();
    rig.cluster.logs(
        (id, broker, offset, bytes) -> Observed.unknown(Observed.Reason.FAILED, "refused"));
    rig.cluster.put(
        partition("pay", 0)
            .alive(onlyReplica, "0:20 2:40")
            .leader(onlyReplica)
            .isr(onlyReplica)
            .passedOn(3));
    rig.tools.verb("check");

    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(new LogChunk(RestoreRig.plain(0, offset, "a").buffer(), 0, 40)));

    assertThat(unknownCauses()).contains("REPLICA_FLAWED");
  }

  @ParameterizedTest
  @CsvSource({"20, 1, true", "20, 0, false", "10, 1, false"})
  void the_loss_is_unknown_if_it_has_its_purged_records_again_and_may_have_followed_a_stale_leader(
      long oldEnd, int changes, boolean unknown) {
    checkBesideItsDisk(partition("pay", 0).alive(1, "0:10"));

    serveEpochsAround(oldEnd, 3);
    String log = "0:%d 3:40".formatted(oldEnd);
    rig.cluster.put(
        partition("pay", 0).dead(1).alive(2, log).leader(2).isr(2).passedOn(changes - 1));

    assertThat(unknownCauses().contains("EMPTIED_LOG_LED")).isEqualTo(unknown);
  }

  /** Makes broker 1 lead from offset 0, with a newer epoch behind its old records. */
  private static Partitions backWith(long oldEnd) {
    String log = oldEnd == 0 ? "3:40" : "0:%d 3:40".formatted(oldEnd);
    return partition("pay", 0).alive(1, log).leader(1);
  }

  @ParameterizedTest
  @CsvSource({
    "20, 0, false, false",
    "20, 0, true, false",
    "0, 0, false, true",
    "0, 0, true, true",
    "10, 0, false, true",
    "20, 1, false, true"
  })
  void it_is_not_named_for_the_records_that_its_leader_had_purged_too(
      long oldEnd, int changes, boolean checkBetween, boolean named) {
    rig.cluster.put(partition("pay", 0).onDisk(1, 20, "").onDisk(2, 20, "").isr(1).passedOn(1));
    rig.tools.verb("check");
    if (checkBetween) {
      rig.cluster.put(backWith(oldEnd).onDisk(2, 20, "").isr(1).passedOn(changes - 1));
      rig.tools.verb("check");
    }

    rig.cluster.put(backWith(oldEnd).alive(2, 20, "3:40").isr(1, 2).passedOn(changes - 1));

    assertThat(rig.tools.findings().contains("REPLICAS_FLAWED")).isEqualTo(named);
    assertThat(unknownCauses().contains("REPLICA_FLAWED")).isEqualTo(named);
  }

  @ParameterizedTest
  @CsvSource({"0, 20, true", "20, 20, true", "20, 0, false"})
  void it_is_named_if_it_stayed_down_until_a_later_leader_began_earlier(
      long firstLeaderStart, long start, boolean named) {
    rig.cluster.put(partition("pay", 0).onDisk(1, 20, "").onDisk(2, 20, "").isr(1).passedOn(1));
    rig.tools.verb("check");
    String log = firstLeaderStart == 0 ? "0:20 3:40" : "3:40";
    rig.cluster.put(
        partition("pay", 0).alive(1, firstLeaderStart, log).dead(2).leader(1).isr(1).passedOn(-1));
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");

    follow(start, 3);

    assertThat(rig.tools.findings().contains("REPLICAS_FLAWED")).isEqualTo(named);
  }

  @Test
  void the_loss_is_unknown_if_it_stayed_down_beside_an_undone_purge_and_leads_later() {
    rig.cluster.put(partition("pay", 0).onDisk(1, 20, "").onDisk(2, 20, "").isr(1).passedOn(1));
    rig.tools.verb("check");
    rig.cluster.put(backWith(20).dead(2).isr(1).passedOn(-1));
    assertThat(unknownCauses()).isEmpty();

    rig.cluster.logs((id, broker, offset, bytes) ->
        Observed.known(new LogChunk(RestoreRig.plain(5, 20, "a").buffer(), 20, 40)));
    rig.cluster.put(
        partition("pay", 0).alive(1, 20, "5:40").alive(2, 20, "5:40").leader(2).isr(1, 2));

    assertThat(unknownCauses()).contains("REPLICA_FLAWED");
  }

  @Test
  void it_is_not_read_if_the_leader_has_deleted_the_same_records() {
    elect(pay(20, "2:40"));

    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
    assertThat(fetchesFromFollower).isZero();
  }
}
