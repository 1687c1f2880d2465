package dev.kafkarecovery.operation.election;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.plan.ResultCode.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** How a plan is carried out on a cluster that changes and fails meanwhile. */
@Execution(ExecutionMode.CONCURRENT)
final class PlanExecutorTest {
  private static final Clock CLOCK =
      Clock.fixed(Instant.parse("2026-11-29T12:00:00Z"), ZoneOffset.UTC);
  private static final TopicPartition FOO = new TopicPartition("foo", 0);
  private static final Answer NOT_CONTROLLER = new Answer(Status.NOT_TAKEN, "NOT_CONTROLLER", "");
  private static final Answer NO_ANSWER = new Answer(Status.UNKNOWN, "REQUEST_TIMED_OUT", "");

  private final FakeCluster cluster = new FakeCluster(CLOCK);
  private final List<String> journal = new ArrayList<>();
  private final AtomicBoolean stop = new AtomicBoolean();
  private ExecutionSettings settings =
      new ExecutionSettings(2, Duration.ofMillis(200), Duration.ofMillis(600), 1_000);
  private Optional<RecordSaver> saver = Optional.empty();

  /** A journal whose disk is full from this event on. */
  private String fullDisk = "";

  private final Journal lines =
      (event, fields) -> {
        if (event.equals(fullDisk)) {
          throw new UncheckedIOException("disk full", new IOException("disk full"));
        }
        journal.add(event);
      };

  /** The controller would take 2, and 3 has more. */
  private static Partitions foo() {
    return partition("foo", 0).dead(1).alive(2, "4:100").alive(3, "4:5000").isr(1);
  }

