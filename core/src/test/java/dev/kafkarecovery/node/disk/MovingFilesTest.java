package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.PerBroker;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Broker 3 holds the lock of its directory, and changes its files while they are read, here or
 * behind a shell.
 */
@EnabledOnOs(OS.LINUX)
final class MovingFilesTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final PartitionState OFFLINE =
      Partitions.partition("pay", 0).alive(1, "0:10").dead(3).isr(3).build();

  @TempDir private Path folder;
  private final BrokerShells shells = new BrokerShells();
  private final List<MissingEvidence> gaps = new ArrayList<>();
  private DiskFolder disk;
  private DiskFolder.Log log;
  private FileChannel lock;
  private BrokerDisks disks;

  @BeforeEach
  void start() throws IOException {
    disk = new DiskFolder(folder.resolve("disk"), 3, "cluster");
    log = disk.log(OFFLINE).fill(0, 50);
    served(Duration.ofHours(-1));
    lock =
        FileChannel.open(
            disk.directory.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    assertThat(lock.lock().isValid()).isTrue();
  }

  @AfterEach
  void stop() throws IOException {
    lock.close();
    shells.close();
  }

  /** This JVM holds the lock, and stands for the broker. */
  private void served(Duration afterStart) throws IOException {
    Instant started = Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());
    Path file =
        Files.writeString(disk.directory.resolve(KafkaFiles.HIGH_WATERMARKS), "0\n1\npay 0 10\n");
    Files.setLastModifiedTime(file, FileTime.from(started.plus(afterStart)));
  }

  /** Lists the directory, and reads no log yet. */
  private void open(boolean remote) throws InterruptedException {
    if (remote) {
      shells.use(PerBroker.parse(List.of("env")));
    }
    disks =
        new BrokerDisks(
            List.of("3=" + disk.directory),
            BrokerDisks.WrongIdentity.REFUSED,
            shells,
            List.of(),
            Optional.empty());
    disks.locate(List.of(Broker.unknown(3)), DiskWait.of(LIMIT));
  }

  private Replica read() throws InterruptedException {
    return disks
        .addLogs(List.of(OFFLINE), Set.of(1), DiskHints.NONE, gaps, DiskWait.of(LIMIT))
        .get(0)
        .replica(3)
        .orElseThrow();
  }

  private Observed<LogChunk> chunk(long offset) throws InterruptedException {
    return disks.readLog(OFFLINE.id(), OFFLINE.topicId(), 3, offset, 1 << 20, LIMIT);
  }

  private long tear() throws IOException {
    long size = Files.size(log.segment());
    Files.write(log.segment(), new byte[7], StandardOpenOption.APPEND);
    return size;
  }

  private void truncate(long size) throws IOException {
    try (FileChannel file = FileChannel.open(log.segment(), StandardOpenOption.WRITE)) {
      file.truncate(size);
    }
  }

  private static long end(Replica replica) {
    return replica.log().asOptional().orElseThrow().endOffset();
  }

  @ParameterizedTest
  @ValueSource(strings = {"torn batch", "empty epoch", "swap file"})
  void a_log_that_is_loaded_after_the_listing_is_intact(String removed) throws Exception {
    Path first = log.segment();
    Path swap = first.resolveSibling(first.getFileName() + ".swap");
    Path epochs = log.roll().fill(1, 70).folder.resolve(LogFolder.EPOCH_FILE);
    long size = removed.equals("torn batch") ? tear() : Files.size(log.segment());
    if (removed.equals("empty epoch")) {
      log.fill(2, 70);
    } else if (removed.equals("swap file")) {
      Files.move(first, swap);
    }
    open(/* remote= */ true);
    truncate(size);
    Files.writeString(epochs, "0\n2\n0 0\n1 50\n");
    if (Files.exists(swap)) {
      Files.move(swap, first);
    }

    Replica replica = read();

    assertThat(replica.state()).isEqualTo(Replica.State.ON_DISK);
    assertThat(replica.flaws()).isEmpty();
    assertThat(end(replica)).isEqualTo(70);
  }

  @Test
  void a_save_goes_on_after_the_torn_batch_is_cut() throws Exception {
    long size = tear();
    open(/* remote= */ true);
    read();
    truncate(size);

    assertThat(chunk(0).map(chunk -> (long) chunk.batches().remaining()))
        .isEqualTo(Observed.known(size));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void a_save_fails_once_its_records_are_truncated(boolean remote, boolean replaced)
      throws Exception {
    long size = Files.size(log.segment());
    log.fill(0, 80);
    open(remote);
    read();
    truncate(size);
    if (replaced) {
      Files.write(
          log.segment(),
          Files.readAllBytes(
              new DiskFolder(folder.resolve("leader"), 1, "cluster")
                  .log(OFFLINE)
                  .fill(0, 50)
                  .fill(2, 90)
                  .segment()));
    }

    assertThat(chunk(50).isUnknown(Observed.Reason.FAILED)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"false, -60, 0", "true, -60, 0", "false, 3, 1", "true, 3, 1", "true, 86400, 1"})
  void a_log_is_read_again_if_its_broker_has_led_and_is_in_doubt_while_that_process_runs(
      boolean remote, int secondsAfterStart, int flaws) throws Exception {
    open(remote);
    assertThat(end(read())).isEqualTo(50);
    log.fill(2, 60);
    served(Duration.ofSeconds(secondsAfterStart));

    Replica replica = read();

    assertThat(end(replica)).isEqualTo(60);
    assertThat(replica.flaws()).hasSize(flaws);
  }

  @Test
  void a_tail_is_found_without_reading_a_segment_that_has_no_index() throws Exception {
    byte[] value = new byte[50_000];
    new Random(1).nextBytes(value);
    try (FileChannel file = FileChannel.open(log.segment(), StandardOpenOption.APPEND)) {
      for (int offset = 50; offset < 1_050; offset++) {
        MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(value))
            .writeFullyTo(file);
      }
    }
    Files.write(log.index(), new byte[80]);

    try (Segment segment = new Segment(0, new DiskFile(Host.local(), log.segment()))) {
      for (long offset : new long[] {300, 777, 1_049}) {
        assertThat(segment.near(offset).batch().baseOffset()).isBetween(offset - 90, offset);
        assertThat(segment.find(offset).batch().baseOffset()).isEqualTo(offset);
      }
    }
  }

  @Test
  void a_reading_that_cannot_be_confirmed_is_named() throws Exception {
    open(/* remote= */ true);
    read();
    shells.close();

    assertThat(end(read())).isEqualTo(50);
    assertThat(gaps).map(MissingEvidence::kind).containsExactly(MissingEvidence.Kind.LOG_DIRS);
  }

  /** A file system without a block device, like a network mount. */
  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
        throws IOException {
      return Files.createTempDirectory(Path.of("/dev/shm"), "disk");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 0, true", "true, 60, false", "false, 0, false"})
  void only_the_age_of_the_high_watermarks_tells_where_a_lock_cannot_be_seen(
      boolean hasLockFile, int age, boolean mayServe, @TempDir(factory = InMemory.class) Path mount)
      throws IOException {
    Path directory = new DiskFolder(mount, 3, "cluster").directory;
    Files.setLastModifiedTime(
        Files.writeString(directory.resolve(KafkaFiles.HIGH_WATERMARKS), "0\n0\n"),
        FileTime.from(Instant.now().minusSeconds(age)));
    if (hasLockFile) {
      Files.createFile(directory.resolve(KafkaFiles.LOCK));
    }

    DirectoryLogs logs =
        DirectoryLogs.openLocal(directory, Optional.empty(), BrokerDisks.none().caches());

    assertThat(logs.lockHidden()).isEqualTo(hasLockFile);
    assertThat(logs.mayServe()).isEqualTo(mayServe);
  }
}
