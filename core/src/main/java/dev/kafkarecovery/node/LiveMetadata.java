package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerSite;
import dev.kafkarecovery.node.disk.MetadataEpochs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the epochs of a running node's metadata log, once for the verdicts on all nodes. */
final class LiveMetadata {

  private static final Duration SILENCE = Duration.ofSeconds(10);
  private static final Duration ROUND = Duration.ofSeconds(2);
  private static final int NODES_TRIED = 2;

  /** A console outlasts a rebuild of the quorum, which may arrive at the same epoch. */
  private static final Duration KEPT = Duration.ofMinutes(1);

  private record Reading(int epoch, List<Broker> nodes, MetadataEpochs epochs, Deadline expiry) {}

  private final BrokerDisks disks;
  private @Nullable Reading last;

  private record ControllerReading(BackgroundTask<MetadataEpochs> task, Deadline expiry) {}

  private final Map<BrokerSite, ControllerReading> controllers = new ConcurrentHashMap<>();

  LiveMetadata(BrokerDisks disks) {
    this.disks = disks;
  }

  /** Unknown unless a node that follows the active controller can be read. Blocks. */
  synchronized MetadataEpochs epochs(ClusterSnapshot seen) throws InterruptedException {
    Controllers quorum = seen.controllers().orElse(null);
    if (quorum == null || quorum.zooKeeper()) {
      return MetadataEpochs.UNKNOWN;
    }
    List<Broker> nodes = readable(seen, quorum);
    if (last == null
        || last.epoch() != quorum.epoch()
        || !last.nodes().equals(nodes)
        || last.expiry().passed()) {
      last = new Reading(quorum.epoch(), nodes, read(nodes, quorum), Deadline.after(KEPT));
    }
    return last.epochs();
  }

  /**
   * While no broker answers: the epochs on those known nodes that show no partition's log. Blocks.
   */
  List<MetadataEpochs> ofControllers() throws InterruptedException {
    Set<Integer> nodes = disks.nodes();
    nodes.addAll(disks.controllers());
    nodes.removeAll(disks.listing().withLogs());
    List<BackgroundTask<MetadataEpochs>> readings = new ArrayList<>();
    for (int node : nodes) {
      disks.layouts().site(node).ifPresent(site -> readings.add(reading(site)));
    }
    List<MetadataEpochs> found = new ArrayList<>();
    for (BackgroundTask<MetadataEpochs> reading : readings) {
      try {
        reading.get(SILENCE).ifPresent(found::add);
      } catch (HostException e) {
        DebugLog.failure("reading the epochs of a controller's metadata log", e);
      }
    }
    return found;
  }

  /** The verdicts of one round share the reading of a controller's log. */
  private BackgroundTask<MetadataEpochs> reading(BrokerSite site) {
    controllers.values().removeIf(reading -> reading.expiry().passed());
    return controllers
        .computeIfAbsent(
            site,
            any ->
                new ControllerReading(
                    new BackgroundTask<>("metadata-epochs", () -> MetadataEpochs.read(site)),
                    Deadline.after(ROUND)))
        .task();
  }

  /** The running nodes to try, first those that the operator has named. */
  private List<Broker> readable(ClusterSnapshot seen, Controllers quorum) {
    Set<Integer> named = disks.nodes();
    Stream<Broker> controllers =
        quorum.members().stream()
            .filter(voter -> voter.following() && named.contains(voter.id()))
            .map(voter -> seen.broker(voter.id()).orElse(Broker.unknown(voter.id())));
    return Stream.concat(seen.brokers().stream().filter(Broker::serving), controllers)
        .filter(node -> named.contains(node.id()) || disks.hasShell(node.id()))
        .distinct()
        .sorted(Comparator.comparing(node -> !named.contains(node.id())))
        .limit(NODES_TRIED)
        .toList();
  }

  private MetadataEpochs read(List<Broker> nodes, Controllers quorum) throws InterruptedException {
    for (Broker node : nodes) {
      MetadataEpochs found =
          new BackgroundTask<>("metadata-epochs", () -> read(node))
              .get(SILENCE)
              .orElse(MetadataEpochs.UNKNOWN);
      if (found.follows(quorum)) {
        return found;
      }
    }
    return MetadataEpochs.UNKNOWN;
  }

  private MetadataEpochs read(Broker node) throws InterruptedException {
    try {
      return MetadataEpochs.read(disks.awaitSite(node));
    } catch (ExecutionException | HostException e) {
      DebugLog.failure("reading the epochs of a running node's metadata log", e);
      return MetadataEpochs.UNKNOWN;
    }
  }
}
