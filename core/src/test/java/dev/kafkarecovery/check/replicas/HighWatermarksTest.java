package dev.kafkarecovery.check.replicas;

import static dev.kafkarecovery.check.RepairRig.ORDERS;
import static dev.kafkarecovery.check.RepairRig.apply;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeRepairs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only live replica of a partition leads it with a high watermark that is behind. */
final class HighWatermarksTest {
  private RepairRig rig;

  @BeforeEach
  void stall(@TempDir Path folder) {
    rig = new RepairRig(folder);
    rig.cluster.put(partition("orders", 0).dead(3).dead(4).alive(1, "0:100").isr(1).leader(1));
    rig.kafka.stalled.add(ORDERS);
  }

  @Test
  void lowering_min_isr_advances_it_and_keeps_the_replica_order() throws InterruptedException {
    assertThat(apply(rig.minIsr())).contains("DONE orders-0 advance the high watermark");
    assertThat(rig.check().applicationsWork()).isTrue();
    assertThat(rig.cluster.orders())
        .extracting(sent -> sent.get(ORDERS))
        .containsExactly(List.of(3, 1, 4), List.of(3, 4, 1));
    assertThat(rig.minIsr().changes()).isEmpty();
  }

  @Test
  void the_next_run_undoes_the_swap_of_a_killed_one() throws InterruptedException {
    rig.kafka.step =
        () -> {
          if (!rig.cluster.orders().isEmpty()) {
            throw new FakeRepairs.Killed();
          }
        };
    assertThatThrownBy(() -> apply(rig.minIsr())).isInstanceOf(FakeRepairs.Killed.class);
    rig.kafka.step = () -> {};
    assertThat(rig.kinds()).contains(ReplicaCheck.REPLICAS_SWAPPED);
    assertThat(apply(rig.minIsr())).containsExactly("DONE orders-0 advance the high watermark");
    assertThat(rig.cluster.state(ORDERS).assignment()).containsExactly(3, 4, 1);
  }

  @Test
  void a_refused_swap_is_reported_and_not_proposed_again() throws InterruptedException {
    rig.cluster.unregister(4);
    assertThat(apply(rig.minIsr()).toString()).contains("FAILED orders-0", "move its replicas");
    Findings found = rig.check();
    assertThat(found.applicationsWork()).isFalse();
    assertThat(RepairRig.step(found, ReplicaCheck.HIGH_WATERMARK_BEHIND).action())
        .isEqualTo(FindingAction.MOVE);
  }

  @Test
  void advancing_alone_lowers_no_minimum() throws InterruptedException {
    rig.cluster.put(
        partition("orders", 1).alive(1, "0:9").alive(2, "0:9").alive(5, "0:1").isr(1, 2).leader(1));
    rig.kafka.stalled.add(new TopicPartition("orders", 1));
    assertThat(apply(MinIsrRepair.advanceOnly(rig.context(), rig.check(), topic -> true)))
        .containsExactly("DONE orders-1 advance the high watermark");
    assertThat(rig.kafka.settings).isEmpty();
  }
}
