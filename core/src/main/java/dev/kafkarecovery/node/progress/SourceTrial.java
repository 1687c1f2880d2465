package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Observed.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * One reading from addresses that a user has just entered.
 *
 * @param problems sentences about hosts on which no broker was found
 */
public record SourceTrial(
    SourceAddresses addresses, List<BrokerRecovery> readings, List<String> problems) {
  /** A broker that is recovering its logs can be very slow to answer. */
  public static final Duration LIMIT = Duration.ofSeconds(30);

  /** Once one broker has answered, the others get at most this long. */
  private static final Duration STRAGGLERS = Duration.ofSeconds(2);

  /** Whether any broker reported its state. */
  public boolean works() {
    return addresses.kind().gauges()
        ? anyState(readings)
        : readings.stream().anyMatch(node -> !node.sourceFailed() || node.silent());
  }

  /** Takes a first reading of logs or disks, and closes the inspector. */
  public static SourceTrial inspect(
      SourceAddresses addresses, BrokerDetailsSource inspector, List<Broker> brokers)
      throws InterruptedException {
    try (RecoveryWatch watch = new RecoveryWatch(List.of(), inspector, LIMIT, LIMIT, known -> {})) {
      watch.watch(brokers.stream().map(SourceTrial::fenced).toList());
      List<BrokerRecovery> readings = new ArrayList<>();
      for (BrokerRecovery node : watch.await(read -> !read.start().pending(), LIMIT).values()) {
        boolean notRequested =
            node.timeLeft().isUnknown(Reason.NOT_REQUESTED)
                && node.start().equals(BrokerStart.NONE);
        if (!node.start().pending() && !notRequested) {
          readings.add(node);
        }
      }
      return new SourceTrial(addresses, List.copyOf(readings), List.of());
    }
  }

  private static Broker fenced(Broker broker) {
    return new Broker(
        broker.id(), broker.host(), broker.port(), broker.rack(), Broker.State.FENCED);
  }

  private static boolean anyState(Collection<BrokerRecovery> readings) {
    return readings.stream().anyMatch(node -> node.state() != BrokerRecovery.State.UNKNOWN);
  }

  /** Tries all candidates at once. Returns the first that works, or else every failure. */
  public static List<SourceTrial> run(
      Map<SourceAddresses, RecoverySource> candidates, List<Broker> brokers)
      throws InterruptedException {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      CompletionService<SourceTrial> trials = new ExecutorCompletionService<>(threads);
      for (Map.Entry<SourceAddresses, RecoverySource> entry : candidates.entrySet()) {
        var unused =
            trials.submit(
                () -> new SourceTrial(entry.getKey(), read(entry.getValue(), brokers), List.of()));
      }
      List<SourceTrial> failed = new ArrayList<>();
      while (failed.size() < candidates.size()) {
        SourceTrial trial = trials.take().get();
        if (trial.works()) {
          return List.of(trial);
        }
        failed.add(trial);
      }
      failed.sort(Comparator.comparing(trial -> trial.addresses().kind()));
      return List.copyOf(failed);
    } catch (ExecutionException e) {
      throw new IllegalStateException("a source could not be tested", e);
    } finally {
      threads.shutdownNow();
    }
  }

  private static List<BrokerRecovery> read(RecoverySource source, List<Broker> brokers)
      throws InterruptedException {
    try (RecoveryWatch watch =
        new RecoveryWatch(
            List.of(source), BrokerDetailsSource.NONE, LIMIT.multipliedBy(2), LIMIT, known -> {})) {
      // A broker that is live in the metadata would count as serving without any answer.
      watch.watch(brokers.stream().map(broker -> broker.live() ? fenced(broker) : broker).toList());
      Collection<BrokerRecovery> readings;
      do {
        readings = watch.await(any -> true, STRAGGLERS).values();
      } while (readings.size() < brokers.size() && !anyState(readings));
      return readings.stream()
          .filter(node -> !node.timeLeft().isUnknown(Reason.NOT_REQUESTED))
          .toList();
    }
  }
}
