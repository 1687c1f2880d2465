package dev.kafkarecovery.check.groups;

import static dev.kafkarecovery.check.RepairRig.ORDERS;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.cluster.AffectedClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Looking again never changes a conclusion about a commit.
 *
 * <p>{@code -Drecovery.repeats} (200) sets the number of random incidents.
 */
final class RepeatedCheckTest {
  private static final int INCIDENTS = Integer.getInteger("recovery.repeats", 200);
  private static final List<Long> OFFSETS =
      List.of(5L, 60L, 90L, 100L, 110L, 120L, 121L, 150L, 201L, 999L);

  @TempDir private Path folder;

  @Test
  void checks_of_an_unchanged_cluster_agree() throws Exception {
    Set<Boolean> certainties = new HashSet<>();
    for (int seed = 0; seed < INCIDENTS; seed++) {
      Random random = new Random(seed * 7919L);
      RepairRig rig = incident(random, Files.createDirectory(folder.resolve("" + seed)));
      Findings first = rig.check();
      for (Duration pause : List.of(Duration.ZERO, Duration.ofMinutes(2), Duration.ofHours(2))) {
        rig.now = rig.now.plus(pause);
        Findings again = rig.check();

        assertThat(GroupCheck.rewinds(again))
            .as("seed %d after %s", seed, pause)
            .isEqualTo(GroupCheck.rewinds(first));
        assertThat(again.summaries())
            .as("seed %d after %s", seed, pause)
            .isEqualTo(first.summaries());
      }
      GroupCheck.rewinds(first).forEach(rewind -> certainties.add(rewind.certain()));
    }
    assertThat(certainties).containsExactlyInAnyOrder(true, false);
  }

  private static RepairRig incident(Random random, Path folder) throws InterruptedException {
    RepairRig rig = new RepairRig(folder);
    rig.kafka.defaultMinIsr = OptionalInt.of(1);
    rig.cluster.put(
        pick(
            random,
            List.of(
                partition("orders", 0).alive(1, "0:120").onDisk(3, "0:100 2:150").isr(3),
                partition("orders", 0).alive(1, "0:10 1:120").dead(3).isr(3),
                partition("orders", 0).alive(1, "0:60 1:120").onDisk(3, "0:60 1:120").isr(3),
                partition("orders", 0).alive(1, "0:150").alive(2, "0:100 2:120").dead(3).isr(3))));
    Map<String, Long> known = new HashMap<>();
    for (String group : List.of("a", "b", "c")) {
      long offset = commit(random, rig, group);
      if (random.nextBoolean()) {
        known.put(group, offset);
      }
      if (random.nextInt(3) == 0) {
        rig.kafka.active.add(group);
      }
      if (random.nextInt(5) == 0) {
        rig.kafka.shares.add(group);
      }
    }
    rig.cluster.commit(
        new AffectedClients(Map.of(ORDERS, known), Map.of(), /* complete= */ true, Map.of()));
    if (random.nextInt(4) == 0) {
      rig.cluster.lead(ORDERS, OptionalInt.of(1));
    } else {
      rig.elect();
    }
    boolean grown = false;
    for (int events = random.nextInt(5); events > 0; events--) {
      switch (random.nextInt(4)) {
        case 0 -> rig.check();
        case 1 -> rig.now = rig.now.plusSeconds(pick(random, List.of(30, 600, 7_200)));
        case 2 -> commit(random, rig, pick(random, List.of("a", "b", "new")));
        default -> {
          if (!grown) {
            rig.kafka.grow(ORDERS, 200);
          }
          grown = true;
        }
      }
    }
    return rig;
  }

  private static long commit(Random random, RepairRig rig, String group) {
    long offset = pick(random, OFFSETS);
    int epoch = random.nextInt(8);
    rig.kafka.committed(
        group, ORDERS, offset, epoch > 3 ? OptionalInt.empty() : OptionalInt.of(epoch));
    return offset;
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
