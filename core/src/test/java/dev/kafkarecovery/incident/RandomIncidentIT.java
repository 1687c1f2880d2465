package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/**
 * Random incidents on real clusters with random settings: leaders and loss figures are compared
 * with the brokers' files, and the repair is judged by stock clients.
 *
 * <p>The test draws the failures and the settings of brokers, topics and producers. Every fifth
 * seed starts a new cluster, and so does the one after an incident with ELR. A seed repeats the
 * settings; timing can change the rest.
 *
 * <p>Properties:
 *
 * <ul>
 *   <li>{@code -Drecovery.incidents=50}: this many incidents, with consecutive seeds. {@code
 *       -Drecovery.long=true} or a seed alone runs one
 *   <li>{@code -Drecovery.seed=100}: the first seed; random by default
 *   <li>{@code -Drecovery.kafka=4.2.2}: this release, instead of 4.4.0 or 3.9.2 at random
 * </ul>
 *
 * <ul>
 *   <li>It compares leaders and loss figures, with and without the dead brokers' disks, with the
 *       brokers' files. It also checks that Kafka's unclean election would not have kept a newer
 *       log.
 *   <li>A group and a transactional producer run through each incident. Clients must work whenever
 *       the check says so, and it must say so after the repair. Two of three repairs are killed
 *       before and after each request.
 *   <li>Each of these is drawn in half of the incidents: commits with a stale leader epoch, a
 *       commit one past the end, a commit before the log start, a producer that is mostly between
 *       transactions, a transaction left open, and from Kafka 4.2 a share group. The admin client
 *       sets that group's start offsets, and a share consumer reads at the end.
 *   <li>The elections that Kafka's tool made are searched for without a journal: in the metadata
 *       log alone, in the controller's log alone, and in the brokers' logs and disks alone. Each
 *       must be found where that evidence shows it, and none that nobody made. In half of the
 *       incidents that tool also elects for the applications and the internal topics, and the
 *       repair has only what the search finds.
 *   <li>No repair may take a partition offline. At each all-clear, the applications' transactional
 *       IDs must commit, and no group may be past a record that it has not read, unless a leader
 *       that is down had dropped that record. A rewind may go back to the first such record, or to
 *       where two replicas had different records, and no further.
 *   <li>With tiered storage, {@code __remote_log_metadata} is on a fifth broker that never fails,
 *       and remote records that were deleted before an election do not count as lost by it. Kafka
 *       can also drop offloaded records of the elected log. That passes only within the range that
 *       the product warned of, and the progress line counts such partitions as "warned drops".
 * </ul>
 *
 * <p>A run continues after a failure and lists all failing seeds. In {@code
 * core/target/random-incidents}, {@code progress-<first seed>.txt} gets a line for each incident,
 * and {@code seed-<seed>.txt} has its settings, steps and differences. Runs with different seeds
 * can work side by side.
 */
final class RandomIncidentIT {
  /** Consecutive seeds share a cluster, whose settings follow from any one of them. */
  private static final int SEEDS_PER_CLUSTER = 5;

  private static final Path REPORTS = Path.of("target", "random-incidents").toAbsolutePath();

  private final long first =
      Long.getLong("recovery.seed", new Random().nextLong(200_000) * SEEDS_PER_CLUSTER);
  private final List<Long> failed = new ArrayList<>();
  private long lastReport = System.nanoTime();

  @Test
  void leaders_and_losses_are_as_planned() throws IOException {
    boolean asked = Boolean.getBoolean("recovery.long") || Long.getLong("recovery.seed") != null;
    long end = first + Integer.getInteger("recovery.incidents", asked ? 1 : 0);
    assumeTrue(end > first, "runs with -Drecovery.incidents=N");
    Files.createDirectories(REPORTS);
    Files.writeString(progress(), "");
    long seed = first;
    while (seed < end) {
      seed =
          runOnOneCluster(seed, Math.min(end, (seed / SEEDS_PER_CLUSTER + 1) * SEEDS_PER_CLUSTER));
    }
    assertThat(failed).as("failing seeds, each explained in %s", REPORTS).isEmpty();
  }

  /** Returns the next seed, early if an incident left the cluster in an unknown state. */
  private long runOnOneCluster(long from, long to) throws IOException {
    LabSpec spec = RandomSettings.cluster(from / SEEDS_PER_CLUSTER);
    try (Lab lab = Lab.start(spec, Progress.silent());
        RandomRecovery recovery = new RandomRecovery(lab, spec.tieredStorage())) {
      for (long seed = from; seed < to; seed++) {
        List<String> wrong = new ArrayList<>();
        try {
          report(seed, spec, recovery.incident(seed, wrong), wrong, recovery.steps());
          if (!recovery.reusable()) {
            return seed + 1;
          }
        } catch (Exception | AssertionError e) {
          wrong.add(Utils.stackTrace(e));
          report(seed, spec, "aborted", wrong, recovery.steps());
          return seed + 1;
        } finally {
          if (!wrong.isEmpty()) {
            keepServerLogs(lab, seed);
          }
        }
      }
      return to;
    } catch (LabException e) {
      report(from, spec, "no cluster", List.of(Utils.stackTrace(e)), "");
      return from + 1;
    }
  }

  private static void keepServerLogs(Lab lab, long seed) throws IOException {
    List<Integer> nodes = new ArrayList<>(lab.brokerIds());
    nodes.add(Lab.CONTROLLER_ID);
    for (int id : nodes) {
      Files.copy(
          lab.serverLog(id),
          REPORTS.resolve("seed-%d-node-%d.log".formatted(seed, id)),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private void report(long seed, LabSpec spec, String summary, List<String> wrong, String steps)
      throws IOException {
    String line =
        "seed %d %s in %d s: Kafka %s%s, %d log dirs, %s, %d differences%n"
            .formatted(
                seed,
                wrong.isEmpty() ? "ok" : "FAILED",
                RandomRecovery.elapsed(lastReport),
                spec.kafkaVersion(),
                spec.tieredStorage() ? " tiered" : "",
                spec.logDirsPerBroker(),
                summary,
                wrong.size());
    lastReport = System.nanoTime();
    System.out.print(line);
    Files.writeString(progress(), line, StandardOpenOption.APPEND);
    Files.writeString(
        REPORTS.resolve("seed-" + seed + ".txt"),
        line + spec + "\n" + steps + "\n\n" + String.join("\n", wrong));
    if (!wrong.isEmpty()) {
      failed.add(seed);
    }
  }

  private Path progress() {
    return REPORTS.resolve("progress-" + first + ".txt");
  }
}
