package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeTopics;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader has lost offsets 3 to 5, which only the disk of broker 3 still has. */
final class LeaderHolesTest {
  @TempDir private Path folder;
  private OperationRig rig;
  private final Set<Integer> withHole = new HashSet<>(Set.of(1));
  private long corrupt = -1;
  private boolean refused;
  private boolean followerDiffers;

  /** The key of each of the first offsets. A capital is a tombstone. */
  private String keys = "";

  @BeforeEach
  void stop_broker_3() throws IOException {
    rig = new OperationRig(folder);
    Partitions pay = partition("pay", 0).alive(1, "0:10").onDisk(3, "0:20").leader(1).isr(1);
    rig.cluster.put(pay);
    new DiskFolder(folder.resolve("data"), 3, FakeCluster.ID).log(pay.build()).fill(0, 20);
    setCompacted(false);
    rig.cluster.logs((id, broker, offset, bytes) -> read(broker, offset));
  }

  private void addFollowerFrom(long start) {
    rig.cluster.put(
        partition("pay", 0)
            .alive(1, "0:10")
            .alive(2, start, "0:10")
            .onDisk(3, "0:20")
            .leader(1)
            .isr(1, 2));
  }

  private void setRetention(long ms) {
    rig.cluster
        .topicPolicies()
        .put(
            "pay", new TopicPolicy(false, false, false, OptionalLong.of(ms), OptionalLong.empty()));
  }

  private void setCompacted(boolean compacted) {
    rig.cluster
        .topicPolicies()
        .put(
            "pay",
            new TopicPolicy(compacted, false, false, OptionalLong.empty(), OptionalLong.empty()));
  }

  private Observed<LogChunk> read(int broker, long offset) {
    if (refused && broker == 1) {
      return Observed.unknown(Observed.Reason.FAILED, "refused");
    }
    if (offset >= 30) {
      return Observed.known(new LogChunk(ByteBuffer.allocate(0), 0, 30));
    }
    long start =
        rig.cluster.state(RestoreRig.PAY).log(broker).map(ReplicaLog::startOffset).orElse(0L);
    if (offset < start) {
      return Observed.known(new LogChunk(ByteBuffer.allocate(0), start, 30));
    }
    long first = withHole.contains(broker) && offset >= 3 ? Math.max(6, offset) : offset;
    int epoch = followerDiffers && broker == 2 && first == 7 ? 1 : 0;
    ByteBuffer batch =
        MemoryRecords.withRecords(first, Compression.NONE, epoch, record(first)).buffer();
    if (broker == 1 && first == corrupt) {
      batch.put(batch.limit() - 2, (byte) 7);
    }
    return Observed.known(new LogChunk(batch, 0, Long.MAX_VALUE));
  }

  private SimpleRecord record(long offset) {
    byte[] key = {
      (byte) (offset < keys.length() ? Character.toLowerCase(keys.charAt((int) offset)) : 'z')
    };
    boolean tombstone = offset < keys.length() && Character.isUpperCase(keys.charAt((int) offset));
    return new SimpleRecord(1, key, tombstone ? null : new byte[1]);
  }

  private JsonNode save(String... options) {
    return rig.tools
        .verb("save @saved --log-dirs 3=@data --output json", options)
        .tree()
        .get("result");
  }

  private int records(String... options) {
    return save(options).at("/contents/records").asInt();
  }

  @Test
  void the_offered_verification_saves_from_the_hole_on_and_a_later_save_keeps_that() {
    assertThat(save().at("/volumes/0/text").asText()).contains("pay-0", "--verify-leaders");
    assertThat(records("--verify-leaders")).isEqualTo(17);
    assertThat(records()).isEqualTo(17);
    assertThat(rig.tools.verb("check --output json").tree().at("/netResult/counted/saved").asInt())
        .isEqualTo(13);
  }

