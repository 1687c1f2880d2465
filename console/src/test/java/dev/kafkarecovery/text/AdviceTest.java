package dev.kafkarecovery.text;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.KeepDown;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.text.partitions.PartitionReport;
import dev.kafkarecovery.text.partitions.WarningText;
import dev.kafkarecovery.text.steps.AdviceStepText;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the operator is told before starting a broker or electing a leader. */
final class AdviceTest {
  private static ClusterSnapshot snapshot(Partitions... partitions) {
    return new FakeCluster(Clock.systemUTC())
        .put(partitions)
        .snapshot(Targets.ALL_OFFLINE, Duration.ZERO);
  }

  private static List<PlannedElection> elections(ClusterSnapshot snapshot) {
    return snapshot.partitions().stream()
        .map(one -> PlannedElection.of(one, 1, Set.of(), ""))
        .toList();
  }

  private static String everything(ClusterSnapshot snapshot) {
    Advice advice = Advised.advice(snapshot, Map.of(), UnsavedRecords.NONE, Set.of());
    List<Decision> decisions = Advised.decide(Set.of(), snapshot);
    return Stream.of(
            PartitionReport.brokers(snapshot, decisions, Map.of(), advice.nodes()),
            PartitionReport.summary(decisions, Map.of()).lines(),
            PartitionReport.reasons(decisions, Map.of()).lines(),
            AdviceStepText.warnings(advice, advice.before(Advised.proposal(advice))))
        .flatMap(List::stream)
        .collect(Collectors.joining("\n"));
  }

  private static Partitions intact() {
    return partition("intact", 0).onDisk(3, "0:200").alive(1, "0:100").isr(3);
  }

  private static Partitions missing(Reason reason) {
    return partition("missing", 0).notOnDisk(3, reason).alive(1, "0:100").isr(3);
  }

  @Test
  void one_lost_log_overrides_the_advice_to_start_the_broker_everywhere() {
    assertThat(everything(snapshot(intact())))
        .contains("start 3 if intact, or elect", "brings back 1", "whether broker 3");
    assertThat(
            everything(
                snapshot(
                    intact(),
                    missing(Reason.NO_REPLICA),
                    partition("alone", 0).onDisk(3, "0:5").isr(3))))
        .contains(
            "KEEP IT DOWN: would lose records of 1 partition",
            "keep 3 down, elect",
            "keep 3 down for now")
        .doesNotContain("start 3", "brings back", "whether broker 3");
  }

  @Test
  void lost_log_of_a_partition_that_was_not_asked_for_overrides_it_too() {
    ClusterSnapshot seen = snapshot(intact());
    List<MissingEvidence> gaps = KeepDown.gaps(List.of(missing(Reason.NO_REPLICA).build()));

    assertThat(
            everything(
                Snapshots.of("c", seen.takenAt(), seen.brokers(), 2, seen.partitions(), gaps)))
        .contains("KEEP IT DOWN")
        .doesNotContain("start 3");
  }

  @Test
  void lost_log_without_another_replica_keeps_nobody_down() {
    assertThat(
            everything(
                snapshot(intact(), partition("alone", 0).notOnDisk(3, Reason.NO_REPLICA).isr(3))))
        .contains("start 3 if intact, or elect")
        .doesNotContainIgnoringCase("keep");
  }

  @Test
  void directories_that_were_not_supplied_or_read_are_stated() {
    assertThat(everything(snapshot(missing(Reason.NOT_SUPPLIED))))
        .contains("supply its other log dirs")
        .doesNotContain("start 3");
    assertThat(everything(snapshot(missing(Reason.NOT_LIVE))))
        .contains("start 3 if intact", "if its logs are complete", "only if its logs are complete");
  }

  @Test
  void review_warns_of_what_blocks_the_reorder_or_limits_the_salvage() {
    ClusterSnapshot seen =
        snapshot(
            partition("a", 0).gone(3).alive(2, "0:1").alive(1, "0:9").isr(3),
            partition("in-order", 0).gone(3).alive(1, "0:9").alive(2, "0:1").isr(3),
            partition("b", 0)
                .alive(5, "0:1")
                .with(one -> one.withRestriction(Optional.of(Replica.Restriction.CORDONED)))
                .alive(1, "0:9")
                .dead(4)
                .isr(4),
            partition("c", 0)
                .alive(1, "0:50")
                .onDisk(4, "0:1000")
                .with(one -> one.withLog(one.log().map(log -> log.offloadedBefore(832))))
                .isr(4));

    assertThat(WarningText.sentences(elections(seen), seen, Set.of()))
        .satisfiesExactly(
            one -> assertThat(one).contains("c-0", "cannot be salvaged"),
            one -> assertThat(one).contains("c-0 50-831"),
            one -> assertThat(one).contains("b-0", "--broker 5 --delete-config cordoned.log.dirs"),
            one -> assertThat(one).startsWith("Broker 3 is unregistered: a-0 will be reassigned"));
    assertThat(everything(seen))
        .contains("950 records", "782 records that broker 4 truncates are only in tiered storage");
  }

  @Test
  void review_warns_of_a_leader_whose_disks_are_full_offline_or_unknown() {
    ClusterSnapshot seen = snapshot(intact());
    Function<Optional<List<LogDirectory>>, List<String>> with =
        dirs ->
            WarningText.sentences(
                elections(seen),
                Snapshots.of(
                    "c",
                    seen.takenAt(),
                    List.of(
                        new Broker(
                            1,
                            "h",
                            1,
                            "",
                            Broker.State.LIVE,
                            dirs,
                            Optional.empty(),
                            Optional.empty())),
                    1,
                    seen.partitions(),
                    List.of()),
                Set.of());
    LogDirectory full =
        new LogDirectory(
            "/data/kafka", false, false, OptionalLong.of(100L << 30), OptionalLong.of(2L << 30));
    LogDirectory offline =
        new LogDirectory("/data/b", true, false, OptionalLong.empty(), OptionalLong.empty());

    assertThat(with.apply(Optional.of(List.of(Partitions.LOG_DIR)))).isEmpty();
    assertThat(with.apply(Optional.of(List.of(full, offline))).toString())
        .contains("only 2.0 GiB free in /data/kafka", "offline log directory (/data/b)");
    assertThat(with.apply(Optional.empty()).toString()).contains("disk space is unknown");
  }

  @Test
  void other_ways_in_which_a_start_would_truncate_the_survivors_are_caught() {
    assertThat(everything(snapshot(partition("t", 0).alive(1, "0:100").stray(3, "0:200").isr(3))))
        .contains("KEEP IT DOWN", "a stray", "100 records")
        .doesNotContain("start 3");
    assertThat(everything(snapshot(partition("t", 0).onDisk(1, "0:100").onDisk(3, "").isr(3))))
        .contains("KEEP IT DOWN")
        .doesNotContain("start 3");
    assertThat(
            everything(
                snapshot(
                    partition("t", 0)
                        .alive(1, "0:100")
                        .alive(3, "")
                        .dead(4)
                        .elr(4)
                        .lastKnownElr(3))))
        .contains("stop 3 first", "stop broker 3 before you start it")
        .doesNotContain("start 4");
  }

  @Test
  void stale_leader_with_offloaded_records_may_lose_more_than_is_counted() {
    ClusterSnapshot stale =
        snapshot(intact().with(one -> one.withLog(one.log().map(log -> log.offloadedBefore(100)))));

    assertThat(WarningText.sentences(elections(stale), stale, Set.of()))
        .satisfiesExactly(
            one -> assertThat(one).contains("More may be lost than shown in intact-0"),
            one -> assertThat(one).contains("intact-0 0-99"));
  }
}
