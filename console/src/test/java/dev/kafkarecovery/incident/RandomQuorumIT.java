package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The random operator test for controllers: each voter draws a fault, or the metadata a gap, and an
 * operator does what {@code kafka-recovery quorum} prints. No record with a surviving replica may
 * be lost, and no healthy node may die. {@code -Dquorum.seed} and {@code -Dquorum.incidents} choose
 * the incidents.
 *
 * <p>A voter is killed, has its metadata lost or damaged, loses its disks, or is formatted again.
 * Every third seed instead leaves metadata that are older than the data, or cuts the power with
 * unclean elections enabled only in the controllers' files. The layout changes every five seeds,
 * and seeds 20 to 24 use 3.9.2.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RandomQuorumIT {
  /** Consecutive seeds share a cluster, and the layouts take turns. */
  private static final int SEEDS_PER_CLUSTER = 5;

  private static final List<Integer> VOTERS = List.of(1, 2, 3);

  private enum Fault {
    NONE,
    KILLED,
    METADATA_LOST,
    METADATA_DAMAGED,
    DISKS_LOST,
    FORMATTED_AGAIN
  }

  @TempDir private Path folder;

  @Test
  void following_the_steps_loses_nothing_and_brings_every_voter_back() throws Exception {
    long first = Long.getLong("quorum.seed", 0);
    long end = first + Integer.getInteger("quorum.incidents", SEEDS_PER_CLUSTER);
    Path progress =
        Files.createDirectories(Path.of("target", "quorum")).resolve("progress-" + first);
    Files.writeString(progress, "");
    List<Long> failed = new ArrayList<>();
    long seed = first;
    while (seed < end) {
      long layout = seed / SEEDS_PER_CLUSTER;
      boolean dynamic = layout % 2 == 1;
      try (QuorumLab cluster =
          new QuorumLab(
              layout % 5 == 4 ? "3.9.2" : "4.4.0", /* dedicated= */ layout % 4 >= 2, dynamic)) {
        boolean usable = true;
        for (; usable && seed < end && seed / SEEDS_PER_CLUSTER == layout; seed++) {
          List<Fault> faults = draw(seed, cluster.brokers().contains(1));
          Optional<MetadataIncident.Gap> gap = drawGap(seed);
          String result = "ok";
          try {
            if (gap.isPresent()) {
              play(seed, cluster, gap.get());
              usable = gap.get() != MetadataIncident.Gap.UNCLEAN_IN_FILE;
            } else {
              play(seed, cluster, faults, dynamic);
            }
          } catch (Exception | AssertionError e) {
            result = "FAILED: " + e;
            failed.add(seed);
            usable = false;
          }
          Files.writeString(
              progress,
              "seed %d in %s %s: %s%n"
                  .formatted(
                      seed,
                      cluster.lab.dir().getFileName(),
                      gap.isPresent() ? gap.get() : faults,
                      result),
              StandardOpenOption.APPEND);
        }
      }
    }
    assertThat(failed).as("failing seeds, each explained in %s", progress).isEmpty();
  }

  /** Every third incident has one. */
  private static Optional<MetadataIncident.Gap> drawGap(long seed) {
    MetadataIncident.Gap[] gaps = MetadataIncident.Gap.values();
    return seed % 3 == 1
        ? Optional.of(gaps[new SplittableRandom(seed).nextInt(gaps.length)])
        : Optional.empty();
  }

  private void play(long seed, QuorumLab cluster, MetadataIncident.Gap gap) throws Exception {
    cluster.write("before-" + seed, cluster.brokers());
    new MetadataIncident(cluster, operator(seed, cluster), "late-" + seed)
        .play(gap, /* everyNode= */ seed % 2 == 0);
    cluster.assertWorks("after-" + seed);
  }

  /** Some voter has a fault, and some node keeps the metadata and the records. */
  private static List<Fault> draw(long seed, boolean combined) {
    SplittableRandom random = new SplittableRandom(seed);
    while (true) {
      List<Fault> faults =
          VOTERS.stream()
              .map(any -> Fault.values()[random.nextInt(Fault.values().length)])
              .toList();
      boolean survivor = !combined || faults.contains(Fault.NONE) || faults.contains(Fault.KILLED);
      if (survivor && !faults.stream().allMatch(Fault.NONE::equals)) {
        return faults;
      }
    }
  }

  private void play(long seed, QuorumLab cluster, List<Fault> faults, boolean dynamic)
      throws Exception {
    String clusterId = cluster.clusterId();
    cluster.write("before-" + seed, cluster.brokers());
    List<Integer> healthy = new ArrayList<>(cluster.lab.brokerIds());
    for (int node : VOTERS) {
      if (faults.get(node - 1) != Fault.NONE) {
        cluster.lab.killBroker(node);
        healthy.remove(Integer.valueOf(node));
      }
    }
    for (int node : VOTERS) {
      switch (faults.get(node - 1)) {
        case NONE, KILLED -> {}
        case METADATA_LOST -> cluster.lose(node, "metadata");
        case METADATA_DAMAGED -> cluster.damage(node);
        case DISKS_LOST -> cluster.destroy(List.of(node));
        case FORMATTED_AGAIN -> {
          cluster.destroy(List.of(node));
          cluster.format(
              node, clusterId, dynamic ? new String[] {"--no-initial-controllers"} : new String[0]);
        }
      }
    }
    // The leader takes five seconds to miss a voter.
    Thread.sleep(5_000);
    operator(seed, cluster).finish();
    assertThat(healthy).as("nodes that had no fault").allMatch(cluster.lab::isRunning);
    cluster.assertWorks("after-" + seed);
  }

  private QuorumOperator operator(long seed, QuorumLab cluster) throws IOException {
    return new QuorumOperator(
        cluster.lab,
        Files.createDirectory(folder.resolve("seed-" + seed)),
        QuorumOperator.allNodes(cluster.lab));
  }
}