  @Test
  void a_gap_that_the_disk_has_too_is_named_and_saves_nothing() {
    withHole.add(3);
    assertThat(records("--verify-leaders")).isEqualTo(10);
    assertThat(rig.tools.verb("save @saved --log-dirs 3=@data --verify-leaders").out())
        .contains("offsets 3 to 5");
    assertThat(
            rig.tools.verb("check --output json").tree().get("netResult").findValuesAsText("cause"))
        .containsExactly("OFFSETS_SKIPPED");
  }

  @Test
  void a_corrupt_batch_counts_in_a_compacted_topic() {
    setCompacted(true);
    corrupt = 8;
    assertThat(records("--verify-leaders")).isEqualTo(12);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void after_an_outage_a_move_offers_the_full_read_despite_a_follower(boolean outage) {
    if (outage) {
      rig.cluster.put(
          partition("pay", 0).alive(1, "0:10").alive(2, "0:3").onDisk(3, "0:20").isr(3));
      assertThat(rig.recover("--lost-brokers", "3").status()).isZero();
    }
    addFollowerFrom(0);

    Rig.Run move =
        rig.tools.verb(
            "repair replicas --lost-brokers 3 --lower-replication-factor --log-dirs 3=@data --dry-run");

    assertThat((move.out() + move.err()).contains("--verify-leaders")).isEqualTo(outage);
  }

  @Test
  void a_leader_that_was_not_read_keeps_the_volume() {
    refused = true;
    JsonNode result = save("--verify-leaders");
    assertThat(result.at("/volumes/0/state").asText()).isEqualTo("UNVERIFIED");
    assertThat(result.get("complete").asBoolean()).isFalse();
  }

  @Test
  void a_hole_that_the_console_found_outlasts_a_check() throws Exception {
    assertThat(records()).isEqualTo(10);
    HeadlessConsole console = rig.console("--log-dirs", "3=@data", "--lost-brokers", "3");
    assertThat(console.select("Verify leaders")).doesNotContain("can be released");
    console.press("c", "y");
    assertThat(rig.tools.findings()).contains("UNSAVED_RECORDS");
    assertThat(records()).isEqualTo(17);
  }

  @Test
  void a_save_of_a_longer_log_keeps_the_saved_hole() {
    assertThat(records("--verify-leaders")).isEqualTo(17);
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").onDisk(3, "0:25").leader(1).isr(1));
    assertThat(records()).isEqualTo(22);
  }

  @Test
  void a_flawed_leader_keeps_the_loss_unknown() {
    assertThat(records("--verify-leaders")).isEqualTo(17);
    JsonNode unknown = rig.tools.verb("check --output json").tree().at("/netResult/unknown");
    assertThat(unknown.findValuesAsText("cause")).containsExactly("REPLICA_FLAWED");
    assertThat(unknown.at("/0/brokers")).hasToString("[1]");
  }

  @ParameterizedTest
  @CsvSource({"false, REPLICAS_FLAWED", "true, NOT_RESTORED"})
  void a_saved_hole_is_restored_only_if_the_replica_that_joins_has_it_too(
      boolean copied, String firstStep) {
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").onDisk(3, "0:10").leader(1).isr(1));
    assertThat(records("--verify-leaders")).isEqualTo(7);
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED", "HOLES_UNSAVED");
    if (copied) {
      withHole.add(3);
    }

    rig.cluster.put(partition("pay", 0).alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3));

    assertThat(rig.tools.verb("check --output json").tree().at("/steps/0/finding").asText())
        .isEqualTo(firstStep);
  }

  @Test
  void damage_that_the_leader_reports_is_saved_too() {
    rig.cluster.logs((id, broker, offset, bytes) ->
        broker == 1 && offset == 2 ? LogChunk.CORRUPT : read(broker, offset));
    assertThat(records("--verify-leaders")).isEqualTo(18);
  }

  @ParameterizedTest
  @CsvSource({"abcdefdef, 10", "abcdefde, 17", "abcdDee, 10", "abcAeee, 17", "abcAeeea, 10"})
  void a_gap_in_a_compacted_topic_is_a_hole_if_it_changes_a_key(String written, int saved) {
    setCompacted(true);
    keys = written;
    assertThat(records("--verify-leaders")).isEqualTo(saved);
  }

