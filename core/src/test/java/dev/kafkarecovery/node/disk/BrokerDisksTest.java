package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.KnownFlaws;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 is stopped, and its log directory is read. */
final class BrokerDisksTest {
  private static final TopicPartition P = new TopicPartition("payments.ledger", 3);

  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir Path folder;
  private DiskFolder disk;
  private final List<MissingEvidence> gaps = new ArrayList<>();

  @BeforeEach
  void make_a_disk() throws Exception {
    disk = new DiskFolder(folder.resolve("kafka-logs"), 3, "cluster-1");
  }

  private BrokerDisks open() {
    return LocalDisks.open(List.of(disk.directory.toString()));
  }

  private static PartitionState partition(String topicId, int... replicas) {
    return partition(P, topicId, replicas);
  }

  private static PartitionState partition(TopicPartition id, String topicId, int... replicas) {
    return new PartitionState(
        id,
        topicId,
        OptionalInt.empty(),
        /* leaderHidden= */ false,
        3,
        java.util.Arrays.stream(replicas)
            .mapToObj(broker ->
                new Replica(broker, Replica.State.FENCED, Observed.unknown(Reason.NOT_LIVE, "")))
            .toList(),
        List.of(3),
        Observed.known(List.of()),
        List.of(),
        Observed.known(Reassignment.NONE));
  }

  private Replica replica(BrokerDisks disks, Set<Integer> live) {
    return replica(disks, live, DiskFolder.TOPIC_ID);
  }

  private Replica replica(BrokerDisks disks, Set<Integer> live, String topicId) {
    try {
      return disks
          .addLogs(List.of(partition(topicId, 3)), live, DiskHints.NONE, gaps, DiskWait.of(LIMIT))
          .get(0)
          .replicas()
          .get(0);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private ReplicaLog log() {
    return replica(open(), Set.of()).log().asOptional().orElseThrow();
  }

  /** The base offsets of all sound batches from an offset on, read as the salvager does. */
  private List<Long> batches(long from) throws InterruptedException {
    BrokerDisks disks = open();
    List<Long> offsets = new ArrayList<>();
    long position = from;
    while (position < log().endOffset()) {
      LogChunk chunk =
          disks.readLog(P, DiskFolder.TOPIC_ID, 3, position, 300, LIMIT).asOptional().orElseThrow();
      if (!chunk.batches().hasRemaining()) {
        assertThat(chunk.startOffset()).isGreaterThan(position);
        return offsets;
      }
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.batches()).batches()) {
        assertThat(batch.isValid()).isTrue();
        assertThat(chunk.startOffset() <= position || chunk.startOffset() == batch.baseOffset())
            .isTrue();
        offsets.add(batch.baseOffset());
        position = batch.nextOffset();
        break;
      }
    }
    return offsets;
  }

  @ParameterizedTest
  @CsvSource({"2, ON_DISK_DAMAGED", "0, ON_DISK"})
  void an_emptied_log_has_a_hole_if_another_disk_shows_a_stale_leader(
      int staleEpoch, Replica.State state) throws Exception {
    disk.log(P).startAt(20).fill(2, 40);
    DiskFolder stale = new DiskFolder(folder.resolve("stale"), 4, "cluster-1");
    stale.log(P).fill(0, 10).fill(staleEpoch, 15);
    BrokerDisks disks =
        LocalDisks.open(List.of(disk.directory.toString(), stale.directory.toString()));
    EmptiedLog emptied = new EmptiedLog(P, DiskFolder.TOPIC_ID, 3, 20, 20, 2, 0);
    disks.proofs().recallFlawsFrom(id -> new KnownFlaws(Map.of(), Map.of(P, List.of(emptied))));

    List<PartitionState> read =
        disks.addLogs(
            List.of(partition(DiskFolder.TOPIC_ID, 3, 4)),
            Set.of(),
            DiskHints.NONE,
            gaps,
            DiskWait.of(LIMIT));

    assertThat(read.get(0).replicas())
        .map(Replica::state)
        .containsExactly(state, Replica.State.ON_DISK);
  }

  @Test
  void a_log_is_known_as_if_its_broker_answered() throws Exception {
    disk.log(P).fill(2, 40).roll().fill(2, 60).fill(5, 90);
    Files.writeString(
        disk.directory.resolve("replication-offset-checkpoint"),
        "0\n1\n" + "payments.ledger 3 70\n");
    Files.writeString(
        disk.directory.resolve("log-start-offset-checkpoint"), "0\n1\n" + "payments.ledger 3 15\n");
    Replica replica = replica(open(), Set.of());
    assertThat(replica.state()).isEqualTo(Replica.State.ON_DISK);
    assertThat(replica.log())
        .isEqualTo(
            Observed.known(
                new ReplicaLog(
                    15,
                    90,
                    List.of(new EpochEnd(5, 90), new EpochEnd(2, 60)),
                    70,
                    OptionalLong.of(1_089))));
    assertThat(gaps).isEmpty();
    assertThat(batches(35)).containsExactly(30L, 40L, 50L, 60L, 70L, 80L);
  }

