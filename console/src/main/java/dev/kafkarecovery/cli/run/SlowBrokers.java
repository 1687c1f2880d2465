package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.text.Words;
import java.time.Duration;
import java.util.Set;

/** Gives brokers that are slow to connect the whole time limit, after naming them. */
public final class SlowBrokers {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private SlowBrokers() {}

  /** Returns the first snapshot, or a later one if no advertised address had answered in it. */
  public static ClusterSnapshot await(
      Cluster cluster, ClusterSnapshot first, Targets targets, Duration timeLimit, Output output)
      throws InterruptedException {
    if (!first.bootstrapOnly()) {
      return first;
    }
    Set<String> pending = cluster.notResponding(Duration.ZERO);
    if (!pending.isEmpty()) {
      output.error(
          "No advertised broker address has answered yet: %s. Waiting up to %s ..."
              .formatted(Words.few(pending), Words.duration(timeLimit)));
    }
    Deadline deadline = cluster.ticker().after(timeLimit);
    while (true) {
      ClusterSnapshot next = cluster.snapshot(targets, timeLimit);
      if (!next.bootstrapOnly() || pending.isEmpty() || deadline.passed()) {
        return next;
      }
      cluster.ticker().sleep(PAUSE);
    }
  }
}
