package dev.kafkarecovery.operation.election;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.OrderResult.Code;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a run leaves behind that was killed, and how a later one puts it right. */
final class UnfinishedRunTest {
  private static final TopicPartition FOO = new TopicPartition("foo-bar", 0);
  private static final ExecutionSettings SETTINGS =
      new ExecutionSettings(0, Duration.ofMillis(200), Duration.ofSeconds(10), 1_000);

  @TempDir private Path folder;
  private final FakeCluster cluster = new FakeCluster(Clock.systemUTC());

  private void run(Path file) {
    cluster.put(partition("foo-bar", 0).dead(1).alive(2, "4:100").alive(3, "4:5000").isr(1));
    List<PlannedElection> elections =
        cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO).partitions().stream()
            .map(state -> PlannedElection.of(state, 3, Set.of(), ""))
            .toList();
    try (FileJournal journal = FileJournal.open(file, Clock.systemUTC())) {
      RecoveryPlan plan =
          new RecoveryPlan(Optional.of(FakeCluster.ID), Optional.empty(), Set.of(), elections);
      new PlanExecutor(
              cluster,
              Clock.systemUTC(),
              journal,
              SETTINGS,
              Optional.empty(),
              plan,
              ExecutionListener.NONE,
              () -> false)
          .run(Optional.empty());
    }
  }

  @Test
  void journal_tells_what_is_left_wherever_in_it_the_run_was_killed() throws Exception {
    Path whole = folder.resolve("whole.jsonl");
    run(whole);
    List<String> lines = Files.readAllLines(whole);
    assertThat(lines).hasSize(8);
    assertThat(JournalReader.unfinished(whole)).isEmpty();

    for (int written = 1; written < lines.size(); written++) {
      String text = String.join("\n", lines.subList(0, written)) + "\n";
      String torn = lines.get(written).substring(0, lines.get(written).length() - 3);
      Path killed = Files.writeString(folder.resolve("killed.jsonl"), text + torn);
      List<UnfinishedRun> left = JournalReader.unfinished(killed);

      boolean orderLeft = text.contains("order-sent") && !text.contains("restore-order-answered");
      assertThat(left.stream().flatMap(run -> run.orders().keySet().stream()).toList())
          .as(text)
          .isEqualTo(orderLeft ? List.of(FOO) : List.of());
    }
  }

  @Test
  void later_run_finds_the_order_in_the_folder_and_puts_it_back() throws Exception {
    Path journal = folder.resolve(JournalFolder.name(Instant.now(), 999_999_999));
    cluster.before(
        Call.ELECTION,
        () -> {
          throw new StackOverflowError("killed");
        });
    try {
      run(journal);
    } catch (StackOverflowError killed) {
      assertThat(killed).hasMessage("killed");
    }
    cluster.before(Call.ELECTION, () -> {});
    assertThat(cluster.state(FOO).assignment()).containsExactly(3, 2, 1);
    cluster.lead(FOO, OptionalInt.of(3));

    List<UnfinishedRun> left =
        new IncidentLog(
                new JournalStore(Optional.empty(), folder, folder, Clock.systemUTC()),
                FakeCluster.ID)
            .unfinishedRuns();
    assertThat(left)
        .singleElement()
        .satisfies(run -> assertThat(run.clusterId()).isEqualTo(FakeCluster.ID));
    try (FileJournal again = FileJournal.open(journal, Clock.systemUTC())) {
      AssignmentOrder orders = new AssignmentOrder(cluster, again, SETTINGS);
      orders.remember(left.get(0).orders());
      assertThat(orders.preview()).extracting(OrderResult::code).containsExactly(Code.RESTORED);
      assertThat(orders.restore(Set.of()))
          .extracting(OrderResult::code)
          .containsExactly(Code.RESTORED);
    }
    assertThat(cluster.state(FOO).assignment()).containsExactly(1, 2, 3);
    assertThat(JournalReader.unfinished(journal)).isEmpty();
  }

  @Test
  void run_that_ends_does_not_hide_another_one_in_the_same_journal() {
    Path file = folder.resolve("shared.jsonl");
    Map<String, ?> started = Map.of("clusterId", FakeCluster.ID);
    OrderChange change = new OrderChange(List.of(1, 2), List.of(2, 1), Optional.empty());
    try (FileJournal ended = FileJournal.open(file, Clock.systemUTC());
        FileJournal killed = FileJournal.open(file, Clock.systemUTC())) {
      ended.write("run-started", started);
      killed.write("run-started", started);
      killed.write("order-sent", Map.of("partitions", Map.of(FOO.toString(), change)));
      ended.write("run-ended", Map.of("partitions", Map.of()));
    }
    assertThat(JournalReader.unfinished(file))
        .singleElement()
        .satisfies(run -> assertThat(run.orders()).containsOnlyKeys(FOO));
  }

  @Test
  void order_is_put_back_only_where_that_is_safe() throws Exception {
    OrderChange change = new OrderChange(List.of(1, 2), List.of(2, 1), Optional.empty());
    Map<TopicPartition, OrderChange> changes = new TreeMap<>();
    for (String topic :
        List.of("changed", "deleted", "fine", "leaderless", "moving", "refused", "unchanged")) {
      changes.put(new TopicPartition(topic, 0), change);
      cluster.put(partition(topic, 0).alive(2, "1:5").alive(1, "1:5").leader(2).isr(2));
    }
    cluster.put(
        partition("changed", 0).alive(2, "1:5").alive(3, "1:5").leader(2).isr(2),
        partition("leaderless", 0).dead(2).dead(1).isr(2),
        partition("unchanged", 0).alive(1, "1:5").alive(2, "1:5").leader(2).isr(2));
    cluster.remove(new TopicPartition("deleted", 0));
    cluster.reassign(new TopicPartition("moving", 0), new Reassignment(List.of(9), List.of()));
    cluster.refuse(new TopicPartition("refused", 0), "CLUSTER_AUTHORIZATION_FAILED");

    AssignmentOrder orders = new AssignmentOrder(cluster, Journal.NONE, SETTINGS);
    orders.remember(changes);
    assertThat(orders.restore(Set.of()))
        .extracting(result -> result.id().topic() + " " + result.code())
        .containsExactly(
            "changed CHANGED_SINCE",
            "deleted UNKNOWN_PARTITION",
            "fine RESTORED",
            "leaderless NO_LEADER",
            "moving REASSIGNMENT",
            "refused REFUSED",
            "unchanged UNCHANGED");
    assertThat(cluster.orders()).hasSize(1);
  }
}