  @Test
  void nothing_is_written_to_a_disk() throws Exception {
    disk.log(P).fill(2, 90);
    Map<String, String> before = files();
    assertThat(batches(0)).hasSize(9);
    assertThat(files()).isEqualTo(before);
  }

  private Map<String, String> files() throws Exception {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.toList()) {
        files.put(file.toString(), Files.getLastModifiedTime(file) + " " + Files.size(file));
      }
    }
    return files;
  }

  @Test
  void a_log_that_never_had_a_record_or_lost_all_is_empty() throws Exception {
    DiskFolder.Log log = disk.log(P);
    assertThat(log()).isEqualTo(new ReplicaLog(0, 0, List.of(), 0, OptionalLong.empty()));
    log.fill(1, 30);
    Files.delete(log.segment());
    log.roll();
    Files.writeString(log.folder.resolve("leader-epoch-checkpoint"), "0\n1\n1 30\n");
    assertThat(log()).isEqualTo(new ReplicaLog(30, 30, List.of(), 30, OptionalLong.empty()));
  }

  @Test
  void a_half_written_last_batch_ends_the_log_before_it() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(2, 90);
    try (RandomAccessFile file = new RandomAccessFile(log.segment().toFile(), "rw")) {
      file.setLength(file.length() - 7);
    }
    assertThat(log().endOffset()).isEqualTo(80);
    assertThat(gaps)
        .extracting(MissingEvidence::detail)
        .singleElement()
        .asString()
        .contains("damaged: ", P.toString());
  }

  @Test
  void what_follows_a_damaged_batch_is_read() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(2, 90);
    long batch = Files.size(log.segment()) / 9;
    // In the records of one batch, and in the head of another.
    log.damage(2 * batch + 100);
    log.damage(5 * batch + 9);
    assertThat(log().endOffset()).isEqualTo(90);
    assertThat(batches(0)).containsExactly(0L, 10L, 30L, 40L, 60L, 70L, 80L);
  }

  @Test
  void without_a_sound_index_and_checkpoint_the_same_is_found() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(2, 60).fill(5, 90);
    ReplicaLog whole = log();
    Files.write(log.index(), new byte[] {0, 0, 0, 3, 0, 0, 1, 17, 0, 0, 0, 4, 127, 0, 0, 0});
    assertThat(log()).isEqualTo(whole);
    assertThat(batches(45)).containsExactly(40L, 50L, 60L, 70L, 80L);
    Files.delete(log.index());
    Files.write(log.folder.resolve("leader-epoch-checkpoint"), new byte[40]);
    assertThat(log()).isEqualTo(whole);
  }

  @Test
  void a_log_that_ends_before_what_had_reached_the_disk_is_damaged() throws Exception {
    disk.log(P).fill(2, 90);
    assertThat(replica(open(), Set.of()).state()).isEqualTo(Replica.State.ON_DISK);
    Files.writeString(
        disk.directory.resolve("recovery-point-offset-checkpoint"),
        "0\n1\n%s %d 120\n".formatted(P.topic(), P.partition()));
    assertThat(replica(open(), Set.of()).state()).isEqualTo(Replica.State.ON_DISK_DAMAGED);
  }

  @Test
  void a_log_of_an_earlier_topic_of_that_name_is_none() throws Exception {
    disk.log(P).fill(2, 90);
    assertThat(
            replica(open(), Set.of(), "BBBBBBBBQACAAAAAAAAAAA").log().isUnknown(Reason.NO_REPLICA))
        .isTrue();
  }

  @Test
  void what_a_broker_kept_of_a_partition_that_was_moved_away_is_read() throws Exception {
    Path log = disk.log(P).fill(2, 90).folder;
    Files.move(log, log.resolveSibling(P + ".4d81821ab0204cb5ab8b71e81a0280c5-stray"));
    assertThat(log().endOffset()).isEqualTo(90);
    disk.log(P).fill(3, 20);
    assertThat(log().endOffset()).isEqualTo(20);
  }

  @Test
  void a_file_that_cannot_be_read_leaves_its_log_unknown() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(2, 60).roll().fill(2, 90);
    Files.delete(log.segment());
    Files.createDirectory(log.segment());
    Replica replica = replica(open(), Set.of());
    assertThat(replica.state()).isEqualTo(Replica.State.FENCED);
    assertThat(replica.log().isUnknown(Reason.FAILED)).isTrue();
    assertThat(gaps)
        .extracting(MissingEvidence::detail)
        .singleElement()
        .asString()
        .contains(P.toString());
  }

  @Test
  void a_broker_that_is_live_answers_for_itself() throws Exception {
    DiskFolder.Log log = disk.log(P).fill(2, 90);
    BrokerDisks disks = open();
    assertThat(replica(disks, Set.of()).log().isKnown()).isTrue();
    assertThat(replica(disks, Set.of(3)).log().isKnown()).isFalse();
    assertThat(gaps)
        .extracting(MissingEvidence::detail)
        .containsExactly("it is live and is queried directly");
    assertThat(disks.readLog(P, DiskFolder.TOPIC_ID, 3, 0, 100, LIMIT).isKnown()).isFalse();
    // It died once more, with more than before.
    log.fill(3, 120);
    assertThat(replica(disks, Set.of()).log().map(ReplicaLog::endOffset))
        .isEqualTo(Observed.known(120L));
  }

  @Test
  void wrong_cluster_id_is_accepted_only_over_that_clusters_topics() throws Exception {
    disk.log(P).fill(1, 10);
    BrokerDisks foreign = open();
    foreign.trustTopicIds(partitions -> Set.of("b3RoZXItdG9waWMtaWQtMQ"));
    BrokerDisks mislabelled = open();
    mislabelled.trustTopicIds(partitions -> Set.of(DiskFolder.TOPIC_ID));

    mislabelled.check("cluster-2");

    assertThat(mislabelled.listing().partitions()).containsExactly(P);
    assertThatThrownBy(() -> foreign.check("cluster-2")).isInstanceOf(ClusterException.class);
  }

  @Test
  void directories_of_other_brokers_and_clusters_are_refused() throws Exception {
    BrokerDisks disks = open();
    assertThatThrownBy(() -> disks.check("cluster-2"))
        .isInstanceOf(ClusterException.class)
        .hasMessageContaining("belongs to cluster cluster-1, but this is cluster cluster-2");
    assertThatThrownBy(() -> LocalDisks.open(List.of("4=" + disk.directory)))
        .hasMessageContaining("it belongs to broker 3");
    assertThatThrownBy(() -> LocalDisks.open(List.of(folder.toString())))
        .hasMessageContaining("no meta.properties");

    assertThat(open().brokers()).containsExactly(3);
  }

  @Test
  void the_newest_log_counts_where_a_broker_has_the_partition_in_two_directories()
      throws Exception {
    disk.log(P).fill(2, 90);
    DiskFolder other = new DiskFolder(folder.resolve("more-logs"), 3, "cluster-1");
    other.log(P);
    List<String> both = List.of(other.directory.toString(), disk.directory.toString());
    assertThat(replica(LocalDisks.open(both), Set.of()).log().map(ReplicaLog::endOffset))
        .isEqualTo(Observed.known(90L));
  }

  @Test
  void a_log_that_hangs_is_unknown_and_hides_no_other() throws Exception {
    TopicPartition other = new TopicPartition("payments.ledger", 4);
    disk.log(P).fill(2, 90);
    DiskFolder hanging = new DiskFolder(folder.resolve("hanging"), 4, "cluster-1");
    hanging.log(other).fill(2, 90);
    Path segment = hanging.log(P).segment();
    Files.delete(segment);
    // Nobody writes to this pipe: whoever opens it waits for ever.
    assertThat(new ProcessBuilder("mkfifo", segment.toString()).start().waitFor()).isZero();
    // It may hold less than the one that hangs.
    DiskFolder second = new DiskFolder(folder.resolve("second"), 4, "cluster-1");
    second.log(P).fill(2, 50);
    BrokerDisks disks =
        LocalDisks.open(
            Stream.of(hanging, second, disk).map(one -> one.directory.toString()).toList());
    List<PartitionState> wanted =
        List.of(partition(DiskFolder.TOPIC_ID, 3, 4), partition(other, DiskFolder.TOPIC_ID, 3, 4));
    for (int look = 1; look <= 2; look++) {
      assertThat(
              disks.addLogs(
                  wanted, Set.of(), DiskHints.NONE, gaps, DiskWait.of(Duration.ofMillis(500))))
          .extracting(one -> one.log(3).isPresent() + " " + one.log(4).isPresent())
          .containsExactly("true false", "false true");
      assertThat(gaps).extracting(MissingEvidence::subject).hasSize(look).containsOnly("4");
    }
  }
}