  @Test
  void a_leader_is_verified_once_for_each_epoch() {
    withHole.clear();
    assertThat(save("--verify-leaders").at("/volumes/0/text").asText())
        .doesNotContain("--verify-leaders");
    refused = true;
    assertThat(save("--verify-leaders").get("complete").asBoolean()).isTrue();

    rig.cluster.lead(new TopicPartition("pay", 0), OptionalInt.of(1));
    assertThat(save().at("/volumes/0/text").asText()).contains("--verify-leaders");
  }

  @Test
  void a_log_that_was_saved_whole_leaves_the_sum_open() {
    assertThat(records()).isEqualTo(10);
    assertThat(rig.tools.verb("save @whole --whole-logs --log-dirs 3=@data").status()).isZero();
    JsonNode net = rig.tools.verb("check --output json").tree().get("netResult");
    assertThat(net.findValuesAsText("cause")).containsExactly("WHOLE_LOGS_NOT_COMPARED");
  }

  @ParameterizedTest
  @CsvSource({"false, UNVERIFIED", "true, RELEASABLE"})
  void a_hole_of_the_follower_alone_keeps_the_volume(boolean leaderToo, String volume) {
    withHole.clear();
    withHole.addAll(leaderToo ? Set.of(1, 2) : Set.of(2));
    addFollowerFrom(0);
    assertThat(save("--verify-leaders").at("/volumes/0/state").asText()).isEqualTo(volume);
  }

