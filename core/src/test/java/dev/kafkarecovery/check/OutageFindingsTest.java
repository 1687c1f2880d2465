package dev.kafkarecovery.check;

import static dev.kafkarecovery.check.RepairRig.ORDERS;
import static dev.kafkarecovery.check.RepairRig.apply;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.UncertainCommitPolicy;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.replicas.StalledFollower;
import dev.kafkarecovery.check.replicas.TemporarySettings;
import dev.kafkarecovery.check.replicas.Throttle;
import dev.kafkarecovery.check.transactions.ProducerEpochRepair;
import dev.kafkarecovery.check.transactions.TransactionsRepair;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.journal.repairs.RepairResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a check finds on a cluster without any journalled election, and what its next steps do. */
final class OutageFindingsTest {
  private RepairRig rig;

  @BeforeEach
  void lead(@TempDir Path folder) {
    rig = new RepairRig(folder);
    rig.kafka.defaultMinIsr = OptionalInt.of(1);
    rig.cluster.put(
        partition("orders", 0)
            .alive(1, 40, "0:60 1:100")
            .alive(2, 40, "0:60 1:100")
            .isr(1, 2)
            .leader(1),
        partition("__transaction_state", 0).alive(1, "0:1").isr(1).leader(1));
  }

  private long committed() {
    return rig.kafka.commits.get("g").get(ORDERS).offset();
  }

