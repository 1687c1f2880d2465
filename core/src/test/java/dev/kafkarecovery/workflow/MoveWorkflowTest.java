package dev.kafkarecovery.workflow;

import static dev.kafkarecovery.fake.Partitions.partition;
import static dev.kafkarecovery.workflow.RepairRig.ORDERS;
import static dev.kafkarecovery.workflow.RepairRig.apply;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.MovePlanner;
import dev.kafkarecovery.repair.ReplicaMove;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers 3 and 4 are lost; 1, 2, 5 and 6 are live. */
final class MoveWorkflowTest {
  private static final OptionalLong UNTHROTTLED = OptionalLong.empty();
  private RepairRig rig;

  @BeforeEach
  void lose_two(@TempDir Path folder) {
    rig = new RepairRig(folder);
    rig.cluster.put(
        partition("orders", 0).dead(3).dead(4).alive(1, "0:100").isr(1).leader(1),
        partition("healthy", 0)
            .alive(2, "0:1")
            .alive(5, "0:1")
            .alive(6, "0:1")
            .isr(2, 5, 6)
            .leader(2));
  }

  private List<String> plan(boolean lower) throws InterruptedException {
    return RepairRig.lines(rig.move(lower, UNTHROTTLED).changes());
  }

  @Test
  void spreads_over_racks_and_counts_each_copy() throws InterruptedException {
    rig.kafka.racks.putAll(Map.of(1, "a", 2, "a", 5, "b", 6, "c"));
    assertThat(plan(false)).containsExactly("PLANNED orders-0 3,4,1 -> 1,5,6");
    assertThat(ReplicaMove.bytes(rig.move(false, UNTHROTTLED).plan().moves()))
        .hasValue(2 * 100 * 1024);
  }

  @Test
  void full_brokers_get_nothing_and_never_lower_the_factor() throws InterruptedException {
    rig.cluster.put(partition("orders", 1).dead(3).dead(4).alive(1, "0:100").isr(1).leader(1));
    rig.kafka.freeBytes.putAll(Map.of(2, 1_000L, 5, 150_000L));
    assertThat(plan(true).toString())
        .contains(
            "PLANNED orders-0 3,4,1 -> 1,5,6",
            "SKIPPED orders-1  no live broker has enough free space");
  }

  @Test
  void a_lower_factor_needs_its_own_consent() throws InterruptedException {
    rig.cluster.fence(5);
    rig.cluster.fence(6);
    assertThat(plan(false)).singleElement().asString().contains(MovePlanner.TOO_FEW_BROKERS);
    assertThat(plan(true)).containsExactly("PLANNED orders-0 3,4,1 -> 1,2");
    assertThat(rig.move(true, UNTHROTTLED).consent()).contains("lower 1");
  }

  @Test
  void sends_internal_then_blocked_partitions_and_leaves_those_of_others()
      throws InterruptedException {
    rig.cluster.put(
        partition("Audit", 0).dead(3).alive(1, "0:1").alive(2, "0:1").isr(1, 2).leader(1),
        partition("__consumer_offsets", 0).dead(3).alive(1, "0:1").isr(1).leader(1),
        partition("offline", 0).dead(3).alive(1, "0:1").isr(3),
        partition("theirs", 0)
            .dead(3)
            .alive(1, "0:1")
            .alive(2, "")
            .isr(1)
            .leader(1)
            .reassigning(List.of(2), List.of(3)));
    MoveWorkflow move = rig.move(false, UNTHROTTLED);
    rig.kafka.copies = true;
    assertThat(apply(move).toString())
        .contains("DONE orders-0", "SKIPPED offline-0", "SKIPPED theirs-0");
    assertThat(rig.cluster.orders())
        .extracting(sent -> sent.keySet().toString())
        .containsExactly("[__consumer_offsets-0]", "[orders-0]", "[Audit-0]");
  }

  @Test
  void a_broker_that_returns_after_the_review_keeps_its_replica() throws InterruptedException {
    MoveWorkflow move = rig.move(false, UNTHROTTLED);
    rig.cluster.put(
        partition("orders", 0).alive(3, "0:100").dead(4).alive(1, "0:100").isr(1).leader(1));
    assertThat(apply(move)).singleElement().asString().contains("is back");
    assertThat(rig.cluster.orders()).isEmpty();
  }

