package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.incident.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brokers freeze, die or restart between the reading of their logs and the election. {@code
 * -Dsilence.seed} and {@code -Dsilence.incidents} choose the incidents. A seed alone decides its
 * cluster, partitions and steps, so one that fails can be run by itself.
 *
 * <p>No review may understate a loss that was known, no planned leader may be replaced unannounced,
 * and no silent broker may be elected. Five incidents share a cluster.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RandomSilenceIT {
  private static final int PER_CLUSTER = 5;
  private static final List<String> RELEASES = List.of("4.4.0", "3.9.2");

  @TempDir Path folder;
  private final List<SilentIncident> incidents = new ArrayList<>();
  private final Map<Long, String> failures = new TreeMap<>();

  @Test
  void no_review_forgets_a_loss_and_no_leader_changes_unannounced() throws Exception {
    long first = Long.getLong("silence.seed", 0);
    int count = Integer.getInteger("silence.incidents", 20);
    Map<Long, List<Long>> clusters =
        LongStream.range(first, first + count)
            .boxed()
            .collect(
                Collectors.groupingBy(
                    seed -> Math.floorDiv(seed, PER_CLUSTER), TreeMap::new, Collectors.toList()));
    for (Map.Entry<Long, List<Long>> cluster : clusters.entrySet()) {
      run(cluster.getKey(), cluster.getValue());
    }
    assertThat(failures).isEmpty();
    if (count >= 20) {
      assertThat(incidents).as("a loss that was only remembered").anyMatch(one -> one.recalled > 0);
      assertThat(incidents).as("a replaced leader").anyMatch(one -> one.replaced > 0);
      assertThat(incidents).as("a planned leader that was silent").anyMatch(one -> one.held > 0);
    }
  }

  private void run(long cluster, List<Long> seeds) throws Exception {
    Scenario scenario = Math.floorMod(cluster, 2) == 0 ? Scenario.LOST_ISR : Scenario.DIVERGED;
    String release = RELEASES.get(Math.floorMod(cluster, 4) / 2);
    try (Lab lab = Lab.start(LabSpec.defaults().withKafkaVersion(release), scenario, line -> {})) {
      List<TopicPartition> offline =
          lab.expected().partitions().stream()
              .filter(one -> one.expectedLeader() != null)
              .map(one -> new TopicPartition(one.topic(), one.partition()))
              .filter(id -> !id.internal())
              .collect(Collectors.toCollection(ArrayList::new));
      Collections.shuffle(offline, new Random(cluster));
      int share = offline.size() / PER_CLUSTER;
      for (long seed : seeds) {
        int from = Math.floorMod(seed, PER_CLUSTER) * share;
        SilentIncident incident =
            new SilentIncident(
                lab,
                seed,
                offline.subList(from, from + share),
                Files.createDirectory(folder.resolve("seed-" + seed)));
        incidents.add(incident);
        try {
          incident.run();
        } catch (AssertionError e) {
          failures.put(seed, incident + "\n" + e.getMessage());
        }
        System.out.printf(
            "seed %d, %s on %s: %s%n",
            seed, scenario.name(), release, failures.getOrDefault(seed, "holds: " + incident));
        if (seed != seeds.get(seeds.size() - 1)) {
          incident.reviveAll();
        }
      }
    }
  }
}