  @ParameterizedTest
  @CsvSource({
    "20, -1, GROUPS_BEFORE_LOG_START, 40, skip 1",
    "90, 0, GROUPS_OLD_EPOCH, 60, rewind 1"
  })
  void a_notice_blocks_nothing_and_is_repaired_only_on_request(
      long offset, int epoch, String code, long reset, String consent) throws InterruptedException {
    rig.kafka.committed(
        "g", ORDERS, offset, epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch));
    assertThat(rig.kinds()).extracting(FindingKind::code).containsExactly(code);
    FindingKind<?> kind = rig.kinds().get(0);
    assertThat(rig.check().finished()).isTrue();
    assertThat(rig.offsets(UncertainCommitPolicy.REWIND).planned()).isZero();
    assertThat(rig.step(kind).consent().words()).contains(consent);
    apply(rig.step(kind));
    assertThat(committed()).isEqualTo(reset);
    assertThat(rig.kinds()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"80, 80", "-1, 70", "5000, 70"})
  void a_corrupt_batch_blocks_and_is_skipped_only_to_a_known_end(long next, long expected)
      throws InterruptedException {
    rig.kafka.committed("g", ORDERS, 70);
    BatchCheck batch =
        new BatchCheck(
            ORDERS,
            70,
            /* corrupt= */ true,
            next < 0 ? OptionalLong.empty() : OptionalLong.of(next));
    rig.kafka.corrupt.put(1, batch);
    Findings found = rig.check();
    assertThat(found.applicationsWork()).isFalse();
    assertThat(found.evidence(GroupCheck.AT_CORRUPT_BATCH).get(0).batch().intactCopies())
        .containsExactly(2);

    rig.kafka.corrupt.put(2, batch);
    assertThat(RepairRig.step(rig.check(), GroupCheck.AT_CORRUPT_BATCH).unattended()).isEmpty();

    apply(rig.step(GroupCheck.AT_CORRUPT_BATCH));
    assertThat(committed()).isEqualTo(expected);
  }

  /** The transaction began under an earlier leader. */
  @ParameterizedTest
  @CsvSource({
    "10, 10, true, ''",
    "600, 10, true, LONG_TRANSACTIONS",
    "600, 600, false, LONG_TRANSACTIONS",
    "600, 600, true, OPEN_TRANSACTIONS"
  })
  void a_transaction_blocks_once_it_is_idle_and_records_wait(
      long begunAgo, long writtenAgo, boolean laterRecords, String kind)
      throws InterruptedException {
    long now = rig.now.toEpochMilli();
    rig.kafka.open.add(
        new OpenTransaction(
            ORDERS,
            7,
            3,
            0,
            50,
            0,
            now - 1_000 * writtenAgo,
            Observed.known(
                Optional.of(
                    new OpenTransaction.Coordinated(
                        "job",
                        "Ongoing",
                        3,
                        now - 1_000 * begunAgo,
                        3_600_000,
                        Set.of(ORDERS),
                        /* stuck= */ false)))));
    rig.kafka.lastWriteMs.put(ORDERS, laterRecords ? now : 0);
    assertThat(rig.kinds().stream().map(FindingKind::code).collect(Collectors.joining()))
        .isEqualTo(kind);
    apply(
        Advised.collector(rig.context())
            .propose(rig.check(), new TransactionsRepair.Request(Set.of()), Set.of()));
    assertThat(rig.kafka.sent).isEmpty();
    apply(
        Advised.collector(rig.context())
            .propose(rig.check(), new TransactionsRepair.Request(Set.of("job")), Set.of()));
    assertThat(rig.kafka.sent).containsExactly("fence job");
  }

  @ParameterizedTest
  @CsvSource({
    "CompleteCommit, 5, true",
    "CompleteCommit, 205, false",
    "Ongoing, 204, false",
    "Ongoing, 203, true"
  })
  void a_coordinator_behind_its_partitions_blocks_until_its_epoch_is_raised(
      String state, int epoch, boolean setBack) throws InterruptedException {
    rig.kafka.epochs.add(
        new ProducerEpochs(
            7,
            new OpenTransaction.Coordinated(
                "app", state, epoch, 1, 1, Set.of(), /* stuck= */ false),
            205));
    assertThat(rig.check().applicationsWork()).isEqualTo(!setBack);
    assertThat(
            apply(
                Advised.collector(rig.context())
                    .propose(rig.check(), new ProducerEpochRepair.Request(), Set.of())))
        .hasSize(setBack ? 1 : 0)
        .allMatch(line -> line.startsWith("DONE"));
    assertThat(rig.check().applicationsWork()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"__consumer_offsets, false", "__transaction_state, true"})
  void only_the_topic_of_groups_blocks_by_being_impossible(String topic, boolean work)
      throws InterruptedException {
    rig.kafka.missing.add(new MissingTopic(topic, "factor", 3, 1));
    assertThat(rig.check().summaries())
        .extracting(FindingSummary::subjects)
        .containsExactly(List.of(topic));
    assertThat(rig.check().applicationsWork()).isEqualTo(work);
  }

  @Test
  void a_leader_that_refuses_clients_blocks_unless_it_is_only_handing_over()
      throws InterruptedException {
    rig.kafka.errors.put(ORDERS, "KAFKA_STORAGE_ERROR");
    assertThat(RepairRig.actions(rig.watched())).containsExactly(FindingAction.FIX_LEADERS);
    AtomicInteger calls = new AtomicInteger();
    rig.kafka.step =
        () -> {
          if (calls.incrementAndGet() > 1) {
            rig.kafka.errors.clear();
          }
        };
    assertThat(rig.watched().summaries()).isEmpty();
  }

  @Test
  void a_check_that_a_change_of_leader_left_incomplete_is_repeated() throws InterruptedException {
    rig.kafka.defaultMinIsr = OptionalInt.empty();
    rig.kafka.capped = false;
    AtomicInteger calls = new AtomicInteger();
    rig.kafka.step =
        () -> {
          if (calls.incrementAndGet() == 2) {
            rig.kafka.defaultMinIsr = OptionalInt.of(1);
            rig.cluster.put(
                partition("orders", 0).alive(1, "1:100").alive(2, "1:100").isr(1, 2).leader(2));
          }
        };
    assertThat(Advised.collector(rig.context()).check(Collector.Scope.CONFIRMED).summaries())
        .isEmpty();
  }

  @Test
  void a_slow_first_check_is_confirmed_too() throws InterruptedException {
    rig.kafka.errors.put(ORDERS, "NOT_LEADER_OR_FOLLOWER");
    AtomicInteger calls = new AtomicInteger();
    rig.kafka.step =
        () -> {
          if (calls.incrementAndGet() == 2) {
            assertThatCode(() -> rig.cluster.ticker().sleep(Duration.ofMinutes(1)))
                .doesNotThrowAnyException();
            rig.kafka.errors.clear();
          }
        };
    assertThat(Advised.collector(rig.context()).check(Collector.Scope.CONFIRMED).summaries())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"FAILED, RECREATE", "NO_CONNECTION, FIX_FOLLOWERS", "THROTTLED, FIX_FOLLOWERS"})
  void a_follower_that_is_stalled_is_not_waited_for(
      StalledFollower.Cause cause, FindingAction action) throws InterruptedException {
    rig.cluster.put(partition("lagging", 0).alive(1, "0:100").alive(2, "0:10").isr(1).leader(1));
    if (cause == StalledFollower.Cause.NO_CONNECTION) {
      rig.cluster.put(partition("orders", 0).alive(1, "0:100").alive(2, "0:100").isr(1).leader(1));
    } else if (cause == StalledFollower.Cause.THROTTLED) {
      List<SettingKey> keys = Throttle.keys(new TopicPartition("lagging", 0), 1, 2);
      rig.kafka.settings.putAll(Map.of(keys.get(2), "0:2", keys.get(3), "10"));
    }
    assertThat(RepairRig.step(rig.check(), ReplicaCheck.REPLICAS_OUT_OF_SYNC).action())
        .isEqualTo(FindingAction.AWAIT_FOLLOWERS);
    Findings found = rig.watched();
    assertThat(ReplicaCheck.stalledFollowers(found))
        .extracting(StalledFollower::cause)
        .containsOnly(cause);
    assertThat(RepairRig.step(found, ReplicaCheck.REPLICAS_OUT_OF_SYNC).action()).isEqualTo(action);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, true"})
  void a_follower_that_holds_up_a_move_is_recreated_first_unless_a_leaving_replica_is_in_sync(
      boolean leavingInSync, boolean waits) throws InterruptedException {
    rig.kafka.copies = false;
    var lagging = partition("lagging", 0).alive(1, "0:100").alive(2, "0:10").dead(4).leader(1);
    rig.cluster.put(
        (leavingInSync ? lagging.alive(3, "0:100").isr(1, 3) : lagging.isr(1))
            .reassigning(List.of(), leavingInSync ? List.of(3, 4) : List.of(4)));
    FindingStep step = RepairRig.step(rig.watched(), ReplicaCheck.REPLICAS_OUT_OF_SYNC);
    assertThat(step.action()).isEqualTo(FindingAction.RECREATE);
    assertThat(step.waits()).isEqualTo(waits);
    assertThat(rig.step(ReplicaCheck.REPLICAS_OUT_OF_SYNC).changes())
        .extracting(RepairResult::status)
        .containsExactly(waits ? RepairResult.Status.SKIPPED : RepairResult.Status.PLANNED);
  }

  @Test
  void a_follower_that_advances_is_waited_for() throws InterruptedException {
    AtomicInteger end = new AtomicInteger();
    rig.kafka.step =
        () ->
            rig.cluster.put(
                partition("lagging", 0)
                    .alive(1, "0:1000")
                    .alive(2, "0:" + end.incrementAndGet())
                    .isr(1)
                    .leader(1));
    assertThat(RepairRig.step(rig.watched(), ReplicaCheck.REPLICAS_OUT_OF_SYNC).action())
        .isEqualTo(FindingAction.AWAIT_FOLLOWERS);
  }

  @Test
  void a_recreation_that_was_killed_after_the_removal_is_finished() throws InterruptedException {
    TopicPartition id = new TopicPartition("lagging", 0);
    rig.cluster.put(partition("lagging", 0).alive(1, "0:100").alive(2, "0:10").isr(1).leader(1));
    Repair first = rig.step(ReplicaCheck.REPLICAS_OUT_OF_SYNC);
    rig.kafka.step =
        () -> {
          if (!rig.cluster.orders().isEmpty()) {
            rig.cluster.put(partition("lagging", 0).alive(1, "0:100").isr(1).leader(1));
            throw new FakeRepairs.Killed();
          }
        };
    assertThatThrownBy(() -> apply(first)).isInstanceOf(FakeRepairs.Killed.class);
    rig.kafka.step = () -> {};
    Repair second = rig.step(ReplicaCheck.REPLICAS_OUT_OF_SYNC);
    rig.kafka.copies = true;
    apply(second);
    assertThat(rig.cluster.state(id).assignment()).containsExactly(1, 2);
    assertThat(rig.kinds()).isEmpty();
  }

  @Test
  void somebody_elses_reassignment_that_copies_nothing_is_a_notice() throws InterruptedException {
    rig.cluster.put(
        partition("big", 0)
            .alive(1, "0:100")
            .alive(2, "0:1")
            .isr(1)
            .leader(1)
            .reassigning(List.of(2), List.of(1)));
    assertThat(rig.watched().summaries())
        .extracting(FindingSummary::kind, FindingSummary::subjects)
        .containsExactly(tuple("REASSIGNMENTS_STALLED", List.of("big-0")));
  }

  @Test
  void a_minimum_above_the_replica_count_can_be_kept_or_reverted() throws InterruptedException {
    rig.kafka.capped = false;
    rig.kafka.settings.put(SettingKey.minIsr("orders"), "3");
    apply(rig.step(ReplicaCheck.BELOW_MIN_ISR));
    assertThat(RepairRig.step(rig.check(), TemporarySettings.IN_FORCE).action())
        .isEqualTo(FindingAction.KEEP_SETTINGS);
    apply(rig.restore());
    assertThat(rig.kafka.settings).containsEntry(SettingKey.minIsr("orders"), "3");
  }

  @Test
  void a_recreation_is_done_once_a_later_check_sees_its_follower_in_sync()
      throws InterruptedException {
    rig.cluster.put(partition("lagging", 0).alive(1, "0:100").alive(2, "0:10").isr(1).leader(1));
    assertThat(apply(rig.step(ReplicaCheck.REPLICAS_OUT_OF_SYNC)))
        .singleElement()
        .asString()
        .startsWith("UNVERIFIED");
    rig.check();
    assertThat(rig.context().history().repairs().results())
        .extracting(entry -> entry.result().status())
        .containsExactly(RepairResult.Status.UNVERIFIED);

    rig.cluster.put(
        partition("lagging", 0).alive(1, "0:100").alive(2, "0:100").isr(1, 2).leader(1));
    rig.check();
    assertThat(rig.context().history().repairs().results())
        .extracting(entry -> entry.result().status())
        .containsExactly(RepairResult.Status.DONE);
  }
}
