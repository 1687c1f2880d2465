package dev.kafkarecovery.journal;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.plan.Decision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report over time, and over journals in several places. */
final class IncidentLogTest {
  @TempDir Path folder;
  private Instant now = Instant.parse("2026-11-30T04:00:00Z");
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  private final FakeCluster cluster = new FakeCluster(clock);

  private JournalStore store() {
    return new JournalStore(Optional.empty(), folder.resolve("state"), folder, clock);
  }

  /** As in a new process. */
  private RecoveryContext context(Optional<String> readOnly) {
    return new RecoveryContext(
        cluster,
        new IncidentLog(store(), FakeCluster.ID),
        readOnly,
        Optional.empty(),
        ExecutionSettings.DEFAULT,
        ElectionSources.NONE);
  }

  private IncidentReport report() {
    return context(Optional.empty()).report().orElseThrow();
  }

  private void elect(String topic, Optional<String> readOnly) throws InterruptedException {
    cluster.put(partition(topic, 0).onDisk(3, "0:130").alive(2, "0:50").alive(1, "0:100").isr(3));
    ClusterSnapshot seen = cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO);
    List<Decision> decisions = Advised.decide(Set.of(), seen);
    ElectionOperation.propose(
            context(readOnly),
            ElectionOperation.plan(seen, decisions, Set.of(), Map.of(), Map.of()),
            seen,
            decisions,
            OptionalLong.empty(),
            BrokerWait.NONE)
        .apply(any -> {}, () -> false);
  }

  /** Leaves some lines of the only journal, under the name of a process that has ended. */
  private void keep(UnaryOperator<Stream<String>> lines) throws IOException {
    Path journal = store().all(Assertions::fail).get(0);
    Files.write(
        journal.resolveSibling(JournalFolder.name(now, 999_999_999)),
        lines.apply(Files.readAllLines(journal).stream()).toList());
    Files.delete(journal);
  }

  @Test
  void recovery_time_stays_and_a_new_outage_days_later_is_a_new_incident() throws Exception {
    Instant elected = now;
    elect("a", Optional.empty());
    now = now.plus(Duration.ofDays(3));
    assertThat(report().recoveredAt()).hasValue(elected);

    elect("b", Optional.empty());
    assertThat(report().topics()).extracting(IncidentReport.Topic::topic).containsExactly("b");
  }

  @Test
  void killed_run_with_a_fallback_journal_keeps_its_loss_and_its_changed_order() throws Exception {
    Files.createFile(folder.resolve("state"));
    elect("a", Optional.empty());
    keep(lines -> lines.takeWhile(line -> !line.contains("election-answered")));

    assertThat(context(Optional.empty()).log().unfinishedRuns()).hasSize(1);
    assertThat(context(Optional.of("read-only")).report().orElseThrow().latest())
        .extracting(Outage::state)
        .containsExactly(Outage.State.UNVERIFIED);
    assertElectedWithLossOf30();
  }

  @Test
  void journal_without_history_events_is_read_from_its_requests() throws Exception {
    elect("a", Optional.empty());
    keep(lines ->
        Stream.concat(lines.filter(line -> !line.contains("\"incident\"")), Stream.of("junk")));

    assertElectedWithLossOf30();
    assertThat(context(Optional.empty()).history().unreadable()).hasSize(1);
  }

  private void assertElectedWithLossOf30() {
    assertThat(report().latest())
        .extracting(Outage::state, one -> one.impact().orElseThrow().loss().lost())
        .containsExactly(tuple(Outage.State.ELECTED, OptionalLong.of(30)));
  }

  @Test
  void read_only_context_sends_and_writes_nothing() {
    assertThatThrownBy(() -> elect("a", Optional.of("read-only"))).hasMessage("read-only");
    assertThat(cluster.orders()).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void killed_run_keeps_its_loss_although_leadership_moved_on() throws Exception {
    elect("a", Optional.empty());
    keep(lines -> lines.takeWhile(line -> !line.contains("settled")));
    cluster.lead(new TopicPartition("a", 0), OptionalInt.of(2));

    assertElectedWithLossOf30();
  }

  @Test
  void a_journal_that_is_read_while_it_is_written_gives_the_same_report() throws Exception {
    elect("a", Optional.empty());
    Path journal = store().all(Assertions::fail).get(0);
    String whole = Files.readString(journal);
    IncidentLog reader = context(Optional.empty()).log();
    int end = 0;
    for (String line : whole.lines().toList()) {
      end += line.length() + 1;
      for (int length : line.contains("settled") ? List.of(end - 9, end - 1, end) : List.of(end)) {
        Files.writeString(journal, whole.substring(0, length));
        assertThat(reader.report()).isEqualTo(context(Optional.empty()).log().report());
      }
    }
    assertThat(reader.report().orElseThrow().recoveredAt()).isPresent();
  }

  @Test
  void changed_orders_are_found_by_content_at_any_age_unless_their_process_still_runs()
      throws Exception {
    String left =
        """
        {"at":"2025-11-30T04:00:00Z","event":"run-started","clusterId":"fake-cluster","run":"1"}
        {"at":"2025-11-30T04:00:01Z","event":"order-sent","partitions":{"a-3":{"before":[1,2],"set":[2,1]}},"run":"1"}
        """;
    Path state = Files.createDirectories(folder.resolve("state"));
    String old = JournalFolder.name(now.minus(Duration.ofDays(365)), 999_999_999);
    for (String name :
        List.of(
            old,
            "from-a-colleague.txt",
            JournalFolder.name(Instant.now(), ProcessHandle.current().pid()))) {
      Files.writeString(state.resolve(name), left);
    }
    Files.writeString(state.resolve("notes.txt"), "call the storage team");
    IncidentLog log = context(Optional.empty()).log();
    assertThat(log.unfinishedRuns())
        .extracting(run -> run.journal().getFileName().toString())
        .containsExactlyInAnyOrder(old, "from-a-colleague.txt");
    assertThat(log.history().unreadable()).isEmpty();
  }
}