  @Test
  void a_disk_that_cannot_be_salvaged_stops_the_move() throws InterruptedException {
    rig.cluster.put(partition("orders", 0).onDisk(3, "0:130").alive(1, "0:100").isr(1).leader(1));
    assertThat(
            apply(
                MoveWorkflow.propose(
                    rig.context(),
                    rig.check(),
                    new MovePlanner.Request(Set.of(3), false, false, UNTHROTTLED),
                    Set.of(ORDERS))))
        .singleElement()
        .asString()
        .contains("not salvaged");
    assertThat(rig.cluster.orders()).isEmpty();
  }

  @Test
  void a_throttle_outlasts_a_stalled_copy_and_spares_entries_of_others()
      throws InterruptedException {
    SettingKey list =
        new SettingKey(SettingKey.Scope.TOPIC, "orders", "follower.replication.throttled.replicas");
    SettingKey rate =
        new SettingKey(SettingKey.Scope.BROKER, "1", "leader.replication.throttled.rate");
    rig.kafka.settings.putAll(Map.of(list, "7:2", rate, "999"));
    assertThat(apply(rig.move(false, OptionalLong.of(4096))).get(0))
        .startsWith("UNVERIFIED orders-0");
    assertThat(rig.kafka.settings).containsEntry(list, "7:2,0:2,0:5").containsEntry(rate, "4096");
    assertThat(rig.kinds()).contains(Finding.Kind.TEMPORARY_SETTINGS);
    rig.kafka.settings.merge(list, ",8:6", String::concat);
    rig.kafka.copies = true;
    apply(rig.move(false, UNTHROTTLED));
    assertThat(rig.kafka.settings).isEqualTo(Map.of(list, "7:2,8:6", rate, "999"));
    assertThat(rig.cluster.orders()).hasSize(1);
    assertThat(rig.check().finished()).isTrue();
  }

  @Test
  void min_isr_is_restored_only_once_replicas_have_caught_up() throws InterruptedException {
    apply(rig.minIsr());
    assertThat(rig.check().applicationsWork()).isTrue();
    assertThat(rig.check().finished()).isFalse();
    assertThat(apply(rig.restore())).singleElement().asString().contains("too few in-sync");
    assertThat(rig.kafka.settings).isEqualTo(Map.of(SettingKey.minIsr("orders"), "1"));
    rig.kafka.copies = true;
    apply(rig.move(false, UNTHROTTLED));
    assertThat(rig.kafka.settings).isEmpty();
  }

  @Test
  void min_isr_is_never_changed_on_a_topic_with_an_offline_partition() throws InterruptedException {
    Partitions offline = partition("orders", 1).dead(3).dead(4).isr(3, 4);
    MinIsrWorkflow reviewed = rig.minIsr();
    rig.cluster.put(offline);
    assertThat(apply(reviewed)).singleElement().asString().contains("erase its ELR");
    assertThat(rig.kafka.sent).isEmpty();
    rig.cluster.remove(offline.build().id());
    apply(rig.minIsr());
    rig.cluster.put(offline);
    rig.kafka.copies = true;
    apply(rig.move(false, UNTHROTTLED));
    assertThat(rig.kafka.sent).hasSize(1);
  }

  @Test
  void an_unreadable_minimum_is_no_all_clear() throws InterruptedException {
    rig.kafka.defaultMinIsr = OptionalInt.empty();
    assertThat(rig.check().applicationsWork()).isFalse();
    assertThat(rig.check().unknown())
        .singleElement()
        .asString()
        .contains("DESCRIBE_CONFIGS", "orders-0.");
  }

  @Test
  void its_own_move_to_a_broker_that_is_lost_since_is_cancelled_first()
      throws InterruptedException {
    apply(rig.move(false, UNTHROTTLED));
    rig.cluster.fence(5);
    rig.cluster.fence(6);
    var request = new MovePlanner.Request(Set.of(3, 4, 5), false, true, UNTHROTTLED);
    for (Optional<String> refusal :
        List.of(Optional.of("NOT_CONTROLLER"), Optional.<String>empty())) {
      rig.kafka.refusal = refusal;
      apply(MoveWorkflow.propose(rig.context(), rig.check(), request, Set.of()));
    }
    assertThat(rig.cluster.state(ORDERS).reassignment().asOptional())
        .contains(new Reassignment(List.of(2), List.of(3, 4)));
  }

  @Test
  void a_reassignment_that_targets_a_lost_broker_keeps_its_live_targets()
      throws InterruptedException {
    rig.cluster.put(
        partition("orders", 0)
            .dead(4)
            .alive(1, "0:100")
            .dead(3)
            .isr(1)
            .leader(1)
            .reassigning(List.of(1), List.of(3)));
    assertThat(plan(false)).containsExactly("PLANNED orders-0 4,1 -> 1,2");
  }
}
