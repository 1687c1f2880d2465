package dev.kafkarecovery.check;

import static dev.kafkarecovery.check.RepairRig.ORDERS;
import static dev.kafkarecovery.check.RepairRig.apply;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.groups.UncertainCommitPolicy;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each repair is killed before and after each of its requests, and run again. */
final class KilledRepairTest {
  private interface Proposer {
    Repair propose() throws InterruptedException;
  }

  @Test
  void every_kill_ends_in_the_same_state(@TempDir Path folder)
      throws IOException, InterruptedException {
    int kills = 0;
    for (int at = 1; ; at++) {
      RepairRig rig = broken(Files.createDirectory(folder.resolve("" + at)));
      int killed = 0;
      for (Proposer step :
          List.<Proposer>of(
              rig::minIsr,
              () -> rig.offsets(UncertainCommitPolicy.SKIP),
              () -> rig.move(true, OptionalLong.of(4096)),
              () -> rig.transactions("gone"))) {
        killed += killed(rig, step.propose(), at) ? 1 : 0;
        apply(step.propose());
      }
      assertThat(rig.cluster.state(ORDERS).assignment()).as("kill %d", at).containsExactly(1, 2);
      assertThat(rig.kafka.settings)
          .as("kill %d", at)
          .isEqualTo(Map.of(SettingKey.minIsr("orders"), "3"));
      assertThat(rig.kafka.commits.get("g").get(ORDERS).offset()).isEqualTo(100);
      assertThat(rig.kafka.sent).containsOnlyOnce("commit g", "abort orders-0", "fence gone");
      assertThat(rig.kinds()).as("kill %d", at).isEmpty();
      if (killed == 0) {
        break;
      }
      kills += killed;
    }
    assertThat(kills).isGreaterThan(30);
  }

  private static RepairRig broken(Path folder) throws InterruptedException {
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(
        partition("orders", 0).dead(3).dead(4).alive(1, "0:100").isr(3),
        partition("healthy", 0).alive(2, "0:1").isr(2).leader(2));
    rig.kafka.settings.put(SettingKey.minIsr("orders"), "3");
    rig.kafka.committed("g", ORDERS, 150);
    rig.kafka.transaction("hanging", ORDERS, "CompleteAbort");
    rig.kafka.transaction("gone", ORDERS, "Ongoing");
    rig.kafka.copies = true;
    rig.elect();
    return rig;
  }

  private static boolean killed(RepairRig rig, Repair repair, int at) throws InterruptedException {
    AtomicInteger left = new AtomicInteger(at);
    Runnable kill =
        () -> {
          if (left.decrementAndGet() == 0) {
            throw new FakeRepairs.Killed();
          }
        };
    rig.kafka.step = kill;
    rig.cluster.before(FakeCluster.Call.ORDER, kill);
    try {
      apply(repair);
      return false;
    } catch (FakeRepairs.Killed e) {
      return true;
    } finally {
      left.set(-1);
    }
  }
}
