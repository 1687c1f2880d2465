package dev.kafkarecovery.cluster;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.RecoveryPlanner;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What stays known of a log that can no longer be read, and what that does to a decision. */
final class LastSeenLogsTest {
  private static final Instant FIRST = Instant.parse("2026-11-30T04:00:00Z");

  private final LastSeenLogs memory = new LastSeenLogs();
  private Instant now = FIRST;

  private PartitionState see(Partitions partition, int leaderEpoch) {
    PartitionState built = partition.build();
    PartitionState state =
        new PartitionState(
            built.id(),
            built.topicId(),
            built.leader(),
            /* leaderHidden= */ false,
            leaderEpoch,
            built.replicas(),
            built.isr(),
            built.elr(),
            built.lastKnownElr(),
            built.reassignment());
    ClusterSnapshot seen = Snapshots.of("c", now, List.of(), 1, List.of(state), List.of());
    now = now.plusSeconds(10);
    return memory.withLastSeen(seen, news -> {}).partitions().get(0);
  }

  private static Partitions orders() {
    return partition("orders", 1).dead(3).isr(3);
  }

  private static Decision decide(PartitionState partition) {
    return RecoveryPlanner.SNAPSHOT_ONLY.decide(partition);
  }

  @Test
  void a_silent_replica_counts_in_the_loss_and_is_no_candidate() {
    see(orders().alive(1, "0:420").alive(2, "0:420 2:500"), 5);
    see(orders().alive(1, "0:420").frozen(2), 5);
    Decision decision = decide(see(orders().alive(1, "0:420").dead(2), 5));

    assertThat(decision.leader()).hasValue(1);
    assertThat(decision.loss().lost()).hasValue(80);
    assertThat(OfflineCase.of(decision).step())
        .isEqualTo(OfflineCase.Recommendation.START_IF_INTACT);
    assertThat(OfflineCase.of(decision).orWaitFor()).containsExactly(2);
    assertThat(OfflineCase.of(decision).allowsElection()).isFalse();
    assertThat(decision.partition().replica(2).orElseThrow().lastSeen().map(LastSeen::at))
        .hasValue(FIRST);
    assertThat(Divergence.of(decision.partition(), 1, decision.loss()).rewindTo(480)).hasValue(420);
  }

  @Test
  void logs_of_different_epochs_can_still_be_compared() {
    see(orders().alive(1, "0:100 1:130").alive(2, "0:100 2:150"), 5);
    // Alone, broker 1 is asked only for its last epoch.
    DataLoss loss = decide(see(orders().alive(1, "1:130").frozen(2), 5)).loss();
    assertThat(List.of(loss.lost().orElse(-1), loss.revived())).containsExactly(50L, 30L);
  }

  @Test
  void it_never_proves_that_nothing_is_lost() {
    see(partition("orders", 1).alive(1, "0:420").onDisk(3, "0:420").isr(3), 5);
    assertThat(decide(see(orders().alive(1, "0:420"), 5)).loss().unseen()).containsExactly(3);
  }

  @Test
  void it_never_lowers_a_loss() {
    see(orders().alive(1, "0:100").alive(5, "0:130").alive(2, "0:100 2:110"), 5);
    assertThat(
            DataLoss.of(see(orders().alive(1, "0:100").alive(5, "0:130").dead(2), 5), 1, Set.of())
                .lost())
        .hasValue(30);
  }

  @ParameterizedTest
  @CsvSource({
    "same epoch, 80",
    "one more epoch, 80",
    "had a leader, 0",
    "recreated, 0",
    "read again, 10",
    "found without a log, 0",
    "seen with a leader, 0"
  })
  void it_ends_with_newer_evidence(String since, long lost) {
    see(orders().alive(1, "0:420").alive(2, "0:500"), 5);
    switch (since) {
      case "read again" -> see(orders().alive(1, "0:420").alive(2, "0:430"), 5);
      case "found without a log" -> see(orders().alive(1, "0:420").missing(2), 5);
      case "seen with a leader" -> see(orders().alive(1, "0:420").dead(2).leader(1), 6);
      default -> {}
    }
    Partitions later =
        orders().alive(1, "0:420").dead(2).topicId(since.equals("recreated") ? "other" : "orders");
    int epoch = since.equals("one more epoch") ? 6 : since.endsWith("a leader") ? 7 : 5;
    assertThat(decide(see(later, epoch)).loss().lost()).hasValue(lost);
  }

  @Test
  void an_older_plan_does_not_replace_a_newer_reading() {
    SeenLogs planned = SeenLogs.of(see(orders().alive(1, "0:420").alive(2, "0:500"), 5), FIRST);
    see(orders().alive(1, "0:420").alive(2, "0:430"), 5);
    assertThat(memory.learn(planned)).isFalse();
    assertThat(decide(see(orders().alive(1, "0:420").dead(2), 5)).loss().lost()).hasValue(10);
  }

  @Test
  void a_starting_broker_that_may_have_more_is_waited_for() {
    BrokerRecovery starting =
        new BrokerRecovery(
            2,
            BrokerRecovery.State.RECOVERING,
            OptionalInt.of(1),
            OptionalInt.of(9),
            Observed.known(Duration.ofMinutes(1)),
            /* restarts= */ 0,
            "");
    RecoveryPlanner planner = new RecoveryPlanner(Set.of(), Map.of(2, starting), Map.of());
    assertThat(planner.decide(orders().alive(1, "0:420").dead(2).build()).better())
        .containsExactly(2);
    assertThat(planner.decide(orders().alive(1, "0:420").starting(2, "0:450").build()).better())
        .containsExactly(2);
    assertThat(planner.decide(orders().alive(1, "0:420").starting(2, "0:420").build()).better())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3, 0:420, 80", "2, 0:420, 0", "3, 0:440, 0"})
  void without_an_elr_it_outlasts_controller_failovers_while_nothing_else_changes(
      int inSync, String log, long lost) {
    see(orders().alive(1, "0:420").alive(2, "0:500").noElr(), 5);
    PartitionState later = see(orders().alive(1, log).dead(2).isr(inSync).noElr(), 8);
    assertThat(decide(later).loss().lost()).hasValue(lost);
    assertThat(memory.sameOutage(later, 5)).isEqualTo(lost > 0);
  }

  @Test
  void a_returning_broker_that_cannot_be_compared_does_not_hide_a_known_loss() {
    // A live broker tells only the epochs that the other readable logs need.
    UnaryOperator<Replica> partial =
        one ->
            one.withLog(
                one.log().map(log -> log.withEpochs(log.epochs().stream().limit(2).toList())));
    see(
        orders().alive(2, "1:90 2:100").with(partial).alive(4, "1:90 7:118").with(partial).dead(1),
        8);
    PartitionState later =
        see(
            orders()
                .alive(2, "1:90 2:100")
                .with(partial)
                .dead(4)
                .alive(1, "2:100 3:105")
                .with(partial),
            8);
    assertThat(DataLoss.of(later, 2, Set.of()).lost()).hasValue(28);
  }
}
