package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.host.Boot;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShellHost;
import dev.kafkarecovery.host.Shells;
import dev.kafkarecovery.node.Diagnosis;
import dev.kafkarecovery.node.DiskReplicas;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What it costs to read a large disk through a shell, and what that reading still finds. */
final class LargeDiskTest {
  private static final int MEGABYTE = 1_000_000;
  private static final TopicPartition ID = new TopicPartition("t", 0);
  private static final PartitionState OFFLINE =
      new PartitionState(
          ID,
          DiskFolder.TOPIC_ID,
          OptionalInt.empty(),
          false,
          9,
          List.of(
              new Replica(3, Replica.State.FENCED, Observed.unknown(Observed.Reason.NOT_LIVE, ""))),
          List.of(3),
          Observed.known(List.of()),
          List.of(),
          Observed.known(Reassignment.NONE));

  @TempDir private Path folder;
  private Path directory;
  private ShellHost shell = new ShellHost(ShellCommand.parse(Shells.PLAIN));
  private Boot boot = new Boot("first", /* wroteFile= */ true);
  private List<Integer> verified = List.of();

  /** Of the last {@link #replica}, without the listing. */
  private long bytes;

  @BeforeEach
  void format() throws IOException {
    directory = new DiskFolder(folder.resolve("logs"), 3, "c").directory;
    Files.setLastModifiedTime(directory.resolve(MetaProperties.FILE), FileTime.fromMillis(0));
  }

  @AfterEach
  void logOut() {
    shell.close();
  }

  private LargeLog log(int valueBytes, int segments, int batches) throws IOException {
    LargeLog log = new LargeLog(directory.resolve("t-0"), valueBytes).write(segments, batches);
    LargeLog.checkpoint(directory, List.of(log));
    return log;
  }

  private Host booted(Host host) {
    return (Host)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Host.class},
            (proxy, method, arguments) -> {
              try {
                return switch (method.getName()) {
                  case "boot" -> boot;
                  case "equals" -> proxy == arguments[0];
                  case "tree" -> booted(host.tree((Path) arguments[0]));
                  default -> method.invoke(host, arguments);
                };
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  /** As a new process does, which shares only the cache folder with earlier ones. */
  private NodeDisk disk() throws IOException {
    BrokerDisks disks = BrokerDisks.none();
    disks.cacheIn(folder.resolve("cache"));
    disks.verification().verifyInFull(verified);
    NodeLayout layout = NodeLayout.of(BrokerSite.named(shell, List.of(directory)), 3, List.of());
    return NodeDisk.read(booted(shell), 3, layout, Optional.empty(), disks);
  }

  private Replica replica() throws IOException {
    NodeDisk disk = disk();
    long before = received();
    Replica replica = disk.describe(List.of(OFFLINE)).get(0).replicas().get(0);
    bytes = received() - before;
    return replica;
  }

  private static long received() {
    return Activity.current().progress().bytes();
  }

  private static void flip(Path file, long position) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(position);
      int old = open.read();
      open.seek(position);
      open.write(old ^ 1);
    }
  }

