package dev.kafkarecovery.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Replica.State;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.plan.RecordSaver.Saved;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.SavedRange.SavedFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SalvagerTest {
  private static final TopicPartition P = new TopicPartition("payments", 3);
  private static final long RESERVE = 256 * 1024 * 1024;

  @TempDir Path temp;
  private final FakeLogs logs = new FakeLogs();
  private final AtomicBoolean stop = new AtomicBoolean();
  private volatile long free = Long.MAX_VALUE;
  private Salvager salvager;

  @BeforeEach
  void open() {
    salvager = new Salvager(temp.resolve("saved"), "cluster-1", logs, 20_000, () -> free);
  }

  @AfterEach
  void close() {
    salvager.close();
  }

  private void reopen() {
    salvager.close();
    open();
  }

  private Saved save(long truncationOffset) throws InterruptedException {
    return salvager.save(List.of(logs.election(P, truncationOffset, 2)), stop::get);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(temp.resolve("saved/broker-2/payments-3"))) {
      return all.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  private byte[] savedBytes() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Path file : files()) {
      all.write(Files.readAllBytes(file));
    }
    return all.toByteArray();
  }

  private static void flip(Path file, int fromEnd) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - fromEnd] ^= 4;
    Files.write(file, bytes);
  }

  @Test
  void records_from_the_truncation_offset_are_saved_as_they_lie_on_the_broker() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 400);
    assertThat(save(105)).isEqualTo(new Saved(Map.of(), List.of(), /* wrote= */ true));

    assertThat(savedBytes()).as("also the batch from 100 to 109").isEqualTo(log.bytesFrom(105));
    assertThat(files()).hasSizeGreaterThan(1).allMatch(file -> file.toFile().length() <= 20_000);
    assertThat(files().get(0)).hasFileName("00000000000000000100.log");
    assertThat(files().get(0).resolveSibling("partition.metadata"))
        .hasContent("version: 0\ntopic_id: " + FakeLogs.TOPIC_ID);

    SalvageContents salvage = SalvageContents.read(temp.resolve("saved"));
    assertThat(salvage.clusterId()).isEqualTo("cluster-1");
    SavedRange saved = salvage.ranges().get(0);
    assertThat(saved.range())
        .isEqualTo(new TruncatedRange(P, FakeLogs.TOPIC_ID, 2, /* leader= */ 1, 105, 400, 105));
    assertThat(saved.records()).isEqualTo(300);
    assertThat(saved.bytes()).isEqualTo(log.bytesFrom(105).length);
    assertThat(saved.files()).extracting(SavedFile::lastOffset).endsWith(399L);
    assertThat(salvage.verify(saved)).isEmpty();
  }

  @Test
  void directory_is_offered_again_only_while_its_save_can_be_continued() throws Exception {
    logs.log(P, 2).fill(1, 200);
    stop.set(true);
    save(100);
    assertThat(UnfinishedSave.in(temp)).contains(temp.resolve("saved"));
    stop.set(false);
    save(100);
    assertThat(UnfinishedSave.in(temp)).isEmpty();

    flip(files().get(0), 3);
    reopen();
    assertThat(save(50).failed()).containsOnlyKeys(P);
    assertThat(UnfinishedSave.in(temp)).isEmpty();
  }

  @Test
  void what_is_saved_is_not_written_again_and_what_came_since_is_added() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 200);
    save(100);
    assertThat(save(100).wrote()).isFalse();
    log.fill(1, 230);
    assertThat(save(100).wrote()).isTrue();
    reopen();
    assertThat(save(50).wrote()).as("another leader has less").isTrue();
    assertThat(savedBytes()).isEqualTo(log.bytesFrom(50));
    assertThat(SalvageContents.read(temp.resolve("saved")).ranges())
        .extracting(saved -> saved.range().from())
        .containsExactly(50L);
  }

  @Test
  void a_range_that_is_saved_again_in_a_later_outage_keeps_its_election() throws Exception {
    logs.log(P, 2).fill(1, 200);
    PartitionState offline = logs.election(P, 100, 2).partition();
    salvager.save(List.of(FakeLogs.removal(offline.ledBy(1))), stop::get);
    reopen();

    save(100);

    assertThat(SalvageContents.read(temp.resolve("saved")).ranges())
        .singleElement()
        .extracting(SavedRange::election)
        .isEqualTo(Optional.empty());
  }

  private void continueInAnotherDirectory() throws IOException {
    salvager.close();
    Path earlier = Files.move(temp.resolve("saved"), temp.resolve("earlier"));
    open();
    salvager.reuse(() -> List.of(earlier, temp.resolve("gone")));
    logs.reads.set(0);
  }

  @Test
  void a_file_of_an_earlier_save_costs_one_read() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 400);
    save(100);
    int files = files().size();
    continueInAnotherDirectory();

    assertThat(save(115).failed()).isEmpty();

    assertThat(savedBytes()).isEqualTo(log.bytesFrom(115));
    assertThat(logs.reads).hasValue(files);
  }

  @Test
  void a_continued_save_reuses_an_earlier_one() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 400);
    save(100);
    int files = files().size();
    continueInAnotherDirectory();
    logs.replace(P, 2).fill(1, 150);
    save(100);
    logs.replace(P, 2).fill(1, 400);
    logs.reads.set(0);

    assertThat(save(100).failed()).isEmpty();

    assertThat(savedBytes()).isEqualTo(log.bytesFrom(100));
    // One more read compares the last batch that was saved here.
    assertThat(logs.reads).hasValue(files + 1);
  }

  @Test
  void what_an_earlier_save_lacks_or_has_damaged_comes_from_the_broker() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 400);
    save(100);
    flip(files().get(0), 3);
    continueInAnotherDirectory();
    log.fill(1, 450);

    assertThat(save(50).failed()).isEmpty();

    assertThat(savedBytes()).isEqualTo(log.bytesFrom(50));
  }

  @Test
  void an_earlier_save_of_another_history_is_not_reused() throws Exception {
    logs.log(P, 2).fill(1, 200);
    save(100);
    continueInAnotherDirectory();
    FakeLogs other = new FakeLogs();
    FakeLogs.Log log = other.log(P, 2).fill(9, 300);
    salvager = new Salvager(temp.resolve("saved"), "cluster-1", other, 20_000, () -> free);
    salvager.reuse(() -> List.of(temp.resolve("earlier")));

    assertThat(salvager.save(List.of(other.election(P, 100, 2)), stop::get).failed()).isEmpty();

    assertThat(savedBytes()).isEqualTo(log.bytesFrom(100));
  }

  private List<SavedRange.Offsets> saveWithLostSegment(int cleaned) throws InterruptedException {
    logs.log(P, 2).fill(1, 30).skip(10).fill(1, 50).skip(cleaned).fill(1, 60);
    return saveWithGap();
  }

  private List<SavedRange.Offsets> saveWithGap() throws InterruptedException {
    LogFlaw gap = new LogFlaw(LogFlaw.Kind.GAP, 30, 40, "a segment is gone");
    PartitionState partition =
        logs.election(P, 20, 2)
            .partition()
            .mapReplicas(replica ->
                replica.withStorage(Optional.of(new Replica.Storage("/data", 1))).withFlaw(gap));

    assertThat(salvager.save(List.of(FakeLogs.removal(partition)), stop::get).failed()).isEmpty();

    return SalvageContents.read(temp.resolve("saved")).ranges().get(0).deleted();
  }

  @Test
  void a_lost_segment_is_missing_until_an_intact_disk_fills_it() throws Exception {
    assertThat(saveWithLostSegment(0)).containsExactly(new SavedRange.Offsets(30, 40));
    reopen();
    FakeLogs.Log intact = logs.replace(P, 2).fill(1, 60);

    assertThat(save(20).failed()).isEmpty();
    assertThat(savedBytes()).isEqualTo(intact.bytesFrom(20));
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "5, 0"})
  void a_gap_in_a_compacted_topic_is_missing_unless_later_records_were_cleaned(
      int cleaned, int missing) throws Exception {
    salvager.usePolicies(
        Map.of(
            P.topic(),
            new TopicPolicy(true, false, false, OptionalLong.empty(), OptionalLong.empty())));
    assertThat(saveWithLostSegment(cleaned)).hasSize(missing);
    continueInAnotherDirectory();
    FakeLogs.Log intact = logs.replace(P, 2).fill(1, 60);

    assertThat(save(20).failed()).isEmpty();
    assertThat(savedBytes()).isEqualTo(intact.bytesFrom(20));
  }

  @Test
  void a_gap_before_a_segment_whose_first_records_were_cleaned_is_not_missing() throws Exception {
    logs.log(P, 2).fill(1, 30).skip(15).fill(1, 60);

    assertThat(saveWithGap()).isEmpty();
  }

  @Test
  void offsets_without_records_are_stepped_over() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 20).skip(20).fill(1, 60).skip(7);
    assertThat(save(20).failed()).isEmpty();
    assertThat(savedBytes()).isEqualTo(log.bytesFrom(20));
  }

  @Test
  void records_that_the_broker_deletes_meanwhile_are_reported_once_and_the_rest_is_saved()
      throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 300);
    logs.beforeRead = () -> log.deleteBefore(logs.reads.get() > 1 ? 150 : 0);
    assertThat(save(100).notes())
        .containsExactly(
            "payments-3: broker 2 has deleted the offsets 130 to 149, or they are damaged");
    assertThat(save(100).notes()).isEmpty();
    assertThat(savedBytes()).endsWith(log.bytesFrom(150));
    SavedRange saved = SalvageContents.read(temp.resolve("saved")).ranges().get(0);
    assertThat(saved.deleted()).containsExactly(new Offsets(130, 150));
    assertThat(saved.records()).isEqualTo(180);
  }

  @Test
  void election_whose_records_cannot_all_be_saved_says_why() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 200);
    Removal election = logs.election(P, 100, 2);
    log.damage(120);
    assertThat(salvager.save(List.of(election), stop::get).failed())
        .containsEntry(P, "broker 2: the batch at offset 120 is damaged or out of order");

    Replica leader = election.partition().replicas().get(0);
    Replica silent =
        new Replica(2, State.ONLINE, Observed.unknown(Reason.NOT_RESPONDING, "no answer"));
    Replica longer = new Replica(4, State.ONLINE, Observed.known(FakeLogs.replicaLog(0, 260)));
    Removal other = FakeLogs.removal(FakeLogs.partition(P, List.of(leader, silent, longer)));
    logs.log(P, 4).fill(1, 200);
    assertThat(salvager.save(List.of(other), stop::get).failed())
        .containsEntry(
            P,
            "broker 2: no answer; broker 4: its log ends at 200, and ended at 260 when the election"
                + " was decided");
    Removal accepted =
        new Removal(
            other.partition(), PlannedElection.of(other.partition(), 1, Set.of(), ""), Map.of());
    Saved saved = salvager.save(List.of(accepted), stop::get);
    assertThat(saved.failed().get(P)).startsWith("broker 4: ");
    assertThat(saved.notes())
        .containsExactly("payments-3: nothing was salvaged from broker 2: no answer");
  }

  @Test
  void broker_that_is_down_is_named_once_unless_it_is_known_to_remove_nothing() throws Exception {
    Replica leader = new Replica(1, State.ONLINE, Observed.known(FakeLogs.replicaLog(0, 100)));
    Replica down = new Replica(3, State.FENCED, Observed.unknown(Reason.NOT_LIVE, ""));
    Replica loading = new Replica(4, State.FENCED, Observed.known(FakeLogs.replicaLog(0, 90)));
    Replica without = new Replica(5, State.ONLINE, Observed.unknown(Reason.NO_REPLICA, ""));
    Removal election =
        FakeLogs.removal(FakeLogs.partition(P, List.of(leader, down, loading, without)));
    assertThat(salvager.save(List.of(election, election), stop::get))
        .isEqualTo(
            new Saved(
                Map.of(),
                List.of(
                    "Broker 3 is unreachable, so its records cannot be salvaged. It will truncate them when it rejoins"),
                /* wrote= */ false));
    assertThat(salvager.save(List.of(election), stop::get).notes()).isEmpty();
  }

  @Test
  void silent_broker_fails_only_its_own_partitions_and_is_not_asked_for_each() throws Exception {
    List<Removal> elections = new ArrayList<>();
    for (int n = 0; n < 40; n++) {
      TopicPartition partition = new TopicPartition("t", n);
      logs.log(partition, n % 2 == 0 ? 2 : 4).fill(1, 20).silence(n % 2 == 0);
      elections.add(logs.election(partition, 10, n % 2 == 0 ? 2 : 4));
    }
    Saved saved = salvager.save(elections, stop::get);
    assertThat(saved.failed())
        .hasSize(20)
        .allSatisfy((partition, why) -> assertThat(partition.partition()).isEven())
        .containsValue("broker 2: no response within 10 s");
    assertThat(logs.reads.get()).isBetween(20 + 4, 20 + 4 * 4);
  }

  @Test
  void full_disk_ends_the_run_at_the_reserve_and_the_next_run_continues() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 400);
    logs.beforeRead = () -> free = logs.reads.get() < 5 ? RESERVE + 50_000 : RESERVE + 1_000;
    assertThat(save(100).failed().get(P)).startsWith("broker 2: the disk has 256 MB left");
    int saved = savedBytes().length;
    assertThat(saved).isBetween(10_000, 20_000);
    assertThat(UnfinishedSave.in(temp)).contains(temp.resolve("saved"));
    logs.beforeRead = () -> {};
    free = Long.MAX_VALUE;
    reopen();
    assertThat(save(100).failed()).isEmpty();
    assertThat(savedBytes()).isEqualTo(log.bytesFrom(100));
    assertThat(salvager.bytesWritten()).isEqualTo(log.bytesFrom(100).length - saved);
  }

  @Test
  void stop_ends_a_run_soon_and_the_next_one_continues() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 400);
    logs.beforeRead = () -> stop.set(logs.reads.get() == 3);
    assertThat(save(100).failed().get(P)).contains("it was stopped");
    assertThat(logs.reads.get()).isEqualTo(3);
    stop.set(false);
    assertThat(save(100).failed()).isEmpty();
    assertThat(savedBytes()).isEqualTo(log.bytesFrom(100));
  }

  @Test
  void damaged_files_are_found_and_not_continued() throws Exception {
    logs.log(P, 2).fill(1, 600);
    save(100);
    SalvageContents salvage = SalvageContents.read(temp.resolve("saved"));
    List<Path> files = files();
    flip(files.get(0), 50);
    Files.write(files.get(1), new byte[60], StandardOpenOption.APPEND);
    Files.delete(files.get(2));
    assertThat(salvage.verify(salvage.ranges().get(0)))
        .satisfiesExactly(
            one -> assertThat(one).contains("100.log is damaged: the batch at offset"),
            two -> assertThat(two).contains(".log is damaged: "),
            three -> assertThat(three).contains(".log is missing"));
    reopen();
    assertThat(save(100).failed().get(P)).contains(".log is damaged: use a new directory");
  }

  @Test
  void a_save_fails_if_its_broker_begins_to_follow_another_history() throws Exception {
    logs.log(P, 2).fill(1, 300);
    logs.beforeRead =
        () -> {
          if (logs.reads.get() == 2) {
            logs.replace(P, 2).fill(1, 100).fill(9, 400);
          }
        };
    assertThat(save(100).failed()).containsOnlyKeys(P);
  }

  @Test
  void another_history_of_the_log_is_not_mixed_with_what_was_saved() throws Exception {
    logs.log(P, 2).fill(1, 200);
    save(100);
    byte[] before = savedBytes();
    FakeLogs other = new FakeLogs();
    other.log(P, 2).fill(9, 300);
    salvager.close();
    salvager = new Salvager(temp.resolve("saved"), "cluster-1", other, 20_000, () -> free);
    assertThat(salvager.save(List.of(other.election(P, 100, 2)), stop::get).failed().get(P))
        .contains("no longer contains the records saved earlier: use a new directory");
    assertThat(savedBytes()).isEqualTo(before);
  }

  @Test
  void directory_is_made_once_there_is_something_to_save() throws Exception {
    assertThat(salvager.save(List.of(), () -> false).wrote()).isFalse();
    assertThat(temp.resolve("saved")).doesNotExist();
  }

  @Test
  void directory_that_cannot_be_made_fails_only_what_had_to_be_saved() throws Exception {
    Files.writeString(temp.resolve("saved"), "a file");
    var unused = logs.log(P, 2).fill(1, 20);
    Saved saved = save(10);
    assertThat(saved.failed().get(P)).contains("saved cannot be used");
    assertThat(saved.wrote()).isFalse();
  }

  @Test
  void directory_that_is_not_for_this_run_is_refused() throws Exception {
    var unused = logs.log(P, 2).fill(1, 20);
    save(10);
    assertRefused(temp.resolve("saved"), "cluster-1", "another run is writing to");
    assertRefused(temp.resolve("saved"), "cluster-2", "contains records from cluster cluster-1");
    Path letters = Files.createDirectory(temp.resolve("letters"));
    Path letter = Files.writeString(letters.resolve("letter.txt"), "dear");
    assertRefused(letters, "cluster-1", "contains other files: use a new or empty directory");
    assertRefused(letter, "cluster-1", "cannot be used: FileAlreadyExistsException");
    assertThat(letters).isDirectoryNotContaining("glob:**/lock");
  }

  private void assertRefused(Path directory, String clusterId, String why) {
    assertThatThrownBy(() -> Salvager.open(directory, clusterId, logs))
        .isInstanceOf(SalvageException.class)
        .hasMessageContaining(why);
  }

  @Test
  void only_the_owner_can_read_a_new_directory_and_its_records() throws Exception {
    logs.log(P, 2).fill(1, 400);
    save(105);
    try (Stream<Path> all = Files.walk(temp.resolve("saved"))) {
      List<Path> made = all.filter(path -> !path.endsWith("lock")).toList();
      assertThat(made).containsAll(files()).contains(temp.resolve("saved"));
      for (Path path : made) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
            .as("%s", path)
            .endsWith("------");
      }
    }
  }

  @Test
  void stop_abandons_a_read_under_way_and_keeps_the_chunks_before_it() throws Exception {
    FakeLogs.Log log = logs.log(P, 2).fill(1, 400);
    CompletableFuture<Boolean> line =
        new CompletableFuture<Boolean>().completeOnTimeout(true, 20, TimeUnit.SECONDS);
    logs.beforeRead =
        () -> {
          if (logs.reads.get() == 3) {
            stop.set(true);
            line.join();
          }
        };
    assertThat(save(100).failed()).containsEntry(P, "broker 2: " + RangeSaver.STOPPED);
    assertThat(line.complete(true)).as("the read was still under way").isTrue();
    int kept = savedBytes().length;
    assertThat(kept).isPositive();

    stop.set(false);
    reopen();
    assertThat(save(100).failed()).isEmpty();
    assertThat(savedBytes()).isEqualTo(log.bytesFrom(100));
    assertThat(salvager.bytesWritten()).isEqualTo(log.bytesFrom(100).length - kept);
  }

  @Test
  void progress_counts_bytes_as_they_arrive_and_not_again_with_their_chunk() throws Exception {
    logs.log(P, 2).fill(1, 400);
    logs.beforeRead = () -> Activity.current().part().received(7);
    try (Activity command = Activity.begin("A command")) {
      save(100);
      assertThat(command.progress().bytes()).isEqualTo(7L * logs.reads.get());
    }
  }

  @Test
  void directory_stays_unfinished_when_a_later_call_saves_another_log() throws Exception {
    TopicPartition other = new TopicPartition("orders", 0);
    logs.log(P, 2).fill(1, 200).silence(true);
    logs.log(other, 4).fill(1, 20);
    assertThat(save(100).failed()).containsOnlyKeys(P);
    assertThat(salvager.save(List.of(logs.election(other, 10, 4)), stop::get).failed()).isEmpty();
    assertThat(UnfinishedSave.in(temp)).contains(temp.resolve("saved"));
  }

  @Test
  void progress_has_a_total_without_what_an_earlier_run_saved() throws Exception {
    logs.log(P, 2).fill(1, 400);
    save(300);
    long earlier = salvager.bytesWritten();
    reopen();
    Queue<Long> totals = new ConcurrentLinkedQueue<>();
    logs.beforeRead =
        () -> Activity.current().progress().share().ifPresent(share -> totals.add(share.total()));
    TruncatedRange range = new TruncatedRange(P, FakeLogs.TOPIC_ID, 2, 1, 100, 400, 100);
    salvager.estimate(range, OptionalLong.of(1_000_000));

    assertThat(salvager.save(List.of(range), stop::get, new ConcurrentLinkedQueue<>())).isEmpty();

    assertThat(totals.peek()).isBetween(1_000_000 - earlier - 100, 1_000_000 - earlier);
  }
}
