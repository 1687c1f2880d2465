package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplacedLeader;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Shells;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.plan.PossibleCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A directory that is found where a live broker has its own, and may be an old copy. */
@EnabledOnOs(OS.LINUX)
final class LastUseTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Broker DOWN = new Broker(903, "", 7, "", Broker.State.FENCED);

  /** Offline since epoch 5, so broker 903 led it in epoch 4. */
  private static final PartitionState PAY = pay().isr(903).build();

  @TempDir private Path folder;
  private final BrokerShells shells = Shells.of(Shells.PLAIN);
  private final List<MissingEvidence> gaps = new ArrayList<>();

  @AfterEach
  void close() {
    shells.close();
  }

  private static Partitions pay() {
    return Partitions.partition("pay", 0).dead(903).alive(902, "4:10");
  }

  private BrokerDisks disks(int recordedEpoch, boolean clean, String... named)
      throws IOException, InterruptedException {
    DiskFolder disk = new DiskFolder(folder.resolve("d903"), 903, "cluster");
    disk.log(PAY).fill(0, 150).fill(recordedEpoch, 150);
    if (clean) {
      Files.createFile(disk.directory.resolve(".kafka_cleanshutdown"));
    }
    return open(named);
  }

  private BrokerDisks open(String... named) throws InterruptedException {
    BrokerDisks disks =
        new BrokerDisks(
            List.of(named),
            BrokerDisks.WrongIdentity.DIAGNOSED,
            shells,
            List.of(),
            Optional.empty());
    disks.hint(Map.of(902, List.of(folder.resolve("d902").toString())));
    disks.locate(List.of(DOWN), DiskWait.of(LIMIT));
    return disks;
  }

  private boolean counts(BrokerDisks disks, PartitionState partition) throws InterruptedException {
    gaps.clear();
    return disks
        .addLogs(List.of(partition), Set.of(902), DiskHints.NONE, gaps, DiskWait.of(LIMIT))
        .get(0)
        .log(903)
        .isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "4, true, true,",
    "4, false, true,",
    "3, true, false, LOG_DIRS",
    "3, false, true, GUESSED_LOG_DIRS"
  })
  void last_leader_epoch_decides(int epoch, boolean clean, boolean counts, MissingEvidence.Kind gap)
      throws Exception {
    assertThat(counts(disks(epoch, clean), PAY)).isEqualTo(counts);
    assertThat(gaps.stream().map(MissingEvidence::kind).toList())
        .isEqualTo(Optional.ofNullable(gap).stream().toList());
  }

  @Test
  void eligible_follower_need_not_have_the_epoch_of_the_last_leader() throws Exception {
    assertThat(counts(disks(3, /* clean= */ true), pay().elr(903).lastKnownElr(902).build()))
        .isTrue();
    assertThat(gaps)
        .extracting(MissingEvidence::kind)
        .containsExactly(MissingEvidence.Kind.GUESSED_LOG_DIRS);
  }

  /**
   * A reassignment that was cancelled during the outage leaves the real directory one epoch behind.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void named_directory_needs_no_proof(boolean clean) throws Exception {
    assertThat(inDoubt(disks(3, clean, folder + "/d{id}"), PAY)).isFalse();
    assertThat(gaps).isEmpty();
  }

  @Test
  void named_old_copy_is_read_and_proves_nothing() throws Exception {
    BrokerDisks disks = disks(2, /* clean= */ true, folder + "/d{id}");
    assertThat(counts(disks, PAY)).isTrue();
    assertThat(gaps)
        .extracting(MissingEvidence::kind)
        .containsExactly(MissingEvidence.Kind.LOG_DIRS);
    assertThat(inDoubt(disks, PAY)).isTrue();
    NodeDisk disk = LocalDisks.read(903, List.of(folder.resolve("d903")));
    assertThat(disk.outdated(disk.describe(List.of(PAY)))).isPresent();
  }

  @Test
  void old_copy_stays_one_in_later_runs_until_it_changes() throws Exception {
    String named = folder + "/d{id}";
    journalReading(disks(2, /* clean= */ true, named), List.of(PAY));

    BrokerDisks later = laterRun(named);
    BrokerSite site = later.site(DOWN).join();
    NodeDisk disk =
        NodeDisk.read(
            site.host(), 903, NodeLayout.of(site, 903, List.of()), Optional.empty(), later);
    assertThat(disk.layout().uncertainty()).contains("old copy");

    Path checkpoint =
        Files.writeString(folder.resolve("d903").resolve(KafkaFiles.HIGH_WATERMARKS), "0\n0\n");
    Files.setLastModifiedTime(checkpoint, FileTime.fromMillis(5_000));
    assertThat(laterRun(named).oldCopy(903)).isEmpty();
  }

  @Test
  void proof_outlasts_the_first_elections_but_not_the_outage() throws Exception {
    PartitionState followed =
        Partitions.partition("followed", 0).dead(903).dead(904).alive(902, "4:10").isr(904).build();
    new DiskFolder(folder.resolve("d903"), 903, "cluster").log(followed).fill(0, 10);
    BrokerDisks first = disks(4, /* clean= */ false);
    assertThat(inDoubt(laterRun(), followed)).isTrue();

    journalReading(first, List.of(PAY, followed));

    assertThat(inDoubt(laterRun(), followed)).isFalse();
    PartitionState again =
        Partitions.partition("followed", 0).dead(903).dead(904).alive(902, "8:10").isr(904).build();
    assertThat(inDoubt(laterRun(), again)).isTrue();
  }

  private IncidentLog journals() {
    return new IncidentLog(
        new JournalStore(Optional.empty(), folder.resolve("state"), folder, Clock.systemUTC()),
        "cluster");
  }

  private void journalReading(BrokerDisks disks, List<PartitionState> partitions)
      throws InterruptedException {
    IncidentLog log = journals();
    var unused = disks.addLogs(partitions, Set.of(902), DiskHints.NONE, gaps, DiskWait.of(LIMIT));
    log.lastSeen().share(disks.proofs(), ElectionSources.NONE);
    log.record(List.of(), log.lastSeen().takeNews().memory());
  }

  private BrokerDisks laterRun(String... named) throws InterruptedException {
    BrokerDisks disks = open(named);
    journals().lastSeen().share(disks.proofs(), ElectionSources.NONE);
    return disks;
  }

  private boolean inDoubt(BrokerDisks disks, PartitionState partition) throws InterruptedException {
    return disks
        .addLogs(List.of(partition), Set.of(902), DiskHints.NONE, gaps, DiskWait.of(LIMIT))
        .get(0)
        .replica(903)
        .orElseThrow()
        .guessed();
  }

  @Test
  void old_copy_stays_unread_after_an_election_until_it_is_named() throws Exception {
    BrokerDisks disks = disks(3, /* clean= */ true);
    assertThat(counts(disks, PAY)).isFalse();
    assertThat(counts(disks, PAY.ledBy(902))).isFalse();

    disks.add("903=" + folder.resolve("d903"), "cluster");
    disks.locate(List.of(DOWN), DiskWait.of(LIMIT));
    assertThat(counts(disks, PAY)).isTrue();
  }

  @Test
  void verdict_learns_of_an_old_copy() throws Exception {
    BrokerDisks disks = disks(3, /* clean= */ true);
    BrokerSite site = disks.site(DOWN).join();
    NodeLayout layout = NodeLayout.of(site, 903, List.of());
    NodeDisk disk = NodeDisk.read(site.host(), 903, layout, Optional.empty(), disks);
    assertThat(disk.outdated(disk.describe(List.of(PAY))).orElseThrow()).contains("d903");
  }

  @ParameterizedTest
  @CsvSource({"4, false", "3, true"})
  void replica_is_marked_unless_its_directory_is_confirmed(int epoch, boolean guessed)
      throws Exception {
    List<PartitionState> read =
        disks(epoch, /* clean= */ false)
            .addLogs(List.of(PAY), Set.of(902), DiskHints.NONE, gaps, DiskWait.of(LIMIT));

    assertThat(read.get(0).replica(903).orElseThrow().guessed()).isEqualTo(guessed);
  }

  @ParameterizedTest
  @CsvSource({"3, false", "2, true"})
  void naming_a_found_directory_ends_a_suspicion_but_no_proof(int epoch, boolean old)
      throws Exception {
    journalReading(disks(epoch, /* clean= */ true), List.of(PAY));

    assertThat(laterRun().oldCopy(903)).isPresent();
    assertThat(laterRun(folder + "/d{id}").oldCopy(903).isPresent()).isEqualTo(old);
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void named_snapshot_is_an_old_copy_unless_a_configuration_lists_it(
      boolean configured, boolean old) throws Exception {
    if (configured) {
      configure();
    }

    assertThat(inDoubt(disks(2, /* clean= */ false, folder + "/d{id}"), PAY)).isEqualTo(old);
    NodeDisk disk = LocalDisks.read(903, List.of(folder.resolve("d903")));
    assertThat(disk.outdated(disk.describe(List.of(PAY))).isPresent()).isEqualTo(old);
  }

  @ParameterizedTest
  @CsvSource({
    "2, 0, false, true",
    "6, 0, false, false",
    "2, 300, true, false",
    "2, 300, false, true"
  })
  void the_last_election_shows_an_old_copy(
      int epoch, long writtenAt, boolean configured, boolean old) throws Exception {
    if (configured) {
      configure();
    }
    var unused = disks(epoch, /* clean= */ true);
    Path checkpoint =
        Files.writeString(folder.resolve("d903").resolve(KafkaFiles.HIGH_WATERMARKS), "0\n0\n");
    Files.setLastModifiedTime(checkpoint, FileTime.from(Instant.ofEpochSecond(writtenAt)));
    BrokerDisks disks = open(folder + "/d{id}");
    assertThat(counts(disks, PAY.ledBy(902))).isTrue();

    disks.testAgainst(List.of(electedAfter(2, 100), electedAfter(6, 200)));

    assertThat(disks.oldCopy(903).isPresent()).isEqualTo(old);
  }

  private static ReplacedLeader electedAfter(int ledIn, long second) {
    Instant at = Instant.ofEpochSecond(second);
    return new ReplacedLeader(
        PAY.id(), PAY.topicId(), new ElectionTraces.Leadership(903, ledIn), ledIn + 1, at, at);
  }

  @Test
  void a_confirmed_directory_leaves_no_doubt_about_its_sibling() throws Exception {
    PartitionState idle =
        Partitions.partition("idle", 0).dead(903).alive(902, "4:10").isr(903).build();
    new DiskFolder(folder.resolve("e903"), 903, "cluster").log(idle).fill(0, 10);
    String[] both = {folder + "/d{id}", folder + "/e{id}"};
    journalReading(disks(4, /* clean= */ false, both), List.of(PAY, idle));

    assertThat(laterRun(both).oldCopy(903)).isEmpty();
  }

  private void configure() throws IOException {
    Files.writeString(
        folder.resolve("server.properties"),
        "node.id=903\nprocess.roles=broker\nlog.dirs=" + folder.resolve("d903"));
  }

  @Test
  void a_verdict_goes_by_a_confirmation_from_before_the_first_elections() throws Exception {
    PartitionState idle =
        Partitions.partition("idle", 0).dead(903).alive(902, "4:10").isr(903).build();
    new DiskFolder(folder.resolve("d903"), 903, "cluster").log(idle).fill(0, 10);
    String named = folder + "/d{id}";
    journalReading(disks(4, /* clean= */ false, named), List.of(PAY, idle));

    BrokerDisks later = laterRun(named);
    later.check("cluster");
    BrokerSite site = later.site(DOWN).join();
    NodeDisk disk =
        NodeDisk.read(
            site.host(), 903, NodeLayout.of(site, 903, List.of()), Optional.empty(), later);

    assertThat(disk.outdated(disk.describe(List.of(idle)))).isEmpty();
    assertThat(inDoubt(later.with(List.of(disk)), idle)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"4, true, 0", "4, false, 1", "3, true, 1"})
  void only_a_shutdown_in_the_last_epoch_rules_out_a_copy(int epoch, boolean clean, int copies)
      throws Exception {
    BrokerDisks disks = disks(epoch, clean, "903=" + folder.resolve("d903"));
    List<PartitionState> read =
        disks.addLogs(List.of(PAY), Set.of(902), DiskHints.NONE, gaps, DiskWait.of(LIMIT));

    assertThat(PossibleCopy.in(read, disks.current())).hasSize(copies);
  }
}
