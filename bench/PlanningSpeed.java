import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.store.SnapshotFile;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Times the planner. Arguments: the number of partitions, and a file for their snapshot. */
final class PlanningSpeed {
  private static final int BROKERS = 100;

  public static void main(String[] arguments) {
    int count = Integer.parseInt(arguments[0]);
    List<PartitionState> partitions = new ArrayList<>();
    for (int n = 0; n < count; n++) {
      partitions.add(
          Partitions.partition("topic-" + n / 1000, n % 1000)
              .dead(n % BROKERS)
              .alive((n + 1) % BROKERS, "1:100 3:" + (200 + n % 7))
              .alive((n + 2) % BROKERS, "1:100 2:150")
              .isr(n % BROKERS)
              .build());
    }
    ClusterSnapshot snapshot =
        new ClusterSnapshot(
            "made-up",
            Instant.EPOCH,
            List.of(),
            count,
            partitions,
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    long began = System.nanoTime();
    List<Decision> decisions = Advised.decide(Set.of(), snapshot);
    long millis = (System.nanoTime() - began) / 1_000_000;

    if (!decisions.stream().allMatch(one -> one.loss().abandoned() == 50)) {
      throw new IllegalStateException("every partition should have 50 abandoned records");
    }
    System.out.printf("%,d partitions planned in %,d ms%n", count, millis);
    SnapshotFile.write(Path.of(arguments[1]), snapshot, /* overwrite= */ false);
  }
}
