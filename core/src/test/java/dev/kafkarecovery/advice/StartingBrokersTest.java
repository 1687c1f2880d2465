package dev.kafkarecovery.advice;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.advice.StartingBrokers.HarmOfReturn;
import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LastSeenLogs;
import dev.kafkarecovery.cluster.LogFlaw;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeTicker;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.AutomaticElections;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.StartRisks;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.plan.UnverifiedLogs;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 is loading its logs, and its disk is read. */
final class StartingBrokersTest {
  private static final Duration LONG = Duration.ofHours(2);
  private static final int LOST = 5;

  private static Advice advise(Duration left, Partitions... partitions) {
    ClusterSnapshot snapshot = snapshot(partitions);
    StartVerdict verdict =
        StartRisks.of(
                3,
                snapshot,
                Map.of(
                    "pay",
                    new TopicPolicy(
                        false, false, false, OptionalLong.empty(), OptionalLong.empty())))
            .whileRunning()
            .with(
                List.of(
                    StartRisk.of(StartRisk.Kind.RUNNING, ""),
                    UnverifiedLogs.notVerified(List.of(), List.of(), 1L << 30)));
    BrokerRecovery node =
        new BrokerRecovery(
            3,
            BrokerRecovery.State.RECOVERING,
            OptionalInt.empty(),
            OptionalInt.empty(),
            Observed.known(left),
            0,
            "",
            new BrokerStart(
                List.of(),
                List.of(),
                Map.of(),
                List.of(),
                /* diskChecked= */ false,
                /* pending= */ false,
                Optional.of(verdict),
                Optional.empty(),
                Optional.empty()));
    return Advised.advice(snapshot, Map.of(3, node), UnsavedRecords.NONE, Set.of(LOST));
  }

  private static Partitions waiting(String topic, String onDisk) {
    return partition(topic, 0).alive(1, "0:10").onDisk(3, onDisk).isr(3);
  }

  @Test
  void a_lossless_election_comes_before_the_wait_and_any_other_is_offered_after_it() {
    List<Step> steps =
        advise(
                LONG,
                waiting("same", "0:10"),
                waiting("more", "0:15"),
                partition("unread", 0).alive(1, "0:10").dead(3).isr(3))
            .steps();

    assertThat(steps).map(Step::action).startsWith(Action.ELECT, Action.WAIT, Action.ELECT);
    assertThat(steps.get(0).partitions()).hasToString("[same-0]");
    assertThat(steps.get(2).partitions()).hasToString("[more-0]");
  }