  private List<StartRisk.Kind> risks() throws IOException {
    StartVerdict verdict = Diagnosis.verdictOn(disk(), Optional.empty());
    assertThat(verdict.onlyUncompared()).as("%s permits a start", verdict).isTrue();
    return verdict.without(StartRisk.Kind.NO_CLUSTER).risks().stream()
        .map(StartRisk::kind)
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"100,false", "700,false", "16000,false", "1000000,false", "1000000,true"})
  void cost_of_a_segment_does_not_follow_its_batches(int valueBytes, boolean busyBox)
      throws IOException {
    if (busyBox) {
      shell = new ShellHost(ShellCommand.parse(Shells.busyBox(folder.resolve("bin"))));
    }
    log(valueBytes, 30, 40);
    Replica read = replica();
    assertThat(read.latestLog().orElseThrow().endOffset()).isEqualTo(1_200);
    assertThat(read.flaws()).isEmpty();
    assertThat(bytes).isLessThan(30 * 2_500);
  }

  @ParameterizedTest
  @ValueSource(strings = {"reboot", "run", "failed start", "disk error", "corrupt cache"})
  void closed_segments_are_read_once_until(String event) throws IOException {
    LargeLog log = log(MEGABYTE, 30, 3);
    Replica first = replica();
    long uncached = bytes;
    assertThat(replica()).isEqualTo(first);
    assertThat(bytes).isLessThan(uncached / 10);

    FileTime later = FileTime.from(Instant.now().plusSeconds(1));
    switch (event) {
      case "reboot" -> boot = new Boot("second", /* wroteFile= */ true);
      case "run" -> Files.setLastModifiedTime(directory.resolve(KafkaFiles.HIGH_WATERMARKS), later);
      case "failed start" -> Files.setLastModifiedTime(log.folder, later);
      case "disk error" ->
          disk()
              .stopped()
              .current(List.of(ID))
              .get(0)
              .cache()
              .failed(new IOException("Input/output error"));
      default -> {
        Path cache = folder.resolve("cache").toFile().listFiles()[0].toPath();
        Files.writeString(cache, Files.readString(cache).replace(" ", " 1"));
      }
    }
    assertThat(replica().log()).isEqualTo(first.log());
    assertThat(bytes).isEqualTo(uncached);
  }

  @Test
  void headers_show_a_segment_that_is_cut_or_gone() throws IOException {
    LargeLog log = log(MEGABYTE, 6, 3);
    assertThat(replica().flaws()).isEmpty();
    try (RandomAccessFile cut = new RandomAccessFile(log.file(3, "log").toFile(), "rw")) {
      cut.setLength(cut.length() - 5);
    }
    assertThat(replica().flaws()).extracting(LogFlaw::from).containsExactly(5L);
    Files.delete(log.file(9, "log"));
    Files.delete(log.file(9, "index"));
    assertThat(replica().flaws()).extracting(LogFlaw::from).containsExactly(5L, 9L);
  }

  @Test
  void segments_that_are_not_read_yet_are_not_damaged() throws IOException {
    log(100, 3, 3);
    StoppedBroker stopped = disk().stopped();
    stopped.scan(ID, DiskFolder.TOPIC_ID, DiskHints.NONE);
    Replica read = stopped.describe(3, OFFLINE, DiskHints.NONE);
    assertThat(read.state()).isEqualTo(Replica.State.ON_DISK);
    assertThat(read.flaws()).extracting(LogFlaw::kind).containsExactly(LogFlaw.Kind.UNREAD);
  }

  @Test
  void last_batch_has_its_checksum_verified_after_a_reboot() throws IOException {
    flip(log(MEGABYTE, 1, 3).file(0, "log"), 2_500_000);
    boot = new Boot("second", /* wroteFile= */ false);
    assertThat(replica().latestLog().orElseThrow().endOffset()).isEqualTo(2);
  }

  @Test
  void torn_write_is_damage_only_where_power_may_have_failed() throws IOException {
    LargeLog log = log(16_000, 1, 3);
    byte[] next = Arrays.copyOf(Files.readAllBytes(log.file(0, "log")), 4_096);
    Files.write(
        log.file(0, "log"), ByteBuffer.wrap(next).putLong(0, 3).array(), StandardOpenOption.APPEND);
    assertThat(replica().state()).isEqualTo(Replica.State.ON_DISK);
    assertThat(replica().storage().orElseThrow().killedAtMs()).isPresent();

    boot = new Boot("second", /* wroteFile= */ false);
    assertThat(replica().state()).isEqualTo(Replica.State.ON_DISK_DAMAGED);
    assertThat(replica().storage().orElseThrow().killedAtMs()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "20, 20, 10, SEGMENTS_NOT_VERIFIED",
    "20, 5, 10, SEGMENTS_NOT_VERIFIED",
    "20, 15, 10, DISK_ERROR_UNKNOWN"
  })
  void copy_without_its_times_does_not_pass_for_a_killed_disk(
      int metaAge, int lockAge, int folderAge, StartRisk.Kind expected) throws IOException {
    LargeLog log = log(MEGABYTE, 2, 10);
    Instant now = Instant.now();
    Files.setLastModifiedTime(
        directory.resolve(MetaProperties.FILE), FileTime.from(now.minusSeconds(metaAge)));
    Files.setLastModifiedTime(
        Files.createFile(directory.resolve(KafkaFiles.LOCK)),
        FileTime.from(now.minusSeconds(lockAge)));
    Files.setLastModifiedTime(log.folder, FileTime.from(now.minusSeconds(folderAge)));
    assertThat(risks()).containsExactly(expected);
  }

  @Test
  void missing_index_adds_only_its_own_segment_to_the_verification() throws IOException {
    LargeLog log = log(MEGABYTE, 5, 10);
    Files.delete(log.file(10, "index"));
    assertThat(disk().recoveryDamage(List.of(ID)).unverifiedBytes())
        .isEqualTo(20L * log.batchBytes());
  }

  @Test
  void epochs_are_found_without_their_checkpoint_and_without_reading_all() throws IOException {
    LargeLog log =
        new LargeLog(directory.resolve("t-0"), 16_000)
            .epochFrom(1_333, 2)
            .epochFrom(1_334, 5)
            .epochFrom(2_000, 6)
            .write(3, 1_000);
    Files.delete(log.folder.resolve(LogFolder.EPOCH_FILE));
    assertThat(replica().latestLog().orElseThrow().epochs())
        .containsExactly(
            new EpochEnd(6, 3_000),
            new EpochEnd(5, 2_000),
            new EpochEnd(2, 1_334),
            new EpochEnd(0, 1_333));
    assertThat(bytes).isLessThan(5 * MEGABYTE);
  }

  @Test
  void verification_is_offered_after_a_reboot_and_holds_for_later_runs() throws IOException {
    LargeLog log = log(MEGABYTE, 2, 10);
    assertThat(risks()).as("after a kill").containsExactly(StartRisk.Kind.DISK_ERROR_UNKNOWN);

    boot = new Boot("second", /* wroteFile= */ false);
    assertThat(risks()).containsExactly(StartRisk.Kind.SEGMENTS_NOT_VERIFIED);
    assertThat(disk().recoveryDamage(List.of(ID)).unverifiedBytes())
        .as("from the recovery point")
        .isEqualTo(10L * log.batchBytes());
    NodeDisk inConsole = disk();
    assertThat(inConsole.recoveryDamage(List.of(ID)).unverified()).containsOnlyKeys(ID);
    verified = List.of(3);
    assertThat(risks()).isEmpty();
    inConsole.stopped().current(List.of(ID)).get(0).cache().refresh();
    assertThat(inConsole.recoveryDamage(List.of(ID)).unverified()).isEmpty();
    verified = List.of();
    assertThat(risks()).isEmpty();
  }

  @Test
  void damage_that_a_save_meets_has_later_runs_offer_the_verification() throws IOException {
    flip(log(MEGABYTE, 2, 10).file(10, "log"), 4_500_000);
    assertThat(risks()).containsExactly(StartRisk.Kind.DISK_ERROR_UNKNOWN);
    LogFolder read = disk().logs(ID).get(0);
    assertThat(read.diskLog().orElseThrow().chunk(read.log().orElseThrow(), 14, 1).startOffset())
        .isEqualTo(15);
    assertThat(disk().recoveryDamage(List.of(ID)).offsets()).containsEntry(ID, 14L);
    assertThat(risks())
        .containsExactly(StartRisk.Kind.UNUSUAL_LOG, StartRisk.Kind.SEGMENTS_NOT_VERIFIED);
  }

  @Test
  void records_behind_verified_damage_are_to_be_saved_by_a_later_run() throws Exception {
    flip(log(MEGABYTE, 2, 10).file(10, "log"), 4_500_000);
    verified = List.of(3);
    assertThat(risks()).containsExactly(StartRisk.Kind.UNUSUAL_LOG);
    verified = List.of();
    assertThat(DiskReplicas.of(List.of(disk()), any -> true).differences().tails())
        .extracting(LogTail::range)
        .containsExactly(new LogTail(ID, DiskFolder.TOPIC_ID, 3, 14, 20));
  }

  @ParameterizedTest
  @ValueSource(ints = {16_000, 900_000})
  void chunks_of_a_tail_cross_the_line_once(int valueBytes) throws IOException {
    int batches = 10 * MEGABYTE / valueBytes;
    LargeLog log = log(valueBytes, 3, batches);
    LogFolder read = disk().logs(ID).get(0);
    ReplicaLog known = read.log().orElseThrow();
    long before = received();
    long from = batches + 3L;
    for (long offset = from; offset < known.endOffset(); ) {
      for (RecordBatch batch :
          MemoryRecords.readableRecords(
                  read.diskLog().orElseThrow().chunk(known, offset, 2 << 20).batches())
              .batches()) {
        assertThat(batch.baseOffset()).isEqualTo(offset++);
      }
    }
    assertThat((double) (received() - before) / ((known.endOffset() - from) * log.batchBytes()))
        .isBetween(1.0, 1.1);
  }

  @Test
  void batch_before_a_tail_is_not_fetched() throws IOException {
    log(MEGABYTE, 1, 5);
    LogFolder read = disk().logs(ID).get(0);
    ReplicaLog known = read.log().orElseThrow();
    // With several records in a batch, the index has no entry for a tail's first offset.
    try (RandomAccessFile index =
        new RandomAccessFile(read.path().resolve("%020d.index".formatted(0)).toFile(), "rw")) {
      index.setLength(3L * OffsetIndex.ENTRY_BYTES);
    }
    DiskLog log = disk().logs(ID).get(0).diskLog().orElseThrow();
    long before = received();

    assertThat(log.chunk(known, 4, 1).batches().getLong(0)).isEqualTo(4);

    assertThat(received() - before).isBetween(1_000_000L, 1_200_000L);
  }

  @Test
  void damage_that_a_save_meets_in_a_closed_segment_is_known_to_later_runs() throws IOException {
    flip(log(MEGABYTE, 2, 10).file(0, "log"), 4_500_000);
    assertThat(replica().state()).isEqualTo(Replica.State.ON_DISK);
    LogFolder read = disk().logs(ID).get(0);
    assertThat(read.diskLog().orElseThrow().chunk(read.log().orElseThrow(), 4, 1).startOffset())
        .isEqualTo(5);

    assertThat(replica().state()).isEqualTo(Replica.State.ON_DISK_DAMAGED);
  }
}
