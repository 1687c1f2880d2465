package dev.kafkarecovery.operation.election;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections while brokers are unregistered, reassignments run, or others reorder replicas. */
final class ChangingAssignmentTest {
  private static final TopicPartition T = new TopicPartition("t", 0);

  private final FakeCluster cluster = new FakeCluster(Clock.systemUTC());

  /** The controller would take 2, and 3 has more. */
  private static Partitions offline() {
    return partition("t", 0).dead(1).alive(2, "4:100").alive(3, "4:251").isr(1);
  }

  private RecoveryReport elect(int leader) {
    RecoveryPlan plan =
        new RecoveryPlan(
            Optional.empty(),
            Optional.empty(),
            Set.of(),
            List.of(PlannedElection.of(cluster.state(T), leader, Set.of(), "")));
    return new PlanExecutor(
            cluster,
            Clock.systemUTC(),
            Journal.NONE,
            ExecutionSettings.DEFAULT,
            Optional.empty(),
            plan,
            ExecutionListener.NONE,
            () -> false)
        .run(Optional.empty());
  }

  private void once(Call call, Runnable event) {
    cluster.before(
        call,
        () -> {
          cluster.before(call, () -> {});
          event.run();
        });
  }

  private void setReplicas(Integer... brokers) {
    cluster.change(
        T,
        state ->
            state.withReplicas(
                Stream.of(brokers).map(id -> state.replica(id).orElseThrow()).toList()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unregistered_broker_is_removed_whether_or_not_the_metadata_shows_it(boolean shown) {
    cluster.put(
        shown ? partition("t", 0).gone(1).alive(2, "4:100").alive(3, "4:251").isr(1) : offline());
    cluster.unregister(1);

    RecoveryReport report = elect(3);

    assertThat(report.success()).isTrue();
    assertThat(cluster.state(T).leader()).hasValue(3);
    assertThat(cluster.state(T).assignment()).containsExactly(2, 3);
    assertThat(cluster.orders()).hasSize(shown ? 2 : 3);
    assertThat(report.notes())
        .containsExactly(new Note(Note.Kind.UNREGISTERED, "broker 1 from t-0"));
  }

  @Test
  void removal_that_was_in_flight_resumes_after_an_unregistered_broker_displaced_it() {
    cluster.put(offline().reassigning(List.of(), List.of(3)));
    cluster.reassign(
        T,
        new Reassignment(List.of(), List.of(3), Optional.of(Reassignment.Completion.ALL_TARGETS)));
    cluster.unregister(1);

    assertThat(elect(3).success()).isTrue();
    assertThat(cluster.state(T).reassignment().asOptional().orElseThrow().removing())
        .containsExactlyInAnyOrder(1, 3);
  }

  @Test
  void order_that_somebody_set_before_the_reorder_is_the_one_restored() {
    cluster.put(offline());
    once(Call.REASSIGNMENTS, () -> setReplicas(2, 3, 1));

    assertThat(elect(3).success()).isTrue();
    assertThat(cluster.state(T).assignment()).containsExactly(2, 3, 1);
  }

  @Test
  void order_that_somebody_set_is_noticed_where_no_reorder_was_planned() {
    cluster.put(offline());
    once(Call.LEADERS, () -> setReplicas(3, 1, 2));

    assertThat(elect(2).success()).isTrue();
    assertThat(cluster.state(T).assignment()).containsExactly(3, 1, 2);
  }

  @Test
  void order_that_somebody_set_before_the_restore_stays() {
    cluster.put(offline());
    once(Call.ELECTION, () -> once(Call.REASSIGNMENTS, () -> setReplicas(2, 3, 1)));

    assertThat(elect(3).orders())
        .extracting(OrderResult::code)
        .containsExactly(OrderResult.Code.CHANGED_SINCE);
    assertThat(cluster.state(T).assignment()).containsExactly(2, 3, 1);
  }

  /** Broker 3 is elected, and the reassignment completes before that is verified. */
  private RecoveryReport handOver(String logOfSuccessor) {
    cluster.put(
        partition("t", 0)
            .alive(4, "4:100")
            .alive(2, "4:200")
            .alive(3, "4:251")
            .dead(1)
            .isr(1)
            .reassigning(List.of(4), List.of(3, 1)));
    once(
        Call.SERVED,
        () ->
            cluster.put(
                partition("t", 0)
                    .alive(2, logOfSuccessor)
                    .alive(4, logOfSuccessor)
                    .leader(2)
                    .isr(2, 4)));
    return elect(3);
  }

  @Test
  void clean_handover_at_the_end_of_a_reassignment_is_a_success() {
    RecoveryReport report = handOver("4:251 6:260");

    assertThat(report.success()).isTrue();
    assertThat(report.results().get(0).leader()).hasValue(2);
    assertThat(cluster.state(T).assignment())
        .as("the order that was planned")
        .containsExactly(4, 2);
  }

  @Test
  void successor_without_the_designated_log_is_a_failure_with_the_real_loss() {
    ElectionResult result = handOver("4:100 6:260").results().get(0);

    assertThat(result.code()).isEqualTo(ResultCode.OTHER_LEADER);
    assertThat(DataLoss.of(result.seen().orElseThrow(), 2, Set.of()).lost()).hasValue(151);
  }

  @Test
  void removal_that_somebody_began_after_the_reorder_is_not_overwritten() {
    cluster.put(offline());
    once(Call.SERVED, () -> cluster.reassign(T, new Reassignment(List.of(), List.of(1))));

    assertThat(elect(3).orders())
        .extracting(OrderResult::code)
        .containsExactly(OrderResult.Code.REASSIGNMENT);
    assertThat(cluster.orders()).hasSize(1);
  }

  @Test
  void replica_stays_if_its_replacement_is_unregistered() {
    OrderChange change =
        new OrderChange(
            List.of(4, 2, 3, 1),
            List.of(3, 2, 1),
            Optional.of(new Reassignment(List.of(4), List.of(1))));

    assertThat(change.restored()).containsExactly(2, 3, 1);
  }
}
