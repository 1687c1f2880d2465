package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict on broker 3, by its disk and the cluster. */
@Execution(ExecutionMode.CONCURRENT)
final class StartVerdictTest {
  @TempDir private Path folder;
  private StoppedDisk broker;

  @BeforeEach
  void stop() throws IOException {
    broker = new StoppedDisk(folder);
  }

  private DiskFolder.Log electedWithout50Records() throws IOException {
    return broker
        .put(partition("orders", 0).alive(2, "0:100 2:200").dead(3).leader(2).isr(2))
        .fill(0, 150);
  }

  private static List<String> unsaved(JsonNode document) {
    List<String> subjects = new ArrayList<>();
    for (JsonNode finding : document.get("findings")) {
      if (finding.get("kind").asText().equals("UNSAVED_RECORDS")) {
        finding.get("subjects").forEach(one -> subjects.add(one.asText()));
      }
    }
    return subjects;
  }

  @Test
  void follower_that_is_behind_is_safe_only_once_its_disk_is_read() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2)).fill(0, 150);

    assertThat(broker.adviceWithout().get("verdict").asText()).isEqualTo("UNKNOWN");
    assertThat(broker.verdict()).isEqualTo("SAFE");
  }

  @Test
  void records_that_retention_has_deleted_need_no_saving() throws IOException {
    broker.put(partition("orders", 0).alive(2, 500, "0:900").dead(3).leader(2).isr(2)).fill(0, 150);

    assertThat(broker.verdict()).isEqualTo("SAFE");
  }

  @Test
  void log_without_an_epoch_of_its_leader_is_to_be_saved_whole() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:10 2:200").dead(3).leader(2).isr(2)).fill(1, 150);

    assertThat(unsaved(broker.check("--log-dirs=3=" + broker.disk.directory)))
        .containsExactly("orders-0 on broker 3, offsets 0 to 149");
    assertThat(broker.repair("dismiss", "unsaved", "--yes").status()).isZero();
    assertThat(broker.verdict()).isEqualTo("SAFE");
  }

  @Test
  void unsaved_records_stay_a_finding_until_they_are_dismissed() throws IOException {
    electedWithout50Records();

    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
    assertThat(unsaved(broker.check())).containsExactly("orders-0 on broker 3, offsets 100 to 149");
    assertThat(broker.adviceWithout().get("verdict").asText()).isEqualTo("SAVE_FIRST");

    assertThat(broker.repair("dismiss", "unsaved", "--yes").status()).isZero();

    assertThat(unsaved(broker.check("--log-dirs=" + broker.disk.directory))).isEmpty();
    assertThat(broker.verdict()).isEqualTo("SAFE");
    assertThat(broker.advice().get("explanation").asText()).contains("orders-0");
  }

  @Test
  void last_in_sync_broker_is_safe_with_the_newest_log() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:130").dead(3).isr(3)).fill(0, 150);

    assertThat(broker.verdict()).isEqualTo("SAFE");
  }

  @Test
  void broker_that_led_with_an_empty_disk_would_truncate_all_of_a_live_replica()
      throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:100").dead(3).isr(3).passedOn(2)).fill(2, 5);

    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
  }

  @Test
  void it_stays_down_if_a_live_replica_has_more_whatever_the_high_watermark() throws IOException {
    broker
        .put(partition("orders", 0).alive(2, "0:130").dead(3).isr(3).highWatermark(2, 0))
        .fill(0, 100);

    assertThat(broker.verdict()).isEqualTo("KEEP_DOWN");
  }

  @Test
  void only_replica_that_is_gone_may_be_on_another_volume() throws IOException {
    broker.rig.fake.put(partition("orders", 0).dead(3).isr(3));
    broker.put(partition("other", 0).alive(2, "0:10").dead(3).leader(2).isr(2)).fill(0, 10);

    assertThat(broker.verdict()).isEqualTo("UNKNOWN");
  }

  @Test
  void records_behind_a_damage_are_saved_first() throws IOException {
    broker.rig.fake.put(partition("other", 0).alive(2, "0:10").leader(2).isr(2));
    DiskFolder.Log log = broker.put(partition("orders", 0).dead(3).isr(3)).fill(0, 50);
    long middle = Files.size(log.segment()) + 100;
    log.fill(0, 150).damage(middle);

    assertThat(unsaved(broker.check("--log-dirs=" + broker.disk.directory)))
        .containsExactly("orders-0 on broker 3, offsets 50 to 149");
  }

  @Test
  void leader_that_cannot_be_read_makes_it_unknown() throws IOException {
    broker.put(partition("orders", 0).frozen(2).dead(3).leader(2).isr(2)).fill(0, 150);

    assertThat(broker.verdict()).isEqualTo("UNKNOWN");
  }

  @Test
  void controller_without_its_metadata_log_stays_down() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2)).fill(0, 150);
    broker.configure("broker,controller", broker.disk.directory);

    assertThat(broker.verdict()).isEqualTo("KEEP_DOWN");
  }

  @Test
  void dedicated_controller_gets_a_verdict_although_no_metadata_lists_it() throws IOException {
    broker.rig.fake.put(partition("orders", 0).alive(2, "0:200").leader(2).isr(2));
    DiskFolder empty = new DiskFolder(folder.resolve("controller"), 100, FakeCluster.ID);

    JsonNode node = broker.check("--log-dirs=100=" + empty.directory).at("/stoppedBrokers/0");

    assertThat(node.get("broker").asInt()).isEqualTo(100);
    assertThat(node.get("verdict").asText()).isEqualTo("KEEP_DOWN");
  }

  @Test
  void metadata_log_dir_is_ignored_with_zookeeper() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2)).fill(0, 150);
    broker.configure("", broker.disk.directory);
    Files.writeString(
        broker.disk.directory.resolveSibling("server.properties"),
        "metadata.log.dir=" + folder.resolve("never-made"),
        StandardOpenOption.APPEND);

    assertThat(broker.verdict()).isEqualTo("SAFE");
  }

  @Test
  void mistyped_directory_behind_a_shell_is_not_passed_over() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2)).fill(0, 150);
    broker.configure("broker", broker.disk.directory);
    Path mistyped = broker.disk.directory.resolveSibling("dsik");

    JsonNode advice = broker.adviceWithout("--broker-shell=env", "--log-dirs=3=" + mistyped);

    assertThat(advice.get("verdict").asText()).isEqualTo("UNKNOWN");
  }

  @Test
  void tiered_log_without_its_epochs_makes_it_unknown() throws IOException {
    DiskFolder.Log log = broker.put(partition("orders", 0).dead(3).isr(3)).fill(0, 100);
    Path offloaded = log.segment();
    log.roll().fill(0, 150);
    Files.delete(offloaded);
    Files.delete(offloaded.resolveSibling("00000000000000000000.index"));
    Files.createDirectory(broker.file("remote-log-index-cache"));
    assertThat(broker.verdict()).isEqualTo("SAFE");

    Files.delete(log.folder.resolve("leader-epoch-checkpoint"));

    assertThat(broker.verdict()).isEqualTo("UNKNOWN");
  }

  @Test
  void copy_that_the_configuration_does_not_name_proves_nothing() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2)).fill(0, 150);
    DiskFolder real = new DiskFolder(folder.resolve("host/real"), 3, FakeCluster.ID);
    broker.configure("broker", real.directory);

    assertThat(broker.verdict()).isEqualTo("UNKNOWN");
  }

  @Test
  void remedy_is_withheld_while_records_are_unsaved() throws IOException {
    electedWithout50Records();
    Files.write(broker.file("replication-offset-checkpoint"), new byte[40]);

    assertThat(broker.advice().has("remedy")).isFalse();
    assertThat(broker.repair("dismiss", "unsaved", "--yes").status()).isZero();
    assertThat(broker.advice().at("/remedy/verdict").asText()).isEqualTo("SAFE");
  }

  @Test
  void abandoned_records_on_a_live_replica_are_saved_before_it_follows() throws IOException {
    broker
        .put(partition("orders", 0).alive(2, "0:150").dead(3).isr(3).passedOn(2))
        .fill(0, 100)
        .fill(2, 120);

    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
    assertThat(unsaved(broker.check())).containsExactly("orders-0 on broker 3, offsets 100 to 119");
  }

  @Test
  void last_known_leader_stays_down_without_its_log() throws IOException {
    broker.rig.fake.put(partition("orders", 0).dead(2).dead(3).elr(2).lastKnownElr(3));
    broker.configure("broker", broker.disk.directory);

    assertThat(broker.verdict()).isEqualTo("KEEP_DOWN");
  }

  @Test
  void replica_that_may_be_in_another_directory_makes_it_unknown() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2)).fill(0, 150);
    broker.rig.fake.put(partition("other", 0).alive(2, "0:10").dead(3).leader(2).isr(2));

    assertThat(broker.verdict()).isEqualTo("UNKNOWN");
    broker.configure("broker", broker.disk.directory);
    assertThat(broker.verdict()).isEqualTo("SAFE");
  }

  @ParameterizedTest
  @CsvSource({"0:120 2:200, 0", "0:110 2:200, 1"})
  void tail_is_settled_if_the_leader_has_the_part_that_is_not_saved(String leaderNow, int open)
      throws IOException {
    DiskFolder.Log log =
        broker
            .put(
                partition("orders", 0)
                    .alive(1, "0:100")
                    .alive(2, "0:120")
                    .onDisk(3, "0:150")
                    .elr(3)
                    .lastKnownElr(1, 2)
                    .highWatermark(1, 0)
                    .highWatermark(2, 0))
            .fill(0, 150);
    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
    assertThat(unsaved(broker.check())).contains("orders-0 on broker 3, offsets 100 to 149");
    byte[] batches = Files.readAllBytes(log.segment());
    broker.rig.fake.logs(
        (id, node, offset, most) -> Observed.known(new LogChunk(ByteBuffer.wrap(batches), 0, 150)));
    Rig.Run elected =
        broker.rig.verb("elect", "--all-offline-partitions", "--lost-brokers=3", "--yes");
    assertThat(elected.status()).as(elected.err()).isZero();

    broker.rig.fake.put(
        partition("orders", 0)
            .alive(1, leaderNow)
            .alive(2, leaderNow)
            .onDisk(3, "0:150")
            .leader(2)
            .isr(1, 2));

    assertThat(unsaved(broker.check("--log-dirs=" + broker.disk.directory))).hasSize(open);
  }

  @Test
  void tail_of_a_broker_that_is_live_again_is_settled_by_the_leader_and_a_save()
      throws IOException {
    DiskFolder.Log log =
        broker
            .put(partition("orders", 0).alive(1, "0:100").onDisk(3, "0:150").dead(2).isr(2))
            .fill(0, 150);
    assertThat(unsaved(broker.check("--log-dirs=" + broker.disk.directory)))
        .contains("orders-0 on broker 3, offsets 100 to 149");
    byte[] batches = Files.readAllBytes(log.segment());
    broker.rig.fake.logs(
        (id, node, offset, most) -> Observed.known(new LogChunk(ByteBuffer.wrap(batches), 0, 150)));
    broker.rig.fake.put(
        partition("orders", 0)
            .alive(1, "0:100")
            .alive(2, "0:120 1:200")
            .alive(3, "0:150")
            .dead(4)
            .isr(4));
    Rig.Run elected =
        broker.rig.verb("elect", "--all-offline-partitions", "--lost-brokers=4", "--yes");
    assertThat(elected.status()).as(elected.err()).isZero();

    assertThat(unsaved(broker.check())).isEmpty();
  }

  @Test
  void differences_are_unsaved_until_a_leader_has_them() throws IOException {
    broker
        .put(
            partition("orders", 0)
                .alive(2, "0:100")
                .dead(3)
                .elr(3)
                .lastKnownElr(2)
                .highWatermark(2, 0))
        .fill(0, 150);
    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");

    broker.rig.fake.put(partition("orders", 0).alive(2, "0:100 2:200").dead(3).leader(2).isr(2));
    assertThat(unsaved(broker.check())).containsExactly("orders-0 on broker 3, offsets 100 to 149");

    broker.rig.fake.put(partition("orders", 0).alive(2, "0:150 2:200").dead(3).leader(2).isr(2));
    assertThat(unsaved(broker.check())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"200, 0:200 2:300", "50, 0:300"})
  void records_before_the_leaders_start_are_expired_only_by_retention(long start, String epochs)
      throws IOException {
    broker
        .put(partition("orders", 0).alive(2, start, epochs).dead(3).leader(2).isr(2))
        .fill(0, 150);
    broker.rig.fake.policies.put(
        "orders",
        new TopicPolicy(false, false, false, OptionalLong.of(60_000), OptionalLong.empty()));
    assertThat(broker.verdict()).isEqualTo("SAFE");

    broker.rig.fake.policies.put(
        "orders", new TopicPolicy(false, false, false, OptionalLong.empty(), OptionalLong.empty()));
    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
  }

  @Test
  void segment_is_as_new_as_its_time_index_says() throws IOException {
    DiskFolder.Log log =
        broker
            .put(partition("orders", 0).alive(2, 200, "0:200 2:300").dead(3).leader(2).isr(2))
            .fill(0, 100)
            .roll()
            .fill(0, 150);
    Files.write(
        log.folder.resolve("%020d.timeindex".formatted(0)),
        ByteBuffer.allocate(12).putLong(Long.MAX_VALUE / 2).putInt(50).array());
    Files.writeString(broker.file("recovery-point-offset-checkpoint"), "0\n1\norders 0 100\n");
    broker.rig.fake.policies.put(
        "orders",
        new TopicPolicy(false, false, false, OptionalLong.of(60_000), OptionalLong.empty()));

    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
  }

  @Test
  void unread_replica_makes_it_unknown_and_withholds_no_remedy() throws IOException {
    broker.put(partition("orders", 0).alive(2, "0:100").dead(3).dead(4).isr(3)).fill(0, 150);
    assertThat(broker.verdict()).isEqualTo("UNKNOWN");

    Files.write(broker.file("replication-offset-checkpoint"), new byte[40]);
    assertThat(broker.advice().at("/remedy/verdict").asText()).isEqualTo("UNKNOWN");
  }

  @Test
  void emptied_log_is_moved_aside_only_once_its_partition_has_a_leader() throws IOException {
    Partitions orders = partition("orders", 0).alive(2, "0:10 2:40").onDisk(3, 20, "").dead(4);
    broker.put(orders.isr(4).passedOn(2)).startAt(20);
    broker.rig.fake.logs((id, from, offset, bytes) ->
        Observed.known(
            new LogChunk(RestoreRig.plain(offset < 10 ? 0 : 2, offset, "a").buffer(), 0, 40)));
    Rig.Run save = broker.rig.verb("save", "@saved", "--log-dirs=3=" + broker.disk.directory);
    assertThat(save.status()).as("%s", save).isZero();

    assertThat(broker.verdict()).isEqualTo("KEEP_DOWN");
    assertThat(broker.advice().has("remedy")).isFalse();

    broker.rig.fake.put(orders.leader(2).isr(2).passedOn(1));

    assertThat(broker.advice().at("/remedy/verdict").asText()).isEqualTo("SAFE");
  }

  @ParameterizedTest
  @CsvSource({"20, true", "0, false"})
  void emptied_log_that_was_seen_beside_a_leader_is_named_if_it_starts_without_its_remedy(
      long start, boolean named) throws IOException {
    broker
        .put(partition("orders", 0).alive(2, "2:40").onDisk(3, 20, "").leader(2).isr(2))
        .startAt(20);
    assertThat(broker.advice().at("/remedy/verdict").asText()).isEqualTo("SAFE");

    broker.rig.fake.logs((id, from, offset, bytes) -> {
      long first = from == 3 ? start : 0;
      return Observed.known(
          new LogChunk(RestoreRig.plain(2, Math.max(offset, first), "a").buffer(), first, 40));
    });
    broker.rig.fake.put(
        partition("orders", 0).alive(2, "2:40").alive(3, start, "2:40").leader(2).isr(2, 3));

    assertThat(broker.check().get("findings").findValuesAsText("kind").contains("REPLICAS_FLAWED"))
        .isEqualTo(named);
  }

  @ParameterizedTest
  @CsvSource({"20, KEEP_DOWN", "30, SAFE"})
  void log_that_was_seen_to_skip_records_stays_down_after_another_outage(long start, String verdict)
      throws IOException {
    broker.rig.fake.logs((id, from, offset, bytes) ->
        Observed.known(
            new LogChunk(
                RestoreRig.plain(2, Math.max(offset, from == 3 ? 20 : 0), "a").buffer(),
                from == 3 ? 20 : 0,
                40)));
    broker.rig.fake.put(partition("orders", 0).dead(2).alive(3, 20, "").isr(2));
    broker.check();
    broker.rig.fake.put(
        partition("orders", 0).alive(2, "2:40").alive(3, 20, "2:40").leader(2).isr(2, 3));
    assertThat(broker.check().get("findings").findValuesAsText("kind")).contains("REPLICAS_FLAWED");

    Partitions offline = partition("orders", 0).alive(2, "2:40").dead(3).isr(3);
    broker.put(offline).startAt(start).fill(2, 40);

    assertThat(broker.verdict()).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({"20, 40, KEEP_DOWN", "30, 40, SAFE", "10, 10, KEEP_DOWN"})
  void emptied_log_stays_down_if_it_has_followed_unseen_before_another_outage(
      long start, long end, String verdict) throws IOException {
    broker.rig.fake.put(partition("orders", 0).onDisk(2, "0:10").alive(3, 20, "").isr(2));
    broker.check();
    broker.rig.fake.put(partition("orders", 0).dead(1).alive(3, 20, "").isr(1).passedOn(1));
    broker.check();

    DiskFolder.Log log = broker.put(partition("orders", 0).alive(2, "2:" + end).dead(3).isr(3));
    log.startAt(start);
    if (start < end) {
      log.fill(2, end);
    }

    assertThat(broker.verdict()).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({"0:10 2:40, KEEP_DOWN", "0:10, SAVE_FIRST"})
  void emptied_last_leader_stays_down_if_a_stale_replica_has_led_unseen(
      String stale, String verdict) throws IOException {
    broker.rig.fake.put(partition("orders", 0).alive(2, "0:10").onDisk(3, 20, "").isr(3));
    broker.check();

    broker
        .put(partition("orders", 0).alive(2, stale).dead(3).isr(3).passedOn(2))
        .startAt(20)
        .fill(2, 40);

    assertThat(broker.verdict()).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({"20, true", "0, false"})
  void the_step_that_starts_the_last_leader_names_a_live_log_that_would_skip_its_records(
      long emptiedAt, boolean named) throws IOException {
    broker.put(partition("orders", 0).alive(2, emptiedAt, "").dead(3).isr(3)).fill(0, 40);

    JsonNode step =
        broker
            .rig
            .verb("check --output json", "--log-dirs=3=" + broker.disk.directory)
            .tree()
            .at("/steps/0");

    assertThat(step.get("action").asText()).isEqualTo("START");
    assertThat(step.get("text").asText().contains("orders-0")).isEqualTo(named);
  }

  private Path logWithHole(Partitions partition) throws IOException {
    DiskFolder.Log log = broker.put(partition).fill(0, 50).roll().fill(0, 100);
    Files.write(log.segment(), new byte[0]);
    return log.roll().fill(0, 150).folder;
  }

  @Test
  void last_leader_with_a_hole_stays_down_for_a_plain_replica() throws IOException {
    logWithHole(partition("orders", 0).alive(2, "0:150").dead(3).isr(3));

    assertThat(broker.verdict()).isEqualTo("KEEP_DOWN");
  }

  @Test
  void follower_with_a_hole_is_moved_aside() throws Exception {
    Path log = logWithHole(partition("orders", 0).alive(2, "0:200").dead(3).leader(2).isr(2));
    broker.configure("broker", broker.disk.directory);
    assertThat(broker.verdict()).isEqualTo("KEEP_DOWN");

    assertThat(broker.apply(broker.advice())).isZero();
    assertThat(log).doesNotExist();
    assertThat(broker.verdict()).isEqualTo("SAFE");
  }

  @Test
  void broker_that_restarts_by_itself_is_judged_before_it_loads_its_logs() throws IOException {
    electedWithout50Records();
    try (FileChannel file =
        FileChannel.open(
            broker.file(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      var unused = file.lock();
      Path log =
          Files.writeString(
              folder.resolve("server.log"),
              "[2026-11-30 04:04:00,000] INFO starting (kafka.server.BrokerServer)\n");

      assertThat(broker.verdict("--broker-log=3=" + log)).isEqualTo("SAVE_FIRST");
    }
  }

  @Test
  void dismissal_does_not_cover_later_records_at_the_same_offsets() throws IOException {
    Path log = electedWithout50Records().folder;
    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
    assertThat(broker.repair("dismiss", "unsaved", "--yes").status()).isZero();
    Files.move(log, folder.resolve("truncated"));
    broker
        .put(partition("orders", 0).alive(2, "0:100 6:200").dead(3).leader(2).isr(2))
        .fill(0, 100)
        .fill(4, 150);

    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
  }

  @Test
  void hole_beside_an_unread_replica_withholds_the_start() throws IOException {
    logWithHole(partition("orders", 0).dead(2).dead(3).isr(3));
    Files.write(broker.file("replication-offset-checkpoint"), new byte[40]);
    assertThat(broker.advice().has("remedy")).isFalse();

    broker.rig.fake.put(partition("orders", 0).dead(3).isr(3));
    assertThat(broker.advice().at("/remedy/verdict").asText()).isEqualTo("UNKNOWN");
  }

  @ParameterizedTest
  @CsvSource({
    "1, 140, 2, true, false, SAFE",
    "2, 140, 2, true, false, SAVE_FIRST",
    "1, 150, 2, true, false, SAVE_FIRST",
    "1, 140, -60, true, false, SAVE_FIRST",
    "1, 140, 2, false, false, SAVE_FIRST",
    "1, 140, 2, true, true, SAVE_FIRST"
  })
  void only_writes_that_a_controlled_shutdown_cut_off_need_no_saving(
      int nextEpoch,
      long committed,
      int secondsToCheckpoint,
      boolean clean,
      boolean uncleanElections,
      String verdict)
      throws IOException {
    broker
        .put(
            partition("orders", 0)
                .alive(2, "0:140 %d:200".formatted(nextEpoch))
                .dead(3)
                .leader(2)
                .isr(2))
        .fill(0, 150);
    broker.rig.fake.policies.put(
        "orders",
        new TopicPolicy(
            false, false, uncleanElections, OptionalLong.empty(), OptionalLong.empty()));
    Files.writeString(
        broker.file("replication-offset-checkpoint"), "0\n1\norders 0 %d\n".formatted(committed));
    Files.setLastModifiedTime(
        broker.file("replication-offset-checkpoint"),
        FileTime.from(Instant.now().plusSeconds(secondsToCheckpoint)));
    if (clean) {
      Files.createFile(broker.file(".kafka_cleanshutdown"));
    }

    assertThat(broker.verdict()).isEqualTo(verdict);
  }

  @Test
  void elr_member_behind_the_restarted_last_leader_only_needs_saving() throws IOException {
    broker
        .put(
            partition("orders", 0)
                .alive(2, "0:157")
                .dead(3)
                .elr(3)
                .lastKnownElr(2)
                .highWatermark(2, 150))
        .fill(0, 150);

    assertThat(broker.verdict()).isEqualTo("SAVE_FIRST");
  }

  @ParameterizedTest
  @CsvSource({"60000, false", "9000000000000, true"})
  void collect_leaves_out_a_log_that_has_expired(long retentionMs, boolean saved)
      throws IOException {
    broker
        .put(
            partition("orders", 0)
                .alive(2, 500, "0:900")
                .onDisk(3, "0:150")
                .writtenAt(1)
                .leader(2)
                .isr(2))
        .fill(0, 150);
    broker.rig.fake.policies.put(
        "orders",
        new TopicPolicy(false, false, false, OptionalLong.of(retentionMs), OptionalLong.empty()));

    Rig.Run run = rehearseSave();

    assertThat(run.out().contains("orders-0")).as(run.out() + run.err()).isEqualTo(saved);
  }

  @Test
  void collect_reads_the_configured_directory_that_was_not_named() throws IOException {
    Partitions orders =
        partition("orders", 0).alive(2, "0:100 2:200").onDisk(3, "0:150").leader(2).isr(2);
    broker.rig.fake.put(orders);
    DiskFolder second = new DiskFolder(folder.resolve("host/second"), 3, FakeCluster.ID);
    second.log(orders.build()).fill(0, 150);
    Files.createFile(second.directory.resolve("recovery-point-offset-checkpoint"));
    broker.configure("broker", broker.disk.directory, second.directory);

    Rig.Run run = rehearseSave();
    assertThat(run.out()).as(run.err()).containsPattern("orders-0 +3 +100 +150");
  }

  private Rig.Run rehearseSave() {
    return broker.rig.run(
        SalvageCommand::new,
        "collect",
        "@saved",
        "--dry-run",
        "--log-dirs=3=" + broker.disk.directory);
  }

  @Test
  void check_can_be_repeated_after_the_start_and_its_commands_leave_that_disk_out()
      throws IOException {
    broker.put(partition("orders", 0).alive(3, "0:10").dead(4).leader(3).isr(3)).fill(0, 10);
    try (FileChannel lock =
        FileChannel.open(
            broker.file(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(lock.lock().isValid()).isTrue();
      Rig.Run run =
          broker.repair("check", "--log-dirs=" + broker.disk.directory, "--broker-log=4=@4.log");
      assertThat(run.out().lines().filter(line -> line.contains("--lost-brokers 4")))
          .singleElement()
          .asString()
          .contains("--broker-log", "4=4.log")
          .doesNotContain("--log-dirs");
      assertThat(broker.repair("check", "--log-dirs=" + broker.disk.directory).status()).isZero();
    }
  }
}