  @ParameterizedTest
  @CsvSource({"120, SAVE", "2, STOP_STARTING"})
  void unsaved_records_are_saved_only_if_there_is_ample_time(int minutes, Action first) {
    Advice advice =
        advise(
            Duration.ofMinutes(minutes),
            partition("led", 0).alive(1, "0:10 2:20").killed(3, "0:15").leader(1).isr(1));

    assertThat(advice.steps().get(0).action()).isEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource({
    "10, 0:10 1:50, SAVE, 1",
    "12, 0:10 1:50, STOP_STARTING, 2",
    "10, 0:10 2:50, STOP_STARTING, 2"
  })
  void it_is_not_stopped_for_the_uncommitted_writes_of_an_earlier_leader(
      long committed, String log, Action first, int tails) {
    Advice advice =
        advise(
            Duration.ofSeconds(1),
            partition("pay", 0).alive(1, "0:14").highWatermark(1, committed).onDisk(3, log).isr(3));

    assertThat(advice.steps().get(0).action()).isEqualTo(first);
    assertThat(advice.nodes().get(3).outcome().unsaved()).hasSize(tails);
  }

  @ParameterizedTest
  @CsvSource({"0:10 1:20, SAVE", "0:10 2:20, STOP_STARTING"})
  void its_own_uncommitted_writes_stop_it_only_if_the_partition_was_offline(
      String led, Action first) {
    Advice advice =
        advise(
            Duration.ofSeconds(1),
            partition("pay", 0)
                .alive(1, led)
                .killed(3, "0:14")
                .highWatermark(3, 10)
                .leader(1)
                .isr(1));

    assertThat(advice.steps().get(0).action()).isEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource({"pay, false", "other, true"})
  void an_unclean_election_on_record_outweighs_the_present_setting(
      String elected, boolean uncommitted) {
    Advice advice =
        advise(
            LONG,
            partition("pay", 0)
                .alive(1, "0:10 1:20")
                .killed(3, "0:14")
                .highWatermark(3, 10)
                .leader(1)
                .isr(1));

    StartVerdict verdict =
        advice
            .nodes()
            .get(3)
            .outcome()
            .afterUncleanElections(Set.of(new TopicPartition(elected, 0)));

    assertThat(verdict.onlyUncommitted()).isEqualTo(uncommitted);
  }

  @Test
  void uncommitted_writes_do_not_stop_it_before_it_loads_its_logs_either() {
    Advice loading =
        advise(
            LONG,
            partition("pay", 0)
                .alive(1, "0:10 1:20")
                .killed(3, "0:14")
                .highWatermark(3, 10)
                .leader(1)
                .isr(1));
    BrokerRecovery node =
        Advised.node(3, BrokerRecovery.State.STARTING, loading.start(3).verdict().orElseThrow());

    Advice advice =
        Advised.advice(
            loading.cluster().orElseThrow(), Map.of(3, node), UnsavedRecords.NONE, Set.of());

    assertThat(advice.steps().get(0).action()).isEqualTo(Action.SAVE);
  }

  @Test
  void a_verdict_is_renewed_once_the_disk_that_it_lacked_is_read() {
    StartVerdict early =
        StartRisks.of(4, snapshot(partition("pay", 0).dead(3).onDisk(4, "0:20").isr(4)), Map.of());
    ClusterSnapshot now = snapshot(partition("pay", 0).onDisk(3, "0:10").onDisk(4, "0:20").isr(4));

    Advice advice =
        Advised.advice(
            now,
            Map.of(4, Advised.node(4, BrokerRecovery.State.UNKNOWN, early)),
            UnsavedRecords.NONE,
            Set.of());

    assertThat(advice.nodesTo(Action.AWAIT_VERDICT)).containsExactly(4);
  }

  @Test
  void waiting_promises_nothing_for_a_topic_that_kafka_elects_uncleanly(@TempDir Path folder)
      throws InterruptedException {
    Partitions[] partitions = {waiting("auto", "0:15"), waiting("pay", "0:15")};
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(partitions);
    rig.cluster
        .topicPolicies()
        .put(
            "auto",
            new TopicPolicy(false, false, true, OptionalLong.empty(), OptionalLong.empty()));
    Collector collector = Advised.collector(rig.context());
    collector.takeNodes(advise(LONG, partitions).recovery());
    collector.readAll(null, Collector.Scope.ONCE);

    Advice advice = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));

    assertThat(advice.steps().get(0).partitions()).hasToString("[auto-0]");
    assertThat(advice.returnWhole(advice.steps().get(1))).isEqualTo(1);
    assertThat(advice.partitions().decisions().values())
        .map(one -> WaitOrElect.of(advice, List.of(one), any -> true).waiting().harms())
        .containsExactly(true, false);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void a_stale_broker_that_loads_is_stopped_only_while_unclean_elections_are_on(
      boolean now, boolean whenDiskWasRead, @TempDir Path folder) throws InterruptedException {
    Partitions stale = partition("auto", 0).onDisk(3, "0:10").dead(4).isr(4);
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(stale);
    Partitions electedSince = partition("auto", 1).onDisk(3, "0:10").isr(3);
    rig.cluster
        .topicPolicies()
        .put(
            "auto", new TopicPolicy(false, false, now, OptionalLong.empty(), OptionalLong.empty()));
    Collector collector = Advised.collector(rig.context());
    StartVerdict verdict =
        StartRisks.of(3, withUnclean(whenDiskWasRead, stale, electedSince), Map.of())
            .whileRunning();
    collector.takeNodes(Map.of(3, Advised.node(3, BrokerRecovery.State.RECOVERING, verdict)));
    collector.take(withUnclean(now, stale));

    Advice advice = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));

