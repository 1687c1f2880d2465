package dev.kafkarecovery.check.groups;

import static dev.kafkarecovery.check.RepairRig.ORDERS;
import static dev.kafkarecovery.check.RepairRig.apply;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.ledger.UnknownLoss;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The histories part at 100. The truncated one ends at 150, and the new leader's at 120. */
final class OffsetsRepairTest {
  private RepairRig rig;

  @BeforeEach
  void diverge(@TempDir Path folder) {
    rig = new RepairRig(folder);
    rig.kafka.defaultMinIsr = OptionalInt.of(1);
    rig.cluster.put(partition("orders", 0).alive(1, "0:120").onDisk(3, "0:100 2:150").isr(3));
  }

  private void committedBefore(long offset, OptionalInt epoch) {
    rig.kafka.committed("g", ORDERS, offset, epoch);
    rig.cluster.commit(
        new AffectedClients(
            Map.of(ORDERS, Map.of("g", offset)), Map.of(), /* complete= */ true, Map.of()));
  }

  private void timePasses() {
    rig.now = rig.now.plusSeconds(600);
    rig.kafka.grow(ORDERS, 200);
  }

  private long committed() {
    return rig.kafka.commits.get("g").get(ORDERS).offset();
  }

  @ParameterizedTest
  @CsvSource({
    "150,-1,100",
    "110,-1,100",
    "101,-1,100",
    "100,-1,100",
    "90,-1,90",
    "150,2,100",
    "110,2,100",
    "110,0,110",
    "120,0,120"
  })
  void rewinds_to_the_divergence_after_the_log_has_grown(long offset, int epoch, long expected)
      throws InterruptedException {
    committedBefore(offset, epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch));
    rig.elect();
    timePasses();
    assertThat(rig.check().applicationsWork()).isEqualTo(offset == expected);
    apply(rig.offsets(UncertainCommitPolicy.SKIP));
    assertThat(committed()).isEqualTo(expected);
    assertThat(rig.check().applicationsWork()).isTrue();
  }

  @Test
  void commits_of_the_new_history_stay() throws InterruptedException {
    committedBefore(150, OptionalInt.empty());
    rig.elect();
    apply(rig.offsets(UncertainCommitPolicy.SKIP));
    timePasses();
    rig.kafka.committed("g", ORDERS, 150);
    rig.kafka.committed("new", ORDERS, 110);
    assertThat(rig.rewinds()).isEmpty();
  }

  @Test
  void a_commit_that_changes_after_the_review_stays_and_is_reported() throws InterruptedException {
    committedBefore(150, OptionalInt.empty());
    rig.elect();
    OffsetsRepair reviewed = rig.offsets(UncertainCommitPolicy.SKIP);
    timePasses();
    rig.kafka.committed("g", ORDERS, 180);
    apply(reviewed);
    assertThat(committed()).isEqualTo(180);
    assertThat(rig.check().evidence(GroupCheck.MOVED_ON))
        .singleElement()
        .asString()
        .contains("skipped offsets 100-149");
  }

  @Test
  void a_commit_stays_if_the_election_failed_and_the_old_leader_returned()
      throws InterruptedException {
    committedBefore(150, OptionalInt.empty());
    rig.cluster.refuse(ORDERS, "INVALID_REQUEST");
    rig.elect();
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:100 2:150").alive(3, "0:100 2:150").isr(1, 3).leader(3));
    assertThat(rig.kinds()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"SKIP,150,false", "KEEP,150,true", "REWIND,100,true"})
  void a_commit_first_seen_late_needs_a_decision(
      UncertainCommitPolicy choice, long expected, boolean clear) throws InterruptedException {
    rig.elect();
    timePasses();
    rig.kafka.committed("g", ORDERS, 150);
    apply(rig.offsets(choice));
    assertThat(committed()).isEqualTo(expected);
    assertThat(rig.check().applicationsWork()).isEqualTo(clear);
  }

  @Test
  void a_commit_that_fits_an_abandoned_history_too_is_uncertain() throws InterruptedException {
    rig.cluster.put(
        partition("orders", 0).alive(1, "0:150").alive(2, "0:100 2:120").dead(3).isr(3));
    committedBefore(110, OptionalInt.empty());
    rig.elect();
    assertThat(rig.rewinds())
        .extracting(Rewind::to, Rewind::certain)
        .containsExactly(tuple(100L, false));
  }

  @Test
  void a_check_keeps_the_evidence_of_somebody_elses_election() throws InterruptedException {
    rig.kafka.committed("g", ORDERS, 150);
    rig.cluster.lead(ORDERS, OptionalInt.of(1));
    rig.check();
    timePasses();
    assertThat(rig.rewinds())
        .extracting(Rewind::to, Rewind::certain, Rewind::estimated)
        .containsExactly(tuple(120L, true, true));
  }

  @Test
  void active_and_unchecked_groups_are_named_and_left_alone() throws InterruptedException {
    committedBefore(150, OptionalInt.empty());
    rig.kafka.active.add("g");
    rig.kafka.unchecked.put("queue", "share");
    rig.elect();
    assertThat(apply(rig.offsets(UncertainCommitPolicy.SKIP)).toString())
        .contains("SKIPPED group g", "stop all its consumers", "SKIPPED share group queue");
    assertThat(rig.kafka.sent).isEmpty();
  }

  @Test
  void a_refused_rewind_fails_and_stays_a_finding() throws InterruptedException {
    committedBefore(150, OptionalInt.empty());
    rig.elect();
    rig.kafka.refuse("UNKNOWN_MEMBER_ID");
    assertThat(apply(rig.offsets(UncertainCommitPolicy.SKIP)))
        .singleElement()
        .asString()
        .startsWith("FAILED")
        .contains("active");
    assertThat(rig.kinds()).contains(GroupCheck.WILL_SKIP);
  }

  @Test
  void a_late_commit_with_an_epoch_of_the_truncated_history_is_found() throws InterruptedException {
    committedBefore(90, OptionalInt.of(0));
    rig.elect();
    rig.check();
    rig.kafka.committed("g", ORDERS, 110, OptionalInt.of(2));
    assertThat(rig.rewinds()).extracting(Rewind::to).containsExactly(100L);
  }

  @ParameterizedTest
  @CsvSource({"0:100, false", "0:120, true"})
  void a_group_with_epochs_that_reads_on_has_skipped_if_its_epoch_ends_behind_the_divergence(
      String elected, boolean movedOn) throws InterruptedException {
    rig.cluster.put(partition("orders", 0).alive(1, elected).onDisk(3, "0:100 2:150").isr(3));
    committedBefore(150, OptionalInt.of(2));
    rig.elect();
    assertThat(rig.rewinds()).extracting(Rewind::to).containsExactly(100L);
    timePasses();
    rig.kafka.committed("g", ORDERS, 180, OptionalInt.of(rig.cluster.state(ORDERS).leaderEpoch()));

    assertThat(rig.rewinds()).isEmpty();
    assertThat(rig.context().history().repairs().results())
        .extracting(entry -> entry.result().status(), entry -> entry.result().movedOn())
        .containsExactly(tuple(RepairResult.Status.SKIPPED, movedOn));
  }

  @Test
  void groups_that_may_have_skipped_are_reported() throws InterruptedException {
    committedBefore(110, OptionalInt.empty());
    rig.kafka.committed("running", ORDERS, 90);
    rig.kafka.active.add("running");
    rig.elect();
    rig.check();
    timePasses();
    rig.kafka.committed("g", ORDERS, 130, OptionalInt.of(4));
    assertThat(rig.check().evidence(GroupCheck.MOVED_ON))
        .hasSize(2)
        .asString()
        .contains("may skip offsets from 100", "skipped offsets 100-109");
  }

  @Test
  void an_old_election_is_not_blamed_for_a_new_one() throws InterruptedException {
    rig.elect();
    rig.check();
    timePasses();
    rig.now = rig.now.plus(Duration.ofDays(7));
    rig.cluster.lead(ORDERS, OptionalInt.of(1));
    rig.kafka.committed("g", ORDERS, 230);
    assertThat(rig.rewinds())
        .extracting(Rewind::to, Rewind::estimated)
        .containsExactly(tuple(200L, true));
  }

  @Test
  void a_commit_one_past_an_untruncated_log_is_uncertain_and_goes_to_the_end()
      throws InterruptedException {
    rig.cluster.put(partition("orders", 0).alive(1, "0:50000").isr(1).leader(1));
    rig.kafka.committed("g", ORDERS, 50_001);
    apply(rig.offsets(UncertainCommitPolicy.SKIP));
    assertThat(committed()).isEqualTo(50_001);
    assertThat(rig.rewinds())
        .extracting(Rewind::to, Rewind::certain, Rewind::again)
        .containsExactly(tuple(50_000L, false, 0L));
  }

  @Test
  void a_change_of_leader_on_an_idle_log_is_no_evidence_of_a_truncation()
      throws InterruptedException {
    rig.cluster.put(partition("orders", 0).alive(1, "0:200").alive(2, "0:200").isr(1, 2).leader(1));
    rig.cluster.lead(ORDERS, OptionalInt.of(2));
    rig.kafka.committed("g", ORDERS, 230);
    assertThat(rig.rewinds())
        .extracting(Rewind::to, Rewind::certain)
        .containsExactly(tuple(200L, false));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_stale_epoch_neither_moves_the_divergence_nor_hides_it(boolean active)
      throws InterruptedException {
    rig.cluster.put(partition("orders", 0).alive(1, "0:10 1:120").dead(3).isr(3));
    committedBefore(150, OptionalInt.of(0));
    if (active) {
      rig.kafka.active.add("g");
    }
    rig.elect();
    rig.check();
    timePasses();
    assertThat(rig.rewinds())
        .extracting(Rewind::to, Rewind::certain, Rewind::again)
        .containsExactly(tuple(120L, true, 30L));
  }

  @Test
  void a_share_group_is_rewound_like_any_other() throws InterruptedException {
    committedBefore(150, OptionalInt.empty());
    rig.kafka.shares.add("g");
    rig.elect();
    apply(rig.offsets(UncertainCommitPolicy.SKIP));
    assertThat(rig.kafka.sent).containsExactly("start g");
    assertThat(committed()).isEqualTo(100);
  }

  @Test
  void a_share_group_before_the_divergence_may_have_acknowledged_records_beyond_it()
      throws InterruptedException {
    committedBefore(90, OptionalInt.empty());
    rig.kafka.shares.add("g");
    rig.elect();
    apply(rig.offsets(UncertainCommitPolicy.SKIP));
    assertThat(rig.kafka.sent).isEmpty();
    assertThat(rig.rewinds()).extracting(Rewind::again).containsExactly(30L);
    apply(rig.offsets(UncertainCommitPolicy.REWIND));
    assertThat(rig.kafka.sent).containsExactly("start g");
    assertThat(committed()).isEqualTo(90);
    assertThat(rig.rewinds()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"unchecked", "unset", "pending"})
  void a_position_that_the_first_check_could_not_see_is_doubted_later(String hidden)
      throws InterruptedException {
    TopicPartition offsets = new TopicPartition("__consumer_offsets", 0);
    rig.cluster.put(partition(offsets.topic(), 0).alive(1, "0:50").isr(1).leader(1));
    rig.kafka.committed("other", ORDERS, 10);
    switch (hidden) {
      case "unchecked" -> rig.kafka.unchecked.put("g", "share");
      case "unset" -> {
        rig.kafka.commits.put("g", new TreeMap<>());
        rig.kafka.unset.put("g", Set.of(ORDERS));
      }
      default -> {
        rig.kafka.committed("g", ORDERS, 90);
        rig.kafka.transaction("t", offsets, "PrepareCommit");
      }
    }
    rig.elect();
    rig.check();
    timePasses();
    rig.kafka.unchecked.clear();
    rig.kafka.unset.clear();
    rig.kafka.open.clear();
    rig.kafka.committed("g", ORDERS, 150);
    rig.kafka.committed("new", ORDERS, 150);
    assertThat(rig.rewinds())
        .extracting(Rewind::group, Rewind::to)
        .containsExactly(tuple("g", 100L));
  }

  @Test
  void a_share_group_beyond_an_abandoned_history_is_left_alone() throws InterruptedException {
    rig.cluster.put(partition("orders", 0).alive(1, "0:100 2:120").onDisk(3, "0:105").isr(3));
    committedBefore(110, OptionalInt.empty());
    rig.kafka.shares.add("g");
    rig.elect();
    assertThat(rig.rewinds()).noneMatch(one -> one.to() < 110);
  }

  @Test
  void a_later_election_is_examined_although_an_earlier_one_was() throws InterruptedException {
    TopicPartition later = new TopicPartition("orders", 1);
    rig.elect();
    rig.check();
    rig.cluster.put(partition("orders", 1).alive(1, "0:120").onDisk(3, "0:100 2:150").isr(3));
    rig.elect();
    rig.check();
    RepairHistory history = rig.context().history().repairs();
    assertThat(List.of(ORDERS, later))
        .extracting(id -> history.elections(id).get(0).examined().size())
        .containsExactly(1, 1);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 0"})
  void a_group_is_named_if_it_resumed_unchecked_because_its_commits_stayed_offline(
      boolean stayed, int named) throws InterruptedException {
    rig.cluster.put(
        stayed
            ? partition(ClusterHealth.OFFSETS, 0).dead(5).isr(5)
            : partition(ClusterHealth.OFFSETS, 0).alive(1, "0:1").dead(3).isr(3));
    rig.check();
    rig.elect();
    timePasses();
    if (stayed) {
      rig.cluster.put(partition(ClusterHealth.OFFSETS, 0).alive(5, "0:1").isr(5));
      rig.cluster.lead(new TopicPartition(ClusterHealth.OFFSETS, 0), OptionalInt.of(5));
    }
    rig.kafka.committed("g", ORDERS, 180, OptionalInt.of(rig.cluster.state(ORDERS).leaderEpoch()));

    assertThat(rig.check().evidence(GroupCheck.MOVED_ON)).hasSize(named);
    assertThat(rig.check().history().affectedGroups().pastTruncation("orders")).hasSize(named);
  }

  @Test
  void a_group_is_named_if_its_commits_were_elected_in_a_later_run() throws InterruptedException {
    rig.elect();
    rig.now = rig.now.plusSeconds(10);
    rig.cluster.put(partition(ClusterHealth.OFFSETS, 0).alive(1, "0:1").dead(3).isr(3));
    rig.elect();
    timePasses();
    rig.kafka.committed("g", ORDERS, 180, OptionalInt.of(rig.cluster.state(ORDERS).leaderEpoch()));

    assertThat(rig.check().evidence(GroupCheck.MOVED_ON)).hasSize(1);
  }

  @Test
  void a_commit_beyond_every_log_is_not_forgotten_when_the_log_grows() throws InterruptedException {
    rig.cluster.put(partition("orders", 0).alive(1, "0:120").onDisk(3, "0:120").isr(3));
    committedBefore(150, OptionalInt.empty());
    rig.elect();
    assertThat(GroupCheck.rewinds(rig.check())).hasSize(1);
    timePasses();

    Findings later = rig.check();
    assertThat(GroupCheck.rewinds(later)).hasSize(1);
    assertThat(later.report().orElseThrow().net().unknowns())
        .map(UnknownLoss::cause)
        .containsExactly(UnknownLoss.Cause.LAST_LEADER_UNKNOWN);
  }
}
