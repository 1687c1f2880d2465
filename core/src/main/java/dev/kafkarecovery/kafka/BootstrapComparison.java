package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.BootstrapClusters;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.MetadataResponseData;

/**
 * Asks every bootstrap address which cluster it belongs to. It has its own connections, so that a
 * silent address delays no other request.
 *
 * <p>New controllers are often formatted with the old cluster ID, so equal IDs prove nothing.
 * Metadata that only lags still has a live broker in common with the current one, or else a topic
 * and the same controllers.
 */
final class BootstrapComparison implements AutoCloseable {
  /** Addresses of dead hosts are usual in an incident, and are waited for only once. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private record View(Node address, String clusterId, Map<Integer, String> brokers) {}

  private final ClientSettings settings;
  private final BrokerClient client;

  /** The questions that are still open, by address. A later comparison takes their answers. */
  private final Map<String, CompletableFuture<Observed<View>>> asked = new HashMap<>();

  private final Set<String> silent = new TreeSet<>();

  BootstrapComparison(ClientSettings settings) {
    this.settings = settings;
    client = new BrokerClient(settings);
  }

  /**
   * @param serving the addresses that are known to answer, which get the whole time limit
   */
  synchronized BootstrapClusters compare(Set<String> serving, Duration timeLimit)
      throws InterruptedException {
    Map<String, Node> addresses = new TreeMap<>();
    settings.bootstrapNodes().forEach(node -> addresses.put(BrokerClient.address(node), node));
    if (addresses.size() < 2) {
      return BootstrapClusters.ONE;
    }
    List<List<View>> clusters = new ArrayList<>();
    for (View view : views(addresses, serving, timeLimit)) {
      add(view, clusters, timeLimit);
    }
    return new BootstrapClusters(
        clusters.size() < 2
            ? List.of()
            : clusters.stream().map(BootstrapComparison::describe).toList(),
        List.copyOf(silent));
  }

  private List<View> views(Map<String, Node> addresses, Set<String> serving, Duration timeLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    addresses.forEach((address, node) -> {
      if (!asked.containsKey(address)) {
        asked.put(address, client.ask(node, broker -> view(broker, deadline)));
      }
    });
    // The patience begins once those have answered, so that it grows on a slow line or machine.
    for (Map.Entry<String, CompletableFuture<Observed<View>>> open : asked.entrySet()) {
      if (serving.contains(open.getKey())) {
        var unused = BrokerClient.await(open.getValue(), deadline);
      }
    }
    Deadline.after(PATIENCE)
        .poll(
            new Backoff(2, 20),
            () ->
                asked.entrySet().stream()
                    .allMatch(open -> open.getValue().isDone() || silent.contains(open.getKey())));
    List<View> views = new ArrayList<>();
    for (String address : addresses.keySet()) {
      if (!Objects.requireNonNull(asked.get(address)).isDone()) {
        silent.add(address);
        continue;
      }
      Optional<View> answer = Objects.requireNonNull(asked.remove(address)).join().asOptional();
      if (answer.isPresent()) {
        silent.remove(address);
      }
      // A broker that has just started lists no brokers until it gets its first metadata.
      answer.filter(view -> !view.brokers().isEmpty()).ifPresent(views::add);
    }
    return views;
  }

  private static View view(BrokerConnection broker, Deadline deadline)
      throws BrokerException, InterruptedException {
    MetadataResponseData metadata =
        new MetadataReader(broker, deadline).metadata(Optional.of(Set.<String>of()));
    Map<Integer, String> brokers = new TreeMap<>();
    metadata.brokers().forEach(live -> brokers.put(live.nodeId(), live.host() + ":" + live.port()));
    return new View(broker.node(), String.valueOf(metadata.clusterId()), brokers);
  }

  private void add(View view, List<List<View>> clusters, Duration timeLimit)
      throws InterruptedException {
    for (List<View> cluster : clusters) {
      if (!differ(cluster.get(0), view, timeLimit)) {
        cluster.add(view);
        return;
      }
    }
    clusters.add(new ArrayList<>(List.of(view)));
  }

  private boolean differ(View one, View other, Duration timeLimit) throws InterruptedException {
    if (!one.clusterId().equals(other.clusterId())) {
      return true;
    }
    if (!Collections.disjoint(one.brokers().values(), other.brokers().values())) {
      return false;
    }
    Optional<Set<String>> topics = topics(one, timeLimit);
    Optional<Set<String>> otherTopics = topics(other, timeLimit);
    if (knownToDiffer(topics, otherTopics)
        && Collections.disjoint(topics.orElseThrow(), otherTopics.orElseThrow())) {
      return true;
    }
    return knownToDiffer(voters(one), voters(other));
  }

  private static <T> boolean knownToDiffer(Optional<T> one, Optional<T> other) {
    return one.isPresent() && other.isPresent() && !one.equals(other);
  }

  /**
   * Each topic's name with its ID, since clients create topics of the same names in both clusters.
   */
  private Optional<Set<String>> topics(View view, Duration timeLimit) throws InterruptedException {
    Deadline deadline = Deadline.after(timeLimit);
    return BrokerClient.await(
            client.ask(
                view.address(),
                broker -> new MetadataReader(broker, deadline).metadata(Optional.empty())),
            deadline)
        .asOptional()
        .map(metadata ->
            metadata.topics().stream()
                .map(topic -> topic.name() + " " + topic.topicId())
                .collect(Collectors.toSet()));
  }

  /**
   * The voters of the broker's active quorum, which are none with ZooKeeper; empty if it is cut
   * off.
   */
  private Optional<Map<Integer, String>> voters(View view) throws InterruptedException {
    return new QuorumLeader(client)
        .read(view.address(), PATIENCE)
        .asOptional()
        .map(Controllers::voters);
  }

  private static BootstrapClusters.Described describe(List<View> cluster) {
    return new BootstrapClusters.Described(
        cluster.stream().map(view -> BrokerClient.address(view.address())).toList(),
        cluster.get(0).clusterId(),
        List.copyOf(cluster.get(0).brokers().keySet()));
  }

  @Override
  public void close() {
    client.close();
  }
}