  private RecoveryPlan plan(int leader) {
    List<PlannedElection> elections =
        cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO).partitions().stream()
            .map(state -> PlannedElection.of(state, leader, Set.of(), ""))
            .toList();
    return new RecoveryPlan(Optional.of(FakeCluster.ID), Optional.empty(), Set.of(), elections);
  }

  private RecoveryReport run(RecoveryPlan plan, Optional<ClusterSnapshot> seen, Clock clock) {
    return new PlanExecutor(
            cluster, clock, lines, settings, saver, plan, ExecutionListener.NONE, stop::get)
        .run(seen);
  }

  private RecoveryReport run(RecoveryPlan plan) {
    return run(plan, Optional.empty(), CLOCK);
  }

  private ResultCode elect(int leader) {
    return only(run(plan(leader))).code();
  }

  private static ElectionResult only(RecoveryReport report) {
    assertThat(report.results()).hasSize(1);
    return report.results().get(0);
  }

  private static void assertOrderLeft(RecoveryReport report, OrderResult.Code code) {
    assertThat(report.orders())
        .extracting(OrderResult::id, OrderResult::before, OrderResult::code)
        .containsExactly(tuple(FOO, List.of(1, 2, 3), code));
  }

  // What is sent.

  @Test
  void designated_leader_is_elected_and_the_old_order_of_replicas_is_put_back() {
    cluster.put(foo());
    RecoveryReport report = run(plan(3));
    assertThat(only(report).code()).isEqualTo(ResultCode.ELECTED);
    assertThat(cluster.state(FOO).leader()).hasValue(3);
    assertThat(cluster.orders())
        .containsExactly(Map.of(FOO, List.of(3, 2, 1)), Map.of(FOO, List.of(1, 2, 3)));
    assertThat(report.orders()).isEmpty();
    assertThat(journal)
        .containsExactly(
            "run-started",
            "order-sent",
            "order-answered",
            "election-sent",
            "election-answered",
            "restore-order-sent",
            "restore-order-answered",
            "run-ended");
  }

  @Test
  void order_is_left_alone_where_the_controller_takes_the_designated_leader_anyway() {
    cluster.put(foo());
    assertThat(elect(2)).isEqualTo(ResultCode.ELECTED);
    assertThat(cluster.orders()).isEmpty();
  }

  @Test
  void empty_plan_sends_nothing() {
    assertThat(run(plan(1)).success()).isTrue();
    assertThat(cluster.elections()).isEmpty();
  }

  @Test
  void requests_hold_one_chunk_and_those_that_are_too_large_are_sent_in_halves() {
    for (int n = 0; n < 25; n++) {
      cluster.put(partition("wide", n).dead(1).alive(2, "").alive(3, "0:1").isr(1));
    }
    settings = new ExecutionSettings(0, settings.readTimeout(), settings.verifyTimeout(), 10);
    cluster.largestRequest(4);
    RecoveryReport report = run(plan(3));
    assertThat(report.count(Outcome.ELECTED)).isEqualTo(25);
    assertThat(report.orders()).isEmpty();
    assertThat(cluster.elections())
        .extracting(Set::size)
        .startsWith(10, 5, 2, 3)
        .allMatch(n -> n <= 10);
  }

  @Test
  void each_partition_has_its_own_outcome() {
    cluster.put(
        partition("elected", 0).dead(1).alive(2, "1:5").isr(1),
        partition("led-meanwhile", 0).dead(1).alive(2, "1:5").isr(1),
        partition("refused", 0).dead(1).alive(2, "1:5").isr(1),
        partition("deleted", 0).dead(1).alive(2, "1:5").isr(1));
    RecoveryPlan plan = plan(2);
    cluster.remove(new TopicPartition("deleted", 0));
    cluster.refuse(new TopicPartition("refused", 0), "CLUSTER_AUTHORIZATION_FAILED");
    cluster.before(
        Call.ELECTION,
        () -> cluster.lead(new TopicPartition("led-meanwhile", 0), OptionalInt.of(1)));
    RecoveryReport report = run(plan);
    assertThat(report.results())
        .extracting(result -> result.id().topic() + " " + result.code())
        .containsExactly(
            "deleted UNKNOWN_PARTITION",
            "elected ELECTED",
            "led-meanwhile CAME_BACK",
            "refused REFUSED");
    assertThat(report.results().get(3).detail()).isEqualTo("CLUSTER_AUTHORIZATION_FAILED");
    assertThat(report.success()).isFalse();
  }

  // What is checked right before.

  @Test
  void leader_that_came_back_is_left_alone_and_that_is_a_success() {
    cluster.put(foo());
    RecoveryPlan plan = plan(3);
    cluster.lead(FOO, OptionalInt.of(1));
    RecoveryReport report = run(plan);
    assertThat(only(report).code()).isEqualTo(ResultCode.HAS_LEADER);
    assertThat(only(report).leader()).hasValue(1);
    assertThat(report.success()).isTrue();
    assertThat(cluster.elections()).isEmpty();
  }

  /** The result where broker 1 leads again right before the election. */
  private ResultCode comingBack(RecoveryPlan plan, Partitions back) {
    cluster.before(Call.ELECTION, () -> cluster.put(back.leader(1).isr(1)));
    return only(run(plan)).code();
  }

  @Test
  void broker_that_comes_back_with_less_during_the_run_is_a_loss_and_no_success() {
    cluster.put(foo());
    RecoveryPlan plan = plan(3);
    // It was written to since.
    Partitions back =
        partition("foo", 0).alive(1, "4:50 9:60").alive(2, "4:100").alive(3, "4:5000");
    assertThat(comingBack(plan, back)).isEqualTo(ResultCode.CAME_BACK_WITH_LOSS);
  }

  @Test
  void broker_that_comes_back_with_an_empty_disk_is_no_success_once_it_was_written_to() {
    cluster.put(foo());
    RecoveryPlan plan = plan(3);
    // It is asked for epoch 8 and has none so old.
    Partitions back = partition("foo", 0).alive(1, "4:0 9:60").alive(2, "4:100").alive(3, "4:5000");
    assertThat(comingBack(plan, back)).isEqualTo(ResultCode.CAME_BACK_WITH_LOSS);
  }

  @Test
  void in_sync_broker_whose_records_were_deleted_on_purpose_comes_back_without_an_alarm() {
    cluster.put(partition("foo", 0).dead(1).alive(2, 3_000, "4:4000").isr(1));
    RecoveryPlan plan = plan(2);
    Partitions back = partition("foo", 0).alive(1, 5_090, "4:5090 9:5200").alive(2, "4:4000");
    assertThat(comingBack(plan, back)).isEqualTo(ResultCode.CAME_BACK);
  }

  @Test
  void broker_that_comes_back_with_less_than_its_disk_had_is_no_success() {
    Partitions stopped = partition("foo", 0).onDisk(1, "4:5090").alive(3, "4:5000").isr(1);
    cluster.put(stopped);
    RecoveryPlan plan = plan(3);
    Partitions back = partition("foo", 0).alive(1, "4:5000").alive(3, "4:5000");
    assertThat(comingBack(plan, back)).isEqualTo(ResultCode.CAME_BACK_WITH_LOSS);
  }

  @Test
  void broker_that_comes_back_with_less_is_no_success_where_the_loss_cannot_be_counted() {
    cluster.put(foo());
    RecoveryPlan plan = plan(3);
    Partitions back = partition("foo", 0).alive(1, "2:50").alive(2, "4:100").alive(3, "4:5000");
    assertThat(comingBack(plan, back)).isEqualTo(ResultCode.CAME_BACK_WITH_LOSS);
  }

  @Test
  void leader_that_somebody_else_elected_meanwhile_is_no_success() {
    cluster.put(foo());
    settings = settings.withRetries(0);
    RecoveryPlan plan = plan(3);
    cluster.before(Call.ELECTION, () -> cluster.lead(FOO, OptionalInt.of(2)));
    assertThat(only(run(plan)).code()).isEqualTo(ResultCode.OTHER_LEADER);
  }

  @Test
  void nobody_is_elected_on_a_disk_whose_broker_has_led_since_it_was_read() {
    cluster.put(
        partition("foo", 0).onDisk(1, "4:5000").alive(2, "4:100").alive(3, "4:5000").isr(1));
    RecoveryPlan plan = plan(3);
    cluster.before(
        Call.ORDER,
        () -> {
          cluster.before(Call.ORDER, () -> {});
          cluster.put(
              partition("foo", 0)
                  .onDisk(1, "4:5000 6:5010")
                  .alive(2, "4:100")
                  .alive(3, "4:5000")
                  .isr(1));
          cluster.lead(FOO, OptionalInt.of(1));
          cluster.lead(FOO, OptionalInt.empty());
        });
    var unused = run(plan);
    assertThat(cluster.elections()).isEmpty();
  }

  @Test
  void nobody_is_elected_while_it_is_unknown_what_a_reassignment_would_remove() {
    cluster.put(foo());
    cluster.change(
        FOO, state -> state.withReassignment(Observed.unknown(Reason.NOT_RESPONDING, "")));
    assertThat(elect(2)).isEqualTo(ResultCode.REASSIGNMENT_UNKNOWN);
    assertThat(cluster.elections()).isEmpty();
  }

  @Test
  void order_that_was_set_is_not_called_unchanged_by_metadata_that_lags_behind() {
    cluster.put(foo());
    cluster.lagMetadata(Duration.ofSeconds(10));
    cluster.answer(Call.ELECTION, new Answer(Status.REFUSED, "POLICY", ""), false);
    assertOrderLeft(run(plan(3)), OrderResult.Code.NOT_VERIFIED);
  }

  @Test
  void leader_that_does_not_respond_is_no_success() {
    cluster.put(partition("foo", 0).frozen(2).alive(3, "4:5000").leader(2).isr(2));
    PlannedElection election = new PlannedElection(FOO, 3, Optional.empty(), "");
    RecoveryPlan plan =
        new RecoveryPlan(Optional.empty(), Optional.empty(), Set.of(), List.of(election));
    assertThat(only(run(plan)).code()).isEqualTo(ResultCode.LEADER_NOT_RESPONDING);
  }

  @Test
  void elections_without_records_to_save_do_not_wait_for_the_others() {
    saver =
        Optional.of(
            (removals, stopped) -> new RecordSaver.Saved(Map.of(), List.of(), /* wrote= */ false));
    cluster.put(
        partition("a", 0).alive(2, "4:100").alive(3, "4:50").dead(1).isr(1),
        partition("b", 0).alive(3, "4:50").isr(3));
    run(plan(3));
    assertThat(cluster.elections())
        .containsExactly(Set.of(new TopicPartition("b", 0)), Set.of(new TopicPartition("a", 0)));
  }

  @Test
  void plan_of_another_cluster_elects_nothing() {
    cluster.put(foo());
    RecoveryPlan plan = plan(3);
    RecoveryPlan foreign =
        new RecoveryPlan(Optional.of("another"), Optional.empty(), Set.of(), plan.elections());
    assertThat(only(run(foreign)).code()).isEqualTo(ResultCode.OTHER_CLUSTER);
    assertThat(cluster.elections()).isEmpty();
  }

  @Test
  void snapshot_of_this_moment_serves_as_the_check_and_an_older_one_does_not() {
    cluster.put(foo());
    RecoveryPlan plan = plan(3);
    Optional<ClusterSnapshot> seen =
        Optional.of(cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO));
    AtomicInteger looks = new AtomicInteger();
    cluster.before(Call.SNAPSHOT, looks::incrementAndGet);
    run(plan, seen, CLOCK);
    assertThat(looks).hasValue(0);
    run(plan, seen, Clock.offset(CLOCK, Duration.ofSeconds(3)));
    assertThat(looks).hasValue(1);
  }

  @Test
  void reassignment_that_began_since_the_logs_were_read_is_not_overwritten() {
    cluster.put(foo());
    Reassignment begun = new Reassignment(List.of(9), List.of());
    cluster.before(Call.REASSIGNMENTS, () -> cluster.reassign(FOO, begun));
    assertThat(elect(3)).isEqualTo(ResultCode.REASSIGNMENT);
    assertThat(cluster.orders()).isEmpty();
    assertThat(cluster.elections()).isEmpty();
  }

  @Test
  void partition_that_is_being_reassigned_is_elected_and_the_reassignment_goes_on() {
    cluster.put(
        partition("foo", 0)
            .alive(4, "")
            .alive(2, "3:9000")
            .dead(1)
            .isr(1)
            .reassigning(List.of(4), List.of(1)));
    assertThat(elect(2)).isEqualTo(ResultCode.ELECTED);
    assertThat(cluster.orders())
        .containsExactly(Map.of(FOO, List.of(2, 4, 1)), Map.of(FOO, List.of(4, 2)));
    assertThat(cluster.state(FOO).reassignment().asOptional())
        .hasValue(new Reassignment(List.of(4), List.of(1)));
  }

  // What the cluster does instead.

  @Test
  void next_best_is_elected_and_told_when_the_designated_leader_is_fenced_in_between() {
    cluster.put(
        partition("foo", 0).dead(1).alive(2, "1:10").alive(4, "1:70").alive(3, "1:90").isr(1));
    cluster.before(Call.ELECTION, () -> cluster.fence(3));
    ElectionResult result = only(run(plan(3)));
    assertThat(result.code()).isEqualTo(ResultCode.OTHER_LEADER);
    assertThat(result.leader()).hasValue(4);
  }

  @Test
  void frozen_broker_that_the_metadata_names_as_leader_is_not_called_elected() {
    cluster.put(foo());
    cluster.before(Call.ELECTION, () -> cluster.freeze(3));
    RecoveryReport report = run(plan(3));
    assertThat(only(report).code()).isEqualTo(ResultCode.NOT_SERVING);
    assertThat(only(report).leader()).hasValue(3);
    assertThat(report.success()).isFalse();
    assertThat(report.orders()).as("it has a leader, so that its order can be put back").isEmpty();
  }

  @Test
  void metadata_that_lags_behind_delays_neither_the_proof_nor_forgets_the_order() {
    cluster.put(foo());
    cluster.lagMetadata(Duration.ofMillis(150));
    RecoveryReport report = run(plan(3));
    assertThat(only(report).code()).isEqualTo(ResultCode.ELECTED);
    assertThat(report.orders()).isEmpty();
    assertThat(cluster.state(FOO).assignment()).containsExactly(1, 2, 3);
  }

  @Test
  void memory_of_the_leader_from_before_the_outage_is_no_proof() {
    cluster.put(foo());
    cluster.lead(FOO, OptionalInt.of(1));
    cluster.lead(FOO, OptionalInt.empty());
    cluster.lagMetadata(Duration.ofMinutes(5));
    cluster.answer(Call.ELECTION, Answer.DONE, /* done= */ false);
    assertThat(elect(2)).isEqualTo(ResultCode.NO_LEADER_YET);
  }

  @Test
  void broker_whose_directories_are_cordoned_cannot_be_put_first() {
    cluster.put(foo());
    cluster.answer(
        Call.ORDER,
        new Answer(
            Status.REFUSED,
            "INVALID_REPLICA_ASSIGNMENT",
            "includes broker 3, but all its log directories are cordoned."),
        false);
    RecoveryReport report = run(plan(3));
    assertThat(only(report).code()).isEqualTo(ResultCode.CORDONED);
    assertThat(report.orders()).as("nothing was changed").isEmpty();
    assertThat(cluster.elections()).isEmpty();
  }

  // Answers that do not come.

  @Test
  void controller_that_is_silent_for_longer_than_a_question_may_take_is_asked_again() {
    cluster.put(foo());
    cluster.silenceController(settings.readTimeout().multipliedBy(3));
    assertThat(elect(3)).isEqualTo(ResultCode.ELECTED);
  }

  @Test
  void controller_that_stays_silent_is_the_reason_and_nothing_is_changed() {
    cluster.put(foo());
    settings = settings.withRetries(1);
    cluster.silenceController(Duration.ofMinutes(5));
    assertThat(elect(3)).isEqualTo(ResultCode.REASSIGNMENT_UNKNOWN);
    assertThat(cluster.orders()).isEmpty();
  }

  @Test
  void brokers_that_cannot_be_reached_are_asked_again() {
    cluster.put(foo());
    RecoveryPlan plan = plan(3);
    AtomicInteger looks = new AtomicInteger();
    cluster.before(
        Call.SNAPSHOT,
        () -> {
          if (looks.incrementAndGet() < 3) {
            throw new ClusterException(ClusterException.Kind.CONNECTION, "nobody there");
          }
        });
    assertThat(only(run(plan)).code()).isEqualTo(ResultCode.ELECTED);
  }

  @Test
  void election_without_an_answer_is_read_back_and_never_sent_again() {
    cluster.put(foo());
    cluster.answer(Call.ELECTION, NO_ANSWER, /* done= */ true);
    assertThat(elect(3)).isEqualTo(ResultCode.ELECTED);
    assertThat(cluster.elections()).hasSize(1);
  }

  @Test
  void election_without_an_answer_and_a_leader_is_unknown_and_its_order_stays_and_is_named() {
    cluster.put(foo());
    cluster.answer(Call.ELECTION, NO_ANSWER, /* done= */ false);
    RecoveryReport report = run(plan(3));
    assertThat(only(report).code()).isEqualTo(ResultCode.NO_LEADER_YET);
    assertThat(cluster.elections()).hasSize(1);
    assertOrderLeft(report, OrderResult.Code.NO_LEADER);
  }

  @Test
  void order_without_an_answer_is_looked_at_before_anything_is_elected() {
    for (boolean done : List.of(true, false)) {
      cluster.put(foo());
      cluster.answer(Call.ORDER, NO_ANSWER, done);
      assertThat(elect(3)).isEqualTo(ResultCode.ELECTED);
      assertThat(cluster.state(FOO).assignment()).containsExactly(1, 2, 3);
    }
  }

  @Test
  void election_that_no_controller_took_is_sent_again() {
    cluster.put(foo());
    cluster.answer(Call.ELECTION, NOT_CONTROLLER, /* done= */ false);
    assertThat(elect(3)).isEqualTo(ResultCode.ELECTED);
    assertThat(cluster.elections()).hasSize(2);
  }

  @Test
  void election_that_no_controller_took_is_sent_again_also_after_nobody_could_be_reached() {
    cluster.put(foo());
    cluster.answer(Call.ELECTION, NOT_CONTROLLER, /* done= */ false);
    RecoveryPlan plan = plan(3);
    AtomicInteger looks = new AtomicInteger();
    cluster.before(
        Call.SNAPSHOT,
        () -> {
          if (looks.incrementAndGet() == 2) {
            throw new ClusterException(ClusterException.Kind.CONNECTION, "nobody there");
          }
        });
    assertThat(only(run(plan)).code()).isEqualTo(ResultCode.ELECTED);
  }

  @Test
  void election_that_a_leaving_controller_disowned_is_read_back_after_a_stop() {
    for (boolean done : List.of(true, false)) {
      stop.set(false);
      cluster.put(foo());
      cluster.answer(Call.ELECTION, NOT_CONTROLLER, done);
      cluster.before(Call.ELECTION, () -> stop.set(true));
      RecoveryReport report = run(plan(3));
      assertThat(only(report).code())
          .isEqualTo(done ? ResultCode.ELECTED : ResultCode.NO_CONTROLLER);
      assertThat(report.stopped()).isTrue();
    }
  }

  // Stops and faults.

  @Test
  void after_a_stop_nothing_new_is_sent_and_what_was_sent_is_verified() {
    for (int n = 0; n < 30; n++) {
      cluster.put(partition("wide", n).dead(1).alive(2, "0:1").isr(1));
    }
    settings = new ExecutionSettings(0, settings.readTimeout(), settings.verifyTimeout(), 10);
    cluster.before(Call.ELECTION, () -> stop.set(cluster.elections().size() == 1));
    RecoveryReport report = run(plan(2));
    assertThat(report.stopped()).isTrue();
    assertThat(report.count(Outcome.ELECTED)).isEqualTo(20);
    assertThat(report.count(Outcome.NOT_STARTED)).isEqualTo(10);
    report
        .results()
        .forEach(result ->
            assertThat(cluster.state(result.id()).leader().isPresent())
                .isEqualTo(result.code() == ResultCode.ELECTED));
  }

  @Test
  void stop_before_the_first_election_still_gives_a_report() {
    cluster.put(foo());
    stop.set(true);
    assertThat(elect(3)).isEqualTo(ResultCode.NOT_STARTED);
    assertThat(journal).containsExactly("run-started", "run-ended");
  }

  @Test
  void interrupt_ends_the_run_at_once_and_tells_what_is_in_flight() {
    cluster.put(foo());
    cluster.silenceController(Duration.ZERO);
    cluster.before(
        Call.ELECTION,
        () -> {
          cluster.silenceController(Duration.ofMinutes(5));
          Thread.currentThread().interrupt();
        });
    RecoveryReport report = run(plan(3));
    assertThat(Thread.interrupted()).as("the interrupt is set again").isTrue();
    assertThat(only(report).code()).isEqualTo(ResultCode.NO_LEADER_YET);
    assertThat(report.stopped()).isTrue();
    assertOrderLeft(report, OrderResult.Code.NOT_SENT);
  }

  @Test
  void nothing_is_sent_that_the_journal_cannot_hold() {
    for (String event : List.of("run-started", "order-sent")) {
      cluster.put(foo());
      fullDisk = event;
      RecoveryReport report = run(plan(3));
      assertThat(only(report).code()).isEqualTo(ResultCode.NOT_STARTED);
      assertThat(report.notes()).containsExactly(new Note(Note.Kind.JOURNAL, "disk full"));
      assertThat(cluster.orders()).isEmpty();
      assertThat(cluster.elections()).isEmpty();
    }
  }

  @Test
  void journal_that_fails_after_an_order_was_set_leaves_it_and_names_it() {
    cluster.put(foo());
    fullDisk = "election-sent";
    RecoveryReport report = run(plan(3));
    assertThat(only(report).code()).isNotEqualTo(ResultCode.ELECTED);
    assertThat(cluster.elections()).isEmpty();
    assertOrderLeft(report, OrderResult.Code.NOT_SENT);
  }

  @Test
  void election_is_verified_although_the_journal_fails_right_after_it() {
    cluster.put(foo());
    fullDisk = "election-answered";
    RecoveryReport report = run(plan(2));
    assertThat(only(report).code()).isEqualTo(ResultCode.ELECTED);
    assertThat(report.notes()).extracting(Note::kind).containsExactly(Note.Kind.JOURNAL);
  }

  @Test
  void order_that_was_put_back_is_not_called_changed_when_the_journal_fails_after_it() {
    cluster.put(foo());
    fullDisk = "run-ended";
    RecoveryReport report = run(plan(3));
    assertThat(report.orders()).isEmpty();
    assertThat(report.results())
        .extracting(ElectionResult::code)
        .containsExactly(ResultCode.ELECTED);
  }

  @Test
  void fault_of_this_tool_leaves_a_report_of_what_was_sent() {
    cluster.put(foo());
    cluster.before(
        Call.ELECTION,
        () -> {
          throw new IllegalStateException("boom");
        });
    RecoveryReport report = run(plan(2));
    assertThat(only(report).code()).isEqualTo(ResultCode.NO_LEADER_YET);
    assertThat(report.notes()).extracting(Note::kind).containsExactly(Note.Kind.FAULT);
    assertThat(journal).endsWith("run-ended");
  }

  // Saving records first.

  @Test
  void partition_whose_records_cannot_be_saved_is_not_elected() {
    cluster.put(foo());
    saver =
        Optional.of((removals, stopped) ->
            new RecordSaver.Saved(Map.of(FOO, "disk full"), List.of("broker 1 is down"), false));
    RecoveryReport report = run(plan(3));
    assertThat(only(report).code()).isEqualTo(ResultCode.SALVAGE_FAILED);
    assertThat(only(report).detail()).isEqualTo("disk full");
    assertThat(report.notes()).containsExactly(new Note(Note.Kind.SALVAGE, "broker 1 is down"));
    assertThat(cluster.elections()).isEmpty();
  }

  @Test
  void partition_is_looked_at_again_after_its_records_were_saved() {
    cluster.put(foo());
    AtomicInteger rounds = new AtomicInteger();
    saver =
        Optional.of((removals, stopped) -> {
          boolean first = rounds.incrementAndGet() == 1;
          if (first) {
            cluster.lead(FOO, OptionalInt.of(1));
          }
          return new RecordSaver.Saved(Map.of(), List.of(), first);
        });
    assertThat(elect(3)).isEqualTo(ResultCode.CAME_BACK);
    assertThat(cluster.elections()).isEmpty();
  }
}