    assertThat(EarlierSteps.ofRestore(advice, List.of("auto")))
        .map(Step::action)
        .doesNotContain(Action.STOP_STARTING);
    assertThat(advice.steps())
        .filteredOn(step -> step.stage() == Stage.STOPS)
        .map(Step::action)
        .isEqualTo(now ? List.of(Action.INSPECT, Action.STOP_STARTING) : List.of());
  }

  private static ClusterSnapshot withUnclean(boolean enabled, Partitions... partitions) {
    ClusterSnapshot plain = snapshot(partitions);
    return Snapshots.of(
        "cluster",
        Instant.EPOCH,
        plain.brokers(),
        partitions.length,
        plain.partitions(),
        AutomaticElections.gaps(plain.partitions(), enabled ? Set.of("auto") : Set.of()));
  }

  @Test
  void a_broker_that_is_to_be_stopped_gets_no_second_step_to_keep_it_down() {
    Advice advice = advise(LONG, waiting("short", "0:5"), waiting("more", "0:15"));

    assertThat(advice.steps())
        .map(Step::action)
        .contains(Action.STOP_STARTING)
        .doesNotContain(Action.KEEP_DOWN);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, true"})
  void a_wait_is_unsafe_for_damage_and_not_for_a_log_that_is_still_being_read(
      boolean damaged, boolean harms) {
    LogFlaw flaw = damaged ? LogFlaw.onwards(5, LogFlaw.Kind.DAMAGE, "") : LogFlaw.unread("");
    ClusterSnapshot snapshot =
        snapshot(partition("sole", 0).onDisk(3, "0:10").with(one -> one.withFlaw(flaw)).isr(3));
    BrokerRecovery pending =
        Objects.requireNonNull(advise(LONG).recovery().get(3))
            .with(
                BrokerStart.withoutVerdict(
                    List.of(), Map.of(), List.of(), false, /* pending= */ true));
    Advice advice = Advised.advice(snapshot, Map.of(3, pending), UnsavedRecords.NONE, Set.of());
    List<Decision> decisions = List.copyOf(advice.partitions().decisions().values());

    assertThat(WaitOrElect.of(advice, decisions, any -> false).waiting().harms()).isEqualTo(harms);
  }

  @Test
  void no_time_is_ample_if_others_would_truncate_to_it() {
    assertThat(advise(LONG, waiting("short", "0:5")).toStop()).containsExactly(3);
  }

  @Test
  void it_is_not_stopped_for_a_partition_that_stays_offline() {
    Advice advice =
        advise(
            Duration.ofMinutes(1),
            partition("other", 0).alive(1, "0:10").onDisk(3, "0:15").dead(4).isr(4));

    assertThat(advice.toStop()).isEmpty();
  }

  private Collector checkedBesideStaleDisk(RepairRig rig) throws InterruptedException {
    Partitions stale = partition("other", 0).alive(1, "0:10").onDisk(3, "0:15").dead(4).isr(4);
    rig.cluster.put(stale);
    Collector collector = Advised.collector(rig.context());
    collector.takeNodes(advise(LONG, stale).recovery());
    collector.readAll(null, Collector.Scope.ONCE);
    return collector;
  }

  @Test
  void records_that_its_start_leaves_alone_get_no_save_from_a_check(@TempDir Path folder)
      throws InterruptedException {
    RepairRig rig = new RepairRig(folder);
    Collector collector = checkedBesideStaleDisk(rig);

    Advice advice = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));

    assertThat(advice.unsaved().open()).hasSize(1);
    assertThat(advice.steps()).map(Step::stage).doesNotContain(Stage.UNSAVED_RECORDS);
  }

  @Test
  void a_broker_that_has_returned_since_the_check_gets_no_save(@TempDir Path folder)
      throws InterruptedException {
    RepairRig rig = new RepairRig(folder);
    Collector collector = checkedBesideStaleDisk(rig);

    rig.cluster.put(partition("other", 0).alive(1, "0:10").alive(3, "0:15").dead(4).isr(4));
    collector.takeNodes(Map.of());
    collector.readPartitions();
    Advice advice = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));

    assertThat(advice.unsaved().open()).hasSize(1);
    assertThat(advice.steps()).map(Step::stage).doesNotContain(Stage.UNSAVED_RECORDS);
  }

  @ParameterizedTest
  @CsvSource({"3, false", "4, true"})
  void a_read_partition_is_uncounted_while_none_of_its_brokers_starts(
      int broker, boolean uncounted) {
    Advice advice =
        advise(
            LONG,
            partition("read", 0).onDisk(broker, "0:15").isr(broker),
            partition("unread", 0).dead(4).isr(4));

    assertThat(advice.partitions().anyWithoutNextLeader()).isEqualTo(uncounted);
  }

  @Test
  void an_election_without_a_save_names_the_broker_that_it_would_stop() {
    Advice advice = advise(LONG, waiting("same", "0:10"), waiting("more", "0:15"));

    assertThat(advice.starting().toStopAfter(Advised.proposal(advice)))
        .isEqualTo(Map.of(3, new HarmOfReturn(firstOf("more"), List.of())));
  }

  @Test
  void an_election_with_a_save_names_the_broker_whose_log_would_stay_different() {
    Advice advice =
        advise(
            LONG,
            waiting("saved", "0:15"),
            waiting("cleaned", "0:15")
                .with(own -> own.withLog(own.log().map(log -> log.cleanableIf(true, 11)))),
            waiting("kept", "0:15")
                .with(own -> own.withLog(own.log().map(log -> log.cleanableIf(true, 10)))),
            partition("emptied", 0).alive(1, "0:10").onDisk(3, 15, "").isr(3),
            partition("epochs", 0)
                .alive(1, "0:8 2:10")
                .with(led -> led.withLog(led.log().map(ReplicaLog::withEpochsLost)))
                .onDisk(3, "0:15")
                .isr(3));

    assertThat(advice.starting().toStopAfter(Advised.proposal(advice, Optional.of(Path.of("s")))))
        .isEqualTo(Map.of(3, new HarmOfReturn(List.of(), firstOf("cleaned", "emptied", "epochs"))));
  }

  private static List<TopicPartition> firstOf(String... topics) {
    return Stream.of(topics).map(topic -> new TopicPartition(topic, 0)).toList();
  }

  @Test
  void a_lossless_election_that_would_stop_the_broker_is_only_offered() {
    List<Step> steps =
        advise(
                LONG,
                waiting("same", "0:10"),
                partition("emptied", 0).alive(1, "0:10").onDisk(3, 10, "").isr(3))
            .steps();

    assertThat(steps)
        .filteredOn(step -> step.action() == Action.ELECT)
        .extracting(Step::partitions, Step::insteadOfWaiting)
        .containsExactly(tuple(firstOf("same"), false), tuple(firstOf("emptied"), true));
  }

  @ParameterizedTest
  @CsvSource({"0, 0:10, true", "10, '', false"})
  void an_election_that_would_stop_the_broker_exceeds_a_loss_limit(
      long start, String log, boolean within) {
    Advice advice = advise(LONG, partition("pay", 0).alive(1, "0:10").onDisk(3, start, log).isr(3));
    ElectionProposal proposal = Advised.proposal(advice);
    PlannedElection election = proposal.plan().elections().get(0);

    assertThat(election.loss().atMost(0)).isTrue();
    assertThat(election.losesAtMost(0, proposal.decisions().get(election.id()), Set.of()))
        .isEqualTo(within);
  }

  @Test
  void a_topic_is_mixed_only_if_a_partition_of_it_has_to_wait_for_something_else() {
    Advice advice =
        advise(
            LONG,
            waiting("whole", "0:15"),
            partition("whole", 1).alive(1, "0:10").onDisk(3, "0:10").isr(3),
            waiting("mixed", "0:15"),
            partition("mixed", 1).alive(1, "0:10").dead(4).isr(4));
    Step offer = advice.steps().stream().filter(Step::insteadOfWaiting).findFirst().orElseThrow();

    assertThat(advice.partitions().topicsWithOtherSteps(offer)).containsExactly("mixed");
  }

  @Test
  void new_unsaved_records_wait_for_the_journals_only_briefly_and_other_harm_not_at_all() {
    FakeTicker ticker = new FakeTicker();
    ComparedVerdicts verdicts = new ComparedVerdicts();
    Map<Integer, BrokerRecovery> before = advise(LONG, waiting("pay", "0:15")).recovery();
    Partitions led = partition("pay", 0).alive(1, "0:10 2:20").killed(3, "0:15").leader(1).isr(1);
    Map<Integer, BrokerRecovery> unsaved = advise(LONG, led).recovery();
    Map<Integer, BrokerRecovery> harmful = advise(LONG, led, waiting("short", "0:5")).recovery();
    verdicts.take(before);

    assertThat(verdicts.shown(unsaved, ticker)).isEqualTo(before);
    assertThat(verdicts.shown(harmful, ticker)).isEqualTo(harmful);
    BrokerStart start = unsaved.get(3).start();
    BrokerRecovery stopped =
        unsaved
            .get(3)
            .with(start.with(start.verdict().orElseThrow().without(StartRisk.Kind.RUNNING)));
    StartVerdict held =
        verdicts.shown(Map.of(3, stopped), ticker).get(3).start().verdict().orElseThrow();
    assertThat(held.unsaved()).isEmpty();
    assertThat(held.startable()).isFalse();
    ticker.advance(ComparedVerdicts.LIMIT.plusMillis(1));
    assertThat(verdicts.shown(unsaved, ticker)).isEqualTo(unsaved);
  }

  @Test
  void a_verdict_whose_records_a_new_leader_has_waits_for_the_journals_too() {
    ComparedVerdicts verdicts = new ComparedVerdicts();
    Partitions stale = partition("pay", 0).alive(1, "0:10").killed(3, "0:15").dead(4).isr(4);
    Partitions led = partition("pay", 0).alive(4, "0:20").killed(3, "0:15").leader(4).isr(4);
    Map<Integer, BrokerRecovery> before = advise(LONG, stale).recovery();
    Map<Integer, BrokerRecovery> after = advise(LONG, led).recovery();
    verdicts.take(before);
    assertThat(verdicts.shown(after, new FakeTicker())).isEqualTo(before);

    verdicts.take(after);

    assertThat(verdicts.shown(after, new FakeTicker())).isEqualTo(after).isNotEqualTo(before);
  }

  @Test
  void a_running_broker_is_not_given_the_verdict_that_let_it_start() {
    ComparedVerdicts verdicts = new ComparedVerdicts();
    verdicts.take(
        Map.of(
            3,
            Advised.node(
                3,
                BrokerRecovery.State.UNKNOWN,
                StartRisks.of(3, snapshot(waiting("pay", "0:10")), Map.of()))));
    Partitions led = partition("pay", 0).alive(1, "0:10 2:20").killed(3, "0:15").leader(1).isr(1);

    assertThat(
            verdicts.shown(advise(LONG, led).recovery(), new FakeTicker()).get(3).start().running())
        .isTrue();
  }

  @Test
  void an_election_that_gains_nothing_from_the_wait_comes_first_and_one_that_would_is_offered() {
    List<Step> steps =
        advise(
                LONG,
                waiting("more", "0:15"),
                partition("elsewhere", 0).alive(1, "0:10").dead(LOST).isr(LOST),
                partition("stale", 0).alive(1, "0:10").onDisk(3, "0:15").dead(LOST).isr(LOST))
            .steps();

    assertThat(steps).map(Step::action).startsWith(Action.ELECT, Action.WAIT, Action.ELECT);
    assertThat(steps.get(0).partitions()).hasToString("[elsewhere-0]");
    assertThat(steps.get(2).partitions())
        .map(Object::toString)
        .containsExactlyInAnyOrder("more-0", "stale-0");
  }

  @Test
  void the_wait_offers_the_verification_that_a_start_would() {
    Advice advice = advise(LONG, waiting("more", "0:15"));

    assertThat(advice.steps().get(0).action()).isEqualTo(Action.WAIT);
    assertThat(advice.unverified(advice.steps().get(0))).containsOnlyKeys(3);
  }

  @ParameterizedTest
  @CsvSource({"true, []", "false, [more-0]"})
  void consumers_have_to_stop_if_their_offsets_stay_offline(boolean electedToo, String endangered) {
    Partitions offsets =
        electedToo
            ? waiting(ClusterHealth.OFFSETS, "0:15")
            : partition(ClusterHealth.OFFSETS, 0).onDisk(3, "0:15").isr(3);
    Advice advice = advise(LONG, waiting("same", "0:10"), waiting("more", "0:15"), offsets);

    assertThat(advice.beyondRewind(Advised.proposal(advice))).hasToString(endangered);
  }

  @Test
  void a_log_that_the_recovery_has_cut_does_not_make_an_election_lossless() {
    LastSeenLogs seen = new LastSeenLogs();
    seen.withLastSeen(snapshot(waiting("cut", "0:15")), news -> {});

    PartitionState now =
        seen.withLastSeen(snapshot(waiting("cut", "0:10")), news -> {}).partitions().get(0);

    assertThat(DataLoss.of(now, 1, Set.of()).unreadBrokers()).containsExactly(3);
  }

  @Test
  void the_risk_of_a_partition_without_a_live_replica_is_known_once_all_its_logs_are_read() {
    Partitions read = partition("stale", 0).onDisk(3, "0:10").onDisk(LOST, "0:15").isr(LOST);
    Partitions unread = partition("stale", 0).onDisk(3, "0:10").dead(LOST).isr(LOST);

    assertThat(advise(LONG, read).atRisk())
        .returns(5L, RecordsAtRisk::unsaved)
        .returns(false, RecordsAtRisk::unknown);
    assertThat(advise(LONG, unread).atRisk().unknown()).isTrue();
  }

  @Test
  void a_restore_overtakes_the_wait_and_a_last_resort_does_not() {
    Advice advice =
        advise(LONG, waiting("more", "0:15"), partition("gone", 0).dead(LOST).isr(LOST));
    List<Step> steps = new ArrayList<>(advice.steps());
    steps.removeIf(step -> step.action() == Action.CHECK);
    steps.add(
        Step.of(
            new Finding<>(
                UnfinishedCheck.NOT_RESTORED,
                List.of(),
                FindingStep.manual(FindingAction.RESTORE_RECORDS))));

    new StepsDuringRecovery(advice.starting()).deferWait(steps);

    assertThat(steps)
        .map(Step::action)
        .containsExactly(Action.FINDING, Action.WAIT, Action.ELECT, Action.RECREATE);
  }

  @Test
  void the_offer_names_the_partitions_that_still_lack_replicas_for_acks_all(@TempDir Path folder)
      throws InterruptedException {
    Partitions[] partitions = {waiting("two", "0:15"), waiting("three", "0:15").alive(2, "0:10")};
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(partitions);
    Collector collector = Advised.collector(rig.context());
    collector.takeNodes(advise(LONG, partitions).recovery());
    collector.readAll(null, Collector.Scope.ONCE);
    Advice advice = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));
    Step offer = advice.steps().stream().filter(Step::insteadOfWaiting).findFirst().orElseThrow();

    assertThat(advice.starting().stillBelowMinIsr(offer)).hasToString("[two-0]");
  }

  @Test
  void no_move_off_it_is_listed_while_partitions_wait_for_it(@TempDir Path folder)
      throws InterruptedException {
    Partitions[] partitions = {
      waiting("more", "0:15"),
      partition("led", 0).alive(1, "0:10").alive(2, "0:10").onDisk(3, "0:10").leader(1).isr(1, 2)
    };
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(partitions);
    Collector collector = Advised.collector(rig.context());
    collector.takeNodes(advise(LONG, partitions).recovery());
    collector.readAll(null, Collector.Scope.ONCE);

    Advice advice = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));

    assertThat(advice.steps()).anyMatch(Step::movesReplicas);
    assertThat(advice.outline()).noneMatch(Step::movesReplicas);
  }

  @Test
  void a_review_asks_for_the_wait_and_not_for_the_offer() {
    assertThat(EarlierSteps.ofRestore(advise(LONG, waiting("more", "0:15")), List.of("more")))
        .map(Step::action)
        .contains(Action.WAIT)
        .doesNotContain(Action.ELECT);
  }

  private static ClusterSnapshot snapshot(Partitions... partitions) {
    List<Broker> brokers =
        List.of(
            new Broker(1, "b1", 9092, "", Broker.State.LIVE),
            new Broker(3, "b3", 9092, "", Broker.State.FENCED));
    return Snapshots.of(
        "cluster",
        Instant.EPOCH,
        brokers,
        partitions.length,
        Stream.of(partitions).map(Partitions::build).toList(),
        List.of());
  }
}
