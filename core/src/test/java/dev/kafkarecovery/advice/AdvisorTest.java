package dev.kafkarecovery.advice;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.node.DiskDifferences;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.plan.StartRisks;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.plan.UnverifiedLogs;
import dev.kafkarecovery.store.SnapshotFile;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of the steps. */
final class AdvisorTest {
  private static final OperatorChoices NO_CHOICES = OperatorChoices.ofLost(Set.of());

  private final FakeCluster cluster = new FakeCluster(Clock.systemUTC());
  private final Collector collector = new Collector(BrokerDisks.none());
  private final Map<Integer, BrokerRecovery> nodes = new TreeMap<>();
  private UnsavedRecords unsaved = UnsavedRecords.NONE;

  private ClusterSnapshot snapshot() {
    return cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO);
  }

  private Evidence evidence() {
    collector.take(new SnapshotFile.Saved(snapshot(), Map.copyOf(nodes), unsaved));
    return collector.evidence();
  }

  private Advice advise(Integer... lost) {
    return Advisor.advise(evidence(), OperatorChoices.ofLost(Set.of(lost)));
  }

  private void readDisk(int node, StartRisk... more) {
    put(
        node,
        BrokerRecovery.State.UNKNOWN,
        StartRisks.of(node, snapshot(), Map.of()).with(List.of(more)));
  }

  private void put(
      int node, BrokerRecovery.State state, StartVerdict verdict, StartFault... faults) {
    nodes.put(node, Advised.node(node, state, verdict, faults));
  }

  private static List<String> named(List<Step> steps) {
    return steps.stream()
        .map(step -> step.action() + (step.nodes().isEmpty() ? "" : " " + step.nodes()))
        .toList();
  }

  @Test
  void a_start_that_is_shown_to_be_safe_comes_before_a_lossless_election() {
    cluster.put(
        partition("idle", 0).alive(1, "0:10").onDisk(3, "0:10").isr(3),
        partition("orders", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3));
    assertThat(named(advise().steps())).startsWith("ELECT", "READ_DISK [3]");

    readDisk(3);
    assertThat(named(advise().steps())).startsWith("START [3]", "ELECT");
    assertThat(advise().returnWhole(advise().steps().get(0))).isEqualTo(2);
    assertThat(named(advise().upcoming())).doesNotContain("ELECT");
  }

  @Test
  void damage_that_only_the_verdict_knows_does_not_return_whole() {
    cluster.put(
        partition("a", 0).onDisk(3, "0:10").isr(3), partition("b", 0).onDisk(3, "0:10").isr(3));
    readDisk(
        3,
        new StartRisk(
            StartRisk.Kind.UNUSUAL_LOG, List.of(new TopicPartition("a", 0)), List.of(), ""));
    assertThat(advise().returnWhole(advise().steps().get(0))).isEqualTo(1);
  }

  @Test
  void start_that_truncates_a_saved_tail_does_not_return_whole() {
    cluster.put(
        partition("a", 0).alive(1, "0:12").killed(3, "0:10").isr(3).passedOn(1),
        partition("b", 0).alive(1, "0:10").killed(3, "0:10").isr(3));
    put(
        3,
        BrokerRecovery.State.UNKNOWN,
        StartRisks.of(3, snapshot(), Map.of()).withUnsaved(List.of()));
    assertThat(named(advise().steps())).startsWith("START [3]");
    assertThat(advise().returnWhole(advise().steps().get(0))).isEqualTo(1);
  }

  @Test
  void of_two_disks_that_each_lost_records_one_starts_after_a_save() {
    cluster.put(
        partition("a", 0).onDisk(3, "").onDisk(4, "0:10").isr(3),
        partition("b", 0).onDisk(3, "0:10").onDisk(4, "").isr(4));
    readDisk(3);
    readDisk(4);
    assertThat(named(advise().steps())).startsWith("SAVE [3, 4]");

    for (int node : List.of(3, 4)) {
      put(
          node,
          BrokerRecovery.State.UNKNOWN,
          StartRisks.of(node, snapshot(), Map.of()).withUnsaved(List.of()));
    }
    assertThat(advise().steps().get(0).action()).isEqualTo(Action.START);
  }

  @Test
  void start_without_the_log_offers_the_verification() {
    cluster.put(partition("a", 0).onDisk(3, "0:10").isr(3));
    readDisk(3, StartRisk.of(StartRisk.Kind.DISK_ERROR_UNKNOWN, ""));
    assertThat(advise().unverified(advise().steps().get(0))).containsOnlyKeys(3);
  }

  @Test
  void killed_follower_needs_only_a_save_of_the_tail_that_it_never_had() {
    cluster.put(
        partition("followed", 0).alive(1, "0:12").killed(3, "0:10").isr(3).passedOn(1),
        partition("outlived", 0).alive(1, "0:12").writtenAt(1).killed(3, "0:10").isr(3).passedOn(1),
        partition("led", 0).alive(1, "0:12").killed(3, "0:10").isr(3),
        partition("power-cut", 0).alive(1, "0:12").onDisk(3, "0:10").isr(3).passedOn(1),
        partition("committed", 0)
            .alive(1, "0:12")
            .highWatermark(1, 11)
            .killed(3, "0:10")
            .isr(3)
            .passedOn(1));

    StartVerdict verdict = StartRisks.of(3, snapshot(), Map.of());

    assertThat(verdict.risk(StartRisk.Kind.TRUNCATES_OTHERS).orElseThrow().partitions())
        .extracting(TopicPartition::topic)
        .containsExactlyInAnyOrder("outlived", "led", "power-cut", "committed");
    assertThat(verdict.unsaved())
        .extracting(tail -> List.of(tail.id().topic(), tail.broker(), tail.from(), tail.to()))
        .containsExactly(List.of("followed", 1, 10L, 12L));
  }

  @Test
  void safe_start_that_kafka_waits_for_spares_a_lossless_election() {
    cluster.put(partition("idle", 0).alive(1, "0:10").onDisk(3, "0:10").isr(3));
    readDisk(3);
    assertThat(named(advise().steps())).startsWith("START [3]", "ELECT");

    readDisk(3, UnverifiedLogs.notVerified(List.of(new TopicPartition("idle", 0)), List.of(), 1));
    assertThat(named(advise().steps())).startsWith("ELECT");
  }

  @Test
  void start_that_is_stuck_is_stopped_and_not_awaited() {
    cluster.put(partition("orders", 0).dead(3).isr(3));
    put(
        3,
        BrokerRecovery.State.STARTING,
        StartVerdict.of(StartRisk.Kind.RUNNING, "")
            .with(List.of(StartRisk.of(StartRisk.Kind.STUCK, ""))));
    assertThat(named(advise().steps())).startsWith("STOP_STARTING [3]");
  }

  @Test
  void unverified_log_is_a_risk_unless_a_live_copy_outlasts_its_start() {
    cluster.put(
        partition("alone", 0).onDisk(3, "0:10").isr(3),
        partition("ahead", 0).alive(1, "0:5").onDisk(3, "0:10").dead(4).isr(4),
        partition("followed", 0).alive(1, "0:10").onDisk(3, "0:10").isr(3),
        partition("copied", 0).onDisk(2, "0:10").onDisk(3, "0:10").isr(3),
        partition("saved", 0).alive(1, "0:5").onDisk(3, "0:10").dead(4).isr(4),
        partition("stale", 0).alive(1, "0:10").onDisk(3, "0:5").dead(4).isr(4));
    List<LogTail> saved = List.of(new LogTail(new TopicPartition("saved", 0), "id", 3, 5, 10));
    StartRisk risk = UnverifiedLogs.risk(3, snapshot().partitions(), saved, 7).orElseThrow();
    assertThat(risk.partitions())
        .extracting(TopicPartition::topic)
        .containsExactlyInAnyOrder("alone", "ahead", "followed", "copied");
    assertThat(risk.brokers()).containsExactly(2);
  }

  @Test
  void the_broker_with_the_most_partitions_starts_first_and_alone() {
    cluster.put(
        partition("a", 0).onDisk(3, "0:10").isr(3),
        partition("b", 0).onDisk(4, "0:10").isr(4),
        partition("c", 0).onDisk(4, "0:10").isr(4));
    readDisk(3);
    readDisk(4);
    assertThat(named(advise().steps())).startsWith("START [4]", "START [3]");
    assertThat(named(advise().upcoming())).startsWith("START [4]").doesNotContain("START [3]");
  }

  @Test
  void what_has_to_be_inspected_is_in_no_election() {
    cluster.put(
        partition("wiped", 0).alive(1, "0:5").alive(2, "0:100").elr(1),
        partition("orders", 0).alive(1, "0:10").dead(3).isr(3));
    Advice advice = advise(3);
    assertThat(named(advice.steps())).startsWith("INSPECT", "ELECT");
    assertThat(advice.steps().get(1).partitions()).containsExactly(new TopicPartition("orders", 0));
    assertThat(advice.mayElectAll()).isFalse();
  }

  @Test
  void journalled_records_are_saved_first_and_their_broker_is_stopped_if_it_starts() {
    cluster.put(partition("idle", 0).alive(1, "0:10").dead(3).isr(3));
    LogTail tail = new LogTail(new TopicPartition("orders", 0), "id", 3, 100, 150);
    unsaved =
        new UnsavedRecords(
            List.of(tail),
            Set.of(),
            Set.of(),
            Optional.empty(),
            Set.of(),
            Map.of(),
            Optional.empty());
    assertThat(named(advise(3).steps())).startsWith("SAVE [3]", "ELECT");

    put(3, BrokerRecovery.State.RECOVERING, StartVerdict.of(StartRisk.Kind.RUNNING, ""));
    assertThat(named(advise().steps())).startsWith("STOP_STARTING [3]", "SAVE [3]");
  }

  @Test
  void without_a_controller_nothing_is_started_or_elected() {
    cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).elr(1));
    cluster.loseQuorumWith(3);
    assertThat(named(advise().steps())).containsExactly("RESTORE_CONTROLLER");
  }

  @Test
  void a_broker_that_only_lacks_its_controller_needs_no_repair() {
    StartFault fault =
        Causes.ALL.stream()
            .map(cause -> new StartFault(cause.code(), "", "", "", "", List.of(), ""))
            .filter(Causes::needsController)
            .findFirst()
            .orElseThrow();
    put(1, BrokerRecovery.State.UNKNOWN, StartVerdict.of(StartRisk.Kind.NO_CLUSTER, ""), fault);
    collector.takeNodes(nodes);
    assertThat(named(Advisor.advise(collector.evidence(), NO_CHOICES).steps()))
        .containsExactly("START_CONTROLLERS [1]", "START_UNCOMPARED [1]");
  }

  @Test
  void a_verdict_from_before_an_election_starts_nothing() {
    cluster.put(
        partition("a", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3),
        partition("b", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3));
    readDisk(3);
    cluster.lead(new TopicPartition("a", 0), OptionalInt.of(1));
    assertThat(named(advise().steps())).startsWith("AWAIT_VERDICT [3]");
  }

  @Test
  void damage_that_only_the_verdict_knows_leads_to_the_election_of_those_partitions() {
    cluster.put(
        partition("a", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3),
        partition("b", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3));
    List<TopicPartition> damaged = List.of(new TopicPartition("b", 0));
    readDisk(3, new StartRisk(StartRisk.Kind.TRUNCATES_OTHERS, damaged, List.of(), ""));
    assertThat(named(advise().steps())).startsWith("ELECT", "KEEP_DOWN [3]");
    assertThat(advise().steps().get(0).partitions()).isEqualTo(damaged);
  }

  @Test
  void earlier_advice_changes_no_result() {
    Random random = new Random(1);
    Advice earlier = advise();
    OperatorChoices choices = NO_CHOICES;
    for (int change = 0; change < 500; change++) {
      int node = 3 + random.nextInt(2);
      switch (random.nextInt(5)) {
        case 0 ->
            cluster.put(
                partition("t", random.nextInt(3))
                    .alive(1, "0:2")
                    .onDisk(node, "0:" + (1 + random.nextInt(3)))
                    .isr(node));
        case 1 -> readDisk(node);
        case 2 ->
            put(
                node,
                random.nextBoolean()
                    ? BrokerRecovery.State.RECOVERING
                    : BrokerRecovery.State.UNKNOWN,
                StartVerdict.of(StartRisk.Kind.RUNNING, ""));
        case 3 -> nodes.remove(node);
        default ->
            choices = random.nextBoolean() ? NO_CHOICES : OperatorChoices.ofLost(Set.of(node));
      }
      Advice fresh = Advisor.advise(evidence(), choices);
      earlier = Advisor.advise(evidence(), choices, earlier);
      assertThat(earlier.steps()).isEqualTo(fresh.steps());
      assertThat(earlier.nodes()).isEqualTo(fresh.nodes());
      assertThat(earlier.partitions().decisions()).isEqualTo(fresh.partitions().decisions());
    }
  }

  @Test
  void a_review_names_the_brokers_that_would_avoid_or_reduce_its_loss() {
    cluster.put(
        partition("orders", 0).alive(1, "1:10").dead(4).dead(5).isr(5),
        partition("other", 0).dead(6).isr(6));
    readDisk(6);
    Advice advice = advise();
    assertThat(named(advice.before(Advised.proposal(advice))))
        .containsExactly("READ_DISK [5]", "READ_DISK [4]");
  }

  @Test
  void a_restore_waits_only_for_the_leaders_of_its_own_topics() {
    cluster.put(partition("orders", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3));
    readDisk(3);
    assertThat(EarlierSteps.ofRestore(advise(), List.of("orders")))
        .extracting(Step::action)
        .contains(Action.START);
    assertThat(EarlierSteps.ofRestore(advise(), List.of("other")))
        .extracting(Step::action)
        .containsExactly(Action.CHECK);
  }

  @Test
  void an_election_names_a_lost_broker_that_its_disk_allows_to_start() {
    cluster.put(partition("orders", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3));
    assertThat(advise(3).couldReturn(advise(3).steps().get(0))).isEmpty();
    readDisk(3);
    assertThat(advise(3).couldReturn(advise(3).steps().get(0))).containsExactly(3);
  }

  @Test
  void while_no_broker_answers_the_disks_are_read_before_a_start() {
    put(2, BrokerRecovery.State.UNKNOWN, StartVerdict.of(StartRisk.Kind.NO_CLUSTER, ""));
    put(3, BrokerRecovery.State.UNKNOWN, StartVerdict.of(StartRisk.Kind.DISK_NOT_READ, ""));
    collector.takeNodes(nodes);
    assertThat(named(Advisor.advise(collector.evidence(), NO_CHOICES).upcoming()))
        .containsExactly("READ_DISK [3]", "START_UNCOMPARED [2]");
    assertThat(
            named(Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of(3))).steps()))
        .containsExactly("START_UNCOMPARED [2]");
  }

  @Test
  void copies_of_unsaved_records_count_once_and_other_histories_in_full() {
    cluster.put(
        partition("a", 0).alive(1, "0:10").onDisk(3, "0:30").onDisk(4, "0:30").isr(3, 4),
        partition("b", 0).alive(1, "0:15").onDisk(3, "0:10 1:17").isr(3));
    readDisk(3);
    assertThat(LogTail.offsets(advise().nodes().get(3).verdict().unsaved())).isEqualTo(20 + 5 + 7);
  }

  @Test
  void records_that_the_disk_no_longer_shows_can_be_dismissed() {
    cluster.put(partition("idle", 0).onDisk(3, "0:10").isr(3));
    LogTail tail = new LogTail(new TopicPartition("orders", 0), "id", 3, 100, 150);
    unsaved =
        new UnsavedRecords(
            List.of(tail),
            Set.of(),
            Set.of(),
            Optional.empty(),
            Set.of(),
            Map.of(),
            Optional.empty());
    assertThat(advise().onlyJournalled(advise().steps().get(0))).isFalse();
    readDisk(3);
    assertThat(advise().onlyJournalled(advise().steps().get(0))).isTrue();
  }

  @Test
  void a_log_that_cannot_be_fixed_leaves_the_election() {
    cluster.put(partition("a", 0).alive(1, "0:10").stray(3, "0:20").isr(3));
    readDisk(3);
    assertThat(named(advise().steps())).startsWith("FIX_LOG [3]", "ELECT");
  }

  @Test
  void a_broker_to_fix_hides_no_other_start_and_defers_the_election_of_its_logs() {
    cluster.put(
        partition("a", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3),
        partition("b", 0).alive(1, "0:10").notOnDisk(3, Reason.NO_REPLICA).isr(3),
        partition("c", 0).onDisk(4, "0:10").dead(5).isr(5));
    readDisk(3, StartRisk.of(StartRisk.Kind.NOT_REPAIRED, ""));
    readDisk(4);
    assertThat(named(advise(5).steps())).contains("ELECT");
    assertThat(named(advise(5).upcoming()))
        .startsWith("FIX [3]", "START [4]")
        .doesNotContain("ELECT");
  }

  @Test
  void the_stop_of_a_starting_voter_is_counted_against_the_quorum() {
    cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).isr(3));
    put(3, BrokerRecovery.State.RECOVERING, StartVerdict.of(StartRisk.Kind.DATA_MISSING, ""));
    collector.takeNodes(nodes);
    for (boolean secondVotes : List.of(true, false)) {
      List<Controllers.Member> voters =
          Stream.of(1, 2, 3)
              .map(id -> new Controllers.Member(id, "", "", 0, id != 2 || secondVotes))
              .toList();
      collector.take(
          snapshot()
              .withControllers(
                  Optional.of(new Controllers(/* zooKeeper= */ false, 1, 1, voters, List.of()))));
      Advice advice = Advisor.advise(collector.evidence(), NO_CHOICES);
      assertThat(advice.nodesTo(Action.STOP_STARTING)).containsExactly(3);
      assertThat(advice.quorumNeeds(advice.stoppedFor(advice.nodes().get(3))))
          .isNotEqualTo(secondVotes);
    }
  }

  @Test
  void a_start_after_an_election_without_its_disk_is_stopped_and_not_awaited() {
    cluster.put(partition("alone", 0).dead(3).isr(3));
    put(3, BrokerRecovery.State.RECOVERING, StartVerdict.of(StartRisk.Kind.BEING_READ, ""));
    assertThat(named(advise().steps())).startsWith("WAIT [3]");

    unsaved = UnsavedRecords.NONE.withUnread(Set.of(3), Map.of());
    assertThat(named(advise().steps())).startsWith("STOP_STARTING [3]", "READ_DISK [3]");
  }

  @Test
  void an_elected_leader_does_not_return_unread_while_the_former_one_has_unsaved_records() {
    cluster.put(partition("orders", 0).alive(3, "0:150").dead(2).isr(2));
    put(2, BrokerRecovery.State.RECOVERING, StartVerdict.of(StartRisk.Kind.RUNNING, ""));
    assertThat(advise().toStop()).isEmpty();

    unsaved = UnsavedRecords.NONE.withUnread(Set.of(3), Map.of());
    assertThat(advise().toStop()).containsExactly(2);
  }

  @Test
  void a_start_goes_on_once_its_disk_had_nothing_to_save(@TempDir Path folder)
      throws InterruptedException {
    TopicPartition id = new TopicPartition("orders", 0);
    cluster.put(partition("orders", 0).alive(1, "0:10").dead(3).isr(3));
    IncidentLog log =
        new IncidentLog(
            new JournalStore(Optional.empty(), folder, folder, Clock.systemUTC()), FakeCluster.ID);
    log.record(log.sightings(snapshot().partitions()));
    Impact unread = Impact.of(advise().partitions().decisions().get(id).loss());
    log.record(
        List.of(
            new IncidentEvent.Decided(
                id, 1, OptionalInt.empty(), "", /* empty= */ false, unread, Optional.empty())));
    log.record(
        List.of(
            new IncidentEvent.Settled(
                id, log.now(), ResultCode.ELECTED, OptionalInt.of(1), "", Optional.of(unread))));
    cluster.lead(id, OptionalInt.of(1));
    collector.connect(
        new RecoveryContext(
            cluster,
            log,
            Optional.empty(),
            Optional.empty(),
            ExecutionSettings.DEFAULT,
            ElectionSources.NONE),
        ErrorLog.NONE);
    collector.readPartitions();
    StartVerdict running = StartVerdict.of(StartRisk.Kind.RUNNING, "");

    assertThat(toStop(BrokerRecovery.State.RECOVERING, running)).containsExactly(3);
    assertThat(toStop(BrokerRecovery.State.UNKNOWN, running.without(StartRisk.Kind.RUNNING)))
        .isEmpty();
    assertThat(toStop(BrokerRecovery.State.RECOVERING, running)).isEmpty();
  }

  private List<Integer> toStop(BrokerRecovery.State state, StartVerdict verdict) {
    collector.takeNodes(Map.of(3, Advised.node(3, state, verdict)));
    collector.readJournals(failure -> {
      throw failure;
    });
    return Advisor.advise(collector.evidence(), NO_CHOICES).toStop();
  }

  @Test
  void one_step_asks_for_the_disk_of_a_stopped_broker() {
    List<PartitionState> partitions =
        List.of(
            partition("known", 0).alive(1, "0:10").dead(3).isr(3).build(),
            partition("erased", 0).alive(1, "0:10").dead(3).build());
    List<Broker> brokers =
        List.of(
            new Broker(1, "b1", 9092, "", Broker.State.LIVE),
            new Broker(3, "b3", 9092, "", Broker.State.FENCED));

    Advice advice =
        Advised.advice(
            Snapshots.of("cluster", Instant.EPOCH, brokers, 2, partitions, List.of()),
            Map.of(),
            UnsavedRecords.NONE,
            Set.of());

    assertThat(advice.steps().get(0).action()).isEqualTo(Action.READ_DISK);
    assertThat(advice.steps().get(0).partitionCount()).isEqualTo(2);
  }

  @Test
  void a_broker_that_needs_a_stray_log_has_no_rank(@TempDir Path folder) {
    StartVerdict verdict = StartVerdict.of(StartRisk.Kind.NO_CLUSTER, "");
    put(
        1,
        BrokerRecovery.State.UNKNOWN,
        verdict,
        new StartFault(StartFault.STRAY_LOG, "", "", "", "", List.of(), ""));
    put(2, BrokerRecovery.State.UNKNOWN, verdict);
    collector.takeNodes(nodes);
    collector.readJournals(
        new StoppedCluster(
            List.of(), Map.of(1, 0, 2, 0), Set.of(), List.of(), DiskDifferences.NONE, Set.of()),
        new JournalStore(Optional.empty(), folder, folder, Clock.systemUTC()),
        id -> false);

    assertThat(Advisor.advise(collector.evidence(), NO_CHOICES).stopped().behind())
        .containsOnlyKeys(2);
  }
}
