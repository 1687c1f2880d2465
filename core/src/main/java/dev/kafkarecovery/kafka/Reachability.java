package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;

/**
 * Checks which of the brokers that the metadata lists as live answer at their advertised address.
 */
final class Reachability {
  /** The shortest time after which a silent broker is reported. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /**
   * A request that may outlive the snapshot that sent it.
   *
   * @param failedBefore why the previous one failed; such a broker is not waited for again
   */
  private record Probe(
      CompletableFuture<Observed<Node>> answer, Deadline patience, Optional<String> failedBefore) {
    Optional<String> failure() {
      return answer.isDone() ? answer.join().why().map(Observed.Unknown::detail) : failedBefore;
    }
  }

  private final BrokerClient brokers;
  private final Map<Node, Probe> latest = new HashMap<>();

  Reachability(BrokerClient brokers) {
    this.brokers = brokers;
  }

  /**
   * Probes the brokers in the background, on the connections that then read their logs.
   *
   * @param began when the metadata was requested; a slow link earns the probes more time
   */
  synchronized Check start(Collection<Node> live, long began, Duration timeLimit) {
    Deadline deadline = Deadline.after(timeLimit);
    long seconds =
        Math.max(
            PATIENCE.toSeconds(),
            Duration.ofNanos(System.nanoTime() - began).multipliedBy(2).toSeconds());
    latest.keySet().retainAll(live);
    for (Node node : live) {
      Optional<Probe> last = Optional.ofNullable(latest.get(node));
      if (brokers.answeredSince(node, began)) {
        latest.remove(node);
      } else if (last.isEmpty() || last.get().answer().isDone()) {
        latest.put(
            node,
            new Probe(
                brokers.ask(
                    node,
                    broker -> {
                      var unused = broker.requestVersions(deadline);
                      return node;
                    }),
                deadline.atMost(Duration.ofSeconds(seconds)),
                last.flatMap(Probe::failure)));
      }
    }
    return new Check(List.copyOf(live), Map.copyOf(latest), began);
  }

  /** The probes of one snapshot. */
  final class Check {
    private final List<Node> live;
    private final Map<Node, Probe> probes;
    private final long began;

    private Check(List<Node> live, Map<Node, Probe> probes, long began) {
      this.live = live;
      this.probes = probes;
      this.began = began;
    }

    /** Waits for the first broker that answers; empty if none does. */
    Optional<Node> any() throws InterruptedException {
      Semaphore finished = new Semaphore(0);
      for (Probe probe : probes.values()) {
        var unused = probe.answer().thenRun(finished::release);
      }
      while (true) {
        long waitMs =
            probes.values().stream()
                .filter(probe -> !probe.answer().isDone())
                .mapToLong(probe -> probe.patience().remainingMs())
                .max()
                .orElse(0);
        Optional<Node> found =
            live.stream().filter(node -> brokers.answeredSince(node, began)).findFirst();
        if (found.isPresent() || waitMs == 0) {
          return found;
        }
        var unused = finished.tryAcquire(waitMs, TimeUnit.MILLISECONDS);
      }
    }

    /** Why each broker that has answered no request did not, by ID. */
    Map<Integer, String> failures() throws InterruptedException {
      Map<Integer, String> failures = new TreeMap<>();
      for (Map.Entry<Node, Probe> entry : probes.entrySet()) {
        Probe probe = entry.getValue();
        if (probe.failedBefore().isEmpty() && !probe.patience().passed()) {
          var unused = BrokerClient.await(probe.answer(), probe.patience());
        }
        if (!brokers.answeredSince(entry.getKey(), began)) {
          failures.put(
              entry.getKey().id(),
              probe.failure().orElse("no response within " + probe.patience().allowedText()));
        }
      }
      return failures;
    }
  }
}