  @ParameterizedTest
  @CsvSource({"1, 17", "3, 17", "0, 10"})
  void a_disk_is_saved_from_where_it_or_its_leader_failed_to_truncate(int flawed, int saved) {
    rig.cluster.put(
        partition("pay", 0)
            .alive(1, "0:3 2:10")
            .onDisk(3, flawed == 3 ? "0:6 2:20" : "0:3 2:20")
            .leader(1)
            .isr(1));
    rig.cluster.logs((id, broker, offset, bytes) -> {
      int epoch = offset < (broker == flawed ? 6 : 3) ? 0 : 2;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, offset, "a").buffer(), 0, 20));
    });

    assertThat(records("--verify-leaders")).isEqualTo(saved);
    JsonNode net = rig.tools.verb("check --output json").tree().get("netResult");
    assertThat(net.findValuesAsText("cause").contains("REPLICA_FLAWED")).isEqualTo(flawed == 1);
  }

  @Test
  void a_disk_without_its_older_epochs_is_read_once_to_find_where_it_differs() {
    rig.cluster.put(partition("pay", 0).alive(1, "0:3 2:10").onDisk(3, "2:20").leader(1).isr(1));
    List<Long> readOfDisk = new ArrayList<>();
    rig.cluster.logs((id, broker, offset, bytes) -> {
      if (broker == 3) {
        readOfDisk.add(offset);
      }
      int epoch = offset < 3 ? 0 : 2;
      int own = broker == 3 && offset == 2 ? 1 : epoch;
      return Observed.known(new LogChunk(RestoreRig.plain(own, offset, "a").buffer(), 0, 20));
    });

    assertThat(records("--verify-leaders")).isEqualTo(18);
    assertThat(readOfDisk).containsOnlyOnce(1L);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void a_follower_that_returns_with_its_dropped_records_is_named_once_it_is_in_sync(
      boolean keeps, boolean atOnce) {
    withHole.clear();
    assertThat(records()).isEqualTo(10);
    rig.cluster.logs((id, broker, offset, bytes) -> {
      int epoch = offset < 10 || (keeps && broker == 3) ? 0 : 2;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, offset, "a").buffer(), 0, 30));
    });
    Partitions back = partition("pay", 0).alive(1, "0:10 2:30").alive(3, "0:10 2:30").leader(1);
    if (!atOnce) {
      rig.cluster.put(back.isr(1));
      assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
    }

    rig.cluster.put(back.isr(1, 3));

    assertThat(rig.tools.findings().contains("REPLICAS_FLAWED")).isEqualTo(keeps);
  }

  @Test
  void a_returned_follower_that_does_not_answer_is_compared_by_a_later_check() {
    withHole.clear();
    assertThat(records()).isEqualTo(10);
    rig.cluster.put(
        partition("pay", 0).alive(1, "0:10 2:30").alive(3, "0:10 2:30").leader(1).isr(1, 3));
    rig.cluster.logs((id, broker, offset, bytes) -> {
      if (refused && broker == 3) {
        return Observed.unknown(Observed.Reason.NOT_RESPONDING, "");
      }
      int epoch = offset < 10 || broker == 3 ? 0 : 2;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, offset, "a").buffer(), 0, 30));
    });
    refused = true;
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");

    refused = false;

    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");
  }

  @Test
  void records_that_a_restore_found_in_a_flawed_leader_are_pending_again_after_its_replacement() {
    withHole.clear();
    assertThat(records()).isEqualTo(10);
    FakeTopics leader = rig.cluster.topicClient();
    leader.create(RestoreRig.PAY, rig.cluster.state(RestoreRig.PAY).topicId(), 0);
    for (long offset = 0; offset < 20; offset++) {
      leader.put(
          RestoreRig.PAY, MemoryRecords.withRecords(offset, Compression.NONE, 0, record(offset)));
    }
    assertThat(rig.tools.verb("restore @saved --yes --new-timestamps").status()).isZero();
    assertThat(leader.produced(RestoreRig.PAY)).isEmpty();
    assertThat(rig.tools.findings()).doesNotContain("NOT_RESTORED");
    rig.cluster.logs((id, broker, offset, bytes) -> {
      int epoch = offset < 10 || broker == 1 ? 0 : 2;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, offset, "a").buffer(), 0, 30));
    });
    rig.cluster.put(
        partition("pay", 0)
            .alive(1, "0:20 2:30")
            .alive(2, "0:10 2:30")
            .dead(3)
            .leader(1)
            .isr(1, 2)
            .passedOn(3));
    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");

    rig.cluster.put(
        partition("pay", 0).dead(1).alive(2, "0:10 2:30").dead(3).leader(2).isr(2).passedOn(4));

    assertThat(rig.tools.findings()).contains("NOT_RESTORED");
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 0", "2, 2, 10", "1, 1, 10"})
  void a_restore_waits_while_a_leader_that_failed_to_truncate_can_be_replaced(
      int flawed, int inSync, int restored) {
    rig.cluster.logs((id, broker, offset, bytes) -> {
      int epoch = broker != 3 && broker != flawed && offset >= 3 ? 2 : 0;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, offset, "a").buffer(), 0, 20));
    });
    assertThat(records()).isEqualTo(10);
    addFollowerFrom(0);
    assertThat(rig.tools.verb("save @other --log-dirs 3=@data --verify-leaders").status()).isOne();
    if (inSync == 1) {
      rig.cluster.put(partition("pay", 0).alive(1, "0:10").dead(2).dead(3).leader(1).isr(1));
    }
    FakeTopics leader = rig.cluster.topicClient();
    leader.create(RestoreRig.PAY, rig.cluster.state(RestoreRig.PAY).topicId(), 0);
    leader.put(RestoreRig.PAY, RestoreRig.plain(0, 0, "b b b b b b b b b b"));

    Rig.Run restore = rig.tools.verb("restore @saved --yes --new-timestamps");

    assertThat(leader.produced(RestoreRig.PAY)).as(restore.out() + restore.err()).hasSize(restored);
    assertThat(restore.status()).isEqualTo(restored == 0 ? 1 : 0);
  }

  @Test
  void a_cleaned_disk_whose_epoch_ends_at_its_next_batch_does_not_differ() {
    setCompacted(true);
    rig.cluster.put(
        partition("pay", 0).alive(1, "0:3 2:10").onDisk(3, "0:6 2:20").leader(1).isr(1));
    rig.cluster.logs((id, broker, offset, bytes) -> {
      long first = broker == 3 && offset >= 3 ? Math.max(6, offset) : offset;
      return Observed.known(
          new LogChunk(RestoreRig.plain(first < 3 ? 0 : 2, first, "a").buffer(), 0, 20));
    });

    assertThat(records("--verify-leaders")).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"true, 2", "false, 1"})
  void a_journalled_election_of_the_older_records_clears_their_leader(boolean elected, int flawed) {
    rig.cluster.logs((id, broker, offset, bytes) -> {
      int epoch = broker == 2 && offset >= 3 ? 2 : 0;
      return Observed.known(new LogChunk(RestoreRig.plain(epoch, offset, "a").buffer(), 0, 20));
    });
    if (elected) {
      rig.cluster.put(partition("pay", 0).alive(1, "0:10").dead(2).dead(3).isr(2).passedOn(3));
      assertThat(rig.tools.verb("elect --all-offline-partitions --lost-brokers 2,3 --yes").status())
          .isZero();
    }
    addFollowerFrom(0);

    assertThat(save("--verify-leaders").at("/volumes/0/state").asText()).isNotEqualTo("RELEASABLE");
    assertThat(rig.tools.verb("check").out())
        .containsPattern("pay-0: broker " + flawed + " .*offset 3")
        .doesNotContain("pay-0: broker " + (3 - flawed));
  }

  @Test
  void a_follower_with_a_batch_of_another_epoch_keeps_the_volume() {
    withHole.clear();
    addFollowerFrom(0);
    followerDiffers = true;
    assertThat(save("--verify-leaders").at("/volumes/0/state").asText()).isNotEqualTo("RELEASABLE");
    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");

    followerDiffers = false;
    assertThat(save("--verify-leaders").at("/volumes/0/state").asText()).isEqualTo("RELEASABLE");
  }

  @Test
  void a_start_after_an_election_names_what_a_copy_could_hide() {
    rig.tools.checkDisks();
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3));
    assertThat(
            rig.tools
                .verb(
                    "elect --all-offline-partitions --yes --salvage-dir @saved --log-dirs 3=@data")
                .status())
        .isZero();

    JsonNode step = rig.tools.verb("check --log-dirs 3=@data --output json").tree().at("/steps/0");
    assertThat(step.toString()).contains("START", "a copy", "pay-0");
  }

  @ParameterizedTest
  @CsvSource({"1000, RELEASABLE", "9000000000000, UNVERIFIED"})
  void a_follower_that_begins_later_keeps_the_volume_unless_retention_explains_that(
      long retentionMs, String volume) {
    withHole.clear();
    setRetention(retentionMs);
    addFollowerFrom(4);
    assertThat(save("--verify-leaders").at("/volumes/0/state").asText()).isEqualTo(volume);
  }

  @Test
  void a_check_names_a_flawed_follower_until_it_has_the_records() {
    withHole.clear();
    withHole.add(2);
    addFollowerFrom(0);
    assertThat(records("--verify-leaders")).isEqualTo(10);
    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");

    refused = true;
    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");

    refused = false;
    withHole.clear();
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_flawed_leader_beside_an_intact_follower_is_to_be_replaced(boolean compacted) {
    setCompacted(compacted);
    keys = "abcdefghij";
    addFollowerFrom(0);
    assertThat(records("--verify-leaders")).isEqualTo(17);
    assertThat(rig.tools.findings()).contains("REPLICAS_FLAWED");

    withHole.add(2);
    assertThat(rig.tools.findings()).contains("HOLES_UNSAVED");

    assertThat(records("--verify-leaders")).isEqualTo(17);
    assertThat(rig.tools.findings()).doesNotContain("REPLICAS_FLAWED", "HOLES_UNSAVED");
  }

  @Test
  void the_command_that_saves_a_hole_asks_for_a_disk_if_none_is_read() throws IOException {
    addFollowerFrom(0);
    assertThat(records("--verify-leaders")).isEqualTo(17);
    withHole.add(2);
    assertThat(rig.tools.verb("check").out()).contains("--verify-leaders --bootstrap-server");

    Files.move(folder.resolve("data"), folder.resolve("unmounted"));

    assertThat(rig.tools.verb("check").out()).contains("--verify-leaders --log-dirs");
  }

  @Test
  void a_verified_intact_leader_ends_the_hole_of_an_earlier_one() {
    addFollowerFrom(0);
    assertThat(records("--verify-leaders")).isEqualTo(17);
    rig.cluster.put(partition("pay", 0).alive(2, "0:10").onDisk(3, "0:20").leader(2).isr(2));
    assertThat(save("--verify-leaders").get("complete").asBoolean()).isTrue();

    JsonNode net = rig.tools.verb("check --output json").tree().get("netResult");

    assertThat(net.findValuesAsText("cause")).isEmpty();
    assertThat(net.at("/counted/saved").asInt()).isEqualTo(10);
  }

  @Test
  void a_leader_that_has_only_a_part_of_a_hole_does_not_end_it() {
    addFollowerFrom(0);
    assertThat(records("--verify-leaders")).isEqualTo(17);
    rig.cluster.put(partition("pay", 0).alive(2, "0:10").onDisk(3, "0:4").leader(2).isr(2));
    rig.cluster.logs((id, broker, offset, bytes) -> read(broker, offset == 5 ? 6 : offset));
    assertThat(save("--verify-leaders").get("complete").asBoolean()).isTrue();

    JsonNode net = rig.tools.verb("check --output json").tree().get("netResult");

    assertThat(net.findValuesAsText("cause")).contains("REPLICA_FLAWED");
  }

  @Test
  void a_corrupt_leader_does_not_hide_a_later_hole_of_its_follower() {
    withHole.clear();
    withHole.add(2);
    corrupt = 1;
    addFollowerFrom(0);

    assertThat(save("--verify-leaders").get("complete").asBoolean()).isFalse();
    assertThat(rig.tools.verb("check").out())
        .contains("at offset 1", "offsets 3 to 5", "pay-0 IS INTACT");
  }

  @Test
  void the_disk_of_a_former_replica_can_fill_a_hole() {
    addFollowerFrom(0);
    assertThat(records("--verify-leaders")).isEqualTo(17);
    rig.cluster.put(partition("pay", 0).alive(1, "0:10").leader(1).isr(1));

    JsonNode check = rig.tools.verb("check --log-dirs 3=@data --output json").tree();

    assertThat(check.at("/result/findings").findValuesAsText("kind")).contains("HOLES_UNSAVED");
  }

  @ParameterizedTest
  @CsvSource({"3, false", "10, true"})
  void a_disk_that_is_read_for_the_first_time_is_asked_only_for_a_hole_that_it_may_fill(
      long end, boolean asked) throws IOException {
    addFollowerFrom(0);
    assertThat(records("--verify-leaders")).isEqualTo(17);
    Partitions led = partition("pay", 0).alive(1, "0:10").onDisk(4, "0:" + end).leader(1).isr(1);
    rig.cluster.put(led);
    new DiskFolder(folder.resolve("former"), 4, FakeCluster.ID).log(led.build()).fill(0, end);
    Files.move(folder.resolve("data"), folder.resolve("gone"));

    JsonNode check = rig.tools.verb("check --log-dirs 4=@former --output json").tree();

    assertThat(check.at("/result/findings").findValuesAsText("kind").contains("HOLES_UNSAVED"))
        .isEqualTo(asked);
  }

  @Test
  void a_follower_that_begins_after_a_hole_of_the_leader_has_each_of_its_own_flaws_named() {
    setRetention(9_000_000_000_000L);
    addFollowerFrom(6);
    rig.cluster.logs((id, broker, offset, bytes) ->
        read(broker, broker != 2 ? offset : offset == 8 ? 9 : Math.max(6, offset)));

    assertThat(save("--verify-leaders").get("complete").asBoolean()).isFalse();
    assertThat(rig.tools.verb("check").out()).contains("offsets 0 to 2", "offsets 8 to 8");
  }

  @Test
  void a_copy_of_a_whole_log_counts_only_what_the_leader_lacks_as_truncated() {
    assertThat(records()).isEqualTo(10);
    assertThat(rig.tools.verb("save @whole --whole-logs --log-dirs 3=@data").status()).isZero();
    rig.cluster.topicClient().create(new TopicPartition("other", 0), "other", 0);

    Rig.Run restore =
        rig.tools.verb("restore @whole --to-topic other --yes --new-timestamps --output json");

    assertThat(restore.status()).as(restore.err()).isZero();
    assertThat(restore.tree().at("/netResult/counted/leftOut").asInt()).isEqualTo(10);
  }

  @Test
  void the_console_verifies_the_present_leader_and_offers_that_no_more() throws Exception {
    withHole.clear();
    assertThat(records()).isEqualTo(10);
    HeadlessConsole console = rig.console("--log-dirs", "3=@data", "--lost-brokers", "3");
    console.select("Verify leaders");
    rig.cluster.lead(new TopicPartition("pay", 0), OptionalInt.of(1));

    console.press("c", "y");

    assertThat(save().at("/volumes/0/text").asText()).doesNotContain("--verify-leaders");
  }

  @ParameterizedTest
  @CsvSource({
    "9000000000000, --with-possibly-resent, 14",
    "9000000000000, --with-abandoned, 10",
    "1000, --with-possibly-resent, 10"
  })
  void a_lost_first_segment_is_saved_unless_it_has_expired_and_restored_on_request(
      long retentionMs, String decision, int restored) {
    TopicPartition id = new TopicPartition("pay", 0);
    withHole.clear();
    setRetention(9_000_000_000_000L);
    addFollowerFrom(4);
    assertThat(records("--verify-leaders")).isEqualTo(10);
    rig.cluster.put(
        partition("pay", 0)
            .alive(1, 4, "0:10")
            .alive(2, 4, "0:10")
            .onDisk(3, "0:20")
            .leader(2)
            .isr(1, 2));
    rig.cluster.lead(id, OptionalInt.of(2));
    FakeTopics leader = rig.cluster.topicClient();
    leader.create(id, rig.cluster.state(id).topicId(), 4);
    leader.put(id, RestoreRig.plain(0, 4, "a b c d e f"));
    leader.logStart = 4;
    setRetention(retentionMs);

    assertThat(save("--verify-leaders").get("complete").asBoolean()).isTrue();
    Rig.Run restore = rig.tools.verb("restore @saved --yes --new-timestamps", decision);
    assertThat(leader.produced(id)).as(restore.out() + restore.err()).hasSize(restored);
  }

  @Test
  void a_disk_that_has_only_the_lost_first_segment_is_verified() {
    withHole.clear();
    setRetention(9_000_000_000_000L);
    addFollowerFrom(4);
    assertThat(records("--verify-leaders")).isEqualTo(10);
    rig.cluster.put(partition("pay", 0).alive(2, 4, "0:10").onDisk(3, "0:4").leader(2).isr(2));
    rig.cluster.lead(RestoreRig.PAY, OptionalInt.of(2));
    assertThat(rig.tools.findings()).contains("HOLES_UNSAVED");

    Rig.Run save = rig.tools.verb("save @head --log-dirs 3=@data --verify-leaders");
    assertThat(rig.tools.findings()).as(save.out() + save.err()).doesNotContain("HOLES_UNSAVED");
    assertThat(SalvageContents.read(folder.resolve("head")).ranges())
        .map(SavedRange::records)
        .containsExactly(4L);
  }
}
