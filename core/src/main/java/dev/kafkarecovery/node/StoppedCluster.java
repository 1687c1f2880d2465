package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskWait;
import dev.kafkarecovery.node.log.ServerLogSources;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The brokers that the options tell of, when none serves.
 *
 * @param behind see {@link DiskReplicas#behind}
 * @param controllers those that are known to be KRaft controllers too
 * @param problems hosts that could not be asked which brokers they have
 * @param beingRead the brokers whose disks are not in the comparison yet
 */
public record StoppedCluster(
    List<Broker> brokers,
    Map<Integer, Integer> behind,
    Set<Integer> controllers,
    List<String> problems,
    DiskDifferences differences,
    Set<Integer> beingRead) {
  public static final StoppedCluster NONE =
      new StoppedCluster(List.of(), Map.of(), Set.of(), List.of(), DiskDifferences.NONE, Set.of());

  public StoppedCluster with(DiskDifferences others) {
    return new StoppedCluster(brokers, behind, controllers, problems, others, beingRead);
  }

  /** Returns this comparison without the rank of some brokers. */
  public StoppedCluster unranking(Predicate<Integer> unranked) {
    Map<Integer, Integer> ranks = new TreeMap<>(behind);
    ranks.keySet().removeIf(unranked);
    return new StoppedCluster(brokers, ranks, controllers, problems, differences, beingRead);
  }

  /** Without the node whose log does not give its ID. */
  public StoppedCluster named() {
    return new StoppedCluster(
        brokers.stream().filter(broker -> broker.id() != ServerLogSources.UNNAMED).toList(),
        behind,
        controllers,
        problems,
        differences,
        beingRead);
  }

  /**
   * Asks the bootstrap hosts, and opens the disks.
   *
   * @param named brokers that have a log or an address
   */
  public static StoppedCluster find(Set<Integer> named, BrokerDisks disks, DiskWait wait)
      throws InterruptedException {
    Deadline end = Deadline.after(wait.limit());
    Map<Integer, String> hosts = new TreeMap<>();
    Stream.concat(named.stream(), disks.nodes().stream()).forEach(id -> hosts.put(id, ""));
    boolean noneNamed = hosts.isEmpty();
    // A console has also opened the disks of brokers that only its last snapshot named.
    disks.brokers().forEach(id -> hosts.put(id, ""));
    List<String> problems = new ArrayList<>();
    for (Map.Entry<String, CompletableFuture<Set<Integer>>> host : disks.discover().entrySet()) {
      String name =
          host.getKey().isEmpty() ? "The host behind --broker-shell" : "Host " + host.getKey();
      try {
        Set<Integer> found = host.getValue().get(end.remainingMs(), TimeUnit.MILLISECONDS);
        found.forEach(id -> hosts.put(id, host.getKey()));
        if (found.isEmpty() && noneNamed) {
          problems.add(
              name
                  + " shows no running broker, and no log directory in the usual places: name it with --log-dirs.");
        }
      } catch (ExecutionException e) {
        DebugLog.failure("reading a stopped broker's host", e);
        problems.add(
            "%s cannot be read: %s."
                .formatted(name, Objects.requireNonNullElse(e.getCause(), e).getMessage()));
      } catch (TimeoutException e) {
        problems.add(name + " has not answered.");
      }
    }
    List<Broker> brokers =
        hosts.entrySet().stream()
            .map(entry -> new Broker(entry.getKey(), entry.getValue(), 0, "", Broker.State.FENCED))
            .toList();
    disks.locate(brokers, wait);
    Set<Integer> beingRead = new TreeSet<>();
    brokers.stream()
        .filter(broker -> !disks.site(broker).isDone())
        .forEach(broker -> beingRead.add(broker.id()));
    DiskReplicas replicas = DiskReplicas.of(disks, wait);
    beingRead.addAll(replicas.beingRead());
    return new StoppedCluster(
        brokers,
        brokers.size() < 2 ? Map.of() : replicas.behind(),
        disks.controllers(),
        problems,
        replicas.differences(),
        beingRead);
  }
}
